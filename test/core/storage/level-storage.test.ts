import { describe, expect, it } from 'vitest';
import type { StorageWrite } from '../../../src/core/driver/ports.ts';
import type { Entry } from '../../../src/core/raft/types.ts';
import { LevelStorage, type RecordDatabase } from '../../../src/core/storage/level-storage.ts';
import { createMemoryDatabase } from '../../../src/core/storage/memory-database.ts';

const owner = { cluster: 'test', node: 'n3' };

function write(index: number): StorageWrite {
  const entries: Entry[] = [{ type: 'no-op', index, term: 1 }];
  return { term: 1, votedFor: undefined, truncateFrom: undefined, entries, atUs: index };
}

/** Makes the next batch of the database fail, and counts the attempts. */
function breakable(database: RecordDatabase): { failure: Error | undefined; batches: number } {
  const state: { failure: Error | undefined; batches: number } = { failure: undefined, batches: 0 };
  const batch = database.batch.bind(database);
  Reflect.set(database, 'batch', (...write: Parameters<RecordDatabase['batch']>) => {
    state.batches += 1;
    const { failure } = state;
    state.failure = undefined;
    if (failure !== undefined) throw failure;
    return batch(...write);
  });
  return state;
}

describe('LevelStorage after a failed write', () => {
  it('reports the reason, refuses further writes, and keeps its content', async () => {
    const database = createMemoryDatabase();
    const state = breakable(database);
    const storage = await LevelStorage.open(database, owner);
    await storage.load();
    await storage.write(write(1));
    state.failure = new DOMException('Quota exceeded.', 'QuotaExceededError');
    await expect(storage.write(write(2))).rejects.toMatchObject({
      reason: 'full',
      message: 'n3 could not write, because the browser’s storage was full.',
    });
    const { batches } = state;
    await expect(storage.write(write(2))).rejects.toMatchObject({
      reason: 'failed',
      message: expect.stringMatching(
        /^n3's disk rejected a write: an earlier write failed: n3 could not write/,
      ) as string,
    });
    expect(state.batches).toBe(batches);
    await storage.close();
    const reopened = await LevelStorage.open(database, owner);
    expect((await reopened.load()).entries).toEqual(write(1).entries);
    await reopened.write(write(2));
  });

  it('refuses the writes that were already queued', async () => {
    const database = createMemoryDatabase();
    const state = breakable(database);
    const storage = await LevelStorage.open(database, owner);
    await storage.load();
    state.failure = new Error('the cable fell out');
    const outcomes = await Promise.allSettled([storage.write(write(1)), storage.write(write(2)), storage.close()]);
    expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'rejected', 'fulfilled']);
  });
});

describe('LevelStorage', () => {
  it('rejects a write before the first read', async () => {
    const storage = await LevelStorage.open(createMemoryDatabase(), owner);
    await expect(storage.write(write(1))).rejects.toMatchObject({
      reason: 'failed',
      message: "n3's disk rejected a write: it was not read before.",
    });
  });

  it('makes one batch of each write', async () => {
    const database = createMemoryDatabase();
    const storage = await LevelStorage.open(database, owner);
    await storage.load();
    const state = breakable(database);
    await storage.write(write(1));
    await storage.write({ ...write(2), term: 2, votedFor: 'n1' });
    await storage.write({ ...write(2), truncateFrom: 1, entries: [] });
    expect(state.batches).toBe(3);
  });

  it('completes the writes in flight before it closes', async () => {
    const database = createMemoryDatabase();
    const storage = await LevelStorage.open(database, owner);
    await storage.load();
    const done = storage.write(write(1));
    await storage.close();
    await done;
    await database.open();
    expect((await database.iterator({ highWaterMarkBytes: 16_777_216 }).nextv(1_000)).map(([key]) => key)).toContain(
      'log/0000000000000001',
    );
  });
});

describe('LevelStorage.copyFrom', () => {
  const disk = async (): Promise<LevelStorage> => LevelStorage.open(createMemoryDatabase(), owner);

  it('replaces all records, and allows writes after the next load', async () => {
    const [storage, copy] = [await disk(), await disk()];
    await storage.load();
    await storage.write(write(1));
    await copy.copyFrom(storage);
    await storage.write(write(2));
    await storage.write({ ...write(3), term: 2, votedFor: 'n1' });
    await storage.copyFrom(copy);
    await expect(storage.write(write(2))).rejects.toMatchObject({ reason: 'failed' });
    const again = await disk();
    await again.copyFrom(storage);
    expect(await again.load()).toEqual({ term: 1, votedFor: undefined, entries: write(1).entries, atUs: 1 });
    await again.write(write(2));
    expect((await again.load()).entries).toHaveLength(2);
  });

  it('changes nothing if the other disk is empty', async () => {
    const storage = await disk();
    await storage.load();
    await storage.write(write(1));
    await expect(storage.copyFrom(await disk())).rejects.toMatchObject({
      reason: 'corrupt',
      message: "n3's disk is unchanged, because the disk to copy is empty.",
    });
    expect((await storage.load()).entries).toEqual(write(1).entries);
  });
});

describe('An empty disk', () => {
  it('is initialized for a new node, and corrupt for a node that has run before', async () => {
    const fresh = await LevelStorage.open(createMemoryDatabase(), owner);
    expect(await fresh.load()).toMatchObject({ term: 0, atUs: -1 });
    const database = createMemoryDatabase();
    const storage = await LevelStorage.open(database, owner);
    await expect(storage.load(true)).rejects.toMatchObject({
      reason: 'corrupt',
      message: expect.stringMatching(/^n3's disk is corrupt: it is empty.*stays down/) as string,
    });
    // Loading did not create anything.
    await expect(storage.load(true)).rejects.toMatchObject({ reason: 'corrupt' });
  });
});
