import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { link, mkdtemp, open, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { NodeDisk } from '../../../src/adapter/server/disk/node-disk.ts';
import { readDisk } from '../../../src/adapter/recovery/read-disks.ts';
import { isPosix } from '../../support/platform.ts';

vi.mock('node:fs/promises', async (importOriginal) => {
  const real = await importOriginal<{ link: typeof link; open: typeof open; symlink: typeof symlink }>();
  return { ...real, link: vi.fn(real.link), open: vi.fn(real.open), symlink: vi.fn(real.symlink) };
});
// Only Linux lists the holders of locks.
vi.mock('../../../src/adapter/server/system/locks.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  findLockHolder: () => Promise.resolve(undefined),
}));

const failure = (code: string): Error => Object.assign(new Error(code), { code, errno: -1, syscall: 'open' });

let root = '';
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'whitewater-lock-'));
  const disk = await NodeDisk.open(join(root, 'n1'), { cluster: 'shop', node: 'n1', clusterId: 'aaaa' });
  await disk.close();
  vi.mocked(symlink).mockRejectedValue(failure('EPERM'));
});
afterEach(async () => {
  vi.resetAllMocks();
  vi.restoreAllMocks();
  await rm(root, { recursive: true, force: true });
});

const read = (): Promise<unknown> => readDisk(join(root, 'n1'), join(root, 'scratch'));
const inUse = { reason: 'It is in use by another process.', isInUse: true };

describe('Without symbolic links, whitewater recover', () => {
  it('tells a stopped node from a running one', async () => {
    expect(await read()).toMatchObject({ reason: 'Its log is empty.' });
    const program = `const { ClassicLevel } = require('classic-level');
      new ClassicLevel(process.argv[1]).open().then(() => console.log('open'));
      process.stdin.resume();`;
    const holder = spawn(process.execPath, ['--eval', program, join(root, 'n1', 'disk')]);
    const ended = once(holder, 'close');
    try {
      await once(holder.stdout, 'data');
      expect(await read()).toMatchObject(inUse);
    } finally {
      // Windows cannot delete the folder before that.
      holder.kill();
      await ended;
    }
  });

  it.runIf(isPosix)('takes a node for running if it cannot check the lock', async () => {
    vi.mocked(link).mockRejectedValue(failure('EXDEV'));
    expect(await read()).toMatchObject({
      reason: expect.stringContaining('It may be in use, because its lock cannot be checked (EXDEV).') as string,
      isInUse: true,
    });
  });

  it('opens the lock itself on Windows, which refuses that while a node runs', async () => {
    vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
    expect(await read()).toMatchObject({ reason: 'Its log is empty.' });
    vi.mocked(open).mockRejectedValueOnce(failure('EBUSY'));
    expect(await read()).toMatchObject(inUse);
  });
});
