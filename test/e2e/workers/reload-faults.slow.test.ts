import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { playRun } from '../../../src/core/sim/simulator.ts';
import { scaled } from '../../support/scale.ts';
import {
  getEvents,
  getRun,
  getStatus,
  openPlayground,
  playUntil,
  reloadPage,
  stopClock,
  toPlainData,
  waitForStatus,
  writeKey,
} from '../support/playground.ts';
import { DRAW_NOTHING, openUndrawnWorkers, openWorkers } from './open-workers.ts';

/** How often a test reloads at a moment that chance decides. */
const ROUNDS = Math.max(2, scaled(4));

describe('A cluster after a reload of the page', () => {
  it('still has the backups of disks, and can restore an old one', async () => {
    const { page } = await openUndrawnWorkers();
    await page.evaluate(() => whitewater.reset({ nodes: 3, seed: 77 }));
    await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    const { leader } = await getStatus(page);
    const node = leader === 'n3' ? 'n2' : 'n3';
    const findLastIndex = async (): Promise<number | undefined> =>
      (await getStatus(page)).nodes.find(({ id }) => id === node)?.lastLogIndex;
    const writeOnAll = async (value: string): Promise<void> => {
      const outcome = page.evaluate((text) => whitewater.set('x', text), value);
      await playUntil(
        page,
        ({ nodes }) => nodes.every(({ store }) => store['x'] === value),
        `all nodes store ${value}`,
      );
      await outcome;
    };
    await writeOnAll('1');
    await page.evaluate((id) => whitewater.kill(id), node);
    await page.evaluate((id) => whitewater.copyDisk(id), node);
    const copied = await findLastIndex();
    await page.evaluate((id) => whitewater.revive(id), node);
    for (const value of ['2', '3']) await writeOnAll(value);
    expect(await findLastIndex()).toBe((copied ?? 0) + 2);
    await page.evaluate((id) => whitewater.kill(id), node);

    await reloadPage(page);
    await page.evaluate((id) => whitewater.restoreCopy(id), node);
    await page.evaluate((id) => whitewater.revive(id), node);
    expect(await findLastIndex()).toBe(copied);
    // The lost entries violate an invariant, and the page stops once at a violation.
    const endMs = (await getStatus(page)).clock.nowUs / 1_000 + 300;
    await page.evaluate((untilMs) => whitewater.advanceTo(untilMs), endMs).catch(() => undefined);
    await page.evaluate((untilMs) => whitewater.advanceTo(untilMs), endMs);
    const run = await getRun(page);
    expect(run.actions.filter(({ action }) => action.type === 'crash')).toEqual([]);
    expect(toPlainData(playRun(run))).toEqual(await getEvents(page));

    const copies = (): Promise<readonly string[]> =>
      page.evaluate(async () =>
        (await indexedDB.databases()).flatMap(({ name = '' }) => (name.endsWith('/copy') ? [name] : [])),
      );
    expect(await copies()).toHaveLength(1);
    await page.evaluate(() => whitewater.reset({ nodes: 3, seed: 78 }));
    await expect.poll(copies).toEqual([]);
  });

  it('has its writes although it was reloaded repeatedly at full speed with writes in flight', async () => {
    const { page } = await openWorkers();
    await page.evaluate(() => whitewater.reset({ nodes: 3, seed: 9 }));
    await page.evaluate(() => whitewater.speed(20));
    for (let round = 0; round < ROUNDS; round += 1) {
      await page.evaluate(() => whitewater.play());
      await page.evaluate(() => whitewater.speed(20));
      await page.evaluate(async (number) => {
        await whitewater.set('round', String(number));
        for (let write = 0; write < 20; write += 1) void whitewater.append('log', `${number},`).catch(() => undefined);
      }, round);
      await reloadPage(page);
      const run = await getRun(page);
      expect(toPlainData(playRun(run)), `round ${round}`).toEqual(await getEvents(page));
      await playUntil(
        page,
        ({ nodes }) => nodes.filter((node) => node.store['round'] === String(round)).length >= 2,
        `two nodes store round ${round}`,
      );
    }
  });

  it('restarts all nodes although it was reloaded again while they started, with disks without latency', async () => {
    const { page } = await openWorkers();
    const disk = { meanMs: 0, spreadMs: 0 };
    await page.evaluate((given) => whitewater.reset({ nodes: 5, seed: 9, config: { disk: given } }), disk);
    for (let round = 0; round < ROUNDS; round += 1) {
      await page.evaluate(async () => {
        await whitewater.speed(20);
        await whitewater.play();
        for (let write = 0; write < 20; write += 1) void whitewater.append('log', '+').catch(() => undefined);
      });
      for (let again = 0; again < round; again += 1) await page.reload({ waitUntil: 'domcontentloaded' });
      await reloadPage(page);
      const { nodes } = await getStatus(page);
      expect(nodes.map(({ status: running }) => running)).toEqual(Array(5).fill('up'));
      expect(toPlainData(playRun(await getRun(page))), `round ${round}`).toEqual(await getEvents(page));
    }
  });

  it('has a running clock even if every node was killed before', async () => {
    const { page } = await openWorkers();
    for (const node of ['n1', 'n2', 'n3', 'n4', 'n5']) await page.evaluate((id) => whitewater.kill(id), node);
    await page.evaluate(() => whitewater.play());
    await page.getByRole('button', { name: 'Pause', exact: true }).waitFor();
    await page.reload();
    await page.waitForFunction(() => 'whitewater' in globalThis);
    const { clock, nodes } = await getStatus(page);
    expect(nodes.map(({ status: running }) => running)).toEqual(Array(5).fill('down'));
    // The page plays without a command of the test.
    await waitForStatus(page, 'time passes', (now) => now.clock.nowUs > clock.nowUs);
    await page.evaluate(() => whitewater.revive('n1'));
  });

  it('is a new one if the journal has a gap, and the page reports that', async () => {
    const { page } = await openWorkers();
    for (const node of ['n1', 'n2', 'n3']) await page.evaluate((id) => whitewater.pauseNode(id), node);
    await page.evaluate(async () => {
      const databases = await indexedDB.databases();
      const name = databases.map((database) => database.name ?? '').find((found) => found.includes('/journal/')) ?? '';
      await new Promise<void>((resolve, reject) => {
        const opening = indexedDB.open(name);
        opening.onerror = () => reject(opening.error ?? new Error('not opened'));
        opening.onsuccess = () => {
          const transaction = opening.result.transaction('journal', 'readwrite');
          transaction.objectStore('journal').delete('action/00000001');
          transaction.oncomplete = () => {
            opening.result.close();
            resolve();
          };
        };
      });
    });
    await reloadPage(page);
    expect((await getStatus(page)).nodes.map(({ status: running }) => running)).toEqual(Array(5).fill('up'));
    await page.getByText('action 1 is missing').first().waitFor();
  });

  it('plays the remaining actions of an interrupted replay', async () => {
    const { page } = await openUndrawnWorkers();
    await page.evaluate(async () => {
      await whitewater.reset({ nodes: 3, seed: 4 });
      await whitewater.advanceTo(300);
      await whitewater.kill('n1');
      await whitewater.advanceTo(400);
      await whitewater.cut([{ from: 'n2', to: 'n3' }]);
      await whitewater.advanceTo(500);
      await whitewater.load(await whitewater.run());
      await whitewater.advanceTo(350);
    });
    await reloadPage(page);
    expect((await getStatus(page)).clock.replay).toEqual({ untilUs: 500_000, actionsLeft: 1 });
    await page.evaluate(() => whitewater.advanceTo(500));
    const after = await getStatus(page);
    expect(after.clock.replay).toBeUndefined();
    expect(after.cuts).toEqual(['n2>n3']);
    expect(after.nodes.map(({ status: running }) => running)).toEqual(['down', 'up', 'up']);
    expect(toPlainData(playRun(await getRun(page)))).toEqual(await getEvents(page));
  });

  it.each([
    ['not a number', 'soon', undefined],
    ['far too late', '9007199254740991', 'The saved clock was'],
  ])('has its keys although the saved clock is %s', async (_, saved, notice) => {
    const { page } = await (notice === undefined ? openUndrawnWorkers() : openWorkers());
    await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    await writeKey(page, 'x', '5');
    // The next page changes the saved clock before its cluster reads it, because this page saves its own clock when it closes.
    await page.addInitScript((clock) => {
      if (sessionStorage.getItem('tampered') !== null) return;
      sessionStorage.setItem('tampered', 'yes');
      const key = Object.keys(localStorage).find((name) => name.endsWith('/nowUs'));
      if (key !== undefined) localStorage.setItem(key, clock);
    }, saved);
    await reloadPage(page);
    expect(await page.evaluate(() => sessionStorage.getItem('tampered'))).toBe('yes');
    if (notice !== undefined) await page.getByText(notice).first().waitFor();
    expect((await getStatus(page)).clock.nowUs).toBeLessThan(60_000_000);
    await playUntil(page, ({ nodes }) => nodes.some((node) => node.store['x'] === '5'), 'a node stores x');
    expect(toPlainData(playRun(await getRun(page)))).toEqual(await getEvents(page));
  });
});

describe('The page', () => {
  /** Returns the ids of the clusters that have databases. */
  async function findClusters(page: Page): Promise<readonly string[]> {
    const names = await page.evaluate(async () => (await indexedDB.databases()).map(({ name }) => name ?? ''));
    return [...new Set(names.flatMap((name) => /^whitewater\/([^/]+)\/n\d+(?:\/copy)?$/.exec(name)?.[1] ?? []))].sort();
  }

  async function clearJournal(page: Page): Promise<void> {
    await page.evaluate(async () => {
      const slot = sessionStorage.getItem('whitewater/slot') ?? '';
      await new Promise<void>((resolve, reject) => {
        const opening = indexedDB.open(`whitewater/journal/${slot}`);
        opening.onerror = () => reject(opening.error ?? new Error('not opened'));
        opening.onsuccess = () => {
          const transaction = opening.result.transaction('journal', 'readwrite');
          transaction.objectStore('journal').clear();
          transaction.oncomplete = () => {
            opening.result.close();
            resolve();
          };
        };
      });
    });
  }

  it('deletes databases that no journal references, except those of open pages', async () => {
    const { page, context } = await openUndrawnWorkers();
    await page.evaluate(() => whitewater.advanceTo(500));
    const [own = ''] = await findClusters(page);
    // Now no journal references the databases, as if the page had been closed while it created another cluster.
    await clearJournal(page);
    const second = await openPlayground({ context, initScript: DRAW_NOTHING });
    await stopClock(second.page);
    const [other = ''] = (await findClusters(second.page)).filter((name) => name !== own);
    // Databases like those of a page that was closed while it deleted its cluster.
    const orphan = await second.page.evaluate(async () => {
      const cluster = crypto.randomUUID();
      // Each page deletes orphans some seconds after it was opened. It must not take these before the test has seen them.
      await new Promise<void>((claimed) => {
        void navigator.locks.request(`whitewater/cluster/${cluster}`, () => {
          claimed();
          return new Promise<void>((release) => Object.assign(globalThis, { release }));
        });
      });
      for (const disk of ['n1', 'n1/copy']) {
        await new Promise<void>((resolve) => {
          const opening = indexedDB.open(`whitewater/${cluster}/${disk}`);
          opening.onsuccess = () => {
            opening.result.close();
            resolve();
          };
        });
      }
      return cluster;
    });
    expect(await findClusters(page)).toEqual([own, other, orphan].sort());
    await second.page.evaluate(() => (globalThis as unknown as { readonly release: () => void }).release());
    const third = await openPlayground({ context, initScript: DRAW_NOTHING });
    await expect.poll(() => findClusters(page)).not.toContain(orphan);
    expect(await findClusters(page)).toEqual(expect.arrayContaining([own, other]));
    // No pending deletion removes a database when its node restarts.
    for (const opened of [page, second.page]) {
      await opened.evaluate(() => whitewater.restart('n1'));
      expect((await getStatus(opened)).nodes[0]).toMatchObject({ status: 'up', failure: undefined });
    }
    await page.close();
    await third.page.reload();
    await expect.poll(() => findClusters(third.page)).not.toContain(own);
    expect(await findClusters(third.page)).toContain(other);
  });
});
