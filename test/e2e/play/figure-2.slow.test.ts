import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { getRun, openPausedPlayground, runCommand, stopClock } from '../support/playground.ts';

async function runAndAdvance(page: Page, command: string, ms: number): Promise<void> {
  await stopClock(page);
  const before = (await getRun(page)).actions.length;
  await runCommand(page, command);
  await expect.poll(async () => (await getRun(page)).actions.length).toBeGreaterThan(before);
  const { untilUs } = await getRun(page);
  await page.evaluate((toMs) => whitewater.advanceTo(toMs), Math.ceil(untilUs / 1_000) + ms);
}

async function askWhy(page: Page, caption: string) {
  await page.locator('.caption').getByText(caption).waitFor();
  await page.locator('.caption').getByRole('button', { name: 'Why?' }).click();
  const why = page.getByRole('dialog', { name: 'Why?' });
  await why.getByRole('heading').waitFor();
  return why;
}

describe('Why?', () => {
  it('says that the leader of typed Figure 8 needs an entry of its own term', async () => {
    const { page } = await openPausedPlayground({
      viewport: { width: 1366, height: 650 },
      path: `#logs=${encodeURIComponent('1 2 4|1 2|1 2|1|1 3')}`,
    });
    await page.getByRole('checkbox', { name: 'Replicate as in Figure 2' }).click();
    await page.getByRole('button', { name: 'Continue in Play' }).click();
    await page.getByRole('region', { name: 'Typed logs' }).getByText('nextIndex moves as in Figure 2').waitFor();
    await runAndAdvance(page, 'timeout 1', 1_000);
    const why = await askWhy(page, 'A majority has entry 3, but n1 needs an entry of its own term');
    expect(await why.textContent()).toContain('Entry 3 is from term 4');
    await why.getByRole('button', { name: 'Close' }).click();
    await page.locator('#log-n2-3').hover();
    await page.getByRole('tooltip').getByText('n1 needs an entry of its own term').waitFor();
  });

  it('explains a commit ahead of the leader’s disk, and links the other differences, on a phone', async () => {
    const { page } = await openPausedPlayground({ viewport: { width: 390, height: 664 } });
    await page.evaluate(() => whitewater.reset({ nodes: 3, seed: 1, config: { manualElections: true } }));
    for (const command of ['timeout 1', 'disk 60000 on 1', 'x=1']) {
      await runAndAdvance(page, command, 500);
    }
    const why = await askWhy(page, 'x=1 is safe');
    expect(await why.textContent()).toContain('n1 has committed entry 2 before it is on its own disk');
    expect(await why.getByRole('link', { name: 'All differences' }).getAttribute('href')).toContain('figure-2');
  });
});
