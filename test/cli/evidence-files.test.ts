import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { findFiles } from '../../src/cli/commands/open/evidence-files.ts';

const FILES = ['m1/etcd.log', 'm2/etcd.log', 'm1/var/data/db', 'm2/var/data/db'];

it.each([
  ['m1/etcd.log m2/var/data', 'etcd.log data/db'],
  ['m1/etcd.log m2/etcd.log', 'm1/etcd.log m2/etcd.log'],
  ['m1/var/data m2/var/data', 'm1/var/data/db m2/var/data/db'],
  ['m1/etcd.log m1/etcd.log', 'etcd.log'],
])('the arguments %s have the names %s', async (given, names) => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-names-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const file of FILES) {
    await mkdir(dirname(join(folder, file)), { recursive: true });
    await writeFile(join(folder, file), '');
  }
  const found = await findFiles(given.split(' ').map((path) => join(folder, path)));
  expect(found.map(({ name }) => name).join(' ')).toBe(names);
});
