import { readdirSync, renameSync, rmdirSync } from 'node:fs';
import { lstat, mkdtemp, readdir, realpath, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve, sep } from 'node:path';
import { configurationOf, type NodeId } from '../../raft/types.ts';
import { readBackup } from '../../server/disk/backup-file.ts';
import { ClusterFolder, LOCAL_CLUSTER } from '../../cli/cluster-folder.ts';
import { CommandError } from '../../cli/connection.ts';
import { isPresent } from '../../server/system/files.ts';
import { EXIT, type OutputOptions, printResult, reportError, type Terminal } from '../../cli/terminal.ts';
import { buildStore, type Choice, compareLogs, estimateLosses } from './compare-logs.ts';
import {
  findNodeFolders,
  type FoundDisk,
  isOutOfSpace,
  type LeftOut,
  nameOf,
  readDisk,
  selectDisks,
} from './read-disks.ts';
import { describeSurvey, reportOf, type Survey } from './report.ts';
import { randomBytes, randomUUID } from 'node:crypto';
import type { StoreState } from '../../kv/state-machine.ts';
import { SnapshotWriter } from '../../kv/store-snapshot.ts';
import { MAX_INDEX_STEP } from '../../raft/message.ts';
import type { Identity } from '../../storage/codec.ts';
import { NodeDisk } from '../../server/disk/node-disk.ts';
import { listed, pluralize } from '../../base/text.ts';
import { errorMessage } from '../../base/errors.ts';
import { describeFolderError, isMissingFile, isSystemError } from '../../server/system/system-errors.ts';
import { describeLockHolder, findLockHolder, lockFolder } from '../../server/system/locks.ts';
import { makeFolder, syncFile, syncFolder } from '../../server/system/durable-writes.ts';
import { DATABASE } from '../../server/disk/node-folder.ts';
import { withDraft } from '../../cli/signals.ts';

/** Options of `whitewater recover`. */
export interface RecoverFlags extends OutputOptions {
  readonly into?: string;
  readonly from?: string;
  readonly node?: NodeId;
}

/** Options of `whitewater restore`. */
export interface RestoreFlags extends OutputOptions {
  readonly into: string;
  readonly node?: NodeId;
  readonly cluster?: string;
}

/** Runs `whitewater recover`. Returns the exit code. */
export function recover(paths: readonly string[], flags: RecoverFlags, terminal: Terminal): Promise<number> {
  return withReports(terminal, flags, async () => {
    const { into, from, json } = flags;
    if (into !== undefined) await requireNewFolder(into);
    const folders = await findNodeFolders(paths).catch((error: unknown) => {
      throw new CommandError(errorMessage(error), EXIT.invalid);
    });
    const survey = await surveyFolders(folders, from, terminal);
    if (json !== true) terminal.out(describeSurvey(survey));
    if (into === undefined) {
      const isRunning = survey.leftOut.some(({ isInUse }) => isInUse);
      const advice = isRunning
        ? 'Stop all nodes and run this again, because the folders in use may hold more.'
        : 'To create a new cluster, add --into and a new folder.';
      printResult(terminal, flags, reportOf(survey), `Nothing was changed. ${advice}\n`);
      return;
    }
    const { compared } = chooseDisk(survey, from);
    const { cluster } = survey.identity;
    const created = newCluster(cluster, flags.node ?? compared.disk.node, buildStore(compared).save());
    // Each of them can be a symbolic link to another place.
    const sources = [...paths, ...folders, ...folders.map((folder) => join(folder, DATABASE))];
    await create(into, created, sources, terminal);
    const message = `\n${describeCreated(into, created)}\n${compared.disk.folder} was not changed.\n`;
    printResult(terminal, flags, { ...reportOf(survey), created: reportCreated(into, created) }, message);
  });
}

/** Runs `whitewater restore`. Returns the exit code. */
export function restore(path: string, flags: RestoreFlags, terminal: Terminal): Promise<number> {
  return withReports(terminal, flags, async () => {
    const { into, node = 'n1' } = flags;
    await requireNewFolder(into);
    const backup = await readBackup(path, (keys) => terminal.progress(`Reading ${path}: ${pluralize(keys, 'key')} …`));
    if ('error' in backup) throw new CommandError(backup.error, backup.isMissing ? EXIT.invalid : EXIT.no);
    const created = newCluster(flags.cluster ?? backup.header.cluster, node, backup.store);
    await create(into, created, [path], terminal);
    printResult(terminal, flags, reportCreated(into, created), `${describeCreated(into, created)}\n`);
  });
}

/** Reports a CommandError, and returns the exit code. */
async function withReports(terminal: Terminal, flags: OutputOptions, run: () => Promise<void>): Promise<number> {
  try {
    await run();
    return EXIT.ok;
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return reportError(terminal, flags, error.message, error.code);
  } finally {
    terminal.progress('');
  }
}

async function requireNewFolder(folder: string): Promise<void> {
  const isNew = await isNewFolder(folder).catch((error: unknown) => {
    if (isSystemError(error)) throw new CommandError(describeFolderError(folder, error), EXIT.invalid);
    throw error;
  });
  if (!isNew) throw new CommandError(`${folder} is not empty. Choose a new folder.`, EXIT.invalid);
}

/** `sources` are the files and folders that the store was read from. */
async function create(
  folder: string,
  created: NewCluster,
  sources: readonly string[],
  terminal: Terminal,
): Promise<void> {
  terminal.progress(`Writing ${folder} …`);
  try {
    const path = resolve(folder);
    // An existing folder cannot be replaced if it is a mount point or a symbolic link.
    const draft = (await isPresent(path)) ? join(path, INNER_DRAFT) : `${path}.incomplete`;
    await requireOutside(draft, sources);
    await withDraft(terminal, draft, 'Interrupted. No cluster was created.', () => createCluster(path, draft, created));
  } catch (error) {
    const problem = isSystemError(error) ? describeFolderError(folder, error) : errorMessage(error);
    const reason = isOutOfSpace(error) ? `The disk of the folder ${folder} is full.` : problem;
    throw new CommandError(`No cluster was created. ${reason}`, EXIT.invalid);
  }
}

async function requireOutside(draft: string, sources: readonly string[]): Promise<void> {
  if (!(await isPresent(draft))) return;
  const inside = join(await realpath(draft), sep);
  for (const source of sources) {
    // A folder that was left out may have no database.
    const target = await realpath(source).catch(() => undefined);
    if (target === undefined || !join(target, sep).startsWith(inside)) continue;
    throw new Error(`This command empties ${draft}, so move ${source} out of it first.`);
  }
}

/** Reads all folders, and compares those that can be used. */
async function surveyFolders(
  folders: readonly string[],
  from: string | undefined,
  terminal: Terminal,
): Promise<Survey> {
  const { found, leftOut } = await readDisks(folders, terminal);
  if (found.length === 0) {
    const reasons = leftOut.map(({ folder, reason }) => `${folder}: ${reason}`);
    throw new CommandError(['No folder can be used.', ...reasons].join('\n'), EXIT.no);
  }
  const { identity, disks, others } = selectDisks(found, from);
  const comparison = compareLogs(disks);
  const isBest = ({ compared }: Choice): boolean => compared.disk === comparison.best.disk;
  const choices = estimateLosses(comparison.disks);
  return {
    identity,
    comparison,
    choices: [...choices.filter(isBest), ...choices.filter((one) => !isBest(one))],
    leftOut: [...leftOut, ...others],
    hasOtherClusters: others.length > 0,
  };
}

async function readDisks(
  folders: readonly string[],
  terminal: Terminal,
): Promise<{ readonly found: readonly FoundDisk[]; readonly leftOut: readonly LeftOut[] }> {
  const found: FoundDisk[] = [];
  const leftOut: LeftOut[] = [];
  const scratch = await mkdtemp(join(tmpdir(), 'whitewater-recover-')).catch((error: unknown) => {
    throw new CommandError(describeFolderError(tmpdir(), error), EXIT.invalid);
  });
  try {
    await withDraft(terminal, scratch, 'Interrupted. Nothing was changed.', async () => {
      for (const folder of folders) {
        terminal.progress(`Reading ${folder} …`);
        const read = await readDisk(folder, join(scratch, 'copy'));
        if ('reason' in read) leftOut.push(read);
        else found.push(read);
      }
    });
  } catch (error) {
    if (!isOutOfSpace(error)) throw error;
    const problem = `The disk of ${tmpdir()} has no space for a copy of the folders.`;
    throw new CommandError(`${problem} Set TMPDIR to a folder on a larger disk.`, EXIT.invalid);
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
  return { found, leftOut };
}

/** The disk to continue with: the best one, or the one in the folder `from`. */
function chooseDisk({ choices, comparison, leftOut, hasOtherClusters }: Survey, from: string | undefined): Choice {
  const running = leftOut.find(({ isInUse }) => isInUse);
  if (running !== undefined) {
    throw new CommandError(`Stop all nodes first. ${running.folder}: ${running.reason}`, EXIT.no);
  }
  if (from === undefined && (hasOtherClusters || (comparison.conflict ?? comparison.forkedBy) !== undefined)) {
    const reason = hasOtherClusters ? 'belong to several clusters' : 'may hold two histories';
    throw new CommandError(`The folders ${reason}. Choose one with --from.`, EXIT.no);
  }
  const folders = choices.map(({ compared }) => compared.disk.folder);
  const wanted = resolve(from ?? comparison.best.disk.folder);
  const chosen = choices.find(({ compared }) => resolve(compared.disk.folder) === wanted);
  if (chosen !== undefined) return chosen;
  throw new CommandError(`--from must be one of the folders that can be used: ${listed(folders)}.`, EXIT.invalid);
}

function reportCreated(
  folder: string,
  { identity: { cluster, clusterId, node }, store }: NewCluster,
): Readonly<Record<string, unknown>> {
  return { folder: resolve(folder), cluster, clusterId, node, keys: store.keys.length };
}

/** Lists the created folders, and says how to start the cluster. */
function describeCreated(folder: string, { identity, store }: NewCluster): string {
  const { cluster, node } = identity;
  const created = `Created the new cluster ${nameOf(identity)} in ${folder}: ${node} with ${pluralize(store.keys.length, 'key')}.`;
  if (cluster === LOCAL_CLUSTER) {
    return `${created}\nStart it with whitewater cluster --data ${folder}, and add nodes with whitewater member add.`;
  }
  return [
    created,
    `Set data: ${resolve(folder)} in cluster.yml, and start ${node} with whitewater serve.`,
    'Start the other nodes with empty folders and --join, and run whitewater member add for each.',
  ].join('\n');
}

/** A cluster of one node that starts with a store. */
interface NewCluster {
  readonly identity: Required<Identity>;
  readonly store: StoreState;
}

/** Gives the cluster and its disk new names, so that no node of an earlier cluster can join it with its data. */
function newCluster(cluster: string, node: NodeId, store: StoreState): NewCluster {
  const disk = randomUUID();
  const created = { members: [node], disks: { [node]: disk } };
  return { identity: { cluster, node, disk, clusterId: randomBytes(16).toString('hex'), created }, store };
}

/** The term of the snapshot. The first leader has the next one. */
const FIRST_TERM = 1;

/** The name of the draft in a folder that exists already. */
const INNER_DRAFT = 'whitewater.incomplete';

/** Returns true if the folder does not exist or is empty. A new file system has `lost+found`. */
async function isNewFolder(folder: string): Promise<boolean> {
  const names = await readdir(folder).catch((error: unknown) => {
    if (isMissingFile(error)) return [];
    throw error;
  });
  return names.every((name) => name === INNER_DRAFT || name === 'lost+found');
}

/**
 * Creates the data folder of a new cluster. Its only node has the whole store in a snapshot, so that other nodes can join with empty
 * disks. The files leave `draft` when all of them are durable, so an interruption leaves no incomplete disk in the folder. Rejects with an
 * error whose message says what to do.
 */
async function createCluster(folder: string, draft: string, created: NewCluster): Promise<void> {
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
    else await rename(draft, folder);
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
  for (const name of [node, ...others]) renameSync(join(draft, name), join(dirname(draft), name));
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
