import type { ActorId, AnyMessage, TimelineEvent } from '../../../timeline/event.ts';
import { isLoadClient } from '../../../timeline/load.ts';
import { linkKey } from '../../../timeline/links.ts';
import { spanAt } from '../../../timeline/outline.ts';
import { isHeartbeat } from '../../../timeline/step.ts';
import type { Timeline } from '../../../timeline/timeline.ts';
import { durationOf } from '../../../timeline/words.ts';

/** How much a message matters. Zoomed out, only votes are drawn, and messages of traces that do not say what theirs are for. */
export const messageRanks = { vote: 0, entries: 1, answer: 2, heartbeat: 3, other: 4 } as const;
const MESSAGE_RANKS = 5;

/** The fates of messages. One that is `open` is in flight, or waits for its receiver. */
export const fates = { open: 0, received: 1, lost: 2 } as const;

/** The outcomes of requests. */
export const outcomes = { pending: 0, committed: 1, failed: 2, unknown: 3 } as const;

/** Marks on the lane of a node. */
export const markKinds = { commit: 0, overwritten: 1 } as const;

const createMessageTable = () =>
  new Table(['sentUs', 'endUs', 'dueUs', 'sent', 'received', 'from', 'to', 'isReply', 'fate', 'term']);

export type MessageTable = ReturnType<typeof createMessageTable>;

/** A message without an end. */
interface OpenMessage {
  readonly table: MessageTable;
  readonly row: number;
}

/** The events between two looks at the clock. */
const SLICE_EVENTS = 1_024;

const MAX_SLOTS = 3;

/** The load has one lane, because it can have 50 clients. */
export const LOAD_LANE = 'load';

/**
 * The messages, requests and commits of a timeline, in tables from which the diagram is drawn. It follows the timeline in steps. Moments
 * are microseconds, `sent`, `received` and so on are indexes of events, and actors are numbers; see {@link actors}.
 */
export class EventTables {
  readonly timeline: Timeline;
  /** The timeline of the whole run, if `timeline` is only an older stretch of it; otherwise the same. */
  readonly whole: Timeline;
  /** One table for each rank, sorted by `sentUs`. `endUs` is when a message was received or lost; Infinity while it is open. */
  readonly messages: readonly MessageTable[] = Array.from({ length: MESSAGE_RANKS }, createMessageTable);
  /** Sorted by `submittedUs`. */
  readonly requests = new Table(['submittedUs', 'endedUs', 'submitted', 'ended', 'client', 'outcome', 'slot']);
  /** Sorted by `atUs`. */
  readonly marks = new Table(['atUs', 'index', 'node', 'kind']);
  /** Nodes and clients by their number. */
  readonly actors: ActorId[] = [];
  /** The longest time that a message took to arrive. */
  longestFlightUs = 0;
  longestRequestUs = 0;
  readonly #numbers = new Map<ActorId, number>();
  /** For each client which of its slots are taken: requests that overlap are drawn in different ones. */
  readonly #slots: boolean[][] = [];
  /** The rows of messages and requests without an end. */
  readonly #flying = new Map<string, OpenMessage>();
  readonly #pending = new Map<string, number>();
  #next: number;

  constructor(timeline: Timeline, whole: Timeline = timeline) {
    this.timeline = timeline;
    this.whole = whole;
    this.#next = timeline.first;
  }

  /** True if it has taken in all events. */
  get isComplete(): boolean {
    return this.#next >= this.timeline.length;
  }

  /** Takes in further events for at most so long, by the clock given. Returns whether there were any. */
  advance(budgetMs: number, nowMs: () => number): boolean {
    const { timeline } = this;
    const before = this.#next;
    const untilMs = nowMs() + budgetMs;
    this.#next = Math.max(this.#next, timeline.first);
    while (!this.isComplete) {
      const end = Math.min(this.#next + SLICE_EVENTS, timeline.length);
      for (const event of timeline.slice(this.#next, end)) {
        this.#take(event, this.#next);
        this.#next += 1;
      }
      this.#endLost(timeline.at(end - 1)?.atUs ?? 0);
      if (nowMs() >= untilMs) break;
    }
    if (before === this.#next) return false;
    for (const table of this.messages) table.dropBelow('sent', timeline.first);
    this.requests.dropBelow('submitted', timeline.first);
    this.marks.dropBelow('index', timeline.first);
    return true;
  }

  /** The number of an actor. Clients of the load share one. */
  numberOf(actor: ActorId): number {
    const lane = isLoadClient(actor) ? LOAD_LANE : actor;
    const known = this.#numbers.get(lane);
    if (known !== undefined) return known;
    this.#numbers.set(lane, this.actors.length);
    this.actors.push(lane);
    return this.actors.length - 1;
  }

  /** `Took 1.12 s: committed.` for the index of an event that submitted a request. Undefined for other events. */
  describeRequest(submitted: number): string | undefined {
    const { requests } = this;
    const row = requests.rowAt('submitted', submitted);
    if (requests.get(row, 'submitted') !== submitted) return undefined;
    const outcome = Object.entries(outcomes).find(([, number]) => number === requests.get(row, 'outcome'))?.[0];
    const tookUs = requests.get(row, 'endedUs') - requests.get(row, 'submittedUs');
    return tookUs === Infinity ? 'It has no outcome yet.' : `Took ${durationOf(tookUs)}: ${outcome}.`;
  }

  /** How many slots the requests of a client need, at most {@link MAX_SLOTS}. */
  slotsOf(client: number): number {
    return this.#slots[client]?.length ?? 1;
  }

  #takeSlot(client: number): number {
    const taken = this.#slots[client] ?? [];
    this.#slots[client] = taken;
    const free = taken.indexOf(false);
    const slot = free >= 0 ? free : Math.min(taken.length, MAX_SLOTS - 1);
    taken[slot] = true;
    return slot;
  }

  #take({ atUs, actor, event }: TimelineEvent, index: number): void {
    switch (event.type) {
      case 'message-sent': {
        const { messageId, to, dueUs, delivery, message } = event;
        const isSent = delivery === 'sent';
        const table = this.messages[rankOf(message)] ?? createMessageTable();
        const row = table.add({
          sentUs: atUs,
          dueUs,
          endUs: isSent ? Infinity : delivery === 'cut' ? atUs : (atUs + dueUs) / 2,
          sent: index,
          received: -1,
          from: this.numberOf(actor),
          to: this.numberOf(to),
          isReply: message.type.endsWith('-reply') ? 1 : 0,
          fate: isSent ? fates.open : fates.lost,
          term: 'term' in message ? message.term : 0,
        });
        if (isSent) this.#flying.set(messageId, { table, row });
        return;
      }
      case 'message-received':
        this.#endMessage(event.messageId, atUs, index);
        return;
      case 'started':
        // The messages to it got lost when it stopped.
        for (const [messageId, message] of this.#flying) {
          if (this.actors[message.table.get(message.row, 'to')] === actor) this.#loseMessage(messageId, message, atUs);
        }
        return;
      case 'commit-advanced':
        this.marks.add({ atUs, index, node: this.numberOf(actor), kind: markKinds.commit });
        return;
      case 'entries-truncated':
        this.marks.add({ atUs, index, node: this.numberOf(actor), kind: markKinds.overwritten });
        return;
      case 'request-submitted': {
        const client = this.numberOf(actor);
        const slot = this.#takeSlot(client);
        const row = { submittedUs: atUs, endedUs: Infinity, submitted: index, ended: -1, client, outcome: 0, slot };
        this.#pending.set(event.requestId, this.requests.add(row));
        return;
      }
      case 'request-ended':
        this.#endRequest(event.requestId, atUs, index, outcomes[event.outcome.type]);
        return;
      default:
    }
  }

  #endMessage(messageId: string, atUs: number, index: number): void {
    const message = this.#flying.get(messageId);
    if (message === undefined) return;
    this.#flying.delete(messageId);
    const { table, row } = message;
    table.set(row, 'endUs', atUs);
    table.set(row, 'received', index);
    table.set(row, 'fate', fates.received);
    this.longestFlightUs = Math.max(this.longestFlightUs, atUs - table.get(row, 'sentUs'));
  }

  #endRequest(requestId: string, atUs: number, index: number, outcome: number): void {
    const row = this.#pending.get(requestId);
    if (row === undefined) return;
    this.#pending.delete(requestId);
    const { requests } = this;
    requests.set(row, 'endedUs', atUs);
    requests.set(row, 'ended', index);
    requests.set(row, 'outcome', outcome);
    const taken = this.#slots[requests.get(row, 'client')];
    if (taken !== undefined) taken[requests.get(row, 'slot')] = false;
    this.longestRequestUs = Math.max(this.longestRequestUs, atUs - requests.get(row, 'submittedUs'));
  }

  /** Ends the messages that should have arrived, but whose link was cut or whose receiver stopped on the way. */
  #endLost(nowUs: number): void {
    for (const [messageId, message] of this.#flying) {
      const { table, row } = message;
      if (row < table.first) this.#flying.delete(messageId);
      else if (table.get(row, 'dueUs') < nowUs) this.#loseMessage(messageId, message);
    }
    for (const [requestId, row] of this.#pending) if (row < this.requests.first) this.#pending.delete(requestId);
  }

  /** `latestUs`: the message is lost for sure, at that moment at the latest. */
  #loseMessage(messageId: string, { table, row }: OpenMessage, latestUs?: number): void {
    const { actors } = this;
    const { outline } = this.whole;
    const [sentUs, dueUs] = [table.get(row, 'sentUs'), table.get(row, 'dueUs')];
    const [from = '', to = ''] = [actors[table.get(row, 'from')], actors[table.get(row, 'to')]];
    const stopped = spanAt(outline.nodes.get(to) ?? [], dueUs);
    const network = spanAt(outline.networks, dueUs);
    const endUs =
      stopped?.status === 'down'
        ? stopped.fromUs
        : network?.cuts.has(linkKey(from, to)) === true
          ? network.fromUs
          : latestUs;
    if (endUs === undefined) return;
    this.#flying.delete(messageId);
    table.set(row, 'endUs', Math.min(Math.max(sentUs, endUs), dueUs));
    table.set(row, 'fate', fates.lost);
  }
}

function rankOf(message: AnyMessage): number {
  switch (message.type) {
    case 'request-vote':
    case 'request-vote-reply':
    case 'pre-vote':
    case 'pre-vote-reply':
    case 'timeout-now':
      return messageRanks.vote;
    case 'append-entries':
      return isHeartbeat(message) ? messageRanks.heartbeat : messageRanks.entries;
    case 'append-entries-reply':
      return isHeartbeat(message) ? messageRanks.heartbeat : messageRanks.answer;
    case 'named':
      return messageRanks.other;
    case 'install-snapshot':
    case 'client-request':
    case 'client-read':
      return messageRanks.entries;
    default:
      return messageRanks.answer;
  }
}

/** The first size of the columns. */
const FIRST_ROWS = 256;

/**
 * Rows of numbers in columns, ordered by the first column. Reading a hundred thousand rows takes less than a millisecond, so a
 * drawing can look at all of them in each frame. A row keeps its number when older rows are dropped.
 */
class Table<Column extends string> {
  readonly #names: readonly [Column, ...Column[]];
  #columns: Partial<Record<Column, Float64Array>> = {};
  #capacity = FIRST_ROWS;
  #dropped = 0;
  #first = 0;
  #end = 0;

  constructor(names: readonly [Column, ...Column[]]) {
    this.#names = names;
    this.#columns = this.#copy();
  }

  /** The first row held, and the one after the last. */
  get first(): number {
    return this.#first;
  }

  get end(): number {
    return this.#end;
  }

  /** The columns, in which row r is at r - {@link offset}. Valid until rows are added or dropped. */
  get columns(): Readonly<Record<Column, Float64Array>> {
    return this.#columns as Record<Column, Float64Array>;
  }

  get offset(): number {
    return this.#dropped;
  }

  /** Returns the number of the new row. */
  add(row: Readonly<Record<Column, number>>): number {
    const position = this.#end - this.#dropped;
    if (position === this.#capacity) {
      // If half of the rows are dropped, their space is enough.
      if (this.#first - this.#dropped < this.#capacity / 2) this.#capacity *= 2;
      this.#columns = this.#copy();
      this.#dropped = this.#first;
    }
    for (const name of this.#names) this.columns[name][this.#end - this.#dropped] = row[name];
    this.#end += 1;
    return this.#end - 1;
  }

  /** NaN if there is no such row. */
  get(row: number, name: Column): number {
    return this.columns[name][row - this.#dropped] ?? NaN;
  }

  set(row: number, name: Column, value: number): void {
    if (row >= this.#first) this.columns[name][row - this.#dropped] = value;
  }

  /** Drops the rows before the first one whose value in that ordered column is at least `least`. */
  dropBelow(name: Column, least: number): void {
    this.#first = this.rowAt(name, least);
  }

  /** The first row whose value in that ordered column is at least `least`. */
  rowAt(name: Column, least: number): number {
    const column = this.columns[name];
    let low = this.#first;
    let high = this.#end;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if ((column[middle - this.#dropped] ?? Infinity) < least) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #copy(): Partial<Record<Column, Float64Array>> {
    const columns: Partial<Record<Column, Float64Array>> = {};
    for (const name of this.#names) {
      const column = new Float64Array(this.#capacity);
      const before = this.#columns[name];
      if (before !== undefined) column.set(before.subarray(this.#first - this.#dropped, this.#end - this.#dropped));
      columns[name] = column;
    }
    return columns;
  }
}
