import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { runInProcess } from '../run-in-process.ts';

afterEach(() => vi.useRealTimers());

async function startServer(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** The state of n2 in one reply of the leader. */
type Poll = readonly [role: string, isConnected: boolean];

/** Runs `member replace n2` against a leader whose polls take 6 s each. Returns the output. */
async function replaceMember(...polls: readonly Poll[]): Promise<string> {
  vi.useFakeTimers({ toFake: ['performance'] });
  let at = 0;
  const address = await startServer(({ url }, response) => {
    const [role, connected] = polls[at] ?? [];
    const members = [
      { node: 'n1', role: 'voter', address, addresses: [address] },
      { node: 'n2', role, address: '', addresses: [] },
    ];
    if (url !== '/status') return void response.end(JSON.stringify({ term: 1, leader: 'n1', members }));
    at += 1;
    vi.advanceTimersByTime(6_000);
    const log = { commitIndex: 1, lastApplied: 1, firstIndex: 1, lastIndex: 1, keys: 0 };
    response.end(JSON.stringify({ id: 'n1', role: 'leader', term: 1, ...log, peers: [{ id: 'n2', connected }] }));
  });
  return (await runInProcess(['member', 'replace', 'n2', '--url', address])).out;
}

describe('whitewater member replace', () => {
  const connected: Poll = ['joining', true];
  const disconnected: Poll = ['joining', false];

  it('keeps waiting for a node that loses its connection for a moment', async () => {
    expect(await replaceMember(connected, connected, disconnected, ['voter', true])).toBe('n2 is a voter now.\n');
  });

  it('reports the role of a node that has caught up, also without a connection', async () => {
    expect(await replaceMember(disconnected, ['voter', false])).toBe('n2 is a voter now.\n');
  });

  it('stops waiting 10 s after the node was last connected', async () => {
    expect(await replaceMember(connected, disconnected, disconnected)).toMatch(/^n2 does not answer\./);
  });
});

const emptyLog = { commitIndex: 0, lastApplied: 0, firstIndex: 1, lastIndex: 0, keys: 0 };

describe('A change of the members through a follower that lags', () => {
  it.each([
    ['add', []],
    ['replace', [{ node: 'n2', role: 'voter', address: '', addresses: [] }]],
  ])('ends when the leader reports the result: member %s', async (verb, outdated) => {
    const describeMembers = (...others: readonly object[]): string =>
      JSON.stringify({
        term: 1,
        leader: 'n1',
        members: [{ node: 'n1', role: 'voter', address: leader, addresses: [leader] }, ...others],
      });
    const withRole = (role: string): string =>
      describeMembers({ node: 'n2', role, address: '127.0.0.1:1', addresses: ['127.0.0.1:1'] });
    const roles = ['joining', 'voter'];
    const leader: string = await startServer(({ url }, response) => {
      const status = { id: 'n1', role: 'leader', term: 1, ...emptyLog, peers: [{ id: 'n2', connected: true }] };
      response.end(url === '/status' ? JSON.stringify(status) : withRole(roles.shift() ?? ''));
    });
    const follower = await startServer(({ url, method }, response) => {
      if (url === '/processes') response.statusCode = 404;
      response.end(method === 'POST' ? withRole('joining') : describeMembers(...outdated));
    });
    const { code, out } = await runInProcess(['member', verb, 'n2', '--url', follower]);
    expect({ code, out, roles }).toEqual({ code: 0, out: 'n2 is a voter now.\n', roles: [] });
  });
});

describe('whitewater status with several addresses', () => {
  it.each([
    ['a', /^$/],
    ['b', /^These nodes belong to different clusters: n1 \(a\) and n2 \(b\)\./],
  ])('warns only if the nodes belong to different clusters: a and %s', async (other, warning) => {
    const startNode = async (id: string, clusterId: string): Promise<string> => {
      const address: string = await startServer((_request, response) => {
        const members = [{ node: id, role: 'voter', address, addresses: [address] }];
        response.end(
          JSON.stringify({ id, clusterId, role: 'leader', term: 1, leader: id, ...emptyLog, peers: [], members }),
        );
      });
      return address;
    };
    const urls = [await startNode('n1', 'a'), await startNode('n2', other)];
    expect((await runInProcess(['status', '--url', urls.join()])).note).toMatch(warning);
  });
});

describe('whitewater snapshot', () => {
  it('does not start its long wait for a node that answers no other request', async () => {
    const methods: unknown[] = [];
    const address = await startServer(({ method, socket }) => {
      methods.push(method);
      socket.destroy();
    });
    expect(await runInProcess(['snapshot', '--url', address])).toMatchObject({ code: 5 });
    expect(methods).not.toContain('POST');
  });
});

describe('whitewater status', () => {
  it('reports a refused second process of a node, and still counts the healthy one', async () => {
    const duplicate = 'Two processes have run as n2.';
    const log = { term: 1, leader: 'n1', commitIndex: 1, lastApplied: 1, firstIndex: 1, lastIndex: 1, keys: 0 };
    const n2 = await startServer((_request, response) => {
      response.end(JSON.stringify({ id: 'n2', role: 'follower', ...log, peers: [] }));
    });
    const n1: string = await startServer(({ url }, response) => {
      const members = [n1, n2].map((address, at) => ({
        node: `n${at + 1}`,
        role: 'voter',
        address,
        addresses: [address],
      }));
      const status = { id: 'n1', role: 'leader', ...log, peers: [{ id: 'n2', connected: true, duplicate }] };
      response.end(JSON.stringify(url === '/status' ? status : { term: 1, leader: 'n1', members }));
    });
    const { out } = await runInProcess(['status', '--url', n1]);
    expect(out).toMatch(/^n2 +follower/m);
    expect(out).toContain(duplicate);
  });
});
