import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { openPage } from '../support/browser.ts';
import { openPausedPlayground, openShare, saveExport, saveShared } from '../support/playground.ts';

const viewport = { width: 1366, height: 768 };
const lines = ['by-hand on', 'timeout 1', 'deliver 1>2', 'hold 2>1', 'duplicate 1>3', 'wait 10s', 'deliver 1>3'];

async function readMoment(page: Page): Promise<readonly string[]> {
  const chips = await page
    .locator('.waiting-chip')
    .evaluateAll((all) => all.map((chip) => chip.getAttribute('aria-label') ?? ''));
  return [
    ...(await page.locator('.clock-time').allTextContents()),
    ...chips.map((chip) => chip.replace('Deliver ', '')).sort(),
  ];
}

it('carries moves by hand in a link, a report, a picture and an animation', async () => {
  const { page, pageErrors } = await openPausedPlayground({ viewport });
  await page.evaluate(async () => {
    await whitewater.reset({ seed: 5 });
    await whitewater.pause();
    await whitewater.advanceTo(1_000);
  });
  for (const [number, line] of lines.entries()) {
    await page.getByPlaceholder(/to write/).fill(line);
    await page.keyboard.press('Enter');
    await page.locator('.clock-time', { hasText: `Move ${number}` }).waitFor();
  }
  const moment = [
    'Move 6',
    'n1 to n3: Vote for me, term 2, copy',
    'n1 to n4: Vote for me, term 2',
    'n1 to n5: Vote for me, term 2',
    'n2 to n1: Vote: yes, term 2, held',
    'n3 to n1: Vote: yes, term 2',
  ];
  await expect.poll(() => readMoment(page)).toEqual(moment);

  const dialog = await openShare(page, 'Picture');
  for (const name of ['Diagram', 'SVG']) await dialog.getByRole('radio', { name }).click();
  const picture = (await saveShared(dialog)).toString();
  for (const text of ['>move 1<', '>Vote for me (copy)', '>Vote: yes']) expect(picture.includes(text)).toBe(true);
  await (await openShare(page, 'Animation')).getByText('The animation lasts 7.0 s.').waitFor();
  expect((await saveShared(dialog)).subarray(0, 3).toString()).toBe('GIF');

  const report = await saveExport(page, 'html');
  const linked = await openPage({ viewport, path: /href="([^"]*#run=[^"]*)"/.exec(report)?.[1] ?? '' });
  await expect.poll(() => readMoment(linked.page), { timeout: 30_000 }).toEqual(moment);

  await page.evaluate(() => whitewater.reset({ seed: 6 }));
  await page.locator('.clock-move').waitFor({ state: 'detached' });
  await page
    .getByLabel('Open file')
    .setInputFiles({ name: 'moves.html', mimeType: 'text/html', buffer: Buffer.from(report) });
  await expect.poll(() => readMoment(page), { timeout: 30_000 }).toEqual(moment);
  expect([...pageErrors, ...linked.pageErrors]).toEqual([]);
});
