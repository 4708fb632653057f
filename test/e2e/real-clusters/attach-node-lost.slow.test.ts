import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type RunningCommand, startCluster } from '../../cli/run-whitewater.ts';
import { goToPlace, waitForAllParts } from '../support/playground.ts';
import { openCalmPage, waitForStatus } from './calm-page.ts';

let command: RunningCommand;
let pages: readonly string[];

beforeAll(async () => {
  ({ command, pages } = await startCluster(3, ['--faults']));
});
afterAll(() => command.end());

describe('A page that a node of a real cluster serves', () => {
  it('keeps all its features after that node is killed, and can detach', async () => {
    const { page, pageErrors } = await openCalmPage({ path: pages[0] ?? '', viewport: { width: 390, height: 844 } });
    await page.getByRole('region', { name: 'Real cluster' }).waitFor();
    await waitForStatus(
      page,
      'all nodes follow one leader',
      ({ leader, nodes }) => leader !== undefined && nodes.every((node) => node.leader === leader),
    );
    await waitForAllParts(page);
    await page.evaluate(() => whitewater.kill('n1'));
    await waitForStatus(page, 'n1 is down', ({ nodes }) =>
      nodes.some(({ id, status: is }) => id === 'n1' && is === 'down'),
    );
    await page.getByRole('button', { name: 'Time tools' }).click();
    await page.getByRole('button', { name: 'Changes', exact: true }).click();
    await page.getByRole('tabpanel', { name: 'Changes' }).locator('.panel').first().waitFor();
    await page.getByRole('button', { name: 'More panels' }).click();
    await page.getByRole('menuitem', { name: 'Checks' }).click();
    for (const name of ['Checks', 'Timeline', 'Node']) {
      await page.getByRole('tab', { name }).click();
      await page.getByRole('tabpanel', { name }).locator('.panel, .episode').first().waitFor();
    }
    for (const [item, name] of Object.entries({
      'Fuzz for bugs…': 'Fuzz for bugs',
      'Share and export…': 'Share and export',
    })) {
      await page.getByRole('button', { name: 'Search', exact: true }).click();
      await page.getByRole('combobox', { name: /^Find an action/ }).fill(item);
      await page.keyboard.press('Enter');
      await page.getByRole('dialog', { name }).waitFor();
      await page.keyboard.press('Escape');
      await page.getByRole('dialog', { name }).waitFor({ state: 'hidden' });
    }
    for (const [place, name] of Object.entries({ Learn: 'Challenges', Inspect: 'Attach to a real cluster' })) {
      await goToPlace(page, place);
      await page.getByRole('region', { name }).waitFor();
    }
    await goToPlace(page, 'Play');
    await page.getByRole('banner').getByRole('button', { name: 'More' }).click();
    await page.getByRole('menuitem', { name: 'New cluster…' }).click();
    await page.getByText('A real cluster cannot be reset').waitFor();
    await waitForStatus(page, 'another node leads', ({ leader }) => leader !== undefined && leader !== 'n1');
    await page.getByRole('button', { name: 'Details' }).click();
    await page.getByRole('button', { name: 'Join as a learner' }).click();
    await waitForStatus(page, 'the page is a member', ({ clock: { real } }) => real?.member !== undefined);
    await page.getByRole('button', { name: 'Leave the cluster' }).click();
    await page.getByRole('button', { name: 'Join as a learner' }).waitFor();
    await page.keyboard.press('Escape');
    await page.evaluate(() => whitewater.revive('n1'));
    await page.getByRole('button', { name: 'Detach' }).click();
    await waitForStatus(
      page,
      'the own cluster of the page has a leader',
      ({ clock, leader }) => clock.real === undefined && leader !== undefined,
    );
    expect(await page.locator('.load-failure').count()).toBe(0);
    expect(pageErrors).toEqual([]);
  });
});
