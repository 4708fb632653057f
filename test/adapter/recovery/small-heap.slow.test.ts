import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { encodeBackupStart } from '../../../src/adapter/server/disk/backup-file.ts';
import { NodeDisk } from '../../../src/adapter/server/disk/node-disk.ts';
import { SnapshotWriter } from '../../../src/core/kv/store-snapshot.ts';
import { configurationOf } from '../../../src/core/raft/types.ts';
import { runWhitewater } from '../../cli/run-whitewater.ts';

const SMALL_HEAP = { NODE_OPTIONS: '--max-old-space-size=64' };

let root = '';
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'whitewater-heap-'));
});
afterEach(() => rm(root, { recursive: true, force: true }));

/** A snapshot up to entry `index` whose keys have 1,000 bytes each. The values depend on the index. */
function snapshotOf(keyCount: number, index: number): Uint8Array {
  const keys = Array.from({ length: keyCount }, (_, at) => `k${at}`);
  const value = String(index).padEnd(1_000, 'x');
  const writer = new SnapshotWriter({ lastApplied: index, keys, values: keys.map(() => value), sessions: [] });
  let data = writer.step();
  while (data === undefined) data = writer.step();
  return data;
}

describe('A command with a heap of 64 MiB', () => {
  it('saves a backup of 100 MB', async () => {
    const start = encodeBackupStart({ cluster: 'shop', clusterId: 'a', node: 'n1', index: 1, term: 1, createdMs: 0 });
    const backup = Buffer.concat([start, snapshotOf(100_000, 1)]);
    const server = createServer((_request, response) => response.end(backup));
    onTestFinished(() => void server.close());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const ended = await runWhitewater(['backup', join(root, 'backup'), '--url', url], SMALL_HEAP);
    expect(ended).toMatchObject({ code: 0, out: expect.stringContaining('Saved 100,000 keys') as string });
  });

  it('recovers from five folders with different stores of 25 MB', async () => {
    const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
    for (const [at, node] of nodes.entries()) {
      const place = { index: at + 1, term: 1 };
      const snapshot = { ...place, configuration: configurationOf(nodes), data: snapshotOf(25_000 + at, place.index) };
      const disk = await NodeDisk.open(join(root, 'data', node), { cluster: 'shop', node, clusterId: 'a' });
      const write = { term: 1, votedFor: undefined, truncateFrom: undefined, atUs: 1, entries: [] };
      await disk.write({ ...write, snapshot, compactTo: place });
      await disk.close();
    }
    const { code, out } = await runWhitewater(['recover', join(root, 'data'), '--into', join(root, 'new')], SMALL_HEAP);
    expect(code).toBe(0);
    expect(out).toContain('n1 lacks 4 acknowledged entries (25,004 keys: k0, k1, k2, k3, k4, …).');
    expect(out).toContain('n5 with 25,004 keys.');
  });
});
