import { expect, it } from 'vitest';
import { BackupReader, encodeBackupStart } from '../../../../src/adapter/server/disk/backup-file.ts';
import { MAX_VALUE_BYTES } from '../../../../src/core/kv/command.ts';
import { SESSION_WINDOW } from '../../../../src/core/kv/limits.ts';
import type { SavedSession } from '../../../../src/core/kv/sessions.ts';
import { SLICE_ITEMS, SnapshotWriter } from '../../../../src/core/kv/store-snapshot.ts';

it('a backup with the largest possible slice is read', () => {
  const result = { type: 'ok', value: 'v'.repeat(MAX_VALUE_BYTES) } as const;
  const sessions = [SLICE_ITEMS - 2, SESSION_WINDOW].map((length): SavedSession => ({
    client: `c${length}`,
    lastUsed: 1,
    firstUnanswered: 0,
    results: Array.from({ length }, (_none, sequence) => [sequence, result]),
  }));
  const reader = new BackupReader();
  reader.add(encodeBackupStart({ cluster: 'shop', clusterId: 'a', node: 'n1', index: 1, term: 1, createdMs: 0 }));
  const snapshot = new SnapshotWriter({ lastApplied: 1, keys: [], values: [], sessions }).step() ?? new Uint8Array();
  expect(reader.add(snapshot)).toBeUndefined();
  expect(reader.finish()).toHaveProperty('store.sessions.length', 2);
});
