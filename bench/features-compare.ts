import type { Page } from 'playwright-core';
import type { Run } from '../src/core/run/run.ts';
import { drawRun, type Inputs, type TimeFeature } from './features-inputs.ts';
import { storeRuns } from './features-runs.ts';
import { openPage, reloadPaused, waitUntilDrawn, waitUntilPresent } from './page-probe.ts';
import { withBuiltSite } from './page-site.ts';

/** Times Compare for two runs with other settings, and for a run and its branch. The larger runs last an hour. */
export function timeCompare({ scale }: Inputs, time: TimeFeature): Promise<void> {
  const run = drawRun(5, 360 * scale, 20);
  const withPreVote = { ...run, config: { ...run.config, preVote: true } };
  const branch = { ...run, actions: run.actions.filter(({ atUs }) => atUs < run.untilUs / 2) };
  return withBuiltSite(async (browser, url) => {
    const compare = async (feature: string, runs: readonly Run[]): Promise<Page> => {
      const { page } = await openPage(browser, url);
      page.setDefaultTimeout(600_000);
      await storeRuns(page, runs);
      await reloadPaused(page);
      await page.getByRole('tab', { name: 'Runs' }).click();
      await page.locator('.run-row', { hasText: 'Lesson 1' }).getByRole('button', { name: 'Compare' }).click();
      await page.getByRole('combobox', { name: 'First run' }).click();
      await time(`page: ${feature}`, async () => {
        await page.getByRole('option', { name: 'Lesson 0' }).click();
        await waitUntilCompared(page);
      });
      return page;
    };
    await (await compare('compare a run of 6 minutes with its branch', [run, branch])).context().close();
    const page = await compare('compare it with and without pre-vote', [run, withPreVote]);
    await time('page: save their picture', async () => {
      const download = page.waitForEvent('download');
      await page.getByRole('button', { name: 'Save picture' }).click();
      await (await download).path();
    });
    await time('page: go to their middle', async () => {
      await page.locator('.compare-track').click();
      await waitUntilCompared(page);
    });
  });
}

async function waitUntilCompared(page: Page): Promise<void> {
  await waitUntilDrawn(page);
  await waitUntilPresent(page.locator('.compare-events'));
  await waitUntilDrawn(page);
}
