import { describe, expect, it } from 'vitest';
import { findEtcd } from '../../../scripts/programs/etcd.ts';
import { describeLeaderChange } from '../../../src/core/timeline/describe/describe.ts';
import { startCluster } from '../../cli/run-whitewater.ts';
import { getEvents, runCommand, waitForScripting, waitForAllParts } from '../support/playground.ts';
import { openCalmPage, waitForStatus } from './calm-page.ts';

const etcd = findEtcd();

describe('A cluster of etcd', () => {
  it('shows the next leader and the time without writes when its leader is killed on the page', async ({ skip }) => {
    if (etcd === undefined) return skip('There is no etcd: install it, or Debian’s package etcd-server.');
    const { command, pages, leader: first } = await startCluster(3, ['--engine=etcd', `--etcd=${etcd}`]);
    try {
      const { page, pageErrors } = await openCalmPage({ path: pages[0] ?? '' });
      await page.getByText('Real cluster at 127.0.0.1').waitFor();
      await waitForStatus(page, 'all nodes follow the leader', ({ nodes }) =>
        nodes.every(({ leader }) => leader === first),
      );
      await runCommand(page, 'x=5');
      await waitForStatus(page, 'all nodes store x', ({ nodes }) => nodes.every(({ store }) => store['x'] === '5'));
      await waitForAllParts(page);
      await page.locator(`.stage [data-node=${first}] circle`).first().click({ force: true });
      await page
        .getByRole('toolbar', { name: `Actions on ${first}` })
        .getByRole('button', { name: 'Kill' })
        .click();
      const { leaderChanges, nodes } = await waitForStatus(
        page,
        'another node leads and commits',
        ({ leader, leaderChanges: changes }) =>
          leader !== undefined && leader !== first && changes.at(-1)?.committedUs !== undefined,
      );
      expect(nodes.find(({ id }) => id === first)?.status).toBe('down');
      const change = leaderChanges.at(-1);
      if (change === undefined) throw new Error('The page shows no change of leader.');
      // etcd starts no election before its election timeout of a second.
      expect((change.committedUs ?? 0) - change.lostUs).toBeGreaterThan(500_000);
      await page.locator('.caption').getByText('The change of leader stopped all writes for').waitFor();
      await page.getByRole('tab', { name: 'Timeline' }).click();
      await page.getByRole('button', { name: 'All events' }).click();
      await page.getByText(describeLeaderChange(change)).first().waitFor();
      await runCommand(page, 'x=6');
      await page.evaluate((id) => whitewater.revive(id), first);
      await waitForStatus(page, 'the old leader has caught up', ({ nodes: all }) =>
        all.every(({ status, store }) => status === 'up' && store['x'] === '6'),
      );
      for (let reloads = 0; reloads < 3; reloads += 1) {
        await page.reload();
        await waitForScripting(page);
        await expect
          .poll(async () => JSON.stringify(await getEvents(page)))
          .toMatch(/request-submitted[^}]*"value":"5"/);
      }
      expect(pageErrors).toEqual([]);
    } finally {
      await command.end();
    }
  });
});
