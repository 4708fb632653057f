import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { openPage } from '../support/browser.ts';
import { openPlayground, playUntil, stopClock, writeKey } from '../support/playground.ts';
import { measureScreen } from '../support/screen-checks.ts';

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

const viewport = windows.laptop;
// Nodes then take their new places at once.
const reducedMotion = 'reduce';

it.each([5, 9])('Play fits each window with %i nodes in a partition', async (count) => {
  const { page, pageErrors } = await openPlayground({ viewport, reducedMotion });
  await page.evaluate((nodes) => whitewater.reset({ seed: 77, nodes }), count);
  await stopClock(page);
  await playUntil(page, ({ leader }) => leader !== undefined, 'a node leads');
  await writeKey(page, 'x', '5');
  await page.evaluate(async () => {
    const { leader = '', nodes } = await whitewater.status();
    const followers = nodes.map(({ id }) => id).filter((id) => id !== leader);
    await whitewater.split([[leader, ...followers.slice(0, followers.length / 2 - 1)]]);
    whitewater.set('x', '6', { node: leader }).catch(() => undefined);
  });
  const { clock } = await playUntil(
    page,
    ({ nodes }) => nodes.filter(({ role }) => role === 'leader').length === 2,
    'two nodes lead',
  );
  await page.evaluate((untilMs) => whitewater.advanceTo(untilMs), clock.nowUs / 1_000 + 200);
  await page.getByRole('heading', { name: 'Two leaders, one majority' }).waitFor();
  await page.getByRole('slider', { name: 'Moment shown' }).first().waitFor();
  await expectToFit(page, `play-${count}-nodes`, ['laptop', 'large']);
  expect(pageErrors).toEqual([]);
});

it('Learn fits each window with its list, and with a question about a partition', async () => {
  const { page, pageErrors } = await openPage({ path: '#/learn', viewport, reducedMotion });
  const chapter = page.getByRole('link', { name: /Partitions/ });
  await chapter.waitFor();
  await expectToFit(page, 'learn');
  await chapter.click();
  for (const name of ['Show answer', 'Next', 'Next']) await page.getByRole('button', { name, exact: true }).click();
  await page.locator('.story[data-phase=reading][aria-busy=false]').waitFor();
  await expectToFit(page, 'learn-chapter', Object.keys(windows));
  expect(pageErrors).toEqual([]);
});

it('Build fits each window with a failure, and keeps its verdict in view at the end of the code', async () => {
  const { page, pageErrors } = await openPage({ path: '#/build', viewport, reducedMotion });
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
  const { page, pageErrors } = await openPage({ path, viewport, reducedMotion });
  const crashes = page
    .getByRole('row', { name: /^100–200 ms/ })
    .getByRole('cell')
    .first();
  await expect.poll(async () => Number(await crashes.textContent())).toBeGreaterThan(10);
  // The whole measurement takes long, and adds no label.
  await page.getByRole('button', { name: /^(Stop|Measure)$/ }).evaluate((button: HTMLElement) => {
    if (button.textContent === 'Stop') button.click();
  });
  await expectToFit(page, 'lab');
  expect(pageErrors).toEqual([]);
});

it('Inspect fits each window, empty and with a report', async () => {
  const { page, pageErrors } = await openPage({ path: '#/inspect', viewport, reducedMotion });
  const example = page.getByRole('button', { name: 'etcd has no leader' });
  await example.waitFor();
  await expectToFit(page, 'inspect');
  await example.click();
  await page.locator('.report').waitFor();
  await expectToFit(page, 'inspect-report');
  expect(pageErrors).toEqual([]);
});

it('the check finds a planted label on another one, and a page that is too large', async () => {
  const { page } = await openPage({ path: '#/inspect', viewport, reducedMotion });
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
