import type { Envelope } from '../ports.ts';
import { MAX_BACKLOG } from './inbox.ts';

/** The messages at a slow node, which handles one after the other. At most {@link MAX_BACKLOG} wait; the oldest are dropped. */
export class HandlingQueue {
  #current: { readonly envelope: Envelope; readonly dueUs: number } | undefined;
  readonly #waiting: Envelope[] = [];

  /** When the current message is handled, microseconds; Infinity if there is none. */
  get dueUs(): number {
    return this.#current?.dueUs ?? Infinity;
  }

  get isEmpty(): boolean {
    return this.#current === undefined;
  }

  /** Returns how many messages were dropped to make room: 0 or 1. */
  add(nowUs: number, envelope: Envelope, drawDelayUs: () => number): number {
    if (this.#current === undefined) {
      this.#current = { envelope, dueUs: nowUs + drawDelayUs() };
      return 0;
    }
    this.#waiting.push(envelope);
    if (this.#waiting.length <= MAX_BACKLOG) return 0;
    this.#waiting.shift();
    return 1;
  }

  /** Returns the current message and all that wait behind it, if the current one is handled by `nowUs`. */
  takeAllDone(nowUs: number): readonly Envelope[] {
    if (this.#current === undefined || this.#current.dueUs > nowUs) return [];
    const all = [this.#current.envelope, ...this.#waiting.splice(0)];
    this.#current = undefined;
    return all;
  }

  /** Returns the current message if it is handled by `nowUs`, and starts the next one. */
  takeDone(nowUs: number, drawDelayUs: () => number): Envelope | undefined {
    if (this.#current === undefined || this.#current.dueUs > nowUs) return undefined;
    const { envelope } = this.#current;
    const next = this.#waiting.shift();
    this.#current = next && { envelope: next, dueUs: nowUs + drawDelayUs() };
    return envelope;
  }
}
