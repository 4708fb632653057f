import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { root } from './root.mjs';
import { runProgram } from './run-program.mjs';
import { isWritable } from './writable.mjs';

/** @typedef {{ packages: Record<string, { version?: string, integrity?: string, optional?: boolean }> }} LockFile */

/**
 * @param {string} path
 * @returns {Promise<LockFile | undefined>} undefined if it is missing or unreadable
 */
async function readLock(path) {
  try {
    return /** @type {LockFile} */ (JSON.parse(await readFile(root + path, 'utf8')));
  } catch {
    return undefined;
  }
}

/** Returns whether node_modules matches package-lock.json. Ignores optional packages, which depend on the machine. */
async function isInstalled() {
  const [wanted, present] = await Promise.all([
    readLock('package-lock.json'),
    readLock('node_modules/.package-lock.json'),
  ]);
  if (wanted === undefined || present === undefined) return false;
  return Object.entries(wanted.packages).every(
    ([path, { version, integrity, optional }]) =>
      path === '' ||
      optional === true ||
      (present.packages[path]?.version === version && present.packages[path]?.integrity === integrity),
  );
}

/** Installs the packages if some are missing or have another version. Exits with a message if that fails. */
export async function ensureInstalled() {
  const problem = await installMissing();
  if (problem === undefined) return;
  console.error(problem);
  process.exit(1);
}

/**
 * Installs the packages if some are missing or have another version.
 *
 * @returns {Promise<string | undefined>} why that is impossible
 */
export async function installMissing() {
  if (await isInstalled()) return undefined;
  if (!isWritable()) {
    return `Packages are missing, and this user cannot write to ${root}. Run npm ci there as its owner.`;
  }
  // `npm ci` deletes the present packages first, so without a network it would only do harm.
  if (existsSync(`${root}node_modules`) && !(await canReachRegistry())) return offline;
  console.log('Installing packages (npm ci)');
  const { ok, output } = await installPackages(root, true);
  if (ok) return undefined;
  if (/\b(?:ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ENETUNREACH|ETIMEDOUT)\b/.test(output)) return offline;
  return `${output.trimEnd()}\nnpm could not install the packages. See its output above.`;
}

const offline = 'Packages are missing, and npm cannot reach its registry. Connect to the network, and try again.';

async function canReachRegistry() {
  return (await runNpm(['view', 'sirv', 'version', '--fetch-retries=1', '--fetch-timeout=10000'], root, true)).ok;
}

/**
 * Installs the packages in the package-lock.json of a checkout. The development packages are needed even if NODE_ENV is production.
 *
 * @param {string} cwd
 * @param {boolean} [capture] whether to collect the output instead of printing it
 */
export function installPackages(cwd, capture = false) {
  return runNpm(['ci', '--include=dev', '--no-audit', '--no-fund'], cwd, capture);
}

/**
 * If npm started this process, its path is in the environment and works on every system.
 *
 * @param {readonly string[]} args
 * @param {string} cwd
 * @param {boolean} capture
 */
function runNpm(args, cwd, capture) {
  const npm = process.env['npm_execpath'];
  return npm === undefined
    ? runProgram('npm', args, { cwd, capture, shell: process.platform === 'win32' })
    : runProgram(process.execPath, [npm, ...args], { cwd, capture });
}
