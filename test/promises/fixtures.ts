import { readFileSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { extractArchive } from '../support/extract-archive.ts';

export const fixturePath = (name: string): string => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));
export const readFixture = (name: string): string => readFileSync(fixturePath(name), 'utf8');

interface Expected {
  /** The content of the data folders and of the backup. */
  readonly keys: Readonly<Record<string, string>>;
  readonly members: string;
  /** The content of the run, its link and the browser storage. */
  readonly pageKeys: Readonly<Record<string, string>>;
  readonly timelineEvents: number;
  readonly traceEvents: number;
}

export const expected = JSON.parse(readFixture('expected.json')) as Expected;

/** The token of the data folders and of cluster.yml. */
export const TOKEN = 'test-token-0123456789';

/** Returns a new temporary folder with the content of an archive. The default one has `cluster-data` and `store-data`. */
export async function unpackDataFolders(archive = fixturePath('data-folders.tar.gz')): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-promises-'));
  await extractArchive(archive, folder);
  return folder;
}

export function parseLines(text: string): readonly unknown[] {
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line): unknown => JSON.parse(line));
}
