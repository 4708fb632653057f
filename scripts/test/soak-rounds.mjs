import { randomInt } from 'node:crypto';

/** @returns {number} a seed far from the fixed ones, with room for many more after it */
export function drawSeed() {
  return randomInt(1_000_000, 2_000_000_000);
}

/**
 * Runs the jobs round after round, each time with a new seed. It starts at a random job, so that a short budget does not always leave
 * out the same ones. A job that has begun runs to its end, because it may have processes and network namespaces to remove.
 *
 * @template Result
 * @param {readonly string[]} jobs
 * @param {{ lanes: number, hasTime: () => boolean, run: (job: string, seed: number) => Promise<Result> }} options
 * @returns {Promise<{ results: readonly Result[], notReached: readonly string[] }>}
 */
export async function runRounds(jobs, { lanes, hasTime, run }) {
  /** @type {Result[]} */
  const results = [];
  const notReached = new Set(jobs);
  let next = randomInt(jobs.length);
  const runLane = async () => {
    while (hasTime()) {
      const job = jobs[next++ % jobs.length] ?? '';
      notReached.delete(job);
      results.push(await run(job, drawSeed()));
    }
  };
  await Promise.all(Array.from({ length: Math.min(lanes, jobs.length) }, runLane));
  return { results, notReached: [...notReached] };
}
