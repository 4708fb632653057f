import { randomBytes, randomUUID } from 'node:crypto';
import { readdirSync, rmdirSync } from 'node:fs';
import { lstat, readdir, realpath, rm } from 'node:fs/promises';
import { dirname, join, sep } from 'node:path';
import type { StoreState } from '../../core/kv/state-machine.ts';
import { SnapshotWriter } from '../../core/kv/store-snapshot.ts';
import { MAX_INDEX_STEP } from '../../core/raft/message.ts';
import { configurationOf, type NodeId } from '../../core/raft/types.ts';
import { NodeDisk } from '../server/disk/node-disk.ts';
import { DATABASE } from '../server/disk/node-folder.ts';
import { makeFolder, syncFile, syncFolder } from '../server/system/durable-writes.ts';
import { isPresent, isSystemFile } from '../server/system/files.ts';
import { describeLockHolder, findLockHolder, lockFolder } from '../server/system/locks.ts';
import { renameWhenFree, renameWhenFreeSync } from '../server/system/rename.ts';
import { isMissingFile } from '../server/system/system-errors.ts';
import type { Identity } from '../../core/storage/codec.ts';
import { ClusterFolder, LOCAL_CLUSTER } from '../supervisor/cluster-folder.ts';

export async function requireOutside(draft: string, sources: readonly string[]): Promise<void> {
  if (!(await isPresent(draft))) return;
  const inside = join(await realpath(draft), sep);
  for (const source of sources) {
    // A folder that was left out may have no database.
    const target = await realpath(source).catch(() => undefined);
    if (target === undefined || !join(target, sep).startsWith(inside)) continue;
    throw new Error(`This command empties ${draft}, so move ${source} out of it first.`);
  }
}

/** A cluster of one node that starts with a store. */
export interface NewCluster {
  readonly identity: Required<Identity>;
  readonly store: StoreState;
}

/** Gives the cluster and its disk new names, so that no node of an earlier cluster can join it with its data. */
export function newCluster(cluster: string, node: NodeId, store: StoreState): NewCluster {
  const disk = randomUUID();
  const created = { members: [node], disks: { [node]: disk } };
  return { identity: { cluster, node, disk, clusterId: randomBytes(16).toString('hex'), created }, store };
}

/** The term of the snapshot. The first leader has the next one. */
const FIRST_TERM = 1;

/** The name of the draft in a folder that exists already. */
export const INNER_DRAFT = 'whitewater.incomplete';

/** Returns true if the folder does not exist or has none of the user's files. */
export async function isNewFolder(folder: string): Promise<boolean> {
  const names = await readdir(folder).catch((error: unknown) => {
    if (isMissingFile(error)) return [];
    throw error;
  });
  return names.every((name) => name === INNER_DRAFT || isSystemFile(name));
}

/**
 * Creates the data folder of a new cluster. Its only node has the whole store in a snapshot, so that other nodes can join with empty
 * disks. The files leave `draft` when all of them are durable, so an interruption leaves no incomplete disk in the folder. Rejects with an
 * error whose message says what to do.
 */
export async function createCluster(folder: string, draft: string, created: NewCluster): Promise<void> {
  const { cluster, node } = created.identity;
  const holder = await findLockHolder(join(draft, node, DATABASE, 'LOCK'));
  if (holder !== undefined) throw new Error(describeLockHolder(draft, holder));
  // A symbolic link with this name must not be followed, because the draft is emptied.
  const found = await lstat(draft).catch(() => undefined);
  if (found?.isDirectory() === false) await rm(draft);
  await makeFolder(draft);
  const unlock = await lockFolder(draft);
  if (unlock === undefined) throw new Error(`Another command is writing to ${folder}.`);
  try {
    // The leftovers of an interrupted command.
    for (const name of await readdir(draft)) await rm(join(draft, name), { recursive: true, force: true });
    await writeDisk(join(draft, node), created);
    if (cluster === LOCAL_CLUSTER) await ClusterFolder.write(draft, node);
    await syncTree(draft);
    if (!(await isNewFolder(folder))) throw new Error(`The folder ${folder} is no longer empty.`);
    if (dirname(draft) === folder) moveIntoParent(draft, node);
    else await renameWhenFree(draft, folder);
    await syncFolder(dirname(draft));
  } catch (error) {
    await rm(draft, { recursive: true, force: true });
    throw error;
  } finally {
    unlock();
  }
}

/** Synchronous, so that no signal handler runs in between. The disk moves first, because cluster.yml alone would start an empty cluster. */
function moveIntoParent(draft: string, node: NodeId): void {
  const others = readdirSync(draft).filter((name) => name !== node);
  for (const name of [node, ...others]) renameWhenFreeSync(join(draft, name), join(dirname(draft), name));
  rmdirSync(draft);
}

async function writeDisk(folder: string, { identity, store }: NewCluster): Promise<void> {
  // An index near the limits would keep nodes with empty disks from joining.
  const isPlausible = store.lastApplied > 0 && store.lastApplied <= MAX_INDEX_STEP / 2;
  const place = { index: isPlausible ? store.lastApplied : 1, term: FIRST_TERM };
  const writer = new SnapshotWriter({ ...store, lastApplied: place.index });
  let data = writer.step();
  while (data === undefined) data = writer.step();
  const { members, disks } = identity.created;
  const disk = await NodeDisk.open(folder, identity);
  try {
    await disk.write({
      term: FIRST_TERM,
      votedFor: undefined,
      truncateFrom: undefined,
      snapshot: { ...place, configuration: configurationOf(members, disks), data },
      compactTo: place,
      entries: [],
      atUs: Date.now() * 1_000,
    });
  } finally {
    await disk.close();
  }
}

/** Makes everything in a folder durable. */
async function syncTree(folder: string): Promise<void> {
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    await (entry.isDirectory() ? syncTree(path) : syncFile(path));
  }
  await syncFolder(folder);
}
