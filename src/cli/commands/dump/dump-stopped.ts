import { readdir, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { errorMessage } from '../../../core/base/errors.ts';
import { listed } from '../../../core/base/text.ts';
import { findNodeFolders, type FoundDisk, type LeftOut } from '../../../adapter/recovery/read-disks.ts';
import { isNodeName } from '../../../adapter/server/config/cluster-config.ts';
import { loadLevel } from '../../../adapter/server/disk/load-level.ts';
import { DATABASE } from '../../../adapter/server/disk/node-folder.ts';
import { isPresent } from '../../../adapter/server/system/files.ts';
import { restrictDataFolder } from '../../../adapter/server/system/permissions.ts';
import { isMissingFile } from '../../../adapter/server/system/system-errors.ts';
import { formatDiskMetadata, formatLog, LOWER_BOUND } from '../../../core/timeline/export/dump-files.ts';
import { CommandError } from '../../client/connection.ts';
import { readDataFolders } from '../../files/read-data-folders.ts';
import { EXIT, type OutputOptions, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';
import { writeOutputFolder } from '../../files/output-files.ts';
import { type DumpOutput, moveEarlierDump } from './earlier-dump.ts';

/** A node in the JSON of the command. */
interface Dumped {
  readonly node: string;
  readonly folder: string;
  readonly entries: number;
  /** The index of the first line of logs.txt. */
  readonly firstIndex: number;
  readonly commitIndexAtLeast: number;
  readonly damage: string | null;
}

/** `whitewater dump --data`: writes logs.txt and metadata.txt of the nodes in `data`. Resolves to the exit code. */
export async function dumpStopped(
  data: string,
  output: DumpOutput,
  flags: OutputOptions,
  terminal: Terminal,
): Promise<number> {
  try {
    const folders = await findFolders(data).catch(refuse);
    await loadLevel().catch(refuse);
    const { found, leftOut } = await readNodes(folders, terminal);
    if (found.length === 0) throw new CommandError(leftOut.map(describeLeftOut).join('\n'), EXIT.no);
    await requireOutside(
      found.map(({ node }) => join(output.folder, node)),
      [data, ...folders],
    );
    for (const one of leftOut) terminal.note(`${describeLeftOut(one)}\n`);
    await moveEarlierDump(output, [data, ...folders], terminal);
    const dumped: Dumped[] = [];
    for (const disk of found) dumped.push(await writeNode(disk, join(output.folder, disk.node), terminal));
    await restrictDataFolder(output.folder, ['log.html']);
    printResult(terminal, flags, { dumped, leftOut }, `${dumped.map(describeDumped).join('')}${LOWER_BOUND}\n`);
    return leftOut.length === 0 && dumped.every(({ damage }) => damage === null) ? EXIT.ok : EXIT.no;
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return reportError(terminal, flags, error.message, error.code);
  }
}

function refuse(error: unknown): never {
  throw new CommandError(errorMessage(error), EXIT.invalid);
}

async function findFolders(data: string): Promise<readonly string[]> {
  if (await isMissing(data)) throw new Error(`There is no folder ${data}.`);
  const folders = await findNodeFolders([data]);
  for (const folder of folders) if (!(await isMissing(join(folder, DATABASE)))) return folders;
  // whitewater host and join keep a folder for each cluster.
  const clusters: string[] = [];
  for (const entry of await readdir(data, { withFileTypes: true })) {
    const path = join(data, entry.name);
    if (entry.isDirectory() && (await isPresent(join(path, 'cluster.yml')).catch(() => false))) clusters.push(path);
  }
  if (clusters.length === 1) return findNodeFolders(clusters);
  throw new Error(
    clusters.length === 0
      ? `${data} is not a data folder: --data needs the folder of a Whitewater node, such as n1, or the one above it.`
      : `${data} holds several clusters: give --data one of ${listed(clusters)}.`,
  );
}

/** False after other errors, which reading the folder then reports. */
function isMissing(path: string): Promise<boolean> {
  return stat(path).then(() => false, isMissingFile);
}

/** Reads one disk for each node, because the name of the node becomes the name of a folder. */
async function readNodes(folders: readonly string[], terminal: Terminal): ReturnType<typeof readDataFolders> {
  const read = await readDataFolders(folders, terminal, { allowsEmptyLog: true });
  terminal.progress('');
  const found: FoundDisk[] = [];
  const leftOut = [...read.leftOut];
  for (const disk of read.found) {
    const { folder, node } = disk;
    const twin = found.find((other) => other.node === node);
    if (twin !== undefined) leftOut.push({ folder, reason: `It belongs to ${node}, as does ${twin.folder}.` });
    else if (isNodeName(node)) found.push(disk);
    else leftOut.push({ folder, reason: 'Its disk names no node.' });
  }
  return { found, leftOut };
}

async function requireOutside(targets: readonly string[], dataFolders: readonly string[]): Promise<void> {
  const paths = await Promise.all(targets.map((target) => followLinks(resolve(target))));
  for (const folder of dataFolders) {
    const start = join(await realpath(folder), sep);
    if (!paths.some((path) => join(path, sep).startsWith(start))) continue;
    throw new CommandError(
      `The dump would change the data folder ${resolve(folder)}. Name another folder to write to.`,
      EXIT.invalid,
    );
  }
}

/** The real path of a folder that may not exist yet. */
function followLinks(path: string): Promise<string> {
  const parent = dirname(path);
  return realpath(path).catch(async () => (parent === path ? path : join(await followLinks(parent), basename(path))));
}

async function writeNode({ node, state, damage }: FoundDisk, folder: string, terminal: Terminal): Promise<Dumped> {
  const { entries, snapshot } = state;
  const warnings =
    damage === undefined ? [] : [`${damage} The log may lack entries, and the term and the vote may be wrong.`];
  const files = { 'logs.txt': formatLog(entries), 'metadata.txt': formatDiskMetadata(state, warnings) };
  // The inputs are whole folders, which requireOutside protects.
  const problem = await writeOutputFolder(folder, files, []);
  if (problem !== undefined) throw new CommandError(problem, EXIT.invalid);
  for (const warning of warnings) terminal.note(`Warning: ${warning}\n`);
  const events = join(folder, 'dump.txt');
  if (await isPresent(events)) terminal.note(`Note: ${events} is from an earlier dump.\n`);
  const commitIndexAtLeast = snapshot?.index ?? 0;
  const firstIndex = entries[0]?.index ?? commitIndexAtLeast + 1;
  return { node, folder, entries: entries.length, firstIndex, commitIndexAtLeast, damage: damage ?? null };
}

function describeDumped({ node, folder, entries, firstIndex, commitIndexAtLeast }: Dumped): string {
  const log = entries === 0 ? 'no entries' : `entries ${firstIndex} to ${firstIndex + entries - 1}`;
  return `${node}: ${log} in ${folder}, commit length at least ${commitIndexAtLeast}\n`;
}

function describeLeftOut({ folder, reason, isInUse }: LeftOut): string {
  return `${folder} is left out. ${reason}${isInUse === true ? ' Dump a running node without --data.' : ''}`;
}
