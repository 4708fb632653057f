import { expose, type Remote, wrap } from 'comlink';
import { openBrowserStorage } from '../src/core/storage/browser-storage.ts';
import { NodeWorkerService } from '../src/play/node-worker/node-worker-service.ts';
import { toStorageError } from '../src/core/storage/storage-failure.ts';
import { LevelStorage } from '../src/core/storage/level-storage.ts';
import { connectToPageDisk, type PageDisks, type UsePageDisks } from '../src/play/node-worker/page-disks.ts';
import type { StorageDelay, StorageIsDelayed } from '../src/play/node-worker/protocol.ts';
import { DISK_LIMIT_MS, SILENT_STORAGE, TimeLimitError, waitFor } from '../src/play/control/browser/wait.ts';
import { StorageError } from '../src/core/driver/ports.ts';

/** Replaces IndexedDB if the browser blocks that. */
let pageDisks: Remote<PageDisks> | undefined;
addEventListener(
  'message',
  ({ data }: MessageEvent<Partial<UsePageDisks>>) => {
    if (data.pageDisks !== undefined) pageDisks = wrap<PageDisks>(data.pageDisks);
  },
  { once: true },
);

/** `request` calls its argument at the event `blocked`. That alone is no reason to tell, because a worker that has just ended causes it. */
async function waitForDisk<Value>(
  request: (onBlocked: () => void) => Promise<Value>,
  limitMs = DISK_LIMIT_MS,
): Promise<Value> {
  let storageDelay: StorageDelay = 'slow';
  const answer = request(() => (storageDelay = 'blocked'));
  const onSlow = (): void => postMessage({ storageDelay } satisfies StorageIsDelayed);
  return waitFor(answer, { limitMs, onSlow }).catch((error: unknown) => {
    if (!(error instanceof TimeLimitError)) throw error;
    if (storageDelay === 'blocked') {
      throw new StorageError('blocked', 'Another tab has the database open.', { advice: 'Close it, and try again.' });
    }
    throw new StorageError('failed', SILENT_STORAGE, { advice: 'Try again, or reload the page.' });
  });
}

/** IndexedDB has no event for an open that waits behind another page's upgrade or deletion, so that counts as slow too. */
function openStorage(databaseName: string, cluster: string, node: string, limitMs?: number): Promise<LevelStorage> {
  if (pageDisks !== undefined) return LevelStorage.open(connectToPageDisk(pageDisks, databaseName), { cluster, node });
  return waitForDisk(() => openBrowserStorage(databaseName, { cluster, node }), limitMs);
}

function deleteStorage(databaseName: string, onBlocked: () => void): Promise<void> {
  return new Promise((resolve, reject) => {
    const request = indexedDB.deleteDatabase(databaseName);
    request.onsuccess = () => resolve();
    request.onerror = () => reject(toStorageError(databaseName, 'delete', request.error));
    request.onblocked = onBlocked;
  });
}

/** The entry of a node's worker, which stores in an IndexedDB database. */
expose(
  new NodeWorkerService({
    openDatabase: async ({ databaseName, cluster, id, limitMs }) => {
      const storage = await openStorage(databaseName, cluster, id, limitMs);
      return {
        load: (begun) => waitForDisk(() => storage.load(begun), limitMs),
        write: (write) => storage.write(write),
        damage: (damage) => storage.damage(damage),
        fill: (disk) => storage.fill(disk.records({ cluster, node: id })),
      };
    },
    deleteDatabase: (name) => pageDisks?.delete(name) ?? waitForDisk((onBlocked) => deleteStorage(name, onBlocked)),
    copyDatabase: async ({ from, to, cluster, id }) => {
      const target = await openStorage(to, cluster, id);
      await target.copyFrom(await openStorage(from, cluster, id));
    },
    // The page receives it as an `error` event of the worker.
    onBroken: (error) => reportError(error),
  }),
);
