import type { World } from '../../run/world.ts';
import { MAX_STALLS, type Period, type Stall, STALL_US, type StallTotals, type Wait } from './stall-record.ts';
import { outagesIn, type View } from './view.ts';

/** The last {@link MAX_STALLS} stalls until `nowUs`, oldest first. */
export function stallsIn(view: View, nowUs: number): readonly Stall[] {
  const last = findLastStall(view, nowUs);
  return last === undefined ? view.stalls.ended : [...view.stalls.ended, last].slice(-MAX_STALLS);
}

/** If outages explain a stall, only they are told. So a plain failover is not told twice. */
export function isToldStall({ fromUs, toUs, outageUs }: Stall): boolean {
  return toUs - fromUs - outageUs >= STALL_US;
}

export function toldStallsIn(view: View, nowUs: number): readonly Stall[] {
  return stallsIn(view, nowUs).filter(isToldStall);
}

/** Counts all stalls until `nowUs`, also those that outages explain. */
export function totalStalls(view: View, nowUs: number): StallTotals {
  const last = findLastStall(view, nowUs);
  return last === undefined ? view.stalls.totals : addStall(view.stalls.totals, last);
}

export function addStall({ count, totalUs, longestUs }: StallTotals, { fromUs, toUs }: Stall): StallTotals {
  return { count: count + 1, totalUs: totalUs + toUs - fromUs, longestUs: Math.max(longestUs, toUs - fromUs) };
}

/** The stall that the fold has not ended yet, as it is at `nowUs`. */
export function findLastStall(view: View, nowUs: number): Stall | undefined {
  const wait = view.stalls.wait && advanceWait(view.stalls.wait, view.world, nowUs);
  if (wait?.isStall !== true) return undefined;
  const stall = stallOf(wait, wait.sinceUs, view);
  return wait.isWaiting ? { ...stall, isOngoing: true } : stall;
}

/** The told stall that lasts at `nowUs`. It does so also in a short pause between two writes. */
export function findLastingStall(view: View, nowUs: number): Stall | undefined {
  const stall = findLastStall(view, nowUs);
  return stall !== undefined && nowUs - stall.toUs < STALL_US && isToldStall(stall) ? stall : undefined;
}

/** Returns true if no write has waited for a whole second, so the wait ended at `sinceUs`. */
export function hasLapsed({ isWaiting, sinceUs }: Wait, nowUs: number): boolean {
  return !isWaiting && nowUs - sinceUs >= STALL_US;
}

/** Returns the wait at a later moment, if nothing happens until then. */
export function advanceWait(wait: Wait, world: World, nowUs: number): Wait {
  if (!wait.isWaiting || nowUs <= wait.sinceUs) return wait;
  const waitedUs = wait.waitedUs + nowUs - wait.sinceUs;
  // Where elections are slow on purpose, as between continents, so are writes.
  const isStall =
    wait.isStall ||
    (waitedUs > STALL_US &&
      Object.values(world.machines).some(({ timing }) => waitedUs > timing.electionTimeoutMs.max * 1_000));
  return { ...wait, sinceUs: nowUs, waitedUs, isStall };
}

export function stallOf({ fromUs, sinceUs, setbacks, setbacksSince }: Wait, toUs: number, view: View): Stall {
  return {
    fromUs,
    toUs,
    ...(toUs === sinceUs ? setbacksSince : setbacks),
    outageUs: findCoveredUs({ fromUs, toUs }, outagesIn(view, toUs)),
  };
}

/** How much of the whole lies within any of the parts. They can overlap. */
export function findCoveredUs(whole: Period, parts: readonly Period[]): number {
  let [coveredUs, countedUs] = [0, whole.fromUs];
  for (const { fromUs, toUs } of parts.toSorted((one, other) => one.fromUs - other.fromUs)) {
    const endUs = Math.min(toUs, whole.toUs);
    coveredUs += Math.max(0, endUs - Math.max(fromUs, countedUs));
    countedUs = Math.max(countedUs, endUs);
  }
  return coveredUs;
}
