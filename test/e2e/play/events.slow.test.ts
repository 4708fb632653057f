import type { Page } from 'playwright-core';
import { beforeAll, expect, it } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { openPlayground, stopClock } from '../support/playground.ts';

let page: Page;

// Opens the events of a run with a split vote and a load, with all details, in a frame as narrow as the side column can be.
beforeAll(async () => {
  ({ page } = await openPlayground({ path: '?embed=timeline', viewport: { width: 400, height: 460 } }));
  await stopClock(page);
  await page.evaluate(async () => {
    await whitewater.setLoad({ clients: 4, intervalMs: 50, readShare: 0.5 });
    await whitewater.advanceTo(900);
    await whitewater.kill('n5');
    await whitewater.advanceTo(2_000);
  });
  await page.getByRole('checkbox', { name: /^Details/ }).click();
  await eventually('the list is long', async () => (await visibleRows()).find(({ row }) => row > 2_000));
});

/** The rows in sight after the next frames, each with its distance from the top of the list. */
function visibleRows(): Promise<readonly { row: number; top: number; isShown: boolean }[]> {
  return page.locator('.events').evaluate(async (list) => {
    for (let frames = 0; frames < 3; frames++) await new Promise(requestAnimationFrame);
    const box = list.getBoundingClientRect();
    return [...list.querySelectorAll('.event')].flatMap((element) => {
      const { top, bottom } = element.getBoundingClientRect();
      const row = Number(element.getAttribute('aria-posinset'));
      return bottom > box.top && top < box.bottom
        ? { row, top: top - box.top, isShown: element.matches('.shown') }
        : [];
    });
  });
}

const scrollBy = (top: number): Promise<void> =>
  page.locator('.events').evaluate((list, by) => list.scrollBy({ top: by }), top);

it('rows of different heights move by the scrolled distance, and stay while events are added', async () => {
  for (const by of [...Array<number>(12).fill(-70), ...Array<number>(6).fill(70)]) {
    const before = await visibleRows();
    const watched = by < 0 ? before[0] : before.at(-1);
    await scrollBy(by);
    const topNow = async () => (await visibleRows()).find(({ row }) => row === watched?.row)?.top;
    await expect.poll(topNow).toBeCloseTo((watched?.top ?? 0) - by, -0.5);
  }
  const rows = await visibleRows();
  await page.evaluate(() => whitewater.advanceTo(2_200));
  expect(await visibleRows()).toEqual(rows);
  await scrollBy(-1e7);
  await expect.poll(async () => (await visibleRows())[0]).toMatchObject({ row: 1, top: 0 });
  await page.getByRole('button', { name: 'Latest event' }).click();
  await expect.poll(async () => (await visibleRows())[0]?.row).toBeGreaterThan(rows.at(-1)?.row ?? 0);
});

it('the selected event comes into sight, however far away it is', async () => {
  const shownRow = async () => (await visibleRows()).find(({ isShown }) => isShown)?.row;
  await page.locator('.events').press('ArrowUp');
  await expect.poll(shownRow).toBeGreaterThan(2_000);
  await page.keyboard.press('Home');
  await expect.poll(shownRow).toBe(1);
  for (const row of [11, 21, 31]) {
    await page.keyboard.press('PageDown');
    await expect.poll(shownRow).toBe(row);
  }
  await page.keyboard.press('End');
  await expect.poll(async () => (await visibleRows())[0]?.row).toBeGreaterThan(2_000);
});

it('no text or control of the events is cut off in the narrowest column', async () => {
  await page.locator('.events').press('ArrowUp');
  await page.getByRole('button', { name: 'What if…' }).first().waitFor();
  const cut = await page.locator('.events-panel').evaluate((panel) => {
    const { right } = panel.getBoundingClientRect();
    return [...panel.querySelectorAll('.event, .event-text, button, input, label, .explained')]
      .filter((one) => one.scrollWidth > one.clientWidth + 1 || one.getBoundingClientRect().right > right)
      .map(({ outerHTML }) => outerHTML);
  });
  expect(cut).toEqual([]);
});
