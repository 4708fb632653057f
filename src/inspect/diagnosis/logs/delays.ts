import type { Fact } from '../../model/fact.ts';
import { extend, type Series, type Spot } from './spots.ts';

type Slow = Extract<Fact, { readonly type: 'slow' }>;

/** A series of delays of one kind. */
export interface Delays extends Series {
  /** The longest one, or 0 if no line has a duration. */
  readonly ms: number;
  readonly worst: Spot;
  /** The last few that are long enough to count. */
  readonly counted: readonly Spot[];
  /** The last one shows a slow server, alone or with those before it. */
  readonly isSlow: boolean;
}

/**
 * Healthy servers log a delay now and then, so a server is slow only after one long delay or many that count. A delay counts from
 * 100 ms, where etcd warns today; old versions warn from 10 ms. It is long from one second, the usual election timeout. A heartbeat
 * is logged as late after 200 ms, so with 300 ms more it has used half of that timeout.
 */
const limits: Readonly<Record<Slow['what'], { readonly countsMs: number; readonly longMs: number }>> = {
  request: { countsMs: 100, longMs: 1000 },
  network: { countsMs: 100, longMs: 1000 },
  heartbeat: { countsMs: 0, longMs: 300 },
  disk: { countsMs: 100, longMs: 1000 },
};
const MANY = 5;
const WINDOW_MS = 5 * 60_000;

/** A delay of unknown length counts, but is not taken for a long one. */
export function addDelay(before: Delays | undefined, { what, ms = 0 }: Slow, spot: Spot): Delays {
  const { countsMs, longMs } = limits[what];
  const isCounted = ms === 0 || ms >= countsMs;
  const counted = [...(before?.counted ?? []), ...(isCounted ? [spot] : [])].slice(-MANY);
  const areMany = isCounted && counted.length === MANY && !counted.some((one) => spot.ms - one.ms > WINDOW_MS);
  return {
    ...extend(before, spot),
    ms: Math.max(ms, before?.ms ?? 0),
    worst: before !== undefined && before.ms >= ms ? before.worst : spot,
    counted,
    isSlow: ms >= longMs || areMany,
  };
}
