import type { Locator } from 'playwright-core';
import { expect, it } from 'vitest';
import { openPage } from './browser.ts';

/** True if the middle of the part is in the window, and nothing clips or covers it. */
const isInSight = (part: Locator) =>
  part.evaluate((element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    return element.contains(element.ownerDocument.elementFromPoint(x + width / 2, y + height / 2));
  });

it('keeps the card of a challenge and the write box in sight on a phone, a laptop and a tablet', async () => {
  const { page } = await openPage({ path: '#/learn' });
  await page.getByRole('button', { name: /^Two leaders/ }).click();
  const parts = [page.getByText('0 moves'), page.getByText('2 nodes lead at once'), page.locator('.command-line')];
  const lastLog = page.getByRole('rowheader', { name: /^n5/ });
  for (const [width, height, wanted] of [
    [390, 664, parts],
    [1366, 650, [...parts, lastLog]],
    [820, 1100, [...parts, lastLog]],
  ] as const) {
    await page.setViewportSize({ width, height });
    await expect.poll(() => Promise.all(wanted.map(isInSight)), { message: `at ${width} px` }).not.toContain(false);
  }
});

it('closes the sheet of a phone to show the harm of a broken rule', async () => {
  const { page } = await openPage({ viewport: { width: 390, height: 664 } });
  await page.getByRole('tab', { name: 'Checks' }).click();
  await page.getByRole('button', { name: 'Break a rule' }).click();
  await page
    .getByRole('button', { name: /^Show me/ })
    .first()
    .click();
  await page.locator('.harm-card').waitFor();
  await expect.poll(() => page.locator('.caption').isVisible()).toBe(true);
});
