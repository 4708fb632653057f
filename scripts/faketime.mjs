import { existsSync, readdirSync } from 'node:fs';
import { installPackage } from './apt.mjs';

/**
 * Returns the path of libfaketime, which gives a test process its own clock, or undefined if it is not installed.
 *
 * @returns {string | undefined}
 */
export function findFaketime() {
  const libraries = '/usr/lib';
  if (process.platform !== 'linux' || !existsSync(libraries)) return undefined;
  return readdirSync(libraries)
    .map((folder) => `${libraries}/${folder}/faketime/libfaketimeMT.so.1`)
    .find((path) => existsSync(path));
}

/** Installs libfaketime if possible. Tests that need it are skipped with a message if it is missing. */
export async function ensureFaketime() {
  if (process.platform === 'linux' && findFaketime() === undefined) await installPackage('libfaketime', 'libfaketime');
}
