import { cp, mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pino } from 'pino';
import { expect, it, onTestFinished } from 'vitest';
import { parseConfig } from '../../../src/adapter/server/config/read-config.ts';
import { NodeServer } from '../../../src/adapter/server/node-server.ts';
import { runClient } from '../../cli/run-in-process.ts';
import { eventually } from '../../support/eventually.ts';
import { reservePorts } from '../../support/free-ports.ts';

const disks = ['own', 'older copy', 'empty', 'replaced'] as const;
type Disk = (typeof disks)[number];

/** Three nodes with a token, of which only n1 has a timer that runs out. n3 is stopped, and has had each kind of disk. */
async function startCluster() {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-disks-'));
  const first = await reservePorts(3);
  const addressOf = (id: string) => `127.0.0.1:${first + Number(id.slice(1)) - 1}`;
  const nodes = Object.fromEntries(['n1', 'n2', 'n3'].map((id) => [id, addressOf(id)]));
  const settings = {
    nodes,
    token: 'a-token-of-the-tests',
    data: 'data',
    heartbeatMs: 50,
    electionTimeoutMs: { min: 20_000, max: 30_000 },
  };
  const read = parseConfig(JSON.stringify(settings), join(folder, 'cluster.yml'), {});
  if ('error' in read) throw new Error(read.error);
  const servers = new Map<string, NodeServer>();
  const logs = new Map<string, string>();
  const start = async (id: string, joins = false) => {
    const logger = pino({ level: 'warn' }, { write: (line: string) => void logs.set(id, (logs.get(id) ?? '') + line) });
    const options = { config: read.config, id, joins, logger, version: '1', supervision: undefined };
    const server = await NodeServer.start(options);
    servers.set(id, server);
    return server.node;
  };
  const stop = async (id: string) => {
    await servers.get(id)?.close();
    servers.delete(id);
  };
  onTestFinished(async () => {
    for (const id of ['n3', 'n2', 'n1']) await stop(id);
    await rm(folder, { recursive: true });
  });
  const send = async (id: string, method: string, path: string, body?: string) => {
    const headers = { authorization: `Bearer ${settings.token}`, connection: 'close' };
    const response = await fetch(`http://${addressOf(id)}${path}`, { method, headers, body: body ?? null });
    return { status: response.status, text: await response.text() };
  };
  const until = (what: string, holds: () => Promise<boolean> | boolean) =>
    eventually(what, async () => (await holds()) || undefined);

  const [leader] = [await start('n1'), await start('n2'), await start('n3')];
  await until('the cluster exists', () =>
    [...servers.values()].every(({ node }) => node.core.configuration.voters.length === 3),
  );
  await until('n1 leads', () => {
    if (leader.core.role === 'follower') leader.timeOutNow();
    return leader.core.role === 'leader';
  });

  let writes = 0;
  /** Proves that n3 counts: it is a ready voter, and the leader has its acknowledgement of a new write. */
  const expectCounted = async () => {
    await until('n3 is a voter', () => leader.core.configuration.voters.includes('n3'));
    writes += 1;
    await until('a write commits', async () => (await send('n1', 'PUT', '/kv/x', String(writes))).status === 204);
    await until('n3 has acknowledged it', () => leader.core.progress('n3')?.matchIndex === leader.core.lastIndex);
    await until('n3 is ready', async () => (await send('n3', 'GET', '/ready')).status === 200);
    expect((await send('n3', 'GET', '/kv/x')).text).toBe(String(writes));
    expect(leader.status().peers.map(({ problem }) => problem)).toEqual([undefined, undefined]);
  };
  const isConnected = () => leader.transport.findNode('n3') !== undefined;
  const inUse = join(folder, 'data', 'n3');
  /** Stops n3, and puts its disk on the shelf under that name. */
  const shelve = async (disk: Disk) => {
    await stop('n3');
    await until('n3 is gone', () => !isConnected());
    await rm(join(folder, disk), { recursive: true, force: true });
    if (disk === 'empty') await rm(inUse, { recursive: true });
    else await rename(inUse, join(folder, disk));
  };
  const startWith = async (disk: Disk) => {
    if (disk !== 'empty') await cp(join(folder, disk), inUse, { recursive: true });
    return start('n3', disk === 'empty');
  };
  const replace = async () => {
    await until('n3 is connected', isConnected);
    await until('the leader replaces n3', async () => (await send('n1', 'POST', '/members/n3/replace')).status === 202);
    await expectCounted();
  };

  const printStatus = async () => {
    const { out } = await runClient(['status', '--url', `http://${addressOf('n2')}`], {
      WHITEWATER_TOKEN: settings.token,
    });
    return out;
  };

  await expectCounted();
  await shelve('replaced');
  await startWith('empty');
  await replace();
  await shelve('older copy');
  await startWith('older copy');
  await expectCounted();
  await shelve('own');
  return { leader, servers, logs, start, stop, send, until, expectCounted, shelve, startWith, replace, printStatus };
}

const findings = {
  'older copy': 'n3 came back with an older copy of its disk',
  empty: 'n3 came back with an empty disk',
  replaced: 'n3 came back with a disk that was replaced',
};

it.each(disks.flatMap((first) => disks.map((second) => [first, second])))(
  'a follower that returns with its %s disk and then its %s disk catches up, or is named with advice that works',
  async (first, second) => {
    const { leader, servers, logs, send, until, expectCounted, shelve, startWith, replace, printStatus } =
      await startCluster();
    const bringBack = async (disk: Disk) => {
      const node = await startWith(disk);
      if (disk === 'own') return expectCounted();
      if (disk === 'older copy') {
        // It stops when the first of its peers refuses it.
        const failure = await eventually('n3 has stopped', () => node.status().failure);
        expect(failure.message).toMatch(/older copy.* Move the folder n3 out .* --join.* member replace n3/);
        const problems = [...servers.values()].flatMap((server) =>
          server.node.status().peers.map(({ problem }) => problem),
        );
        expect(problems.join()).toContain(findings[disk]);
        expect([logs.get('n1'), logs.get('n2')].join()).toContain(findings[disk]);
        return undefined;
      }
      await until('the leader logs it', () => logs.get('n1')?.includes(findings[disk]) === true);
      expect(leader.status().peers.at(-1)?.problem).toMatch(new RegExp(`^${findings[disk]}.* member replace n3`));
      const hint =
        disk === 'empty' ? 'member replace n3' : 'run whitewater status, which says whether its disk was replaced';
      await until('n3 is not ready, and says what to do', async () => {
        const { status, text } = await send('n3', 'GET', '/ready');
        return status === 503 && text.includes(hint);
      });
      expect(await printStatus()).toMatch(new RegExp(`n3 +not counted[^]*${findings[disk]}`));
      return undefined;
    };
    logs.clear();
    await bringBack(first);
    await shelve(first);
    // A refused node dials again and again, so its peers log the same refusal once.
    if (first !== 'older copy' || second !== first) logs.clear();
    await bringBack(second);
    if (second === 'older copy') {
      await shelve(second);
      await startWith('empty');
    }
    if (second !== 'own') await replace();
  },
);

it('status names a replaced disk without a leader, and the voter that must return first', async () => {
  const { start, stop, startWith, printStatus } = await startCluster();
  for (const id of ['n2', 'n1']) await stop(id);
  await start('n2');
  await startWith('replaced');
  const text = await printStatus();
  expect(text).toMatch(new RegExp(`n2 +follower[^]*n3 +not counted[^]*${findings.replaced}`));
  expect(text).toContain('n1 must return before a leader can re-admit a node.');
});
