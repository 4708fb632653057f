import { ProgramError } from '../core/program/protocol.ts';

// A page cannot look into a worker that hangs. So each loop counts its rounds, and one that does not end names itself.
//
// Slow rounds do not reach that count before the page stops the worker, so the loops also watch the time. A busy or
// sleeping device can suspend correct code for seconds. So the time between two readings of the clock counts only up to
// MAX_GAP_MS: to reach the limit, one step must be found in a loop twenty times, and no single pause can do that.

/** The function that guarded code calls in each round, with the line of the loop. */
export const GUARD_NAME = '__round';

/** The most rounds of all loops in one step. */
const MAX_ROUNDS = 2_000_000;
/** A loop with fewer rounds only surrounds or precedes the one that does not end. */
const MANY_ROUNDS = 5_000;

/** The most real time for the loops of one step. */
const MAX_LOOP_MS = 2_000;
const MAX_GAP_MS = 100;
const ROUNDS_PER_READING = 16;

export class EndlessLoop extends ProgramError {
  readonly line: number;

  constructor(line: number, limitMs?: number) {
    const message =
      limitMs === undefined
        ? `loops more than ${MAX_ROUNDS.toLocaleString('en-US')} times`
        : `runs a loop that does not end within ${limitMs / 1_000} s`;
    super('program-hangs', message, [], false, { slip: 'endless-loop' });
    this.line = line;
  }
}

/** Counts the rounds of one step, and their time. */
export class RoundCounter {
  readonly #nowMs: () => number;
  /** By line, in the order in which the loops began. So an outer loop comes before its inner ones. */
  readonly #rounds = new Map<number, number>();
  /** The rounds after half of the time. A loop that has had none since then is not the endless one. */
  #halfway: ReadonlyMap<number, number> | undefined;
  #total = 0;
  #spentMs = 0;
  #readMs: number | undefined;
  /** It is thrown in each further round, because the code can catch it. */
  #error: EndlessLoop | undefined;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  reset(): void {
    this.#rounds.clear();
    this.#halfway = undefined;
    this.#total = 0;
    this.#spentMs = 0;
    this.#readMs = undefined;
    this.#error = undefined;
  }

  readonly count = (line: number): void => {
    this.#rounds.set(line, (this.#rounds.get(line) ?? 0) + 1);
    this.#total += 1;
    if (this.#total > MAX_ROUNDS) {
      this.#error ??= new EndlessLoop([...this.#rounds].find(([, rounds]) => rounds >= MANY_ROUNDS)?.[0] ?? line);
    } else if (this.#total % ROUNDS_PER_READING === 0) this.#readClock(line);
    if (this.#error !== undefined) throw this.#error;
  };

  #readClock(line: number): void {
    const nowMs = this.#nowMs();
    this.#spentMs += Math.min(MAX_GAP_MS, nowMs - (this.#readMs ?? nowMs));
    this.#readMs = nowMs;
    if (this.#spentMs < MAX_LOOP_MS / 2) return;
    this.#halfway ??= new Map(this.#rounds);
    if (this.#spentMs < MAX_LOOP_MS) return;
    const running = [...this.#rounds].find(([loop, rounds]) => rounds !== this.#halfway?.get(loop));
    this.#error ??= new EndlessLoop(running?.[0] ?? line, MAX_LOOP_MS);
  }
}
