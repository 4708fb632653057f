import type * as promises from 'node:fs/promises';
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { linkNewFile, makeFolder, replaceFile } from '../../../../src/adapter/server/system/durable-writes.ts';
import { expectPrivate, isPosix } from '../../../support/platform.ts';

/** The syncs and renames, in order. They decide which files are complete after a power failure. */
const calls = vi.hoisted((): string[] => []);

vi.mock('node:fs/promises', async (importOriginal) => {
  const real = await importOriginal<typeof promises>();
  const open: typeof real.open = async (path, ...rest) => {
    const file = await real.open(path, ...rest);
    const sync = file.sync.bind(file);
    file.sync = async () => {
      await sync();
      const { size } = await file.stat();
      calls.push((await file.stat()).isDirectory() ? 'sync folder' : `sync ${size} bytes`);
    };
    return file;
  };
  const rename: typeof real.rename = async (from, to) => {
    calls.push(`rename to ${basename(String(to))}`);
    await real.rename(from, to);
  };
  const link: typeof real.link = (from, to) =>
    String(to).endsWith('without links') ? Promise.reject(new Error('EPERM')) : real.link(from, to);
  const mkdir = async (path: string, mode: number): Promise<void> => {
    await real.mkdir(path, mode).catch(async (error: unknown) => {
      // At this moment another process creates the parent.
      if (path.includes('contested')) await real.mkdir(dirname(path));
      throw error;
    });
  };
  return { ...real, link, mkdir, open, rename };
});

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whitewater-replace-'));
});
beforeEach(() => {
  calls.length = 0;
});
afterAll(async () => {
  await rm(folder, { recursive: true });
});

describe('replaceFile', () => {
  it('syncs the new text before the rename, and on POSIX the folder after it', async () => {
    await replaceFile(join(folder, 'a'), 'first');
    expect(calls).toEqual(['sync 5 bytes', 'rename to a', ...(isPosix ? ['sync folder'] : [])]);
  });

  it('leaves only the new text, with the given permissions and no temporary file', async () => {
    const path = join(folder, 'b');
    await replaceFile(path, 'a longer text');
    await replaceFile(path, 'short');
    expect(await readFile(path, 'utf8')).toBe('short');
    await expectPrivate(path);
    expect((await readdir(folder)).filter((name) => name.startsWith('b'))).toEqual(['b']);
  });
});

describe('linkNewFile', () => {
  it('keeps a file private on file systems without links', async () => {
    const path = join(folder, 'secret without links');
    await replaceFile(join(folder, 'draft'), 'secret');
    await linkNewFile(join(folder, 'draft'), path);
    expect(await readFile(path, 'utf8')).toBe('secret');
    await expectPrivate(path);
  });

  it.each(['taken', 'taken without links'])('never replaces a file: %s', async (name) => {
    await writeFile(join(folder, name), 'old');
    await writeFile(join(folder, 'new'), 'new');
    await expect(linkNewFile(join(folder, 'new'), join(folder, name))).rejects.toMatchObject({ code: 'EEXIST' });
    expect(await readFile(join(folder, name), 'utf8')).toBe('old');
  });
});

describe('makeFolder', () => {
  it('succeeds if another process creates the parent at the same moment', async () => {
    const path = join(folder, 'contested', 'n2');
    await makeFolder(path);
    expect((await stat(path)).isDirectory()).toBe(true);
  });
});
