import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { chmod, cp, mkdir, mkdtemp, readdir, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { KvStateMachine } from '../../../src/core/kv/state-machine.ts';
import { SnapshotWriter } from '../../../src/core/kv/store-snapshot.ts';
import { configurationOf, type Entry } from '../../../src/core/raft/types.ts';
import { NodeDisk } from '../../../src/adapter/server/disk/node-disk.ts';
import { fixturePath } from '../../promises/fixtures.ts';
import { extractArchive } from '../../support/extract-archive.ts';
import { linkFolder } from '../../support/platform.ts';
import { runInProcess } from '../run-in-process.ts';

let root = '';
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'whitewater-dump-'));
});
afterEach(() => rm(root, { recursive: true, force: true }));

const at = (path: string): string => join(root, path);
const read = (name: string): Promise<string> => readFile(at(`out/${name}`), 'utf8');
const vote = { term: 2, votedFor: 'n3', truncateFrom: undefined };

const entryAt = (index: number): Entry => ({
  type: 'command',
  index,
  term: 1,
  command: {
    client: 'c1',
    sequence: index,
    firstUnanswered: index,
    operation: { type: 'set', key: `key${index}`, value: 'a\nb' },
  },
});
const linesOf = (...indexes: readonly number[]): string => indexes.map((index) => `SET key${index} a\\nb 1\n`).join('');

async function openDisk(count: number): Promise<NodeDisk> {
  const disk = await NodeDisk.open(at('data/n1'), { cluster: 'shop', node: 'n1', clusterId: 'aaaa' });
  await disk.write({ ...vote, atUs: 1, entries: Array.from({ length: count }, (_, place) => entryAt(place + 1)) });
  return disk;
}

async function pathsIn(folder: string): Promise<readonly string[]> {
  return ['.', ...(await readdir(folder, { recursive: true }))].sort().map((name) => join(folder, name));
}

async function fingerprint(path: string): Promise<unknown> {
  const found = await stat(path);
  return [
    path,
    found.mode,
    found.isFile() && [
      found.mtimeMs,
      createHash('sha256')
        .update(await readFile(path))
        .digest('hex'),
    ],
  ];
}

/** Also expects that names, bytes, modes and times in the data folder stay the same. */
async function dump(data: string, output = 'out', ...flags: readonly string[]) {
  const survey = async (): Promise<unknown> => Promise.all((await pathsIn(at(data))).map(fingerprint));
  const before = await survey();
  const result = await runInProcess(['dump', at(output), '--data', at(data), ...flags]);
  expect(await survey()).toEqual(before);
  return result;
}

test('gives the log, and the index of the snapshot as a lower bound', async () => {
  const disk = await openDisk(3);
  const store = new KvStateMachine();
  for (const index of [1, 2]) store.apply(entryAt(index));
  const data = new SnapshotWriter(store.save()).step() ?? new Uint8Array();
  const snapshot = { index: 2, term: 1, configuration: configurationOf(['n1']), data };
  await disk.write({ ...vote, atUs: 2, entries: [], snapshot });
  await disk.close();
  const { code, out } = await dump('data/n1', 'out', '--json');
  expect(code).toBe(0);
  expect(JSON.parse(out)).toMatchObject({ dumped: [{ node: 'n1', firstIndex: 1, commitIndexAtLeast: 2 }] });
  expect(await read('n1/logs.txt')).toBe(linesOf(1, 2, 3));
  expect(await read('n1/metadata.txt')).toMatch(/^2 2 n3\n# .*lower bound.*\n$/);
});

test('gives the term and the vote of a node without entries', async () => {
  await (await openDisk(0)).close();
  expect(await dump('data')).toMatchObject({ code: 0 });
  expect(await read('n1/metadata.txt')).toMatch(/^0 2 n3\n/);
});

test('reads a read-only folder', async () => {
  await (await openDisk(2)).close();
  const paths = await pathsIn(at('data'));
  await Promise.all(paths.map((path) => chmod(path, 0o555)));
  const result = await dump('data');
  await Promise.all(paths.map((path) => chmod(path, 0o700)));
  expect(result).toMatchObject({ code: 0, note: '' });
  expect(await read('n1/logs.txt')).toBe(linesOf(1, 2));
});

test.each(['cluster-data', 'store-data', 'version-1'])('reads %s of an earlier release', async (name) => {
  await extractArchive(fixturePath('data-folders.tar.gz'), root);
  await cp(fixturePath('../version-1/n1'), at('version-1'), { recursive: true });
  expect(await dump(name)).toMatchObject({ code: 0, note: '' });
  expect(await read('n1/logs.txt')).toMatch(/^(?:SET|APPEND) /m);
});

test.each([false, true])('reads up to a torn write, and warns if it was acknowledged: %s', async (wasAcknowledged) => {
  const disk = await openDisk(2);
  await cp(at('data/n1'), at('torn'), { recursive: true, filter: (path) => !path.endsWith('LOCK') });
  await disk.write({ ...vote, atUs: 2, entries: [entryAt(3)] });
  const journal = at('torn/disk/journal-0');
  await cp(at('data/n1/disk/journal-0'), journal);
  await disk.close();
  if (wasAcknowledged) await cp(at('data/n1/marker'), at('torn/marker'));
  await truncate(journal, (await readFile(journal)).indexOf('key3'));
  const { code, note } = await dump('torn');
  expect(await read('n1/logs.txt')).toBe(linesOf(1, 2));
  expect(code).toBe(wasAcknowledged ? 1 : 0);
  for (const text of [note, await read('n1/metadata.txt')]) expect(text.includes('may lack')).toBe(wasAcknowledged);
});

test('names a second folder of the same node, and does not write over the first', async () => {
  await (await openDisk(1)).close();
  await cp(at('data/n1'), at('data/n2'), { recursive: true });
  const { code, note } = await dump('data');
  expect(code).toBe(1);
  expect(note).toContain('is left out. It belongs to n1');
});

test.each(['data', 'data/n1/dump', 'link/new'])('does not write to %s in the data folder', async (output) => {
  await (await openDisk(1)).close();
  await linkFolder(at('data/n1'), at('link'));
  const { code, note } = await dump('data/n1', output);
  expect(code).toBe(2);
  expect(note).toContain('would change the data folder');
});

test('says in one sentence that a folder is not that of a node, and writes nothing', async () => {
  await mkdir(at('photos'));
  const { code, note } = await dump('photos');
  expect(code).toBe(2);
  expect(note).toMatch(/^.*photos is not a data folder[^.]*\.\n$/);
  expect(await readdir(root)).toEqual(['photos']);
});

test('finds the cluster in the folder of whitewater host, and does not choose among several', async () => {
  await (await openDisk(1)).close();
  await writeFile(at('data/cluster.yml'), '');
  await cp(at('data'), at('machines/hosted-1'), { recursive: true });
  expect(await dump('machines')).toMatchObject({ code: 0 });
  await cp(at('data'), at('machines/hosted-2'), { recursive: true });
  expect((await dump('machines')).note).toMatch(/several clusters.*hosted-1 and .*hosted-2/);
});

test('refuses a folder that another process uses', async () => {
  await (await openDisk(1)).close();
  const program = `const { ClassicLevel } = require('classic-level');
    (globalThis.held = new ClassicLevel(process.argv[1])).open().then(() => console.log('open'));
    process.stdin.resume();`;
  const holder = spawn(process.execPath, ['--eval', program, at('data/n1/disk')]);
  const ended = once(holder, 'close');
  try {
    await once(holder.stdout, 'data');
    const { code, note } = await runInProcess(['dump', at('out'), '--data', at('data')]);
    expect(code).toBe(1);
    expect(note).toMatch(/in use.* Dump a running node without --data/);
  } finally {
    holder.kill();
    await ended;
  }
});
