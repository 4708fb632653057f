import type { Effect } from '../raft/inputs-and-effects.ts';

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
