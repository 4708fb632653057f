import type { AnyMessage, EventBody, TimelineEvent } from '../events/event.ts';
import type { View } from './view.ts';

/** Events by index, counted from 0. Those before `first` are dropped. */
export interface Steps {
  readonly first: number;
  readonly length: number;
  at(index: number): TimelineEvent | undefined;
}

/**
 * Returns the index after the last event of the step that starts at `from`. A step is one listed event with the noise of the same
 * actor at the same moment. If an actor causes only noise at a moment, such as heartbeats, that is one step too, because the ring
 * shows it. Steps ignore recorded turns, so that a run and its exported timeline have the same steps.
 */
export function stepEnd(steps: Steps, from: number): number {
  let listed = 0;
  let index = from;
  for (; index < steps.length; index += 1) {
    if (index > from && !continuesMoment(steps, index)) break;
    if (isListed(steps, index)) listed += 1;
    if (listed > 1) break;
  }
  return index;
}

/** Returns the index of the first event of the step that contains the event at `index`. */
export function stepStart(steps: Steps, index: number): number {
  const begun = foldedBefore(steps, index, (at) => !isListed(steps, at));
  // Noise before the first listed event belongs to its step.
  const folded = foldedBefore(steps, begun, (at) => !isListed(steps, at - 1));
  return continuesMoment(steps, folded) ? begun : folded;
}

/** Goes back while `goesOn` holds, but not beyond the events of one actor at one moment. */
function foldedBefore(steps: Steps, from: number, goesOn: (index: number) => boolean): number {
  let index = from;
  while (continuesMoment(steps, index) && goesOn(index)) index -= 1;
  return index;
}

/** Returns true if the event has the same actor and moment as the one before it. */
function continuesMoment(steps: Steps, index: number): boolean {
  if (index <= steps.first) return false;
  const before = steps.at(index - 1);
  const event = steps.at(index);
  return before !== undefined && before.actor === event?.actor && before.atUs === event.atUs;
}

/** Returns true if a list shows the event: it is neither noise nor a repeated append. */
export function isListed(steps: Steps, index: number): boolean {
  const event = steps.at(index);
  return event !== undefined && !isNoise(event.event, undefined) && !repeatsAppend(steps, index);
}

/** How many events the search for the previous append looks at. Among 64 nodes, two heartbeats are that far apart. */
const MAX_BETWEEN_APPENDS = 512;

/**
 * Returns true if a leader sends a node entries again that follow the same one as before. It does so at every heartbeat until the
 * node answers.
 */
export function repeatsAppend(steps: Steps, index: number): boolean {
  const sent = appendAt(steps, index);
  if (sent === undefined || sent.message.entries.length === 0) return false;
  const first = Math.max(steps.first, index - MAX_BETWEEN_APPENDS);
  for (let before = index - 1; before >= first; before -= 1) {
    const { actor, to, message } = appendAt(steps, before) ?? {};
    if (actor !== sent.actor || to !== sent.to || message === undefined) continue;
    const { term, prevLogIndex } = sent.message;
    return message.term === term && message.prevLogIndex === prevLogIndex && message.entries.length > 0;
  }
  return false;
}

function appendAt(steps: Steps, index: number) {
  const { actor, event } = steps.at(index) ?? {};
  if (event?.type !== 'message-sent' || event.isDuplicate || event.message.type !== 'append-entries') return undefined;
  return { actor, to: event.to, message: event.message };
}

/**
 * Returns true for heartbeats, timers and other events of an idle cluster. `context` is the view just before the event. Without
 * it received entries cannot be told from a heartbeat and count as noise.
 */
export function isNoise(event: EventBody, context: View | undefined): boolean {
  switch (event.type) {
    case 'timer-set':
    case 'lease-extended':
    case 'heartbeat-omitted':
      return true;
    case 'lease-promised':
      return event.leader !== undefined;
    case 'message-sent':
      return isHeartbeat(event.message);
    case 'message-received': {
      const message = context?.messages.get(event.messageId)?.message;
      if (message !== undefined) return isHeartbeat(message);
      return event.messageType === 'append-entries' || event.messageType === 'append-entries-reply';
    }
    case 'append-accepted':
      return event.entries === 0;
    default:
      return false;
  }
}

/** Returns true for an append without entries and its acknowledgement. */
export function isHeartbeat(message: AnyMessage): boolean {
  if (message.type === 'append-entries') return message.entries.length === 0;
  return message.type === 'append-entries-reply' && message.success && message.matchIndex === message.prevLogIndex;
}
