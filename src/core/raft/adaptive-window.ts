/** An idle link can always take this much. */
export const MIN_WINDOW_BYTES = 262_144;

/**
 * A limit for unacknowledged bytes that follows the acknowledged ones, whose count halves with each `halfLifeUs`. On a fast link the
 * window doubles with each round trip. On a slow link it holds about 1.5 half-lives of traffic, so that other messages do not wait longer.
 */
export class AdaptiveWindow {
  private bytes = 0;
  private atUs = 0;

  acknowledge(bytes: number, nowUs: number, halfLifeUs: number): void {
    this.bytes = this.recentBytes(nowUs, halfLifeUs) + bytes;
    this.atUs = nowUs;
  }

  sizeBytes(nowUs: number, halfLifeUs: number, minBytes = MIN_WINDOW_BYTES): number {
    return minBytes + Math.floor(this.recentBytes(nowUs, halfLifeUs));
  }

  private recentBytes(nowUs: number, halfLifeUs: number): number {
    return this.bytes * 2 ** (Math.min(0, this.atUs - nowUs) / halfLifeUs);
  }
}
