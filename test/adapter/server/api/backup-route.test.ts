import { Writable } from 'node:stream';
import { getHeapStatistics } from 'node:v8';
import { describe, expect, it } from 'vitest';
import { writeBackup } from '../../../../src/adapter/server/api/backup-route.ts';

describe('A backup', () => {
  it('waits for its client until half of the heap is in use, and then encodes the rest', async () => {
    const keys = Array.from({ length: 20 }, (_, at) => `key ${at}`);
    const store = { lastApplied: 1, keys, values: keys.map(() => 'v'.repeat(65_536)), sessions: [] };
    const output = new Writable({ write: () => undefined });
    const unread: number[] = [];
    await writeBackup(output, store, () => {
      unread.push(output.writableLength);
      return { ...getHeapStatistics(), heap_size_limit: 10, used_heap_size: unread.length < 4 ? 5 : 6 };
    });
    expect(unread[3]).toBe(unread[1]);
    expect(output.writableLength).toBeGreaterThan(20 * 65_536);
  });
});
