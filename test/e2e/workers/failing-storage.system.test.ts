import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { encodeLink } from '../../../src/play/control/run/run-link.ts';
import { openPage } from '../support/browser.ts';
import {
  getRun,
  getStatus,
  openPausedPlayground,
  playUntil,
  reloadPage,
  stopClock,
  waitForScripting,
  writeKey,
} from '../support/playground.ts';

const STALLED = 'The cluster has shown no progress for 15 seconds.';

/** Shortens the page's wait for a restore, if the test has said that it is in vain. */
const shortenWaits = `{
  const wait = setTimeout;
  globalThis.setTimeout = (run, ms, ...rest) =>
    wait(run, 'hangs' in sessionStorage && ms === 15_000 ? 500 : ms, ...rest);
  const { open } = IDBFactory.prototype;
  IDBFactory.prototype.open = function (name, ...rest) {
    if (name.includes(sessionStorage.hangs)) return new EventTarget();
    if (name.includes(sessionStorage.fails)) throw new DOMException('Connection lost.', 'UnknownError');
    return open.call(this, name, ...rest);
  };
}`;

const readNotices = async (page: Page) => (await page.locator('.notice:visible').allInnerTexts()).join('\n');
const hasKey = async (page: Page) => JSON.stringify((await getRun(page)).actions).includes('"key":"x"');

async function openWithKey(viewport = { width: 1366, height: 650 }): Promise<Page> {
  const { page } = await openPausedPlayground({ initScript: shortenWaits, viewport });
  await playUntil(page, ({ leader }) => leader !== undefined, 'a node leads');
  await writeKey(page, 'x', '5');
  return page;
}

async function reloadWith(page: Page, fault: Readonly<Record<string, string>>): Promise<void> {
  await page.evaluate((items) => void Object.assign(sessionStorage, items), fault);
  await page.reload();
  await waitForScripting(page);
}

const endFaults = (page: Page) =>
  page.evaluate(() => {
    for (const key of ['hangs', 'fails']) sessionStorage.removeItem(key);
  });

/** Gives the saved run an action that lies beyond the longest run that is restored. */
async function lengthenRun(page: Page): Promise<void> {
  await page.evaluate(
    () =>
      new Promise((resolve) => {
        const opening = indexedDB.open('whitewater/journal/slot-1');
        opening.onsuccess = () => {
          const transaction = opening.result.transaction('journal', 'readwrite');
          const late = { atUs: 366 * 86_400_000_000, action: { type: 'kill', node: 'n1' } };
          transaction.objectStore('journal').put(late, 'action/00000001');
          transaction.oncomplete = resolve;
        };
      }),
  );
}

describe('A restore that makes no progress', () => {
  it.each([
    ['laptop', { width: 1366, height: 650 }],
    ['phone', { width: 390, height: 664 }],
  ])('says so on a %s, and Try again restores the cluster', async (name, viewport) => {
    const page = await openWithKey(viewport);
    await reloadWith(page, { hangs: '/journal/' });
    await page.getByText(STALLED).waitFor();
    const folder = process.env['SCREENSHOTS'];
    if (folder !== undefined) {
      await page.screenshot({ path: join(folder, `stalled-${name}.png`), animations: 'disabled' });
    }
    await endFaults(page);
    await page.getByRole('button', { name: 'Try again' }).click();
    await page.locator('.stage [data-node=n1]').waitFor();
    expect(await hasKey(page)).toBe(true);
  });

  it.each([
    ['the journal', '/journal/'],
    ['all storage', 'whitewater'],
  ])('gives a new cluster although %s does not answer, and leaves the saved one stored', async (_, hangs) => {
    const page = await openWithKey();
    await reloadWith(page, { hangs });
    await page.getByRole('button', { name: 'Start a new cluster' }).click();
    await expect.poll(() => readNotices(page)).toMatch(/^The browser’s storage does not answer\. A reload loses/);
    await playUntil(page, ({ leader }) => leader !== undefined, 'a node leads');
    expect(await hasKey(page)).toBe(false);
    await endFaults(page);
    await reloadPage(page);
    expect(await hasKey(page)).toBe(true);
  });
});

it('A disk that never answers ends the restore after one limit, and the next page restores the cluster', async () => {
  const page = await openWithKey();
  await page.addInitScript(`if ('hangs' in sessionStorage) {
    const repeat = setInterval;
    globalThis.setInterval = (run, ms) => repeat(run, ms === 1_000 && 'isReading' in globalThis ? 1 : ms);
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (message, ...rest) {
      if (message.path?.[0] !== 'read') postMessage.call(this, message, ...rest);
      else globalThis.isReading = true;
    };
  }`);
  await reloadWith(page, { hangs: 'no database' });
  await expect.poll(() => readNotices(page)).toContain('has not answered for 120 s. The cluster stays stored.');
  await page.getByText('Not restored').waitFor();
  await endFaults(page);
  await reloadPage(page);
  expect(await hasKey(page)).toBe(true);
});

it('A link that waits for the storage offers a new cluster, and the own cluster stays', async () => {
  const page = await openWithKey();
  const link = encodeLink({ ...(await getRun(page)), actions: [] }, { moment: { atUs: 0 } });
  await page.goto(new URL('favicon.svg', page.url()).href);
  await page.evaluate(() => sessionStorage.setItem('hangs', '/journal/link'));
  await page.goto(new URL(`./#${link}`, page.url()).href);
  await page.getByRole('button', { name: 'Start a new cluster' }).click();
  const back = page.getByRole('button', { name: 'Back to my cluster' });
  await back.click();
  await back.waitFor({ state: 'detached' });
  await endFaults(page);
  await reloadPage(page);
  expect(await hasKey(page)).toBe(true);
});

describe('A cluster that cannot be restored', () => {
  const why =
    'The saved cluster cannot be restored, so a new one starts: it is longer than the limit of one virtual year.';

  it('leaves its run in Runs, and the page says why', async () => {
    const page = await openWithKey();
    await lengthenRun(page);
    await reloadPage(page);
    await expect.poll(() => readNotices(page)).toBe(`${why} Its run is saved under Runs.`);
    await page.getByRole('tab', { name: 'Runs' }).click();
    await page
      .getByRole('region', { name: 'Saved runs' })
      .getByText(/kill n1/i)
      .waitFor();
  });

  it('stays stored if Runs cannot take it', async () => {
    const page = await openWithKey();
    await lengthenRun(page);
    await reloadWith(page, { fails: '/runs' });
    await expect.poll(() => readNotices(page)).toContain(`${why} It stays stored`);
    await page.evaluate(() => whitewater.kill('n2'));
    await endFaults(page);
    await reloadPage(page);
    await expect.poll(() => readNotices(page)).toBe(`${why} Its run is saved under Runs.`);
  });

  it('is restored by the next reload if the storage has failed only for a while', async () => {
    const page = await openWithKey();
    await reloadWith(page, { fails: '/journal/' });
    await expect.poll(() => readNotices(page)).toContain('The browser’s storage has failed: Connection lost.');
    await endFaults(page);
    await page.evaluate(() => whitewater.reset());
    await reloadPage(page);
    expect(await hasKey(page)).toBe(true);
  });
});

it('Full storage is named as the browser’s, and after room is made a reload keeps the whole run', async () => {
  // The browser caches the quota, so the limit is set before anything is stored.
  const { page, context } = await openPage({ path: 'favicon.svg', reducedMotion: 'reduce' });
  const session = await context.newCDPSession(page);
  const { origin } = new URL(page.url());
  await session.send('Storage.overrideQuotaForOrigin', { origin, quotaSize: 1_000_000 });
  await page.goto(origin);
  await waitForScripting(page);
  await stopClock(page);
  await playUntil(page, ({ leader }) => leader !== undefined, 'a node leads');
  await writeKey(page, 'x', '5');
  await page.evaluate(async () => {
    for (let number = 0; number < 30; number += 1) {
      // Random digits, because they do not compress.
      const digits = Array.from({ length: 1_700 }, () => crypto.randomUUID()).join('');
      void whitewater.set(`big${number}`, digits).catch(() => undefined);
      await whitewater.advanceTo((await whitewater.status()).clock.nowUs / 1_000 + 50);
    }
  });
  const notices = () => readNotices(page).then((text) => text.split('\n').sort());
  await expect
    .poll(notices)
    .toEqual([
      'The browser’s storage is full. A reload can lose this run, so save it with Share and export. To make room, delete entries of Runs.',
      expect.stringMatching(/^n\d.* stopped, because the browser’s storage was full\. Save the run with Share/),
    ]);

  await session.send('Storage.overrideQuotaForOrigin', { origin });
  for (const { id, status } of (await getStatus(page)).nodes) {
    if (status === 'down') await page.evaluate((node) => whitewater.revive(node), id);
  }
  const { actions } = await getRun(page);
  await reloadPage(page);
  expect((await getRun(page)).actions.slice(0, actions.length)).toEqual(actions);
});
