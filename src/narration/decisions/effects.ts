import type { AnyMessage, EventBody } from '../../timeline/events/event.ts';
import { lastIndexOf, type NodeView, termAt } from '../../timeline/view/view.ts';
import { type CheckList, findEvent } from './check-list.ts';
import type { Effect } from './decision.ts';

/** These events are effects as they are. */
const toldEvents: ReadonlySet<EventBody['type']> = new Set([
  'halted',
  'configuration-changed',
  'transfer-timed-out',
  'snapshot-taken',
  'log-compacted',
  'read-round-started',
  'reads-ready',
  'reads-refused',
  'lease-extended',
  'lease-wait-started',
  'lease-released',
  'outbox-overflow',
]);

/** A reply or its absence moves `nextIndex` by these rules. By the others, it only follows the entries that are sent. */
const nextIndexRules: ReadonlySet<string> = new Set([
  'match-index',
  'next-index-back-off',
  'next-index-decrement',
  'probe-silent',
]);

/** Lists what a turn changes, saves and sends. It adds the checks for the duties of saving. */
export function listEffects(list: CheckList): readonly Effect[] {
  const { turn, owed } = list;
  const { node, after, events } = turn;
  const told = events.flatMap(({ type }, place): Effect[] => (toldEvents.has(type) ? [{ type: 'event', place }] : []));
  // A node that halts loses the writes and the messages of its turn.
  if (after.halted !== undefined) return told;

  const effects: Effect[] = [];
  if (after.role !== node.role || findEvent(turn, 'became-candidate') !== undefined) {
    effects.push({ type: 'role', role: after.role, term: after.term });
  }
  const deleted = findEvent(turn, 'entries-truncated');
  if (deleted !== undefined) effects.push({ type: 'delete', first: deleted.fromIndex, last: deleted.lastIndex });
  for (const event of events) {
    if (event.type !== 'progress-changed' || !nextIndexRules.has(event.rule)) continue;
    const { peer, nextIndex: to } = event;
    const from = node.progress[peer]?.nextIndex ?? to;
    if (from !== to) effects.push({ type: 'next-index', peer, from, to });
  }
  const committed = findEvent(turn, 'commit-advanced');
  if (committed !== undefined) effects.push({ type: 'commit', first: committed.from + 1, last: after.commitIndex });
  const applied = findEvent(turn, 'applied');
  if (applied !== undefined) effects.push({ type: 'apply', first: applied.entry.index, last: after.lastApplied });

  const save = findSave(list);
  if (save !== undefined) effects.push(save);
  const sent = events.flatMap((event) => (event.type === 'message-sent' && !event.isDuplicate ? event : []));
  if (owed !== undefined) {
    const paid = sent.find(({ message }) => message.type === owed.messageType);
    if (paid === undefined) effects.push(owed);
    else requireSaveFirst(list, paid.message);
  }
  return [...effects, ...sent.map(({ to, message }): Effect => ({ type: 'send', to, message })), ...told];
}

function findSave(list: CheckList): Effect | undefined {
  const { turn } = list;
  const { node, after } = turn;
  const { term, votedFor } = after;
  const isNewTerm = term !== node.term;
  if (!isNewTerm && findEvent(turn, 'became-follower') !== undefined) {
    list.require('keep-vote', (rules) => rules.voteAfterStepDown(node.votedFor, term, term) === node.votedFor);
  }
  const lastTerm = termAt(after, lastIndexOf(after)) ?? 0;
  const savesTerm = isNewTerm && list.require('save-term', (rules) => rules.termToPersist(term, lastTerm) === term);
  const isNewVote = votedFor !== undefined && (isNewTerm || votedFor !== node.votedFor);
  const savesVote = isNewVote && list.require('save-vote', (rules) => rules.voteToPersist(votedFor) === votedFor);
  const first = findEvent(turn, 'entries-appended')?.entries[0]?.index;
  const snapshot = findEvent(turn, 'snapshot-installed')?.index;
  if (!savesTerm && !savesVote && first === undefined && snapshot === undefined) return undefined;
  return {
    type: 'save',
    term: savesTerm ? term : undefined,
    vote: savesVote ? votedFor : undefined,
    entries: first === undefined ? undefined : { first, last: lastIndexOf(after) },
    snapshot,
  };
}

/** The message has left in this turn, so all that it promises must be on disk. */
function requireSaveFirst(list: CheckList, message: AnyMessage): void {
  const { after } = list.turn;
  const index = 'matchIndex' in message ? message.matchIndex : 0;
  if (!isVoteUnsaved(after) && index <= after.durableIndex) return;
  if (index > 0 || ('success' in message && message.success)) {
    list.require('save-before-acknowledging', (rules) => rules.acknowledgeAfterWrite(1, 0) > 0);
  } else list.require('save-before-sending', (rules) => rules.sendAfterWrite(1, 0) > 0);
}

/** Returns true while the write of its term and vote is pending. */
export function isVoteUnsaved({ term, votedFor, disk, unsynced, diskWrite }: NodeView): boolean {
  const saved = unsynced.at(-1) ?? disk;
  return diskWrite !== undefined && (saved.term !== term || saved.votedFor !== votedFor);
}
