import { readdir, stat } from 'node:fs/promises';

/**
 * Returns when the file was last modified, or for a folder the newest time of its files. Returns 0 if the path does not exist.
 *
 * @param {string} path
 * @returns {Promise<number>} milliseconds since 1970
 */
export async function lastModifiedMs(path) {
  const found = await stat(path).catch(() => undefined);
  if (found === undefined) return 0;
  if (!found.isDirectory()) return found.mtimeMs;
  const names = await readdir(path);
  // The time of the folder changes when a file is removed.
  return Math.max(found.mtimeMs, ...(await Promise.all(names.map((name) => lastModifiedMs(`${path}/${name}`)))));
}
