import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { newClusterConfig, RUN_VERSION, type Run } from '../src/core/run/run.ts';
import type { Inputs, TimeFeature } from './features-inputs.ts';
import { exportReport } from './features-page.ts';
import { openPage, waitUntilDrawn } from './page-probe.ts';
import { withBuiltSite } from './page-site.ts';

const STALL_EVERY_US = 10_000_000;

/** Times a run under load whose writes stall again and again, through the command and the page. */
export async function timeStalls({ scale, folder, whitewater: command }: Inputs, time: TimeFeature): Promise<void> {
  const count = 6 * scale;
  const run = drawStalls(count);
  await writeFile(join(folder, 'stalls.json'), JSON.stringify(run));
  await time('command: check a minute under load, with 6 stalls', () => command(['check', 'stalls.json']));
  await time('command: export those stalls as html', async () => {
    assert((await command(['export', 'stalls.json', '--format=html'])).includes('writes stalled'));
  });
  await withBuiltSite(async (browser, url) => {
    const { page } = await openPage(browser, url);
    page.setDefaultTimeout(300_000);
    await time('page: load those stalls, at their end', async () => {
      await page.evaluate((stalled) => whitewater.load(stalled, { atMs: stalled.untilUs / 1_000 }), run);
      await page.evaluate(() => whitewater.pause());
      await waitUntilDrawn(page);
    });
    await time('page: list them in status()', async () => {
      assert.equal(await page.evaluate(async () => (await whitewater.status()).stalls.length), count);
    });
    await time('page: show them in Timeline', async () => {
      await page.getByRole('tab', { name: 'Timeline' }).click();
      await page.getByRole('tabpanel', { name: 'Timeline' }).waitFor();
      await waitUntilDrawn(page);
    });
    await time('page: export them as Report HTML', () => exportReport(page));
  });
}

/** Two clients send ten requests a second in all. Every ten seconds all disks are slow for two. */
function drawStalls(count: number): Run {
  const setDisks = (atUs: number, ms: number): Run['actions'][number] => ({
    atUs,
    action: { type: 'set-disk', nodes: undefined, latency: { meanMs: ms, spreadMs: 0 } },
  });
  const faults = Array.from({ length: count }, (_, turn) => [
    setDisks(turn * STALL_EVERY_US + 3_000_000, 2_000),
    setDisks(turn * STALL_EVERY_US + 5_000_000, 1),
  ]);
  const load = { clients: 2, intervalMs: 200, readShare: 0.25 };
  return {
    format: 'whitewater-run',
    version: RUN_VERSION,
    seed: 2_027,
    config: { ...newClusterConfig, nodes: 5 },
    actions: [{ atUs: 1_000_000, action: { type: 'set-load', load } }, ...faults.flat()],
    untilUs: count * STALL_EVERY_US,
  };
}
