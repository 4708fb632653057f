import { expect } from 'vitest';
import type { ClusterControl } from '../../src/play/control/cluster-control.ts';
import type { ClusterStatus } from '../../src/play/control/status-types.ts';
import { eventually, eventuallyStatus } from './eventually.ts';
import { noViolations, shownOf, verdictInPage, verdictsOnExports } from './reopened.ts';

/** Kills and revives the leader of a real cluster, and opens each export of the page again. `writeElsewhere` is another client. */
export async function expectSameVerdictAfterFailover(
  page: ClusterControl,
  writeElsewhere: (key: string, value: string) => Promise<unknown>,
): Promise<void> {
  const write = (value: string): Promise<unknown> =>
    eventually(`x=${value}`, async () => ((await page.set('x', value)).type === 'committed' ? true : undefined));
  const allHave =
    (value: string) =>
    ({ nodes, leader }: ClusterStatus): boolean =>
      leader !== undefined && nodes.every(({ status, store }) => status === 'up' && store['x'] === value);
  await write('1');
  const { leader = '' } = await eventuallyStatus(page, 'all nodes have x=1', allHave('1'));
  await page.kill(leader);
  await eventuallyStatus(page, 'another node leads', (now) => now.leader !== undefined && now.leader !== leader);
  await write('2');
  await page.revive(leader);
  const { clock } = await eventuallyStatus(page, 'all nodes have x=2', allHave('2'));

  expect(verdictInPage(shownOf(page))).toBe('none');
  expect(await verdictsOnExports(shownOf(page))).toEqual(noViolations);
  expect(await verdictsOnExports(shownOf(page), { fromUs: Math.round(clock.nowUs / 2) })).toEqual(noViolations);

  // The page reads a value that none of its requests wrote.
  await writeElsewhere('x', '3');
  await eventually('the page reads x', async () => ((await page.get('x')).type === 'committed' ? true : undefined));
  await eventually('the timeline has the answer to the read', () => {
    const last = shownOf(page).timeline.view.requests.last();
    return last?.operation.type === 'get' && last.outcome?.type === 'committed' ? true : undefined;
  });
  expect(await verdictsOnExports(shownOf(page))).toEqual({ ...noViolations, jepsen: 'unknown', knossos: 'unknown' });
}
