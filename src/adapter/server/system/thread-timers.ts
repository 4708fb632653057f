import type { EventLoopOptions } from '../../../core/driver/node-event-loop.ts';

/**
 * Microseconds since 1970, as the wall clock read when the process started. It then runs on the monotonic clock, so that a
 * change of the wall clock causes no election. Times of several processes compare as well as their machines' clocks do.
 */
export function monotonicNowUs(): number {
  return Math.floor((performance.timeOrigin + performance.now()) * 1_000);
}

/** The clock and the timers of Node.js, for a node's event loop. */
export const processTimers: Pick<EventLoopOptions, 'nowUs' | 'defer' | 'delay'> = {
  nowUs: monotonicNowUs,
  defer: (callback) => void setImmediate(callback),
  delay: (callback, delayMs) => {
    const timer = setTimeout(callback, delayMs);
    return () => clearTimeout(timer);
  },
};
