import { expect, it } from 'vitest';
import { createPause, finishInSlices } from '../../../../src/play/control/run/time-slices.ts';

/** Runs a job of 3 s on a fake clock, beside a page that takes `frameMs` in each pause. */
async function runJob(frameMs: number): Promise<{ readonly totalMs: number; readonly longestSliceMs: number }> {
  let [nowMs, resumedMs, longestSliceMs] = [0, 0, 0];
  const pause = createPause(
    () => nowMs,
    async () => {
      longestSliceMs = Math.max(longestSliceMs, nowMs - resumedMs);
      nowMs += frameMs;
      resumedMs = nowMs;
    },
  );
  for (let step = 0; step < 3_000; step += 1) {
    nowMs += 1;
    await pause();
  }
  return { totalMs: nowMs, longestSliceMs };
}

it('a job gets more than half of the time on a page with slow frames', async () => {
  expect((await runJob(150)).totalMs).toBeLessThan(6_000);
});

it('a job lets an idle page draw each frame, and never blocks a busy one for more than a second', async () => {
  expect((await runJob(1)).longestSliceMs).toBe(12);
  expect((await runJob(5_000)).longestSliceMs).toBe(1_000);
});

it('a job gives its result, or does no further step once it is refused', async () => {
  const done: number[] = [];
  function* count(): Generator<number, string, void> {
    for (const step of [1, 2, 3]) {
      done.push(step);
      yield step;
    }
    return 'end';
  }
  expect(await finishInSlices(count(), (step) => step < 2)).toBeUndefined();
  expect(done).toEqual([1, 2]);
  expect(await finishInSlices(count())).toBe('end');
});
