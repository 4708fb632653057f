import { ClassicLevel } from 'classic-level';
import type * as fs from 'node:fs/promises';
import { mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { NodeDisk } from '../../../../src/adapter/server/disk/node-disk.ts';
import { replaceFile } from '../../../../src/adapter/server/system/durable-writes.ts';
import { describeFolderError } from '../../../../src/adapter/server/system/system-errors.ts';
import { TemporaryFolder } from '../../../../src/cli/commands/cluster/temporary-folder.ts';
import { runInProcess } from '../../../cli/run-in-process.ts';
import { isPosix } from '../../../support/platform.ts';

// LevelDB's messages are those of its env_win.cc and env_posix.cc.

const system = vi.hoisted(() => ({ canSyncFolders: true }));

vi.mock('node:timers/promises', () => ({ setTimeout: () => Promise.resolve() }));
vi.mock('node:fs/promises', async (importOriginal) => {
  const real = await importOriginal<typeof fs>();
  const open: typeof real.open = async (...args) => {
    const file = await real.open(...args);
    if (!system.canSyncFolders && (await file.stat()).isDirectory()) {
      const error = Object.assign(new Error('EINVAL: invalid argument, fsync'), { code: 'EINVAL', syscall: 'fsync' });
      file.sync = () => Promise.reject(error);
    }
    return file;
  };
  return { ...real, open };
});

const identity = { cluster: 'shop', node: 'n1' };
const RENAME = 'RenameFile disk/000004.dbtmp disk/CURRENT: Zugriff verweigert\r\n';

/** Makes LevelDB fail to open that many times. */
function refuseOpens(words: string, count = Infinity): void {
  const level = ClassicLevel.prototype as unknown as { _open(options: unknown): Promise<void> };
  const open = Reflect.get(level, '_open');
  let left = count;
  vi.spyOn(level, '_open').mockImplementation(function (this: unknown, options) {
    left -= 1;
    if (left < 0) return open.call(this, options);
    return Promise.reject(Object.assign(new Error(`IO error: ${words}`), { code: 'LEVEL_IO_ERROR' }));
  });
}

let root = '';
let folder = '';
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'whitewater-refusing-'));
  folder = join(root, 'n1');
  const disk = await NodeDisk.open(folder, identity);
  await disk.write({ term: 7, votedFor: 'n1', atUs: 1, truncateFrom: undefined, entries: [] });
  await disk.close();
});
afterEach(async () => {
  system.canSyncFolders = true;
  vi.restoreAllMocks();
  await rm(root, { recursive: true });
});

describe('While Windows refuses to replace the file CURRENT', () => {
  it('a disk opens at a later attempt, with its data', async () => {
    refuseOpens(RENAME, 3);
    const disk = await NodeDisk.open(folder, identity);
    await disk.close();
    expect(disk.recovered.term).toBe(7);
  });

  it.runIf(isPosix)('a disk that has lost a file is saved at a later attempt', async () => {
    const disk = await NodeDisk.open(folder, identity);
    await rm(join(folder, 'disk', 'CURRENT'));
    refuseOpens(RENAME, 3);
    await disk.close();
    const saved = await NodeDisk.open(folder, identity);
    await saved.close();
    expect(saved.recovered.term).toBe(7);
  });

  it('a disk that stays blocked names the file and the remedy in one line', async () => {
    refuseOpens(RENAME);
    await expect(NodeDisk.open(folder, identity)).rejects.toThrow(
      /^n1's disk could not open: another program keeps its file CURRENT open.* virus scanners.*$/,
    );
  });
});

it('A disk does not try again after another failure', async () => {
  refuseOpens('disk/MANIFEST-000002: Input/output error', 1);
  await expect(NodeDisk.open(folder, identity)).rejects.toThrow('Input/output error');
});

it.each([
  ['a full disk', '5.ldb: There is not enough space on the disk.\r\n', 'has no space for a copy'],
  ['a failed write in any language', '5.ldbAppend: cannot write: Kein Platz.\r\n', 'Kein Platz.'],
  ['a blocked rename', RENAME, 'Zugriff verweigert'],
])('recover stops at %s of its copy, and does not blame the folder', async (_, words, reason) => {
  refuseOpens(words);
  const { code, note } = await runInProcess(['recover', folder]);
  expect(code).toBe(2);
  expect(note).toMatch(/^.* Set TMPDIR to .*\n$/);
  expect(note).toContain(reason);
});

describe.runIf(isPosix)('On a file system that cannot sync folders', () => {
  const WORDS = /^The file system of \S+ cannot sync folders, .* Use a folder on a local disk/;

  beforeEach(() => {
    system.canSyncFolders = false;
    refuseOpens(`${folder}/disk: Invalid argument`);
  });

  it('a disk refuses to open, and names the cause and the remedy', async () => {
    await expect(NodeDisk.open(folder, identity)).rejects.toThrow(WORDS);
  });

  it('a file is not reported as replaced', async () => {
    await mkdir(join(root, 'new'));
    const error = await replaceFile(join(root, 'new', 'cluster.yml'), '').catch((thrown: unknown) => thrown);
    expect(describeFolderError(root, error)).toMatch(WORDS);
  });

  it('a cluster without --data leaves the state folder for the temporary folder', async () => {
    vi.stubEnv('XDG_STATE_HOME', join(root, 'state'));
    vi.stubEnv('TMPDIR', root);
    onTestFinished(() => void vi.unstubAllEnvs());
    const ignore = (): void => undefined;
    const created = await TemporaryFolder.create(
      { prefix: 'cluster-', options: [], ownFiles: [], isUnused: () => true },
      { out: ignore, note: ignore, progress: ignore, dim: String, readInput: () => Promise.resolve(Buffer.alloc(0)) },
    );
    const left = await readdir(join(root, 'state/whitewater/clusters'));
    await created.close();
    expect({ parent: dirname(created.path), left }).toEqual({ parent: root, left: [] });
  });

  it('recover does not blame the folder that it copies', async () => {
    expect(await runInProcess(['recover', folder])).toMatchObject({
      code: 2,
      note: expect.stringMatching(/cannot sync folders.* Set TMPDIR to /) as string,
    });
  });
});
