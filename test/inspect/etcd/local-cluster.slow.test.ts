import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { findEtcd } from '../../../scripts/programs/etcd.ts';
import { EtcdClient } from '../../../src/inspect/etcd/etcd-client.ts';
import { EtcdLogin } from '../../../src/inspect/etcd/etcd-login.ts';
import { LocalEtcdCluster } from '../../../src/inspect/etcd/local-cluster.ts';
import { Supervisor } from '../../../src/adapter/supervisor/supervisor.ts';
import { WatchedEtcdCluster } from '../../../src/inspect/etcd/watched-cluster.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { ClusterError } from '../../../src/play/control/cluster-error.ts';
import type { ClusterStatus } from '../../../src/play/control/status-types.ts';
import type { RemoteCluster } from '../../../src/play/control/remote/remote-cluster.ts';
import { exportTimeline, clusterFormatNames } from '../../../src/play/reports/formats.ts';
import type { Timeline } from '../../../src/core/timeline/timeline.ts';
import { eventually, eventuallyStatus } from '../../support/eventually.ts';
import { expectSameVerdictAfterFailover } from '../../support/real-failover.ts';
import { runWhitewater } from '../../cli/run-whitewater.ts';
import { attachTo } from './attach-to.ts';
import { retryWhileEarly } from '../../../src/inspect/etcd/member-actions.ts';
import { isPosix, quoteForSh } from '../../support/platform.ts';

const etcd = findEtcd();

const encode = (text: string): string => Buffer.from(text).toString('base64');
const followsOneLeader = ({ leader, nodes }: ClusterStatus): boolean =>
  leader !== undefined && nodes.every((node) => node.leader === leader);

describe('A cluster of etcd on this machine', () => {
  let folder: string;
  let cluster: LocalEtcdCluster;
  let page: RemoteCluster;
  let pagePort: number;
  let leader: string;

  beforeEach(async ({ skip, task }) => {
    if (etcd === undefined) return skip('There is no etcd: install it, or Debian’s package etcd-server.');
    folder = await mkdtemp(join(tmpdir(), 'whitewater-etcd-test-'));
    const port = await reservePorts(4);
    pagePort = port;
    const eager = join(folder, 'etcd-with-snapshots');
    await writeFile(eager, `#!/bin/sh\nexec ${quoteForSh(etcd)} --snapshot-count=100 "$@"\n`, { mode: 0o755 });
    cluster = await LocalEtcdCluster.start({
      etcd: task.name.includes('snapshot') ? eager : etcd,
      supervise: (options) => new Supervisor(options),
      folder,
      nodes: 3,
      port,
      defaultPort: port,
      // Long enough that no other member leads because the machine is busy.
      electionTimeoutMs: 3_000,
      heartbeatMs: 100,
      token: undefined,
      onEnded: () => undefined,
    });
    page = await attachTo(`ws://127.0.0.1:${port}`, cluster.token);
    ({ leader = '' } = await eventuallyStatus(page, 'all nodes follow one leader', followsOneLeader));
  });

  afterEach(async () => {
    if (etcd === undefined) return;
    await page.dispose();
    await cluster.stop();
    await rm(folder, { recursive: true });
  });

  it('shows the keys that each member has, whatever clients write', async () => {
    const [client] = clientsOf(cluster);
    const put = (key: string, value: string): object => ({ request_put: { key: encode(key), value: encode(value) } });
    for (const key of ['a', 'b', 'c', 'd']) await page.set(key, '1');
    expect(await page.append('a', '2')).toMatchObject({ type: 'committed', result: { value: '12' } });
    expect(await page.cas('a', '1', '3')).toMatchObject({ result: { type: 'mismatch', actual: '12' } });
    const lease = (await client?.call('lease/grant', { TTL: 600 })) as { readonly ID: string };
    await client?.call('kv/put', { key: encode('leased'), value: encode('1'), lease: lease.ID });
    await client?.call('kv/put', { key: encode('kept'), value: encode('1'), lease: lease.ID });
    await client?.call('kv/put', { key: encode('kept'), value: encode('2') });
    await client?.call('lease/revoke', { ID: lease.ID });
    await client?.call('kv/deleterange', { key: encode('b'), range_end: encode('d') });
    const compare = [{ key: encode('missing'), target: 'VERSION', result: 'EQUAL', version: 0 }];
    await client?.call('kv/txn', { compare, success: [put('e', '5'), put('f', '6')], failure: [put('wrong', '1')] });
    const expected = { a: '12', d: '1', e: '5', f: '6', kept: '2' };
    const { nodes } = await eventuallyStatus(page, 'all nodes have the last key', (now) =>
      now.nodes.every(({ store }) => store['f'] === '6'),
    );
    expect(nodes.map(({ store }) => store)).toEqual([expected, expected, expected]);
    for (const one of clientsOf(cluster)) {
      const all = { key: encode('\0'), range_end: encode('\0'), serializable: true };
      const { kvs } = (await one.call('kv/range', all)) as { readonly kvs: readonly { readonly key: string }[] };
      expect(kvs.map(({ key }) => Buffer.from(key, 'base64').toString())).toEqual(Object.keys(expected));
    }
  });

  const allHave = async (store: Readonly<Record<string, string>>): Promise<void> => {
    const readStores = async (): Promise<unknown> => (await page.status()).nodes.map((node) => node.store);
    await expect.poll(readStores).toEqual([store, store, store]);
  };

  it('tells keys and values apart that are not UTF-8', async () => {
    const client = new EtcdClient({ urls: [`http://${endpointOf(leader)}`] });
    const bytes = (hex: string): string => Buffer.from(hex, 'hex').toString('base64');
    for (const key of ['62ff', '62fe', '62fd']) await client.call('kv/put', { key: bytes(key), value: bytes('ff01') });
    await client.call('kv/put', { key: encode('b\\xff'), value: encode('ä\\xff') });
    await client.call('kv/deleterange', { key: bytes('62fe') });
    await client.call('kv/deleterange', { key: bytes('6280'), range_end: bytes('62fe') });
    const compare = [{ key: bytes('62ff'), target: 'VALUE', result: 'EQUAL', value: bytes('ff01') }];
    await client.call('kv/txn', { compare, success: [{ request_put: { key: encode('same'), value: encode('1') } }] });
    await allHave({ 'b\\xff': '\\xff\\x01', 'b\\x5cxff': 'ä\\xff', same: '1' });
  });

  it('shows no write that etcd has committed and then refused', async () => {
    const urls = [`http://${endpointOf(leader)}`];
    const user = { name: 'root', password: 'secret' };
    const [client, root] = [new EtcdClient({ urls }), new EtcdClient({ urls, login: new EtcdLogin(user) })];
    const set = (one: EtcdClient, key: string): Promise<unknown> => one.run({ type: 'set', key, value: '1' });
    const success = [{ request_put: { key: encode('half') } }, { request_put: { key: encode('other'), lease: 7 } }];
    await expect(client.call('kv/txn', { success })).rejects.toThrow('lease not found');
    await set(client, 'a');
    await allHave({ a: '1' });
    await client.call('auth/user/add', user);
    await client.call('auth/user/grant', { user: 'root', role: 'root' });
    await client.call('auth/enable', {});
    await expect(set(client, 'denied')).rejects.toThrow('user name is empty');
    await set(root, 'b');
    await allHave({ a: '1', b: '1' });
    await root.call('auth/disable', {});
    const alarm = { memberID: '1', alarm: 'NOSPACE' };
    await client.call('maintenance/alarm', { action: 'ACTIVATE', ...alarm });
    await expect(set(client, 'full')).rejects.toThrow('space exceeded');
    await client.call('maintenance/alarm', { action: 'DEACTIVATE', ...alarm });
    await set(client, 'c');
    await allHave({ a: '1', b: '1', c: '1' });
    await page.append('c', '2');
    await allHave({ a: '1', b: '1', c: '12' });
  });

  it.runIf(isPosix)('shows the keys of a member that has received a snapshot, and follows its log again', async () => {
    const client = new EtcdClient({ urls: [`http://${endpointOf(leader)}`] });
    const behind = ['n1', 'n2', 'n3'].find((node) => node !== leader) ?? '';
    await page.set('x', 'old');
    await page.set('deleted', '1');
    await allHave({ x: 'old', deleted: '1' });
    await page.kill(behind);
    await page.set('x', 'new');
    await client.run({ type: 'delete', key: 'deleted' });
    await client.call('lease/grant', { ID: 7, TTL: 600 });
    await client.call('kv/put', { key: encode('leased'), value: encode('1'), lease: 7 });
    // The leader keeps 5,000 entries before its snapshot.
    const fill = async (): Promise<void> => {
      for (let count = 0; count < 108; count += 1) await client.run({ type: 'set', key: 'filler', value: '1' });
    };
    await Promise.all(Array.from({ length: 50 }, fill));
    await page.revive(behind);
    await allHave({ x: 'new', leased: '1', filler: '1' });
    const { base } = cluster.nodes.find(({ id }) => id === behind)?.state.report() ?? {};
    expect(base?.index).toBeGreaterThan(5_000);
    // These need the leases and the revisions of the snapshot.
    await client.call('lease/revoke', { ID: 7 });
    for (const value of ['e', 'r']) await client.run({ type: 'append', key: 'x', value });
    await allHave({ x: 'newer', filler: '1' });
  });

  it('can be exported in every format, and gives its exports after a failover the verdict of the live page', async () => {
    const timelines: Timeline[] = [];
    const stop = page.subscribe((update) => {
      if ('timeline' in update) timelines.push(update.timeline);
    });
    await page.set('exported', '5');
    await eventuallyStatus(page, 'all nodes have the key', (now) =>
      now.nodes.every(({ store }) => store['exported'] === '5'),
    );
    stop();
    const [timeline] = timelines;
    if (timeline === undefined) throw new Error('The page has no timeline.');
    for (const format of clusterFormatNames) {
      const text = [
        ...exportTimeline(timeline, { format, seed: 0, filter: format === 'knossos' ? { key: 'exported' } : {} }),
      ]
        .map((piece) => piece.text)
        .join('');
      expect(text, format).toContain(format === 'jepsen' ? 'exported' : format === 'knossos' ? ':f :write' : 'n1');
    }
    await expectSameVerdictAfterFailover(page, async (key, value) =>
      clientsOf(cluster)[0]?.call('kv/put', { key: encode(key), value: encode(value) }),
    );
  });

  it('tells commands that are sent to its page that it is etcd', async () => {
    for (const command of [['shell'], ['status'], ['get', 'x'], ['set', 'x', '5']]) {
      const { code, note } = await runWhitewater([...command, `--url=127.0.0.1:${pagePort}`]);
      expect([code, note]).toEqual([5, expect.stringContaining('serves the page of an etcd cluster')]);
    }
  });

  it('cuts off a member, which then neither sends nor receives, and heals it', async () => {
    const cutOff = ['n1', 'n2', 'n3'].find((node) => node !== leader) ?? '';
    await page.isolate(cutOff);
    expect(await page.set('x', '5')).toMatchObject({ type: 'committed' });
    const others = cluster.nodes.filter(({ id }) => id !== cutOff);
    const member = cluster.nodes.find(({ id }) => id === cutOff);
    // It requests votes, because it does not hear from the leader. The others do not receive its requests.
    await eventually('it asks for votes', () => (member?.state.role === 'pre-candidate' ? true : undefined));
    expect(member?.state.leader).toBeUndefined();
    expect(others.map(({ state }) => state.leader)).toEqual([leader, leader]);
    const { nodes } = await page.status();
    expect(nodes.find(({ id }) => id === cutOff)?.store).toEqual({});
    await page.heal();
    await eventuallyStatus(page, 'it has caught up', (now) =>
      now.nodes.every((node) => node.store['x'] === '5' && node.leader === now.leader),
    );
  });

  it.runIf(isPosix)(
    'slows down links, elects another leader while the leader is paused, and restarts a member',
    async () => {
      const latency = { meanMs: 40, spreadMs: 0 };
      await page.setLinks({ latency });
      const sentMs = performance.now();
      expect(await page.set('x', '4')).toMatchObject({ type: 'committed' });
      // The entry goes to a follower, and its reply comes back.
      expect(performance.now() - sentMs).toBeGreaterThan(2 * latency.meanMs - 1);
      await page.setLinks({ latency: { meanMs: 0, spreadMs: 0 } });
      await page.pauseNode(leader);
      await eventuallyStatus(page, 'another node leads', (now) => now.leader !== undefined && now.leader !== leader);
      expect(await page.set('x', '5')).toMatchObject({ type: 'committed' });
      await page.resumeNode(leader);
      const hasCaughtUp = (now: ClusterStatus): boolean =>
        now.nodes.every(({ status, store }) => status === 'up' && store['x'] === '5');
      await eventuallyStatus(page, 'it has caught up', hasCaughtUp);
      await page.restart(leader);
      await eventuallyStatus(page, 'it runs again', (now) => hasCaughtUp(now) && followsOneLeader(now));
      const actions = (await page.events()).flatMap(({ event }) => (event.type === 'action' ? event.action : []));
      const ofLeader = actions.flatMap((action) => ('node' in action && action.node === leader ? action.type : []));
      expect(ofLeader).toEqual(['pause', 'resume', 'kill', 'revive']);
    },
  );

  it('transfers the leadership, and adds, promotes and removes a member', async () => {
    const next = ['n1', 'n2', 'n3'].find((node) => node !== leader) ?? '';
    await page.transfer(next);
    await eventuallyStatus(page, 'the next node leads', (now) => now.leader === next && followsOneLeader(now));
    expect(await oncePossible(() => page.addNode({ voter: false }))).toBe('n4');
    await page.set('x', '5');
    await eventuallyStatus(page, 'the learner has the key', ({ configuration, nodes }) => {
      const learner = nodes.find(({ id }) => id === 'n4');
      return configuration.learners.includes('n4') && learner?.store['x'] === '5';
    });
    await oncePossible(() => page.promote('n4'));
    await eventuallyStatus(page, 'it votes', ({ configuration }) => configuration.voters.includes('n4'));
    await oncePossible(() => page.removeNode('n4'));
    await eventuallyStatus(page, 'it has ended', (now) => hasEnded('n4', now));
    await expect(page.revive('n4')).rejects.toThrow('etcd never starts a removed member again.');
    await oncePossible(() => page.addNode({ node: 'n4', voter: false }));
    await eventuallyStatus(page, 'a new member with its name has the key', ({ configuration, nodes }) => {
      const learner = nodes.find(({ id }) => id === 'n4');
      return configuration.learners.includes('n4') && learner?.status === 'up' && learner.store['x'] === '5';
    });
    await expect(page.timeOutNow(leader)).rejects.toThrow('etcd has no command for that.');
    await expect(page.setLinks({ loss: 0.5 })).rejects.toThrow('TCP, which loses no messages');
  });

  it('shows members that others remove and add, also to a page that only watches the cluster', async () => {
    const [first = '', ...others] = cluster.endpoints.map((endpoint) => `http://${endpoint}`);
    const access = { urls: [first, ...others], tls: undefined, login: undefined, token: 'any' } as const;
    const watched = await WatchedEtcdCluster.open({ ...access, canWrite: false, port: undefined });
    const pages = [page, await attachTo(watched.pageUrl(leader).replace('http', 'ws'), 'any')];
    const removed = ['n1', 'n2', 'n3'].find((node) => node !== leader) ?? '';
    const client = new EtcdClient({ urls: [`http://${endpointOf(leader)}`] });
    const allShow = async (what: string, holds: (now: ClusterStatus) => boolean): Promise<void> => {
      await Promise.all(pages.map((one) => eventuallyStatus(one, what, holds)));
    };
    const requests: (string | undefined)[] = [];
    const successor = createServer(({ url }) => requests.push(url));
    let added: ChildProcess | undefined;
    try {
      const { ID = '' } = (await client.members()).find(({ name }) => name === removed) ?? {};
      const body = { ID: BigInt(`0x${ID}`).toString() };
      await retryWhileEarly(() => client.call('cluster/member/remove', body));
      await allShow('it has ended', (now) => hasEnded(removed, now));
      // Another program takes the port of the removed member.
      await new Promise<void>((resolve) => {
        successor.listen(Number(endpointOf(removed).split(':')[1]), '127.0.0.1', resolve);
      });
      const port = await reservePorts(2);
      const peerUrl = `http://127.0.0.1:${port}`;
      await retryWhileEarly(() => client.addLearner(peerUrl));
      await allShow(
        'a learner is expected',
        ({ nodes, configuration: { learners } }) =>
          learners.includes('n4') && nodes.some(({ id, status }) => id === 'n4' && status === 'down'),
      );
      const members = (await client.members()).map(({ name, peerURLs: [url] }) => `${name || 'added'}=${url}`);
      const clientUrl = `http://127.0.0.1:${port + 1}`;
      const args = {
        name: 'added',
        'data-dir': join(folder, 'added'),
        'listen-peer-urls': peerUrl,
        'initial-advertise-peer-urls': peerUrl,
        'listen-client-urls': clientUrl,
        'advertise-client-urls': clientUrl,
        'initial-cluster': members.join(','),
        'initial-cluster-state': 'existing',
      };
      const options = Object.entries(args).map(([name, value]) => `--${name}=${value}`);
      added = spawn(etcd ?? '', options, { stdio: 'ignore' });
      await allShow('the learner follows the leader', ({ nodes }) =>
        nodes.some((node) => node.id === 'n4' && node.status === 'up' && node.leader === leader),
      );
      expect(requests).toEqual([]);
    } finally {
      added?.kill('SIGKILL');
      successor.close();
      client.close();
      await pages[1]?.dispose();
      watched.close();
    }
  });

  function endpointOf(node: string): string {
    return cluster.endpoints[Number(node.slice(1)) - 1] ?? '';
  }
});

it('whitewater cluster says how to install etcd if there is none', async () => {
  const { code, note } = await runWhitewater(['cluster', '--engine=etcd'], { PATH: '' });
  expect([code, note]).toEqual([2, expect.stringContaining('Install it with your package manager')]);
});

/** Whether the page shows a node as removed, and no longer tries to reach it. */
function hasEnded(node: string, { clock, configuration, nodes }: ClusterStatus): boolean {
  const { facts = [] } = clock.real?.nodes.find(({ id }) => id === node) ?? {};
  const isDown = nodes.find(({ id }) => id === node)?.status === 'down';
  return isDown && !configuration.voters.includes(node) && facts.includes('removed from the cluster');
}

/** Changes the membership as soon as the page knows that etcd can: the state of each member reaches the page a moment late. */
async function oncePossible<T>(change: () => Promise<T>): Promise<T> {
  const refusals = new Set<string>();
  const { result } = await eventually('the change is possible', async () => {
    try {
      return { result: await change() };
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      refusals.add(error.message);
      return undefined;
    }
  }).catch((cause: unknown) => {
    throw new Error(`The change failed, after these refusals: ${[...refusals].join(' ')}`, { cause });
  });
  return result;
}

function clientsOf({ endpoints }: LocalEtcdCluster): readonly EtcdClient[] {
  return endpoints.map((endpoint) => new EtcdClient({ urls: [`http://${endpoint}`] }));
}
