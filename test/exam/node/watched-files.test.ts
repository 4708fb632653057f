import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, sep } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { filesOfFolder, MAX_FILES } from '../../../src/exam/node/folder-files.ts';
import { filesOfScript } from '../../../src/exam/node/script-file.ts';
import { FileChanges } from '../../../src/exam/node/watch/file-changes.ts';
import { OwnWrites } from '../../../src/exam/node/watch/own-writes.ts';
import { linkFolder } from '../../support/platform.ts';

function folderWith(files: Readonly<Record<string, string>>): string {
  const root = mkdtempSync(join(tmpdir(), 'whitewater-files-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  return root;
}

const emptyFiles = (names: readonly string[]): Record<string, string> =>
  Object.fromEntries(names.map((name) => [name, '']));
const namesIn = (root: string, paths: readonly string[]): string[] =>
  paths.map((path) => relative(root, path).replaceAll(sep, '/')).sort();

describe('the watched files', () => {
  it('of a script are its relative imports, also missing ones and those of a file that does not build', () => {
    const root = folderWith({
      'raft.ts': 'import { a } from "./log.js"; import "node:fs"; import "./absent.ts"; class {{',
      'log.ts': "require('./lib'); export * from './raft';",
      ...emptyFiles(['lib/index.ts', 'unused.ts']),
    });
    expect(namesIn(root, filesOfScript(join(root, 'raft.ts')))).toEqual([
      'absent.ts',
      'lib/index.ts',
      'log.ts',
      'raft.ts',
    ]);
  });

  it('of a folder are those that a person edits', () => {
    const kept = ['config.json', 'raft.py', 'src/build/log.py'];
    const left = ['.git/HEAD', 'raft.py~', 'raft.log', 'src/__pycache__/a', 'node_modules/a.js', 'target/raft'];
    const root = folderWith(emptyFiles([...kept, ...left, 'env/pyvenv.cfg', 'env/a.py', 'failures/a.ndjson']));
    expect(namesIn(root, filesOfFolder(root, join(root, 'failures')).files)).toEqual(kept);
  });

  it('of a folder are listed once if a link leads in a circle', async () => {
    const root = folderWith(emptyFiles(['src/raft.py']));
    await linkFolder(root, join(root, 'src/circle'));
    expect(namesIn(root, filesOfFolder(root, join(root, 'failures')).files)).toEqual(['src/raft.py']);
  });

  it('of a folder are limited, with a warning', { tags: ['slow'] }, () => {
    const root = folderWith(emptyFiles(Array.from({ length: MAX_FILES + 1 }, (_, at) => `${at}.py`)));
    const { files, warning } = filesOfFolder(root, root);
    expect(files).toHaveLength(MAX_FILES);
    expect(warning).toMatch(/^Only the first 5,000 files/);
  });

  it('change with their text, and not when the same text is written again', () => {
    const path = join(folderWith({ 'raft.js': 'one' }), 'raft.js');
    const files = { sources: [path], others: [] };
    const changes = new FileChanges();
    changes.take(files);
    writeFileSync(path, 'one');
    expect(changes.take(files)).toEqual([]);
    writeFileSync(path, 'three');
    expect(changes.take(files)).toEqual([{ path, isSource: true, isNewOrGone: false }]);
    rmSync(path);
    expect(changes.take(files)).toEqual([{ path, isSource: true, isNewOrGone: true }]);
  });
});

describe('a change while the program runs', () => {
  const source = { path: 'raft.py', isSource: true, isNewOrGone: false };

  it('starts an exam each time that a person saves', () => {
    const writes = new OwnWrites();
    const reruns = [9, 30, 12, 4, 20, 7, 15].map((seconds, exam) =>
      writes.judge(source, { exam, atMs: seconds * 1_000 }),
    );
    expect(new Set(reruns)).toEqual(new Set(['now']));
  });

  it.each([false, true])(
    'stops doing so if it comes at the same moment of each exam (new names: %s)',
    (isNewOrGone) => {
      const writes = new OwnWrites();
      const reruns = [1, 2, 3, 4, 5].map((exam) =>
        writes.judge({ ...source, path: `${isNewOrGone ? exam : 'made'}.py`, isNewOrGone }, { exam, atMs: 300 }),
      );
      expect(reruns).toEqual(['now', 'now', 'now', 'later', 'never']);
      expect(writes.judge(source, { exam: 5, atMs: 400 })).toBe('now');
    },
  );
});
