import type { LinkMessage } from '../../../core/timeline/events/event.ts';
import { MAX_LAG_MS } from '../config/limits.ts';

/** Compares the applied entries of a follower with the commit indexes that its leader sends. */
export class LagMonitor {
  #leaderCommit = 0;
  /** A commit index that the node has to reach next, and when the leader sent it. */
  #target = { index: 0, sentMs: -Infinity };
  /** When the leader sent the last target that the node has reached. */
  #currentAsOfMs = -Infinity;

  recordMessage(message: LinkMessage, lastApplied: number, nowMs: number): void {
    // A snapshot does not tell how far the leader is ahead of it.
    if (message.type === 'install-snapshot') this.#leaderCommit = Infinity;
    if (message.type !== 'append-entries') return;
    this.#leaderCommit = message.leaderCommit;
    if (lastApplied < Math.min(this.#target.index, this.#leaderCommit)) return;
    this.#currentAsOfMs = this.#target.sentMs;
    this.#target = { index: this.#leaderCommit, sentMs: nowMs };
  }

  isBehind(lastApplied: number, nowMs: number): boolean {
    return lastApplied < this.#leaderCommit && nowMs - this.#currentAsOfMs > MAX_LAG_MS;
  }
}
