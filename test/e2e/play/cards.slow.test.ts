import type { Locator } from 'playwright-core';
import { expect, it } from 'vitest';
import { openPage } from '../support/browser.ts';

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
  await page.locator('.play[data-sheet=closed]').waitFor();
});

it('lets only the card narrate a demonstration, until a person continues it', async () => {
  const { page } = await openPage({ path: '#rule=joint-consensus-skipped', viewport: { width: 1366, height: 650 } });
  await page.getByRole('button', { name: 'Continue from here' }).waitFor();
  await page.locator('.harm-outcome').click();
  await page.getByText(/^(Counts as a majority \(the bug\)|Majority \(bug\))$/).waitFor();
  expect(await page.locator('.caption, .past-mark, .clock-live, [data-condition=elections]').count()).toBe(0);
  expect(await page.locator('.undo').getAttribute('aria-label')).toBe('Nothing to undo');
  await page.keyboard.press('Control+z');
  await page.getByText('There is nothing to undo.').first().waitFor();
  await page.getByRole('button', { name: 'Continue from here' }).click();
  await page.locator('.caption').waitFor();
  await page.getByText('Timers stopped', { exact: true }).first().waitFor();
});

it('lists many notes on typed logs below the answers', async () => {
  const text = 'Homework\nindex 1 2\nS1 (leader): 1 2\nS2: 1 2 (slow)\nS3: 1\nterm: 2';
  const { page } = await openPage({ path: `#logs=${encodeURIComponent(text)}` });
  expect(await page.locator('.editor-hint').textContent()).toContain('notes below the answers');
  expect(await page.getByRole('region', { name: 'Answers' }).textContent()).toMatch(/Homework.*slow/s);
});
