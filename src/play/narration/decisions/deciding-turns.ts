import type { NodeId } from '../../../core/raft/types.ts';
import { findCausingTurn, findTurn, type Turn, turnAt } from '../../../core/timeline/causes/turns.ts';
import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';

// A vote takes two turns: the node decides, and later its disk confirms the write and the reply leaves. Figure 2 has one step for both.
// So a turn that only completes a write has no card of its own, and stands for the decision that asked for the write.

const isOfWrite = ({ event, cause }: TimelineEvent): boolean => event.type === 'durable' || cause !== undefined;

function onlyCompletes(timeline: Timeline, { record, from, to }: Turn): boolean {
  return record?.inputs[0] === 'persisted' && timeline.slice(from, to).every(isOfWrite);
}

/** A real node tells a page its state, its lost connections, and the messages of that page's client, between its turns. */
function isBetweenTurns(timeline: Timeline, { record, from, to }: Turn): boolean {
  const isForPage = ({ event }: TimelineEvent): boolean =>
    event.type === 'state-report' ||
    event.type === 'connections-changed' ||
    event.type === 'stream-changed' ||
    (event.type === 'message-received' && event.from === 'c1') ||
    (event.type === 'message-sent' && event.to === 'c1');
  return record === undefined && timeline.slice(from, to).every(isForPage);
}

/** Like `findTurn`, without the turns that decide nothing. */
export function findDecidingTurn(timeline: Timeline, node: NodeId, start: number, direction: -1 | 1): Turn | undefined {
  let turn = findTurn(timeline, node, start, direction);
  while (turn !== undefined && (onlyCompletes(timeline, turn) || isBetweenTurns(timeline, turn))) {
    turn = findTurn(timeline, node, direction === 1 ? turn.to : turn.from - 1, direction);
  }
  return turn;
}

/** Returns the turn whose decision led to the event. If a write joins several turns, it is the latest of them. */
export function decidingTurnAt(timeline: Timeline, index: number): Turn | undefined {
  const turn = turnAt(timeline, index);
  if (turn === undefined) return undefined;
  const isDurable = index === turn.from && onlyCompletes(timeline, turn);
  const source = isDurable ? findWriteBefore(timeline, turn) : index;
  const cause = timeline.at(source)?.cause;
  return (cause && findCausingTurn(timeline, source, cause)) ?? turn;
}

/** A node has one write at a time, so the one that completes is the last that has started. */
function findWriteBefore(timeline: Timeline, { node, from }: Turn): number {
  for (let index = from - 1; index >= timeline.first; index -= 1) {
    const timed = timeline.at(index);
    if (timed?.actor === node && timed.event.type === 'disk-write-started') return index;
  }
  return from;
}
