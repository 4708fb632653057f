import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { findEtcd } from '../../../scripts/programs/etcd.ts';
import { startCluster } from '../../cli/run-whitewater.ts';
import { scaled } from '../../support/scale.ts';
import { openCalmPage, waitForStatus } from '../real-clusters/calm-page.ts';
import { openPausedPlayground, playUntil, runCommand, waitForAllParts } from '../support/playground.ts';
import { findViolations, measureScreen } from '../support/screen-checks.ts';

// Visits the five places in windows from a phone to a large screen. It fails on a sideways scroll, on overlapping labels and on
// the findings of axe. It cannot measure labels on a canvas, so look at the pictures that SCREENSHOTS saves.

/** The sizes of a browser's viewport on four screens. */
const windows = {
  laptop: { width: 1366, height: 650 },
  tablet: { width: 820, height: 1100 },
  phone: { width: 390, height: 664 },
  large: { width: 1920, height: 970 },
} as const;

/** The folder for a picture of each screen in each window. */
const SCREENSHOTS = process.env['SCREENSHOTS'];

/** Returns what does not fit the present window, one line each. */
async function findFaults(page: Page, canScroll: boolean): Promise<readonly string[]> {
  const { collisions } = await measureScreen(page);
  const { acrossPx, downPx } = await page.locator('html').evaluate((root) => ({
    acrossPx: root.scrollWidth - root.clientWidth,
    downPx: root.scrollHeight - root.clientHeight,
  }));
  return [
    ...collisions,
    ...(acrossPx > 0 ? [`The page scrolls sideways by ${acrossPx} px.`] : []),
    ...(downPx > 0 && !canScroll ? [`The page scrolls down by ${downPx} px.`] : []),
  ];
}

/** Shows the page in each window. In those of `unscrolled` it must not be higher than the window. */
async function expectToFit(page: Page, name: string, unscrolled: readonly string[] = []): Promise<void> {
  for (const [window, size] of Object.entries(windows)) {
    await page.setViewportSize(size);
    const faults = await findFaults(page, !unscrolled.includes(window));
    if (SCREENSHOTS !== undefined) await page.screenshot({ path: join(SCREENSHOTS, `${name}-${window}.png`) });
    expect.soft(faults, `${name} in the window ${window}`).toEqual([]);
  }
}

/** The first and the second pair each have both themes, and a wide and a narrow window. */
const views = [
  [1366, 768, 'light'],
  [390, 844, 'dark'],
  [1440, 900, 'dark'],
  [390, 844, 'light'],
  // 1366 x 768 at a zoom of 150 %.
  [911, 512, 'light'],
] as const;

/** Labels have the least room in these views. */
const tightViews = [views[1], views[4]];

/** Scans `count` views from `first` on with axe, and measures these and the tight ones. Only a soak run takes all views. */
async function expectAccessible(page: Page, name: string, first: number, count = 2): Promise<void> {
  const scanned = [...views.slice(first), ...views.slice(0, first)].slice(0, Math.max(count, scaled(views.length)));
  for (const view of new Set([...scanned, ...tightViews])) {
    const [width, height, colorScheme] = view;
    const where = `${name} at ${view.join(', ')}`;
    await page.setViewportSize({ width, height });
    expect.soft(await findFaults(page, true), where).toEqual([]);
    if (!scanned.includes(view)) continue;
    await setTheme(page, colorScheme);
    expect.soft(await findViolations(page), where).toEqual([]);
  }
  await setTheme(page, 'light');
}

async function setTheme(page: Page, colorScheme: 'light' | 'dark'): Promise<void> {
  await page.emulateMedia({ colorScheme });
  await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
}

const viewport = windows.laptop;

const advanceBy = (page: Page, ms: number) =>
  page.evaluate(async (by) => whitewater.advanceTo((await whitewater.status()).clock.nowUs / 1_000 + by), ms);

/** One run through the states that a person sees. Each step ends when the headline shows its state. */
const states: Readonly<Record<string, (page: Page) => Promise<string | RegExp>>> = {
  'at the start': async (page) => {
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

it('Play fits and is accessible in each state of a cluster', async () => {
  const { page, pageErrors } = await openPausedPlayground({ viewport });
  await page.getByRole('slider', { name: 'Moment shown' }).waitFor();
  for (const [place, [name, reach]] of Object.entries(states).entries()) {
    await page
      .locator('.headline h2')
      .getByText(await reach(page))
      .waitFor();
    await expectAccessible(page, name, place, 1);
  }
  expect(pageErrors).toEqual([]);
});

it.for(['whitewater', 'etcd'])(
  'nothing overlaps and axe finds no violation on the page of a real cluster of %s',
  async (engine, { skip }) => {
    const etcd = findEtcd();
    if (engine === 'etcd' && etcd === undefined) return skip('There is no etcd.');
    const { command, pages } = await startCluster(3, engine === 'etcd' ? ['--engine=etcd', `--etcd=${etcd}`] : []);
    try {
      const { page, pageErrors } = await openCalmPage({ path: pages[0] ?? '' });
      await page.getByText('Real cluster at 127.0.0.1').waitFor();
      await runCommand(page, 'x=5');
      await waitForStatus(page, 'all nodes store x', ({ nodes }) => nodes.every(({ store }) => store['x'] === '5'));
      await waitForAllParts(page);
      await page.evaluate(() => whitewater.pause());
      await expectAccessible(page, engine, engine === 'etcd' ? 1 : 0, 1);
      expect(pageErrors).toEqual([]);
    } finally {
      await command.end();
    }
  },
);

it('Play fits each window with 9 nodes in a partition', async () => {
  const { page, pageErrors } = await openPausedPlayground({ viewport });
  await page.evaluate(async () => {
    await whitewater.reset({ seed: 77, nodes: 9 });
    await whitewater.advanceTo(400);
    whitewater.set('x', '5').catch(() => undefined);
    await whitewater.advanceTo(550);
    const { leader = '', nodes } = await whitewater.status();
    const followers = nodes.map(({ id }) => id).filter((id) => id !== leader);
    await whitewater.split([[leader, ...followers.slice(0, 3)]]);
    whitewater.set('x', '6', { node: leader }).catch(() => undefined);
    await whitewater.advanceTo(1_100);
  });
  await page.locator('.clock-time', { hasText: '1.100' }).waitFor();
  await page.getByRole('heading', { name: 'Two leaders, one majority' }).waitFor();
  await page.getByRole('slider', { name: 'Moment shown' }).first().waitFor();
  await expectToFit(page, 'play', ['laptop', 'large']);
  expect(pageErrors).toEqual([]);
});

it('Learn fits each window with its list, and with a question about a partition', async () => {
  const { page, pageErrors } = await openPausedPlayground({ path: '#/learn', viewport });
  const chapter = page.getByRole('link', { name: /Partitions/ });
  await chapter.waitFor();
  await expectAccessible(page, 'learn', 2);
  await expectToFit(page, 'learn');
  await chapter.click();
  for (const name of ['Show answer', 'Next', 'Next']) await page.getByRole('button', { name, exact: true }).click();
  await page.locator('.story[data-phase=reading][aria-busy=false]').waitFor();
  await expectToFit(page, 'learn-chapter', Object.keys(windows));
  expect(pageErrors).toEqual([]);
});

it('Build fits each window with a failure, and keeps its verdict in view at the end of the code', async () => {
  const { page, pageErrors } = await openPausedPlayground({ path: '#/build', viewport });
  await page.getByText('Begin with elections').waitFor();
  // The tests of Build scan wide windows.
  await expectAccessible(page, 'build', 1, 1);
  await page.setViewportSize(viewport);
  await page.getByText('Find the mistake').click();
  await page.getByRole('button', { name: 'Watch it' }).waitFor();
  await expectToFit(page, 'build', ['laptop', 'tablet', 'large']);
  await page.setViewportSize(viewport);
  await page.locator('.cm-content').press('ControlOrMeta+End');
  await expect.poll(() => page.locator('.cm-scroller').evaluate((box) => box.scrollTop)).toBeGreaterThan(0);
  expect((await page.getByRole('region', { name: 'Verdict' }).boundingBox())?.y).toBeGreaterThan(0);
  expect(pageErrors).toEqual([]);
});

it('Lab fits each window with a measurement', async () => {
  const path = '?lab=timeouts&nodes=3&latency=0.5&sync=0.2&timeout=100-200';
  const { page, pageErrors } = await openPausedPlayground({ path, viewport });
  const crashes = page
    .getByRole('row', { name: /^100–200 ms/ })
    .getByRole('cell')
    .first();
  await expect.poll(async () => Number(await crashes.textContent())).toBeGreaterThan(10);
  // The whole measurement takes long, and adds no label.
  await page.getByRole('button', { name: /^(Stop|Measure)$/ }).evaluate((button: HTMLElement) => {
    if (button.textContent === 'Stop') button.click();
  });
  await expectAccessible(page, 'lab', 0);
  await expectToFit(page, 'lab');
  expect(pageErrors).toEqual([]);
});

it('Inspect fits each window, empty and with a report', async () => {
  const { page, pageErrors } = await openPausedPlayground({ path: '#/inspect', viewport });
  const example = page.getByRole('button', { name: 'etcd has no leader' });
  await example.waitFor();
  await expectAccessible(page, 'inspect', 2);
  await expectToFit(page, 'inspect');
  await example.click();
  await page.locator('.report').waitFor();
  await expectToFit(page, 'inspect-report');
  expect(pageErrors).toEqual([]);
});

it('the check finds a planted label on another one, and a page that is too large', async () => {
  const { page } = await openPausedPlayground({ path: '#/inspect', viewport });
  await page.getByRole('heading', { name: 'Inspect a Raft cluster' }).evaluate((heading) => {
    const { left, top } = heading.getBoundingClientRect();
    document.body.insertAdjacentHTML(
      'beforeend',
      `<p style="position: absolute; left: ${left}px; top: ${top + 10}px; width: 100vw; height: 200vh">Planted</p>`,
    );
  });
  expect(await findFaults(page, false)).toEqual([
    'Inspect a Raft cluster | Planted',
    expect.stringContaining('scrolls sideways'),
    expect.stringContaining('scrolls down'),
  ]);
});
