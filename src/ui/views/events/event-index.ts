import type { Timeline } from '../../../core/timeline/timeline.ts';
import { describe, describeLeaderChange, type EventKind, kindOf } from '../../../core/timeline/describe/describe.ts';
import { findMoveNumber } from '../../../core/timeline/view/move-columns.ts';
import { operationOf } from '../../../core/timeline/view/selectors.ts';
import { isNoise, repeatsAppend } from '../../../core/timeline/view/step.ts';
import type { ActorId, EventBody, TimelineEvent } from '../../../core/timeline/events/event.ts';
import { type LeaderChange, leaderChangeAt } from '../../../core/timeline/view/view.ts';
import type { Operation } from '../../../core/kv/command.ts';
import type { Entry } from '../../../core/raft/types.ts';
import { describeOnScreen } from '../../../play/narration/names/event-words.ts';
import { isMainEvent } from './main-events.ts';
import { parseCommand } from '../../../core/kv/parse-command.ts';

/** How many events are looked at between two looks at the clock. */
const SLICE_EVENTS = 256;

/** The part of a {@link Timeline} that an index reads. */
export type EventSource = Pick<Timeline, 'first' | 'length' | 'at'> &
  Partial<Pick<Timeline, 'view' | 'viewAfter' | 'outline'>>;

/**
 * Finds the events of a timeline that a filter shows. It searches in steps, from its start position forward to new events and
 * back to the oldest, so that the newest are found first. `count` and `at` cover what has been found so far.
 */
export class EventIndex {
  readonly filter: EventFilter;
  readonly #source: EventSource;
  readonly #shown = new PositionSet();
  readonly #folded = new PositionSet();
  readonly #foldedDetails = new PositionSet();
  /** How many rows the backward search has found. */
  #foundBefore = 0;
  /** The search has covered the positions from `#back` up to but not including `#front`. */
  #back: number;
  #front: number;

  constructor(source: EventSource, filter: EventFilter) {
    this.#source = source;
    this.filter = filter;
    this.#back = source.length;
    this.#front = source.length;
  }

  /** How many events are shown. */
  get count(): number {
    return this.#shown.size;
  }

  /** How many rows were added before the first one, less those dropped from the front. */
  get shift(): number {
    return this.#foundBefore - this.#shown.dropped;
  }

  /** The oldest position that the search has covered. */
  get coveredFrom(): number {
    return this.#back;
  }

  /** How many details are folded, heartbeats apart. */
  get foldedDetails(): number {
    return this.#foldedDetails.size;
  }

  /** How many heartbeats are folded. */
  get folded(): number {
    return this.#folded.size;
  }

  /** True if the search has covered the whole timeline. */
  get complete(): boolean {
    return this.#back <= this.#source.first && this.#front >= this.#source.length;
  }

  /** True if the search has covered the position. */
  covers(position: number): boolean {
    return position >= this.#back && position < this.#front;
  }

  /** True if the event at the position has a row. */
  lists(position: number): boolean {
    return this.at(this.rowOf(position)) === position;
  }

  /** The position in the timeline of the row; undefined if there is none. */
  at(row: number): number | undefined {
    return this.#shown.at(row);
  }

  /** The last row whose event is at or before the position; -1 if there is none. */
  rowOf(position: number): number {
    return this.#shown.countBelow(position + 1) - 1;
  }

  /** Looks on for at most so long, by the clock given, in milliseconds. Returns whether anything changed. */
  advance(budgetMs: number, nowMs: () => number): boolean {
    const before = this.count + this.folded + this.foldedDetails + this.shift;
    const untilMs = nowMs() + budgetMs;
    this.#shown.dropBelow(this.#source.first);
    this.#folded.dropBelow(this.#source.first);
    this.#foldedDetails.dropBelow(this.#source.first);
    while (!this.complete) {
      if (this.#front < this.#source.length) this.#goOn();
      else this.#goBack();
      if (nowMs() >= untilMs) break;
    }
    return this.count + this.folded + this.foldedDetails + this.shift !== before;
  }

  #goOn(): void {
    const end = Math.min(this.#front + SLICE_EVENTS, this.#source.length);
    this.#search(Math.max(this.#front, this.#source.first), end);
    this.#front = end;
  }

  #goBack(): void {
    const from = Math.max(this.#back - SLICE_EVENTS, this.#source.first);
    const before = this.#shown.size;
    this.#search(from, this.#back);
    this.#foundBefore += this.#shown.size - before;
    this.#back = from;
  }

  /** The event of a deletion names only indexes. Its entries are in the view before it. */
  #deletedBy({ actor, event }: TimelineEvent, position: number): readonly Entry[] | undefined {
    if (event.type !== 'entries-truncated' || this.filter.text === '') return undefined;
    const node = this.#source.viewAfter?.(position - 1).nodes[actor];
    return node?.log.slice(event.fromIndex - node.base.index - 1).toArray();
  }

  #changeAt(event: TimelineEvent): LeaderChange | undefined {
    const view = event.event.type === 'became-leader' ? this.#source.view : undefined;
    return view && leaderChangeAt(view, event);
  }

  #search(from: number, to: number): void {
    const { outline } = this.#source;
    for (let position = from; position < to; position++) {
      const event = this.#source.at(position);
      if (event === undefined) continue;
      const isByHand = outline !== undefined && findMoveNumber(outline, event.atUs) !== undefined;
      const verdict = judge(this.filter, event, this.#deletedBy(event, position), this.#changeAt(event), isByHand);
      if (verdict === 'hidden') continue;
      if (verdict === 'folded') this.#folded.add(position);
      else if (!isByHand && repeatsAppend(this.#source, position)) {
        (this.filter.noise ? this.#shown : this.#folded).add(position);
      } else (verdict === 'shown' ? this.#shown : this.#foldedDetails).add(position);
    }
  }
}

/** How many positions share a count: a multiple of 32. */
const GROUP = 4_096;

/** Positions in their order, with a bit for each. A list of a hundred thousand numbers would take half a megabyte. */
class PositionSet {
  /** By their number: group 1 starts at position {@link GROUP}. */
  readonly #groups = new Map<number, { readonly bits: Uint32Array; size: number }>();
  #firstGroup = Infinity;
  #lastGroup = -1;
  #size = 0;
  #dropped = 0;

  get size(): number {
    return this.#size;
  }

  get dropped(): number {
    return this.#dropped;
  }

  /** The position must not be in the set. */
  add(position: number): void {
    const number = Math.floor(position / GROUP);
    const group = this.#groups.get(number) ?? { bits: new Uint32Array(GROUP / 32), size: 0 };
    if (group.size === 0) {
      this.#groups.set(number, group);
      this.#firstGroup = Math.min(this.#firstGroup, number);
      this.#lastGroup = Math.max(this.#lastGroup, number);
    }
    const place = position % GROUP;
    group.bits[place >> 5] = (group.bits[place >> 5] ?? 0) | (1 << (place & 31));
    group.size += 1;
    this.#size += 1;
  }

  /** The position that so many others precede. */
  at(row: number): number | undefined {
    if (row < 0) return undefined;
    let left = row;
    for (let number = this.#firstGroup; number <= this.#lastGroup; number++) {
      const { bits, size } = this.#groups.get(number) ?? { size: 0 };
      if (bits === undefined || left >= size) {
        left -= size;
        continue;
      }
      for (let word = 0; ; word++) {
        let rest = bits[word] ?? 0;
        const count = countBits(rest);
        if (left >= count) {
          left -= count;
          continue;
        }
        for (; left > 0; left--) rest &= rest - 1;
        return number * GROUP + word * 32 + 31 - Math.clz32(rest & -rest);
      }
    }
    return undefined;
  }

  countBelow(position: number): number {
    const last = Math.floor(position / GROUP);
    let count = 0;
    for (let number = this.#firstGroup; number <= Math.min(last, this.#lastGroup); number++) {
      const group = this.#groups.get(number);
      if (group === undefined) continue;
      // The last one may count only in part.
      const place = number < last ? GROUP : position % GROUP;
      if (place === GROUP) count += group.size;
      else count += group.bits.reduce((sum, bits, word) => sum + countBits(bits & maskBelow(place, word)), 0);
    }
    return count;
  }

  dropBelow(position: number): void {
    const count = this.countBelow(position);
    if (count === 0) return;
    const first = Math.floor(position / GROUP);
    for (let number = this.#firstGroup; number < first; number++) this.#groups.delete(number);
    this.#firstGroup = first;
    const group = this.#groups.get(first);
    this.#size -= count;
    this.#dropped += count;
    if (group === undefined) return;
    for (const [word, bits] of group.bits.entries()) group.bits[word] = bits & ~maskBelow(position % GROUP, word);
    group.size = group.bits.reduce((sum, bits) => sum + countBits(bits), 0);
  }
}

/** The bits of a word that stand for places before `place`. */
function maskBelow(place: number, word: number): number {
  const bits = place - word * 32;
  return bits >= 32 ? -1 : bits <= 0 ? 0 : (1 << bits) - 1;
}

/** Adds neighbours in pairs, in fours, and so on. */
function countBits(word: number): number {
  const pairs = word - ((word >>> 1) & 0x5555_5555);
  const fours = (pairs & 0x3333_3333) + ((pairs >>> 2) & 0x3333_3333);
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f_0f0f, 0x0101_0101) >>> 24;
}

/** An empty set means all. */
export interface EventFilter {
  readonly kinds: ReadonlySet<EventKind>;
  readonly actors: ReadonlySet<ActorId>;
  /** Words in the event's description or section, ignoring case; `term 3`, `key x` or `x=5` finds all events about them. */
  readonly text: string;
  /** Shows heartbeats, their replies, timers and repeated appends. */
  readonly noise: boolean;
  /** Shows the bookkeeping between elections, faults, requests and commits. */
  readonly details: boolean;
}

export const everything: EventFilter = { kinds: new Set(), actors: new Set(), text: '', noise: false, details: true };

/** A search or a filter by kind includes details, because it may ask for nothing else. */
export function foldsDetails({ details, text, kinds }: EventFilter): boolean {
  return !details && text === '' && kinds.size === 0;
}

export type EventVisibility = 'shown' | 'folded' | 'folded-detail' | 'hidden';

/** The terms that an event is about: of its node, its message or its entries. */
function termsOf(event: EventBody): readonly number[] {
  if (event.type === 'message-sent') return 'term' in event.message ? [event.message.term] : [];
  if (event.type === 'entries-appended') return event.entries.map(({ term }) => term);
  if (event.type === 'applied') return [event.entry.term];
  return 'term' in event ? [event.term] : [];
}

/** The reads and writes that an event is about, or whose entries it carries. */
function operationsOf(event: EventBody, deleted: readonly Entry[] = []): readonly Pick<Operation, 'type' | 'key'>[] {
  const ofEntries = (entries: readonly Entry[]): readonly Operation[] =>
    entries.flatMap((entry) => operationOf(entry) ?? []);
  switch (event.type) {
    case 'action':
      return event.action.type === 'request' ? [event.action.operation] : [];
    case 'request-submitted':
      return [event.operation];
    case 'read-answered':
      return [{ type: 'get', key: event.key }];
    case 'applied':
      return ofEntries([event.entry]);
    case 'entries-appended':
      return ofEntries(event.entries);
    case 'entries-truncated':
      return ofEntries(deleted);
    case 'message-sent': {
      const { message } = event;
      if (message.type === 'append-entries') return ofEntries(message.entries);
      const command = message.type === 'client-request' ? parseCommand(message.command) : undefined;
      return command === undefined ? [] : [command.operation];
    }
    default:
      return [];
  }
}

type EventQuery = (event: EventBody, deleted?: readonly Entry[]) => boolean;

/** Returns a test for the events that `term 3`, `key x` or `x=5` is about. Undefined for any other text. */
function parseEventQuery(text: string): EventQuery | undefined {
  const [, subject, name = ''] = /^(term|key) (\S+)$/i.exec(text) ?? [];
  if (subject?.toLowerCase() === 'term') return (event) => termsOf(event).some((term) => String(term) === name);
  if (subject !== undefined) return (event, deleted) => operationsOf(event, deleted).some(({ key }) => key === name);
  const [, written, value] = /^([^\s=]+) ?= ?(\S*)$/.exec(text) ?? [];
  if (written === undefined) return undefined;
  return (event, deleted) =>
    operationsOf(event, deleted).some(
      (operation) => operation.key === written && 'value' in operation && (value === '' || operation.value === value),
    );
}

const searchParts = new WeakMap<EventFilter, readonly (string | EventQuery)[]>();

/** Splits a search into words and queries. A number stays with the word before it, as in `entry 5`. */
function parseSearch(filter: EventFilter): readonly (string | EventQuery)[] {
  const known = searchParts.get(filter);
  if (known !== undefined) return known;
  const words = filter.text.match(/key \S+|[^\s=]+ ?= ?\S*|\S+(?: \d\S*)?/gi) ?? [];
  const parts = words.map((word) => parseEventQuery(word) ?? word.toLowerCase());
  searchParts.set(filter, parts);
  return parts;
}

/** The text of an election in the list. */
function describeElectionRow(change: LeaderChange): string {
  return `${change.leader} leads term ${change.term}. ${describeLeaderChange(change)}`;
}

/** `folded`: a heartbeat that would match otherwise. The cheapest tests come first. */
export function judge(
  filter: EventFilter,
  event: TimelineEvent,
  deleted?: readonly Entry[],
  change?: LeaderChange,
  isByHand = false,
): EventVisibility {
  if (event.event.type === 'heartbeat-omitted') return 'folded';
  if (filter.actors.size > 0 && !filter.actors.has(event.actor)) return 'hidden';
  if (filter.kinds.size > 0 && !filter.kinds.has(kindOf(event.event))) return 'hidden';
  // By hand, a person has asked for each heartbeat.
  const isHeartbeat = !isByHand && isNoise(event.event, undefined);
  // Folded events are only counted, so they need no description.
  if (isHeartbeat && !filter.noise) return 'folded';
  if (!isHeartbeat && foldsDetails(filter) && !isMainEvent(event)) return 'folded-detail';
  if (filter.text === '') return 'shown';
  const parts = parseSearch(filter);
  const [first] = parts;
  if (parts.length === 1 && typeof first === 'function') return first(event.event, deleted) ? 'shown' : 'hidden';
  const { text: exported, section = '' } = describe(event);
  const isOfNode = event.actor.startsWith('n') && !event.event.type.startsWith('message-');
  // Both `c1` and `you` find the person's events.
  const text = isOfNode ? exported : `${exported} ${describeOnScreen(event, { isFile: false }).text}`;
  // The row gets its time without commits only later, at the first commit.
  const row = change === undefined ? '' : ` ${describeElectionRow(change)} no commits for`;
  // The logs, the diagram and the requests have this word for deleted entries.
  const words =
    `${text} ${section}${row}${event.event.type === 'entries-truncated' ? ' overwritten' : ''}`.toLowerCase();
  const isFound =
    words.includes(filter.text.toLowerCase()) ||
    parts.every((part) => (typeof part === 'string' ? words.includes(part) : part(event.event, deleted)));
  return isFound ? 'shown' : 'hidden';
}
