import type { NodeId } from '../../raft/types.ts';
import type { EventBody } from '../../timeline/events/event.ts';
import type { Timeline } from '../../timeline/timeline.ts';
import { isFromLeader, isIdle } from '../../timeline/events/idle.ts';

/** The events with which a node reacts to an input: from the index `from` up to but not including `to`. */
export interface Turn {
  readonly node: NodeId;
  readonly atUs: number;
  readonly from: number;
  readonly to: number;
  /** More than 1 if the node handles its inputs in batches. */
  readonly inputs: number;
}

/** Returns the turn that contains the event. Undefined for actions, and for the events of clients. */
export function turnAt(timeline: Timeline, index: number): Turn | undefined {
  const { actor: node, atUs } = timeline.at(index) ?? {};
  if (node === undefined || atUs === undefined || timeline.view.nodes[node] === undefined) return undefined;
  const belongs = (other: number): boolean => {
    const event = timeline.at(other);
    return event?.actor === node && event.atUs === atUs;
  };
  let [first, end] = [index, index + 1];
  while (belongs(first - 1)) first -= 1;
  while (belongs(end)) end += 1;
  const events = timeline.slice(first, end).map(({ event }) => event);
  const found = splitTurns(events, timeline.config.batchesInputs === true).find(({ to }) => first + to > index);
  return found && { node, atUs, from: first + found.from, to: first + found.to, inputs: found.inputs };
}

/**
 * No event marks the end of a turn, so the events of one node at one moment are split where an input shows. Messages and disk writes
 * have an event of their own. A timer has none, but its first effect cannot follow from the input before it. A batch reports all its
 * messages first, and takes a timer that is due along.
 */
function splitTurns(events: readonly EventBody[], isBatching: boolean): readonly Omit<Turn, 'node' | 'atUs'>[] {
  let turn = { from: 0, to: events.length, inputs: 1 };
  const turns = [turn];
  const timeoutStarts = findTimeouts(events);
  for (const [place, { type }] of events.entries()) {
    if (place === 0) continue;
    const isTimer =
      timeoutStarts.has(place) ||
      (type === 'timer-set' &&
        (startsHeartbeat(events, turn.from, place) || hasKeptTimer(events.slice(turn.from, place))));
    if (!isTimer && events[place - 1]?.type !== 'clock-changed' && type !== 'message-received' && type !== 'durable') {
      continue;
    }
    const follows = events[isTimer ? turn.from : place - 1]?.type;
    if (isBatching && type !== 'durable' && follows === 'message-received') turn.inputs += 1;
    else {
      turn.to = place;
      turn = { from: place, to: events.length, inputs: 1 };
      turns.push(turn);
    }
  }
  return turns;
}

/** Returns the places at which the turns of election timeouts start. */
function findTimeouts(events: readonly EventBody[]): ReadonlySet<number> {
  const starts = new Set<number>();
  let isTransfer = false;
  let received = 0;
  for (const [place, event] of events.entries()) {
    if (event.type === 'message-received') [received, isTransfer] = [place, event.messageType === 'timeout-now'];
    if (event.type === 'message-ignored') isTransfer = false;
    if (event.type === 'timer-set' && endsReads(events[place - 1])) {
      // A node that may not campaign only restarts its timer.
      const start = findRefusalsBefore(events, place);
      if (hasKeptTimer(events.slice(received, start))) starts.add(start);
    }
    if (!isTimeout(event) || (isTransfer && event.type === 'became-pre-candidate')) continue;
    const start = findRefusalsBefore(events, place);
    // A new term or a refusal of the leader ends reads too.
    const cause = events[start - 1];
    const isEarlier =
      cause?.type === 'term-advanced' ||
      (cause?.type === 'message-received' && cause.messageType === 'read-index-reply');
    starts.add(isEarlier ? place : start);
  }
  return starts;
}

/** A node that times out first refuses its waiting reads, with one message for each. Returns where that begins. */
function findRefusalsBefore(events: readonly EventBody[], place: number): number {
  const refusal = events[place - 1];
  let unanswered = refusal?.type === 'reads-refused' && endsReads(refusal) ? refusal.reads : 0;
  let start = unanswered > 0 ? place - 1 : place;
  for (let sent = events[start - 1]; unanswered > 0 && sent?.type === 'message-sent'; sent = events[start - 1]) {
    if (!sent.isDuplicate) unanswered -= 1;
    start -= 1;
  }
  return start;
}

export const endsReads = (event: EventBody | undefined): boolean =>
  event?.type === 'reads-refused' && event.rule === 'read-ends';

export function isTimeout(event: EventBody | undefined): boolean {
  return (
    event?.type === 'became-pre-candidate' || (event?.type === 'became-candidate' && event.rule === 'election-timeout')
  );
}

/** None of these comes between the timer of a heartbeat and its appends. */
const afterHeartbeat: ReadonlySet<EventBody['type']> = new Set([
  'message-received',
  'durable',
  'timer-set',
  'snapshot-taken',
  'applied',
]);

/** A leader sets its timer after it has sent appends. It does so before only at a heartbeat, a change of members, and when it starts or ends leading. */
function startsHeartbeat(events: readonly EventBody[], from: number, place: number): boolean {
  const previous = events[place - 1]?.type;
  if (previous === 'configuration-changed') return false;
  let sendsAppends = false;
  for (let at = from; at < events.length; at += 1) {
    const event = events[at];
    if (event === undefined) break;
    const { type } = event;
    if (at > place && afterHeartbeat.has(type)) break;
    if (type === 'became-leader' || type === 'became-follower') return false;
    if (type === 'transfer-started' && previous !== 'message-sent' && previous !== type) return false;
    sendsAppends ||= at > place && event.type === 'message-sent' && isFromLeader(event.message.type);
  }
  return sendsAppends;
}

/**
 * Returns true if a node has only refused or forwarded requests, or answered a pre-vote. That sets no timer, so a new deadline shows that
 * the timer has expired.
 */
function hasKeptTimer(events: readonly EventBody[]): boolean {
  const [first] = events;
  if (first?.type === 'membership-refused' || first?.type === 'transfer-refused') return events.length === 1;
  return (
    first?.type === 'message-received' &&
    events.every((event) => {
      if (event.type === 'message-received') return /^client-|^(?:pre|request)-vote$/.test(event.messageType);
      if (event.type === 'message-sent') return /^client-|-vote-reply$/.test(event.message.type);
      if (event.type === 'vote-cast') return !event.granted;
      return event.type === 'reads-refused' || event.type === 'request-forwarded' || event.type === 'pre-vote-cast';
    })
  );
}

/**
 * Returns the nearest turn of the node from the event `start` on, towards earlier (-1) or later (1) events. It skips heartbeats that
 * changed nothing.
 */
export function findTurn(timeline: Timeline, node: NodeId, start: number, direction: -1 | 1): Turn | undefined {
  let index = direction < 0 ? Math.min(start, timeline.length - 1) : Math.max(start, timeline.first);
  for (; index >= timeline.first && index < timeline.length; index += direction) {
    const skipped = timeline.findIdlePart(index, node);
    if (skipped !== undefined) index = direction < 0 ? skipped.first : skipped.last;
    else {
      const found = timeline.at(index);
      if (found?.actor === node && !isIdle(found.event)) break;
    }
  }
  return turnAt(timeline, index);
}
