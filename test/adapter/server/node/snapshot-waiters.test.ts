import { describe, expect, it } from 'vitest';
import { SnapshotWaiters } from '../../../../src/adapter/server/node/snapshot-waiters.ts';

describe('SnapshotWaiters', () => {
  it('gives all callers the next snapshot, also one that the leader sent', async () => {
    const waiters = new SnapshotWaiters();
    const results = [waiters.add(() => undefined), waiters.add(() => undefined)];
    waiters.handleEvent({ type: 'store-restored', index: 70, entries: [] });
    expect(await Promise.all(results)).toEqual([
      { type: 'taken', index: 70 },
      { type: 'taken', index: 70 },
    ]);
  });

  it('rejects when there will be no snapshot', async () => {
    const waiters = new SnapshotWaiters();
    await expect(waiters.add((abandon) => abandon(new Error('n1 has stopped.')))).rejects.toThrow('n1 has stopped.');
    const result = waiters.add(() => undefined);
    waiters.abandon(new Error('The disk is full.'));
    await expect(result).rejects.toThrow('The disk is full.');
  });
});
