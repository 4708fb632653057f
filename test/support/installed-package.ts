import { exec, execFile } from 'node:child_process';
import { mkdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { extractArchive } from './extract-archive.ts';
import { linkFolder } from './platform.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const run = promisify(execFile);

/** Packs the checkout as it is built, and extracts it to `package` in the folder. */
export async function extractPackage(folder: string): Promise<void> {
  // On Windows only a shell starts npm. A variable needs no quotes, which differ between shells.
  const env = { ...process.env, npm_config_pack_destination: folder };
  const { stdout } = await promisify(exec)('npm pack --ignore-scripts --json', { cwd: root, env });
  const [{ filename } = { filename: '' }] = JSON.parse(stdout) as readonly { readonly filename: string }[];
  await extractArchive(join(folder, filename), folder);
}

/** Installs the package in the folder of another program, as npm does. Resolves to the file of its command. */
export async function installPackage(folder: string): Promise<string> {
  // The command builds itself.
  await run(process.execPath, [join(root, 'bin/whitewater.mjs'), '--version'], { cwd: root });
  await extractPackage(folder);
  await mkdir(join(folder, 'node_modules'));
  await rename(join(folder, 'package'), join(folder, 'node_modules/whitewater'));
  // The only dependency that is not in the bundle. npm would download it.
  await linkFolder(join(root, 'node_modules/classic-level'), join(folder, 'node_modules/classic-level'));
  return join(folder, 'node_modules/whitewater/bin/whitewater.mjs');
}
