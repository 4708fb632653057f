import type { NodeId } from '../../raft/types.ts';
import type { TurnCause, TurnRecord } from '../events/turn-record.ts';
import type { Timeline } from '../timeline.ts';
import { findBusy } from './busy-events.ts';

/** The events with which a node reacts to its inputs: from the index `from` up to but not including `to`. */
export interface Turn {
  readonly node: NodeId;
  readonly atUs: number;
  readonly from: number;
  readonly to: number;
  /** The number of recorded inputs, or of arrivals if there is no record. */
  readonly inputs: number;
  /** Undefined for etcd, partial files, and turns of real nodes that were not recorded or have not arrived whole. */
  readonly record: TurnRecord | undefined;
}

/**
 * Returns the turn that contains the event. Undefined for actions, and for the events of clients.
 *
 * A recorded turn runs from its record to the next one, or to another actor or moment. Without records, a turn ends only where an event
 * proves the next input. A timer has no event, so such a turn can include the effects of a timer that expired at the same moment.
 */
export function turnAt(timeline: Timeline, index: number): Turn | undefined {
  const { actor: node, atUs } = timeline.at(index) ?? {};
  if (node === undefined || atUs === undefined || timeline.view.nodes[node] === undefined) return undefined;
  const continues = (place: number): boolean => {
    const [before, timed] = [timeline.at(place - 1), timeline.at(place)];
    if (before?.actor !== node || timed?.actor !== node) return false;
    return before.atUs === atUs && timed.atUs === atUs && timed.turn === undefined;
  };
  let [from, to] = [index, index + 1];
  while (continues(from)) from -= 1;
  const record = timeline.at(from)?.turn;
  const end = from + (record?.eventCount ?? Infinity);
  if (record !== undefined && index < end) {
    while (to < end && continues(to)) to += 1;
    const isWhole = record.eventCount === undefined || to === end;
    return { node, atUs, from, to, inputs: record.inputs.length, record: isWhole ? record : undefined };
  }
  from = index;
  while (from !== end && continues(from) && !startsInput(timeline, from)) from -= 1;
  while (continues(to) && !startsInput(timeline, to)) to += 1;
  const arrivals = timeline.slice(from, to).filter(({ event }) => event.type === 'message-received');
  return { node, atUs, from, to, inputs: arrivals.length, record: undefined };
}

/** A batch reports all its messages first, so only the first of them starts a turn. */
function startsInput(timeline: Timeline, index: number): boolean {
  const type = timeline.at(index)?.event.type;
  if (type !== 'message-received') return type === 'durable';
  return timeline.config.batchesInputs !== true || timeline.at(index - 1)?.event.type !== 'message-received';
}

/** Returns the turn that the event at `index` names as a cause. Undefined if that turn has no event, or if it was dropped. */
export function findCausingTurn(timeline: Timeline, index: number, cause: TurnCause): Turn | undefined {
  const node = timeline.at(index)?.actor;
  // The numbers start again after a restart, which can be at the same moment. So the nearest turn counts.
  for (let place = Math.min(index, timeline.indexAt(cause.atUs)); ; place -= 1) {
    const timed = timeline.at(place);
    if (timed?.atUs !== cause.atUs) return undefined;
    if (timed.actor !== node || timed.turn === undefined || timed.turn.number > cause.turn) continue;
    return timed.turn.number === cause.turn ? turnAt(timeline, place) : undefined;
  }
}

/**
 * Returns the nearest turn of the node from the event `start` on, towards earlier (-1) or later (1) events. It skips heartbeats that
 * changed nothing.
 */
export function findTurn(timeline: Timeline, node: NodeId, start: number, direction: -1 | 1): Turn | undefined {
  const index = findBusy(timeline, node, start, direction);
  return index === undefined ? undefined : turnAt(timeline, index);
}
