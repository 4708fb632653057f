import type { Page } from 'playwright-core';
import { afterAll, expect, it } from 'vitest';
import { Room } from '../../adapter/hosted/room.ts';
import { eventually } from '../../support/eventually.ts';
import { openCalmPlayground, waitForStatus } from './calm-page.ts';

const room = new Room();
afterAll(() => room.end());

/** Writes a key, and waits until the page runs that node as the only member beside n1, has saved its seat, and has the key there. */
async function expectOwnNode(page: Page, id: string, key: string): Promise<void> {
  await eventually(
    `${key} is committed`,
    async () => (await page.evaluate((name) => whitewater.set(name, 'yes'), key)).type === 'committed' || undefined,
  );
  await waitForStatus(
    page,
    `${id} has ${key}`,
    ({ clock, nodes, configuration }) =>
      clock.real?.member === id &&
      configuration.learners.join() === id &&
      nodes.some((node) => node.id === id && node.status === 'up' && node.store[key] === 'yes'),
  );
  await page.waitForFunction((node) => Object.values(localStorage).join().includes(`[{"node":"${node}"`), id);
}

it('a tab outlives the connection to its database, and joins as a new node when its data is gone', async () => {
  await room.host();
  const { origin } = new URL(room.invitation);
  const { page, context, pageErrors } = await openCalmPlayground({
    path: room.invitation,
    viewport: { width: 390, height: 664 },
  });
  const devTools = await context.newCDPSession(page);
  const clearData = () => devTools.send('Storage.clearDataForOrigin', { origin, storageTypes: 'indexeddb' });
  await page.getByRole('button', { name: 'Join as a node' }).click();
  await expectOwnNode(page, 'n2', 'joined');

  const findWorker = () => page.workers().find((worker) => /member-worker|^blob:/.test(worker.url()));
  const first = findWorker();
  await first?.evaluate(`{
    const { transaction } = IDBDatabase.prototype;
    IDBDatabase.prototype.transaction = function (...args) { this.close(); return transaction.apply(this, args); };
    undefined;
  }`);
  await expectOwnNode(page, 'n2', 'closed');
  await eventually('a new worker runs', () => ![first, undefined].includes(findWorker()) || undefined);
  await expectOwnNode(page, 'n2', 'reopened');

  await clearData();
  await expectOwnNode(page, 'n3', 'cleared');

  await page.goto(`${origin}/health`);
  await clearData();
  await page.goto(origin);
  await page.waitForFunction(() => 'whitewater' in globalThis);
  await expectOwnNode(page, 'n4', 'reloaded');

  await page.getByRole('button', { name: 'Become a voter' }).click();
  await waitForStatus(page, 'n4 votes', ({ configuration }) => configuration.voters.includes('n4'));
  expect(pageErrors).toEqual([]);
});
