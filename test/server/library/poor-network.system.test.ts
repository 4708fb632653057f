import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { KnownMembers } from '../../../src/server/library/known-members.ts';
import { RaftClient } from '../../../src/server/library/raft-client.ts';
import { eventually } from '../../support/eventually.ts';
import { openSlowLink } from '../../support/slow-link.ts';
import { startServer, startServers } from '../api/running-server.ts';
import { Relay } from './relay.ts';

const token = 'the-token-of-this-test';

async function connect(endpoints: string): Promise<RaftClient> {
  const client = await RaftClient.connect({ endpoints, token, client: { deadlineMs: 40_000 } });
  onTestFinished(() => client.close());
  return client;
}

describe('RaftClient on a poor network', { timeout: 120_000 }, () => {
  it.each([
    { count: 32, length: 10_000, bitsPerSecond: 800_000 },
    { count: 1, length: 60_000, bitsPerSecond: 256_000 },
  ])('sends $count appends of $length bytes once through a slow link', async ({ count, length, bitsPerSecond }) => {
    const node = await startServer(`token: ${token}\n`);
    onTestFinished(node.close);
    const link = await openSlowLink(node.port, bitsPerSecond);
    onTestFinished(link.close);
    const client = await connect(link.address);
    const keys = Array.from({ length: count }, (_, at) => `k${at}`);
    await Promise.all(keys.map((key) => client.append(key, 'v'.repeat(length))));
    expect(await client.get('absent')).toBeUndefined();
    for (const key of keys) expect(node.server.node.store.get(key)?.length).toBe(length);
    expect(link.sentBytes()).toBeGreaterThan(count * length);
    // A busy machine can delay a reply for a whole attempt.
    expect(link.sentBytes()).toBeLessThan(1.2 * count * length + 60_000);
  });

  it('leaves a node that is cut off behind a load balancer', async () => {
    // The client cannot reach the own addresses of the nodes.
    const urls = vi.spyOn(KnownMembers.prototype, 'urls', 'get').mockReturnValue([]);
    onTestFinished(() => urls.mockRestore());
    const nodes = await startServers(3, `token: ${token}\nfaults: true\n`);
    for (const { close } of nodes) onTestFinished(close);
    const leader = await eventually('a leader', () => nodes.find(({ server }) => server.node.core.role === 'leader'));
    const balancer = new Relay(leader.port);
    await balancer.listen();
    onTestFinished(() => balancer.close());
    const client = await connect(balancer.address);
    await client.append('k', 'a');
    const isolated = leader.server.node;
    for (const { server, port } of nodes.filter((node) => node !== leader)) {
      isolated.faults?.cut(server.node.id);
      server.node.faults?.cut(isolated.id);
      balancer.target = port;
    }
    await Promise.all(['b', 'c', 'd'].map((letter) => client.append('k', letter)));
    expect((await client.get('k'))?.split('').sort()).toEqual(['a', 'b', 'c', 'd']);
    expect(isolated.store.get('k') ?? 'a').toBe('a');
  });
});
