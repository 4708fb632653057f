import { expect, it } from 'vitest';
import { runRounds } from '../../scripts/test/soak-rounds.ts';

/** Each of three jobs takes 1,000 ms at the scale 1. */
function runFor(budgetMs: number) {
  let leftMs = budgetMs;
  return runRounds(['a', 'b', 'c'], {
    lanes: 2,
    leftMs: () => leftMs,
    async run(job, seed, scale) {
      leftMs -= Math.round(1_000 * scale);
      return { job, seed, scale };
    },
  });
}

const list = (results: readonly { job: string; scale: number }[]) =>
  results.map(({ job, scale }) => `${scale} ${job}`).sort();

it('runs each job once, however short the time is', async () => {
  expect(list(await runFor(1))).toEqual(['0.1 a', '0.1 b', '0.1 c']);
});

it('gives the second round new seeds, and the scale at which all jobs fit into the rest of the time', async () => {
  const results = await runFor(1_200);
  expect(list(results)).toEqual(['0.1 a', '0.1 b', '0.1 c', '0.3 a', '0.3 b', '0.3 c']);
  expect(new Set(results.map(({ seed }) => seed)).size).toBeGreaterThan(3);
});

it('repeats the full counts if there is time for more', async () => {
  expect(list(await runFor(6_300)).slice(3)).toEqual(['1 a', '1 a', '1 b', '1 b', '1 c', '1 c']);
});
