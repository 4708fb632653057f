import { errorMessage } from '../../../core/base/errors.ts';
import type { StorageDelay, StorageIsDelayed } from '../../node-worker/protocol.ts';
import { SLOW_STORAGE, SLOW_STORAGE_MS, TimeLimitError, waitFor } from '../browser/wait.ts';
import { canUseIndexedDb } from '../browser/indexed-db-check.ts';
import { holdWorker } from '../browser/page-hold.ts';
import { describeRoom, describeStorageFailure, isQuotaError } from '../browser/storage-words.ts';
import { ClusterError } from '../cluster-error.ts';
import { ChunkLoadError, loadChunk } from '../load-chunk.ts';
import { webStorage } from '../browser/stored-names.ts';
import { claimCluster, deleteDatabase, isSlotNewToTab, type SlotKind, takeSlot } from './node-database.ts';
import type { SharedDisks } from './shared-disks.ts';

const BLOCKED = 'This browser blocks storage, so a reload loses your cluster and your saved runs.';

const UNSTORED = 'A reload loses this cluster, so save its run with Share and export.';
const SILENT = `The browser’s storage does not answer. ${UNSTORED}`;

const delays: Readonly<Record<StorageDelay, string>> = {
  slow: SLOW_STORAGE,
  blocked: 'Another tab has a node’s database open. The cluster continues as soon as you close that tab.',
};

interface Waiting {
  reportDelay(message: string): void;
}

/** Decides where the simulated clusters of this page are stored: in IndexedDB, or in memory if the browser does not allow that. */
export class PageStorage {
  /** Resolves to the reason why the page stores nothing, if it does not. */
  #decided: Promise<string | undefined> | undefined;
  #disks: SharedDisks | undefined;
  /** Says where the run is that the person has given up for a new cluster. */
  #remark: string | undefined;
  #isProblemTaken = false;
  /** Weak, so that a closed cluster is freed. */
  #clusters: readonly WeakRef<Waiting>[] = [];
  #toldMs = -Infinity;

  /** Tells that cluster when a worker waits long for its database. */
  reportDelaysTo(cluster: Waiting): void {
    this.#clusters = [...this.#clusters.filter((one) => one.deref() !== undefined), new WeakRef(cluster)];
  }

  /** Resolves to the slot of a journal, or to undefined if the page stores nothing. The first call starts the decision. */
  async takeSlot(kind: SlotKind): Promise<string | undefined> {
    this.#decided ??= this.#decide(kind);
    if ((await this.#decided) !== undefined) return undefined;
    const slot = await takeSlot(kind);
    if (webStorage.deletedRun(slot).read() !== undefined) {
      await (await loadChunk(import('./deleted-cluster.ts'))).settleDeletion(slot, isSlotNewToTab());
    }
    return slot;
  }

  /** Waits for the decision. Only the first caller gets the sentence about a page that stores nothing, or about a run that was given up. */
  async takeProblem(): Promise<string | undefined> {
    const problem = await this.#decided;
    if (this.#isProblemTaken) return undefined;
    this.#isProblemTaken = true;
    return problem ?? this.#remark;
  }

  /** Tells a new worker where its database is. Call it after the decision, and before any other message to the worker. */
  connect(worker: Worker): void {
    worker.addEventListener('message', ({ data }: MessageEvent<Partial<StorageIsDelayed>>) => {
      // The workers of a cluster wait at the same time.
      if (data.storageDelay === undefined || performance.now() < this.#toldMs + SLOW_STORAGE_MS) return;
      this.#toldMs = performance.now();
      for (const cluster of this.#clusters) cluster.deref()?.reportDelay(delays[data.storageDelay]);
    });
    // A cluster in memory blocks no other page, and would not survive a reload. So it stays in the back-forward cache.
    if (this.#disks === undefined) holdWorker(worker);
    else this.#disks.connect(worker);
  }

  /** Claims the databases of that cluster, if the page stores any. */
  readonly claimCluster = (cluster: string): void => {
    this.#decided?.then(
      (problem) => problem === undefined && claimCluster(cluster),
      () => undefined,
    );
  };

  async deleteDatabase(name: string): Promise<void> {
    if (this.#disks === undefined) await deleteDatabase(name);
    else this.#disks.delete(name);
  }

  async #decide(kind: SlotKind): Promise<string | undefined> {
    const isAnew = webStorage.startsAnew.read() === kind;
    webStorage.startsAnew.remove();
    const problem = isAnew ? await this.#startAnew(kind) : await findObstacle(kind);
    if (problem === undefined) return undefined;
    const chunk = await loadChunk(import('./shared-disks.ts'));
    this.#disks = new chunk.SharedDisks();
    return problem;
  }

  /** Moves the saved run out of the slot. What has stopped its restore can stop this too, and then the page does without the storage. */
  async #startAnew(kind: SlotKind): Promise<string | undefined> {
    const { abandonSlot } = await loadChunk(import('./abandoned-run.ts'));
    const deadline = new AbortController();
    const abandon = async (): Promise<string | undefined> => {
      const obstacle = await findObstacle(kind);
      if (obstacle === undefined) this.#remark = await abandonSlot(await takeSlot(kind), deadline.signal);
      return obstacle;
    };
    return waitFor(abandon()).catch((error: unknown) => {
      deadline.abort();
      return error instanceof TimeLimitError ? SILENT : `${errorMessage(error)} ${UNSTORED}`;
    });
  }
}

/** Takes the page's slot. Resolves to the reason why the page can store nothing, if there is one. */
async function findObstacle(kind: SlotKind): Promise<string | undefined> {
  try {
    // Without a slot, two tabs could write to the same databases.
    const [canUse] = await Promise.all([canUseIndexedDb(), takeSlot(kind)]);
    return canUse ? undefined : BLOCKED;
  } catch (error) {
    if (error instanceof ChunkLoadError) throw error;
    if (error instanceof ClusterError) return `A reload loses this cluster, because ${error.message}`;
    return isQuotaError(error) ? `${describeStorageFailure(error)} ${UNSTORED}${describeRoom(error)}` : BLOCKED;
  }
}
