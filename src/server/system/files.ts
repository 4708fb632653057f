import { hash, randomBytes, randomUUID } from 'node:crypto';
import {
  chmod,
  constants,
  copyFile,
  type FileHandle,
  link,
  lstat,
  mkdir,
  open,
  readdir,
  readFile,
  readlink,
  realpath,
  rename,
  rm,
  stat,
  writeFile,
} from 'node:fs/promises';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { errorMessage } from '../../base/errors.ts';

/** The permissions of a file that only its owner can read. */
export const PRIVATE_FILE = 0o600;
/** The permissions of a folder that only its owner can open. */
const PRIVATE_FOLDER = 0o700;
/** The permission bit of shared folders such as /tmp. */
const STICKY = 0o1000;

/** Writes a file that only this user can read, even if it existed with wider permissions. */
export async function writePrivateFile(path: string, text: string | Iterable<string>): Promise<void> {
  const file = await openPrivateFile(path);
  try {
    await writeFile(file, text);
  } finally {
    await file.close();
  }
}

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
function isOwnedAndOpen({ mode, uid }: Ownership): boolean {
  return uid === process.getuid?.() && (mode & 0o077) !== 0;
}

/**
 * Takes a folder and everything in it away from other users, as far as it belongs to this user. Earlier versions created data
 * folders that everybody could read.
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
  const isOwn = names?.every((name) => nodes.includes(name) || ownFiles.includes(name)) === true;
  if (!isOwn || !isOwnedAndOpen(found) || (found.mode & STICKY) !== 0) return;
  await chmod(path, PRIVATE_FOLDER).catch(() => undefined);
}

/** The folder of the built playground. It is beside the bundled command. */
export const builtPageFolder = fileURLToPath(new URL('../dist', import.meta.url));

/** The file that starts the command `whitewater` of this installation. */
export const commandFile = fileURLToPath(new URL('../bin/whitewater.mjs', import.meta.url));

/**
 * Replaces the text of a file that only this user can read. After a crash or a power failure the file holds the old text or the
 * new one, because the new text is on disk before the file gets its name.
 */
export async function replaceFile(path: string, text: string): Promise<void> {
  const newPath = `${path}.new`;
  const file = await openPrivateFile(newPath);
  try {
    await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(newPath, path);
  await syncFolder(dirname(path));
}

/** Makes the names in a folder durable. Windows cannot do that. */
export async function syncFolder(path: string): Promise<void> {
  if (process.platform !== 'win32') await syncFile(path, 'r');
}

/** Makes the content of a file durable. */
export async function syncFile(path: string, flags = 'r+'): Promise<void> {
  const file = await open(path, flags);
  try {
    await file.sync();
  } finally {
    await file.close();
  }
}

/**
 * Reads a random secret that several processes share. The first one creates the file, which only its user can read. Rejects if the file
 * is incomplete, because anybody could guess an empty secret.
 */
export async function readSharedSecret(path: string): Promise<string> {
  await makeFolder(dirname(path));
  if (!(await isPresent(path))) await createSharedSecret(path);
  const text = await readFile(path, 'utf8');
  if (/^\S{16,}\n$/.test(text)) return text.trim();
  throw new Error(`${path} contains no complete secret. Delete it, and start all nodes of that folder again.`);
}

async function createSharedSecret(path: string): Promise<void> {
  const ownPath = `${path}.${randomUUID()}`;
  await replaceFile(ownPath, `${randomBytes(32).toString('base64url')}\n`);
  try {
    await linkNewFile(ownPath, path);
  } catch (error) {
    // Another process was faster.
    if (codeOf(error) !== 'EEXIST') throw error;
  } finally {
    await rm(ownPath, { force: true });
  }
}

/** Gives a complete file a second name. Unlike a rename, this never replaces another file: it rejects with EEXIST. */
export async function linkNewFile(from: string, to: string): Promise<void> {
  await link(from, to).catch(async (error: unknown) => {
    if (codeOf(error) === 'EEXIST') throw error;
    // Some file systems have no links.
    await copyFile(from, to, constants.COPYFILE_EXCL);
    await syncFile(to);
  });
}

/**
 * Creates a folder and its parents for this user alone, unless they exist. Rejects with the system's error. The `recursive` option of
 * Node.js never returns in folders such as /proc, which exist, take no new folders, and report that they do not exist.
 */
export async function makeFolder(path: string): Promise<void> {
  const make = (): Promise<void> =>
    mkdir(path, PRIVATE_FOLDER).catch(async (error: unknown) => {
      if (codeOf(error) !== 'EEXIST' || !(await isFolder(path))) throw error;
    });
  try {
    await make();
  } catch (error) {
    const parent = dirname(path);
    if (!isMissingFile(error) || parent === path) throw error;
    // Another process may have created the parent meanwhile.
    if (!(await isFolder(parent))) await makeFolder(parent);
    await make();
  }
  // A power failure must not lose the new name. The parent may be closed to reading.
  await syncFolder(dirname(path)).catch(() => undefined);
}

export async function isPresent(path: string): Promise<boolean> {
  try {
    await stat(path);
    return true;
  } catch (error) {
    if (isMissingFile(error)) return false;
    throw error;
  }
}

/** Returns undefined if there is no such file. */
export async function readIfPresent(path: string): Promise<string | undefined> {
  return readFile(path, 'utf8').catch((error: unknown) => {
    if (isMissingFile(error)) return undefined;
    throw error;
  });
}

async function isFolder(path: string): Promise<boolean> {
  const found = await stat(path).catch(() => undefined);
  return found?.isDirectory() === true;
}

/** Returns true for errors of the operating system, or only for those with that code. */
export function isSystemError(error: unknown, code = codeOf(error)): boolean {
  return code !== undefined && codeOf(error) === code;
}

export function isMissingFile(error: unknown): boolean {
  return codeOf(error) === 'ENOENT';
}

function codeOf(error: unknown): string | undefined {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  return typeof code === 'string' ? code : undefined;
}

export function describeReadError(path: string, error: unknown): string {
  switch (codeOf(error)) {
    case 'ENOENT':
    case 'ENOTDIR':
      return `There is no file ${path}.`;
    case 'EISDIR':
      return `${path} is a folder, not a file.`;
    case 'EACCES':
    case 'EPERM':
      return `No permission to read ${path}.`;
    default:
      return `Cannot read ${path}: ${errorMessage(error)}.`;
  }
}

export function describeFolderError(path: string, error: unknown): string {
  switch (codeOf(error)) {
    case 'ENOENT':
      return `Cannot create the folder ${path}.`;
    case 'EEXIST':
    case 'ENOTDIR':
      return `Cannot create the folder ${path} because a file is in the way.`;
    case 'EACCES':
    case 'EPERM':
      return `No permission to write to the folder ${path}.`;
    case 'EROFS':
      return `The folder ${path} is on a read-only disk.`;
    case 'ENOSPC':
    case 'EDQUOT':
      return `The disk of the folder ${path} is full.`;
    default:
      return `Cannot write to the folder ${path}: ${errorMessage(error)}.`;
  }
}

/** A process that has locked a file. */
interface LockHolder {
  readonly pid: number;
  /** Stopped by SIGSTOP. Such a process does not react to Ctrl-C. */
  readonly isStopped: boolean;
}

const lockedFolders = new Set<string>();

/**
 * Returns a function that releases the lock, or undefined if the folder is locked already. A process loses the lock of LevelDB when it
 * opens the database again or copies its files (findings/classic-level-second-open-drops-lock.sh). This lock holds within the process,
 * and on Linux among all processes of a network namespace.
 */
export async function lockFolder(folder: string): Promise<(() => void) | undefined> {
  const { dev, ino } = await stat(folder, { bigint: true });
  // With the path, because a new folder can get the inode of one that was deleted while it was locked.
  const name = hash('sha256', `${dev} ${ino} ${await realpath(folder)}`);
  if (lockedFolders.has(name)) return undefined;
  lockedFolders.add(name);
  const server = createServer((socket) => socket.destroy()).unref();
  const release = (): void => {
    lockedFolders.delete(name);
    server.close();
  };
  if (process.platform !== 'linux') return release;
  // An abstract socket ends with its process. Without `exclusive`, the workers of node:cluster would share it.
  const isTaken = await new Promise<boolean>((resolve) => {
    server.on('error', (error) => resolve('code' in error && error.code === 'EADDRINUSE'));
    server.listen({ path: `\0whitewater ${name}`, exclusive: true }, () => resolve(false));
  });
  if (!isTaken) return release;
  release();
  return undefined;
}

/** Finds the other process that has locked a file. Works only on Linux, elsewhere returns undefined. */
export async function findLockHolder(path: string): Promise<LockHolder | undefined> {
  try {
    const realPath = await realpath(path);
    const { ino } = await stat(realPath);
    // 1: POSIX  ADVISORY  WRITE 4711 08:01:131104 0 EOF
    for (const line of (await readFile('/proc/locks', 'utf8')).split('\n')) {
      const [, pid, inode] = /WRITE +(\d+) [\da-f]+:[\da-f]+:(\d+) /.exec(line) ?? [];
      if (Number(inode) !== ino || Number(pid) === process.pid) continue;
      // Inode numbers are unique only within one disk.
      if (await hasOpened(Number(pid), realPath)) return { pid: Number(pid), isStopped: await isStopped(Number(pid)) };
    }
    return undefined;
  } catch {
    return undefined;
  }
}

/** A message that names the process and how to end it. */
export function describeLockHolder(what: string, holder: LockHolder): string {
  const { pid } = holder;
  return holder.isStopped
    ? `${what} is in use by process ${pid}, which is suspended. End it with kill -9 ${pid}.`
    : `${what} is in use by process ${pid}. End that process, or the command that started it.`;
}

async function hasOpened(pid: number, path: string): Promise<boolean> {
  const folder = `/proc/${pid}/fd`;
  const names = await readdir(folder).catch(() => undefined);
  // The files of other users' processes are not readable. Assume that the inode number is right.
  if (names === undefined) return true;
  const targets = await Promise.all(names.map((name) => readlink(join(folder, name)).catch(() => '')));
  return targets.includes(path);
}

async function isStopped(pid: number): Promise<boolean> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => '');
  return /^State:\s+T/m.test(status);
}
