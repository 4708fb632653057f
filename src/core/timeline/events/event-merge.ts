import { type EventBody, type TimelineEvent, timeOf } from './event.ts';
import { actorRank } from './actor-rank.ts';

/** The most events that wait. Beyond it, the oldest are taken early. */
export const MAX_WAITING_EVENTS = 100_000;
/** The most messages of which only the sending is remembered. */
const MAX_HALF_SEEN = 10_000;
/** The assumed latency of a link before its first message has arrived, microseconds. */
const DEFAULT_LATENCY_US = 1_000;
/** An event that moves by no more than this is not late, because clocks are not known more exactly. */
const ON_TIME_US = 1_000;
/** The most turns of a node whose times are remembered for the events that name them as a cause. */
const MAX_TURNS = 2_000;

interface Stream {
  readonly events: TimelineEvent[];
  /** How many events at the start of `events` have been taken. */
  taken: number;
  /** The times that the latest recorded turns have on the timeline, by their numbers. */
  readonly turnsUs: Map<number, number>;
}

/**
 * Merges the events of several machines into one timeline, ordered by time and then by actor. Clocks are never exactly known. If a
 * message would arrive before it was sent, its receipt moves to just after the sending, with the events that follow it on that
 * machine. A message's `dueUs` is the time of its receipt, or an estimate from the link's recent latency.
 *
 * A timeline only grows at its end. An event that comes after later ones were taken goes there, is marked as late, and keeps its own
 * time in `happenedUs`.
 */
export class EventMerge {
  readonly #streams = new Map<string, Stream>();
  /** When waiting messages were sent and received. */
  readonly #sentUs = new Map<string, number>();
  readonly #receivedUs = new Map<string, number>();
  /** Messages that were taken as sent but not yet as received. */
  readonly #inFlight = new Map<string, { readonly link: string; readonly atUs: number }>();
  /** The average latency of each link, microseconds. */
  readonly #latencyUs = new Map<string, number>();
  #last: { readonly atUs: number; readonly rank: number };
  #size = 0;
  #revision = 0;

  /** For a timeline that has events already, `afterUs` is the time of the last one. */
  constructor(afterUs?: number) {
    this.#last = afterUs === undefined ? { atUs: 0, rank: -2 } : { atUs: afterUs, rank: Infinity };
  }

  /** How many events wait. */
  get size(): number {
    return this.#size;
  }

  /** Increases when an event is added that {@link listChanges} returns. */
  get revision(): number {
    return this.#revision;
  }

  /** Returns the waiting actions and events of nodes, without messages. They go on waiting. */
  listChanges(): readonly TimelineEvent[] {
    const changes = [...this.#streams.values()].flatMap(({ events, taken }) =>
      events.slice(taken).filter(changesCluster),
    );
    return changes.sort((one, other) => one.atUs - other.atUs || actorRank(one.actor) - actorRank(other.actor));
  }

  /** Adds the next events of a machine, in order. Times are the page's. */
  add(machine: string, events: readonly TimelineEvent[]): void {
    const stream: Stream = this.#streams.get(machine) ?? { events: [], taken: 0, turnsUs: new Map() };
    this.#streams.set(machine, stream);
    for (const timed of events) {
      this.#size += 1;
      if (changesCluster(timed)) this.#revision += 1;
      if (machine === 'cluster') {
        insertByTime(stream, timed);
        continue;
      }
      // A stream stays in order of time, so new events go behind a delayed receipt.
      const atUs = Math.max(timed.atUs, stream.events.at(-1)?.atUs ?? timed.atUs);
      stream.events.push(atUs === timed.atUs ? timed : { ...timed, atUs });
      // No receipt waits for a sending that is not at its own time.
      if (timed.happenedUs === undefined) this.#noteTime(timed.event, atUs);
    }
  }

  /** The time of the next event; Infinity if none waits. */
  nextUs(): number {
    return Math.max(this.#first()?.head.atUs ?? Infinity, this.#last.atUs);
  }

  /** Takes all events before that time, in order. */
  take(untilUs: number): readonly TimelineEvent[] {
    const taken: TimelineEvent[] = [];
    let delays = 0;
    for (let first = this.#first(); first !== undefined; first = this.#first()) {
      const { head, stream } = first;
      if (head.atUs >= untilUs && this.#size <= MAX_WAITING_EVENTS) break;
      // More delays in a row mean that receipts wait for each other. Repeated vote requests of etcd have the same id.
      if (delays < this.#streams.size ** 2 && this.#delayReceipt(head, stream)) {
        delays += 1;
        continue;
      }
      delays = 0;
      this.#removeHead(stream);
      taken.push(followCause(this.#placeInOrder(head), stream));
    }
    return taken;
  }

  #noteTime(event: EventBody, atUs: number): void {
    if (event.type === 'message-sent') this.#sentUs.set(event.messageId, atUs);
    if (event.type === 'message-received') this.#receivedUs.set(event.messageId, atUs);
  }

  #first(): { readonly head: TimelineEvent; readonly stream: Stream } | undefined {
    let first: { readonly head: TimelineEvent; readonly stream: Stream } | undefined;
    for (const stream of this.#streams.values()) {
      const head = stream.events[stream.taken];
      if (head !== undefined && (first === undefined || precedes(head, first.head))) first = { head, stream };
    }
    return first;
  }

  /** Moves a receipt behind its sending if that still waits. Returns false if there is nothing to move. */
  #delayReceipt(head: TimelineEvent, stream: Stream): boolean {
    const sentUs = this.#findWaitingSendUs(head, stream);
    if (sentUs === undefined) return false;
    const toUs = Math.max(sentUs, head.atUs) + 1;
    for (let index = stream.taken; index < stream.events.length; index += 1) {
      const timed = stream.events[index];
      if (timed === undefined || timed.atUs >= toUs) break;
      stream.events[index] = { ...timed, atUs: toUs };
      this.#noteTime(timed.event, toUs);
    }
    return true;
  }

  /** A recorded turn can receive several messages. It waits for all their sendings, so that its events keep one time. */
  #findWaitingSendUs(head: TimelineEvent, { events, taken }: Stream): number | undefined {
    let latestUs: number | undefined;
    for (let index = taken; ; index += 1) {
      const timed = events[index];
      if (timed?.atUs !== head.atUs) return latestUs;
      if (index > taken && (head.turn === undefined || timed.turn !== undefined)) return latestUs;
      const sentUs = timed.event.type === 'message-received' ? this.#sentUs.get(timed.event.messageId) : undefined;
      if (sentUs !== undefined) latestUs = Math.max(sentUs, latestUs ?? sentUs);
    }
  }

  #removeHead(stream: Stream): void {
    stream.taken += 1;
    this.#size -= 1;
    // Removing taken events in blocks is cheaper than shifting the array for each.
    if (stream.taken < 1_024 && stream.taken < stream.events.length) return;
    stream.events.splice(0, stream.taken);
    stream.taken = 0;
  }

  /** Adjusts the event's time to the order. */
  #placeInOrder(timed: TimelineEvent): TimelineEvent {
    const { actor, event } = timed;
    if (event.type === 'message-sent') this.#sentUs.delete(event.messageId);
    const rank = actorRank(actor);
    const last = this.#last;
    const atUs = Math.max(timed.atUs, last.atUs + (rank < last.rank ? 1 : 0));
    this.#last = { atUs, rank };
    const late = atUs - timed.atUs > ON_TIME_US && ({ isLate: true, happenedUs: timeOf(timed) } as const);
    if (event.type === 'message-sent') {
      const dueUs = this.#estimateDueUs(`${actor}>${event.to}`, event.messageId, atUs);
      return { ...timed, atUs, ...late, event: { ...event, dueUs } };
    }
    if (event.type === 'message-received') this.#noteReceipt(event.messageId, atUs);
    return atUs === timed.atUs ? timed : { ...timed, atUs, ...late };
  }

  #estimateDueUs(link: string, messageId: string, atUs: number): number {
    this.#inFlight.set(messageId, { link, atUs });
    if (this.#inFlight.size > MAX_HALF_SEEN) deleteOldest(this.#inFlight);
    const receivedUs = this.#receivedUs.get(messageId);
    if (receivedUs !== undefined) return Math.max(atUs + 1, receivedUs);
    return atUs + Math.max(1, Math.round(this.#latencyUs.get(link) ?? DEFAULT_LATENCY_US));
  }

  #noteReceipt(messageId: string, atUs: number): void {
    this.#receivedUs.delete(messageId);
    const sent = this.#inFlight.get(messageId);
    if (sent === undefined) return;
    this.#inFlight.delete(messageId);
    const latencyUs = atUs - sent.atUs;
    this.#latencyUs.set(sent.link, (this.#latencyUs.get(sent.link) ?? latencyUs) * 0.9 + latencyUs * 0.1);
  }
}

/** The page learns of actions from several machines, and so not in the order of their times. Those on one node keep their order. */
function insertByTime({ events, taken }: Stream, timed: TimelineEvent): void {
  let index = events.length;
  for (; index > taken; index -= 1) {
    const before = events[index - 1];
    if (before === undefined || before.atUs <= timed.atUs) break;
    if (targetOf(before) === targetOf(timed)) return void events.splice(index, 0, { ...timed, atUs: before.atUs });
  }
  events.splice(index, 0, timed);
}

/** Returns the node that an action is for, or else the actor of the event. */
export function targetOf({ actor, event }: TimelineEvent): string {
  return (event.type === 'action' && 'node' in event.action ? event.action.node : undefined) ?? actor;
}

/** Gives a cause the time that its turn has on the timeline. The turn may have moved, or the estimate of the clock has changed since. */
function followCause(placed: TimelineEvent, { turnsUs }: Stream): TimelineEvent {
  const { atUs, event, turn, cause } = placed;
  // The node may have restarted, and then counts its turns anew.
  if (event.type === 'state-report' || event.type === 'started') turnsUs.clear();
  if (turn !== undefined) turnsUs.set(turn.number, atUs);
  if (turnsUs.size > MAX_TURNS) deleteOldest(turnsUs);
  return cause === undefined ? placed : { ...placed, cause: { ...cause, atUs: turnsUs.get(cause.turn) ?? cause.atUs } };
}

function changesCluster({ actor, event }: TimelineEvent): boolean {
  if (event.type === 'message-sent' || event.type === 'message-received') return false;
  return actor === 'cluster' || actor.startsWith('n');
}

function precedes(one: TimelineEvent, other: TimelineEvent): boolean {
  return one.atUs !== other.atUs ? one.atUs < other.atUs : actorRank(one.actor) < actorRank(other.actor);
}

function deleteOldest<Key>(names: Map<Key, unknown>): void {
  const oldest = names.keys().next();
  if (oldest.done !== true) names.delete(oldest.value);
}
