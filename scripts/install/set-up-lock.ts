// Lets one command at a time install or build in a checkout, because `npm ci` deletes the packages that another command uses.
//
// The holder listens on a local socket, and the others stay connected to it until it closes. The system closes that socket with its
// process, and accepts connections for a suspended one. So the lock needs no time limit and no process ID.
//
// On Windows the socket is a named pipe, which only one process can create. Elsewhere it is a file, which a kill leaves behind. With a
// fixed name, two commands could both find that file dead, and the second would remove the new socket of the first. So each socket
// has a name of its own, and the lock is the folder around it. A command listens in a new folder, and renames that to the lock. The
// system refuses the rename unless the lock is missing or empty, and only a dead socket is ever removed by another command.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, realpathSync, renameSync, rmdirSync, unlinkSync } from 'node:fs';
import { lstat } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isStopping, onStop, StoppedError } from '../programs/stop.ts';
import { root } from '../root.mjs';

type Release = () => void;

interface Lock {
  /** Rejects with a code of `TAKEN` if another command was first. */
  readonly take: () => Promise<Release>;
  /** Resolves, or rejects with a code of `GONE`, when there is no holder. */
  readonly wait: (onWait: () => void) => Promise<void>;
}

const WAITING =
  'Waiting for another command to set up the packages and the site of this checkout. End that command if it hangs.';

const TAKEN = ['EADDRINUSE', 'EEXIST', 'ENOTEMPTY'];
const GONE = ['ECONNRESET', 'ENOENT', 'EPIPE'];

/** Ends a failure that repeats. It is generous, because each command that gets the lock first costs a try too. */
const MAX_TRIES = 50;

/** The limit of macOS is 104 bytes. */
const MAX_SOCKET_PATH_BYTES = 100;

/**
 * Waits until no other command sets up this checkout, and keeps the others waiting during the work. If the lock cannot be had for any
 * other reason, the work runs without it. The work and its child processes must not ask for the lock, because they would wait forever.
 */
export async function runWithSetUpLock<T>(work: () => Promise<T>): Promise<T> {
  const release = (await waitForLock().catch(() => undefined)) ?? (() => undefined);
  process.once('exit', release);
  try {
    if (isStopping()) throw new StoppedError();
    return await work();
  } finally {
    process.off('exit', release);
    release();
  }
}

async function waitForLock(): Promise<Release | undefined> {
  const name = `whitewater-${createHash('sha256').update(realpathSync.native(root)).digest('hex').slice(0, 12)}`;
  const lock = process.platform === 'win32' ? pipeLock(`\\\\.\\pipe\\${name}`) : folderLock(join(tmpdir(), name));
  let hasWaited = false;
  const announce = () => {
    if (!hasWaited) console.error(WAITING);
    hasWaited = true;
  };
  for (let tries = 0; tries < MAX_TRIES && !isStopping(); tries++) {
    // The wait comes first, because Wine 8 lets a second process create the same pipe.
    try {
      await lock.wait(announce);
    } catch (error) {
      if (!hasCode(error, GONE)) throw error;
    }
    try {
      return await lock.take();
    } catch (error) {
      if (!hasCode(error, TAKEN)) throw error;
    }
  }
  return undefined;
}

function pipeLock(pipe: string): Lock {
  return { take: () => listen(pipe), wait: (onWait) => waitForClose(pipe, onWait) };
}

function folderLock(folder: string): Lock {
  return {
    async take() {
      const own = mkdtempSync(folder);
      const name = own.slice(folder.length);
      let close: Release | undefined;
      try {
        if (Buffer.byteLength(join(own, name)) > MAX_SOCKET_PATH_BYTES) throw new Error('The path is too long.');
        close = await listen(join(own, name));
        renameSync(own, folder);
      } catch (error) {
        close?.();
        rmdirSync(own);
        throw error;
      }
      return () => {
        try {
          unlinkSync(join(folder, name));
          rmdirSync(folder);
        } catch {
          // The next holder has filled the folder already, or a cleaner has removed it.
        }
        close();
      };
    },
    async wait(onWait) {
      const found = await lstat(folder);
      if (!found.isDirectory() || found.uid !== process.getuid?.()) throw new Error('The lock is not ours.');
      for (const name of readdirSync(folder)) {
        await waitForClose(join(folder, name), onWait).catch((error: unknown) => {
          if (!hasCode(error, ['ECONNREFUSED'])) throw error;
          unlinkSync(join(folder, name));
        });
      }
    },
  };
}

/**
 * Listens without keeping this process alive.
 *
 * @returns closes the socket and its connections
 */
async function listen(path: string): Promise<Release> {
  const waiting: Socket[] = [];
  const server = createServer((socket) => waiting.push(socket.on('error', () => undefined).unref()));
  server.on('error', () => undefined).unref();
  await once(server.listen(path), 'listening');
  return () => {
    server.close();
    for (const socket of waiting) socket.destroy();
  };
}

/** Also ends if this process is stopping. */
async function waitForClose(path: string, onConnect: () => void) {
  const socket = connect(path, onConnect).resume();
  onStop(() => socket.destroy());
  await once(socket, 'close');
}

function hasCode(error: unknown, codes: readonly string[]) {
  return codes.includes((error as NodeJS.ErrnoException).code ?? '');
}
