import type { NodeId } from '../../../../core/raft/types.ts';
import type { RunConfig } from '../../../../core/run/run.ts';
import { nodeIds } from '../../../../core/run/world.ts';
import type { IndexedEvent } from '../../../../core/timeline/archive/heartbeat-filter.ts';
import { targetOf } from '../../../../core/timeline/events/event-merge.ts';
import type { EventBody, TimelineEvent } from '../../../../core/timeline/events/event.ts';
import { type Absence, followAbsence, isAwaited } from '../../../../core/timeline/view/absence.ts';
import type { PartRange } from './recording-format.ts';

export const HAS_HOLE =
  'The browser has lost a part of this timeline. It is a blind spot until the nodes report their whole state again.';

const LOST_ANSWER = 'The browser has lost the stored events after it.';

/** The stored parts of a recording by their numbers. Undefined for one that cannot be read. */
export type OpenedParts = ReadonlyMap<number, readonly IndexedEvent[] | undefined>;

/** Returns the index of the last event before each hole, or -1 for a hole at the start. */
export function findHoles(expected: readonly PartRange[], parts: OpenedParts): ReadonlySet<number> {
  const holes = new Set<number>();
  let lastIndex = -1;
  for (const [from, until] of expected) {
    for (let number = from; number < until; number += 1) {
      const part = parts.get(number);
      if (part === undefined) holes.add(lastIndex);
      else lastIndex = findLastIndex(part);
    }
  }
  return holes;
}

export function findLastIndex(part: readonly IndexedEvent[]): number {
  return part.reduce((last, { index }) => Math.max(last, index), -1);
}

/**
 * Returns the events with the notes that a page writes when it loses the events of its nodes. They make a blind spot.
 *
 * Any node can have changed its term, its log or its role in a hole, and its later events do not say how. So each node stays out of
 * sight until it reports its whole state, and a note that its stream is on time again is left out. A node that joined in a hole is
 * added at its start. Where such notes say nothing, the node counts as unreachable: on etcd, and before any node has named the members.
 *
 * `untilUs` is the time of the recording's last event. If that is lost, a last note takes its place, because the page was there until then.
 */
export function markHoles(
  indexed: readonly IndexedEvent[],
  holes: ReadonlySet<number>,
  config: RunConfig,
  untilUs = 0,
): readonly TimelineEvent[] {
  if (holes.size === 0) return indexed.map(({ timed }) => timed);
  const hasHearing = indexed.some(({ timed: { event } }) => event.type === 'timer-set');
  const events: TimelineEvent[] = [];
  const known = new Set(nodeIds(config.nodes));
  const unseen = new Set<NodeId>();
  const unreachable = new Set<NodeId>();
  const ended = new Set(indexed.map(({ timed: { event } }) => event.type === 'request-ended' && event.requestId));
  /** The clients of the requests since the last hole that no stored event ends. */
  const unended = new Map<string, string>();
  let absence: Absence | undefined;
  const push = (timed: TimelineEvent): void => {
    events.push(timed);
    absence = followAbsence(absence, timed);
  };
  const add = (atUs: number, actor: string, event: EventBody): void => push({ atUs, actor, event });
  const markHole = (atUs: number, nextPlace: number): void => {
    for (const node of listUnannounced(indexed, nextPlace, holes, known)) {
      add(atUs, 'cluster', { type: 'action', action: { type: 'start-node', node }, isInitial: true });
      known.add(node);
    }
    for (const node of known) {
      // The page's return can lie in the hole, so its absence explains nothing from here on.
      if (!unreachable.has(node) && (nextPlace === 0 || !hasHearing || isAwaited(absence, node))) {
        const reason = `The browser has lost stored events of ${node}.`;
        add(atUs, 'cluster', { type: 'action', action: { type: 'crash', node, reason, isUnreachable: true } });
        unreachable.add(node);
      }
      if (hasHearing) add(atUs, node, { type: 'stream-changed', state: 'lost' });
      unseen.add(node);
    }
    // Otherwise such a write would seem to wait for ever, and each pause between later writes would be a stall.
    for (const [requestId, client] of unended) {
      add(atUs, client, { type: 'request-ended', requestId, outcome: { type: 'unknown', reason: LOST_ANSWER } });
    }
    unended.clear();
  };
  if (holes.has(-1)) markHole(0, 0);
  for (const [place, { index, timed }] of indexed.entries()) {
    const { atUs, actor, event } = timed;
    const node = targetOf(timed);
    const type = event.type === 'action' ? event.action.type : event.type;
    if (event.type === 'request-submitted' && !ended.has(event.requestId)) unended.set(event.requestId, actor);
    if (type === 'start-node') known.add(node);
    if (type === 'node-left') known.delete(node);
    if (type === 'kill' || type === 'revive') unreachable.delete(node);
    if (type === 'state-report' || type === 'started') {
      if (unreachable.delete(node)) {
        add(atUs, 'cluster', { type: 'action', action: { type: 'revive', node }, isContact: true });
      }
      unseen.delete(node);
    }
    if (type !== 'stream-changed' || !unseen.has(actor)) push(timed);
    // A kill has ended the node's silence, and the events of its new process can be lost too.
    if (type === 'revive' && hasHearing && unseen.has(node)) add(atUs, node, { type: 'stream-changed', state: 'lost' });
    if (holes.has(index)) markHole(atUs, place + 1);
  }
  if (hasHearing && untilUs > (events.at(-1)?.atUs ?? 0)) {
    for (const node of unseen) if (known.has(node)) add(untilUs, node, { type: 'stream-changed', state: 'lost' });
  }
  return events;
}

/** Returns the nodes that appear between that place and the next hole, although no event has started them. */
function listUnannounced(
  indexed: readonly IndexedEvent[],
  fromPlace: number,
  holes: ReadonlySet<number>,
  known: ReadonlySet<NodeId>,
): readonly NodeId[] {
  const seen = new Set(known);
  const unannounced: NodeId[] = [];
  for (let place = fromPlace, next = indexed[place]; next !== undefined; place += 1, next = indexed[place]) {
    const { event } = next.timed;
    const node = targetOf(next.timed);
    const isStart = event.type === 'action' && event.action.type === 'start-node';
    if (node.startsWith('n') && !seen.has(node) && !isStart) unannounced.push(node);
    seen.add(node);
    if (holes.has(next.index)) break;
  }
  return unannounced;
}
