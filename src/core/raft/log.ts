import type { Persisted, RaftConfig } from './config.ts';
import type { Rules } from './rules.ts';
import { type Configuration, configurationOf, type Entry, type LogPlace, membersOf } from './types.ts';

/** A read-only view of a node's log. Indexes count from 1. */
export interface ReadonlyLog {
  /** The last entry that compaction removed (§7). Its index and term are 0 if the log is complete. */
  readonly base: LogPlace;
  /** The index of the last entry, or of the base if the log is empty. */
  readonly lastIndex: number;
  /** The term of the last entry, or of the base if the log is empty. */
  readonly lastTerm: number;
  /** The term at `index`, which may be the base. Undefined outside the log. */
  termAt(index: number): number | undefined;
  entryAt(index: number): Entry | undefined;
  /** The entries `from` to `to`, both included. The array may be shared: never change it. */
  slice(from: number, to: number): readonly Entry[];
  /** The size of the entries after `from` up to `to`. 0 if the log was created without a measure. */
  bytesBetween(from: number, to: number): number;
}

const noEntries: readonly Entry[] = [];

/** The place before the first entry. */
export const emptyLogPlace: LogPlace = { index: 0, term: 0 };

/**
 * The replicated log in memory (§5.3). The cost of an append or a read does not depend on the length of the log; the
 * search for a term is logarithmic. The log takes ownership of the array that it is constructed with.
 */
export class Log implements ReadonlyLog {
  base: LogPlace;
  lastIndex: number;
  lastTerm: number;
  private entries: Entry[];
  /** The last slice and its bounds. A turn needs the same entries for its write and for every peer. */
  private cut: readonly Entry[] = noEntries;
  private cutFrom = 0;
  private cutTo = 0;
  private readonly sizeOf: ((entry: Entry) => number) | undefined;
  /** For each entry: the size of all entries up to it, and `removedBytes`. So each entry is measured once. */
  private totals: number[] = [];
  /** The total at the base. */
  private removedBytes = 0;

  constructor(entries: Entry[], base: LogPlace = emptyLogPlace, sizeOf?: (entry: Entry) => number) {
    this.entries = entries;
    this.sizeOf = sizeOf;
    this.measure(entries);
    this.base = base;
    this.lastIndex = base.index + entries.length;
    this.lastTerm = entries.at(-1)?.term ?? base.term;
  }

  termAt(index: number): number | undefined {
    if (index === this.lastIndex) return this.lastTerm;
    const { base } = this;
    return index === base.index ? base.term : this.entries[index - base.index - 1]?.term;
  }

  entryAt(index: number): Entry | undefined {
    return this.entries[index - this.base.index - 1];
  }

  slice(from: number, to: number): readonly Entry[] {
    if (from > to) return noEntries;
    if (from === this.cutFrom && to === this.cutTo) return this.cut;
    this.cutFrom = from;
    this.cutTo = to;
    const { index: before } = this.base;
    const first = this.entries[from - before - 1];
    this.cut =
      from === to && first !== undefined ? [first] : this.entries.slice(Math.max(0, from - before - 1), to - before);
    return this.cut;
  }

  bytesBetween(from: number, to: number): number {
    return this.totalAt(to) - this.totalAt(from);
  }

  private totalAt(index: number): number {
    return this.totals[index - this.base.index - 1] ?? this.removedBytes;
  }

  private measure(entries: readonly Entry[]): void {
    const { sizeOf, totals } = this;
    if (sizeOf === undefined) return;
    let total = totals.at(-1) ?? this.removedBytes;
    for (const entry of entries) {
      total += sizeOf(entry);
      totals.push(total);
    }
  }

  /** Appends the entries. The log shares the array from now on, as the slice that the write and the sends need. */
  append(entries: readonly Entry[]): void {
    this.cutFrom = this.lastIndex + 1;
    for (const entry of entries) {
      this.entries.push(entry);
      this.lastTerm = entry.term;
    }
    this.measure(entries);
    this.lastIndex += entries.length;
    this.cut = entries;
    this.cutTo = this.lastIndex;
  }

  /** Removes the entry at `index` and all later ones. */
  truncateFrom(index: number): void {
    this.entries.length = index - this.base.index - 1;
    if (this.sizeOf !== undefined) this.totals.length = this.entries.length;
    this.lastIndex = index - 1;
    this.lastTerm = this.entries.at(-1)?.term ?? this.base.term;
    this.forgetCut();
  }

  /** Removes the entries up to `place`, which is one of them (§7). The old array stays unchanged for its other users. */
  compactTo(place: LogPlace): void {
    this.entries = this.entries.slice(place.index - this.base.index);
    this.removedBytes = this.totalAt(place.index);
    this.totals = this.totals.slice(place.index - this.base.index);
    this.base = place;
    this.forgetCut();
  }

  /** Removes all entries. The next one follows `place`, the end of a snapshot (§7). */
  reset(place: LogPlace): void {
    this.entries = [];
    this.totals = [];
    this.removedBytes = 0;
    this.base = place;
    this.lastIndex = place.index;
    this.lastTerm = place.term;
    this.forgetCut();
  }

  private forgetCut(): void {
    this.cut = noEntries;
    this.cutFrom = 0;
    this.cutTo = 0;
  }

  /** The first index after the base with this term or a later one, otherwise lastIndex + 1. Terms never decrease along a log. */
  firstIndexFrom(term: number): number {
    let low = 0;
    let high = this.entries.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.entries[middle]?.term ?? Infinity) < term) low = middle + 1;
      else high = middle;
    }
    return this.base.index + low + 1;
  }

  /** The last index with exactly this term, 0 if there is none. */
  lastIndexOf(term: number): number {
    const index = this.firstIndexFrom(term + 1) - 1;
    return index > 0 && this.termAt(index) === term ? index : 0;
  }
}

/** Describes what is inconsistent in a log and snapshot read from disk, as one clause. Undefined if they are valid. */
export function findLogError({ entries, term, base = emptyLogPlace, snapshot }: Persisted): string | undefined {
  let previous = base.term;
  for (const [position, entry] of entries.entries()) {
    const index = base.index + position + 1;
    if (entry.index !== index) return `entry ${index} has index ${entry.index}`;
    if (!Number.isSafeInteger(entry.term) || entry.term < 1) return `entry ${index} has term ${entry.term}`;
    if (entry.term < previous) return `entry ${index} has term ${entry.term}, but the entry before it ${previous}`;
    previous = entry.term;
  }
  if (previous > term) return `the last entry has term ${previous}, but the node's term is ${term}`;
  if (snapshot === undefined) {
    return base.index === 0 ? undefined : `entries up to ${base.index} are compacted, but there is no snapshot`;
  }
  if (snapshot.index < base.index) {
    return `entries up to ${base.index} are compacted, but the snapshot ends at entry ${snapshot.index}`;
  }
  const lastIndex = base.index + entries.length;
  return snapshot.index > lastIndex
    ? `the snapshot ends at entry ${snapshot.index}, but the log ends at entry ${lastIndex}`
    : undefined;
}

/** The size of an entry without its command: index, term and type. */
export const ENTRY_OVERHEAD_BYTES = 16;

/** The size of an entry in bytes. `sizeOf` measures its command. */
export function sizeOfEntry(sizeOf: NonNullable<RaftConfig['sizeOf']>, entry: Entry): number {
  switch (entry.type) {
    case 'no-op':
      return ENTRY_OVERHEAD_BYTES;
    case 'command':
      return ENTRY_OVERHEAD_BYTES + sizeOf(entry.command);
    default:
      return ENTRY_OVERHEAD_BYTES + membersOf(entry.configuration).join().length;
  }
}

/** A configuration and the index of its entry. The index is 0 for the configuration that the node was created with. */
interface PlacedConfiguration {
  readonly index: number;
  readonly configuration: Configuration;
}

const noConfiguration: PlacedConfiguration = { index: 0, configuration: configurationOf([]) };

/**
 * All configurations since the base of the log, in order. The last one is active, committed or not (§6, thesis 4.1).
 * Earlier ones are kept because a truncation can remove the last.
 */
export class ConfigurationHistory {
  private placed: readonly PlacedConfiguration[];

  /** Reads the history from a node's disk. The node was created with the voters in `config`. */
  constructor({ members, disks }: RaftConfig, { snapshot, entries }: Persisted, rules: Rules) {
    const initial = configurationOf(members, disks);
    this.placed = [
      snapshot === undefined
        ? { index: 0, configuration: initial }
        : { index: snapshot.index, configuration: rules.configurationAtStart(snapshot.configuration, initial) },
    ];
    for (const entry of entries) {
      if (entry.type === 'configuration' && entry.index > this.last.index) this.add(entry);
    }
  }

  get last(): PlacedConfiguration {
    return this.placed[this.placed.length - 1] ?? noConfiguration;
  }

  /** The configuration before the last one, or the last one if it is the only one. */
  get previous(): PlacedConfiguration {
    return this.placed[this.placed.length - 2] ?? this.last;
  }

  /** The configuration that was active at `index`, which is not before the base of the log. */
  at(index: number): PlacedConfiguration {
    return this.placed.filter((placed) => placed.index <= index).at(-1) ?? noConfiguration;
  }

  add({ index, configuration }: PlacedConfiguration): void {
    this.placed = [...this.placed, { index, configuration }];
  }

  /** The log was truncated from `index` on. Returns true if that changes the active configuration. */
  truncateFrom(index: number): boolean {
    if (this.last.index < index) return false;
    this.placed = this.placed.filter((placed) => placed.index < index);
    return true;
  }

  /** The log was compacted up to `index`. The configuration at that index is still needed. */
  compactTo(index: number): void {
    this.placed = [this.at(index), ...this.placed.filter((placed) => placed.index > index)];
  }

  /** A snapshot provides the configuration at its end. Later ones stay as far as the log holds them. */
  restore(restored: PlacedConfiguration, lastIndex: number): void {
    const later = this.placed.filter((placed) => placed.index > restored.index && placed.index <= lastIndex);
    this.placed = [restored, ...later];
  }
}
