import { execFile } from 'node:child_process';
import { mkdir, rename, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const root = fileURLToPath(new URL('../../', import.meta.url));
const run = promisify(execFile);

/** Installs the package in the folder of another program, as npm does. Resolves to the file of its command. */
export async function installPackage(folder: string): Promise<string> {
  // The command builds itself.
  await run(process.execPath, [join(root, 'bin/whitewater.mjs'), '--version'], { cwd: root });
  const { stdout } = await run('npm', ['pack', '--ignore-scripts', '--json', '--pack-destination', folder], {
    cwd: root,
  });
  const [{ filename } = { filename: '' }] = JSON.parse(stdout) as readonly { readonly filename: string }[];
  await run('tar', ['-xzf', filename], { cwd: folder });
  await mkdir(join(folder, 'node_modules'));
  await rename(join(folder, 'package'), join(folder, 'node_modules/whitewater'));
  // The only dependency that is not in the bundle. npm would download it.
  await symlink(join(root, 'node_modules/classic-level'), join(folder, 'node_modules/classic-level'));
  return join(folder, 'node_modules/whitewater/bin/whitewater.mjs');
}
