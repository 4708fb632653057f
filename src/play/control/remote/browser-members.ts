import type { NodeId } from '../../../core/raft/types.ts';
import type { FromMember } from '../../member-worker/member-protocol.ts';
import { canUseIndexedDb } from '../browser/indexed-db-check.ts';
import { takeLock } from '../browser/locks.ts';
import { holdWorker } from '../browser/page-hold.ts';
import { describeStorageFailure } from '../browser/storage-words.ts';
import { databaseNames, lockNames, webStorage } from '../browser/stored-names.ts';
import { ClusterError } from '../cluster-error.ts';
import { deleteDatabase } from '../workers/node-database.ts';
import { type MemberFactory, NameTakenError } from './tab-member.ts';
import { TimeLimitError, waitFor } from '../browser/wait.ts';

/** A busy browser can take many seconds to open an empty database. */
const LOCK_LIMIT_MS = 40_000;

const NO_ANSWER = "because the browser's storage does not answer. Close other tabs of this page, and try again.";
const NO_STORAGE = 'This tab cannot be a member, because the browser blocks the storage for its log.';

/**
 * Runs a member of a real cluster in a web worker with an IndexedDB database. After a reload, the tab is the same node again. The
 * database survives the tab and the browser, and its worker asks for strict durability, so that its writes also survive a power failure.
 */
export const browserMembers: MemberFactory = {
  remembered(cluster) {
    const node = webStorage.member(cluster).read();
    return node === '' ? undefined : node;
  },

  remember(node, cluster) {
    webStorage.member(cluster).write(node);
  },

  async forget(node, cluster) {
    webStorage.member(cluster).write('');
    await deleteDatabase(databaseNames.member(cluster, node));
  },

  lock: (node, cluster, onSlow) =>
    waitFor(lockDatabase(node, cluster), { limitMs: LOCK_LIMIT_MS, onSlow, onLate: (release) => release() }).catch(
      (error: unknown) => {
        throw error instanceof TimeLimitError ? new ClusterError(`${node} cannot start, ${NO_ANSWER}`) : error;
      },
    ),

  spawn(node, onMessage) {
    const worker = new Worker(new URL('../../../../workers/member-worker.ts', import.meta.url), {
      type: 'module',
      name: node,
    });
    worker.addEventListener('message', ({ data }: MessageEvent<FromMember>) => onMessage(data));
    worker.addEventListener('error', ({ message = '' }: Partial<ErrorEvent>) => {
      // Its node may still run, and would write to the database after the lock is released.
      worker.terminate();
      const reason = message === '' ? 'its worker could not be loaded from the server of this page.' : message;
      onMessage({ type: 'failed', message: `${node} stopped: ${reason}` });
    });
    return holdWorker(worker);
  },
};

/** A duplicated tab remembers the same node. A browser that takes the lock away also closes the node's database, which restarts the node. */
async function lockDatabase(node: NodeId, cluster: string): Promise<() => void> {
  if (!(await canUseIndexedDb())) throw new ClusterError(NO_STORAGE);
  const release = await takeLock(lockNames.member(cluster, node)).catch((error: unknown) => {
    throw new ClusterError(`${node} cannot start. ${describeStorageFailure(error)}`);
  });
  if (release === undefined) throw new NameTakenError(`${node} runs in another tab already.`);
  return release;
}
