import { existsSync } from 'node:fs';
import { copyFile, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { readProductManifest } from './product-packages.ts';
import { root } from '../root.mjs';
import { findPathObstacle } from '../build/obstacles.ts';
import { runNpm } from '../programs/run-npm.ts';
import type { ProgramResult } from '../programs/run-program.ts';
import { runWithSetUpLock } from './set-up-lock.ts';
import { isWritable } from './writable.mjs';

interface LockFile {
  packages: Record<string, { version?: string; integrity?: string; optional?: boolean }>;
}

/** @returns undefined if it is missing or unreadable */
async function readLock(path: string): Promise<LockFile | undefined> {
  try {
    return JSON.parse(await readFile(root + path, 'utf8')) as LockFile;
  } catch {
    return undefined;
  }
}

/** Each leaves its file in node_modules. */
const otherInstallers = [
  { name: 'pnpm', file: '.modules.yaml' },
  { name: 'Yarn', file: '.yarn-integrity' },
];

/** An installer writes its file after the packages. `npm ci` deletes all these files before the first file of a package. */
export function hasInstallerFinished(): boolean {
  const files = ['.package-lock.json', ...otherInstallers.map(({ file }) => file)];
  return files.some((file) => existsSync(`${root}node_modules/${file}`));
}

/** `product` leaves out the tools of tests and checks. */
type Packages = 'all' | 'product';

/** Returns whether node_modules matches package-lock.json. Ignores optional packages, which depend on the machine. */
async function isInstalled(packages: Packages) {
  const [wanted, present] = await Promise.all([
    readLock('package-lock.json'),
    readLock('node_modules/.package-lock.json'),
  ]);
  if (wanted === undefined || present === undefined) return false;
  const { dependencies, devDependencies } = await readProductManifest();
  // npm has installed the dependencies of each package that is there.
  const direct = new Set(Object.keys({ ...dependencies, ...devDependencies }).map((name) => `node_modules/${name}`));
  return Object.entries(wanted.packages).every(
    ([path, { version, integrity, optional }]) =>
      path === '' ||
      optional === true ||
      (packages === 'product' && !direct.has(path) && present.packages[path] === undefined) ||
      (present.packages[path]?.version === version &&
        present.packages[path]?.integrity === integrity &&
        existsSync(`${root}${path}/package.json`)),
  );
}

/** Installs the packages if some are missing or have another version. Exits with a message if that fails. */
export async function ensureInstalled(): Promise<void> {
  const problem = await runWithSetUpLock(() => installMissing('all'));
  if (problem === undefined) return;
  console.error(problem);
  process.exit(1);
}

/**
 * Installs the packages if some are missing or have another version.
 *
 * @returns why that is impossible
 */
export async function installMissing(packages: Packages): Promise<string | undefined> {
  return (await isInstalled(packages)) ? undefined : install(packages);
}

/**
 * Installs the packages, and replaces those that are there.
 *
 * @returns why that is impossible
 */
export async function install(packages: Packages): Promise<string | undefined> {
  if (!isWritable()) {
    return `Packages are missing, and this user cannot write to ${root}. Run npm ci there as its owner.`;
  }
  const isFirst = !existsSync(`${root}node_modules`);
  const isProductOnly = isFirst && packages === 'product';
  // Any other installation builds, or is followed by a build.
  const obstacle = isProductOnly && existsSync(`${root}dist/index.html`) ? undefined : findPathObstacle();
  if (obstacle !== undefined) return obstacle;
  // `npm ci` deletes the present packages first, so without a network it would only do harm.
  if (!isFirst && !(await canReachRegistry())) return (await canRunNpm()) ? offline : noNpm;
  const other = otherInstallers.find(({ file }) => existsSync(`${root}node_modules/${file}`));
  if (other !== undefined) {
    console.log(
      `Replacing the packages of ${other.name} with those of package-lock.json, which Whitewater is tested with.`,
    );
  }
  console.log('Installing packages (npm ci)');
  const { ok, output } = await (isProductOnly ? installProduct() : installPackages(root, true));
  if (ok) return undefined;
  if (!(await canRunNpm())) return noNpm;
  if (/\b(?:ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ENETUNREACH|ETIMEDOUT)\b/.test(output)) return offline;
  return `${output.trimEnd()}\nnpm could not install the packages. See its output above.`;
}

/**
 * npm cannot leave out some development packages. So it gets a folder with a shorter package.json and the same lock file, which
 * gives the same versions. Nothing is built there.
 */
async function installProduct() {
  const folder = `${root}.install/`;
  try {
    await mkdir(folder, { recursive: true });
    await writeFile(`${folder}package.json`, JSON.stringify(await readProductManifest()));
    for (const name of ['package-lock.json', '.npmrc']) {
      if (existsSync(root + name)) await copyFile(root + name, folder + name);
    }
    const result = await installPackages(folder, true);
    if (!result.ok) return result;
    // Windows moves no folder in which a virus scanner has a file open.
    return await rename(`${folder}node_modules`, `${root}node_modules`).then(
      () => result,
      () => installPackages(root, true),
    );
  } finally {
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

const offline = 'Packages are missing, and npm cannot reach its registry. Connect to the network, and try again.';

const noNpm = 'Packages are missing, and npm cannot be started: install npm, and try again.';

async function canRunNpm() {
  return (await runNpm(['--version'])).ok;
}

async function canReachRegistry() {
  return (await runNpm(['view', 'sirv', 'version', '--fetch-retries=1', '--fetch-timeout=10000'])).ok;
}

/**
 * Installs the packages in the package-lock.json of a checkout. The development packages are needed even if NODE_ENV is production.
 *
 * @param capture whether to collect the output instead of printing it
 */
export function installPackages(cwd: string, capture: boolean = false): Promise<ProgramResult> {
  return runNpm(['ci', '--include=dev', '--no-audit', '--no-fund'], { cwd, capture });
}
