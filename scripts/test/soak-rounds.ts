import { randomInt } from 'node:crypto';

/** The scale of the first round: that of `npm run test:all`. */
const FIRST_SCALE = 0.1;

/** @returns a seed far from the fixed ones, with room for many more after it */
export function drawSeed(): number {
  return randomInt(1_000_000, 2_000_000_000);
}

/**
 * Runs the jobs round after round, each time with a new seed, so that each job runs at least once.
 *
 * The cost of a job depends on the machine, so the first round measures it at a small scale, and is never cut short. Each later round
 * gets the scale that fills the time that is left, from the first scale up to 1. A job takes at most twice as long at twice its scale,
 * so that round fits. With 10 of 40 minutes used at the scale 0.1, the second round has the scale 0.3.
 *
 * A round starts at a random job, so that a last, incomplete one does not always leave out the same jobs. A job that has begun runs to
 * its end, because it may have processes and network namespaces to remove.
 */
export async function runRounds<Result>(
  jobs: readonly string[],
  {
    lanes,
    leftMs,
    run,
  }: { lanes: number; leftMs: () => number; run: (job: string, seed: number, scale: number) => Promise<Result> },
): Promise<readonly Result[]> {
  const results: Result[] = [];
  /** Returns the scale of the next round. */
  const runRound = async (scale: number, hasTime: () => boolean) => {
    const beforeMs = leftMs();
    const start = randomInt(jobs.length);
    const waiting = [...jobs.slice(start), ...jobs.slice(0, start)];
    const runLane = async () => {
      for (let job = waiting.shift(); job !== undefined && hasTime(); job = waiting.shift()) {
        results.push(await run(job, drawSeed(), scale));
      }
    };
    await Promise.all(Array.from({ length: lanes }, runLane));
    const percent = Math.floor((Math.round(100 * scale) * leftMs()) / Math.max(1, beforeMs - leftMs()));
    return Math.min(1, Math.max(FIRST_SCALE, percent / 100));
  };
  let next = await runRound(FIRST_SCALE, () => true);
  while (leftMs() > 0) next = await runRound(next, () => leftMs() > 0);
  return results;
}
