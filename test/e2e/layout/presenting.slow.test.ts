import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { encodeLink } from '../../../src/play/control/run/run-link.ts';
import { newClusterConfig, RUN_VERSION } from '../../../src/core/run/run.ts';
import {
  getEvents,
  getStatus,
  openPausedPlayground,
  openPlayground,
  playUntil,
  runCommand,
  waitForStatus,
} from '../support/playground.ts';
import { settle } from '../support/screen-checks.ts';

const viewport = { width: 1280, height: 720 };

const readFontPx = (page: Page): Promise<number> =>
  page.locator('.time').evaluate((element) => Number.parseFloat(getComputedStyle(element).fontSize));
const readShownMs = async (page: Page): Promise<number> =>
  1_000 * Number.parseFloat(await page.locator('.clock-time').innerText());

/** Presses the key, and waits until the page has paused at another moment. Returns that moment in milliseconds. */
async function click(page: Page, key: string): Promise<number> {
  const beforeMs = await readShownMs(page);
  await page.keyboard.press(key);
  await expect.poll(() => readShownMs(page)).not.toBe(beforeMs);
  await page.locator('.clock-play[aria-label=Play]').waitFor();
  await getStatus(page);
  await page.evaluate(() => new Promise(requestAnimationFrame));
  return readShownMs(page);
}

it('presents in large type until Escape, also after a reload', async () => {
  const { page } = await openPausedPlayground({ viewport });
  await page.getByRole('button', { name: 'More', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Present' }).click();
  await page.reload();
  await page.getByRole('button', { name: 'Next moment' }).waitFor();
  expect(await readFontPx(page)).toBe(18);
  expect(await page.locator('html').evaluate((html) => [html.scrollWidth, html.scrollHeight])).toEqual([1280, 720]);
  await page.keyboard.press('?');
  await page.getByRole('dialog').getByRole('button', { name: 'Close' }).press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  expect(await readFontPx(page)).toBe(18);
  await page.keyboard.press('Escape');
  expect(await readFontPx(page)).toBe(14);
});

it('pauses at the commit of a write while the write box has the focus, and says when the cluster is idle', async () => {
  const { page, pageErrors } = await openPlayground({ viewport, path: '?present' });
  await page.getByRole('button', { name: 'Next moment' }).waitFor();
  await waitForStatus(page, 'all nodes have committed', ({ nodes }) => nodes.every((node) => node.commitIndex > 0));
  await page.keyboard.press('PageDown');
  await page.getByText('No election or commit is coming.').first().waitFor();
  await runCommand(page, 'x=5');
  const shownMs = await click(page, 'PageDown');
  const commits = (await getEvents(page)).filter(
    ({ event }) => event.type === 'commit-advanced' && event.rule === 'commit-majority',
  );
  expect(commits.length).toBeGreaterThan(1);
  expect(Math.abs(shownMs - (commits.at(-1)?.atUs ?? 0) / 1_000)).toBeLessThan(16);
  expect((await getStatus(page)).nodes.some(({ store }) => store['x'] === '5')).toBe(true);
  expect(pageErrors).toEqual([]);
});

it('goes through the elections and the fault of a recorded run, and back', async () => {
  const actions = [{ atUs: 3_000_000, action: { type: 'kill', node: 'n1' } }] as const;
  const run = {
    format: 'whitewater-run',
    version: RUN_VERSION,
    seed: 77,
    config: newClusterConfig,
    actions,
    untilUs: 4_000_000,
  } as const;
  const link = encodeLink({ ...run, actions: [], untilUs: 0 }, { moment: { atUs: 0 } });
  const { page } = await openPlayground({ viewport, path: `?present#${link}` });
  await page.getByRole('button', { name: 'Next moment' }).waitFor();
  await page.evaluate((recorded) => whitewater.load(recorded), run);
  for (const type of ['became-candidate', 'became-leader', 'commit-advanced', 'action']) {
    const shownMs = await click(page, 'PageDown');
    const first = (await getEvents(page)).find(({ event }) => event.type === type);
    expect(Math.abs(shownMs - (first?.atUs ?? 0) / 1_000), type).toBeLessThan(16);
  }
  const commitMs = await click(page, 'PageUp');
  expect(commitMs).toBeLessThan(1_000);
  expect(await click(page, 'ArrowLeft')).toBeLessThan(commitMs);
  expect(await click(page, 'ArrowRight')).toBe(commitMs);
  expect(await click(page, 'PageDown')).toBe(3_000);
});

it('keeps the name of the page in line with the places, and the scrubber long enough, on a phone', async () => {
  const { page } = await openPlayground({ viewport: { width: 390, height: 664 }, path: '?present' });
  await page.getByRole('button', { name: 'Next moment' }).waitFor();
  await page.getByRole('button', { name: 'Stop presenting' }).waitFor();
  const boxOf = async (selector: string) => (await page.locator(selector).boundingBox()) ?? expect.unreachable();
  const [name, places] = [await boxOf('.header h1 span'), await boxOf('.places')];
  expect.soft(name.x + name.width).toBeLessThanOrEqual(places.x);
  expect.soft(Math.abs(name.y + name.height / 2 - places.y - places.height / 2)).toBeLessThan(2);
  expect.soft((await boxOf('.clock-track > .scrubber')).width).toBeGreaterThan(100);
});

it('keeps the buttons of the clock in their row while a moment of the past is computed', async () => {
  const { page } = await openPausedPlayground({ viewport, path: '?present' });
  await page.evaluate(() => whitewater.advanceTo(1_000));
  await click(page, 'PageUp');
  await page.getByRole('button', { name: 'Back to live' }).waitFor();
  // The page shows this bar only for as long as the computation takes.
  await page.locator('.clock-state > span').evaluate((phrase) => phrase.after(document.createElement('progress')));
  expect(await page.locator('.clock-bar').evaluate((bar) => bar.scrollWidth - bar.clientWidth)).toBe(0);
});

/** Lists the buttons and texts of the clock that reach into their neighbour, or out of the row. */
function listCrowded(page: Page): Promise<readonly string[]> {
  return page.locator('.clock-bar').evaluate((bar) => {
    const parts = [...bar.querySelectorAll('.button, .clock-time')].filter((part) => part.checkVisibility());
    const edges = [
      ...parts.slice(1).map((part) => part.getBoundingClientRect().left),
      bar.getBoundingClientRect().right,
    ];
    return parts
      .filter((part, at) => part.getBoundingClientRect().right > (edges[at] ?? 0) + 1)
      .map((part) => part.ariaLabel ?? part.textContent);
  });
}

it.each(['?present', ''])('keeps the buttons of the clock apart and in their row by hand, at “%s”', async (path) => {
  const { page } = await openPausedPlayground({ viewport, path });
  const expectRoom = async (button: string): Promise<void> => {
    await page.setViewportSize({ width: 1920, height: 800 });
    await page.locator('.clock-bar').getByRole('button', { name: button }).waitFor();
    for (const width of [1920, 1728, 1600, 1536, 1440, 1366, 1280, 1152, 1024, 960, 900]) {
      await page.setViewportSize({ width, height: width === 1024 ? 768 : 800 });
      await settle(page);
      expect.soft(await listCrowded(page), `${button} at ${width}`).toEqual([]);
      const cut = await page
        .locator('.by-hand > span')
        .filter({ visible: true })
        .evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.textContent));
      expect.soft(cut, `the count at ${width}`).toEqual([]);
    }
  };
  await playUntil(page, ({ leader }) => leader !== undefined, 'a node leads');
  await runCommand(page, 'by-hand on');
  await runCommand(page, 'x=5');
  await expectRoom('Drop all');
  await page.getByRole('button', { name: 'Deliver all' }).first().click();
  await expectRoom('Send a heartbeat');
  await page.keyboard.press(',');
  await expectRoom('Back to live');
});
