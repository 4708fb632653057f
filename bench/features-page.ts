import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright-core';
import type { Inputs, TimeFeature } from './features-inputs.ts';
import { timeRuns } from './features-runs.ts';
import { openPage, reloadPaused, waitUntilDrawn, waitUntilPresent } from './page-probe.ts';
import { withBuiltSite } from './page-site.ts';

/** The lab takes no more, so its larger input is not ten times as large. */
const MAX_LAB_NODES = 11;

/** Times the features of the built page in Chromium, from the input until the page shows its result. */
export function timePage(inputs: Inputs, timeFeature: TimeFeature): Promise<void> {
  const time: TimeFeature = (feature, work) => timeFeature(`page: ${feature}`, work);
  return withBuiltSite(async (browser, url) => {
    const withPage = async (work: (page: Page) => Promise<void>): Promise<void> => {
      const { page } = await openPage(browser, url);
      page.setDefaultTimeout(300_000);
      await page.evaluate(() => whitewater.pause());
      await work(page);
      await page.context().close();
    };
    await withPage((page) => timeRun(page, inputs, time));
    await withPage((page) => timeLargeCluster(page, inputs, time));
    await withPage((page) => timeEpisodes(page, inputs, time));
    await withPage((page) => timeRuns(page, inputs, time));
    for (const [feature, file, resultOf] of files) {
      await withPage((page) =>
        time(`open ${feature}`, async () => {
          await page.getByLabel('Open file', { exact: true }).setInputFiles(join(inputs.folder, file));
          await waitUntilPresent(resultOf(page).filter({ visible: true }));
        }),
      );
    }
    const logs = await readFile(join(inputs.folder, 'logs.txt'), 'utf8');
    await withPage((page) =>
      time('analyze logs of 3 entries', async () => {
        await page.goto(`${url}#logs=${encodeURIComponent(logs)}`);
        await waitUntilPresent(page.locator('.editor-answers[aria-busy="false"]'));
      }),
    );
    await withPage(async (page) => {
      const ended = page.locator('.lab progress.done');
      await time('lab timeouts of 3 nodes', async () => {
        await page.goto(`${url}?lab=timeouts&nodes=${Math.min(3 * inputs.scale, MAX_LAB_NODES)}`);
        await waitUntilPresent(ended);
      });
      await time('measure it again', async () => {
        await page.getByRole('button', { name: 'Measure', exact: true }).click();
        await ended.waitFor({ state: 'detached' });
        await waitUntilPresent(ended);
      });
    });
  });
}

const cardOf = (page: Page): Locator => page.getByRole('region', { name: 'Opened file' });
const saveButtonOf = (page: Page): Locator =>
  page.locator('.export-form:has(.export-formats) [type=submit][aria-disabled=false]');
const diagnosisOf = (page: Page): Locator => page.getByRole('region', { name: 'What happened to this cluster' });

const files: readonly (readonly [feature: string, file: string, resultOf: (page: Page) => Locator])[] = [
  ['the timeline of that run', 'lesson.ndjson', cardOf],
  ['its Raft trace', 'lesson.raft', cardOf],
  ['its ShiViz log', 'lesson.shiviz', cardOf],
  ['a story of 3 steps', 'story.yaml', (page) => page.getByText('Write 0.')],
  ['a log of 10 MB', 'n1.log', diagnosisOf],
  ['it in gzip', 'n1.log.gz', diagnosisOf],
];

async function timeRun(page: Page, { lesson }: Inputs, time: TimeFeature): Promise<void> {
  await time('load a run of a minute, at its end', async () => {
    await page.evaluate((run) => whitewater.load(run, { atMs: run.untilUs / 1_000 }), lesson);
    await page.evaluate(() => whitewater.pause());
    await waitUntilDrawn(page);
  });
  await time('undo its last action', async () => {
    await page.evaluate(() => whitewater.takeBack());
    await waitUntilDrawn(page);
  });
  await time('redo it', async () => {
    await page.evaluate(() => whitewater.redo());
    await waitUntilDrawn(page);
  });
  await time('reload it', async () => {
    await reloadPaused(page);
    await waitUntilDrawn(page);
  });
  for (const tab of await page.getByRole('tab').allInnerTexts()) {
    const name = /\p{L}+/u.exec(tab)?.[0] ?? '';
    await time(`show its tab ${name}`, async () => {
      await page.getByRole('tab', { name }).click();
      await page.getByRole('tabpanel', { name }).waitFor();
      await waitUntilDrawn(page);
    });
  }
  await time('export it as Report HTML', () => exportReport(page));
  await page
    .getByRole('button', { name: /^More CSV/ })
    .first()
    .click();
  const formats = await page.getByRole('radiogroup', { name: 'Format' }).getByRole('radio').all();
  for (const format of formats.slice(1)) {
    await time(`export it as ${await format.textContent()}`, async () => {
      await format.click();
      await waitUntilDrawn(page);
      await waitUntilPresent(saveButtonOf(page));
    });
  }
}

export async function exportReport(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Share and export' }).first().click();
  await page.getByRole('tab', { name: /^Event timeline/ }).click();
  await waitUntilPresent(saveButtonOf(page));
}

async function timeEpisodes(page: Page, { episodes }: Inputs, time: TimeFeature): Promise<void> {
  await time('load a run of 50 episodes, at its end', async () => {
    await page.evaluate((run) => whitewater.load(run, { atMs: run.untilUs / 1_000 }), episodes);
    await page.evaluate(() => whitewater.pause());
    await waitUntilDrawn(page);
  });
  await time('export those episodes as Report HTML', () => exportReport(page));
}

async function timeLargeCluster(page: Page, { scale }: Inputs, time: TimeFeature): Promise<void> {
  await time('start 6 nodes, and play a second', async () => {
    await page.evaluate(async (nodes) => {
      await whitewater.reset({ nodes, seed: 1 });
      await whitewater.pause();
      await whitewater.advanceTo(1_000);
    }, 6 * scale);
    await waitUntilDrawn(page);
  });
  await page.locator('.stage [data-node=n2]').press('Enter');
  await page.locator('.node-toolbar button', { hasText: 'Isolate' }).click();
  await page.locator('.button.heal').waitFor();
  await page.locator('.stage [data-node=n2]').press('Enter');
  await time('reconnect one of them', async () => {
    await page.locator('.node-toolbar button', { hasText: 'Reconnect' }).click();
    await page.locator('.button.heal').waitFor({ state: 'detached' });
    await waitUntilDrawn(page);
  });
}
