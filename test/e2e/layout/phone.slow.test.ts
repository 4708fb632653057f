import type { Locator, Page } from 'playwright-core';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { openPage } from '../support/browser.ts';
import { openPausedPlayground } from '../support/playground.ts';
import { findViolations, measureScreen, settle } from '../support/screen-checks.ts';

const viewport = { width: 390, height: 664 };

/** Opens a run of 2 s whose first leader is killed after 1 s. Returns the mark of that node. */
async function openFailover(): Promise<{ readonly page: Page; readonly killed: Locator }> {
  const { page } = await openPausedPlayground({ viewport });
  const leader = await page.evaluate(async () => {
    await whitewater.advanceTo(1_000);
    const { leader: first = '' } = await whitewater.status();
    await whitewater.kill(first);
    await whitewater.advanceTo(2_000);
    return first;
  });
  await page.getByRole('tab', { name: 'Timeline' }).waitFor();
  await page.getByRole('slider', { name: 'Moment shown' }).waitFor();
  return { page, killed: page.locator(`.stage [data-node=${leader}]`) };
}

/** Puts a finger on the middle of an element, and moves it. */
async function swipe(target: Locator, by: { readonly x: number; readonly y: number }): Promise<void> {
  const page = target.page();
  await settle(page);
  const { x, y, width, height } = (await target.boundingBox()) ?? { x: NaN, y: NaN, width: 0, height: 0 };
  const session = await page.context().newCDPSession(page);
  for (const share of [0, 0.5, 1]) {
    await session.send('Input.dispatchTouchEvent', {
      type: share === 0 ? 'touchStart' : 'touchMove',
      touchPoints: [{ x: x + width / 2 + share * by.x, y: y + height / 2 + share * by.y }],
    });
  }
  await session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
}

async function isInWindow(part: Locator): Promise<boolean> {
  const box = await part.boundingBox();
  return (
    (await part.isVisible()) &&
    box !== null &&
    box.y >= 0 &&
    box.y + box.height <= (part.page().viewportSize()?.height ?? 0)
  );
}

describe('After a failover', () => {
  let page: Page;
  let killed: Locator;
  beforeAll(async () => {
    ({ page, killed } = await openFailover());
  });
  beforeEach(() => page.setViewportSize(viewport));

  it('a phone shows the stage, the caption, the write box and the paused clock together, and rewinds', async () => {
    await page.locator('.clock-bar').getByText('Paused').waitFor();
    for (const part of ['.stage', '.caption', '.command-line', '.clock-play', '.scrubber']) {
      const element = page.locator(part);
      await expect.poll(() => isInWindow(element), { message: part }).toBe(true);
    }
    expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBe(viewport.height);
    const scrubber = page.getByRole('slider', { name: 'Moment shown' });
    await swipe(scrubber, { x: -10, y: 0 });
    await expect.poll(() => killed.getAttribute('data-status')).toBe('leader');
    expect((await measureScreen(page)).collisions).toEqual([]);
    await scrubber.press('End');
    await expect.poll(() => killed.getAttribute('data-status')).toBe('down');
    await scrubber.press('PageDown');
    await expect.poll(() => page.locator('.clock-time').innerText()).toBe('1.800 s');
    await page.getByRole('button', { name: 'Back to live' }).click();
    await expect.poll(() => scrubber.getAttribute('aria-valuetext')).toBe('live');
  });

  it('a phone shows the nodes, the caption, all logs and the write box together, also when it is turned', async () => {
    for (const size of [
      viewport,
      { width: 664, height: 390 },
      { width: 750, height: 342 },
      { width: 844, height: 390 },
      // 1920 x 1000 and 1366 x 650 at a zoom of 200 %.
      { width: 960, height: 500 },
      { width: 683, height: 325 },
    ]) {
      await page.setViewportSize(size);
      for (const part of ['.stage', '.caption', '.log-row[data-node=n5]', '.command-line', '.clock-play']) {
        const element = page.locator(part);
        await expect.poll(() => isInWindow(element), { message: `${part} at ${size.width}` }).toBe(true);
      }
      expect((await measureScreen(page)).collisions).toEqual([]);
      expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBe(size.height);
    }
  });

  it('the sheet of a phone opens and closes by finger and by keyboard, and leaves the clock in sight', async () => {
    const episode = page.locator('.episode').last();
    const showsPanel = () => expect.poll(async () => (await episode.count()) > 0 && isInWindow(episode));
    await showsPanel().toBe(false);
    await swipe(page.locator('.tab-row'), { x: 0, y: -120 });
    await showsPanel().toBe(true);
    expect(await isInWindow(page.locator('.clock-play'))).toBe(true);
    expect((await measureScreen(page)).collisions).toEqual([]);
    expect(await findViolations(page)).toEqual([]);
    await swipe(page.locator('.tab-row'), { x: 0, y: 120 });
    await showsPanel().toBe(false);
    await page.getByRole('tab', { name: 'Timeline' }).press('Enter');
    await showsPanel().toBe(true);
    await page.keyboard.press('Escape');
    await showsPanel().toBe(false);
    await page.locator('[aria-label="Show the panel"]:focus').waitFor();
    await page.getByRole('button', { name: 'Time tools' }).click();
    await page.getByRole('button', { name: 'Changes', exact: true }).click();
    await page.getByRole('region', { name: 'What changed' }).waitFor();
  });
});

it('the leader keeps its crown among 25 nodes on a phone, where no node has a label', async () => {
  const { page } = await openPausedPlayground({ viewport });
  await page.evaluate(async () => {
    await whitewater.reset({ seed: 77, nodes: 25 });
    await whitewater.pause();
    await whitewater.advanceTo(600);
  });
  await page.locator('.stage [data-node=n25]').waitFor();
  await page.locator('.stage [data-role=leader]').waitFor();
  expect(await page.locator('.stage [data-role=leader] .lucide-crown').count()).toBe(1);
  expect(await page.locator('.stage :is(.node-role, .node-detail)').count()).toBe(0);
});

it('the first challenge has all nodes above the clock on a phone, and its card and the logs on an upright tablet', async () => {
  const { page } = await openPage({ path: '#/learn', viewport, reducedMotion: 'reduce' });
  await page.locator('.ladder').getByText('No leader', { exact: true }).click();
  await page.locator('.challenge').getByText('Now: n1 leads').waitFor();
  await settle(page);
  const lowestPx = await page
    .locator('.stage [data-node]')
    .evaluateAll((nodes) => Math.max(...nodes.map((node) => node.getBoundingClientRect().bottom)));
  expect((await page.locator('.time').boundingBox())?.y).toBeGreaterThan(lowestPx);

  await page.setViewportSize({ width: 820, height: 1100 });
  await settle(page);
  const clockTop = (await page.locator('.time').boundingBox())?.y ?? NaN;
  for (const part of [page.getByRole('region', { name: /^Challenge: / }), page.locator('.log-row').nth(4)]) {
    const { y = NaN, height = 0 } = (await part.boundingBox()) ?? {};
    expect(y + height).toBeLessThanOrEqual(clockTop);
  }
});
