import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { findEtcd } from '../../../../scripts/programs/etcd.ts';
import { ApiServer } from '../../../../src/adapter/server/api/api-server.ts';
import { createAuthority } from '../../../../src/adapter/server/config/authority.ts';
import { RaftStore, type RaftStoreOptions } from '../../../../src/adapter/server/raft-store.ts';
import { RunningCommand } from '../../../cli/run-whitewater.ts';
import { eventually } from '../../../support/eventually.ts';
import { reservePorts } from '../../../support/free-ports.ts';
import { expectPrivate } from '../../../support/platform.ts';

let root: string;
let folder: string;
let port: number;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'whitewater-starts-'));
  onTestFinished(() => rm(root, { recursive: true }));
  folder = join(root, 'whitewater-data');
  port = await reservePorts(4);
});

/** The text of each file in the data folder that is not in a node's folder, by path. */
async function readCredentials(): Promise<Readonly<Record<string, string>>> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  const files: Record<string, string> = {};
  for (const path of paths) {
    const name = relative(folder, path).replaceAll('\\', '/');
    if (!/^n\d+\//.test(name)) files[name] = await readFile(path, 'utf8');
  }
  return files;
}

async function takePort(): Promise<void> {
  const other = createServer().listen(port, '127.0.0.1');
  onTestFinished(() => void other.close());
  await once(other, 'listening');
}

/** Three nodes on this machine, from the port of the test plus `offset`. */
function listNodes(offset = 0): Readonly<Record<string, string>> {
  return Object.fromEntries([0, 1, 2].map((at) => [`n${at + 1}`, `127.0.0.1:${port + offset + at}`]));
}

describe('A RaftStore without a token', () => {
  const [first, second] = ['the-first-peer-secret', 'the-second-peer-secret'];

  async function start(id: string, options: Partial<RaftStoreOptions> = {}): Promise<RaftStore> {
    const store = await RaftStore.start({ id, folder, nodes: listNodes(), ...options });
    onTestFinished(() => store.close());
    return store;
  }

  it.each([
    ['its folder is locked', 'n1', /disk is in use/],
    [
      'a running node uses the token',
      'n2',
      /^n2 cannot replace .*client-token, because n1 is running with another peer/,
    ],
  ])('changes no credentials if it is refused because %s', async (_title, id, message) => {
    await start('n1', { peerSecret: first });
    const before = await readCredentials();
    await expect(start(id, { peerSecret: second, nodes: listNodes(1) })).rejects.toThrow(message);
    await expect(start(id, { nodes: listNodes(1) })).rejects.toThrow(message);
    expect(await readCredentials()).toEqual(before);
    // The refusals have left no lock.
    await start('n2', { peerSecret: first });
  });

  it('changes no credentials if its port is in use', async () => {
    await (await start('n1', { peerSecret: first })).close();
    const before = await readCredentials();
    await takePort();
    await expect(start('n1')).rejects.toThrow('the port is in use');
    expect(await readCredentials()).toEqual(before);
  });

  it('leaves no disk that binds its name to another cluster, and keeps an earlier disk', async () => {
    await start('n1', { peerSecret: first });
    const other = { cluster: 'other', peerSecret: second };
    await expect(start('n2', other)).rejects.toThrow('cannot replace');
    await (await start('n2', { peerSecret: first })).close();
    const tls = { cert: join(root, 'none'), key: join(root, 'none'), ca: join(root, 'none') };
    for (const id of ['n2', 'n3']) await expect(start(id, { tls })).rejects.toThrow('Invalid tls.cert');
    expect((await readdir(folder)).sort()).toEqual(['client-token', 'n1', 'n2']);
    expect(await readdir(join(folder, 'n2'))).toEqual(expect.arrayContaining(['disk', 'marker']));
  });

  it('protects its token after a restart that overlaps the end of its last run', async () => {
    const last = await start('n1', { peerSecret: first });
    const [reached, allowed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const close = vi.spyOn(ApiServer.prototype, 'close').mockImplementationOnce(async function (this: ApiServer) {
      close.mockRestore();
      await this.close();
      reached.resolve();
      await allowed.promise;
    });
    const closed = last.close();
    await reached.promise;
    await start('n1', { peerSecret: first }).finally(allowed.resolve);
    await closed;
    await expect(start('n2', { peerSecret: second })).rejects.toThrow('cannot replace');
  });

  it('replaces the token if the running nodes have a configured one', async () => {
    await (await start('n1', { peerSecret: first })).close();
    const before = await readCredentials();
    await start('n1', { peerSecret: second, token: 'a-token-of-the-tests' });
    await start('n2', { peerSecret: second });
    expect(await readCredentials()).not.toEqual(before);
  });

  it('shares one private secret with the nodes that start at the same time, also after a change', async () => {
    for (const peerSecret of [undefined, first]) {
      const stores = await Promise.all(['n1', 'n2', 'n3'].map((id) => start(id, { peerSecret })));
      const files = await readCredentials();
      expect(Object.keys(files).sort()).toEqual(['client-token', 'peer-secret']);
      for (const name of Object.keys(files)) await expectPrivate(join(folder, name));
      const headers = { authorization: `Bearer ${files['client-token']?.trim()}` };
      for (const address of Object.values(listNodes())) {
        expect((await fetch(`http://${address}/status`, { headers })).status).toBe(200);
      }
      await Promise.all(stores.map((store) => store.close()));
    }
  });

  it('lets only one of two clusters have the token if both start at the same time', async () => {
    const starts = await Promise.allSettled([start('n1', { peerSecret: first }), start('n2', { peerSecret: second })]);
    expect(starts.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  });

  it('deletes the drafts that a killed start of the same node has left, and no other file', async () => {
    await (await start('n1')).close();
    const before = await readCredentials();
    await mkdir(join(folder, 'certificates'));
    const drafts = ['peer-secret', 'client-token', 'certificates/ca.pem', 'certificates/n1.pem'].flatMap((name) => [
      `${name}.n1`,
      `${name}.n1.new`,
    ]);
    const others = { 'peer-secret.n11': 'text', 'notes.n1': 'text', 'certificates/notes.n1': 'text' };
    for (const name of [...drafts, ...Object.keys(others)]) await writeFile(join(folder, name), 'text');
    await start('n1');
    expect(await readCredentials()).toEqual({ ...before, ...others });
  });

  it('refuses an empty secret, which a power failure can cause', async () => {
    await mkdir(folder);
    await writeFile(join(folder, 'peer-secret'), '');
    await expect(start('n1')).rejects.toThrow('peer-secret contains no complete secret. Delete it');
  });
});

describe('whitewater serve with an authority', () => {
  async function configure(name: string, nodes: Readonly<Record<string, unknown>> = listNodes()): Promise<void> {
    await writeFile(join(root, name), JSON.stringify({ nodes, authority: await createAuthority() }));
  }

  function launch(config: string, id: string): RunningCommand {
    const node = new RunningCommand(['serve', '--config', config, '--id', id], {}, '', root);
    onTestFinished(async () => void (await node.end()));
    return node;
  }

  async function serve(config: string, id: string): Promise<RunningCommand> {
    const node = launch(config, id);
    await eventually('the node listens', () => node.out.includes('listens at') || undefined);
    return node;
  }

  it('changes no certificate if it is refused, and replaces that of the authority when no node uses it', async () => {
    await Promise.all([configure('old.yml'), configure('new.yml')]);
    const running = await serve('old.yml', 'n2');
    const before = await readCredentials();
    const expectRefusal = async (id: string, words: string): Promise<void> => {
      const note: unknown = expect.stringContaining(words);
      expect(await launch('new.yml', id).ended).toMatchObject({ code: 2, note });
      expect(await readCredentials()).toEqual(before);
    };
    await expectRefusal('n2', "n2's disk is in use");
    await expectRefusal('n3', 'ca.pem, because n2 is running with another authority.');
    await running.end('SIGKILL');
    await takePort();
    await expectRefusal('n1', 'the port is in use');

    await Promise.all([serve('new.yml', 'n2'), serve('new.yml', 'n3')]);
    const { 'certificates/ca.pem': ca = '', ...own } = await readCredentials();
    expect(ca).not.toBe(before['certificates/ca.pem']);
    const { publicKey } = new X509Certificate(ca);
    expect(Object.values(own).map((pem) => new X509Certificate(pem).verify(publicKey))).toEqual([true, true]);
  });

  it('starts beside a node that has the same authority with other line ends', async () => {
    const { cert, key } = await createAuthority();
    for (const [name, text] of Object.entries({ n1: cert, n2: cert.trim().replaceAll('\n', '\r\n') })) {
      await writeFile(join(root, name), JSON.stringify({ nodes: listNodes(), authority: { cert: text, key } }));
    }
    await serve('n1', 'n1');
    const second = launch('n2', 'n2');
    await eventually(
      'it listens or is refused',
      () => /listens at|cannot replace/.exec(second.out + second.note) ?? undefined,
    );
    expect(second.out + second.note).toContain('listens at');
    expect((await readCredentials())['certificates/ca.pem']).toBe(cert);
  });

  it('issues a certificate that starts in 1970 and has no final dot in its names, and keeps it', async () => {
    await configure('cluster.yml', { n1: { address: `db1.invalid.:${port}`, listen: `127.0.0.1:${port}` } });
    await (await serve('cluster.yml', 'n1')).end();
    const files = await readCredentials();
    const own = new X509Certificate(files['certificates/n1.pem'] ?? '');
    expect.soft(own.subjectAltName).toMatch(/^DNS:db1\.invalid,/);
    expect(Object.values(files).map((pem) => new X509Certificate(pem).validFromDate.getTime())).toEqual([0, 0]);
    await serve('cluster.yml', 'n1');
    expect(await readCredentials()).toEqual(files);
  });
});

describe.each([
  ['whitewater', 'cluster.yml', []],
  ...(findEtcd() === undefined ? [] : [['etcd', 'etcd.json', ['--engine=etcd', `--etcd=${findEtcd()}`]] as const]),
] as const)('whitewater cluster with the engine %s', (_engine, file, options) => {
  function launch(first: number, token: string): RunningCommand {
    const args = ['cluster', ...options, '--nodes=1', '--json', `--data=${folder}`, `--port=${first}`];
    const command = new RunningCommand(args, { WHITEWATER_TOKEN: token });
    onTestFinished(async () => void (await command.end()));
    return command;
  }

  it('creates no secret, and keeps the token and the port of last time, if its port is in use', async () => {
    await takePort();
    expect(await launch(port, 'the-token-of-a-refused-start').ended).toMatchObject({ code: 2 });
    expect.soft(await readdir(folder)).toEqual([]);
    const cluster = launch(port + 1, 'the-token-of-the-cluster');
    await cluster.waitForFact('data');
    await cluster.end();
    const before = await readFile(join(folder, file), 'utf8');
    expect(await launch(port, 'the-token-of-a-refused-start').ended).toMatchObject({ code: 2 });
    expect(await readFile(join(folder, file), 'utf8')).toBe(before);
  });
});
