import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { StorageError } from '../../../core/driver/ports.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { makeFolder } from '../system/durable-writes.ts';
import { isSystemFile } from '../system/files.ts';
import { renameWhenFree } from '../system/rename.ts';
import { corruptError } from '../../../core/storage/storage-failure.ts';
import { isError } from '../../../core/base/errors.ts';

/** The names in a node's folder. */
export const DATABASE = 'disk';
export const MARKER = 'marker';
/** The marker's name in the folders that commit a315414 wrote. Opening the disk renames it. */
export const EARLIER_MARKER = 'witness';

/** LevelDB's file names. */
const MANIFEST = /^MANIFEST-/;
const RECORDS = /^\d+\.(?:log|ldb|sst)$/;

function isMarker({ name }: { readonly name: string }): boolean {
  return name === MARKER || name === EARLIER_MARKER;
}

/** Call it while the database is open, so that no other process uses the marker. */
export async function renameEarlierMarker(folder: string): Promise<void> {
  const names = await readdir(folder);
  if (names.includes(MARKER) || !names.includes(EARLIER_MARKER)) return;
  await renameWhenFree(join(folder, EARLIER_MARKER), join(folder, MARKER));
}

/** Refuses a folder that is not a node's before LevelDB changes anything in it. */
export async function checkFolder(folder: string, node: NodeId): Promise<void> {
  await makeFolder(folder).catch((error: unknown) => {
    const code = isError(error) && 'code' in error ? error.code : undefined;
    if (code !== 'EEXIST' && code !== 'ENOTDIR') throw error;
    throw new StorageError('foreign', `${node}'s folder cannot be created: a file is in the way.`, { cause: error });
  });
  const entries = await readdir(folder, { withFileTypes: true });
  for (const entry of entries) {
    const isWrong = isMarker(entry) ? !entry.isFile() : entry.name === DATABASE && !entry.isDirectory();
    if (isWrong) throw corruptError(node, `${entry.name} in its folder has the wrong type`);
  }
  const hasMarker = entries.some(isMarker);
  const hasDatabase = entries.some(({ name }) => name === DATABASE);
  if (entries.some(({ name }) => !isSystemFile(name)) && !hasDatabase && !hasMarker) {
    const description = `${node}'s folder contains files of another program.`;
    throw new StorageError('foreign', description, { advice: 'Choose an empty or a new folder.' });
  }
  const files = hasDatabase ? await readdir(join(folder, DATABASE), { withFileTypes: true }) : [];
  const subfolder = files.find((entry) => !entry.isFile());
  if (subfolder !== undefined) throw corruptError(node, `${subfolder.name} in its database is not a file`);
  await checkDatabase(join(folder, DATABASE), new Set(files.map(({ name }) => name)), hasMarker, node);
}

/** LevelDB would take a database without a valid file CURRENT for a new one, and delete its records. */
async function checkDatabase(
  path: string,
  names: ReadonlySet<string>,
  hasMarker: boolean,
  node: NodeId,
): Promise<void> {
  const records = [...names].filter((name) => RECORDS.test(name));
  if (!hasMarker) {
    const sizes = await Promise.all(records.map(async (name) => (await stat(join(path, name))).size));
    if (sizes.some((size) => size > 0)) throw corruptError(node, 'its durability marker is missing');
    // An interrupted first start leaves an empty database without a marker.
    return;
  }
  if (names.has('CURRENT')) {
    const current = await readFile(join(path, 'CURRENT'), 'latin1');
    if (current.endsWith('\n') && names.has(current.slice(0, -1))) return;
    throw corruptError(node, 'the file CURRENT of its database names a file that does not exist');
  }
  if (records.length === 0 && ![...names].some((name) => MANIFEST.test(name))) return;
  throw corruptError(node, 'the file CURRENT of its database is missing');
}
