import type { ServerResponse } from 'node:http';
import { connectionClosed } from './problem.ts';

/** Work that takes this long uses up a turn, whatever it reports. */
const TURN_MS = 5;

/**
 * Spreads costly work over turns of the event loop, so that the node works in between. A connection has at most one place in a queue.
 * Groups, such as the addresses of clients, take turns.
 *
 * Node.js reads all connections that have data before it runs a timer. A burst on many of them would delay heartbeats, and cause an election.
 */
export class TurnQueue {
  readonly #waiting = new Map<string | undefined, (() => number)[]>();
  /** The part of the current turn that is used. */
  #used = 0;
  #usedMs = 0;
  #isNextTurnPlanned = false;

  /** Does the work now, or in a later turn if this one is used up. The work returns the part of a turn that it has used. */
  run(work: () => number, group?: string): void {
    this.defer(work, group);
    this.#runWaiting();
  }

  /** Lets running work continue after all other work. */
  defer(work: () => number, group?: string): void {
    if (this.#waiting.get(group)?.push(work) === undefined) this.#waiting.set(group, [work]);
  }

  /** Gives a request a turn of its own. Rejects with a Problem if the client has gone by then. */
  async wait(response: ServerResponse): Promise<void> {
    await new Promise<void>((resolve) =>
      this.run(() => {
        resolve();
        return 1;
      }),
    );
    if (response.destroyed) throw connectionClosed();
  }

  #runWaiting(): void {
    for (const [group, works] of this.#waiting) {
      if (this.#used >= 1) return;
      const work = works.shift();
      this.#waiting.delete(group);
      if (works.length > 0) this.#waiting.set(group, works);
      this.#planNextTurn();
      const startedMs = performance.now();
      const share = work?.() ?? 0;
      this.#usedMs += performance.now() - startedMs;
      this.#used = Math.max(this.#used + share, this.#usedMs / TURN_MS);
    }
  }

  #planNextTurn(): void {
    if (!this.#isNextTurnPlanned) setImmediate(() => this.#startTurn());
    this.#isNextTurnPlanned = true;
  }

  #startTurn(): void {
    this.#usedMs = 0;
    this.#used = 0;
    this.#isNextTurnPlanned = false;
    this.#runWaiting();
  }
}
