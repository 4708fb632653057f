import { join } from 'node:path';
import { expect } from 'vitest';
import { RaftStore, type RaftStoreOptions } from '../../src/adapter/server/raft-store.ts';
import { reservePorts } from '../support/free-ports.ts';
import { TOKEN } from './fixtures.ts';

/** Returns the options that wrote `store-data` in that folder, with free ports. */
export async function createStoreOptions(folder: string): Promise<RaftStoreOptions> {
  const port = await reservePorts(3);
  return {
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
}

export function startStores(options: RaftStoreOptions): Promise<readonly [RaftStore, RaftStore, RaftStore]> {
  const start = (id: string): Promise<RaftStore> => RaftStore.start({ ...options, id });
  return Promise.all([start('n1'), start('n2'), start('n3')]);
}

export async function expectKeysInStores(
  stores: readonly RaftStore[],
  stored: Readonly<Record<string, string>>,
): Promise<void> {
  const keys = Object.keys(stored).sort();
  for (const store of stores) {
    expect(await store.keys()).toEqual(keys);
    expect(await Promise.all(keys.map((key) => store.get(key)))).toEqual(keys.map((key) => stored[key]));
  }
}
