import type { Delay, Timing } from '../timeline/run/action.ts';
import type { RunConfig } from '../timeline/run/run.ts';

/** The settings of a cluster of `whitewater host` that differ from the defaults of `cluster.yml`. */
export const hostedSettings = {
  // Wi-Fi and phones delay messages more than the network of a data centre.
  electionTimeoutMs: { min: 500, max: 1_000 },
  heartbeatMs: 100,
  // A write in slow motion still ends within its first attempt.
  client: { attemptTimeoutMs: 2_500, deadlineMs: 8_000, retryDelayMs: 20 },
  // A guest lends only a little of its disk.
  quotaBytes: 16 * 1_048_576,
  snapshot: { everyEntries: 2_000, minShare: 2, everyBytes: 16 * 1_048_576, keepEntries: 500 },
} as const satisfies Partial<RunConfig>;

export interface Pace {
  readonly timing: Timing;
  /** Added to each message between two nodes. */
  readonly latency: Delay;
}

export function paceOf(isSlowMotion: boolean): Pace {
  const { electionTimeoutMs, heartbeatMs } = hostedSettings;
  return isSlowMotion
    ? {
        timing: { electionTimeoutMs: { min: 3_500, max: 7_000 }, heartbeatMs: 1_200 },
        latency: { meanMs: 450, spreadMs: 0 },
      }
    : { timing: { electionTimeoutMs, heartbeatMs }, latency: { meanMs: 0, spreadMs: 0 } };
}

/** The nodes do not change at the same moment. So timeouts get longer before the pace slows, and shorter after it has recovered. */
export function planPaceChange(isSlowMotion: boolean): readonly (Pace & { readonly afterMs: number })[] {
  const [fast, slow] = [paceOf(false), paceOf(true)];
  const between = { timing: { ...slow.timing, heartbeatMs: fast.timing.heartbeatMs }, latency: fast.latency };
  return [
    { ...between, afterMs: 0 },
    isSlowMotion ? { ...slow, afterMs: 500 } : { ...fast, afterMs: 2 * slow.timing.heartbeatMs },
  ];
}
