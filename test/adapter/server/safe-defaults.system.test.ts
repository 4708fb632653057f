import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { RaftClient, RaftStore } from '../../../src/adapter/server/raft-store.ts';
import { runInProcess } from '../../cli/run-in-process.ts';
import { eventually, WAIT_MS } from '../../support/eventually.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { isPosix } from '../../support/platform.ts';

const client = { deadlineMs: WAIT_MS };
let folder = '';

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whitewater-defaults-'));
  onTestFinished(() => rm(folder, { recursive: true }));
});

async function startStores(count: number, host = '127.0.0.1') {
  const port = await reservePorts(count);
  const nodes = Object.fromEntries(Array.from({ length: count }, (_, at) => [`n${at + 1}`, `${host}:${port + at}`]));
  const start = async (id: string): Promise<RaftStore> => {
    const store = await RaftStore.start({ id, nodes, folder, client });
    onTestFinished(() => store.close());
    return store;
  };
  return { port, start, addresses: Object.values(nodes), stores: await Promise.all(Object.keys(nodes).map(start)) };
}

async function connect(endpoints: string | readonly string[]): Promise<RaftClient> {
  const connected = await RaftClient.connect({ endpoints, client });
  onTestFinished(() => connected.close());
  return connected;
}

describe('A store without a token', () => {
  it('refuses a stranger, says where its token is, and answers probes', async () => {
    const { stores, addresses } = await startStores(2);
    await stores[0]?.set('password', 'secret');
    const tokenFile = join(folder, 'client-token');
    const token = (await readFile(tokenFile, 'utf8')).trim();
    expect(token).not.toContain((await readFile(join(folder, 'peer-secret'), 'utf8')).trim());
    if (isPosix) expect((await stat(tokenFile)).mode & 0o077).toBe(0);
    for (const address of addresses) {
      for (const path of ['/kv/password', '/backup', '/log', '/events']) {
        const refusal = await fetch(`http://${address}${path}`);
        expect([refusal.status, await refusal.json()]).toMatchObject([401, { tokenFile }]);
      }
      expect((await fetch(`http://${address}/health`)).status).toBe(200);
      const read = await fetch(`http://${address}/kv/password`, { headers: { authorization: `Bearer ${token}` } });
      expect(await read.text()).toBe('secret');
    }
    const wrong = RaftClient.connect({ endpoints: addresses, token: 'a-wrong-token-0123456789' });
    await expect(wrong).rejects.toThrow(`Its token is in ${tokenFile}.`);
  });

  it.each(['127.0.0.1', 'localhost'])('at %s serves the programs and commands of its user', async (host) => {
    const { addresses, stores, start } = await startStores(1, host);
    const connected = await connect(addresses);
    await connected.set('x', '5');
    expect(await runInProcess(['get', 'x', '--url', addresses.join()])).toMatchObject({ code: 0, out: '5\n' });
    await stores[0]?.close();
    await start('n1');
    expect(await connected.keys()).toEqual(['x']);
  });

  it('leaves no token for the next server at its port', async () => {
    const { addresses, stores, port } = await startStores(1);
    await connect(addresses);
    await stores[0]?.close();
    const sent: unknown[] = [];
    const other = createServer(({ headers }, response) => {
      sent.push(headers.authorization);
      response.writeHead(503).end();
    }).listen(port, '127.0.0.1');
    onTestFinished(() => other.close().closeAllConnections());
    await eventually('the client has dialled again', () => sent.length > 2 || undefined);
    expect(new Set(sent)).toEqual(new Set([undefined]));
  });
});

it('writes to one key take effect in the order of their calls, also across a change of leader', async () => {
  const { addresses, stores } = await startStores(3);
  await stores[0]?.set('ready', '1');
  const leader = await eventually('a node leads', () => stores.find((store) => store.leader === store.id));
  const writers = [await connect(addresses), ...stores.filter((store) => store !== leader)];
  const parts = Array.from({ length: 40 }, (_, at) => `${at},`.padEnd(at % 2 === 0 ? 1_500 : 0));
  const calls = writers.map((writer, key) => parts.map((part) => writer.append(`k${key}`, part)));
  await calls[0]?.[5];
  await leader.close();
  await Promise.all(calls.flat());
  for (const [key, writer] of writers.entries()) expect(await writer.get(`k${key}`)).toBe(parts.join(''));
});
