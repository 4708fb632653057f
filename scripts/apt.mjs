import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { runProgram } from './run-program.mjs';

/** @param {string} path */
export function isExecutable(path) {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/**
 * Returns the path of the first executable with that name in PATH.
 *
 * @param {string} name
 */
export function findOnPath(name) {
  return (process.env['PATH'] ?? '')
    .split(delimiter)
    .filter((folder) => folder !== '')
    .map((folder) => join(folder, name))
    .find(isExecutable);
}

/**
 * Installs a Debian package if this user is root or has sudo without a password. Returns the output of commands that failed.
 *
 * @param {string} title
 * @param {string} name
 * @returns {Promise<string>}
 */
export async function installPackage(title, name) {
  if (findOnPath('apt-get') === undefined) return '';
  const isRoot = process.getuid?.() === 0;
  if (!isRoot && !(await runProgram('sudo', ['-n', 'true'], { capture: true })).ok) return '';
  const prefix = isRoot ? [] : ['sudo', '-n'];
  console.log(`Installing ${title} (apt-get)`);
  const updated = await runAptGet(prefix, ['update']);
  return updated + (await runAptGet(prefix, ['install', '-y', '--no-install-recommends', name]));
}

/**
 * @param {readonly string[]} prefix
 * @param {readonly string[]} args
 * @returns {Promise<string>}
 */
async function runAptGet(prefix, args) {
  const [command = 'apt-get', ...rest] = [...prefix, 'apt-get', '-q', ...args];
  const { ok, output } = await runProgram(command, rest, {
    capture: true,
    env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' },
  });
  return ok ? '' : output.trimEnd();
}
