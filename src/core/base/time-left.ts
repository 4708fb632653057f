import { pluralize } from './text.ts';

/** The speed is measured over stretches of this length, so that a slow start or a short burst does not decide the estimate. */
const STRETCH_MS = 5_000;
/** A job is long if it takes more than this in all. */
const LONG_MS = 60_000;

interface Sample {
  readonly nowMs: number;
  readonly share: number;
}

/**
 * Estimates how long a replay will still take. Equal parts of a run do not cost the same: a day in which all nodes are down takes no
 * time, and a second under load takes much. So the estimate uses only the speed of the last stretch, and its words must say so.
 *
 * A replay also stands still while its tab is frozen, its process is stopped or the machine sleeps. So a single wait of a whole stretch
 * between two samples counts as a pause, and the measurement starts again. Only a second such wait in a row shows that the job is slow.
 */
export class TimeLeft {
  #startedMs = 0;
  #stretch: Sample | undefined;
  #last: Sample | undefined;
  #wasLate = false;
  #leftMs: number | undefined;

  /** Takes the share that is done, 0 to 1. A lower share than before begins another job. Returns undefined unless the job is long. */
  estimateMs(share: number, nowMs: number): number | undefined {
    const isNewJob = share < (this.#last?.share ?? Infinity);
    const waitedMs = nowMs - (this.#last?.nowMs ?? nowMs);
    const isLate = !isNewJob && waitedMs >= STRETCH_MS;
    const hasPaused = isLate && !this.#wasLate;
    this.#last = { nowMs, share };
    this.#wasLate = isLate;
    if (this.#stretch === undefined || isNewJob || hasPaused) {
      this.#startedMs = hasPaused ? this.#startedMs + waitedMs : nowMs;
      this.#stretch = this.#last;
      this.#leftMs = undefined;
    }
    const [tookMs, gained] = [nowMs - this.#stretch.nowMs, share - this.#stretch.share];
    if (tookMs >= STRETCH_MS && gained > 0) {
      const leftMs = (tookMs * (1 - share)) / gained;
      this.#leftMs = nowMs - this.#startedMs + leftMs > LONG_MS ? leftMs : undefined;
      this.#stretch = this.#last;
    }
    return this.#leftMs;
  }
}

/** Rounds an estimate: `less than a minute`, `about 12 minutes`, `about 4 hours` or `about 3 days`. */
export function describeTimeLeft(leftMs: number): string {
  const minutes = leftMs / 60_000;
  if (minutes < 1) return 'less than a minute';
  if (minutes < 90) return `about ${pluralize(Math.round(minutes), 'minute')}`;
  const hours = Math.round(minutes / 60);
  return `about ${hours < 48 ? pluralize(hours, 'hour') : pluralize(Math.round(hours / 24), 'day')}`;
}
