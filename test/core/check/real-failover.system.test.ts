import { expect, it, onTestFinished } from 'vitest';
import { startCluster } from '../../cli/run-whitewater.ts';
import { attachTo } from '../../inspect/etcd/attach-to.ts';
import { eventuallyStatus } from '../../support/eventually.ts';
import { expectSameVerdictAfterFailover } from '../../support/real-failover.ts';

it('the exports of real processes after a failover get the verdict of the live page', async () => {
  const { command, urls, token, authorized } = await startCluster(3, ['--election-timeout=500-1000', '--faults']);
  onTestFinished(async () => void (await command.end()));
  const [url = ''] = urls;
  const page = await attachTo(url.replace('http', 'ws'), token);
  onTestFinished(() => page.dispose());
  await eventuallyStatus(page, 'the page has all nodes', ({ nodes }) => nodes.length === 3);
  await expectSameVerdictAfterFailover(page, async (key, value) => {
    const { ok } = await fetch(`${url}/kv/${key}`, { method: 'PUT', body: value, headers: authorized });
    expect(ok).toBe(true);
  });
});
