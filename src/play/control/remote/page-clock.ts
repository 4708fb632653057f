import { AwayWatch, SILENCE_LIMIT_MS } from '../../../adapter/protocol/away-watch.ts';

/**
 * Returns a clock in microseconds since 1970. It counts a sleep of the machine, which `performance.now()` leaves out in most browsers,
 * and does not follow the time of day when that is set back.
 */
export function createPageClock(): () => number {
  const watch = new AwayWatch();
  // `performance.timeOrigin` lacks the sleeps since the page was loaded.
  const steadyMs = performance.timeOrigin + performance.now();
  const sleptMs = Date.now() - steadyMs;
  const originMs = performance.timeOrigin + (sleptMs > SILENCE_LIMIT_MS ? sleptMs : 0);
  return () => Math.floor((originMs + watch.check()) * 1_000);
}
