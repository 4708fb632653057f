import type { GetPacker, Packer } from '../blocks/packer.ts';
import type { TimelineEvent } from '../events/event.ts';
import { fold } from '../view/fold.ts';
import type { View } from '../view/view.ts';
import { HeartbeatFilter, type IndexedEvent } from './heartbeat-filter.ts';

/** The default for the most events that an archive holds. Beyond it the oldest are dropped. */
export const MAX_ARCHIVED_EVENTS = 1_000_000;

const MAX_PART_EVENTS = 4_096;

/** Kept events in the order of their indexes. A heartbeat that was kept late can belong among the events of earlier parts. */
interface Part {
  readonly indexes: Float64Array;
  readonly unpack: () => readonly TimelineEvent[];
}

/** The state after the events that even the archive has dropped. */
export interface ArchiveStart {
  /** The index of the first event after them. */
  readonly index: number;
  readonly view: View;
}

/** The events that a timeline has dropped, without routine heartbeats. */
export class Archive {
  readonly #maxEvents: number;
  readonly #partEvents: number;
  readonly #getPacker: GetPacker | undefined;
  readonly #filter = new HeartbeatFilter((kept) => this.#open.push(kept));
  #parts: readonly Part[] = [];
  #open: IndexedEvent[] = [];
  #packedCount = 0;
  #start: ArchiveStart;

  constructor(start: ArchiveStart, getPacker?: GetPacker, maxEvents = MAX_ARCHIVED_EVENTS) {
    this.#start = start;
    this.#getPacker = getPacker;
    this.#maxEvents = maxEvents;
    this.#partEvents = Math.min(MAX_PART_EVENTS, Math.ceil(maxEvents / 2));
  }

  get start(): ArchiveStart {
    return this.#start;
  }

  /** See {@link HeartbeatFilter.expectLate}. */
  expectLate(timed: TimelineEvent): void {
    this.#filter.expectLate(timed);
  }

  /** Takes the next event that the timeline drops. */
  add(timed: TimelineEvent, index: number): void {
    this.#filter.add(timed, index);
    if (this.#open.length < this.#partEvents) return;
    const full = this.#open.sort(compareIndexes);
    this.#open = [];
    this.#packedCount += full.length;
    this.#parts = [...this.#parts, partOf(full, this.#getPacker?.())];
    while (this.#packedCount > this.#maxEvents) this.#dropOldest();
  }

  /** Replaces {@link add} in an archive that keeps no event. */
  skipTo(start: ArchiveStart): void {
    this.#start = start;
  }

  /** The events from that index on, in their order and in batches. Later changes of the archive do not affect them. */
  read(fromIndex = 0): Generator<readonly IndexedEvent[], void, void> {
    const rest = [...this.#open, ...this.#filter.listUndecided()].sort(compareIndexes);
    const parts = [...this.#parts, partOf(rest)];
    return mergeParts(parts, Math.max(fromIndex, this.#start.index));
  }

  #dropOldest(): void {
    const [oldest, ...others] = this.#parts;
    this.#parts = others;
    this.#packedCount -= oldest?.indexes.length ?? this.#packedCount;
    const dropped = oldest === undefined ? [] : eventsFrom(oldest, this.#start.index);
    const last = dropped.at(-1);
    if (last === undefined) return;
    const events = dropped.map(({ timed }) => timed);
    this.#start = { index: last.index + 1, view: fold(this.#start.view, events) };
  }
}

function partOf(sorted: readonly IndexedEvent[], packer?: Packer): Part {
  const events = sorted.map(({ timed }) => timed);
  // Bound, because a closure would keep the events alive.
  const unpack = packer?.unpackEvents.bind(undefined, packer.packEvents(events)) ?? (() => events);
  return { indexes: Float64Array.from(sorted, ({ index }) => index), unpack };
}

function eventsFrom({ indexes, unpack }: Part, fromIndex: number): readonly IndexedEvent[] {
  if ((indexes.at(-1) ?? -1) < fromIndex) return [];
  const events = unpack().map((timed, place) => ({ index: indexes[place] ?? 0, timed }));
  return events.filter(({ index }) => index >= fromIndex);
}

/** Unpacks one part at a time. An event waits while a later part has an earlier one. */
function* mergeParts(parts: readonly Part[], fromIndex: number): Generator<readonly IndexedEvent[], void, void> {
  let waiting: IndexedEvent[] = [];
  for (const [place, part] of parts.entries()) {
    const laterIndex = Math.min(...parts.slice(place + 1).map(({ indexes }) => indexes[0] ?? Infinity));
    const known = [...waiting, ...eventsFrom(part, fromIndex)].sort(compareIndexes);
    waiting = known.filter(({ index }) => index > laterIndex);
    yield known.slice(0, known.length - waiting.length);
  }
}

function compareIndexes(one: IndexedEvent, other: IndexedEvent): number {
  return one.index - other.index;
}
