import type { OpenResult } from '../../node-worker/protocol.ts';
import { DISK_LIMIT_MS, SILENT_STORAGE, TimeLimitError } from '../browser/wait.ts';
import type { Recovered } from '../../../core/driver/ports.ts';
import { assertUnreachable, type NodeId } from '../../../core/raft/types.ts';
import type { DiskChange } from '../../../core/sim/engine/action-plan.ts';
import { NodeWorkerHandle } from './node-worker-handle.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { databaseNames } from '../browser/stored-names.ts';

/** A call waits for the storage up to three times. The worker gives up first, because it knows the reason. Real milliseconds. */
const DATABASE_LIMIT_MS = 3.5 * DISK_LIMIT_MS;

const READER = 'reader';

/** Opens the database of `owner` in a worker. After a swap of disks that is another node than the worker's. */
export function openDatabase(
  handle: NodeWorkerHandle,
  cluster: string,
  owner: NodeId,
  hasBegun: boolean,
): Promise<OpenResult> {
  const options = { id: handle.id, databaseName: databaseNames.node(cluster, owner), cluster, hasBegun };
  return handle.ask<OpenResult>((control) => control.open(options), DATABASE_LIMIT_MS);
}

/**
 * The contents of the disks of nodes that are down, without those that cannot be read. One worker reads them all, because starting
 * a worker takes longer than reading a usual disk. If it breaks, each missing disk gets its own, so that one cannot hide the others.
 * Rejects with a TimeLimitError if a disk does not answer within `limitMs`, because it may hold the latest write.
 */
export async function readDatabases(
  nodes: readonly NodeId[],
  cluster: string,
  createWorker: (name: string) => Worker,
  limitMs = DISK_LIMIT_MS,
): Promise<Map<NodeId, Recovered>> {
  const databases = new Map<NodeId, Recovered>();
  if (nodes.length === 0) return databases;
  const handle = new NodeWorkerHandle(READER, createWorker(READER));
  await Promise.allSettled(
    nodes.map(async (id) => {
      const options = { id, databaseName: databaseNames.node(cluster, id), cluster, hasBegun: true, limitMs: Infinity };
      databases.set(id, await handle.ask((control) => control.read(options), limitMs));
    }),
  );
  const { failure } = handle;
  handle.terminate();
  if (failure instanceof TimeLimitError) throw new TimeLimitError(`${SILENT_STORAGE} The cluster stays stored.`);
  const missing = failure !== undefined && nodes.length > 1 ? nodes.filter((id) => !databases.has(id)) : [];
  const retried = await Promise.all(missing.map((id) => readDatabases([id], cluster, createWorker, limitMs)));
  return new Map([databases, ...retried].flatMap((some) => [...some]));
}

/**
 * Does a disk action on the real database of a node that is down. Resolves to the reason if that is impossible, because
 * the database cannot be opened or there is nothing to copy.
 */
export async function performOnDatabase(
  { action, owner }: DiskChange,
  cluster: string,
  createWorker: (id: NodeId) => Worker,
): Promise<string | undefined> {
  const handle = new NodeWorkerHandle(owner, createWorker(owner));
  const [disk, copy] = [databaseNames.node(cluster, owner), databaseNames.copy(cluster, owner)];
  try {
    if (action.type === 'empty-disk') {
      const options = { id: owner, databaseName: disk, cluster, hasBegun: false };
      const result = await handle.ask<OpenResult>((control) => control.empty(options), DATABASE_LIMIT_MS);
      return result.type === 'failed' ? result.message : undefined;
    }
    await handle.ask((control) => {
      const options = { id: owner, cluster };
      switch (action.type) {
        case 'copy-disk':
          return control.copy({ ...options, from: disk, to: copy });
        case 'restore-copy':
          return control.copy({ ...options, from: copy, to: disk });
        case 'damage-disk':
          return control.damage({ ...options, databaseName: disk, hasBegun: true, damage: action.damage });
        default:
          return assertUnreachable(action);
      }
    }, DATABASE_LIMIT_MS);
    return undefined;
  } catch (error) {
    return errorMessage(error);
  } finally {
    handle.terminate();
  }
}
