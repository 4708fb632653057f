import { copyFile, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { NodeFailure } from '../../../../src/core/driver/node-event-loop.ts';
import type { ClusterNode } from '../../../../src/adapter/server/node/cluster-node.ts';
import { isPresent } from '../../../../src/adapter/server/system/files.ts';
import { eventually } from '../../../support/eventually.ts';
import { ListeningNodes, writeKey } from './listening-nodes.ts';

let cluster: ListeningNodes;
let node: ClusterNode;
let folder = '';

async function restart(): Promise<void> {
  await cluster.stop('n1');
  node = await cluster.start('n1');
  await eventually('n1 has applied its log', () =>
    node.core.role === 'leader' && node.core.lastApplied === node.core.lastIndex ? true : undefined,
  );
}

// After a restart LevelDB has a table, which holds the first key. The second key is only in the journal.
beforeEach(async () => {
  cluster = new ListeningNodes(['n1']);
  await cluster.startAll();
  folder = join(cluster.folder, 'n1');
  await restart();
  await writeKey(node, 'first');
  await restart();
  await writeKey(node, 'second');
});
afterEach(() => cluster.end());

const waitForFailure = (): Promise<NodeFailure> => new Promise((resolve) => node.onFailure(resolve));

async function findFile(pattern: RegExp): Promise<string> {
  const names = await readdir(folder, { recursive: true });
  return names.find((name) => pattern.test(name)) ?? '';
}

async function expectAllKeysAfterRestart(): Promise<void> {
  await restart();
  expect([node.store.get('first'), node.store.get('second')]).toEqual(['written', 'written']);
}

const changes: Readonly<Record<string, (path: string) => Promise<void>>> = {
  deleted: (path) => rm(path, { recursive: true }),
  renamed: (path) => rename(path, `${path}.old`),
  replaced: async (path) => {
    await copyFile(join(folder, 'disk', 'LOG'), `${path}.new`);
    await rename(`${path}.new`, path);
  },
};

describe('A node stops, names the file and keeps all its writes', () => {
  it.each([
    [/journal-0$/, 'deleted'],
    [/journal-0$/, 'renamed'],
    [/journal-0$/, 'replaced'],
    [/^marker$/, 'renamed'],
    [/CURRENT$/, 'replaced'],
    [/MANIFEST-\d+$/, 'deleted'],
    [/LOCK$/, 'deleted'],
    [/\d\.log$/, 'renamed'],
    [/\.ldb$/, 'replaced'],
    [/^disk$/, 'deleted'],
  ])('if %s is %s', async (file, change) => {
    const name = await findFile(file);
    await changes[change]?.(join(folder, name));
    expect((await waitForFailure()).message).toContain(`n1 stopped, because ${name} in ${folder} was deleted`);
    await expectAllKeysAfterRestart();
  });
});

it('A node acknowledges no write into a deleted journal', async () => {
  await rm(join(folder, 'disk', 'journal-0'));
  const first = await Promise.race([writeKey(node, 'third'), waitForFailure()]);
  expect(first).toMatchObject({ message: expect.stringContaining('journal-0') as unknown });
  await expectAllKeysAfterRestart();
});

it('A node saves more recent writes than LevelDB holds in memory if its database is deleted', async () => {
  const value = 'x'.repeat(65_536);
  const keys = Array.from({ length: 100 }, (_, number) => `key ${number}`);
  for (const key of keys) await writeKey(node, key, value);
  await rm(join(folder, 'disk'), { recursive: true });
  await waitForFailure();
  await expectAllKeysAfterRestart();
  expect(keys.filter((key) => node.store.get(key) !== value)).toEqual([]);
});

it('A node that is stopped before it has noticed a deleted file keeps all its writes', async () => {
  await rm(join(folder, await findFile(/\.ldb$/)));
  await expectAllKeysAfterRestart();
});

it('A node whose whole folder is deleted stops, and does not create it again', async () => {
  await rm(folder, { recursive: true });
  expect((await waitForFailure()).message).toBe(`n1 stopped, because its data in ${folder} was deleted or moved.`);
  await cluster.stop('n1');
  expect(await isPresent(folder)).toBe(false);
});
