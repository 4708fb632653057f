const MAX_SAMPLES = 16;

interface Sample {
  readonly roundTripUs: number;
  readonly aheadUs: number;
}

/** Estimates how far a node's clock is ahead of the page's, from the fastest of the last round trips. */
export class ClockOffset {
  #samples: readonly Sample[] = [];

  /** The node's clock showed `nodeUs` between `sentUs` and `receivedUs` of the page's clock. */
  addSample(sentUs: number, nodeUs: number, receivedUs: number): void {
    const sample = { roundTripUs: receivedUs - sentUs, aheadUs: nodeUs - (sentUs + receivedUs) / 2 };
    this.#samples = [...this.#samples, sample].slice(-MAX_SAMPLES);
  }

  /** Undefined before the first sample, like the other values. */
  get aheadUs(): number | undefined {
    return this.#fastest?.aheadUs;
  }

  /** The largest possible error of `aheadUs`. */
  get doubtUs(): number | undefined {
    const fastest = this.#fastest;
    return fastest === undefined ? undefined : fastest.roundTripUs / 2;
  }

  get roundTripUs(): number | undefined {
    return this.#samples.at(-1)?.roundTripUs;
  }

  get #fastest(): Sample | undefined {
    return [...this.#samples].sort((one, other) => one.roundTripUs - other.roundTripUs)[0];
  }
}
