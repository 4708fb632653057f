import type { LogPlace } from '../../../core/raft/types.ts';
import { holds, type Log, termAt } from '../program/node-state.ts';
import { commandIn } from '../program/rpc.ts';
import { rpcIn, sendsOf, type Step } from '../program/step.ts';
import { inSentences } from './clues.ts';
import type { Finding } from './exam-rules.ts';
import { ancestorAt, isNewer, type KnownEntry, nameEntry } from './known-entries.ts';
import { finding, type NodeRecord, type StepContext } from './node-record.ts';
import { withCause, withOtherCause } from './usual-cause.ts';

// Explains why a node acts as if it lacked an entry that it has promised.
//
// The messages are the same whether the node has never stored the entry, or has lost it since. Only its log tells these apart. If the log
// had the entry and lacks it now, it is lost. If the log has lacked it ever since the acknowledgement, it was never stored. Otherwise the
// finding tells only the messages, and names both causes. A drawn log can be the wrong field, so it counts only after it has shown some
// entry as a leader has sent it. It chooses the words, and never causes a failure.

/** Notes whether the log has the promised entry at the end of a step. */
export function watchPromisedEntry({ step, record, drawn, entries }: StepContext): void {
  const log = step.reported.log ?? drawn.log;
  const { entry } = record;
  if (log === undefined || step.isCutShort) return;
  record.hasShownEntries ||= log.entries.some(
    (own) => own.type === 'command' && entries.at(own).command === commandIn(own),
  );
  if (entry.index === 0) return;
  if (hasEntry(log, entry)) [record.shownEntry, record.lacked] = [entry, undefined];
  else if (record.hasShownEntries) record.lacked ??= { step, entry };
}

/** A drawn log can be misnumbered, so the command counts at any index. */
function hasEntry(log: Log, entry: KnownEntry): boolean {
  return holds(log, entry) || log.entries.some((own) => own.term === entry.term && commandIn(own) === entry.command);
}

export function wasEntryShown({ shownEntry, entry }: NodeRecord): boolean {
  return shownEntry !== undefined && ancestorAt(shownEntry, entry.index) === entry;
}

/** Continues the name of the node. */
export function describePromise({ promisedIn, entry }: NodeRecord): string {
  return `has ${promisedIn?.after.role === 'leader' ? 'committed' : 'acknowledged'} ${nameEntry(entry)}`;
}

/** The first InstallSnapshot since a restart that is suspected of a loss. Either of the two can have lost the entry. */
function findSnapshotAfterRestart({ suspect, possibleTruncations, life: { start } }: NodeRecord): Step | undefined {
  if (suspect !== 'log-not-saved' || start === undefined) return undefined;
  return possibleTruncations.find((step) => step.atUs > start.atUs && rpcIn(step)?.kind === 'snapshot');
}

/** `sign` says how the lack shows: "it refuses …". */
export function explainMissingEntry(context: StepContext, sign: string): Finding {
  const { step, record, drawn } = context;
  const { entry, suspect, possibleTruncations, promisedIn } = record;
  const isLacking = step.reported.log !== undefined || (drawn.log !== undefined && !hasEntry(drawn.log, entry));
  const wasShown = wasEntryShown(record);
  const snapshot = findSnapshotAfterRestart(record);
  if (wasShown && isLacking) {
    const hasSurvivedRestart = snapshot !== undefined && (record.lacked?.step ?? step).atUs >= snapshot.atUs;
    const rule = hasSurvivedRestart ? 'snapshot-drops-entries' : suspect;
    return finding(context, rule, `has lost ${nameEntry(entry)}, on which the cluster relies: ${sign}.`);
  }
  const found = finding(context, suspect, `${describePromise(record)}, but later ${sign}.`);
  if (suspect === 'answers-before-saving' || step.reported.log !== undefined) return found;
  if (wasShown || promisedIn?.after.role === 'leader') {
    return withOtherCause(found, 'the node has the entry, and misreads its log');
  }
  const unstored = explainUnstored(context, found);
  if (unstored !== undefined) return unstored;
  if (snapshot !== undefined) {
    return withOtherCause(
      withOtherCause(found, 'InstallSnapshot has dropped the entry after the restart'),
      'the node has acknowledged the entry without storing it',
    );
  }
  if (possibleTruncations.length > 0 || suspect !== 'drops-matching-entries') {
    return withOtherCause(found, 'the node has acknowledged the entry without storing it');
  }
  return withCause(
    { ...found, rule: 'appends-wrongly' },
    'The node has acknowledged the entry without storing it, for example in a request that begins inside its snapshot. Or it has deleted the entry since, or misreads its log.',
  );
}

/** Blames the acknowledgement for a later finding, if the drawn log has lacked the entry ever since. */
export function explainUnstored({ record, drawn }: StepContext, later: Finding): Finding | undefined {
  if (record.lacked === undefined || drawn.log === undefined) return undefined;
  const { step, entry } = record.lacked;
  const { node, atUs } = step;
  const reply = sendsOf(step).find(({ rpc }) => rpc.kind === 'append-reply' && rpc.isSuccess);
  const isNew = entry.index > record.snapshotIndex && !wasEntryShown({ ...record, entry });
  if (reply === undefined || !isNew || hasEntry(drawn.log, entry)) return undefined;
  const title = `${node} acknowledges ${nameEntry(entry)} without storing it`;
  const { what, clues } = inSentences(title, `The result: ${later.what}`);
  const hasOther = termAt(drawn.log, entry.index) !== undefined;
  const cause = `The handler answers with success before it has stored all new entries${hasOther ? ', or skips those whose index exists without a comparison of the terms' : ''}.`;
  return {
    rule: hasOther ? 'keeps-conflict' : 'appends-wrongly',
    node,
    what,
    result: later.what,
    clues: { ...clues, cause, place: reply.at },
    origin: { node, atUs, what: `${title}.` },
  };
}

/** The node names the end of its log. With the index of its snapshot and a term that no entry there had, it has lost only the term. */
export function checkPromisedEnd(context: StepContext, last: LogPlace, sign: string): Finding | undefined {
  const { record, entries, step } = context;
  const { entry, snapshotIndex } = record;
  if (last.index >= entry.index && !isNewer(entry, last)) return undefined;
  const mayExist = entries.at(last).parent !== undefined || entries.leaders.get(last.term)?.node === step.node;
  if (mayExist || last.index !== entry.index || last.index !== snapshotIndex) return explainMissingEntry(context, sign);
  return finding(
    context,
    'wrong-snapshot-term',
    `was given a snapshot that ends with ${nameEntry(entry)}, but ${sign}.`,
  );
}
