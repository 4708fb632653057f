import { describe, expect, it } from 'vitest';
import { playRun } from '../../../src/core/sim/simulator.ts';
import {
  getEvents,
  getRun,
  getStatus,
  openPlayground,
  playUntil,
  reloadPage,
  toPlainData,
  writeKey,
} from '../support/playground.ts';
import { openUndrawnWorkers, openWorkers } from './open-workers.ts';

describe('A reload of the page', () => {
  it('is a power failure, after which the cluster has its keys, terms and timeline, and the simulator replays it', async () => {
    const { page } = await openUndrawnWorkers();
    await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    // The decoder of records must keep a byte order mark.
    const value = '\ufeff'.padEnd(100, '5');
    await writeKey(page, 'x', value);
    await page.evaluate(() => whitewater.kill('n4'));
    const before = await getStatus(page);
    const eventsBefore = await getEvents(page);

    await reloadPage(page);
    const after = await getStatus(page);
    expect(after.clock.nowUs).toBeGreaterThanOrEqual(before.clock.nowUs);
    expect(after.nodes.map(({ id, status: running }) => [id, running])).toEqual([
      ['n1', 'up'],
      ['n2', 'up'],
      ['n3', 'up'],
      ['n4', 'down'],
      ['n5', 'up'],
    ]);
    expect(after.nodes.filter(({ id }) => id !== 'n4').map(({ role }) => role)).toEqual(Array(4).fill('follower'));
    const eventsAfter = await getEvents(page);
    expect(eventsAfter.slice(0, eventsBefore.length)).toEqual(eventsBefore);

    await playUntil(page, (now) => now.leader !== undefined, 'a node leads again');
    await playUntil(
      page,
      ({ nodes }) => nodes.filter((node) => node.store['x'] === value).length === 4,
      'four nodes store x',
    );
    await page.evaluate(() => whitewater.revive('n4'));
    await writeKey(page, 'y', '6');
    await playUntil(page, ({ nodes }) => nodes.every((node) => node.store['y'] === '6'), 'all nodes store y');
    const run = await getRun(page);
    expect(run.actions.map(({ action }) => action.type)).toContain('power-failure');
    expect(toPlainData(playRun(run))).toEqual(await getEvents(page));
  });

  it('returns to the moment of an Undo whose workers have not taken over yet', async () => {
    const { page } = await openUndrawnWorkers();
    await page.evaluate(() => whitewater.advanceTo(6_000));
    await writeKey(page, 'x', '5');
    await page.evaluate(() => whitewater.advanceTo(7_000));
    await page.evaluate(async () => {
      await whitewater.kill('n1');
      // Workers that never answer keep the simulator in their place.
      Worker.prototype.postMessage = () => undefined;
      await whitewater.takeBack();
    });

    await reloadPage(page);
    expect((await getStatus(page)).clock).toMatchObject({ nowUs: 7_000_000, replay: undefined });
    await writeKey(page, 'y', '1');
    await playUntil(page, ({ nodes }) => nodes.every(({ store }) => store['x'] === '5'), 'all nodes store x');
  });

  it('says that it is a power failure, and leaves the clock paused or running', { tags: 'slow' }, async () => {
    const { page } = await openWorkers();
    await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    expect(await page.locator('.notice').count()).toBe(0);
    for (const isPlaying of [false, true]) {
      await page.getByRole('button', { name: isPlaying ? 'Pause' : 'Play', exact: true }).waitFor();
      await page.reload();
      await page.waitForFunction(() => 'whitewater' in globalThis);
      expect((await getStatus(page)).clock.playing).toBe(isPlaying);
      await page.getByText('like a power failure').first().waitFor();
      expect(await page.locator('.notice').count()).toBe(0);
      await page.evaluate(() => whitewater.play());
    }
  });

  it('restores the cluster of this tab, because a second tab has its own', { tags: 'slow' }, async () => {
    const { page, context } = await openUndrawnWorkers();
    await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    await writeKey(page, 'mine', '1');
    const second = await openPlayground({ context });
    await second.page.getByText('Your other cluster is in another tab.').waitFor();
    const there = await getStatus(second.page);
    expect(there.nodes.every((node) => node.store['mine'] === undefined)).toBe(true);
    await reloadPage(page);
    await playUntil(
      page,
      ({ nodes }) => nodes.some((node) => node.store['mine'] === '1'),
      'a node of the first tab stores its key',
    );
  });

  it('keeps the actions that can be undone, with Ctrl-Z and with the scripting API', { tags: 'slow' }, async () => {
    const { page } = await openWorkers();
    await page.evaluate(async () => {
      await whitewater.kill('n1');
      await whitewater.isolate('n2');
      await whitewater.kill('n3');
      await whitewater.undo();
    });
    await reloadPage(page);
    expect((await getStatus(page)).clock.undoable).toEqual({ type: 'isolate', node: 'n2' });
    // The inverse action, the kill of n3, and the isolation.
    for (let step = 0; step < 3; step += 1) await page.locator('body').press('Control+z');
    await expect.poll(async () => (await getStatus(page)).cuts).toEqual([]);
    expect(await page.evaluate(() => whitewater.undo())).toEqual({ type: 'kill', node: 'n1' });
    expect((await getStatus(page)).nodes.map(({ status: running }) => running)).toEqual(Array(5).fill('up'));
    expect(await page.evaluate(() => whitewater.undo())).toBeUndefined();
    expect(toPlainData(playRun(await getRun(page)))).toEqual(await getEvents(page));
  });
});
