import type { EventBody } from '../../timeline/events/event.ts';
import { lastIndexOf, termAt } from '../../timeline/view/view.ts';
import { type CheckList, findEvent, type TurnFacts } from './check-list.ts';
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
    if (event.type !== 'progress-changed') continue;
    if (!['next-index-back-off', 'next-index-decrement', 'probe-silent'].includes(event.rule)) continue;
    const { peer, nextIndex: to } = event;
    effects.push({ type: 'next-index', peer, from: node.progress[peer]?.nextIndex ?? to, to });
  }
  const committed = findEvent(turn, 'commit-advanced');
  if (committed !== undefined) effects.push({ type: 'commit', first: committed.from + 1, last: after.commitIndex });
  const applied = findEvent(turn, 'applied');
  if (applied !== undefined) effects.push({ type: 'apply', first: applied.entry.index, last: after.lastApplied });

  const save = findSave(list);
  if (save !== undefined) effects.push(save);
  const sent = events.flatMap((event) => (event.type === 'message-sent' && !event.isDuplicate ? event : []));
  if (owed !== undefined) {
    if (!sent.some(({ message }) => message.type === owed.messageType)) effects.push(owed);
    else if (save !== undefined) requireSaveFirst(list);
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

/** The message has left in the turn that asks for its write. */
function requireSaveFirst(list: CheckList): void {
  if (acknowledges(list.turn))
    list.require('save-before-acknowledging', (rules) => rules.acknowledgeAfterWrite(1, 0) > 0);
  else list.require('save-before-sending', (rules) => rules.sendAfterWrite(1, 0) > 0);
}

function acknowledges({ events }: TurnFacts): boolean {
  return events.some(
    (event) =>
      event.type === 'append-accepted' ||
      event.type === 'snapshot-installed' ||
      (event.type === 'message-ignored' && event.rule === 'snapshot-stale'),
  );
}
