import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { playRun } from '../../../src/core/sim/simulator.ts';
import {
  getEvents,
  getRun,
  getStatus,
  openPausedPlayground,
  playUntil,
  stopClock,
  toPlainData,
} from '../support/playground.ts';
import { sharePlayground } from '../support/shared-playground.ts';

const startOver = sharePlayground({ width: 1440, height: 900 });

/** Writes `count` keys. The cluster must be paused. */
async function writeKeys(page: Page, from: number, count: number): Promise<void> {
  const outcomes = page.evaluate(
    ([first, last]) =>
      Promise.all(
        Array.from({ length: last - first + 1 }, (_, offset) =>
          whitewater.set(`k${first + offset}`, 'a value of some length'),
        ),
      ),
    [from, from + count - 1] as const,
  );
  await playUntil(
    page,
    (now) => now.nodes.some(({ store }) => store[`k${from + count - 1}`] !== undefined),
    'the last key is stored',
  );
  await page.evaluate(async () => whitewater.advanceTo((await whitewater.status()).clock.nowUs / 1_000 + 300));
  expect((await outcomes).every(({ type }) => type === 'committed')).toBe(true);
}

/** Starts three nodes with short logs. One follower missed many entries and has just restarted. Returns its id. */
async function restartLaggingFollower(page: Page): Promise<string> {
  await page.evaluate(() =>
    whitewater.reset({
      nodes: 3,
      seed: 77,
      config: { snapshot: { everyEntries: 10, keepEntries: 2, chunkBytes: 100 } },
    }),
  );
  await stopClock(page);
  const { leader } = await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
  const node = ['n1', 'n2', 'n3'].find((id) => id !== leader) ?? 'n1';
  await page.evaluate((id) => whitewater.kill(id), node);
  await writeKeys(page, 1, 25);
  await page.evaluate((id) => whitewater.revive(id), node);
  return node;
}

describe('Snapshots in the browser', () => {
  it('replace compacted entries for a lagging follower, and the screen shows the progress', async () => {
    const { page, pageErrors } = await startOver();
    const node = await restartLaggingFollower(page);
    const row = page.locator(`.log-row[data-node="${node}"]`);
    const receiving = row.locator('.log-receiving');
    for (let tries = 0; tries < 200 && (await receiving.count()) === 0; tries++) {
      await page.evaluate(async () => {
        await whitewater.advanceTo((await whitewater.status()).clock.nowUs / 1_000 + 5);
        // The screen shows that moment with the next frame.
        await new Promise(requestAnimationFrame);
      });
    }
    await expect.poll(() => receiving.textContent()).toMatch(/^snapshot up to 2\d: \d+ %$/);
    const { leader = '' } = await getStatus(page);
    await expect
      .poll(() => page.locator(`.log-row[data-node="${leader}"] .log-snapshot`).textContent())
      .toMatch(new RegExp(`^snapshot up to 2\\d → ${node} \\d+ %$`));
    await playUntil(
      page,
      (now) => now.nodes.every(({ store }) => store['k25'] !== undefined),
      'all nodes store the last key',
    );
    await expect.poll(() => row.locator('.log-snapshot').textContent()).toMatch(/^snapshot up to 2\d$/);
    const run = await getRun(page);
    expect(await getEvents(page)).toEqual(toPlainData(playRun(run)));
    expect(pageErrors).toEqual([]);
  });

  it('can be taken in the menu of a node, where the command is then disabled until there are new entries', async () => {
    const { page } = await startOver();
    await playUntil(
      page,
      (now) => now.nodes.every(({ lastApplied }) => lastApplied > 0),
      'all nodes have applied an entry',
    );
    const node = page.locator('.stage [data-node=n3]');
    const openMenu = async (): Promise<void> => {
      await node.focus();
      await page.keyboard.press('Enter');
      await page.getByRole('button', { name: 'More actions' }).click();
      await page.getByRole('menuitem', { name: 'More', exact: true }).click();
    };
    await openMenu();
    await page.getByRole('menuitem', { name: /^Snapshot/ }).click();
    await expect.poll(async () => (await getStatus(page)).nodes[2]?.snapshotIndex).toBeGreaterThan(0);
    await openMenu();
    await expect
      .poll(() => page.getByRole('menuitem', { name: /^Snapshot/ }).getAttribute('aria-disabled'))
      .toBe('true');
  });

  // This test comes last, because it closes the page.
  it('survive the page: every node restores its snapshot and its log, and the simulator gives the same events', async () => {
    const first = await startOver();
    await restartLaggingFollower(first.page);
    await playUntil(
      first.page,
      (now) => now.nodes.every(({ store }) => store['k25'] !== undefined),
      'all nodes store the last key',
    );
    const before = await getStatus(first.page);
    expect(before.nodes.every(({ logBaseIndex }) => logBaseIndex > 10)).toBe(true);
    await first.page.close();
    const { page } = await openPausedPlayground({ context: first.context });
    await playUntil(
      page,
      (now) => now.nodes.every(({ store }) => store['k25'] !== undefined),
      'all nodes store the last key again',
    );
    expect(await page.getByText(/does not hold what the run says|does not replay/).count()).toBe(0);
    const events = await getEvents(page);
    const run = await getRun(page);
    expect(events).toEqual(toPlainData(playRun(run)));
    expect(events.filter(({ event }) => event.type === 'store-restored').length).toBeGreaterThanOrEqual(3);
  });
});
