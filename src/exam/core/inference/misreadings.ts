import { hasEntryList, hasNumbers, type Unknown } from '../message-fields.ts';
import type { Dialect } from '../program/dialect.ts';
import { ProgramError } from '../program/protocol.ts';
import { commandIn, readRpc, type Rpc, unwrap } from '../program/rpc.ts';
import { sendsOf } from '../program/step.ts';
import type { Subject } from '../subject.ts';
import { hasRisingTerms } from './message-types.ts';
import type { Probe } from './probe.ts';
import type { Sample, Samples } from './samples.ts';

/**
 * Reads the messages of the probe as the exam would. If the nodes worked although the messages make no sense that way, the exam misreads
 * them, and its verdict would be false.
 */
export function findMisreading(subject: Subject, probe: Probe, samples: Samples): Unknown | undefined {
  return (
    findUnreadVotes(subject, samples) ??
    findUnreadPreVotes(subject, samples) ??
    findUnreadEntries(subject, samples) ??
    findUnreadSnapshots(subject, probe)
  );
}

function findUnreadVotes({ has, dialect }: Subject, { messages, writes }: Samples): Unknown | undefined {
  const hasLeader =
    messages.some(({ sender }) => sender.leads === true) || writes.some(({ appliers }) => appliers.size > 0);
  if (has.elections || !hasLeader) return undefined;
  const reason = 'The nodes have a leader, but no message is recognised as RequestVote.';
  const canMap = hasNumbers(messages.map(({ body }) => unwrap(body, dialect)));
  return { reason, ...(canMap && { fields: ['term'], types: ['RequestVote'] }) };
}

function findUnreadSnapshots({ dialect }: Subject, { director }: Probe): Unknown | undefined {
  const { steps } = director.play;
  const maker = steps.find(({ input }) => input.type === 'snapshot')?.node;
  const isRestored = steps.some(
    ({ node, outputs }) => node !== maker && outputs.some((one) => one.type === 'restore' && one.index > 0),
  );
  if (!isRestored || steps.flatMap(sendsOf).some(({ body }) => tryReading(body, dialect)?.kind === 'snapshot')) {
    return undefined;
  }
  const reason = 'A follower gets a snapshot, but no message is recognised as InstallSnapshot.';
  const unread = steps.flatMap(sendsOf).filter(({ body }) => tryReading(body, dialect)?.kind === 'other');
  // A snapshot inside AppendEntries has no type of its own to name.
  if (
    !hasNumbers(
      unread.map(({ body }) => unwrap(body, dialect)),
      3,
    )
  ) {
    return { kind: 'snapshot', reason };
  }
  return { kind: 'snapshot', reason, fields: ['lastIncludedIndex', 'lastIncludedTerm'], types: ['InstallSnapshot'] };
}

function findUnreadPreVotes({ dialect }: Subject, { messages }: Samples): Unknown | undefined {
  const isLoneVote = (sample: Sample): boolean =>
    sample.phase === 'alone' && tryReading(sample.body, dialect)?.kind === 'vote';
  const hasLaterTerms = messages.some(
    ({ sender }) => sender.leads === true && (sender.term ?? 0) > (messages[0]?.sender.term ?? 0),
  );
  if (!hasLaterTerms || hasRisingTerms(messages) || !messages.some(isLoneVote)) return undefined;
  const hasFlag = messages
    .filter(isLoneVote)
    .some(({ body }) => Object.values(unwrap(body, dialect).args).includes(true));
  return {
    reason: 'The exam cannot tell requests for pre-votes from requests for votes.',
    ...(hasFlag && { fields: ['preVote'] }),
  };
}

function findUnreadEntries({ dialect }: Subject, { messages, writes }: Samples): Unknown | undefined {
  const replicated = writes.filter(({ appliers }) => appliers.size > 1);
  if (replicated.length === 0) return undefined;
  const rpcs = messages.filter((sample) => sample.writes.length > 0).map((sample) => tryReading(sample.body, dialect));
  const entries = rpcs.flatMap((rpc) => (rpc?.kind === 'append' ? rpc.entries : []));
  if (!entries.some((entry) => commandIn(entry) !== undefined)) {
    const reason = 'The nodes replicate writes, but no message has a list of entries with a term and a command each.';
    const canMap = hasEntryList(messages.map(({ body }) => unwrap(body, dialect)));
    return { reason, ...(canMap && { fields: ['entries', 'term', 'command'] }) };
  }
  const distances = replicated.flatMap(({ command, index }) =>
    entries.filter((entry) => commandIn(entry) === command).map((entry) => entry.index - index),
  );
  const isInOrder = writes.every(
    ({ index, isDisputed }, place) => isDisputed !== true && index > (writes[place - 1]?.index ?? -1),
  );
  if (replicated.length < writes.length || !isInOrder || new Set(distances).size <= 1) return undefined;
  return { reason: 'The service gets the writes at other indexes than those that follow from prevLogIndex.' };
}

export function tryReading(body: unknown, dialect: Dialect): Rpc | undefined {
  try {
    return readRpc(body, dialect);
  } catch (error) {
    if (error instanceof ProgramError) return undefined;
    throw error;
  }
}
