import { hash } from 'node:crypto';
import { readdir, readFile, readlink, realpath, stat } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';

/** A process that has locked a file. */
interface LockHolder {
  readonly pid: number;
  /** Stopped by SIGSTOP. Such a process does not react to Ctrl-C. */
  readonly isStopped: boolean;
}

const lockedFolders = new Set<string>();

/**
 * Returns a function that releases the lock, or undefined if the folder is locked already. A process loses the lock of LevelDB when it
 * opens the database again or copies its files (scripts/upstream-quirks/classic-level-second-open-drops-lock.sh). This lock holds within the process,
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
