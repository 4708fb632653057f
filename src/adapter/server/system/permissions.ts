import { chmod, type FileHandle, lstat, open, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isSystemFile } from './files.ts';

/** The permissions of a file that only its owner can read. */
export const PRIVATE_FILE = 0o600;
/** The permissions of a folder that only its owner can open. */
export const PRIVATE_FOLDER = 0o700;
/** The permission bit of shared folders such as /tmp. */
const STICKY = 0o1000;

/** Opens a file for writing and empties it. */
export async function openPrivateFile(path: string): Promise<FileHandle> {
  const file = await open(path, 'w', PRIVATE_FILE);
  // The mode above applies only to new files. Devices such as /dev/null must keep theirs, and some file systems have no modes.
  const found = await file.stat();
  if (found.isFile() && isOwnedAndOpen(found)) await file.chmod(PRIVATE_FILE).catch(() => undefined);
  return file;
}

interface Ownership {
  readonly mode: number;
  readonly uid: number;
}

/** Returns true for files and folders of this user that other users can access. On Windows, where modes mean nothing, false. */
export function isOwnedAndOpen({ mode, uid }: Ownership): boolean {
  return uid === process.getuid?.() && (mode & 0o077) !== 0;
}

/**
 * Takes a folder and everything in it away from other users, as far as it belongs to this user. A folder that was copied, or
 * that commit a315414 created, can be open to everybody.
 */
export async function restrictToUser(path: string): Promise<void> {
  const found = await lstat(path).catch(() => undefined);
  if (found === undefined || found.isSymbolicLink()) return;
  const isFolder = found.isDirectory();
  if (!isFolder && !found.isFile()) return;
  // The files may vanish meanwhile, and some file systems have no permissions.
  const mode = found.mode & (isFolder ? PRIVATE_FOLDER : PRIVATE_FILE);
  if (isOwnedAndOpen(found)) await chmod(path, mode).catch(() => undefined);
  if (!isFolder) return;
  const names = await readdir(path).catch(() => []);
  await Promise.all(names.map((name) => restrictToUser(join(path, name))));
}

/**
 * Restricts a data folder to this user, with the folders of all nodes. A folder that also holds other files, such as a home folder,
 * keeps its own permissions, and only the nodes in it are restricted. `ownFiles`: the files of this program beside the nodes.
 */
export async function restrictDataFolder(path: string, ownFiles: readonly string[]): Promise<void> {
  const found = await stat(path).catch(() => undefined);
  if (found === undefined) return;
  const names = await readdir(path).catch(() => undefined);
  const nodes = names?.filter((name) => /^n\d+$/.test(name)) ?? [];
  await Promise.all(nodes.map((name) => restrictToUser(join(path, name))));
  const isOwn = names?.every((name) => nodes.includes(name) || ownFiles.includes(name) || isSystemFile(name)) === true;
  if (!isOwn || !isOwnedAndOpen(found) || (found.mode & STICKY) !== 0) return;
  await chmod(path, PRIVATE_FOLDER).catch(() => undefined);
}
