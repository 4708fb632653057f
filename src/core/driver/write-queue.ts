import type { Entry, LogPlace, Snapshot } from '../raft/types.ts';
import type { Persist, StorageWrite } from './ports.ts';

/** With this many writes waiting for the disk, they are joined early so that memory stays bounded. */
export const MAX_WAITING_WRITES = 64;

/** The writes that wait while the disk is busy. They become one write (group commit). */
export class WaitingWrites {
  #writes: Persist[] = [];

  get size(): number {
    return this.#writes.length;
  }

  add(write: Persist): void {
    this.#writes.push(write);
    // A snapshot replaces earlier ones, each of which takes as much memory as the store.
    if (this.#writes.length < MAX_WAITING_WRITES && write.snapshot === undefined) return;
    const joined = joinWrites(this.#writes);
    this.#writes = joined === undefined ? [] : [joined];
  }

  /** Removes all of them and returns them as one write; undefined if there are none. */
  takeAll(): Persist | undefined {
    if (this.#writes.length === 0) return undefined;
    const joined = joinWrites(this.#writes);
    this.#writes = [];
    return joined;
  }
}

/** Joins writes into one that leaves the same on the disk as all of them in order. Other fields are those of the last one. */
export function joinWrites<Write extends Omit<StorageWrite, 'atUs'>>(writes: readonly Write[]): Write | undefined {
  const last = writes.at(-1);
  if (last === undefined || writes.length === 1) return last;
  let truncateFrom: number | undefined;
  let entries: Entry[] = [];
  let snapshot: Snapshot | undefined;
  let compactTo: LogPlace | undefined;
  for (const write of writes) {
    const from = write.truncateFrom;
    if (from !== undefined) {
      entries = entries.filter((entry) => entry.index < from);
      // Entries of earlier writes in this batch are not on the disk yet. Only a truncation below them changes the disk.
      if (entries.length === 0) truncateFrom = truncateFrom === undefined ? from : Math.min(truncateFrom, from);
    }
    const base = write.compactTo?.index;
    if (base !== undefined) {
      entries = entries.filter((entry) => entry.index > base);
      ({ compactTo } = write);
    }
    snapshot = write.snapshot ?? snapshot;
    for (const entry of write.entries) entries.push(entry);
  }
  return { ...last, truncateFrom, entries, ...(snapshot && { snapshot }), ...(compactTo && { compactTo }) };
}
