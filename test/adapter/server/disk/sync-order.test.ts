import { ClassicLevel } from 'classic-level';
import type * as NodeFs from 'node:fs';
import type * as NodeFsPromises from 'node:fs/promises';
import { statSync } from 'node:fs';
import { cp, mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { JournalFile } from '../../../../src/adapter/server/disk/journal-file.ts';
import { JournaledDatabase } from '../../../../src/adapter/server/disk/journaled-database.ts';
import { NodeDisk } from '../../../../src/adapter/server/disk/node-disk.ts';
import { isPosix } from '../../../support/platform.ts';

// LevelDB's synced batch survives a power failure only after Node.js has synced its folder: that makes the name of a new log durable,
// and empties the drive's cache on macOS. These tests record the steps of a real database in the order in which they end.

const disk = vi.hoisted(() => ({ steps: [] as string[], failure: undefined as Error | undefined }));

vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal<typeof NodeFs>();
  const fsync = (descriptor: number, done: (error: Error | null) => void): void => {
    fs.fsync(descriptor, (error) => {
      if (disk.failure === undefined) disk.steps.push(`sync ${fs.fstatSync(descriptor).ino}`);
      done(disk.failure ?? error);
    });
  };
  return { ...fs, fsync };
});

vi.mock('node:fs/promises', async (importOriginal) => {
  const fs = await importOriginal<typeof NodeFsPromises>();
  const open: typeof fs.open = async (...args) => {
    const file = await fs.open(...args);
    const sync = file.sync.bind(file);
    file.sync = async () => {
      await sync();
      disk.steps.push(`sync ${(await file.stat()).ino}`);
    };
    return file;
  };
  const recordRename: typeof fs.rename = async (from, to) => {
    await fs.rename(from, to);
    disk.steps.push('rename');
  };
  return { ...fs, open, rename: recordRename };
});

/** The method of classic-level behind all chained batches, and the one behind all arrays of operations. */
type Write = (this: unknown, ...args: unknown[]) => Promise<void>;

function recordBatches(prototype: object, method: '_write' | '_batch'): void {
  const methods = prototype as Record<typeof method, Write>;
  const write = methods[method];
  vi.spyOn(methods, method).mockImplementation(async function (this: unknown, ...args) {
    await write.apply(this, args);
    disk.steps.push('batch');
  });
}

let root = '';
let path = '';
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'whitewater-syncs-'));
  path = join(root, 'disk');
  const sample = new ClassicLevel(join(root, 'sample'));
  await sample.open();
  recordBatches(Object.getPrototypeOf(sample.batch()) as object, '_write');
  recordBatches(ClassicLevel.prototype, '_batch');
  await sample.close();
  const clear = Reflect.get<JournalFile, 'clear'>(JournalFile.prototype, 'clear');
  vi.spyOn(JournalFile.prototype, 'clear').mockImplementation(function (this: JournalFile, maxBytes) {
    disk.steps.push('free journal');
    clear.call(this, maxBytes);
  });
  disk.steps = [];
  disk.failure = undefined;
});
afterEach(async () => {
  vi.restoreAllMocks();
  await rm(root, { recursive: true, force: true });
});

const syncOf = (folder: string): string => `sync ${statSync(folder).ino}`;
const put = (key: string, size = 1) => [{ type: 'put', key, value: new Uint8Array(size) }] as const;

async function openDatabase(folder = path): Promise<JournaledDatabase> {
  const level = new ClassicLevel<string, Uint8Array>(folder, { valueEncoding: 'view' });
  const database = new JournaledDatabase(level, folder, { fileBytes: 16 * 1_048_576 });
  await database.open();
  return database;
}

async function recordSteps(work: () => Promise<unknown>): Promise<readonly string[]> {
  disk.steps = [];
  await work();
  return [...disk.steps];
}

describe.runIf(isPosix)('A database behind a journal', () => {
  it('frees the journal only after a sync of the folder has followed each batch', async () => {
    const database = await openDatabase();
    for (const key of ['x', 'y']) await database.batch(put(key, 1_100_000), {});
    const sync = syncOf(path);
    expect(await recordSteps(() => database.close())).toEqual(['batch', sync, 'batch', sync, 'free journal']);
  });

  it('keeps the journal if the folder cannot be synced', async () => {
    const database = await openDatabase();
    await database.batch(put('x'), {});
    disk.failure = new Error('EIO');
    await expect(database.close()).rejects.toThrow('EIO');
    expect(disk.steps).not.toContain('free journal');
  });

  it('confirms a piece of a snapshot, which no journal holds, only after a sync of the folder', async () => {
    const database = await openDatabase();
    const steps = await recordSteps(() => database.batch(put('x'), { isUnordered: true }));
    await database.close();
    expect(steps).toEqual(['batch', syncOf(path)]);
  });

  it('syncs the files that LevelDB has written at the start, and the records that it got from the journal', async () => {
    const database = await openDatabase();
    await database.batch(put('x'), {});
    const killed = join(root, 'killed');
    await cp(path, killed, { recursive: true });
    await database.close();
    disk.steps = [];
    const restarted = await openDatabase(killed);
    const steps = [...disk.steps];
    await restarted.close();
    expect(steps).toEqual([syncOf(killed), 'batch', syncOf(killed)]);
  });

  it('syncs its folder also after that was moved', async () => {
    const database = await openDatabase();
    await database.batch(put('x'), {});
    const moved = join(root, 'moved');
    await rename(path, moved);
    expect(await recordSteps(() => database.close())).toEqual(['batch', syncOf(moved), 'free journal']);
  });
});

describe.runIf(isPosix)('The disk of a node', () => {
  const openDisk = (): Promise<NodeDisk> => NodeDisk.open(join(root, 'n1'), { cluster: 'shop', node: 'n1' });

  it('syncs the name of its database at each start, because an interrupted start may have renamed it', async () => {
    await (await openDisk()).close();
    expect(await recordSteps(async () => (await openDisk()).close())).toContain(syncOf(join(root, 'n1')));
  });

  it('syncs the copy of a database that has lost a file before the copy takes its place', async () => {
    const node = await openDisk();
    await node.write({ atUs: 1, term: 1, votedFor: 'n1', truncateFrom: undefined, entries: [] });
    await rm(join(root, 'n1/disk/CURRENT'));
    const steps = await recordSteps(() => node.close());
    expect(steps.slice(-4)).toEqual([syncOf(join(root, 'n1/disk')), 'rename', 'rename', syncOf(join(root, 'n1'))]);
  });
});
