import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { lastModifiedMs } from '../../../../scripts/build/last-modified.mjs';
import { bundleFile, sourcesAmong } from '../../../../scripts/build/node-bundle.ts';

const root = fileURLToPath(new URL('../../../../', import.meta.url));
/** Near node_modules, so that packages that are not bundled are found. */
const folder = join(root, 'node_modules', '.cache', 'whitewater-processes');
const bundles = new Map<string, Promise<string>>();

interface Build {
  readonly startedMs: number;
  readonly sources: readonly string[];
}

/** Bundles a program of this folder to JavaScript, if its sources have changed. Returns its path. */
export function bundleProcess(entry = 'node-process-entry'): Promise<string> {
  const bundle = bundles.get(entry) ?? refreshBundle(entry);
  bundles.set(entry, bundle);
  return bundle;
}

async function refreshBundle(entry: string): Promise<string> {
  const [path, buildPath] = [join(folder, `${entry}.mjs`), join(folder, `${entry}.json`)];
  const last = await readFile(buildPath, 'utf8').catch(() => undefined);
  if (last !== undefined && (await isFresh(JSON.parse(last) as Build))) return path;
  const startedMs = Date.now();
  const { code, moduleIds } = await bundleFile(`test/adapter/server/process/${entry}.ts`);
  const sources = [...sourcesAmong(moduleIds, root), 'package-lock.json', 'scripts/build'];
  await mkdir(folder, { recursive: true });
  await writeAtOnce(path, code);
  await writeAtOnce(buildPath, JSON.stringify({ startedMs, sources } satisfies Build));
  return path;
}

async function isFresh({ startedMs, sources }: Build): Promise<boolean> {
  const modifiedMs = await Promise.all(sources.map((source) => lastModifiedMs(root + source)));
  return modifiedMs.every((ms) => ms > 0 && ms < startedMs);
}

/** Other workers may read or write the file at the same time. */
async function writeAtOnce(path: string, text: string): Promise<void> {
  await writeFile(`${path}.${process.pid}`, text);
  await rename(`${path}.${process.pid}`, path);
}
