import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { RaftStore } from '../../../src/adapter/server/raft-store.ts';
import { eventually } from '../../support/eventually.ts';
import { reservePorts } from '../../support/free-ports.ts';

interface Config {
  count?: number;
}
interface Lock {
  fence: number;
  release(): Promise<boolean>;
}
interface Recipes {
  runOnce(store: RaftStore, key: string, run: number, job: () => unknown): Promise<void>;
  tryLock(store: RaftStore, key: string, durationMs: number): Promise<Lock | undefined>;
  editConfig(store: RaftStore, key: string, edit: (config: Config) => Config): Promise<void>;
  followConfig(store: RaftStore, key: string, use: (config: Config) => unknown): () => void;
}

const HOUR_MS = 3_600_000;
const client = { deadlineMs: 180_000 };
let folder = '';
let recipes: Recipes;
let nodes: Record<string, string>;
let stores: [RaftStore, RaftStore, RaftStore];

const start = (id: string) => RaftStore.start({ id, nodes, folder, client });
const onAll = <Result>(work: (store: RaftStore) => Promise<Result>) => Promise.all(stores.map((store) => work(store)));

async function restart(at: number): Promise<void> {
  await stores[at]?.close();
  stores[at] = await start(`n${at + 1}`);
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whitewater-recipes-'));
  const page = await readFile(new URL('../../../docs/library/recipes.md', import.meta.url), 'utf8');
  const path = join(folder, 'recipes.mjs');
  await writeFile(path, [...page.matchAll(/^```js$(.*?)^```$/gms)].map(([, code]) => code).join(''));
  recipes = (await import(pathToFileURL(path).href)) as Recipes;
  const port = await reservePorts(3);
  nodes = Object.fromEntries([0, 1, 2].map((at) => [`n${at + 1}`, `127.0.0.1:${port + at}`]));
  stores = [await start('n1'), await start('n2'), await start('n3')];
});

afterAll(async () => {
  await onAll((store) => store.close());
  await rm(folder, { recursive: true });
});

describe('The recipes of the manual, on three nodes', () => {
  it('run each job once, although every node restarts and one is late', async () => {
    const done: number[] = [];
    const runOnAll = (run: number) => onAll((store) => recipes.runOnce(store, 'job', run, () => done.push(run)));
    for (const run of [0, 1, 2, 3, 4, 5]) {
      if (run % 2 === 1) await restart(run % 3);
      await runOnAll(run);
    }
    await recipes.runOnce(stores[0], 'job', 4, () => done.push(4));
    expect(done).toEqual([0, 1, 2, 3, 4, 5]);
  });

  it('give a lock to one node at a time, with rising numbers', async () => {
    const lockOnAll = () => onAll((store) => recipes.tryLock(store, 'lock', HOUR_MS));
    for (const fence of [1, 2, 3]) {
      const locks = (await lockOnAll()).filter(Boolean);
      expect(locks).toMatchObject([{ fence }]);
      expect(await locks[0]?.release()).toBe(true);
    }
  });

  it('pass on a lock that has expired, and its old holder cannot release it', async () => {
    const expired = await recipes.tryLock(stores[0], 'short', -HOUR_MS);
    const next = await recipes.tryLock(stores[1], 'short', HOUR_MS);
    expect([expired?.fence, next?.fence, await expired?.release()]).toEqual([1, 2, false]);
    expect(await recipes.tryLock(stores[2], 'short', HOUR_MS)).toBeUndefined();
  });

  it('lose no edit of the configuration, and show no old one after a restart', async () => {
    const editOnAll = () =>
      onAll((store) => recipes.editConfig(store, 'config', ({ count = 0 }) => ({ count: count + 1 })));
    await editOnAll();
    await restart(2);
    const seen: number[] = [];
    onTestFinished(recipes.followConfig(stores[2], 'config', ({ count = 0 }) => seen.push(count)));
    expect(await eventually('the settings arrive', () => seen[0])).toBe(3);
    await editOnAll();
    await eventually('the edits arrive', () => seen.find((count) => count === 6));
    expect(seen).toEqual([...seen].sort((one, other) => one - other));
  });
});

describe('The listeners of a node that restarts from a snapshot', () => {
  it('hear of the snapshot, of each key in it, and then of later changes', async () => {
    const address = `127.0.0.1:${await reservePorts(1)}`;
    const options = { id: 'n1', nodes: { n1: address }, folder: join(folder, 'alone'), client };
    const first = await RaftStore.start({ ...options, snapshot: { everyEntries: 1, keepEntries: 0 } });
    for (const key of ['kept', 'deleted']) await first.set(key, 'early');
    // Each of these is large enough to cause a snapshot.
    for (const length of [1_000, 4_000, 16_000, 64_000]) await first.set('long', 'x'.repeat(length));
    for (const key of ['long', 'deleted']) await first.delete(key);
    await first.close();

    await using store = await RaftStore.start(options);
    const copy = new Map<string, string>();
    const events: string[] = [];
    store.on('restore', () => void events.push('restore'));
    store.on('change', (key, value) => {
      events.push(key);
      if (value === undefined) copy.delete(key);
      else copy.set(key, value);
    });
    await store.set('new', 'late');
    await eventually('the write is reported', () => copy.get('new'));
    expect(Object.fromEntries(copy)).toEqual({ kept: 'early', new: 'late' });
    expect(events.filter((event) => event !== 'long' && event !== 'deleted')).toEqual(['restore', 'kept', 'new']);
  });
});
