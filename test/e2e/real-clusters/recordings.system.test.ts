import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { Room } from '../../adapter/hosted/room.ts';
import { startCluster } from '../../cli/run-whitewater.ts';
import { WAIT_MS } from '../../support/eventually.ts';
import { getEvents, getStatus, saveExport, saveShared, writeUntilCommitted } from '../support/playground.ts';
import { openCalmPlayground, waitForStatus } from './calm-page.ts';
import { chooseInMenu, moveClocks, moveTimeOfDay, showEntries, waitUntilStored } from './stored-lessons.ts';

const HOUR_MS = 3_600_000;

async function host(...args: readonly string[]): Promise<Room> {
  const room = new Room();
  onTestFinished(() => room.end());
  await room.host(...args);
  return room;
}

async function listWrites(page: Page): Promise<readonly string[]> {
  const operations = (await getEvents(page)).flatMap(({ event }) =>
    event.type === 'request-submitted' ? event.operation : [],
  );
  return [...new Set(operations.flatMap((operation) => (operation.type === 'set' ? operation.value : [])))];
}

it('the lesson of a second tab opens beside the cluster, which goes on, and outlasts Start over', async () => {
  const room = await host('--nodes', '3');
  const { page: first, context } = await openCalmPlayground({ path: room.hostPage });
  await waitUntilStored(first);
  const { page: second } = await openCalmPlayground({ context, path: room.invitation });
  await first.close();
  await writeUntilCommitted(second, 'lesson');
  await waitUntilStored(second);
  await second.close();

  const { page, pageErrors } = await openCalmPlayground({ context, path: room.invitation });
  const entries = await showEntries(page);
  expect(await entries.allInnerTexts()).toEqual([
    expect.stringMatching(/^Recording of .*3 nodes · \d+ kB · kept until/s),
  ]);
  await page.getByRole('button', { name: 'Run a node' }).click();
  await page.getByRole('button', { name: 'Join as a node' }).click();
  const { clock } = await waitForStatus(page, 'the tab runs a node', (now) => now.clock.real?.member !== undefined);
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await entries.getByRole('button', { name: 'Open' }).click();
  await page.getByText('This is the recording of a real cluster.').waitFor();
  expect(await listWrites(page)).toEqual(['lesson']);
  await expect(page.evaluate(() => whitewater.kill('n2'))).rejects.toThrow('file');
  expect(await page.getByRole('button', { name: /^(Slow motion|Invite|Leave|Start over|Detach)/ }).count()).toBe(0);
  await room.runUntilDone('lectern', 'put', 'meanwhile', '1');
  await page.getByRole('button', { name: 'Back to the real cluster' }).click();
  await waitForStatus(page, 'the node of the tab has the write', ({ nodes }) =>
    nodes.some(({ id, store }) => id === clock.real?.member && store['meanwhile'] === '1'),
  );
  expect(await saveExport(page, 'csv')).toContain('meanwhile');

  await page.getByRole('button', { name: 'Invite' }).click();
  await page.getByRole('button', { name: 'Start over' }).click();
  await page.waitForFunction((old) => localStorage.getItem('whitewater.invitation') !== old, room.secret);
  await page.getByRole('img', { name: 'QR code of the invitation' }).waitFor();
  await page.reload();
  const readStorage = () => page.evaluate(() => JSON.stringify([localStorage, sessionStorage]));
  await expect.poll(async () => (await showEntries(page)).count(), { timeout: WAIT_MS }).toBe(2);
  expect(await readStorage()).not.toContain(room.secret);
  for (const entry of await entries.all()) {
    await entry.getByRole('button', { name: 'Open' }).click();
    await entry.getByText('Shown now').waitFor();
    expect((await getStatus(page)).nodes.map(({ status }) => status)).not.toContain('down');
  }
  await page.getByRole('button', { name: 'Back to the real cluster' }).click();
  for (const left of [1, 0]) {
    expect(await readStorage()).toMatch(/recording-keys":"\w/);
    await chooseInMenu(entries.first(), 'Delete');
    await expect.poll(() => entries.count(), { timeout: WAIT_MS }).toBe(left);
  }
  await expect.poll(readStorage).not.toMatch(/recording-keys":"\w/);
  await page.locator('section.runs').getByRole('button', { name: 'Undo' }).click();
  await entries.getByRole('button', { name: 'Open' }).click();
  await page.getByText('This is the recording of a real cluster.').waitFor();
  expect(pageErrors).toEqual([]);
});

it('a lesson of three machines is exported with their names from the host alone, 40 days later', async () => {
  const room = await host();
  await Promise.all([room.join('lab-07'), room.join('lab-12')]);
  const { page: lesson, context } = await openCalmPlayground({ path: room.hostPage });
  await writeUntilCommitted(lesson, 'lesson');
  await waitUntilStored(lesson);
  await lesson.close();
  for (const machine of ['lab-07', 'lab-12', 'lectern']) await room.stop(machine);

  await room.host();
  const { page } = await openCalmPlayground({
    context,
    path: room.hostPage,
    initScript: moveClocks(40 * 24 * HOUR_MS),
  });
  await page.getByText('A new timeline starts. Runs has the earlier one').waitFor();
  await page.reload();
  await chooseInMenu(await showEntries(page), 'Export');
  const report = (await saveShared(page.getByRole('dialog', { name: 'Share and export' }))).toString();
  expect(['set x to lesson', 'lab-07', 'lab-12'].filter((words) => !report.includes(words))).toEqual([]);
});

it('a guest’s browser lists its lesson for 30 days, and no longer once it has another invitation', async () => {
  const room = await host('--nodes', '3');
  const { page: lesson, context } = await openCalmPlayground({ path: room.invitation });
  await lesson.getByRole('button', { name: 'Only watch' }).click();
  await writeUntilCommitted(lesson, 'private');
  await waitUntilStored(lesson);
  await lesson.close();
  const later = { context, initScript: moveClocks(2 * HOUR_MS) };
  const { page: returned } = await openCalmPlayground({ ...later, path: room.invitation });
  expect(await (await showEntries(returned)).allInnerTexts()).toEqual([expect.stringMatching(/expires on/)]);
  await returned.getByText('The current lesson is not listed here, because it continues in Timeline.').waitFor();
  await returned.close();

  await room.stop('lectern');
  await room.host('--nodes', '3', '--new');
  const { page } = await openCalmPlayground({ ...later, path: room.invitation });
  await expect.poll(() => page.evaluate(() => localStorage.getItem('whitewater.recording-keys'))).toBe('');
  expect(await page.getByText('Recording of').count()).toBe(0);
  await context.close();
});

it('Undo restores the recordings that were deleted as unreadable', async () => {
  const room = await host('--nodes', '3');
  const { page, context } = await openCalmPlayground({ path: room.hostPage });
  await waitUntilStored(page);
  await page.evaluate(`new Promise((resolve) => {
    indexedDB.open('whitewater/recordings').onsuccess = ({ target: { result: database } }) => {
      const records = database.transaction('recordings', 'readwrite').objectStore('recordings');
      const head = { version: 1, savedMs: 0, isKept: true, sealed: new Uint8Array(64) };
      records.put(head, 'head/one');
      records.put(head, 'head/other').onsuccess = resolve;
      database.close();
    };
  })`);
  await page.reload();
  await page.getByRole('tab', { name: 'Runs' }).click();
  const runs = page.locator('section.runs');
  await runs.getByText('2 recordings cannot be read').getByRole('button', { name: 'Delete' }).click();
  await runs.getByText('cannot be read').waitFor({ state: 'detached' });
  await runs.getByText('2 unreadable recordings are deleted.').getByRole('button', { name: 'Undo' }).click();
  await runs.getByText('2 recordings cannot be read').waitFor();
  await context.close();
});

it('a timeline keeps the length of a sleep, goes on when the clock is set back, and names what the browser deletes', async () => {
  const { command, pages } = await startCluster(3, ['--faults']);
  onTestFinished(async () => void (await command.end()));
  const path = pages[0] ?? '';
  const { page, context } = await openCalmPlayground({ path });
  const readHours = async (): Promise<number> => (await getStatus(page)).clock.nowUs / 1_000 / HOUR_MS;
  const reloadWith = async (script: string, value: string): Promise<void> => {
    await waitUntilStored(page);
    await page.addInitScript(script);
    await page.reload();
    await page.waitForFunction(() => 'whitewater' in globalThis);
    await writeUntilCommitted(page, value);
  };
  await writeUntilCommitted(page, 'early');
  await page.evaluate(moveTimeOfDay(2 * HOUR_MS));
  await expect.poll(readHours, { timeout: WAIT_MS }).toBeCloseTo(2, 1);
  await reloadWith(moveClocks(2 * HOUR_MS), 'awake');
  expect(await readHours()).toBeCloseTo(2, 1);
  await reloadWith(moveClocks(-5 * HOUR_MS), 'set back');
  expect(await readHours()).toBeCloseTo(2, 1);
  expect(await listWrites(page)).toEqual(['early', 'awake', 'set back']);

  await waitUntilStored(page);
  // One transaction empties the store, so that the page's next write does not fail by chance.
  await page.evaluate(`new Promise((resolve) => {
    indexedDB.open('whitewater/recordings').onsuccess = ({ target: { result: database } }) => {
      database.transaction('recordings', 'readwrite').objectStore('recordings').clear().onsuccess = resolve;
      database.close();
    };
  })`);
  await page.getByText('The browser has deleted what it had stored of this timeline.').waitFor();
  await writeUntilCommitted(page, 'late');
  await waitUntilStored(page);
  await page.reload();
  await page.getByText('The browser has lost a part of this timeline.').waitFor();
  expect(await listWrites(page)).toEqual(['late']);
  expect(await saveExport(page, 'markdown')).toMatch(/For 2 h \d min, the page heard too few nodes/);
  await context.close();
});
