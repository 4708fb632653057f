import { type ChildProcess, spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { findEtcd } from '../../../scripts/programs/etcd.ts';
import { EtcdClient } from '../../../src/inspect/etcd/etcd-client.ts';
import { EtcdLogin, type EtcdUser } from '../../../src/inspect/etcd/etcd-login.ts';
import { retryWhileEarly } from '../../../src/inspect/etcd/member-actions.ts';
import { WatchedEtcdCluster } from '../../../src/inspect/etcd/watched-cluster.ts';
import { runWhitewater } from '../../cli/run-whitewater.ts';
import { eventually } from '../../support/eventually.ts';
import { reservePorts } from '../../support/free-ports.ts';

const etcd = findEtcd();
const root = { name: 'root', password: 'secret' };

describe('A watched cluster of etcd', () => {
  let folder: string;
  let firstPort: number;
  const processes = new Map<number, ChildProcess>();
  const urlOf = (member: number): string => `http://127.0.0.1:${firstPort + member * 2}`;
  const peerUrlOf = (member: number): string => `http://127.0.0.1:${firstPort + member * 2 + 1}`;

  beforeEach(async ({ skip }) => {
    if (etcd === undefined) return skip('There is no etcd: install it, or Debian’s package etcd-server.');
    folder = await mkdtemp(join(tmpdir(), 'whitewater-watched-'));
    firstPort = await reservePorts(6);
  });

  afterEach(async () => {
    if (etcd === undefined) return;
    await Promise.all([...processes.keys()].map(kill));
    await rm(folder, { recursive: true });
  });

  /** Starts a member of a cluster of `size` members, from a configuration file. */
  async function start(member: number, size: number, settings: object = {}): Promise<void> {
    const path = join(folder, `m${member}.json`);
    const config = {
      name: `m${member}`,
      'data-dir': join(folder, `m${member}`),
      'listen-client-urls': urlOf(member),
      'advertise-client-urls': urlOf(member),
      'listen-peer-urls': peerUrlOf(member),
      'initial-advertise-peer-urls': peerUrlOf(member),
      'initial-cluster': Array.from({ length: size }, (_, one) => `m${one}=${peerUrlOf(one)}`).join(','),
      'enable-grpc-gateway': true,
      'bcrypt-cost': 4,
      ...settings,
    };
    await writeFile(path, JSON.stringify(config));
    processes.set(member, spawn(etcd ?? '', [`--config-file=${path}`], { stdio: 'ignore' }));
  }

  async function kill(member: number): Promise<void> {
    const child = processes.get(member);
    processes.delete(member);
    if (child?.kill('SIGKILL') === true) await once(child, 'exit');
  }

  /** Waits for the last entry that a new cluster appends by itself, which sets its version. */
  async function waitFor(member: number): Promise<EtcdClient> {
    await eventually('etcd has its version', async () => {
      const text = await fetch(`${urlOf(member)}/version`).then((response) => response.text(), String);
      return /"etcdcluster":"3\.[1-9]/.test(text) ? true : undefined;
    });
    return connect(member);
  }

  function connect(member: number, user?: EtcdUser): EtcdClient {
    const client = new EtcdClient({ urls: [urlOf(member)], login: new EtcdLogin(user) });
    onTestFinished(() => client.close());
    return client;
  }

  async function enableAuth(client: EtcdClient): Promise<void> {
    await client.call('auth/user/add', root);
    await client.call('auth/user/grant', { user: 'root', role: 'root' });
    await client.call('auth/enable', {});
  }

  async function watch([first = 0, ...others]: readonly number[], login?: EtcdUser): Promise<WatchedEtcdCluster> {
    const urls = [urlOf(first), ...others.map(urlOf)] as const;
    const cluster = await WatchedEtcdCluster.open({ urls, login, canWrite: false, token: 'any', port: undefined });
    onTestFinished(() => cluster.close());
    return cluster;
  }

  const factsOf = (cluster: WatchedEtcdCluster): readonly string[] =>
    cluster.peers().map(({ facts = [] }) => facts.join('; '));
  const withVersion: unknown = expect.stringMatching(/; etcd 3\..*, database /);

  it('gets no log entry from being watched, and one for the login of a user', async () => {
    for (const member of [0, 1, 2]) await start(member, 3);
    const [client] = await Promise.all([waitFor(0), waitFor(1), waitFor(2)]);
    const readCommitIndex = async (): Promise<number> => (await client.status(() => undefined)).commitIndex;
    const details = vi.spyOn(EtcdClient.prototype, 'details');
    onTestFinished(() => details.mockRestore());
    const countEntries = async (login?: EtcdUser): Promise<number> => {
      const before = await readCommitIndex();
      const cluster = await watch([0, 1, 2], login);
      await cluster.nodes[0]?.client.run({ type: 'get', key: 'x' });
      details.mockClear();
      await eventually('each member is asked twice more', () => details.mock.settledResults[5]);
      expect(factsOf(cluster)).toEqual([withVersion, withVersion, withVersion]);
      cluster.close();
      return (await readCommitIndex()) - before;
    };
    await client.run({ type: 'set', key: 'x', value: '1' });
    expect(await countEntries()).toBe(0);
    await enableAuth(client);
    await Promise.all([1, 2].map((member) => connect(member, root).run({ type: 'get', key: 'x' })));
    await connect(0, root).run({ type: 'get', key: 'x' });
    expect(await countEntries(root)).toBe(1);
  });

  it('is shown without a majority, and the user logs in when a member leads again', async () => {
    for (const member of [0, 1]) await start(member, 2);
    const [client] = await Promise.all([waitFor(0), waitFor(1)]);
    await enableAuth(client);
    await kill(1);
    await eventually('no member leads', async () => ((await client.identify()).knowsLeader ? undefined : true));
    const cluster = await watch([1, 0], root);
    const survivor = cluster.nodes.find(({ latencyMs }) => latencyMs !== undefined);
    expect(survivor?.state.term).toBeGreaterThan(1);
    await start(1, 2);
    await expect.poll(() => factsOf(cluster)).toEqual([withVersion, withVersion]);
    await expect.poll(() => survivor?.client.run({ type: 'get', key: 'x' })).toMatchObject({ type: 'ok' });
  });

  it('is shown if the first address or the only one is that of a learner', async () => {
    await start(0, 1);
    const client = await waitFor(0);
    await retryWhileEarly(() => client.addLearner(peerUrlOf(1)));
    await start(1, 2, { 'initial-cluster-state': 'existing' });
    await waitFor(1);
    expect(factsOf(await watch([1, 0]))).toEqual([withVersion, withVersion]);
    expect(factsOf(await watch([1]))).toEqual([expect.stringContaining('Add the address of a voter to --etcd')]);
    await enableAuth(client);
    const cluster = await watch([1, 0], root);
    expect(factsOf(cluster)).toEqual([withVersion, withVersion]);
    expect(cluster.nodes[0]?.state.report().configuration).toMatchObject({ voters: ['n1'], learners: ['n2'] });
  });

  it('answers after a change of roles has outdated a JWT', async () => {
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    await writeFile(join(folder, 'key'), privateKey.export({ type: 'sec1', format: 'pem' }));
    await start(0, 1, { 'auth-token': `jwt,priv-key=${join(folder, 'key')},sign-method=ES256` });
    await enableAuth(await waitFor(0));
    const [node] = (await watch([0], root)).nodes;
    await connect(0, root).call('auth/role/add', { name: 'reader' });
    expect(await node?.client.run({ type: 'get', key: 'x' })).toEqual({ type: 'ok', value: undefined });
  });

  it('says what to do about a user that is not needed, is missing, or has a wrong password', async () => {
    await start(0, 1);
    const client = await waitFor(0);
    await expect(watch([0], root)).rejects.toThrow('Leave out --user');
    await enableAuth(client);
    await expect(client.run({ type: 'get', key: 'x' })).rejects.toThrow('Name a user with --user');
    await expect(watch([0], { ...root, password: 'wrong' })).rejects.toThrow('WHITEWATER_ETCD_PASSWORD');
  });

  it('names the setting that turns on the JSON gateway', async () => {
    await start(0, 1, { 'enable-grpc-gateway': false });
    await waitFor(0);
    const { code, note } = await runWhitewater(['attach', `--etcd=${urlOf(0)}`]);
    expect([code, note]).toEqual([2, expect.stringContaining('add enable-grpc-gateway: true to that file.')]);
  });

  it('shows the given members if the list needs a login and none leads, and says why facts are missing', async () => {
    // etcd 3.5.30 answers like this. Older versions need no login for these requests.
    const raft = { id: 'a1', term: 5, vote: 'a1', commit: 9, applied: 9, lead: '0', leadtransferee: '0', progress: {} };
    const server = createServer(({ url }, response) => {
      const isOpen = url === '/debug/vars';
      const refusal = { code: 3, message: 'etcdserver: user name is empty' };
      response.statusCode = isOpen ? 200 : 400;
      response.end(JSON.stringify(isOpen ? { 'raft.status': { ...raft, raftState: 'StateCandidate' } } : refusal));
    });
    await once(server.listen(firstPort, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    await expect(watch([0])).rejects.toThrow('Name a user with --user');
    const cluster = await watch([0], root);
    expect(cluster.nodes.map(({ state }) => state.term)).toEqual([5]);
    expect(factsOf(cluster)[0]).toMatch(/alarms are unknown: .*; Only the members in --etcd .*The login waits until/);
  });
});
