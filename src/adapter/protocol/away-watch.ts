/** After this time, the other side of a connection may have given up, milliseconds. */
export const SILENCE_LIMIT_MS = 4_000;

/**
 * Notices that this program has not run for a while: it slept or stalled. In most browsers `performance.now()` stands still during a
 * sleep, so the time of day counts too. A step forward of the time of day cannot be told from a sleep, and is taken for one.
 */
export class AwayWatch {
  readonly #listeners = new Set<(countedMs: number) => void>();
  readonly #readSteadyMs: () => number;
  #steadyMs: number;
  #dayMs = Date.now();
  /** The time that the steady clock has left out. */
  #sleptMs = 0;

  /** `readSteadyMs` is a clock that never goes back. */
  constructor(readSteadyMs = (): number => performance.now()) {
    this.#readSteadyMs = readSteadyMs;
    this.#steadyMs = readSteadyMs();
  }

  /** The listener gets the part of the absence that the steady clock has counted. */
  subscribe(listener: (countedMs: number) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Call whenever the program runs. Tells the listeners of an absence, then returns milliseconds on a clock that counts sleep. */
  check(): number {
    const [steadyMs, dayMs] = [this.#readSteadyMs(), Date.now()];
    const countedMs = steadyMs - this.#steadyMs;
    const gapMs = Math.max(countedMs, dayMs - this.#dayMs);
    [this.#steadyMs, this.#dayMs] = [steadyMs, dayMs];
    if (gapMs > SILENCE_LIMIT_MS) {
      this.#sleptMs += gapMs - countedMs;
      for (const listener of this.#listeners) listener(countedMs);
    }
    return steadyMs + this.#sleptMs;
  }
}
