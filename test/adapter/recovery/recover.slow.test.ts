import { createHash } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { LOCAL_CLUSTER } from '../../../src/adapter/supervisor/cluster-folder.ts';
import { NodeDisk } from '../../../src/adapter/server/disk/node-disk.ts';
import { MAX_COUNT } from '../../../src/core/raft/message.ts';
import { eventually } from '../../support/eventually.ts';
import { runInProcess, runClient } from '../../cli/run-in-process.ts';
import {
  type CommandResult,
  readToken,
  RunningCommand,
  runWhitewater,
  startCluster,
  type StartedCluster,
} from '../../cli/run-whitewater.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { listed } from '../../../src/core/base/text.ts';
import { expectPrivate } from '../../support/platform.ts';

let root = '';
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'whitewater-recovery-'));
});
afterEach(() => rm(root, { recursive: true, force: true }));

type Headers = Readonly<Record<string, string>>;

/** Starts the cluster in a data folder, and returns the address of its node. */
async function startSaved(
  folder: string,
  node = 'n1',
): Promise<{ readonly command: RunningCommand; readonly url: string; readonly headers: Headers }> {
  const first = await reservePorts(5);
  const command = new RunningCommand(['cluster', '--data', folder, `--port=${first}`, '--json']);
  onTestFinished(async () => void (await command.end()));
  await command.waitForFact('ready');
  const headers = { authorization: `Bearer ${await readToken(command)}` };
  return { command, url: `http://127.0.0.1:${first - 1 + Number(node.slice(1))}`, headers };
}

/** Writes keys one after the other until it is stopped. */
class Writer {
  /** The log index of each acknowledged write, in order. */
  readonly acknowledged: { readonly key: string; readonly index: number }[] = [];
  started = 0;
  readonly #name: string;
  readonly #urls: readonly string[];
  readonly #headers: Headers;
  #isStopped = false;
  readonly #running: Promise<void>;

  constructor(name: string, { urls, authorized }: StartedCluster) {
    this.#name = name;
    this.#urls = urls;
    this.#headers = authorized;
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      const key = `${this.#name}.${this.started}`;
      this.started += 1;
      const url = this.#urls[this.started % this.#urls.length] ?? '';
      const response = await fetch(`${url}/kv/${key}`, {
        method: 'PUT',
        body: key,
        headers: this.#headers,
      }).catch(() => undefined);
      const index = Number(response?.headers.get('whitewater-index') ?? 0);
      if (response?.status === 204) this.acknowledged.push({ key, index });
    }
  }
}

async function waitForWrites(writers: readonly Writer[], count: number): Promise<void> {
  const goal = writers.map(({ acknowledged }) => acknowledged.length + count);
  const isDone = (): boolean => writers.every(({ acknowledged }, at) => acknowledged.length >= (goal[at] ?? 0));
  await eventually('the clients have written', () => (isDone() ? true : undefined));
}

/** The parts of the output of `whitewater recover --json` that are checked. */
interface RecoveryReport {
  readonly clusterId: string;
  readonly best: string;
  readonly disks: readonly { readonly folder: string; readonly lastIndex: number }[];
  readonly created: { readonly node: string; readonly clusterId: string };
}

const portOf = (url = ''): number => Number(new URL(url).port);

const jsonOf = ({ out }: CommandResult): Record<string, unknown> => JSON.parse(out) as Record<string, unknown>;

/** A digest of all files. */
async function digestOf(folder: string): Promise<string> {
  const hash = createHash('sha256');
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  for (const entry of entries.filter((one) => one.isFile())) {
    hash.update(entry.name).update(await readFile(join(entry.parentPath, entry.name)));
  }
  return hash.digest('hex');
}

describe('whitewater recover', () => {
  it('continues a cluster whose majority is lost, with all its acknowledged writes that are left', async () => {
    const data = join(root, 'data');
    const cluster = await startCluster(5, ['--data', data]);
    const { command, urls, leader, authorized } = cluster;
    onTestFinished(async () => void (await command.end()));
    const append = (url: string, headers: Headers): Promise<Response> =>
      fetch(`${url}/kv/once/append`, {
        method: 'POST',
        body: 'a',
        headers: { ...headers, 'whitewater-client': 'me', 'whitewater-sequence': '1' },
      });
    expect((await append(urls[0] ?? '', authorized)).status).toBe(204);
    const writers = ['a', 'b', 'c'].map((name) => new Writer(name, cluster));
    await waitForWrites(writers, 50);
    if (process.platform === 'linux') {
      const inUse = await runInProcess(['recover', relative('', data)]);
      expect(inUse).toMatchObject({ code: 1, note: expect.stringMatching(/is in use by process \d+/) as string });
    }
    const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const lost = [leader, ...nodes.filter((node) => node !== leader)].slice(0, 3);
    const left = nodes.filter((node) => !lost.includes(node));
    const url = urls[nodes.indexOf(left[0] ?? '')] ?? '';
    for (const node of lost) {
      await fetch(`${url}/processes/${node}/kill`, { method: 'POST', headers: authorized });
    }
    // Their unfinished requests end with the cluster.
    await Promise.all([command.end(), ...writers.map((writer) => writer.stop())]);
    for (const node of lost) await rm(join(data, node), { recursive: true });

    const before = await digestOf(data);
    const report = await runInProcess(['recover', data]);
    expect(report).toMatchObject({ code: 0, note: '' });
    expect(report.out).toContain(`The disks of ${listed([...lost].sort())} are missing or damaged.`);
    const into = join(root, 'new');
    const recovered = await runInProcess(['recover', data, '--into', into, '--json']);
    expect(recovered).toMatchObject({ code: 0, note: '' });
    expect(await digestOf(data)).toBe(before);
    const { clusterId, best, disks, created } = jsonOf(recovered) as unknown as RecoveryReport;
    expect(created.clusterId).not.toBe(clusterId);
    const { lastIndex = 0 } = disks.find(({ folder }) => folder === best) ?? {};
    const survived = writers.flatMap(({ acknowledged }) => acknowledged.filter(({ index }) => index <= lastIndex));
    expect(survived.length).toBeGreaterThan(100);

    const saved = await startSaved(into, created.node);
    const read = async (key: string): Promise<string> =>
      (await fetch(`${saved.url}/kv/${key}`, { headers: saved.headers })).text();
    for (const { key } of survived) expect(await read(key)).toBe(key);
    // The client never learned the outcome, and repeats its request.
    expect((await append(saved.url, saved.headers)).status).toBe(204);
    expect(await read('once')).toBe('a');

    const [added = ''] = lost;
    expect(await runClient(['member', 'add', added, '--url', saved.url])).toMatchObject({ code: 0 });
    await eventually(`${added} is a voter`, async () => {
      const { members } = jsonOf(await runClient(['member', 'list', '--json', '--url', saved.url])) as {
        readonly members: readonly { readonly node: string; readonly role: string }[];
      };
      return members.some(({ node, role }) => node === added && role === 'voter') ? true : undefined;
    });
    await saved.command.end();
  });
});

describe('A cluster whose term leaves no room for elections', () => {
  it('elects no leader, and works again after whitewater recover', async () => {
    const data = join(root, 'data');
    const { command, urls } = await startCluster(3, ['--data', data]);
    onTestFinished(async () => void (await command.end()));
    expect(await runClient(['put', 'x', 'kept', '--url', urls.join()])).toMatchObject({ code: 0 });
    await command.end();
    for (const node of ['n1', 'n2', 'n3']) {
      const disk = await NodeDisk.open(join(data, node), { cluster: LOCAL_CLUSTER, node });
      const write = { votedFor: undefined, truncateFrom: undefined, entries: [], atUs: 0 };
      await disk.write({ ...write, term: MAX_COUNT - 1 });
      await disk.close();
    }
    const stuck = new RunningCommand(['cluster', '--data', data, `--port=${portOf(urls[0])}`, '--json']);
    onTestFinished(async () => void (await stuck.end()));
    await stuck.waitForFact('data');
    expect(await runClient(['put', 'y', 'lost', '--url', urls[0] ?? ''])).not.toMatchObject({ code: 0 });
    await stuck.end();

    const into = join(root, 'new');
    expect(await runInProcess(['recover', data, '--into', into, '--json'])).toMatchObject({ code: 0, note: '' });
    const [node = ''] = (await readdir(into)).filter((name) => /^n\d$/.test(name));
    const saved = await startSaved(into, node);
    expect(await runClient(['get', 'x', '--url', saved.url])).toMatchObject({ code: 0, out: 'kept\n' });
    expect(await runClient(['put', 'x', 'new', '--url', saved.url])).toMatchObject({ code: 0 });
    await saved.command.end();
  });
});

describe('whitewater backup', () => {
  it('saves one moment of a cluster while clients write, and restore creates a cluster from it', async () => {
    const cluster = await startCluster(3);
    onTestFinished(async () => void (await cluster.command.end()));
    const writers = ['a', 'b', 'c'].map((name) => new Writer(name, cluster));
    await waitForWrites(writers, 50);
    const before = writers.map(({ acknowledged }) => acknowledged.length);
    const file = join(root, 'backup');
    const ended = await runWhitewater(['backup', file, '--json', '--url', cluster.urls.join()]);
    const after = writers.map(({ started }) => started);
    expect(ended).toMatchObject({ code: 0, note: '' });
    await waitForWrites(writers, 10);
    await Promise.all(writers.map((writer) => writer.stop()));
    await cluster.command.end();
    await expectPrivate(file);
    expect(await readdir(root)).toEqual(['backup']);

    const into = join(root, 'new');
    const restored = await runInProcess(['restore', file, '--into', into, '--json']);
    expect(jsonOf(restored)).toMatchObject({ node: 'n1', keys: jsonOf(ended)['keys'] });
    const saved = await startSaved(into);
    const has = async (key: string): Promise<boolean> =>
      (await fetch(`${saved.url}/kv/${key}`, { headers: saved.headers })).status === 200;
    let total = 0;
    for (const [at, name] of ['a', 'b', 'c'].entries()) {
      let count = 0;
      while (await has(`${name}.${count}`)) count += 1;
      expect(count, `the writes of ${name} before the backup`).toBeGreaterThanOrEqual(before[at] ?? 0);
      expect(count, `the writes of ${name} until its end`).toBeLessThanOrEqual(after[at] ?? 0);
      total += count;
    }
    expect(total, 'no write is there without the ones before it').toBe(jsonOf(ended)['keys']);
    await saved.command.end();
  });
});
