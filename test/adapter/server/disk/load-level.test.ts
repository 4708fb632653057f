import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { NodeDisk } from '../../../../src/adapter/server/disk/node-disk.ts';
import { runInProcess } from '../../../cli/run-in-process.ts';

vi.mock('classic-level', () => {
  throw new Error('No native build was found');
});

const SENTENCE = /^Real nodes need LevelDB, but the package classic-level cannot be loaded on [^.\n]*\.\n?$/;

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whitewater-no-level-'));
});
afterAll(() => rm(folder, { recursive: true }));

describe('Without LevelDB', () => {
  it('a disk refuses to open with one sentence, and creates nothing', async () => {
    await expect(NodeDisk.open(join(folder, 'n1'), { cluster: 'shop', node: 'n1' })).rejects.toThrow(SENTENCE);
    expect(await readdir(folder)).toEqual([]);
  });

  it('recover and restore say the same, and do not blame the files', async () => {
    for (const args of [
      ['recover', folder],
      ['restore', 'shop.backup', '--into', join(folder, 'new')],
    ]) {
      expect(await runInProcess(args)).toMatchObject({ code: 2, note: expect.stringMatching(SENTENCE) as string });
    }
  });
});
