import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { playRun } from '../../../src/core/sim/simulator.ts';
import { openPage } from '../support/browser.ts';
import {
  getEvents,
  getRun,
  getStatus,
  playUntil,
  stopClock,
  toPlainData,
  waitForScripting,
} from '../support/playground.ts';
import { errorMessage } from '../../../src/core/base/errors.ts';
import { DRAW_NOTHING, openUndrawnWorkers, openWorkers } from './open-workers.ts';

/** Returns the name of the node's database in IndexedDB. */
async function findDatabase(page: Page, node: string): Promise<string> {
  const name = await page.evaluate(async (id) => {
    const databases = await indexedDB.databases();
    return databases
      .map((database) => database.name ?? '')
      .find((found) => found.startsWith('whitewater/') && found.endsWith(`/${id}`));
  }, node);
  if (name === undefined) throw new Error(`There is no database of ${node}.`);
  return name;
}

/** Flips one bit of the last log entry. Returns its key. */
async function flipBit(page: Page, database: string): Promise<string> {
  return page.evaluate(
    (name) =>
      new Promise<string>((resolve, reject) => {
        const opening = indexedDB.open(name);
        opening.onerror = () => reject(opening.error ?? new Error('not opened'));
        opening.onsuccess = () => {
          const opened = opening.result;
          const [storeName = ''] = [...opened.objectStoreNames];
          const store = opened.transaction(storeName, 'readwrite').objectStore(storeName);
          const keys = store.getAllKeys();
          keys.onsuccess = () => {
            const text = (key: IDBValidKey): string =>
              typeof key === 'string' ? key : new TextDecoder().decode(key as ArrayBuffer);
            const key = [...keys.result].reverse().find((candidate) => /^(log|entry)/.test(text(candidate)));
            if (key === undefined) {
              reject(new Error(`no entry among ${keys.result.map(text).join(', ')}`));
              return;
            }
            const reading = store.get(key);
            reading.onsuccess = () => {
              const bytes = new Uint8Array(reading.result as Uint8Array);
              const last = bytes.length - 1;
              bytes[last] = (bytes[last] ?? 0) ^ 1;
              const writing = store.put(bytes, key);
              writing.onsuccess = () => {
                opened.close();
                resolve(text(key));
              };
            };
          };
        };
      }),
    database,
  );
}

/** Returns the message with which the promise rejects. */
async function errorOf(result: Promise<unknown>): Promise<string> {
  try {
    await result;
  } catch (error) {
    return errorMessage(error);
  }
  throw new Error('The call did not fail.');
}

/**
 * Returns code that runs in n2's worker before its own code. The worker fails at its third write transaction: after the write is
 * durable ('complete') or after it is rolled back ('abort').
 */
function failAtThirdWrite(event: 'complete' | 'abort'): string {
  return `if (self.name === 'n2') {
    const { transaction } = IDBDatabase.prototype;
    let writes = 0;
    IDBDatabase.prototype.transaction = function (...given) {
      const made = transaction.apply(this, given);
      if (given[1] !== 'readwrite' || ++writes !== 3) return made;
      for (const type of ['complete', 'abort', 'error']) {
        made.addEventListener(type, (received) => {
          received.stopImmediatePropagation();
          if (type === '${event}') setTimeout(() => { throw new Error('boom'); });
        });
      }
      if ('${event}' === 'abort') queueMicrotask(() => made.abort());
      return made;
    };
  }`;
}

/** Opens the playground with code that runs first in each worker. After `undo`, new workers start without it. */
async function openWithPrelude(prelude: string): Promise<{ page: Page; undo: () => Promise<void> }> {
  const { page, context } = await openPage({ path: 'favicon.svg', initScript: DRAW_NOTHING });
  const scripts = '**/node-worker*.js';
  await context.route(scripts, async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: prelude + (await response.text()) });
  });
  await page.goto(new URL(page.url()).origin);
  await waitForScripting(page);
  await stopClock(page);
  return { page, undo: () => context.unroute(scripts) };
}

/** Opens a cluster whose nodes all store x=5. */
async function openWithKey(open = openUndrawnWorkers): Promise<Page> {
  const { page } = await open();
  await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
  const result = page.evaluate(() => whitewater.set('x', '5'));
  await playUntil(page, ({ nodes }) => nodes.every((node) => node.store['x'] === '5'), 'all nodes store x');
  await result;
  return page;
}

describe("A node's database in the browser", () => {
  it('is refused because of its checksum if one bit of an entry has flipped, and the other nodes continue', async () => {
    const page = await openWithKey();
    const { leader } = await getStatus(page);
    const target = leader === 'n2' ? 'n3' : 'n2';
    await page.evaluate((node) => whitewater.kill(node), target);
    await flipBit(page, await findDatabase(page, target));
    const description = await errorOf(page.evaluate((node) => whitewater.revive(node), target));
    expect(description).toContain(target);
    expect(description).toMatch(/checksum|damaged|corrupt/i);
    const after = await getStatus(page);
    expect(after.nodes.find(({ id }) => id === target)).toMatchObject({ status: 'down' });
    expect(after.nodes.find(({ id }) => id === target)?.failure).toMatch(/checksum|damaged|corrupt/i);
    const result = page.evaluate(() => whitewater.append('x', '6'));
    await playUntil(
      page,
      ({ nodes }) => nodes.filter((node) => node.store['x'] === '56').length === 4,
      'four nodes store the new value',
    );
    expect(await result).toMatchObject({ type: 'committed' });
    // The run records the failure, so the simulator stops the same node at the same time.
    const run = await getRun(page);
    expect(toPlainData(playRun(run))).toEqual(await getEvents(page));
  });

  it('is refused if it was deleted, because the node could vote twice in a term', async () => {
    const page = await openWithKey();
    await page.evaluate(() => whitewater.kill('n2'));
    const names = [await findDatabase(page, 'n2'), await findDatabase(page, 'n3')];
    const deleting = (name: string): Promise<void> =>
      page.evaluate(
        (database) =>
          new Promise<void>((resolve) => {
            const request = indexedDB.deleteDatabase(database);
            request.onsuccess = () => resolve();
            // The database of a running node is deleted when the page closes.
            request.onblocked = () => resolve();
          }),
        name,
      );
    for (const name of names) await deleting(name);
    expect(await errorOf(page.evaluate(() => whitewater.revive('n2')))).toMatch(/n2's disk.*empty/);
    await page.reload();
    await waitForScripting(page);
    const { nodes } = await getStatus(page);
    expect(nodes.map(({ status: running }) => running)).toEqual(['up', 'down', 'down', 'up', 'up']);
    expect(nodes.find(({ id }) => id === 'n3')?.failure).toMatch(/n3's disk.*empty/);
    await stopClock(page);
    await playUntil(
      page,
      (now) => now.nodes.filter(({ store }) => store['x'] === '5').length === 3,
      'three nodes store x',
    );
    expect(toPlainData(playRun(await getRun(page)))).toEqual(await getEvents(page));
  });

  it('is required: without IndexedDB every node stops with a message, and the simulator replays the run', async () => {
    const denyIndexedDb = `Object.defineProperty(self, 'indexedDB', { value: { open() { throw new DOMException('denied', 'SecurityError'); } } });`;
    const { page: denied } = await openWithPrelude(denyIndexedDb);
    const { nodes } = await getStatus(denied);
    for (const { id, status: running, failure } of nodes) {
      expect(running).toBe('down');
      expect(failure).toMatch(new RegExp(`^${id}'s disk is unavailable`));
    }
    expect(toPlainData(playRun(await getRun(denied)))).toEqual(await getEvents(denied));
  });

  it.each(['complete', 'abort'] as const)(
    'is intact if the worker crashes at a write (%s), and the simulator replays the crash and the restart',
    async (event) => {
      const { page: broken, undo } = await openWithPrelude(failAtThirdWrite(event));
      await broken.evaluate(() => whitewater.reset({ nodes: 3, seed: 77 }));
      void broken.evaluate(() => whitewater.append('x', '5')).catch(() => undefined);
      const crashed = await playUntil(broken, ({ nodes }) => nodes[1]?.status === 'down', 'n2 is down');
      expect(crashed.nodes[1]?.failure).toMatch(/^n2's worker broke: .*boom/);
      await undo();
      await playUntil(
        broken,
        ({ nodes }) => nodes.filter(({ store }) => store['x'] === '5').length === 2,
        'two nodes store x',
      );
      await broken.evaluate(() => whitewater.revive('n2'));
      await playUntil(broken, ({ nodes }) => nodes.every(({ store }) => store['x'] === '5'), 'all nodes store x');
      const run = await getRun(broken);
      expect(run.actions.map(({ action }) => action.type)).toEqual(['request', 'crash', 'revive']);
      expect(toPlainData(playRun(run))).toEqual(await getEvents(broken));
    },
  );

  it('is waited for if it opens slowly, and the page says so', async () => {
    const page = await openWithKey(openWorkers);
    const { leader } = await getStatus(page);
    const target = leader === 'n2' ? 'n3' : 'n2';
    await page.evaluate((node) => whitewater.kill(node), target);
    await page.evaluate(
      (name) =>
        new Promise<void>((resolve, reject) => {
          // This upgrade goes on until the page speaks of slow storage. The next request to open the database waits for it.
          const opening = indexedDB.open(name, 99);
          opening.onerror = () => reject(opening.error ?? new Error('not opened'));
          opening.onupgradeneeded = () => {
            const keepAlive = (): void => {
              if (document.body.textContent.includes('storage is slow')) return opening.transaction?.abort();
              const store = opening.transaction?.objectStore([...opening.result.objectStoreNames][0] ?? '');
              const reading = store?.count();
              if (reading !== undefined) reading.onsuccess = keepAlive;
            };
            keepAlive();
            resolve();
          };
        }),
      await findDatabase(page, target),
    );
    await page.evaluate((node) => whitewater.revive(node), target);
    const result = page.evaluate(() => whitewater.append('x', '6'));
    await playUntil(
      page,
      ({ nodes }) => nodes.filter((node) => node.store['x'] === '56').length === 5,
      'all nodes store the new value',
    );
    expect(await result).toMatchObject({ type: 'committed' });
  });

  it('stops its node when the disk is full, and has all committed entries when there is space again', async () => {
    // The browser caches the quota, so the limit is set before anything is stored.
    const { page: limited, context } = await openPage({ path: 'favicon.svg', initScript: DRAW_NOTHING });
    const session = await context.newCDPSession(limited);
    const { origin } = new URL(limited.url());
    await session.send('Storage.overrideQuotaForOrigin', { origin, quotaSize: 6_000_000 });
    await limited.goto(origin);
    await waitForScripting(limited);
    await stopClock(limited);
    const first = limited.evaluate(() => whitewater.set('x', '5'));
    await playUntil(limited, ({ nodes }) => nodes.every((node) => node.store['x'] === '5'), 'all nodes store x');
    await first;
    // Random digits, because they do not compress. Much more than the quota, because the browser updates the usage in large
    // steps. The page generates them, so that the megabytes are not sent to it.
    const failures = await limited.evaluate(async () => {
      for (let number = 0; number < 40; number += 1) {
        const digits = Array.from({ length: 1_700 }, () => crypto.randomUUID()).join('');
        void whitewater.set(`big${number}`, digits).catch(() => undefined);
      }
      for (let turn = 0; turn < 60; turn += 1) {
        const { clock, nodes } = await whitewater.status();
        const failed = nodes.filter((node) => node.status === 'down');
        if (failed.length > 0) return failed.map(({ failure }) => failure ?? '');
        await whitewater.advanceTo(clock.nowUs / 1_000 + 50);
      }
      return [];
    });
    expect(failures.length).toBeGreaterThan(0);
    for (const failure of failures) expect(failure).toMatch(/full|room|space/i);
    await session.send('Storage.overrideQuotaForOrigin', { origin });
    const kept = await limited.evaluate(async () => {
      for (let turn = 0; turn < 100; turn += 1) {
        const { clock, nodes } = await whitewater.status();
        for (const { id, status: running } of nodes) if (running === 'down') await whitewater.revive(id);
        if (nodes.every(({ store }) => store['x'] === '5')) return true;
        await whitewater.advanceTo(clock.nowUs / 1_000 + 50);
      }
      return false;
    });
    expect(kept).toBe(true);
  });
});
