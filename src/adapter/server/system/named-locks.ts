import { hash } from 'node:crypto';
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { codeOf } from './system-errors.ts';

// A lock is a local socket that listens. So it ends with its process, and others can see it without taking it. On Linux it holds among
// the processes of a network namespace.

/** Returns a function that releases the lock, or undefined if it is taken. A system that allows no local sockets grants every lock. */
export async function takeNamedLock(name: string): Promise<(() => void) | undefined> {
  const path = socketPathOf(name);
  const release = await listen(path);
  if (release !== undefined || !path.endsWith('.sock') || (await isNamedLockTaken(name))) return release;
  // The file is left from a process that was killed.
  await rm(path, { force: true });
  return listen(path);
}

export async function isNamedLockTaken(name: string): Promise<boolean> {
  const socket = connect(socketPathOf(name));
  try {
    await once(socket, 'connect');
    return true;
  } catch (error) {
    // The queue of a suspended process is full.
    return codeOf(error) === 'EAGAIN';
  } finally {
    socket.destroy();
  }
}

async function listen(path: string): Promise<(() => void) | undefined> {
  const server = createServer((socket) => socket.destroy()).unref();
  const code = await new Promise<unknown>((resolve) => {
    server.on('error', (error) => resolve(codeOf(error)));
    // Without `exclusive`, the workers of node:cluster would share it.
    server.listen({ path, exclusive: true }, () => resolve(undefined));
  });
  return code === 'EADDRINUSE' ? undefined : () => void server.close();
}

function socketPathOf(name: string): string {
  // On macOS the whole path may have only 103 bytes.
  const short = `whitewater-${hash('sha256', name).slice(0, 24)}`;
  if (process.platform === 'linux') return `\0${short}`;
  return process.platform === 'win32' ? `\\\\.\\pipe\\${short}` : join(tmpdir(), `${short}.sock`);
}
