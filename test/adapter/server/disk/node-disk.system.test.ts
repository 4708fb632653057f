import { createHash } from 'node:crypto';
import { chmod, cp, mkdtemp, readdir, readFile, rename, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { NodeDisk } from '../../../../src/adapter/server/disk/node-disk.ts';
import type { StorageWrite } from '../../../../src/core/driver/ports.ts';
import type { Entry } from '../../../../src/core/raft/types.ts';
import { damages } from './damages.ts';
import { isPosix } from '../../../support/platform.ts';

const owner = { cluster: 'ours', node: 'n2' };

/** Commands that do not compress. Otherwise a flipped bit in a table may change nothing. */
const entryAt = (index: number): Entry => ({
  type: 'command',
  index,
  term: 1,
  command: createHash('sha512').update(String(index)).digest('hex'),
});
const writeOf = (index: number): StorageWrite => ({
  term: 1,
  votedFor: 'n1',
  truncateFrom: undefined,
  entries: [entryAt(index)],
  atUs: index,
});

/** Writes entries from a clean start, so that LevelDB has both tables and a log. */
async function writeEntries(folder: string, node: string): Promise<void> {
  for (const [first, last] of [
    [1, 10],
    [11, 20],
  ] as const) {
    const disk = await NodeDisk.open(folder, { ...owner, node });
    for (let index = first; index <= last; index++) await disk.write(writeOf(index));
    await disk.close();
  }
  // Otherwise the journal replaces what the database loses.
  for (const name of ['journal-0', 'journal-1']) await rm(join(folder, 'disk', name), { force: true });
}

async function emptyDatabase(folder: string): Promise<void> {
  for (const name of await readdir(join(folder, 'disk'))) await rm(join(folder, 'disk', name));
}

/** The files that an interrupted first start leaves in the folder. */
const interruptions: Readonly<Record<string, (folder: string) => Promise<void>>> = {
  'before the database exists': async (folder) => {
    await rm(join(folder, 'disk'), { recursive: true });
    await rm(join(folder, 'marker'));
  },
  'while LevelDB creates the database': async (folder) => {
    await emptyDatabase(folder);
    await rm(join(folder, 'marker'));
    await writeFile(join(folder, 'disk', 'MANIFEST-000001'), 'half of it');
    await writeFile(join(folder, 'disk', '000001.dbtmp'), 'MANIFEST-00');
  },
  'while the durability marker is created': async (folder) => {
    await emptyDatabase(folder);
    await truncate(join(folder, 'marker'), 0);
  },
  'before the database has an identity': async (folder) => {
    await emptyDatabase(folder);
    await writeFile(join(folder, 'marker'), Buffer.alloc(1_024));
  },
  'after the database has an identity': async (folder) => writeFile(join(folder, 'marker'), Buffer.alloc(1_024)),
};

/** A digest of each file, by its path. */
async function contentsOf(folder: string): Promise<Readonly<Record<string, string>>> {
  if ((await stat(folder)).isFile()) return { '': await readFile(folder, 'utf8') };
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const contents: Record<string, string> = {};
  for (const entry of entries) {
    // Skips LevelDB's info log and lock, and below a marker that is new and empty.
    if (/^(?:LOG|LOCK)/.test(entry.name)) continue;
    const path = join(entry.parentPath, entry.name);
    const bytes = entry.isFile() ? await readFile(path) : undefined;
    if (bytes?.length === 0) continue;
    contents[relative(folder, path)] =
      bytes === undefined ? 'folder' : createHash('sha256').update(bytes).digest('hex');
  }
  return contents;
}

describe('The disk of a node', () => {
  let root = '';
  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'whitewater-disk-'));
  });
  afterEach(() => rm(root, { recursive: true, force: true }));

  it('keeps its writes across restarts, in a folder that it creates', async () => {
    const folder = join(root, 'not', 'there', 'yet');
    await writeEntries(folder, 'n2');
    const disk = await NodeDisk.open(folder, owner);
    expect(disk.recovered).toMatchObject({ term: 1, votedFor: 'n1', atUs: 20 });
    expect(disk.recovered.entries).toHaveLength(20);
    await disk.close();
  });

  it.runIf(isPosix)('is closed to other users, also if an earlier version left it open', async () => {
    const folder = join(root, 'n2');
    for (const opened of [false, true]) {
      if (opened) for (const path of ['', 'disk', 'disk/CURRENT', 'marker']) await chmod(join(folder, path), 0o777);
      const disk = await NodeDisk.open(folder, owner);
      for (const path of ['', ...(await readdir(folder, { recursive: true }))]) {
        expect((await stat(join(folder, path))).mode & 0o077, path).toBe(0);
      }
      await disk.close();
    }
  });

  it('accepts writes after the clock was set back', async () => {
    const disk = await NodeDisk.open(root, owner);
    await disk.write({ ...writeOf(1), atUs: 1_000_000 });
    await disk.write({ ...writeOf(2), atUs: 5 });
    await disk.close();
    const again = await NodeDisk.open(root, owner);
    expect(again.recovered.entries).toHaveLength(2);
    await again.close();
  });

  it.each(Object.entries(damages))('is refused with %s, and no file is lost', async (_what, damage) => {
    const folder = join(root, 'n2');
    const other = join(root, 'n3');
    await writeEntries(folder, 'n2');
    await writeEntries(other, 'n3');
    await damage(folder, other);
    const found = await contentsOf(folder);
    await expect(NodeDisk.open(folder, owner)).rejects.toMatchObject({
      name: 'StorageError',
      reason: expect.stringMatching(/^(?:corrupt|foreign)$/) as string,
      message: expect.stringMatching(/^n2's (?:disk|folder) .*Its folder is .*\.$/) as string,
    });
    expect(await contentsOf(folder)).toMatchObject(found);
    await expect(NodeDisk.open(folder, owner)).rejects.toMatchObject({ name: 'StorageError' });
  });

  it('deletes the backups of earlier starts when it opens', async () => {
    const folder = join(root, 'n2');
    await writeEntries(folder, 'n2');
    const left = join(folder, 'as-found-0');
    await cp(join(folder, 'disk'), left, { recursive: true });
    const disk = await NodeDisk.open(folder, owner);
    expect((await readdir(folder)).sort()).toEqual(['disk', 'marker']);
    // A second process that is refused leaves nothing either.
    await expect(NodeDisk.open(folder, owner)).rejects.toMatchObject({ reason: 'blocked' });
    expect((await readdir(folder)).sort()).toEqual(['disk', 'marker']);
    await disk.write(writeOf(21));
    await disk.close();
  });

  it('opens with all entries if a crash has interrupted the return of its backup', async () => {
    const folder = join(root, 'n2');
    await writeEntries(folder, 'n2');
    await cp(join(folder, 'disk'), join(folder, 'as-found-0'), { recursive: true });
    await rename(join(folder, 'disk'), join(folder, 'as-opened-0'));
    const disk = await NodeDisk.open(folder, owner);
    expect(disk.recovered.entries).toHaveLength(20);
    await disk.close();
  });

  it('is refused if it belongs to another cluster', async () => {
    await writeEntries(root, 'n2');
    await expect(NodeDisk.open(root, { ...owner, cluster: 'theirs' })).rejects.toMatchObject({ reason: 'foreign' });
  });

  it('is refused if the database is older than the durability marker', async () => {
    const folder = join(root, 'n2');
    await writeEntries(folder, 'n2');
    await cp(join(folder, 'disk'), join(root, 'old'), { recursive: true });
    const disk = await NodeDisk.open(folder, owner);
    await disk.write(writeOf(21));
    await disk.close();
    await rm(join(folder, 'disk'), { recursive: true });
    await cp(join(root, 'old'), join(folder, 'disk'), { recursive: true });
    await expect(NodeDisk.open(folder, owner)).rejects.toMatchObject({
      reason: 'corrupt',
      message: expect.stringContaining('its last writes are gone') as string,
    });
  });

  it('is unchanged after a refusal for a missing CURRENT, and opens when that is back', async () => {
    await writeEntries(root, 'n2');
    await rename(join(root, 'disk', 'CURRENT'), join(root, 'current'));
    await expect(NodeDisk.open(root, owner)).rejects.toMatchObject({ reason: 'corrupt' });
    await rename(join(root, 'current'), join(root, 'disk', 'CURRENT'));
    const disk = await NodeDisk.open(root, owner);
    expect(disk.recovered.entries).toHaveLength(20);
    await disk.close();
  });

  it.each(Object.entries(interruptions))('opens after a first start that was interrupted %s', async (_when, cut) => {
    await (await NodeDisk.open(root, owner)).close();
    await cut(root);
    const disk = await NodeDisk.open(root, owner);
    expect(disk.recovered).toMatchObject({ term: 0, entries: [], atUs: -1 });
    await disk.write(writeOf(1));
    await disk.close();
    const again = await NodeDisk.open(root, owner);
    expect(again.recovered.entries).toHaveLength(1);
    await again.close();
  });

  it('is refused if its durability marker is empty or truncated', async () => {
    await writeEntries(root, 'n2');
    await writeFile(join(root, 'marker'), Buffer.alloc(1_024));
    await expect(NodeDisk.open(root, owner)).rejects.toMatchObject({ reason: 'corrupt' });
    await truncate(join(root, 'marker'), 600);
    await expect(NodeDisk.open(root, owner)).rejects.toMatchObject({ reason: 'corrupt' });
  });
});
