import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Edits } from '../subjects.ts';

export const SUBJECT = 'test/exam/go-lab/subject';

export const go = process.env['GO'] ?? 'go';

export const NO_GO = 'There is no Go 1.22 or newer: put it on the PATH, or name it in GO.';

export function hasGo(): boolean {
  const { status, stdout } = spawnSync(go, ['version'], { encoding: 'utf8' });
  return status === 0 && Number(/go1\.(\d+)/.exec(stdout)?.[1]) >= 22;
}

/** Texts by their paths in a folder. */
export type Files = Readonly<Record<string, string>>;

export function readFolder(folder: string): Files {
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
  return Object.fromEntries(
    paths.map((path) => [relative(folder, path).replaceAll('\\', '/'), readFileSync(path, 'utf8')]),
  );
}

/** The folder is removed after the test. */
export function writeFolder(files: Files): string {
  const folder = mkdtempSync(join(tmpdir(), 'whitewater-go-lab-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

/** The subject, with each text replaced wherever it occurs. */
export function subjectWith(edits: Edits = []): Files {
  return edits.reduce((files, [before, after]) => {
    if (!Object.values(files).some((text) => text.includes(before))) throw new Error(`The subject has no ${before}`);
    return Object.fromEntries(Object.entries(files).map(([path, text]) => [path, text.replaceAll(before, after)]));
  }, readFolder(SUBJECT));
}

/** The file and the line of a text, as in `raft1/raft.go:12`. */
export function placeOf(files: Files, wanted: string): string {
  const found = Object.entries(files).find(([, text]) => text.includes(wanted));
  if (found === undefined) throw new Error(`No file has ${wanted}`);
  const [path, text] = found;
  return `${path}:${text.slice(0, text.indexOf(wanted)).split('\n').length}`;
}
