import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it } from 'vitest';
import { playRun } from '../../../src/sim/simulator.ts';
import type { TimelineEvent } from '../../../src/timeline/events/event.ts';
import type { Run } from '../../../src/timeline/run/run.ts';
import { smallRuns } from '../../support/random-run.ts';
import { scaled } from '../../support/scale.ts';
import {
  getEvents,
  getRun,
  getStatus,
  openPlayground,
  playUntil,
  stopClock,
  toPlainData,
} from '../support/playground.ts';

/** The runs that test/cluster/workers/worker-engine.system.test.ts plays in Node.js, and how many the page plays before they are compared. */
const small = smallRuns().slice(0, scaled(200));
const BATCH = 20;

describe('Web workers and the simulator produce the same events', () => {
  let page: Page;
  beforeAll(async () => {
    ({ page } = await openPlayground());
    await stopClock(page);
  });

  /** Plays the runs in the page one after the other. Returns the events of each. */
  function playAll(runs: readonly Run[]): Promise<readonly (readonly TimelineEvent[])[]> {
    return page.evaluate(async (loaded) => {
      const timelines = [];
      for (const run of loaded) {
        await whitewater.load(run);
        // A disk that loses synced writes violates an invariant, and the page stops once at a violation.
        do await whitewater.advanceTo(run.untilUs / 1_000);
        while ((await whitewater.status()).clock.nowUs < run.untilUs);
        timelines.push(await whitewater.events());
      }
      return timelines;
    }, runs);
  }

  it('in a run that a person controls', async () => {
    await page.evaluate(() => whitewater.reset({ nodes: 5, seed: 4 }));
    const { leader = 'n1' } = await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    const writing = page.evaluate(() => whitewater.set('x', '5'));
    await playUntil(page, (now) => now.nodes.every((node) => node.store['x'] === '5'), 'all nodes store x');
    expect(await writing).toMatchObject({ type: 'committed' });
    await page.evaluate((node) => whitewater.kill(node), leader);
    await playUntil(page, (now) => now.leader !== undefined && now.leader !== leader, 'another node leads');
    await page.evaluate((node) => whitewater.revive(node), leader);
    await page.evaluate(() => whitewater.setLinks({ loss: 0.2, duplication: 0.2 }));
    await page.evaluate(() =>
      whitewater.split([
        ['n1', 'n2'],
        ['n3', 'n4', 'n5'],
      ]),
    );
    const { clock } = await getStatus(page);
    await page.evaluate((untilMs) => whitewater.advanceTo(untilMs), clock.nowUs / 1_000 + 700);
    await page.evaluate(() => whitewater.heal());
    await page.evaluate((untilMs) => whitewater.advanceTo(untilMs), clock.nowUs / 1_000 + 1_500);
    const run = await getRun(page);
    const events = await getEvents(page);
    expect(run.actions.map(({ action }) => action.type)).toEqual([
      'request',
      'kill',
      'revive',
      'set-links',
      'split',
      'heal',
    ]);
    expect(events.length).toBeGreaterThan(500);
    expect(toPlainData(playRun(run))).toEqual(toPlainData(events));
  });

  // One test for all runs would come close to the limit of its time.
  const firsts = [...small.keys()].filter((position) => position % BATCH === 0);
  it.each(firsts)('in the small random runs from %i on', async (first) => {
    const batch = small.slice(first, first + BATCH);
    const timelines = await playAll(batch);
    for (const [position, run] of batch.entries()) {
      expect(toPlainData(timelines[position]), `run ${first + position}`).toEqual(toPlainData(playRun(run)));
    }
  });
});
