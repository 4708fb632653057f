import type * as fs from 'node:fs';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { isNewFolder } from '../../../../src/adapter/recovery/new-cluster.ts';
import { checkFolder } from '../../../../src/adapter/server/disk/node-folder.ts';
import { replaceDatabase } from '../../../../src/adapter/server/disk/pre-open-backup.ts';
import { replaceFile } from '../../../../src/adapter/server/system/durable-writes.ts';
import { findLocalToken, LocalTokens } from '../../../../src/adapter/server/system/local-tokens.ts';
import { renameWhenFreeSync } from '../../../../src/adapter/server/system/rename.ts';
import { describeFolderError } from '../../../../src/adapter/server/system/system-errors.ts';

/** Another program, which makes that many renames fail. */
const reader = vi.hoisted(() => ({
  refusals: 0,
  code: 'EPERM',
  admit(dest: string): string {
    this.refusals -= 1;
    if (this.refusals < 0) return dest;
    throw Object.assign(new Error(this.code), { code: this.code, syscall: 'rename', dest });
  },
}));

vi.mock('node:timers/promises', () => ({ setTimeout: () => Promise.resolve() }));
vi.mock('node:fs/promises', async (importOriginal) => {
  const real = await importOriginal<typeof fs.promises>();
  return { ...real, rename: (from: string, to: string) => real.rename(from, reader.admit(to)) };
});
vi.mock('node:fs', async (importOriginal) => {
  const real = await importOriginal<typeof fs>();
  return { ...real, renameSync: (from: string, to: string) => real.renameSync(from, reader.admit(to)) };
});

let folder = '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whitewater-others-'));
});
afterEach(async () => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  await rm(folder, { recursive: true });
});

describe('While another program reads on Windows', () => {
  let path = '';
  beforeEach(async () => {
    path = join(folder, 'cluster.yml');
    await writeFile(path, 'old');
    Object.assign(reader, { refusals: 2, code: 'EPERM' });
    vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  });

  it.each(['EPERM', 'EACCES', 'EBUSY'])('a file is replaced after %s', async (code) => {
    reader.code = code;
    await replaceFile(path, 'new');
    expect(await readFile(path, 'utf8')).toBe('new');
  });

  it('a database is replaced', async () => {
    await replaceDatabase(folder, (copy) => writeFile(join(copy, 'CURRENT'), ''));
    expect(await readdir(join(folder, 'disk'))).toEqual(['CURRENT']);
  });

  it('a synchronous rename waits too', async () => {
    renameWhenFreeSync(path, join(folder, 'moved'));
    expect(await readdir(folder)).toEqual(['moved']);
  });

  it('the token of a node is saved', async () => {
    vi.stubEnv('XDG_STATE_HOME', folder);
    await new LocalTokens().save('http://127.0.0.1:4101', 'secret', process.pid);
    expect(findLocalToken('http://127.0.0.1:4101')).toBe('secret');
  });

  it('a file that stays open keeps its text, and is named', async () => {
    reader.refusals = Infinity;
    const message = await replaceFile(path, 'new').catch((error: unknown) => describeFolderError(folder, error));
    expect(message).toBe(`Cannot write ${path}: another program keeps it open, or it is write-protected.`);
    expect(await readFile(path, 'utf8')).toBe('old');
  });

  it('a failure of the disk is not tried again', async () => {
    reader.code = 'EIO';
    await expect(replaceFile(path, 'new')).rejects.toThrow('EIO');
  });
});

it.each(['.DS_Store', '._n1', 'Thumbs.db', 'desktop.ini', '$RECYCLE.BIN'])(
  'A folder with only %s is empty',
  async (name) => {
    await writeFile(join(folder, name), '');
    expect(await isNewFolder(folder)).toBe(true);
    await checkFolder(folder, 'n1');
    await writeFile(join(folder, '.profile'), '');
    expect(await isNewFolder(folder)).toBe(false);
    await expect(checkFolder(folder, 'n1')).rejects.toThrow('files of another program');
  },
);
