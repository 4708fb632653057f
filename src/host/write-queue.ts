import { assertUnreachable, type Entry, type LogPlace, type NodeId, type Snapshot } from '../raft/types.ts';
import type { DiskWrites } from '../timeline/run/action.ts';
import { type Persist, StorageError, type StorageWrite } from './ports.ts';
import type { Effect } from '../raft/inputs-and-effects.ts';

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

type Send = Extract<Effect, { type: 'send' }>;

/**
 * The most messages of one node that wait for its disk, which may be slower than the heartbeats. Beyond it the oldest are
 * dropped: Raft tolerates lost messages.
 */
export const MAX_HELD_MESSAGES = 1_000;

/** The messages that must not leave before a write is durable, such as votes and acknowledgements. */
export class HeldMessages {
  #held: Send[] = [];

  get size(): number {
    return this.#held.length;
  }

  /** Returns how many messages were dropped to make room: 0 or 1. */
  add(send: Send): number {
    this.#held.push(send);
    if (this.#held.length <= MAX_HELD_MESSAGES) return 0;
    this.#held.shift();
    return 1;
  }

  /** Removes and returns, in order, the messages that wait for writes up to `sequence`. */
  takeUpTo(sequence: number): readonly Send[] {
    const free = this.#held.filter(({ afterSequence }) => afterSequence <= sequence);
    if (free.length > 0) this.#held = this.#held.filter(({ afterSequence }) => afterSequence > sequence);
    return free;
  }
}

/** The cache of a disk that acknowledges writes before they are durable. A power failure loses what is in it. */
export class UnsyncedWriteCache {
  readonly #writes: StorageWrite[] = [];

  /** Adds a write, and returns the oldest writes beyond `most` as one write for the disk; undefined if there are none. */
  add(write: StorageWrite, most: number): StorageWrite | undefined {
    this.#writes.push(write);
    const synced = joinWrites(this.#writes.splice(0, Math.max(0, this.#writes.length - most)));
    return synced && { ...synced, atUs: write.atUs };
  }
}

/** The injected error of a write to this disk; undefined if the write succeeds. */
export function injectedWriteError(node: NodeId, writes: DiskWrites): StorageError | undefined {
  switch (writes) {
    case 'kept':
      return undefined;
    case 'fail-next':
      return new StorageError('failed', `${node}'s disk could not write: that write is lost, and is not tried again.`);
    case 'full':
      return new StorageError('full', fullMessage(node));
    default:
      return assertUnreachable(writes);
  }
}

export function fullMessage(node: NodeId): string {
  return `${node}'s disk is full: nothing of the last write was kept. Make room and start ${node} again.`;
}
