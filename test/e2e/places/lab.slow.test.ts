import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { getRun, getStatus, openMap, openPausedPlayground } from '../support/playground.ts';
import { settle } from '../support/screen-checks.ts';

it('plots how long there is no leader after a crash, and opens a run that shows one', async () => {
  const { page, consoleErrors, pageErrors } = await openPausedPlayground({
    path: '?lab=timeouts&nodes=3&latency=0.5&sync=0.2&timeout=100-200',
    viewport: { width: 1440, height: 900 },
  });
  const results = page.getByRole('region', { name: 'Results' });
  const row = results.getByRole('row', { name: /^100–200 ms/ });
  await expect.poll(async () => Number(await row.getByRole('cell').first().textContent())).toBeGreaterThan(10);
  expect(await results.getByRole('img').locator('path.lab-line').count()).toBe(5);
  expect(await results.locator('.lab-answer').textContent()).toMatch(/n 3 idle nodes, the median time/);
  await row.getByRole('button', { name: 'Watch a typical run' }).click();
  await expect.poll(async () => (await getRun(page)).config.electionTimeoutMs).toEqual({ min: 100, max: 200 });
  expect(new URL(page.url())).toMatchObject({ search: '', hash: '' });
  await page.getByRole('region', { name: 'Cluster', exact: true }).waitFor();
  await page.goBack();
  await row.waitFor();
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

it('does not measure an own timeout that is half filled or reversed', async () => {
  const { page } = await openPausedPlayground({ path: '?lab=timeouts&nodes=3' });
  await page.getByLabel('Own timeout, least (ms)').fill('800');
  await page.getByRole('button', { name: 'Measure', exact: true }).click();
  await page.getByRole('alert').getByText('An own timeout needs both its least and its most time.').waitFor();
  await page.getByLabel('Own timeout, most (ms)').fill('400');
  await page.getByRole('button', { name: 'Measure', exact: true }).click();
  await page.getByRole('alert').getByText('800 ms, is longer than its most time, 400 ms.').waitFor();
  await page.getByText('These results are for the earlier settings.').waitFor();
  expect(page.url()).not.toContain('timeout=');
});

it('measures the settings of the cluster when it is opened from its timeouts', async () => {
  const { page } = await openPausedPlayground({ viewport: { width: 1366, height: 640 } });
  const timing = { electionTimeoutMs: { min: 1_000, max: 2_000 }, heartbeatMs: 100 };
  await page.evaluate((all) => whitewater.act({ type: 'set-timing', nodes: undefined, ...all }), timing);
  await page.getByRole('button', { name: 'Search' }).click();
  await page.getByRole('option', { name: /^Timeouts/ }).click();
  await page.getByRole('button', { name: 'Measure many crashes in the lab…' }).click();
  const lab = page.locator('.lab');
  await lab.getByText('1000–2000 ms').first().waitFor();
  expect(await lab.getByLabel('Latency, one way (ms)').inputValue()).toBe('18');
  expect(new URL(page.url()).searchParams.get('heartbeat')).toBe('100');
  expect(await lab.getByLabel('Own heartbeat (ms)').inputValue()).toBe('100');
  // Also in this low window, the button is visible.
  const button = await lab.getByRole('button', { name: /^(Stop|Measure)$/ }).boundingBox();
  expect((button?.y ?? 640) + (button?.height ?? 0)).toBeLessThan(620);
  await page.goBack();
  await page.getByRole('region', { name: 'Cluster', exact: true }).waitFor();
  expect(new URL(page.url()).search).toBe('');
});

it('takes regions and a lease from the address, and keeps them for the tables of regions', async () => {
  const { page, pageErrors } = await openPausedPlayground({
    path: '?lab=timeouts&regions=continent&lease=900&sync=slow',
  });
  await page.getByText('The address has no valid value for sync').waitFor();
  await page
    .getByRole('region', { name: 'Needless elections' })
    .getByText(/seen in/)
    .first()
    .waitFor();
  await page.locator('.lab > .segmented').getByText('Regions').click();
  await page
    .getByRole('region', { name: 'Results' })
    .getByRole('row', { name: /Madrid/ })
    .first()
    .waitFor();
  const fields = Object.fromEntries(new URL(page.url()).searchParams);
  expect(fields).toMatchObject({ lab: 'regions', regions: 'continent', lease: '900' });
  expect(pageErrors).toEqual([]);
});

it('moves the focus from Stop to Measure, and dims the results while the form has other settings', async () => {
  const { page, consoleErrors, pageErrors } = await openPausedPlayground({
    path: '?lab=size&nodes=5&latency=0.5&sync=0.2',
    viewport: { width: 1440, height: 900 },
  });
  await page.getByRole('button', { name: 'Stop', exact: true }).focus();
  for (const next of ['Measure', 'Measuring']) {
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: next, exact: true }).waitFor();
    expect(await page.evaluate(() => document.activeElement?.textContent)).toBe(next);
  }
  const note = page.getByText('These results are for the earlier settings.');
  await page.getByLabel('Disk sync (ms)').fill('5');
  expect(await page.locator('.lab-form [name=nodes]').count()).toBe(0);
  await note.waitFor();
  expect(await page.locator('[inert] [aria-label=Results]').count()).toBe(1);
  await page.getByRole('button', { name: 'Measure', exact: true }).click();
  await note.waitFor({ state: 'detached' });
  expect(await page.locator('[inert] [aria-label=Results]').count()).toBe(0);
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

it('shares a link to the measurement and its data, and stays in the lab', async () => {
  const { page } = await openPausedPlayground({ path: '?from=mail&lab=pre-vote&nodes=3&latency=2&sync=1' });
  await page.getByRole('region', { name: 'Results' }).waitFor();
  await page.getByRole('button', { name: 'Share and export' }).click();
  const dialog = page.getByRole('dialog', { name: 'Share this measurement' });
  const link = new URL(await dialog.getByLabel('Link to this measurement').inputValue());
  expect(link.search + link.hash).toBe('?lab=pre-vote&nodes=3&latency=2&sync=1#/lab');
  const saved = page.waitForEvent('download');
  await dialog.getByRole('button', { name: 'Save CSV' }).click();
  expect(await readFile(await (await saved).path(), 'utf8')).toMatch(/^series,crashes.*\r\nwithout pre-vote,/);
  expect(new URL(page.url()).hash).toBe('#/lab');
});

it('takes the regions of the map, and starts its own there', async () => {
  const { page, pageErrors } = await openPausedPlayground({ viewport: { width: 1366, height: 650 } });
  await openMap(page);
  await page.getByRole('button', { name: 'Five nodes in three regions' }).click();
  await page.getByRole('tabpanel', { name: 'Latency' }).waitFor();
  await page.getByRole('link', { name: 'Lab' }).click();
  await page.getByText('As on the map in Play.').waitFor();
  expect(new URL(page.url()).searchParams.get('regions')).toBe('five');
  await page.getByRole('combobox', { name: 'Region of n5' }).click();
  await page.getByRole('option', { name: 'Madrid' }).click();
  await page.getByRole('button', { name: 'Start this cluster on the map' }).click();
  await expect.poll(async () => (await getStatus(page)).regions?.nodes['n5']).toBe('Madrid');
  await page.getByRole('link', { name: 'Lab' }).click();
  await page
    .locator('.lab')
    .getByRole('row', { name: /^Madrid/ })
    .first()
    .waitFor();
  expect(pageErrors).toEqual([]);
});

it('starts the cluster of the form beside my own, twice in a row', async () => {
  const { page, pageErrors } = await openPausedPlayground({ viewport: { width: 1366, height: 650 } });
  await page.evaluate(() => whitewater.act({ type: 'kill', node: 'n2' }));
  const own = await getRun(page);
  for (const syncMs of [100, 50]) {
    await page.getByRole('link', { name: 'Lab' }).click();
    await page.locator('.lab > .segmented').getByText('Regions').click();
    await page.getByLabel('Disk sync (ms)').fill(String(syncMs));
    await page.getByLabel('Own timeout, least (ms)').fill('3000');
    await page.getByLabel('Own timeout, most (ms)').fill('6000');
    await page.getByRole('button', { name: 'Start this cluster on the map' }).click();
    await expect
      .poll(async () => (await getRun(page)).config)
      .toMatchObject({ disk: { meanMs: syncMs }, electionTimeoutMs: { min: 3_000, max: 6_000 } });
    await page.getByRole('tabpanel', { name: 'Latency' }).waitFor();
  }
  await page.getByRole('button', { name: 'Back to my cluster' }).first().click();
  await expect.poll(async () => (await getRun(page)).actions).toEqual(own.actions);
  expect(pageErrors).toEqual([]);
});

it('keeps measured and typed settings over a reload in the lab and in Play', async () => {
  const { page } = await openPausedPlayground({ path: '?lab=regions&regions=continent&sync=9#/lab' });
  const expectKept = async (): Promise<void> => {
    await page.getByText('These results are for the earlier settings.').waitFor();
    expect(await page.getByLabel('Disk sync (ms)').inputValue()).toBe('9');
    expect(await page.getByLabel('Own timeout, least (ms)').inputValue()).toBe('800.5');
    expect(new URL(page.url()).searchParams.get('regions')).toBe('continent');
  };
  await page.getByLabel('Own timeout, least (ms)').pressSequentially('800.5');
  await page.reload();
  await expectKept();
  await page.getByRole('link', { name: 'Play', exact: true }).click();
  await page.reload();
  await page.getByRole('link', { name: 'Lab' }).click();
  await expectKept();
});

it('keeps entered values over a look at Regions, and over Back and Forward', async () => {
  const { page } = await openPausedPlayground({ path: '?lab=timeouts&nodes=7#/lab' });
  const findField = (name: string) => page.getByRole('spinbutton', { name });
  const expectValue = (name: string, value: string) => expect.poll(() => findField(name).inputValue()).toBe(value);
  for (const name of ['Play', 'Lab']) await page.getByRole('link', { name, exact: true }).click();
  for (const name of ['Nodes', 'Disk sync']) await findField(name).fill('3');
  await page.getByRole('button', { name: 'Measure', exact: true }).click();
  for (const name of ['Regions', 'Election timeout']) {
    await page.getByRole('radio', { name }).click();
    await page.getByRole('radio', { name, checked: true }).waitFor();
  }
  await expectValue('Disk sync', '3');
  await findField('Own heartbeat').fill('33');
  for (const [go, nodes] of [
    ['goBack', '7'],
    ['goForward', '3'],
  ] as const) {
    await page[go]();
    await page.locator('.lab').waitFor({ state: 'detached' });
    await page[go]();
    await expectValue('Nodes', nodes);
  }
  await expectValue('Own heartbeat', '33');
});

it('shows the first plot with its axis on a phone, a tablet and a laptop', async () => {
  const phone = { width: 390, height: 664 };
  const { page } = await openPausedPlayground({ path: '#/lab', viewport: phone });
  const title = page.getByText('virtual ms from the crash to the next leader');
  for (const { width, height } of [phone, { width: 820, height: 1100 }, { width: 1366, height: 650 }]) {
    await page.setViewportSize({ width, height });
    await settle(page);
    await expect.poll(() => title.evaluate((text) => text.getBoundingClientRect().bottom)).toBeLessThan(height);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(width);
  }
});
