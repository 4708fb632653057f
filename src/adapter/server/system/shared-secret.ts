import { randomBytes, randomUUID } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isPresent } from './files.ts';
import { renameWhenFree } from './rename.ts';
import { codeOf } from './system-errors.ts';
import { linkNewFile, makeFolder, replaceFile } from './durable-writes.ts';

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

/** Replaces a private file to which several processes may write the same text at once. A file that has the text needs no free space. */
export async function replaceSharedFile(path: string, text: string): Promise<void> {
  if ((await readFile(path, 'utf8').catch(() => undefined)) === text) return;
  await makeFolder(dirname(path));
  const ownPath = `${path}.${randomUUID()}`;
  await replaceFile(ownPath, text);
  await renameWhenFree(ownPath, path);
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
