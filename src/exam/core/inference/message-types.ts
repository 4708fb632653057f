import type { Dialect } from '../program/dialect.ts';
import type { MessageKind } from '../program/layout.ts';
import { kindOf, type Rpc } from '../program/rpc.ts';
import type { Sample } from './samples.ts';

/** All messages of the probe with one key. */
export interface MessageType {
  readonly key: string;
  readonly kind: MessageKind;
  /** The kind that the names alone would give. */
  readonly namedKind: Rpc['kind'];
  readonly samples: readonly Sample[];
}

type RequestKind = Exclude<MessageKind, `${string}-reply`>;

/**
 * Finds the RPC of each type of message from the moments at which it is sent. Types with no clear part in Raft are left out.
 *
 * A known name decides. Otherwise the phase of the probe does, because each phase leaves a node few reasons to send. A node that is
 * alone asks for votes. A steady leader sends AppendEntries. Only a node that has compacted its log sends InstallSnapshot. A type that
 * only ever follows a message from its receiver is a reply, so the requests are classified first.
 *
 * For example, lone nodes send `Ping`, and `Pong` only goes to a node whose `Ping` has arrived. They are RequestVote and its reply.
 */
export function classifyMessages(messages: readonly Sample[], dialect: Dialect): readonly MessageType[] {
  const types = [...new Set(messages.map(({ key }) => key))].flatMap((key) => {
    const samples = messages.filter((sample) => sample.key === key);
    const type = dialect.typeOf(samples[0]?.name ?? '');
    const kinds = samples.map(({ name = '', fields }) => kindOf(dialect.typeOf(name), fields));
    // If one type serves several RPCs, only the names can tell them apart.
    if (new Set(kinds.map((kind) => kind.replace('pre-', ''))).size > 1) return [];
    const namedKind = kinds.find((kind) => !kind.startsWith('pre-')) ?? kinds[0] ?? 'other';
    return [{ key, samples, namedKind, isTypeKnown: kindOf(type, {}) !== 'other' }];
  });
  const requests = new Map<string, RequestKind>();
  for (const { key, samples, namedKind, isTypeKnown } of types) {
    const kind = isTypeKnown ? requestKinds.find((one) => one === namedKind) : requestKindOf(samples);
    if (kind !== undefined) requests.set(key, kind);
  }
  // Of two ways to ask for votes, a node that is alone gets only as far as the first.
  const votes = types.filter(({ key }) => requests.get(key) === 'vote');
  const lone = votes.filter(({ samples }) => samples.some(({ phase }) => phase === 'alone'));
  if (lone.length < votes.length && !hasRisingTerms(messages)) {
    for (const { key } of lone) requests.set(key, 'pre-vote');
  }
  return types.flatMap(({ key, samples, namedKind, isTypeKnown }): MessageType[] => {
    const asked = requestKinds.find((kind) => samples.some(({ after }) => requests.get(after?.key ?? '') === kind));
    const isReply = asked !== undefined && (isTypeKnown ? asked === 'pre-vote' : isAnswer(samples));
    const kind = requests.get(key) ?? (isReply ? (`${asked}-reply` as const) : namedKind);
    return kind === 'other' ? [] : [{ key, kind, namedKind, samples }];
  });
}

/** A type that answers several of these counts as the reply to the first. */
const requestKinds: readonly RequestKind[] = ['append', 'vote', 'pre-vote', 'snapshot'];

/** Nodes that are alone raise their terms, unless they ask for pre-votes. They then repeat one message. */
export function hasRisingTerms(messages: readonly Sample[]): boolean {
  const lone = messages.filter(({ phase }) => phase === 'alone');
  if (lone.some(({ sender }) => sender.term !== undefined)) {
    return lone.some(({ sender }) => sender.term !== sender.firstTerm);
  }
  const own = lone.filter(({ from, to }) => from === 'n1' && to === 'n2');
  return new Set(own.map(({ args }) => JSON.stringify(args))).size > 1;
}

/** A node that answers in batches sends several replies after one message, but never one to a node that has not asked. */
function isAnswer(samples: readonly Sample[]): boolean {
  const isAsked = ({ from, to, atUs }: Sample): boolean =>
    samples.some((one) => one.after !== undefined && one.from === from && one.to === to && one.atUs === atUs);
  return samples.every((sample) => sample.after !== undefined || isAsked(sample));
}

function requestKindOf(samples: readonly Sample[]): RequestKind | undefined {
  if (samples.some(({ phase }) => phase === 'alone')) {
    return samples.some(({ phase, isStaged }) => phase === 'steady' && isStaged) ? undefined : 'vote';
  }
  if (samples.every(({ sender }) => sender.compacted !== undefined && sender.leads !== false)) return 'snapshot';
  if (isAnswer(samples)) return undefined;
  if (samples.some(({ phase, isStaged }) => phase === 'steady' && isStaged)) return 'append';
  return samples.every(({ phase, sender }) => phase !== 'steady' && sender.leads !== true) ? 'vote' : undefined;
}
