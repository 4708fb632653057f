import type { Page } from 'playwright-core';
import { afterAll, expect, it } from 'vitest';
import { clusterFormatNames } from '../../../src/play/reports/formats.ts';
import { Room } from '../../adapter/hosted/room.ts';
import { openAndCountBytes } from '../support/fetched-bytes.ts';
import {
  chooseForNode,
  goToPlace,
  openShare,
  runCommand,
  saveExport,
  saveShared,
  writeUntilCommitted,
} from '../support/playground.ts';
import { openCalmPage, waitForStatus } from './calm-page.ts';

const room = new Room();
afterAll(() => room.end());

async function exportEverything(page: Page): Promise<void> {
  const files = new Set<string>();
  for (const format of clusterFormatNames) files.add(await saveExport(page, format));
  expect(files.size).toBe(clusterFormatNames.length);
  for (const [format, mark] of Object.entries({ PNG: 'PNG', SVG: 'data:font/woff2' })) {
    const dialog = await openShare(page, 'Picture');
    await dialog.getByRole('radio', { name: format }).click();
    expect((await saveShared(dialog)).includes(mark)).toBe(true);
  }
  expect((await saveShared(await openShare(page, 'Animation'))).toString('latin1', 0, 6)).toBe('GIF89a');
}

it('a phone that joins fetches at most 1.1 MB, and plays and exports after its server has stopped', async () => {
  await room.host();
  const [, other] = await Promise.all([room.join('lab-07'), room.join('lab-12')]);
  const { page, pageErrors } = await openCalmPage({ path: 'about:blank', viewport: { width: 390, height: 664 } });
  const countBytes = await openAndCountBytes(page, room.invitation);
  const failed: string[] = [];
  page.on('requestfailed', (request) => void failed.push(request.url()));
  // Only the host admits a node. So it still runs for the join, whose worker must be in the cache by then.
  const preloaded = await page.evaluate(() => performance.getEntriesByType('resource').map(({ name }) => name));
  expect(preloaded.join()).toContain('member-worker');
  await page.getByRole('button', { name: 'Join as a node' }).click();
  await page.getByRole('tab', { name: 'My node' }).waitFor();
  await expect.poll(() => room.commands.get('lectern')?.out).toContain('"learner"');
  expect(countBytes()).toBeGreaterThan(200_000);
  expect(countBytes()).toBeLessThanOrEqual(1_100_000);

  await room.stop('lectern');
  await page.setViewportSize({ width: 1366, height: 768 });
  await writeUntilCommitted(page, 'hostless');
  await chooseForNode(page, other, 'Kill');
  await waitForStatus(page, 'it is down', ({ nodes }) =>
    nodes.some(({ id, status }) => id === other && status === 'down'),
  );
  await page.evaluate(() => whitewater.pause());
  await runCommand(page, 'runs');
  for (const name of ['Checks', 'Runs', 'Timeline']) await page.getByRole('tab', { name }).click();
  await exportEverything(page);
  expect(failed.filter((address) => address.includes('/assets/'))).toEqual([]);

  await goToPlace(page, 'Lab');
  await page.getByText('The lab could not be loaded from the machine that served this page.').waitFor();
  expect(pageErrors).toEqual([]);
});
