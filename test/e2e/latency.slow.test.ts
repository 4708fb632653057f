import { expect, it } from 'vitest';
import { configForRegions } from '../../src/timeline/run/region-presets.ts';
import { openPlayground, playUntil, stopClock } from './playground.ts';

it('recommends a leader for a cluster with regions, moves it there, and follows the clients', async () => {
  const { page, consoleErrors, pageErrors } = await openPlayground({ viewport: { width: 1440, height: 900 } });
  const tab = page.getByRole('tab', { name: 'Latency' });
  await page.getByRole('tab', { name: 'Events' }).waitFor();
  expect(await tab.count()).toBe(0);
  await stopClock(page);
  const europe = configForRegions({ nodes: { n1: 'Frankfurt', n2: 'London', n3: 'Madrid' }, clients: 'London' });
  await page.evaluate((config) => whitewater.reset({ seed: 1, config }), europe);
  await stopClock(page);
  const { leader } = await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
  await tab.click();
  await page.getByText('The leader is best in London').waitFor();
  const outage = page.getByRole('table', { name: 'Time without writes' }).getByRole('row', { name: /^Madrid/ });
  expect(await outage.textContent()).toMatch(/at worst.*writes go on/);

  const [node, city] = leader === 'n3' ? (['n1', 'Frankfurt'] as const) : (['n3', 'Madrid'] as const);
  await page.evaluate((region) => whitewater.act({ type: 'move', actor: 'clients', region }), city);
  await page.getByText(`The leader is best in ${city}`).waitFor();
  await page.getByRole('button', { name: 'Move the leader there' }).click();
  await playUntil(page, (now) => now.leader === node, `${node} leads`);
  await page.getByRole('button', { name: 'The leader is there' }).waitFor();
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

it('opens with a preset of the map, and says when a fault makes its figures untrue', async () => {
  const { page } = await openPlayground({ viewport: { width: 1440, height: 900 } });
  await page.getByRole('radio', { name: 'Map' }).click();
  await page.getByRole('button', { name: 'your own round trips' }).click();
  await page.getByRole('dialog', { name: 'New cluster' }).getByRole('button', { name: 'Cancel' }).click();
  await page.getByRole('button', { name: 'Three continents' }).click();
  await page.getByRole('tabpanel', { name: 'Latency' }).waitFor();
  await stopClock(page);
  const caveat = page.getByText('These figures hold once');
  expect(await caveat.count()).toBe(0);
  await page.evaluate(() => whitewater.failRegion('Washington'));
  await caveat.waitFor();
  await page.evaluate(() => whitewater.reviveRegion('Washington'));
  await caveat.waitFor({ state: 'detached' });
});
