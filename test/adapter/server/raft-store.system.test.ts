import { execFile } from 'node:child_process';
import { copyFile, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { builtinModules } from 'node:module';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { HttpClient } from '../../../src/adapter/server/net/http-client.ts';
import { RaftStore, RaftStoreError, type RaftStoreOptions } from '../../../src/adapter/server/raft-store.ts';
import { NodeDisk } from '../../../src/adapter/server/disk/node-disk.ts';
import { Transport } from '../../../src/adapter/server/peers/transport.ts';
import { eventually } from '../../support/eventually.ts';
import { fetchAsOwner } from '../../support/fetch-as-owner.ts';
import { installPackage } from '../../support/installed-package.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { isPosix } from '../../support/platform.ts';
import { uncertainErrors } from '../../support/server-errors.ts';

const run = promisify(execFile);
const root = fileURLToPath(new URL('../../../', import.meta.url));
let folder = '';

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whitewater-embed-'));
});
afterAll(() => rm(folder, { recursive: true }));

interface PackageFile {
  readonly dependencies: Readonly<Record<string, string>>;
  readonly optionalDependencies: Readonly<Record<string, string>>;
}

describe('The npm package', () => {
  beforeAll(async () => void (await installPackage(folder)));

  it('runs the example of the documentation', async () => {
    await copyFile(join(root, 'docs/library/embedding-example.mjs'), join(folder, 'example.mjs'));
    const port = await reservePorts(3);
    const { stdout, stderr } = await run(process.execPath, ['example.mjs', 'data', String(port)], { cwd: folder });
    expect(stderr).toBe('');
    expect(stdout.replaceAll(/^term .*\n/gm, '')).toBe(
      "hello\nhello world\ntrue\nfalse\ngood-bye\n[ 'greeting' ]\nundefined\n",
    );
    expect(stdout).toMatch(/^term \d+: leader n[12]$/m);
  });

  const runProgram = async (name: string, text: string, flags: readonly string[] = []): Promise<string> => {
    await writeFile(join(folder, name), text);
    const { stdout, stderr } = await run(process.execPath, [...flags, name], { cwd: folder });
    return stdout + stderr;
  };

  it('gives the same classes through both entries, with import and with require', async () => {
    const program = `const names = ['whitewater', 'whitewater/client'];
      Promise.all([...names.map(require), ...names.map((name) => import(name))]).then((entries) => {
        for (const name of ['RaftClient', 'RaftStoreError']) console.log(...new Set(entries.map((one) => one[name])));
      });`;
    expect(await runProgram('classes.cjs', program)).toMatch(
      /^\[class RaftClient[\w ]*\]\n\[class RaftStoreError[\w ]*\]\n$/,
    );
  });

  it('loads no server for whitewater/client', async () => {
    const loaded = await runProgram(
      'client.cjs',
      "require('whitewater/client'); console.log(...Object.keys(require.cache));",
    );
    const packages = new Set(loaded.match(/(?<=node_modules[\\/])[^\\/]+/g));
    expect(packages).toEqual(new Set(['whitewater', 'crc-32', 'damerau-levenshtein', 'valibot', 'ws']));
    expect(loaded).not.toContain('raft-store');
  });

  it('runs a node where, as under Jest, require loads no ES module and the errors of Node.js have another class', async () => {
    const address = `127.0.0.1:${await reservePorts(1)}`;
    const program = `globalThis.Error = require('node:vm').runInNewContext('Error');
      require('whitewater').RaftStore.start({ id: 'n1', nodes: { n1: '${address}' }, folder: 'realm' }).then(async (store) => {
        console.log(await store.append('x', 'written'));
        await store.close();
      });`;
    expect(await runProgram('realm.cjs', program, ['--no-experimental-require-module'])).toBe('written\n');
  });

  it('loads in a bundle that is an ES module, whose require needs a global one, and defines none elsewhere', async () => {
    const built = './node_modules/whitewater/dist-node/';
    const read = (name: string): Promise<string> => readFile(join(folder, built, name), 'utf8');
    const [, first = ''] = /^import "(.*)"/.exec(await read('raft-store.mjs')) ?? [];
    const bundle = `const require = (name) => globalThis.require(name.startsWith('.') ? '${built}' + name : name);
      const exports = {};
      ${await read(first)}
      (() => { ${await read('raft-store.cjs')} })();
      console.log(typeof exports.RaftStore);`;
    expect(await runProgram('bundle.mjs', bundle)).toBe('function\n');
    expect(await runProgram('plain.mjs', "import 'whitewater'; console.log(typeof require);")).toBe('undefined\n');
  });

  it('depends on exactly the packages that it loads, and contains the licences of all others', async () => {
    const installed = join(folder, 'node_modules/whitewater');
    const { dependencies, optionalDependencies } = JSON.parse(
      await readFile(join(installed, 'package.json'), 'utf8'),
    ) as PackageFile;
    const names = await readdir(join(installed, 'dist-node'));
    const readCode = async (ending: string): Promise<string> => {
      const paths = names.filter((name) => name.endsWith(ending)).map((name) => join(installed, 'dist-node', name));
      return (await Promise.all(paths.map((path) => readFile(path, 'utf8')))).join('\n');
    };
    const [command, library] = [await readCode('.mjs'), await readCode('.cjs')];
    const imported = [
      ...command.matchAll(/(?:^import .*?|\bimport\()"((?:@[\w-]+\/)?[\w-]+)(?:\/[^"]*)?"[;)]/gm),
      ...library.matchAll(/\brequire\("((?:@[\w-]+\/)?[\w-]+)["/]/g),
    ].flatMap(([, name = '']) => (builtinModules.includes(name) ? [] : [name]));
    expect(new Set(imported)).toEqual(new Set(Object.keys({ ...dependencies, ...optionalDependencies })));
    // Jest refuses it.
    expect(library.includes('import(')).toBe(false);
    // npm cannot install LevelDB on every system, so it is loaded only when a disk needs it.
    expect(Object.keys(optionalDependencies)).toEqual(['classic-level']);
    const licenses = await readFile(join(installed, 'dist-node/licenses.md'), 'utf8');
    for (const name of ['commander', 'msgpackr']) expect(licenses).toContain(`## ${name} - `);
    for (const name of ['fastify', 'ws', ...Object.keys(dependencies)]) expect(licenses).not.toContain(`## ${name} - `);
    // The text of a licence can have headings of its own.
    for (const section of licenses.split(/^(?=## \S+ - \d)/m).slice(1)) expect(section).toMatch(/copyright/i);
  });

  it('has types for a program with "module": "commonjs", whose compiler ignores exports', async () => {
    const program = `import { RaftStore } from 'whitewater';\nimport { RaftClient } from 'whitewater/client';\nexport const read = (store: RaftStore | RaftClient) => store.get('x');\n`;
    await writeFile(join(folder, 'common.ts'), program);
    // node10 is the resolution that "module": "commonjs" implies up to TypeScript 5.
    const options = { module: 'commonjs', moduleResolution: 'node10', ignoreDeprecations: '6.0', target: 'es2022' };
    const compilerOptions = {
      ...options,
      lib: ['es2022'],
      types: [],
      strict: true,
      noEmit: true,
      skipDefaultLibCheck: true,
    };
    await writeFile(join(folder, 'common.json'), JSON.stringify({ compilerOptions, files: ['common.ts'] }));
    const compiler = join(root, 'node_modules/typescript/lib/tsc.js');
    expect((await run(process.execPath, [compiler, '-p', 'common.json'], { cwd: folder })).stdout).toBe('');
  });

  it('has types that reject invalid calls', async () => {
    const options = '{ id: "n1", nodes: { n1: "127.0.0.1:1" }, folder: "data" }';
    const right = [
      `import { RaftStore, RaftStoreError, type RaftStoreOptions } from 'whitewater';`,
      `import { RaftClient, type RaftClientOptions } from 'whitewater/client';`,
      `export const same: typeof import('whitewater').RaftClient = RaftClient;`,
      `export const start = (token: string | undefined) => RaftStore.start({ ...options, token, peerSecret: token });`,
      `export const add = async (to: RaftClientOptions): Promise<string> => (await RaftClient.connect(to)).append('x', 'y');`,
      `export const options: RaftStoreOptions = ${options};`,
      `export async function use(store: RaftStore): Promise<boolean> {`,
      `  store.on('leader', (leader: string | undefined, term: number) => void [leader, term]);`,
      `  const value: string | undefined = await store.get('x', 'lease');`,
      `  const grown: string = await store.append('x', value ?? '');`,
      `  return store.cas('x', undefined, grown);`,
      `}`,
      `export const outcome: 'not-executed' | 'unknown' | 'refused' = new RaftStoreError('WHITEWATER_TIMEOUT', 'x').outcome;`,
      `export async function list(): Promise<readonly string[]> {`,
      `  await using store = await RaftStore.start(options);`,
      `  return store.keys({ prefix: 'a/' });`,
      `}`,
    ];
    const wrong = [
      `import { RaftClient, RaftStore } from 'whitewater';`,
      `// @ts-expect-error endpoints are needed`,
      `export const connect = () => RaftClient.connect({ token: 'x' });`,
      `// @ts-expect-error there is no such event`,
      `export const listen = (store: RaftStore) => store.on('lead', () => undefined);`,
      `// @ts-expect-error a value is a text`,
      `export const set = (store: RaftStore) => store.set('x', 5);`,
      `// @ts-expect-error a folder is needed`,
      `export const start = () => RaftStore.start({ id: 'n1', nodes: {} });`,
    ];
    await writeFile(join(folder, 'right.mts'), right.join('\n'));
    await writeFile(join(folder, 'wrong.mts'), wrong.join('\n'));
    const compiler = join(root, 'node_modules/@typescript/native/bin/tsc');
    const flags = [
      '--strict',
      '--noEmit',
      '--module',
      'nodenext',
      '--target',
      'es2022',
      '--types',
      '',
      '--exactOptionalPropertyTypes',
    ];
    const compiled = await run(process.execPath, [compiler, ...flags, 'right.mts', 'wrong.mts'], { cwd: folder });
    expect(compiled.stdout).toBe('');
  });
});

/** Starts a store as a cluster of one node. */
async function startAlone(name: string): Promise<{ readonly store: RaftStore; readonly options: RaftStoreOptions }> {
  const options: RaftStoreOptions = {
    id: 'n1',
    nodes: { n1: `127.0.0.1:${await reservePorts(1)}` },
    folder: join(folder, name),
    electionTimeoutMs: { min: 20, max: 40 },
    heartbeatMs: 5,
  };
  return { store: await RaftStore.start(options), options };
}

describe('RaftStore', () => {
  it('rejects invalid options with a message', async () => {
    const nodes = { n1: '127.0.0.1:4101' };
    await expect(RaftStore.start({ id: 'n2', nodes, folder })).rejects.toThrow('id must be one of n1, but is n2.');
    await expect(RaftStore.start({ id: 'n1', nodes, folder, heartbeatMs: 1_000 })).rejects.toMatchObject({
      code: 'WHITEWATER_INVALID_OPTION',
      message:
        'heartbeatMs (1,000) must be below electionTimeoutMs.min (300), or followers start elections before they hear from their leader.',
    });
    await expect(RaftStore.start({ id: 'n1', nodes: { n1: 'here' }, folder })).rejects.toThrow(
      'nodes.n1.address must be an address such as 127.0.0.1:4101, but is "here".',
    );
    await expect(RaftStore.start({ id: 'n1', nodes: { n1: '10.0.0.1:4101' }, folder })).rejects.toThrow(
      'Set token (or WHITEWATER_TOKEN) for clients and peerSecret (or WHITEWATER_PEER_SECRET) for the other nodes, or tls',
    );
  });

  it('reports its leader and changes, and keeps its data', async () => {
    const { store, options } = await startAlone('alone');
    const leaders: (string | undefined)[] = [];
    const changes: unknown[] = [];
    store.on('leader', (leader) => leaders.push(leader));
    const unsubscribe = store.on('change', (...change) => changes.push(change));
    await store.set('x', '1');
    await store.append('x', '2');
    unsubscribe();
    await store.delete('x');
    await store.set('y', 'kept');
    await expect(store.set('', 'x')).rejects.toThrow(RaftStoreError);
    await store.close();
    expect(leaders).toContain('n1');
    expect(changes).toEqual([
      ['x', '1', expect.any(Number)],
      ['x', '12', expect.any(Number)],
    ]);
    const again = await RaftStore.start(options);
    expect(await again.get('y')).toBe('kept');
    expect(await again.get('x')).toBeUndefined();
    await again.close();
  });

  it('reports that a snapshot of the leader has replaced its store', async () => {
    const port = await reservePorts(2);
    const nodes = { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}` };
    const client = { attemptTimeoutMs: 1_000, deadlineMs: 180_000, retryDelayMs: 20 };
    const options = { nodes, members: ['n1'], folder: join(folder, 'behind'), client };
    await using first = await RaftStore.start({ id: 'n1', ...options, snapshot: { everyEntries: 1, keepEntries: 0 } });
    await using second = await RaftStore.start({ id: 'n2', ...options });
    await first.set('x', '1');
    await expect.poll(async () => (await fetchAsOwner(`http://${nodes.n1}/status`)).text()).toContain('"snapshot"');
    const restored = new Promise((resolve) => second.on('restore', resolve));
    await second.join('learner');
    expect(await restored).toBeGreaterThan(0);
  });

  it.runIf(isPosix)('leaves no files that other users can read', async () => {
    const { store, options } = await startAlone('private');
    // So much that the database creates further files.
    for (const round of ['a', 'b']) {
      await Promise.all(Array.from({ length: 100 }, (_, at) => store.set(`${round}${at}`, 'x'.repeat(60_000))));
    }
    await store.close();
    const names = await readdir(options.folder, { recursive: true });
    const modes = await Promise.all(names.map(async (name) => (await stat(join(options.folder, name))).mode & 0o077));
    expect(names.filter((_, at) => modes[at] !== 0)).toEqual([]);
  });

  it('continues when a listener throws, and reports the error as an uncaught exception', async () => {
    const thrown: unknown[] = [];
    const microtasks = vi.spyOn(globalThis, 'queueMicrotask').mockImplementation((work) => {
      void Promise.resolve()
        .then(work)
        .catch((error: unknown) => thrown.push(error));
    });
    const nodes = { n1: `127.0.0.1:${await reservePorts(1)}` };
    const store = await RaftStore.start({ id: 'n1', nodes, folder: join(folder, 'thrown') });
    const changes: string[] = [];
    store.on('change', (key) => {
      throw new Error(`No ${key}.`);
    });
    store.on('change', (key) => changes.push(key));
    await store.set('x', '1');
    await store.set('y', '2');
    await store.close();
    microtasks.mockRestore();
    expect(changes).toEqual(['x', 'y']);
    expect(thrown).toEqual([new Error('No x.'), new Error('No y.')]);
  });

  it('rejects arguments of the wrong type, and continues', async () => {
    const { store } = await startAlone('arguments');
    const untyped: { get(...given: unknown[]): Promise<unknown>; set(...given: unknown[]): Promise<unknown> } = store;
    const refused: readonly (readonly [() => Promise<unknown>, string])[] = [
      [() => untyped.set('k'), 'The value must be a string, but is undefined.'],
      [() => untyped.set(5, 'x'), 'The key must be a string, but is 5.'],
      [() => untyped.set('k', {}), 'The value must be a string, but is an object.'],
      [
        () => untyped.get('k', 'quick'),
        'The read mode must be one of log, read-index, lease, follower, stale, but is "quick".',
      ],
    ];
    for (const [call, message] of refused) {
      const code = 'WHITEWATER_INVALID_ARGUMENT';
      await expect(call()).rejects.toMatchObject({ name: 'RaftStoreError', code, outcome: 'refused', message });
    }
    const on: (...given: unknown[]) => unknown = store.on.bind(store) as (...given: unknown[]) => unknown;
    expect(() => on('lead', () => undefined)).toThrow(
      'Unknown event "lead". The events are leader, change, restore, warning and failure.',
    );
    expect(() => on('change')).toThrow('The listener for change must be a function.');
    const start: (...given: unknown[]) => Promise<unknown> = RaftStore.start.bind(RaftStore) as (
      ...given: unknown[]
    ) => Promise<unknown>;
    await expect(start()).rejects.toThrow('RaftStore.start needs an object of options.');
    await expect(start({ id: 'n1', nodes: {} })).rejects.toThrow('folder must be a string, and not empty.');
    await store.set('k', 'v');
    expect(await store.get('k')).toBe('v');
    await store.close();
  });

  it('waits for the writes in progress before it closes', async () => {
    const { store, options } = await startAlone('busy');
    const writes = Promise.all(Array.from({ length: 100 }, (_, at) => store.set(`k${at}`, 'v')));
    await store.close();
    await writes;
    await using again = await RaftStore.start(options);
    expect(await again.keys()).toHaveLength(100);
  });

  it('lists its keys by prefix, in order and in parts', async () => {
    await using store = (await startAlone('keys')).store;
    for (const key of ['b', 'a/2', 'a/10', 'a/1', 'a', 'ab']) await store.set(key, 'v');
    expect(await store.keys({ prefix: 'a/' })).toEqual(['a/1', 'a/10', 'a/2']);
    expect(await store.keys({ limit: 2 })).toEqual(['a', 'a/1']);
    expect(await store.keys({ after: 'a/10', limit: 2 })).toEqual(['a/2', 'ab']);
    await expect(store.keys({ limit: 0 })).rejects.toThrow('The limit must be a number from 1, but is 0.');
  });

  it('gives the node a turn between lists of keys that were requested at once', async () => {
    await using store = (await startAlone('turns')).store;
    await store.set('a', 'v');
    let hasTurnEnded = true;
    const list = async (): Promise<boolean> => {
      await store.keys();
      const isFirstOfTurn = hasTurnEnded;
      hasTurnEnded = false;
      process.nextTick(() => (hasTurnEnded = true));
      return isFirstOfTurn;
    };
    expect(await Promise.all(Array.from({ length: 5 }, list))).toEqual(Array(5).fill(true));
  });

  it.each([null, 'a', 5, ['a']])('rejects %j as a range of keys', async (range) => {
    await using store = (await startAlone('range')).store;
    const untyped: { keys(range: unknown): Promise<unknown> } = store;
    await expect(untyped.keys(range)).rejects.toMatchObject({ code: 'WHITEWATER_INVALID_ARGUMENT' });
  });

  it('says which nodes a new cluster waits for', async () => {
    const port = await reservePorts(2);
    const nodes = { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}` };
    const client = { attemptTimeoutMs: 100, deadlineMs: 300, retryDelayMs: 10 };
    await using store = await RaftStore.start({ id: 'n1', nodes, folder: join(folder, 'waiting'), client });
    await expect(store.set('x', '1')).rejects.toMatchObject({
      code: 'WHITEWATER_UNAVAILABLE',
      message: 'n1 waits for n2 before it creates cluster "whitewater".',
    });
  });

  it('warns of a peer with another secret', async () => {
    const port = await reservePorts(2);
    const options = {
      nodes: { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}` },
      folder: join(folder, 'secrets'),
    };
    await using store = await RaftStore.start({ ...options, id: 'n1', peerSecret: 'one-secret-of-the-peers' });
    const warnings: string[] = [];
    store.on('warning', (message) => warnings.push(message));
    await using _other = await RaftStore.start({
      ...options,
      id: 'n2',
      folder: `${options.folder}-other`,
      peerSecret: 'another-secret-of-the-peers',
    });
    await eventually('a warning names the secret', () => warnings.find((message) => message.includes('secret')));
  });

  it('warns of a known node that runs in another cluster, also if both start at once', async () => {
    const port = await reservePorts(2);
    const nodes = { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}` };
    const start = (id: string): Promise<RaftStore> =>
      RaftStore.start({ id, nodes, members: [id], folder: join(folder, 'separate') });
    for (const id of ['n1', 'n2']) {
      await using alone = await start(id);
      await alone.set('x', id);
    }
    const warnings = new Map<string, string>();
    const startWatched = async (id: string): Promise<RaftStore> => {
      const store = await start(id);
      store.on('warning', (message) => {
        if (message.includes('different clusters')) warnings.set(id, message);
      });
      return store;
    };
    const stores = await Promise.all(['n1', 'n2'].map(startWatched));
    await expect.poll(() => warnings.size).toBe(2);
    expect(warnings.get('n1')).toContain('with an empty data folder and --join');
    await Promise.all(stores.map((store) => store.close()));
  });

  it('refuses stale reads until it is a member', async () => {
    const port = await reservePorts(2);
    const nodes = { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}` };
    const options = { nodes, members: ['n1'], folder: join(folder, 'outside') };
    await using member = await RaftStore.start({ ...options, id: 'n1' });
    await member.set('x', '1');
    await using store = await RaftStore.start({ ...options, id: 'n2' });
    const read = (): Promise<unknown> => store.get('x', 'stale').catch((error: unknown) => error);
    expect(await eventually('it refuses the read', read)).toMatchObject({ code: 'WHITEWATER_UNAVAILABLE' });
  });

  it('says which nodes are missing for a majority', async () => {
    const port = await reservePorts(2);
    const nodes = { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}` };
    const shared = { nodes, folder: join(folder, 'majority') };
    const stores = await Promise.all(['n1', 'n2'].map((id) => RaftStore.start({ ...shared, id })));
    await Promise.all(stores.map((store) => store.set('x', '1')));
    await Promise.all(stores.map((store) => store.close()));
    const client = { attemptTimeoutMs: 100, deadlineMs: 300, retryDelayMs: 10 };
    await using store = await RaftStore.start({ ...shared, id: 'n1', client });
    await expect(store.set('x', '2')).rejects.toThrow('n1 reaches no majority, because it has no connection to n2.');
  });

  it('has no leader after it is closed', async () => {
    const { store } = await startAlone('closed-leader');
    await store.set('x', '1');
    const leaders: (string | undefined)[] = [];
    store.on('leader', (leader) => leaders.push(leader));
    await store.close();
    expect({ leader: store.leader, leaders }).toEqual({ leader: undefined, leaders: [undefined] });
  });

  it('has no leader after it has stopped itself, and says so over HTTP', async () => {
    const started = await startAlone('failed');
    await using store = started.store;
    const url = `http://${String(started.options.nodes['n1'])}`;
    await store.set('x', '1');
    const leaders: (string | undefined)[] = [];
    store.on('leader', (leader) => leaders.push(leader));
    const write = vi.spyOn(NodeDisk.prototype, 'write').mockRejectedValue(new Error('The disk is broken.'));
    const inFlight = await fetchAsOwner(`${url}/kv/x`, { method: 'PUT', body: '2' }).finally(() => write.mockRestore());
    expect({ leader: store.leader, leaders }).toEqual({ leader: undefined, leaders: [undefined] });
    expect(await inFlight.json()).toMatchObject({ status: 504, detail: expect.stringContaining('closed') as string });
    expect(await (await fetchAsOwner(`${url}/status`)).json()).toMatchObject({ role: 'follower' });
    for (const route of ['GET /health', 'GET /ready', 'GET /kv/x', 'PUT /kv/x', 'GET /members', 'POST /snapshot']) {
      const [method = '', path = ''] = route.split(' ');
      const response = await fetchAsOwner(url + path, { method });
      expect(await response.json(), route).toMatchObject({ status: 503, detail: 'n1 has stopped.' });
    }
  });

  it('frees its port if its disk fails while it closes', async () => {
    const { store, options } = await startAlone('failing');
    const close = vi.spyOn(NodeDisk.prototype, 'close').mockRejectedValueOnce(new Error('The disk is gone.'));
    await expect(store.close()).rejects.toMatchObject({ code: 'WHITEWATER_STOPPED', message: 'The disk is gone.' });
    const [disk] = close.mock.contexts;
    close.mockRestore();
    await (disk as NodeDisk).close();
    await (await RaftStore.start(options)).close();
  });

  it('reports an unknown outcome of leave, and does not repeat it, after a server error that proves no refusal', async () => {
    await using store = (await startAlone('proxied')).store;
    const send = vi.spyOn(HttpClient.prototype, 'send');
    onTestFinished(() => send.mockRestore());
    for (const answer of uncertainErrors) {
      send.mockClear().mockResolvedValue({ ...answer, headers: {} });
      await expect(store.leave(), answer.body).rejects.toMatchObject({
        code: 'WHITEWATER_TIMEOUT',
        outcome: 'unknown',
      });
      expect(send).toHaveBeenCalledOnce();
    }
  });

  it('rejects operations after it is closed', async () => {
    const { store, options } = await startAlone('closed');
    await expect(RaftStore.start({ ...options, folder: join(folder, 'elsewhere') })).rejects.toThrow(
      /^n1 cannot listen at 127\.0\.0\.1:\d+: the port is in use\.$/,
    );
    await Promise.all([store.close(), store.close()]);
    const calls = [() => store.set('x', '1'), () => store.get('x'), () => store.join(), () => store.leave()];
    for (const call of calls) {
      const code = 'WHITEWATER_CLOSED';
      await expect(call()).rejects.toMatchObject({ code, outcome: 'not-executed', message: 'n1 is closed.' });
    }
  });

  it('does not send the token to another program at the address of a node', async () => {
    const received: string[] = [];
    const web = createServer(({ headers }, response) => {
      received.push(JSON.stringify(headers));
      response.end('<p>Hello.</p>');
    });
    await new Promise<void>((resolve) => web.listen(0, '127.0.0.1', resolve));
    const { port } = web.address() as AddressInfo;
    const nodes = { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${await reservePorts(1)}` };
    const token = 'the-token-of-this-test';
    const client = { attemptTimeoutMs: 100, deadlineMs: 300, retryDelayMs: 10 };
    const options = { nodes, members: ['n1'], folder: join(folder, 'astray'), token, client };
    const store = await RaftStore.start({ ...options, id: 'n2' });
    await expect(store.join()).rejects.toMatchObject({
      name: 'RaftStoreError',
      outcome: 'not-executed',
      message: 'n2 is not the leader, and is not connected to one. Run whitewater status to see what is missing.',
    });
    expect(received).not.toEqual([]);
    expect(received.join()).not.toContain(token);
    await store.close();
    web.closeAllConnections();
    web.close();
  });

  it('creates no cluster with the option join, although it is the only first member', async () => {
    const nodes = { n1: `127.0.0.1:${await reservePorts(1)}` };
    const client = { attemptTimeoutMs: 100, deadlineMs: 300 };
    await using store = await RaftStore.start({ id: 'n1', nodes, folder: join(folder, 'lost'), client, join: true });
    await expect(store.set('x', '1')).rejects.toThrow('n1 waits until a member of cluster "whitewater" adds it.');
  });

  it('joins and leaves a cluster', async () => {
    const port = await reservePorts(2);
    const nodes = { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}` };
    const shared = { nodes, members: ['n1'], folder: join(folder, 'two') };
    const first = await RaftStore.start({ ...shared, id: 'n1' });
    await first.set('x', '1');
    const second = await RaftStore.start({ ...shared, id: 'n2' });
    await second.join('learner');
    // The learner forwards these reads to the leader, or asks it for the read index.
    for (const mode of ['log', 'read-index', 'lease', 'follower'] as const) {
      expect(await second.get('x', mode)).toBe('1');
    }
    await eventually('the cluster has removed n2', async () =>
      second.leave().then(
        () => true,
        () => undefined,
      ),
    );
    await eventually('n1 is the only member', async () => {
      const { members } = (await (await fetchAsOwner(`http://${nodes.n1}/members`)).json()) as {
        readonly members: unknown[];
      };
      return members.length === 1 ? true : undefined;
    });
    await first.set('x', '2');
    await Promise.all([first.close(), second.close()]);
  });

  it('rejects operations without waiting for their deadline once it has left, until it joins again', async () => {
    const port = await reservePorts(2);
    const nodes = { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}` };
    const shared = { nodes, folder: join(folder, 'left'), client: { deadlineMs: 600_000 } };
    await using first = await RaftStore.start({ ...shared, id: 'n1' });
    await using second = await RaftStore.start({ ...shared, id: 'n2' });
    await Promise.all([first.set('x', '1'), second.set('x', '1')]);
    const leaving = first.leader === 'n1' ? second : first;
    await leaving.leave();
    const readUntilFailure = async (): Promise<never> => {
      for (;;) await leaving.get('x');
    };
    await expect(readUntilFailure()).rejects.toThrow('was removed from the cluster');
    const onTurn = vi.fn<() => void>();
    setTimeout(onTurn);
    await expect(leaving.set('x', '2')).rejects.toMatchObject({ code: 'WHITEWATER_UNAVAILABLE' });
    expect(onTurn).toHaveBeenCalled();
    await leaving.join();
    await leaving.set('x', '3');
  });

  it('can join again after a restart, but not with an empty disk', async () => {
    const port = await reservePorts(2);
    const nodes = { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}` };
    const shared = { nodes, members: ['n1'], folder: join(folder, 'again') };
    await using first = await RaftStore.start({ ...shared, id: 'n1' });
    await first.set('x', '1');
    for (let starts = 0; starts < 2; starts++) {
      await using second = await RaftStore.start({ ...shared, id: 'n2' });
      await second.join('learner');
      expect(await second.get('x')).toBe('1');
    }
    await rm(join(shared.folder, 'n2'), { recursive: true });
    await using emptied = await RaftStore.start({ ...shared, id: 'n2' });
    await expect(emptied.join('learner')).rejects.toThrow('with another disk. Run whitewater member replace n2.');
  });

  it('can join again before it has caught up', async () => {
    const port = await reservePorts(2);
    const nodes = { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}` };
    const shared = { nodes, members: ['n1'], folder: join(folder, 'behind') };
    await using first = await RaftStore.start({ ...shared, id: 'n1' });
    await first.set('x', '1');
    await using second = await RaftStore.start({ ...shared, id: 'n2' });
    const send = vi.spyOn(Transport.prototype, 'send').mockReturnValue('lost');
    onTestFinished(() => send.mockRestore());
    await second.join();
    await first.set('x', '2');
    await expect(second.join()).resolves.toBeUndefined();
    await expect(second.join('learner')).rejects.toThrow('n2 has joined as a voter already.');
  });

  it('repeats its request to join while another change is pending, until its deadline', async () => {
    const port = await reservePorts(3);
    const nodes = { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}`, n3: `127.0.0.1:${port + 2}` };
    const shared = { nodes, members: ['n1'], folder: join(folder, 'pending'), client: { deadlineMs: 600_000 } };
    await using first = await RaftStore.start({ ...shared, id: 'n1' });
    await first.set('x', '1');
    const refusal = { status: 409, headers: {}, body: '{"reason":"change-pending","detail":"A change is pending."}' };
    const send = vi.spyOn(HttpClient.prototype, 'send').mockResolvedValueOnce(refusal);
    onTestFinished(() => send.mockRestore());
    await using second = await RaftStore.start({ ...shared, id: 'n2' });
    await second.join('learner');
    expect(await second.get('x')).toBe('1');
    send.mockResolvedValue(refusal);
    const client = { attemptTimeoutMs: 100, deadlineMs: 300 };
    await using third = await RaftStore.start({ ...shared, id: 'n3', client });
    await expect(third.join()).rejects.toMatchObject({
      code: 'WHITEWATER_UNAVAILABLE',
      message: 'A change is pending.',
    });
  });

  it('joins through another peer if the first one is frozen', async () => {
    const port = await reservePorts(2);
    const nodes = { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}` };
    const shared = { nodes, members: ['n1'], folder: join(folder, 'frozen') };
    await using first = await RaftStore.start({ ...shared, id: 'n1' });
    await first.set('x', '1');
    const frozen = createServer(() => undefined);
    await new Promise<void>((resolve) => frozen.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => frozen.close().closeAllConnections());
    const addresses = [`127.0.0.1:${(frozen.address() as AddressInfo).port}`];
    const start = vi.spyOn(Transport.prototype, 'start');
    onTestFinished(() => start.mockRestore());
    await using second = await RaftStore.start({ ...shared, id: 'n2' });
    const transport = start.mock.contexts[0] as Transport;
    const link = await eventually('n2 is connected to n1', () => transport.status().find(({ connected }) => connected));
    vi.spyOn(transport, 'status').mockReturnValue([{ ...link, id: 'n3', addresses }, link]);
    await second.join('learner');
    expect(await second.get('x')).toBe('1');
  });

  it('can join again as a learner if it asks a peer that has missed its addition', async () => {
    const port = await reservePorts(2);
    const nodes = { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}` };
    const shared = { nodes, members: ['n1'], folder: join(folder, 'lagging') };
    await using first = await RaftStore.start({ ...shared, id: 'n1' });
    await first.set('x', '1');
    await using second = await RaftStore.start({ ...shared, id: 'n2' });
    const lagging = await (await fetchAsOwner(`http://${nodes.n1}/members`)).text();
    const sendRequest = vi.spyOn(HttpClient.prototype, 'send');
    onTestFinished(() => sendRequest.mockRestore());
    sendRequest.mockResolvedValueOnce({ status: 409, headers: {}, body: '{"reason":"nothing-changes"}' });
    sendRequest.mockResolvedValueOnce({ status: 200, headers: {}, body: lagging });
    await expect(second.join('learner')).resolves.toBeUndefined();
  });
});

it('a store with too many waiting writes lets the event loop turn before it refuses another one', async () => {
  const port = await reservePorts(2);
  const nodes = { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}` };
  const store = await RaftStore.start({ id: 'n1', nodes, folder: join(folder, 'full'), client: { deadlineMs: 100 } });
  const waiting = Promise.allSettled(Array.from({ length: 12_000 }, () => store.set('x', '1')));
  const onTurn = vi.fn<() => void>();
  setTimeout(onTurn);
  await expect(store.set('x', '2')).rejects.toMatchObject({ code: 'WHITEWATER_UNAVAILABLE' });
  expect(onTurn).toHaveBeenCalled();
  await waiting;
  await store.close();
});

it.each([' ', '€'])('a store does not keep the text of "%s" of which a value is a part', async (filler) => {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const nodes = { n1: `127.0.0.1:${await reservePorts(1)}` };
  const store = await RaftStore.start({ id: 'n1', nodes, folder: join(folder, `parts-${filler.codePointAt(0)}`) });
  collectGarbage();
  const before = process.memoryUsage().heapUsed;
  for (let at = 0; at < 100; at++) await store.set(`key${at}`, `${at}`.padEnd(500_000, filler).slice(0, 40));
  collectGarbage();
  expect(process.memoryUsage().heapUsed - before).toBeLessThan(25_000_000);
  await store.close();
});
