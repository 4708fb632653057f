import { cp, mkdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { root } from '../../scripts/root.mjs';
import { packOnce } from './packed-package.ts';
import { linkFolder } from './platform.ts';

type Field = 'dependencies' | 'optionalDependencies';

/** Links the packages that npm would download, and no others. */
async function linkPackages(field: Field, folder: string): Promise<void> {
  const manifest = JSON.parse(await readFile(`${root}package.json`, 'utf8')) as Record<Field, object>;
  for (const name of Object.keys(manifest[field])) {
    const path = join(folder, 'node_modules', name);
    await mkdir(dirname(path), { recursive: true });
    await linkFolder(join(root, 'node_modules', name), path);
  }
}

/** Puts the archive of `npm pack` in the folder, and its content in `package`. That runs, but has no LevelDB. */
export async function extractPackage(folder: string): Promise<void> {
  await cp(await packOnce(), folder, { recursive: true });
  await linkPackages('dependencies', join(folder, 'package'));
}

/** Installs the package in the folder of another program, as `npm install --omit=optional` does. */
export async function installWithoutLevel(folder: string): Promise<void> {
  await cp(join(await packOnce(), 'package'), join(folder, 'node_modules/whitewater'), { recursive: true });
  await linkPackages('dependencies', folder);
}

/** Installs the package in the folder of another program, as npm does. Resolves to the file of its command. */
export async function installPackage(folder: string): Promise<string> {
  await installWithoutLevel(folder);
  await linkPackages('optionalDependencies', folder);
  return join(folder, 'node_modules/whitewater/bin/whitewater.mjs');
}
