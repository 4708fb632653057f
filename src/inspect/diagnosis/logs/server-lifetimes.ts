import type { Spot } from './spots.ts';

interface Restart {
  readonly spot: Spot;
  /** The time of the last line before it. */
  readonly downMs: number;
  /** The first time that the new lifetime has logged. A banner has none. */
  upMs: number | undefined;
}

/**
 * Divides the log of a server into lifetimes, each from one start to the next. A start can have two lines: that of the process, and
 * later that of Raft. What is logged between them is of the new lifetime. The line of Raft alone begins a new lifetime only if the log
 * shows an earlier one, because an excerpt can begin between the two.
 */
export class ServerLifetimes {
  readonly #restarts: Restart[] = [];
  #hasRun = false;
  #lastMs = Number.NaN;

  /** Notes that Raft has run, or that the process has ended. */
  noteHasRun(): void {
    this.#hasRun = true;
  }

  start(spot: Spot, isBeforeRaft: boolean): void {
    if (isBeforeRaft || this.#hasRun) this.#restarts.push({ spot, downMs: this.#lastMs, upMs: undefined });
    this.#hasRun = !isBeforeRaft;
  }

  /** Takes each line, after its facts. */
  pass({ ms, line }: Spot): void {
    const last = this.#restarts.at(-1);
    if (last !== undefined) last.upMs ??= line.time?.ms;
    this.#lastMs = ms;
  }

  isBeforeRestart({ order }: Spot): boolean {
    return order < (this.#restarts.at(-1)?.spot.order ?? 0);
  }

  countStartsAfter(spot: Spot): number {
    return this.#after(spot).length;
  }

  /** The time since the line, without the times between lifetimes. */
  uptimeMsSince(spot: Spot): number {
    const pausesMs = this.#after(spot).reduce((sum, { downMs, upMs = downMs }) => sum + (upMs - downMs), 0);
    return this.#lastMs - spot.ms - pausesMs;
  }

  #after({ order }: Spot): readonly Restart[] {
    return this.#restarts.filter(({ spot }) => spot.order > order);
  }
}
