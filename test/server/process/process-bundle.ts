import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleFile } from '../../../scripts/build/node-bundle.mjs';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const bundles = new Map<string, Promise<string>>();

/** Bundles a program of this folder to JavaScript, once per test file. Returns its path. */
export function bundleProcess(entry = 'node-process-entry'): Promise<string> {
  const bundle = bundles.get(entry) ?? writeBundle(entry);
  bundles.set(entry, bundle);
  return bundle;
}

async function writeBundle(entry: string): Promise<string> {
  const { code } = await bundleFile(`test/server/process/${entry}.ts`);
  // Near node_modules, so that packages that are not bundled are found.
  const folder = join(root, 'node_modules', '.cache', 'whitewater-processes');
  await mkdir(folder, { recursive: true });
  const path = join(folder, `${entry}-${process.pid}.mjs`);
  await writeFile(path, code);
  return path;
}
