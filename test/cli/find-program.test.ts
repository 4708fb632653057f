import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { findProgram } from '../../src/cli/commands/cluster/find-program.ts';

it('finds etcd.exe on the PATH of Windows, and takes no folder for a program', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-path-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await mkdir(join(folder, 'etcd'));
  await writeFile(join(folder, 'etcd.exe'), '', { mode: 0o755 });
  expect(await findProgram('etcd', `${join(folder, 'etcd')};;"${folder}"`, 'win32')).toBe(join(folder, 'etcd.exe'));
  expect(await findProgram('etcd', folder, 'linux')).toBeUndefined();
});
