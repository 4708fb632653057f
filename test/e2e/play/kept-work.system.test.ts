import { readFile } from 'node:fs/promises';
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { encodeLink } from '../../../src/play/control/run/run-link.ts';
import { createSimulatedCluster } from '../../support/simulated-cluster.ts';
import { FEW_FRAMES_MS } from '../support/browser.ts';
import {
  getRun,
  getStatus,
  goToPlace,
  openPausedPlayground,
  openPlayground,
  reloadPage,
  runCommand,
  waitForStatus,
} from '../support/playground.ts';

const options = { viewport: { width: 1440, height: 900 }, frameMs: FEW_FRAMES_MS, reducedMotion: 'reduce' } as const;
const slow = { timeout: 400_000 };

const click = (page: Page, name: string | RegExp): Promise<void> => page.getByRole('button', { name }).first().click();
const goTo = (page: Page, hash: string): Promise<void> => page.evaluate((next) => location.assign(next), hash);
const readCity = async (page: Page): Promise<string | undefined> =>
  (await getStatus(page)).nodes.map(({ store }) => store['city']).find((value) => value !== undefined);

async function writeCity(page: Page, city: string): Promise<void> {
  await waitForStatus(page, 'a node leads', ({ leader, clock }) => leader !== undefined && clock.replay === undefined);
  await runCommand(page, `city=${city}`);
  await expect.poll(() => readCity(page)).toBe(city);
}

async function openSaved(page: Page, name: RegExp): Promise<void> {
  await page.getByRole('tab', { name: 'Runs' }).click();
  await page.locator('.run-row', { hasText: name }).getByRole('button', { name: 'Open' }).click();
}

/** The keys that the requests of each saved run write. */
function listSavedValues(page: Page): Promise<readonly string[]> {
  return page.evaluate(async () => {
    if (!(await indexedDB.databases()).some(({ name }) => name === 'whitewater/runs')) return [];
    return new Promise<string[]>((resolve) => {
      const opening = indexedDB.open('whitewater/runs');
      opening.onsuccess = () => {
        const reading = opening.result.transaction('runs').objectStore('runs').getAll();
        reading.onsuccess = () => resolve(JSON.stringify(reading.result).match(/(?<="value":")\w+/g) ?? []);
        opening.result.close();
      };
    });
  });
}

const linkOfAnotherRun = async (): Promise<string> => `#${encodeLink(await createSimulatedCluster({ seed: 5 }).run())}`;

const waysBeside: Readonly<Record<string, (page: Page) => Promise<void>>> = {
  async 'a link'(page) {
    await goTo(page, await linkOfAnotherRun());
  },
  async 'a story of Learn'(page) {
    await goTo(page, '#/learn/elections');
    await click(page, 'Continue in Play');
  },
  async 'a challenge of Learn'(page) {
    await goToPlace(page, 'Learn');
    await click(page, /^No leader/);
  },
  async 'a question of Learn'(page) {
    await goTo(page, '#/learn/practice-commits-7');
    await click(page, 'Show answer');
    await click(page, 'See it in the cluster');
  },
  'a broken rule': (page) => goTo(page, '#rule=figure-8'),
  async 'typed logs'(page) {
    await goTo(page, `#logs=${encodeURIComponent('n1: 1 2\nn2: 1 2\nn3: 1')}`);
    await click(page, 'Watch it happen');
  },
  async 'the nodes of Build'(page) {
    await goToPlace(page, 'Build');
    await click(page, 'Play with my nodes');
  },
  async 'a trace of Inspect'(page) {
    await goToPlace(page, 'Inspect');
    await click(page, 'A leader fails');
  },
  async 'a crash of Lab'(page) {
    await goToPlace(page, 'Lab');
    await click(page, 'Watch a typical run');
  },
};

it('every way into Play opens beside the person’s cluster, or saves it', slow, async () => {
  const { page, pageErrors } = await openPlayground(options);
  await writeCity(page, 'Oslo');
  for (const [way, open] of Object.entries(waysBeside)) {
    await open(page);
    await expect.poll(() => readCity(page), { message: way }).toBeUndefined();
    await click(page, /^Back to (my cluster|the question)/);
    await goToPlace(page, 'Play');
    await expect.poll(() => readCity(page), { message: way }).toBe('Oslo');
  }
  expect(await listSavedValues(page)).toEqual([]);

  await goToPlace(page, 'Inspect');
  const buffer = await readFile('examples/failover.run.json');
  await page.locator('input[type=file]').first().setInputFiles({ name: 'a.run.json', mimeType: 'text/plain', buffer });
  await expect.poll(() => readCity(page)).toBeUndefined();
  await openSaved(page, /Oslo/);
  await expect.poll(() => readCity(page)).toBe('Oslo');
  expect(pageErrors).toEqual([]);
});

it('a place that is opened right after Back to my cluster stays open', slow, async () => {
  const { page } = await openPlayground(options);
  await writeCity(page, 'Oslo');
  await waysBeside['a link']?.(page);
  const back = page.getByRole('button', { name: 'Back to my cluster' }).first();
  await back.waitFor();
  await back.evaluate((button: HTMLElement) => {
    button.click();
    document.querySelector<HTMLElement>('nav a[href$="#/lab"]')?.click();
  });
  await expect.poll(() => readCity(page)).toBe('Oslo');
  await page.getByRole('button', { name: 'Watch a typical run' }).first().waitFor();
  expect(new URL(page.url()).hash).toBe('#/lab');
});

it.each(['a link', 'a story of Learn'])('the writes on the run of %s outlast its tab', slow, async (way) => {
  const { page, context } = await openPlayground(options);
  await waysBeside[way]?.(page);
  await page.getByRole('button', { name: 'Back to my cluster' }).first().waitFor();
  await page.evaluate(() => whitewater.play());
  await writeCity(page, 'Oslo');
  await expect.poll(() => listSavedValues(page)).toContain('Oslo');
  await page.evaluate(() => whitewater.snapshot('n1'));
  await writeCity(page, 'Bergen');
  await expect.poll(() => listSavedValues(page)).toContain('Bergen');
  await page.close();

  const later = await openPlayground({ ...options, context });
  await openSaved(later.page, /actions/);
  await later.page.evaluate(() => whitewater.play());
  await expect.poll(() => readCity(later.page)).toBe('Bergen');
});

it('the copy of a tab shows the changed run beside its cluster, and a reload keeps both', slow, async () => {
  const { page, context } = await openPlayground(options);
  await waysBeside['a link']?.(page);
  await page.getByRole('button', { name: 'Back to my cluster' }).first().waitFor();
  await writeCity(page, 'Oslo');
  await expect.poll(() => listSavedValues(page)).toContain('Oslo');
  await expect.poll(() => page.evaluate(() => JSON.stringify(sessionStorage))).toContain('savedId');
  const items = await page.evaluate(() => JSON.stringify(sessionStorage));
  const initScript = `if (sessionStorage.length === 0) Object.assign(sessionStorage, ${items})`;
  const copy = await openPlayground({ ...options, context, initScript });
  const listValues = async (tab: Page) => JSON.stringify((await getRun(tab)).actions).match(/(?<="value":")\w+/g);
  await expect.poll(() => listValues(copy.page)).toEqual(['Oslo']);
  for (const tab of [page, copy.page]) {
    await reloadPage(tab);
    expect(await listValues(tab)).toEqual(['Oslo']);
    await tab.getByRole('button', { name: 'Back to my cluster' }).first().waitFor();
  }
});

it('the copy of a tab waits for slow locks, says so, and shows the changed run', async () => {
  const { page, context } = await openPlayground(options);
  await waysBeside['a link']?.(page);
  await page.getByRole('button', { name: 'Back to my cluster' }).first().waitFor();
  await writeCity(page, 'Oslo');
  await expect.poll(() => listSavedValues(page)).toContain('Oslo');
  await expect.poll(() => page.evaluate(() => JSON.stringify(sessionStorage))).toContain('savedId');
  const initScript = `{
    Object.assign(sessionStorage, ${await page.evaluate(() => JSON.stringify(sessionStorage))});
    const request = navigator.locks.request.bind(navigator.locks);
    const told = new Promise((end) => setInterval(() => document.body?.textContent.includes('storage is slow') && end(), 50));
    navigator.locks.request = (...parts) => told.then(() => request(...parts));
  }`;
  const copy = await openPlayground({ ...options, context, initScript });
  await expect.poll(async () => JSON.stringify((await getRun(copy.page)).actions)).toContain('Oslo');
});

it('Runs has the cluster of a second tab whose localStorage a crash has lost', async () => {
  const { page, context } = await openPausedPlayground(options);
  const second = await openPlayground({ ...options, context, initScript: 'Storage.prototype.setItem = () => {}' });
  await writeCity(second.page, 'Oslo');
  await second.page.close();
  await reloadPage(page);
  await page.getByRole('tab', { name: 'Runs' }).click();
  await expect.poll(() => listSavedValues(page)).toContain('Oslo');
});

it('Runs has the cluster of a closed second tab, and not again after its deletion', slow, async () => {
  const first = await openPausedPlayground(options);
  const { context } = first;
  const second = await openPlayground({ ...options, context });
  await writeCity(second.page, 'Oslo');
  await second.page.close();
  await first.page.close();

  const { page } = await openPlayground({ ...options, context });
  expect(await readCity(page)).toBeUndefined();
  await page.getByRole('tab', { name: 'Runs' }).click();
  await click(page, /^More for .*Oslo/);
  await page.getByRole('menuitem', { name: 'Delete' }).click();
  await expect.poll(() => listSavedValues(page)).toEqual([]);
  await page.getByRole('tab', { name: 'Timeline' }).click();
  await page.getByRole('tab', { name: 'Runs' }).click();
  await page.locator('.run-row').first().waitFor();
  expect(await listSavedValues(page)).toEqual([]);

  const third = await openPlayground({ ...options, context });
  await third.page.evaluate(() => whitewater.play());
  await writeCity(third.page, 'Bergen');
  await third.page.close();
  // Without a screen, the browser does not move the focus. The lock of the closed tab can last a moment.
  const returnAndList = () => page.evaluate(() => dispatchEvent(new Event('focus'))).then(() => listSavedValues(page));
  await expect.poll(returnAndList).toEqual(['Bergen']);
  await openSaved(page, /Bergen/);
  await page.evaluate(() => whitewater.play());
  await expect.poll(() => readCity(page)).toBe('Bergen');
});

it(
  'Runs has the cluster of the first tab once that is closed, with its keys also just after a reload',
  slow,
  async () => {
    const first = await openPlayground(options);
    await writeCity(first.page, 'Oslo');
    await reloadPage(first.page);
    expect(await readCity(first.page)).toBeUndefined();
    const { page } = await openPlayground({ ...options, context: first.context });
    await first.page.close();
    const returnAndList = () =>
      page.evaluate(() => dispatchEvent(new Event('focus'))).then(() => listSavedValues(page));
    await expect.poll(returnAndList).toEqual(['Oslo']);
    await page.evaluate(() => whitewater.pause());
    await openSaved(page, /Oslo/);
    await expect.poll(() => readCity(page)).toBe('Oslo');
  },
);

it('a new tab gets the first cluster also while another page reads its journal', slow, async () => {
  const first = await openPlayground(options);
  const { context } = first;
  await writeCity(first.page, 'Oslo');
  const reader = await context.newPage();
  await reader.goto(new URL('manual/', first.page.url()).href);
  await first.page.close();
  // As a page that lists the closed tabs, but until a new tab waits for it.
  await reader.evaluate(async () => {
    const hold = (name: string) =>
      new Promise<() => void>((held) => void navigator.locks.request(name, () => new Promise<void>(held)));
    const releases = [await hold('whitewater/slot-1'), await hold('whitewater/slot-1/reader')];
    const releaseIfAwaited = async (): Promise<void> => {
      if ((await navigator.locks.query()).pending?.length === 0) return;
      clearInterval(timer);
      for (const release of releases) release();
    };
    const timer = setInterval(() => void releaseIfAwaited(), 20);
  });
  const { page } = await openPlayground({ ...options, context });
  await page.evaluate(() => whitewater.play());
  await expect.poll(() => readCity(page)).toBe('Oslo');
});

it('a write that is typed on a focused node harms no node, and Ctrl-Z says what it takes back', slow, async () => {
  const { page } = await openPlayground(options);
  await waitForStatus(page, 'a node leads', ({ leader }) => leader !== undefined);
  const listActions = async () => (await getRun(page)).actions.map(({ action }) => action.type);
  await page.locator('.stage [data-node=n1]').press('ArrowRight');
  await page.keyboard.type('key=1\n');
  await waitForStatus(page, 'the key is written', ({ nodes }) => nodes.every(({ store }) => store['key'] === '1'));
  expect(await listActions()).toEqual(['request']);

  await page.keyboard.press('Control+z');
  await page.getByText('Undone: set key to 1.').first().waitFor();
  expect(await listActions()).toEqual([]);

  await page.locator('.stage [data-node=n2] .node-hull').click({ force: true });
  await page.locator('.node-toolbar').waitFor();
  await page.keyboard.press('Enter');
  await page.locator('.node-toolbar :focus').press('p');
  await page.locator('.stage [data-node=n2][data-status=paused]').waitFor();
  expect(await page.locator('.notice', { hasText: 'Undone' }).count()).toBe(0);
  await page.locator('.stage [data-node=n2][data-status=paused]:focus').press('ArrowRight');
  await waitForStatus(page, 'n3 has an entry for a snapshot', ({ nodes }) => (nodes[2]?.lastApplied ?? 0) > 0);
  await page.locator('.stage [data-node=n3]:focus').press('Enter');
  await page.getByRole('button', { name: 'More actions' }).press('Enter');
  await page.locator('[role=menu]:focus-within').waitFor();
  await page.keyboard.press('s');
  await expect.poll(listActions).toEqual(['pause', 'snapshot']);
});
