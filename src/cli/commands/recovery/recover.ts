import { join, resolve } from 'node:path';
import type { NodeId } from '../../../core/raft/types.ts';
import { readBackup } from '../../../adapter/server/disk/backup-file.ts';
import { LOCAL_CLUSTER } from '../../../adapter/supervisor/cluster-folder.ts';
import { CommandError } from '../../client/connection.ts';
import { isPresent } from '../../../adapter/server/system/files.ts';
import { EXIT, type OutputOptions, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';
import { loadLevel } from '../../../adapter/server/disk/load-level.ts';
import { buildStore, type Choice, compareLogs, estimateLosses } from '../../../adapter/recovery/compare-logs.ts';
import { findNodeFolders, isOutOfSpace, nameOf, selectDisks } from '../../../adapter/recovery/read-disks.ts';
import { describeSurvey, reportOf, type Survey } from '../../../adapter/recovery/report.ts';
import { listed, pluralize } from '../../../core/base/text.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { describeFolderError, isSystemError } from '../../../adapter/server/system/system-errors.ts';
import { DATABASE } from '../../../adapter/server/disk/node-folder.ts';
import { readDataFolders } from '../../files/read-data-folders.ts';
import { withDraft } from '../../terminal/signals.ts';
import {
  createCluster,
  INNER_DRAFT,
  isNewFolder,
  newCluster,
  type NewCluster,
  requireOutside,
} from '../../../adapter/recovery/new-cluster.ts';
import { describeOtherShells, quoteWord } from '../../terminal/shell-words.ts';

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
    await loadLevel().catch((error: unknown) => {
      throw new CommandError(errorMessage(error), EXIT.invalid);
    });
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

/** Reads all folders, and compares those that can be used. */
async function surveyFolders(
  folders: readonly string[],
  from: string | undefined,
  terminal: Terminal,
): Promise<Survey> {
  const { found, leftOut } = await readDataFolders(folders, terminal);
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
  const clients = 'Each RaftClient of the old cluster must connect again, even if the addresses stay the same.';
  if (cluster === LOCAL_CLUSTER) {
    return `${created}\n${clients}\nStart it with whitewater cluster --data ${quoteWord(folder)}, and add nodes with whitewater member add.${describeOtherShells(folder)}`;
  }
  return [
    created,
    clients,
    `Set data: ${resolve(folder)} in cluster.yml, and start ${node} with whitewater serve.`,
    'Start the other nodes with empty folders and --join, and run whitewater member add for each.',
  ].join('\n');
}
