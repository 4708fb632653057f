import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { findEtcd } from '../../../scripts/programs/etcd.mjs';
import { type Box, overlaps } from '../../../src/ui/views/stage/geometry.ts';
import { startCluster } from '../../cli/run-whitewater.ts';
import { openPage } from '../support/browser.ts';
import {
  openPlayground,
  playUntil,
  runCommand,
  stopClock,
  waitForAllParts,
  waitForStatus,
  writeKey,
} from '../support/playground.ts';
import { findViolations, measureScreen, settle } from '../support/screen-checks.ts';

const advanceBy = (page: Page, ms: number) =>
  page.evaluate(async (by) => whitewater.advanceTo((await whitewater.status()).clock.nowUs / 1_000 + by), ms);

/** One run through the states that a person sees. Each step ends when the headline shows its state. */
const states: Readonly<Record<string, (page: Page) => Promise<string | RegExp>>> = {
  'at the start': async (page) => {
    await page.evaluate(() => whitewater.reset({ seed: 77 }));
    await stopClock(page);
    await playUntil(page, ({ leader }) => leader !== undefined, 'a node leads');
    return /is the leader/;
  },
  'in a partition': async (page) => {
    await page.evaluate(async () => {
      const { leader = '' } = await whitewater.status();
      await whitewater.split([[leader, leader === 'n1' ? 'n2' : 'n1']]);
      whitewater.set('grade', 'A', { node: leader }).catch(() => undefined);
    });
    await playUntil(page, ({ nodes }) => nodes.filter(({ role }) => role === 'leader').length === 2, 'two nodes lead');
    await advanceBy(page, 200);
    return 'Two leaders, one majority';
  },
  'during an election': async (page) => {
    await page.evaluate(() => whitewater.heal());
    await advanceBy(page, 500);
    await page.evaluate(async () => {
      const { leader = '' } = await whitewater.status();
      await whitewater.kill(leader);
      await whitewater.act({ type: 'time-out-now', node: leader === 'n2' ? 'n3' : 'n2' });
    });
    await advanceBy(page, 12);
    return 'Electing a leader';
  },
  'under load': async (page) => {
    await page.evaluate(() => whitewater.setLoad({ clients: 10, intervalMs: 50, readShare: 0.5 }));
    await advanceBy(page, 1_500);
    return /is the leader/;
  },
  'without a quorum': async (page) => {
    await page.evaluate(() =>
      whitewater.split([
        ['n1', 'n2'],
        ['n3', 'n4'],
      ]),
    );
    await advanceBy(page, 500);
    return 'No quorum';
  },
};

const windows = [
  [1440, 900, 'dark'],
  [1366, 768, 'light'],
  // 1366 x 768 at a zoom of 150 %.
  [911, 512, 'light'],
  [390, 844, 'light'],
  [390, 844, 'dark'],
] as const;

describe.each(windows)('In a window of %i x %i with the %s theme', (width, height, colorScheme) => {
  it('nothing overlaps or leaves the window, and axe finds no violation', async () => {
    const { page, pageErrors } = await openPlayground({ viewport: { width, height }, colorScheme });
    await page.getByRole('slider', { name: 'Moment shown' }).waitFor();
    for (const [name, reach] of Object.entries(states)) {
      await page
        .locator('.headline h2')
        .getByText(await reach(page))
        .waitFor();
      expect.soft((await measureScreen(page)).collisions, name).toEqual([]);
      expect.soft(await findViolations(page), name).toEqual([]);
      expect
        .soft(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth), name)
        .toBeLessThanOrEqual(0);
    }
    for (const place of ['Learn', 'Build', 'Lab', 'Inspect']) {
      await page.getByRole('link', { name: place, exact: true }).click();
      await page.locator('main h2:visible').first().waitFor();
      expect.soft((await measureScreen(page)).collisions, place).toEqual([]);
      expect.soft(await findViolations(page), place).toEqual([]);
    }
    expect(pageErrors).toEqual([]);
  });
});

it.for(['whitewater', 'etcd'])(
  'nothing overlaps and axe finds no violation on the page of a real cluster of %s',
  async (engine, { skip }) => {
    const etcd = findEtcd();
    if (engine === 'etcd' && etcd === undefined) return skip('There is no etcd.');
    const { command, pages } = await startCluster(3, engine === 'etcd' ? ['--engine=etcd', `--etcd=${etcd}`] : []);
    try {
      const { page, pageErrors } = await openPage({ path: pages[0] ?? '' });
      await page.getByText('Real cluster at 127.0.0.1').waitFor();
      await runCommand(page, 'x=5');
      await waitForStatus(page, 'all nodes store x', ({ nodes }) => nodes.every(({ store }) => store['x'] === '5'));
      await waitForAllParts(page);
      await page.evaluate(() => whitewater.pause());
      for (const [width, height, colorScheme] of windows) {
        await page.setViewportSize({ width, height });
        await page.emulateMedia({ colorScheme });
        expect.soft((await measureScreen(page)).collisions, `${width} ${colorScheme}`).toEqual([]);
        expect.soft(await findViolations(page), `${width} ${colorScheme}`).toEqual([]);
      }
      expect(pageErrors).toEqual([]);
    } finally {
      await command.end();
    }
  },
);

it('on a phone a long write fits beside its neighbours, and the toolbar of a node hides no name', async () => {
  const { page } = await openPlayground({ viewport: { width: 390, height: 844 } });
  await stopClock(page);
  await playUntil(page, ({ leader }) => leader !== undefined, 'a node leads');
  await writeKey(page, 'colour', 'blue');
  await advanceBy(page, 100);
  const boxesOf = (selector: string) =>
    page.locator(selector).evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON() as Box));
  await settle(page);
  const chips = await boxesOf('.write-badge > rect');
  expect(chips).toHaveLength(5);
  expect(chips.filter(({ x, width }) => x < 0 || x + width > 390)).toEqual([]);
  await page.locator('.stage [data-node=n5] circle').first().click({ force: true });
  await page.getByRole('toolbar', { name: 'Actions on n5' }).waitFor();
  const names = await boxesOf('.stage .node-name');
  expect(names).toHaveLength(5);
  expect((await boxesOf('.node-toolbar')).filter((bar) => names.some((name) => overlaps(bar, name)))).toEqual([]);
  await page.keyboard.press('Escape');
  await page.evaluate(async () => {
    const { leader, nodes } = await whitewater.status();
    await whitewater.split([nodes.flatMap(({ id }) => (id === leader ? [] : id)).slice(0, 2)]);
  });
  await writeKey(page, 'colour', 'pink');
  await advanceBy(page, 100);
  await settle(page);
  const split = await boxesOf('.write-badge > rect');
  expect(split.filter((one) => split.some((other) => other !== one && overlaps(one, other)))).toEqual([]);
});

it('the side panel can be resized by mouse and keyboard, keeps its size after a reload, and can fill the page', async () => {
  const { page } = await openPlayground({ viewport: { width: 1440, height: 900 } });
  const widthOf = async (): Promise<number> => Math.round((await page.locator('.side').boundingBox())?.width ?? 0);
  const before = await widthOf();
  const boundary = page.getByRole('separator', { name: 'Width of the side panel' });
  for (let presses = 0; presses < 3; presses += 1) await boundary.press('ArrowLeft');
  await expect.poll(widthOf).toBeGreaterThan(before + 60);
  await page.mouse.move(((await boundary.boundingBox())?.x ?? 0) + 5, 300);
  await page.mouse.down();
  await page.mouse.move(720, 300, { steps: 4 });
  await page.mouse.up();
  await expect.poll(widthOf).toBe(720);
  await page.reload();
  await expect.poll(widthOf).toBe(720);
  await boundary.press('Enter');
  await expect.poll(widthOf).toBe(before);
  for (let presses = 0; presses < 10; presses += 1) await boundary.press('ArrowRight');
  // Its tabs still fit.
  expect(await widthOf()).toBe(400);
  await page.getByRole('button', { name: 'Maximise the panel' }).click();
  await expect.poll(widthOf).toBe(1440);
  await page.keyboard.press('Escape');
  await expect.poll(widthOf).toBe(400);
});

it('the logs of nine nodes are visible without scrolling on laptops and on a tablet', async () => {
  const { page } = await openPlayground();
  for (const [width, height, nodes] of [
    [1366, 640, 9],
    [1024, 768, 9],
    [820, 1100, 9],
    [1440, 900, 9],
  ] as const) {
    await page.setViewportSize({ width, height });
    await page.evaluate((count) => whitewater.reset({ nodes: count }), nodes);
    const countVisible = () =>
      page.locator('.log-grid').evaluate((box) => {
        const { bottom } = box.getBoundingClientRect();
        return [...box.querySelectorAll('.log-row')].filter((row) => row.getBoundingClientRect().bottom <= bottom + 1)
          .length;
      });
    await expect.poll(countVisible, { message: `${width} x ${height}` }).toBe(nodes);
  }
});

it.each([1440, 390])('no field of the timeouts moves for a warning at %i px', async (width) => {
  const { page } = await openPlayground({ viewport: { width, height: 800 } });
  await stopClock(page);
  const places = () =>
    page.locator('.popover :is(input, button)').evaluateAll((all) => all.map((one) => one.getBoundingClientRect().y));
  await page.getByRole('button', { name: 'Faults' }).click();
  await page.getByRole('menuitem', { name: 'Timeouts…' }).click();
  await page.getByLabel('Election timeout, from').fill('200');
  const fields = await places();
  await page.getByLabel('Election timeout, from').fill('299');
  expect(await page.locator('.popover .warning').evaluate((box) => box.scrollHeight - box.clientHeight)).toBe(0);
  expect(await places()).toEqual(fields);
  await page.keyboard.press('Escape');
  await page.locator('.stage-tools :focus').waitFor();
});
