import { expect, it } from 'vitest';
import { runRounds } from '../../scripts/test/soak-rounds.mjs';

function runFor(turns: number) {
  let left = turns;
  return runRounds(['a', 'b', 'c'], { lanes: 2, hasTime: () => left-- > 0, run: async (job, seed) => ({ job, seed }) });
}

it('repeats all jobs with new seeds until the time ends', async () => {
  const { results, notReached } = await runFor(6);
  expect(
    results
      .map(({ job }) => job)
      .sort()
      .join(''),
  ).toBe('aabbcc');
  expect(new Set(results.map(({ seed }) => seed)).size).toBeGreaterThan(3);
  expect(notReached).toEqual([]);
});

it('names the jobs for which there was no time', async () => {
  const { results, notReached } = await runFor(1);
  expect(notReached).toEqual(['a', 'b', 'c'].filter((job) => job !== results[0]?.job));
});
