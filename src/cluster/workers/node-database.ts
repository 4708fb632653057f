import type { OpenResult } from '../../../workers/protocol.ts';
import { STORAGE_LIMIT_MS } from '../../../workers/slow-storage.ts';
import type { Recovered } from '../../host/ports.ts';
import type { NodeId } from '../../raft/types.ts';
import type { Action } from '../../timeline/run/action.ts';
import { takeLock } from '../browser/locks.ts';
import { readItem, writeItem } from '../browser/web-storage.ts';
import { ClusterError } from '../cluster-control.ts';
import { NodeWorkerHandle } from './node-worker-handle.ts';
import { promisifyRequest } from 'idb-keyval';
import { errorMessage } from '../../base/errors.ts';

/** A call uses up to two databases. The worker gives up first, because it knows the reason. Real seconds. */
const DATABASE_TIMEOUT_S = (2.5 * STORAGE_LIMIT_MS) / 1_000;

export function databaseName(cluster: string, node: NodeId): string {
  return `whitewater/${cluster}/${node}`;
}

/** The database with the backup of a node's disk. */
export function copyName(cluster: string, node: NodeId): string {
  return `${databaseName(cluster, node)}/copy`;
}

/** Opens the database of `owner` in a worker. After a swap of disks that is another node than the worker's. */
export function openDatabase(
  handle: NodeWorkerHandle,
  cluster: string,
  owner: NodeId,
  hasBegun: boolean,
): Promise<OpenResult> {
  const options = { id: handle.id, databaseName: databaseName(cluster, owner), cluster, hasBegun };
  return handle.ask<OpenResult>((control) => control.open(options), DATABASE_TIMEOUT_S);
}

/**
 * The virtual moment of the last write on the disk of a node that is down: -1 if there was none, undefined if the disk
 * cannot be read. The node reports the reason when it is started.
 */
export function readLastWrite(
  node: NodeId,
  cluster: string,
  createWorker: (id: NodeId) => Worker,
): Promise<number | undefined> {
  return inspectDatabase(node, cluster, createWorker, (_, atUs) => atUs);
}

/** The content of the disk of a node that is down. Undefined if the disk cannot be read. */
export function readDatabase(
  node: NodeId,
  cluster: string,
  createWorker: (id: NodeId) => Worker,
): Promise<Recovered | undefined> {
  return inspectDatabase(node, cluster, createWorker, (handle) =>
    handle.ask<Recovered | undefined>((control) => control.read()),
  );
}

async function inspectDatabase<Value>(
  node: NodeId,
  cluster: string,
  createWorker: (id: NodeId) => Worker,
  inspect: (handle: NodeWorkerHandle, lastWriteUs: number) => Value | Promise<Value>,
): Promise<Value | undefined> {
  const handle = new NodeWorkerHandle(node, createWorker(node));
  try {
    // `hasBegun`, so that opening writes nothing into an empty database.
    const result = await openDatabase(handle, cluster, node, true);
    return result.type === 'opened' ? await inspect(handle, result.atUs) : undefined;
  } catch {
    return undefined;
  } finally {
    handle.terminate();
  }
}

export type DiskAction = Extract<
  Action,
  { readonly type: 'damage-disk' | 'copy-disk' | 'restore-copy' | 'empty-disk' }
>;

export function isDiskAction(action: Action): action is DiskAction {
  const { type } = action;
  return type === 'damage-disk' || type === 'copy-disk' || type === 'restore-copy' || type === 'empty-disk';
}

/**
 * Does a disk action on the real database of a node that is down. Resolves to the reason if that is impossible, because
 * the database cannot be opened or there is nothing to copy.
 */
export async function performOnDatabase(
  action: DiskAction,
  owner: NodeId,
  cluster: string,
  createWorker: (id: NodeId) => Worker,
): Promise<string | undefined> {
  const handle = new NodeWorkerHandle(owner, createWorker(owner));
  const [disk, copy] = [databaseName(cluster, owner), copyName(cluster, owner)];
  try {
    if (action.type === 'empty-disk') {
      const options = { id: owner, databaseName: disk, cluster, hasBegun: false };
      const result = await handle.ask<OpenResult>((control) => control.empty(options), DATABASE_TIMEOUT_S);
      return result.type === 'failed' ? result.message : undefined;
    }
    await handle.ask((control) => {
      const options = { id: owner, cluster };
      if (action.type === 'copy-disk') return control.copy({ ...options, from: disk, to: copy });
      if (action.type === 'restore-copy') return control.copy({ ...options, from: copy, to: disk });
      return control.damage({ ...options, databaseName: disk, hasBegun: true, damage: action.damage });
    }, DATABASE_TIMEOUT_S);
    return undefined;
  } catch (error) {
    return errorMessage(error);
  } finally {
    handle.terminate();
  }
}

/** Resolves when the database is deleted, which waits for everyone who has it open. */
export async function deleteDatabase(name: string): Promise<void> {
  await promisifyRequest(indexedDB.deleteDatabase(name));
}

/** The lock of the page that uses the databases of that cluster. */
export function lockOfCluster(cluster: string): string {
  return `whitewater/cluster/${cluster}`;
}

/** Keeps other pages from deleting the databases of that cluster. Call it before the first of them is opened. */
export function claimCluster(cluster: string): void {
  // Without locks no page stores or deletes databases.
  takeLock(lockOfCluster(cluster), {}).catch(() => undefined);
}

/** How long a reloaded page waits until its former self releases the slot, in real milliseconds. */
const RELEASE_TIMEOUT_MS = 2_000;
/** The most open pages of one origin that each keep a cluster. */
const MAX_SLOTS = 100;

/** The page's own cluster, or a run that was opened from a link. */
export type SlotKind = 'slot' | 'link';

const taken = new Map<SlotKind, Promise<string>>();
/** The slots that this page has, by kind. */
export const slotsOfPage = new Map<SlotKind, string>();

let isBesideOtherTab = false;

/** Returns true, once, if this tab is new and an open tab has the first cluster of this browser. */
export function takeIsBesideOtherTab(): boolean {
  const wasBeside = isBesideOtherTab;
  isBesideOtherTab = false;
  return wasBeside;
}

/**
 * Takes a slot, which names the journal of this page, so that two tabs never share one. A reloaded tab gets its own
 * slot again, and a new tab gets the first free one. The page keeps its slot until it is closed.
 */
export async function takeSlot(kind: SlotKind): Promise<string> {
  const finding = taken.get(kind) ?? findSlot(kind);
  taken.set(kind, finding);
  const slot = await finding;
  slotsOfPage.set(kind, slot);
  return slot;
}

async function findSlot(kind: SlotKind): Promise<string> {
  const key = `whitewater/${kind}`;
  const own = readItem('sessionStorage', key);
  const signal = AbortSignal.timeout(RELEASE_TIMEOUT_MS);
  if (own !== undefined && (await takeLock(`whitewater/${own}`, { signal })) !== undefined) return own;
  for (let number = 1; number <= MAX_SLOTS; number += 1) {
    const slot = `${kind}-${number}`;
    if ((await takeLock(`whitewater/${slot}`)) === undefined) continue;
    writeItem('sessionStorage', key, slot);
    if (kind === 'slot') isBesideOtherTab = number > 1;
    return slot;
  }
  throw new ClusterError(`${MAX_SLOTS} playgrounds are open already: close one of them.`);
}
