import { link, mkdir, open, symlink } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { errorMessage } from '../../core/base/errors.ts';
import { openLock } from '../server/disk/offline-disk.ts';
import { isPresent } from '../server/system/files.ts';
import { isSystemError } from '../server/system/system-errors.ts';

/** `refusal` is a sentence that says why a node may be using the database. */
type DiskLock = { close(): Promise<void> } | { readonly refusal: string };

const IN_USE: DiskLock = { refusal: 'It is in use by another process.' };

/**
 * Locks a database as its node does, so that its files do not change until the result is closed. `scratch` is a folder that must not
 * exist. On a read-only disk, where no node can run, the database stays unlocked.
 */
export async function lockDisk(path: string, scratch: string): Promise<DiskLock> {
  const file = resolve(path, 'LOCK');
  // A running node has this file, and LevelDB would create it.
  if (!(await isPresent(file))) return { close: () => Promise.resolve() };
  if (process.platform === 'win32') return openUnshared(file);
  await mkdir(scratch);
  const alias = join(scratch, 'LOCK');
  try {
    await symlink(file, alias).catch(() => link(file, alias));
  } catch (error) {
    return unknownUse(error, 'Set TMPDIR to a folder that supports symbolic links.');
  }
  return (await openLock(scratch)) ?? IN_USE;
}

/** On Windows, LevelDB locks its file by sharing it with no other handle. Symbolic links need a privilege there. */
async function openUnshared(file: string): Promise<DiskLock> {
  try {
    return await open(file, 'r');
  } catch (error) {
    return isSystemError(error, 'EBUSY') ? IN_USE : unknownUse(error, 'Run this as the user of the node.');
  }
}

function unknownUse(error: unknown, advice: string): DiskLock {
  return { refusal: `It may be in use, because its lock cannot be checked (${errorMessage(error)}). ${advice}` };
}
