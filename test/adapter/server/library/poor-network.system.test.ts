import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { readClientOptions } from '../../../../src/adapter/server/library/client-options.ts';
import { ClusterConnections } from '../../../../src/adapter/server/library/cluster-connections.ts';
import { KnownMembers } from '../../../../src/adapter/server/library/known-members.ts';
import { RaftClient } from '../../../../src/adapter/server/library/raft-client.ts';
import { eventually } from '../../../support/eventually.ts';
import { openSlowLink } from '../../../support/slow-link.ts';
import { startServer, startServers } from '../api/running-server.ts';
import { Relay } from './relay.ts';

const token = 'the-token-of-this-test';

async function connect(endpoints: string): Promise<RaftClient> {
  const client = await RaftClient.connect({ endpoints, token, client: { deadlineMs: 40_000 } });
  onTestFinished(() => client.close());
  return client;
}

async function startBehindBalancer() {
  // The client cannot reach the own addresses of the nodes.
  const urls = vi.spyOn(KnownMembers.prototype, 'urls', 'get').mockReturnValue([]);
  onTestFinished(() => urls.mockRestore());
  const nodes = await startServers(3, `token: ${token}\nfaults: true\n`);
  for (const { close } of nodes) onTestFinished(close);
  const leader = await eventually('a leader', () => nodes.find(({ server }) => server.node.core.role === 'leader'));
  const balancer = new Relay(leader.port);
  await balancer.listen();
  onTestFinished(() => balancer.close());
  const follower = await eventually('a follower', () => nodes.find((node) => node !== leader));
  return { nodes, leader, follower, balancer };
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

  it('replaces a connection on which only pings are answered', async () => {
    const { server, port, close } = await startServer(`token: ${token}\n`);
    onTestFinished(close);
    const client = await connect(`127.0.0.1:${port}`);
    const request = server.node.request.bind(server.node);
    let first: string | undefined;
    vi.spyOn(server.node, 'request').mockImplementation((message, onReply, requester, ...rest) => {
      first ??= requester;
      return request(message, requester === first ? () => undefined : onReply, requester, ...rest);
    });
    await client.append('k', 'a');
    expect(await client.get('k')).toBe('a');
  });

  it('takes a slow reply from the connection that it has left', async () => {
    const { leader, follower, balancer } = await startBehindBalancer();
    const client = await connect(balancer.address);
    await client.append('k', 'a');
    balancer.target = follower.port;
    const hasSwitched = new Promise<void>((resolve) => {
      vi.spyOn(follower.server.node, 'request').mockImplementation(() => {
        resolve();
        return () => undefined;
      });
    });
    const { node } = leader.server;
    const request = node.request.bind(node);
    vi.spyOn(node, 'request').mockImplementation((message, onReply, ...rest) =>
      request(message, (...reply) => void hasSwitched.then(() => onReply(...reply)), ...rest),
    );
    await client.append('k', 'b');
    expect(node.store.get('k')).toBe('ab');
  });

  it('names the node of the socket, if the status came from another', async () => {
    const { follower, balancer } = await startBehindBalancer();
    const learn = vi.spyOn(KnownMembers.prototype, 'learn').mockImplementation(function (
      this: KnownMembers,
      url,
      status,
    ) {
      learn.mockRestore();
      balancer.target = follower.port;
      this.learn(url, status);
    });
    const options = { endpoints: balancer.address, token, client: { deadlineMs: 40_000 } };
    const connections = new ClusterConnections(await readClientOptions(options));
    onTestFinished(() => connections.close());
    await connections.open();
    expect(connections.nodes).toEqual([follower.server.node.id]);
  });

  it('leaves a node that is cut off behind a load balancer', async () => {
    const { nodes, leader, balancer } = await startBehindBalancer();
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
