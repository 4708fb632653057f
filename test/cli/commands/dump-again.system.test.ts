import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { NodeDisk } from '../../../src/adapter/server/disk/node-disk.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { type CommandResult, RunningCommand, startCluster } from '../run-whitewater.ts';

let root = '';
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'whitewater-dump-'));
  await mkdir(join(root, 'whitewater-dump/n1'), { recursive: true });
  await writeFile(join(root, 'whitewater-dump/n1/logs.txt'), 'earlier');
});
afterEach(() => rm(root, { recursive: true, force: true }));

const dump = (...args: readonly string[]): Promise<CommandResult> =>
  new RunningCommand(['dump', ...args], {}, '', root).ended;
const readLog = (folder: string): Promise<string> => readFile(join(root, folder, 'n1/logs.txt'), 'utf8');
const listDumps = async (): Promise<readonly string[]> =>
  (await readdir(root)).filter((name) => name.startsWith('whitewater-dump')).sort();

async function createDisk(folder: string): Promise<void> {
  const disk = await NodeDisk.open(join(root, folder, 'n1'), { cluster: 'shop', node: 'n1', clusterId: 'aaaa' });
  const entries = [{ type: 'no-op', index: 1, term: 1 }] as const;
  await disk.write({ atUs: 1, term: 1, votedFor: 'n1', truncateFrom: undefined, entries });
  await disk.close();
}

it('each dump to the default folder moves the earlier one aside, and the newest has the name', async () => {
  const { command, urls } = await startCluster(1);
  onTestFinished(async () => void (await command.end()));
  const note = 'The earlier dump is now in whitewater-dump-1.\n';
  expect(await dump('--url', urls.join())).toMatchObject({ code: 0, note });
  await writeFile(join(root, 'whitewater-dump/n1/logs.txt'), 'second');
  expect(await dump('--url', urls.join())).toMatchObject({ code: 0 });
  expect(await Promise.all((await listDumps()).map(readLog))).toEqual([
    expect.stringContaining('NO-OP'),
    'earlier',
    'second',
  ]);
});

it('a dump of a data folder moves the earlier one behind the highest number', async () => {
  await createDisk('data');
  await mkdir(join(root, 'whitewater-dump-9'));
  expect(await dump('--data', 'data')).toMatchObject({ code: 0 });
  expect([await readLog('whitewater-dump'), await readLog('whitewater-dump-10')]).toEqual(['NO-OP 1\n', 'earlier']);
});

it('a dump that fails before it has written anything leaves the earlier one in its place', async () => {
  expect(await dump('--url', `127.0.0.1:${await reservePorts(1)}`)).toMatchObject({ code: 5 });
  expect(await dump('--data', 'absent')).toMatchObject({ code: 2 });
  expect(await Promise.all((await listDumps()).map(readLog))).toEqual(['earlier']);
  expect(await listDumps()).toEqual(['whitewater-dump']);
});

it('a dump does not move the data folder that it reads', async () => {
  await createDisk('whitewater-dump/data');
  const { code, note } = await dump('--data', 'whitewater-dump/data');
  expect(code).toBe(2);
  expect(note).toContain('is an input of this command');
  expect(await readLog('whitewater-dump')).toBe('earlier');
});

it('a dump does not move a folder that was named', async () => {
  await createDisk('data');
  expect(await dump('--data', 'data', '--output', 'whitewater-dump')).toMatchObject({ code: 0 });
  expect(await listDumps()).toEqual(['whitewater-dump']);
});
