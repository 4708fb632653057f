import { expose, type Remote, wrap } from 'comlink';
import { deleteBrowserStorage, openBrowserStorage } from '../src/storage/browser-storage.ts';
import { NodeWorkerService } from './node-worker-service.ts';
import { StorageError } from '../src/host/ports.ts';
import { LevelStorage } from '../src/storage/level-storage.ts';
import { connectToPageDisk, type PageDisks, type UsePageDisks } from './page-disks.ts';

/** How long the browser may take to open a database, in real milliseconds. */
const OPEN_TIMEOUT_MS = 5_000;

/** Replaces IndexedDB if the browser blocks that. */
let pageDisks: Remote<PageDisks> | undefined;
addEventListener(
  'message',
  ({ data }: MessageEvent<Partial<UsePageDisks>>) => {
    if (data.pageDisks !== undefined) pageDisks = wrap<PageDisks>(data.pageDisks);
  },
  { once: true },
);

/**
 * Opens a node's database. While another page upgrades or deletes it, IndexedDB would wait for ever. So this rejects
 * after {@link OPEN_TIMEOUT_MS} with a {@link StorageError}.
 */
function openStorage(databaseName: string, cluster: string, node: string): Promise<LevelStorage> {
  if (pageDisks !== undefined) return LevelStorage.open(connectToPageDisk(pageDisks, databaseName), { cluster, node });
  const opening = openBrowserStorage(databaseName, { cluster, node });
  return new Promise((resolve, reject) => {
    const timeout = setTimeout(() => {
      const message = `${node}'s database is blocked by another tab. Close that tab, then revive ${node}.`;
      reject(new StorageError('blocked', message));
      // If it opens later, close it, so that the next attempt finds it free.
      opening.then((storage) => storage.close()).catch(() => undefined);
    }, OPEN_TIMEOUT_MS);
    opening.then(resolve, reject).finally(() => clearTimeout(timeout));
  });
}

/** The entry of a node's worker, which stores in an IndexedDB database. */
expose(
  new NodeWorkerService({
    openDatabase: async ({ databaseName, cluster, id }) => {
      const storage = await openStorage(databaseName, cluster, id);
      return {
        load: (begun) => storage.load(begun),
        write: (write) => storage.write(write),
        damage: (damage) => storage.damage(damage),
        fill: (disk) => storage.fill(disk.records({ cluster, node: id })),
      };
    },
    deleteDatabase: (name) => pageDisks?.delete(name) ?? deleteBrowserStorage(name),
    copyDatabase: async ({ from, to, cluster, id }) => {
      const target = await openStorage(to, cluster, id);
      await target.copyFrom(await openStorage(from, cluster, id));
    },
    // The page receives it as an `error` event of the worker.
    onBroken: (error) => reportError(error),
  }),
);
