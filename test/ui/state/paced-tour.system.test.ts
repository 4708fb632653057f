import { beforeAll, describe, expect, it } from 'vitest';
import { playRun } from '../../../src/core/sim/simulator.ts';
import { CAPTION_HOLD_MS } from '../../../src/ui/views/stage/word-pace.ts';
import { hasCommittedNoOp, hasLeader, isAnswered, PacedPage } from '../../support/paced-page.ts';

/** The seed of a new page. */
const PAGE_SEED = 77;
/** How long the person watches after a step has ended, in real milliseconds. */
const REST_MS = 4_000;

/** Plays the tour of the README. Each step has its real time, and its captions with theirs. */
async function playTour(seed: number) {
  const page = await PacedPage.open(seed);
  const step = async (line: string | undefined, isDone: typeof hasLeader) => {
    if (line !== undefined) await page.type(line);
    const ms = await page.playUntil(isDone);
    await page.play(REST_MS);
    return { line: line ?? 'open the page', ms, captions: page.captions.splice(0) };
  };
  const start = await step(undefined, hasLeader);
  const write = await step('x=5', isAnswered);
  const { leader } = page;
  const failover = await step(`kill ${leader}`, hasCommittedNoOp);
  const revival = await step(`revive ${leader}`, ({ view }) => view.nodes[leader]?.store.has('x') === true);
  const split = await step('split 1 2 | 3 4 5', hasCommittedNoOp);
  const splitWrite = await step('x=6', isAnswered);
  const heal = await step('heal', ({ view }) => Object.values(view.nodes).every(({ store }) => store.get('x') === '6'));
  return { page, steps: { start, write, failover, revival, split, splitWrite, heal } };
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}

// With the seed 1 votes are split. With 2 and 3 the leader is on the larger side, and falls after the heal.
describe.each([PAGE_SEED, 1, 2, 3])('The tour at the speed Auto, with the seed %i,', (seed) => {
  let tour: Awaited<ReturnType<typeof playTour>>;
  beforeAll(async () => {
    tour = await playTour(seed);
  });

  it('shows each caption for the recorded time', async () => {
    const lines = Object.values(tour.steps).flatMap(({ line, ms, captions }) => [
      `> ${line} (${seconds(ms)})\n`,
      ...captions.map((caption) => `  ${seconds(caption.ms)}  ${caption.text}\n`),
    ]);
    await expect(lines.join('')).toMatchFileSnapshot(`paced-tour/seed-${seed}.txt`);
  });

  it('takes 3 to 5 s for the write and at most 8 s for the failover, with two seconds for each caption', () => {
    const { write, failover } = tour.steps;
    expect(write.ms).toBeGreaterThanOrEqual(3_000);
    expect(write.ms).toBeLessThanOrEqual(5_000);
    expect(failover.ms).toBeLessThanOrEqual(8_000);
    expect([...write.captions, ...failover.captions].filter(({ ms }) => ms < CAPTION_HOLD_MS)).toEqual([]);
  });

  it('has the events of the same run without pacing', async () => {
    const { cluster } = tour.page;
    expect(await cluster.events()).toEqual(playRun(await cluster.run()));
  });
});

it('a page that takes 1.5 s to load shows its first leader within 3 s', async () => {
  const page = await PacedPage.open(PAGE_SEED);
  page.nowMs = 1_500;
  await page.playUntil(hasLeader);
  expect(page.slowMs).toBeGreaterThan(0);
  expect(page.nowMs).toBeLessThan(3_000);
});
