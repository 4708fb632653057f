import { ClassicLevel } from 'classic-level';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openDirectoryStorage } from '../../../../src/adapter/server/disk/node-disk.ts';
import { JournaledDatabase } from '../../../../src/adapter/server/disk/journaled-database.ts';
import { configurationOf, type Snapshot } from '../../../../src/core/raft/types.ts';
import { partKey } from '../../../../src/core/storage/codec.ts';
import { describeNodeStorage } from '../../../core/storage/acceptance.ts';
import { rawRecords } from '../../../core/storage/raw-records.ts';

const owner = { cluster: 'test', node: 'n3' };

async function newDirectory(): Promise<string> {
  return mkdtemp(join(tmpdir(), 'whitewater-storage-'));
}

describeNodeStorage(
  {
    name: 'LevelStorage in a directory (classic-level)',
    hasRecords: true,
    create: async () => {
      const path = await newDirectory();
      return {
        open: (identity) => openDirectoryStorage(path, identity),
        records: rawRecords(() => new JournaledDatabase(new ClassicLevel(path, { valueEncoding: 'view' }), path)),
        dispose: () => rm(path, { recursive: true, force: true }),
      };
    },
  },
  { describe, it },
);

describe('openDirectoryStorage', () => {
  let path = '';
  beforeEach(async () => {
    path = await newDirectory();
  });
  afterEach(() => rm(path, { recursive: true, force: true }));

  it('rejects a directory that is already open', async () => {
    const storage = await openDirectoryStorage(path, owner);
    await expect(openDirectoryStorage(path, owner)).rejects.toMatchObject({
      name: 'StorageError',
      reason: 'blocked',
      message: expect.stringContaining('another process or tab uses it') as string,
    });
    await storage.close();
  });

  it('rejects a path inside a file', async () => {
    const file = join(path, 'file');
    await writeFile(file, '');
    await expect(openDirectoryStorage(join(file, 'disk'), owner)).rejects.toMatchObject({
      name: 'StorageError',
      reason: 'failed',
      message: expect.stringContaining("n3's disk could not open") as string,
    });
  });

  it('reports a damaged manifest as corrupt', async () => {
    const storage = await openDirectoryStorage(path, owner);
    await storage.load();
    await storage.close();
    const manifest = (await readdir(path)).find((name) => name.startsWith('MANIFEST'));
    const file = join(path, manifest ?? '');
    const bytes = await readFile(file);
    bytes.fill(0xff, 0, 20);
    await writeFile(file, bytes);
    await expect(openDirectoryStorage(path, owner)).rejects.toMatchObject({ name: 'StorageError', reason: 'corrupt' });
  });

  it('deletes all older staged snapshots when it writes a snapshot', async () => {
    const data = new Uint8Array(10);
    const place = { index: 3, term: 1 };
    const snapshot = { ...place, configuration: configurationOf(['n3']), data };
    const write = { term: 1, votedFor: undefined, truncateFrom: undefined, entries: [], atUs: 0 };
    const storage = await openDirectoryStorage(path, owner);
    await storage.load();
    for (const index of [1, 2, 3]) await storage.stageSnapshot({ index, data });
    await storage.write({ ...write, snapshot, compactTo: place });
    await storage.close();
    const again = await openDirectoryStorage(path, owner);
    const records = await again.readRecords();
    await again.close();
    expect([1, 2, 3].filter((index) => records.has(partKey(index, 0)))).toEqual([3]);
  });

  it('keeps the data of a snapshot that is staged before an earlier one is written', async () => {
    const snapshotOf = (index: number, bytes: number): Snapshot => ({
      index,
      term: 1,
      configuration: configurationOf(['n3']),
      data: new Uint8Array(bytes).fill(index),
    });
    const newer = snapshotOf(3, 1_500_000);
    const write = { term: 1, votedFor: undefined, truncateFrom: undefined, entries: [], atUs: 0 };
    const storage = await openDirectoryStorage(path, owner);
    await storage.load();
    await storage.write({ ...write, entries: [1, 2, 3].map((index) => ({ type: 'no-op', index, term: 1 })) });
    await storage.stageSnapshot(newer);
    for (const snapshot of [snapshotOf(2, 10), newer]) {
      await storage.write({ ...write, snapshot, compactTo: { index: snapshot.index, term: 1 } });
    }
    await storage.close();
    const again = await openDirectoryStorage(path, owner);
    expect((await again.load()).snapshot?.data.length).toBe(newer.data.length);
    await again.close();
  });
});
