import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it } from 'vitest';
import { playRun } from '../../../src/core/sim/simulator.ts';
import { getEvents, getRun, getStatus, playUntil, toPlainData } from '../support/playground.ts';
import { openUndrawnWorkers } from './open-workers.ts';

const NODES = 25;

describe(`${NODES} nodes in the browser`, () => {
  let page: Page;
  beforeAll(async () => {
    ({ page } = await openUndrawnWorkers());
    await page.evaluate((nodes) => whitewater.reset({ nodes, seed: 2 }), NODES);
  });

  it('elect a leader, apply a write on all nodes, and elect another leader when it is killed', async () => {
    const { leader = '' } = await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    const outcome = page.evaluate(() => whitewater.set('x', '5'));
    await playUntil(page, ({ nodes }) => nodes.every(({ store }) => store['x'] === '5'), 'all nodes store x');
    expect(await outcome).toMatchObject({ type: 'committed' });
    await page.evaluate((node) => whitewater.kill(node), leader);
    await playUntil(page, (now) => now.leader !== undefined && now.leader !== leader, 'another node leads');
    await page.evaluate((node) => whitewater.revive(node), leader);
    const now = await playUntil(
      page,
      ({ nodes }) => nodes.every(({ store }) => store['x'] === '5'),
      'all nodes store x again',
    );
    expect(now.nodes).toHaveLength(NODES);
    expect(now.nodes.every((node) => node.status === 'up')).toBe(true);
  });

  it('produce the same events as the simulator', async () => {
    expect((await getStatus(page)).config.nodes).toBe(NODES);
    expect(await getEvents(page)).toEqual(toPlainData(playRun(await getRun(page))));
  });
});
