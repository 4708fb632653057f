import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { getRun, runCommand } from '../support/playground.ts';
import { sharePlayground } from '../support/shared-playground.ts';

const startOver = sharePlayground({ width: 1366, height: 650 });

const patience = { timeout: 20_000 };

async function run(page: Page, ...lines: readonly string[]): Promise<void> {
  const countActions = async (): Promise<number> => (await getRun(page)).actions.length;
  for (const line of lines) {
    const before = await countActions();
    await runCommand(page, line);
    await expect.poll(countActions, patience).toBeGreaterThan(before);
  }
}

describe.each([
  ['a laptop', { width: 1366, height: 650 }, true],
  ['a phone', { width: 390, height: 664 }, false],
])('on %s', (_, viewport, hasBadges) => {
  it('a read at a follower shows its round, and then its way', async () => {
    const { page, consoleErrors, pageErrors } = await startOver(viewport);
    await page.evaluate(() => whitewater.advanceTo(1_000));
    await run(page, 'by-hand on', 'get x via follower on 3', 'deliver 3>5', 'deliver 5>1', 'deliver 1>5');
    const line = page.locator('.latest-lines .request');
    const readText = (): Promise<string | null> => line.textContent();
    await expect.poll(readText, patience).toBe('get xFollower: done. Round: under way. Apply 1: not yet. ');
    const readDots = (): Promise<readonly (string | null)[]> =>
      page
        .locator('.latest-lines .majority-mark, .write-badge .majority-mark')
        .evaluateAll((all) => all.map((one) => one.getAttribute('aria-label')));
    // The five nodes of a phone are too small for badges.
    const dots = '2 confirmations, needs 3';
    await expect.poll(readDots, patience).toEqual(hasBadges ? [dots, dots] : [dots]);
    const badges = await page.locator('.write-badge').allTextContents();
    expect(badges).toEqual(hasBadges ? ['get xwaits', 'get xround'] : []);
    // On a phone the list of messages takes the room of the line.
    if (!hasBadges) await page.getByRole('button', { name: 'Hide the panel' }).click();
    await line.waitFor();
    await expect.poll(() => line.evaluate((one) => one.scrollWidth - one.clientWidth), patience).toBe(0);

    await run(page, 'deliver all');
    await expect.poll(readText, patience).toBe('get x found no such key from n3, with the leader’s read index.');
    expect(await page.locator('.write-badge').count()).toBe(0);
    expect([...consoleErrors, ...pageErrors]).toEqual([]);
  });
});
