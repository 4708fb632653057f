// Apart from `MemoryDisk`, so that the simulator and its workers load without this library.

import { MemoryLevel } from 'memory-level';
import type { Identity } from './codec.ts';
import { LevelStorage, type RecordDatabase } from './level-storage.ts';

export function createMemoryDatabase(): RecordDatabase {
  return new MemoryLevel<string, Uint8Array>({ storeEncoding: 'view', valueEncoding: 'view' });
}

/** Opens a disk in memory with the same records as a real one. Rejects with a StorageError. */
export function openMemoryStorage(identity: Identity, database = createMemoryDatabase()): Promise<LevelStorage> {
  return LevelStorage.open(database, identity);
}
