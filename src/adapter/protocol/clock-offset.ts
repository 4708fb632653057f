const MAX_SAMPLES = 16;
/** Browsers round their clocks, and clocks drift. */
const TOLERANCE_US = 5_000;
/** A longer round trip has probably waited in one direction only, so its middle says little. */
const SLOW_TRIP_US = 100_000;

interface Sample {
  readonly roundTripUs: number;
  readonly aheadUs: number;
}

/**
 * Estimates how far a node's clock is ahead of the page's, from the fastest of the last round trips. Each sample is right within half
 * of its round trip. If two cannot both be right, one of the clocks has stepped, and the older sample is dropped.
 */
export class ClockOffset {
  #samples: readonly Sample[] = [];

  /** The node's clock showed `nodeUs` between `sentUs` and `receivedUs` of the page's clock. */
  addSample(sentUs: number, nodeUs: number, receivedUs: number): void {
    const sample = { roundTripUs: receivedUs - sentUs, aheadUs: nodeUs - (sentUs + receivedUs) / 2 };
    const agrees = ({ aheadUs, roundTripUs }: Sample): boolean =>
      Math.abs(aheadUs - sample.aheadUs) <= (roundTripUs + sample.roundTripUs) / 2 + TOLERANCE_US;
    this.#samples = [...this.#samples.filter(agrees), sample].slice(-MAX_SAMPLES);
  }

  clear(): void {
    this.#samples = [];
  }

  /** Undefined before the first sample, like the other values. */
  get aheadUs(): number | undefined {
    const fastest = this.#fastest;
    if (fastest === undefined) return undefined;
    // Most clocks are synchronized. A slow round trip that allows for this is no reason to assume otherwise.
    const { aheadUs, roundTripUs } = fastest;
    return roundTripUs > SLOW_TRIP_US && Math.abs(aheadUs) <= roundTripUs / 2 + TOLERANCE_US ? 0 : aheadUs;
  }

  /** The largest possible error of `aheadUs`. */
  get doubtUs(): number | undefined {
    const fastest = this.#fastest;
    return fastest === undefined
      ? undefined
      : fastest.roundTripUs / 2 + Math.abs(fastest.aheadUs - (this.aheadUs ?? 0));
  }

  get roundTripUs(): number | undefined {
    return this.#samples.at(-1)?.roundTripUs;
  }

  get #fastest(): Sample | undefined {
    return this.#samples.toSorted((one, other) => one.roundTripUs - other.roundTripUs)[0];
  }
}
