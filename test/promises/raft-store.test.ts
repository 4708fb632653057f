import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RaftStore, RaftStoreError, type RaftStoreOptions } from '../../src/adapter/server/raft-store.ts';
import { reservePorts } from '../support/free-ports.ts';
import { expected, TOKEN, unpackDataFolders } from './fixtures.ts';

// test/adapter/server/raft-store.system.test.ts checks that programs find the packed package by `import` and `require`.

async function expectError(failing: Promise<unknown>, code: string, outcome: string): Promise<void> {
  await expect(failing).rejects.toBeInstanceOf(RaftStoreError);
  await expect(failing).rejects.toMatchObject({ name: 'RaftStoreError', code, outcome });
}

describe('RaftStore on a stored folder', () => {
  let folder: string;
  let options: RaftStoreOptions;
  let stores: readonly [RaftStore, RaftStore, RaftStore];

  beforeAll(async () => {
    folder = await unpackDataFolders();
    const port = await reservePorts(3);
    options = {
      id: 'n1',
      nodes: { n1: `127.0.0.1:${port}`, n2: `127.0.0.1:${port + 1}`, n3: `127.0.0.1:${port + 2}` },
      folder: join(folder, 'store-data'),
      cluster: 'embedded',
      members: ['n1', 'n2'],
      token: TOKEN,
      electionTimeoutMs: { min: 800, max: 1_200 },
      heartbeatMs: 100,
      quotaBytes: 10_000_000,
      snapshot: { everyEntries: 20, everyBytes: 1_000_000, keepEntries: 5 },
      client: { attemptTimeoutMs: 1_000, deadlineMs: 60_000, retryDelayMs: 20 },
    };
    const start = (id: string): Promise<RaftStore> => RaftStore.start({ ...options, id });
    stores = await Promise.all([start('n1'), start('n2'), start('n3')]);
  });

  afterAll(async () => {
    await Promise.all(stores.map((store) => store.close()));
    await rm(folder, { recursive: true });
  });

  it('has all keys on every node', async () => {
    const keys = Object.keys(expected.keys).sort();
    for (const store of stores) {
      expect(await store.keys()).toEqual(keys);
      expect(await Promise.all(keys.map((key) => store.get(key)))).toEqual(keys.map((key) => expected.keys[key]));
    }
  });

  it('has the same methods, results and events', async () => {
    const [first, second, third] = stores;
    for (const name of ['leader', 'restore', 'warning', 'failure'] as const) first.on(name, () => undefined)();
    const changes: unknown[] = [];
    second.on('change', (...change) => changes.push(change));
    expect([first.id, first.leader]).toEqual(['n1', expect.any(String)]);
    await expect(first.set('p', '1')).resolves.toBeUndefined();
    expect(await second.append('p', '2')).toBe('12');
    expect([await third.cas('p', '12', '3'), await first.cas('p', undefined, '4')]).toEqual([true, false]);
    for (const mode of ['log', 'read-index', 'lease', 'follower', 'stale'] as const) {
      expect(await first.get('p', mode), mode).toBe('3');
    }
    await first.delete('p');
    expect(await second.get('p')).toBeUndefined();
    expect(changes).toEqual(['1', '12', '3', undefined].map((value): unknown[] => ['p', value, expect.any(Number)]));
    expect(await first.keys({ prefix: 'k1', after: 'k10', limit: 2 })).toEqual(['k11', 'k12']);
    await third.join('voter');
    await third.leave();
  });

  it('rejects with the same codes and outcomes', async () => {
    const [first] = stores;
    await expectError(first.set('x'.repeat(257), '1'), 'WHITEWATER_INVALID_ARGUMENT', 'refused');
    await expectError(RaftStore.start({ ...options, id: 'n9' }), 'WHITEWATER_INVALID_OPTION', 'not-executed');
    await first.close();
    await expectError(first.get('p'), 'WHITEWATER_CLOSED', 'not-executed');
  });
});

it.each([
  ['WHITEWATER_NO_SPACE', 'WHITEWATER_NO_SPACE', 'not-executed'],
  ['unknown', 'WHITEWATER_TIMEOUT', 'unknown'],
  ['refused', 'WHITEWATER_REFUSED', 'refused'],
  ['not-taken', 'WHITEWATER_UNAVAILABLE', 'not-executed'],
] as const)('a program can create a RaftStoreError from %s', (reason, code, outcome) => {
  expect(new RaftStoreError(reason, 'A mock failed.')).toMatchObject({ code, outcome, message: 'A mock failed.' });
});
