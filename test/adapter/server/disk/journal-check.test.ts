import { cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { platform, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { DiskFiles } from '../../../../src/adapter/server/disk/disk-files.ts';
import { DATABASE } from '../../../../src/adapter/server/disk/node-folder.ts';

let folder: string;
let database: string;
let journal: string;
let files: DiskFiles;
let nowMs = 0;
/** Changing it stands for a replacement that leaves the time of the folder as it is. */
let inode: bigint;

const changedNs = (path: string): bigint => statSync(path, { bigint: true }).ctimeNs;

beforeEach(async () => {
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  folder = mkdtempSync(join(tmpdir(), 'whitewater-files-'));
  database = join(folder, DATABASE);
  journal = join(database, 'journal-0');
  mkdirSync(database);
  for (const path of [journal, join(database, 'CURRENT')]) writeFileSync(path, 'text');
  inode = statSync(journal, { bigint: true }).ino;
  files = await DiskFiles.record(folder, {
    listTables: () => [],
    listJournalFiles: () => new Map([['journal-0', inode]]),
  });
  files.hasJournal();
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

/** Advances the clock of the process and that of the file system. */
function passTick(): void {
  nowMs += 3_000;
  while (changedNs(folder) <= changedNs(database)) utimesSync(folder, new Date(), new Date());
}

function replace(path: string): void {
  renameSync(path, `${path}.old`);
  cpSync(`${path}.old`, path, { recursive: true });
}

it.each([
  ['a deleted journal', () => rmSync(journal)],
  ['a replaced journal', () => replace(journal)],
  ['a deleted folder', () => rmSync(database, { recursive: true })],
  ['a replaced folder', () => replace(database)],
])('notices %s at once after a quiet time', (_name, change) => {
  passTick();
  expect(files.hasJournal()).toBe(true);
  change();
  expect(files.hasJournal()).toBe(false);
});

it('notices a journal that was replaced in the same tick as the last change of its folder', () => {
  expect(files.hasJournal()).toBe(true);
  inode += 1n;
  passTick();
  expect(files.hasJournal()).toBe(false);
});

it('reads no inode of the journal in an unchanged folder on Linux', () => {
  passTick();
  files.hasJournal();
  inode += 1n;
  expect(files.hasJournal()).toBe(platform() === 'linux');
});
