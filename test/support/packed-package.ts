import { exec } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { isBundleFresh } from '../../scripts/build/check-bundle.mjs';
import { lastModifiedMs } from '../../scripts/build/last-modified.mjs';
import { buildBundle } from '../../scripts/build/node-bundle.ts';
import { root } from '../../scripts/root.mjs';
import { eventually } from './eventually.ts';
import { extractArchive } from './extract-archive.ts';

const cache = join(root, 'node_modules/.cache/whitewater-package');

/** Another test run may still read a package that is younger. */
const KEEP_MS = 3_600_000;

/**
 * Resolves to a folder with the archive of `npm pack`, and its content in `package`. Do not write to it. It takes the site as it is built.
 *
 * The folder is named after the last change of the packed files, and appears whole, by a rename. So the lock only saves work: the
 * first worker packs, and the others wait while that process lives.
 */
export async function packOnce(): Promise<string> {
  if (!(await isBundleFresh())) await buildBundle();
  const { files } = JSON.parse(await readFile(`${root}package.json`, 'utf8')) as { readonly files: readonly string[] };
  const times = await Promise.all(
    [...files, 'package.json', 'README.md', 'LICENSE'].map((path) => lastModifiedMs(root + path)),
  );
  const folder = join(cache, String(Math.max(...times)));
  if (existsSync(folder)) return folder;
  await mkdir(cache, { recursive: true });
  const lock = `${folder}.lock`;
  await writeFile(lock, String(process.pid), { flag: 'wx' }).catch(() =>
    eventually('another worker has packed the package', async () => ((await isHeld(lock)) ? undefined : true)),
  );
  try {
    if (!existsSync(folder)) await pack(folder);
  } finally {
    await rm(lock, { force: true });
  }
  return folder;
}

async function isHeld(lock: string): Promise<boolean> {
  try {
    // The signal 0 only asks whether the process exists.
    return process.kill(Number.parseInt(await readFile(lock, 'utf8'), 10), 0);
  } catch {
    return false;
  }
}

async function pack(folder: string): Promise<void> {
  await removeOldPackages();
  const part = await mkdtemp(`${folder}.part-`);
  // On Windows only a shell starts npm. A variable needs no quotes, which differ between shells.
  const env = { ...process.env, npm_config_pack_destination: part };
  await promisify(exec)('npm pack --ignore-scripts --loglevel=error', { cwd: root, env });
  const [archive = ''] = await readdir(part);
  await extractArchive(join(part, archive), part);
  await rename(part, folder).catch((error: unknown) => {
    if (!existsSync(folder)) throw error;
  });
}

async function removeOldPackages(): Promise<void> {
  for (const name of await readdir(cache)) {
    const path = join(cache, name);
    const found = await stat(path).catch(() => undefined);
    if (found !== undefined && found.mtimeMs < Date.now() - KEEP_MS) await rm(path, { recursive: true, force: true });
  }
}
