import type { SnapshotResult } from './command-results.ts';
import type { EventBody } from '../../../core/timeline/events/event.ts';

interface SnapshotWaiter {
  readonly resolve: (result: SnapshotResult) => void;
  readonly reject: (error: Error) => void;
}

/** The callers that wait for a snapshot. A node takes one at a time, so its next result is for all of them. */
export class SnapshotWaiters {
  #waiters: readonly SnapshotWaiter[] = [];

  /** `start` makes the node take a snapshot, or calls `abandon`. */
  add(start: (abandon: (error: Error) => void) => void): Promise<SnapshotResult> {
    return new Promise((resolve, reject) => {
      this.#waiters = [...this.#waiters, { resolve, reject }];
      start(reject);
    });
  }

  handleEvent(event: EventBody): void {
    // A snapshot from the leader ('store-restored') replaces the one that the node was taking.
    if (event.type === 'snapshot-taken' || event.type === 'store-restored') {
      for (const { resolve } of this.#takeAll()) resolve({ type: 'taken', index: event.index });
    } else if (event.type === 'snapshot-refused') {
      for (const { resolve } of this.#takeAll()) resolve({ type: 'refused', reason: event.reason });
    }
  }

  abandon(error: Error): void {
    for (const { reject } of this.#takeAll()) reject(error);
  }

  #takeAll(): readonly SnapshotWaiter[] {
    const all = this.#waiters;
    this.#waiters = [];
    return all;
  }
}
