import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import sirv from 'sirv';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { encodeLink, encodeStory } from '../../../src/play/control/run/run-link.ts';
import { playRun } from '../../../src/core/sim/simulator.ts';
import { defaultRunConfig, type Run, RUN_VERSION } from '../../../src/core/run/run.ts';
import { startCluster } from '../../cli/run-whitewater.ts';
import { openPage } from '../support/browser.ts';
import {
  getEvents,
  getRun,
  getStatus,
  openPausedPlayground,
  openPlayground,
  playInWorkers,
  playUntil,
  reloadPage,
  stopClock,
  toPlainData,
  waitForStatus,
  writeKey,
} from '../support/playground.ts';

const UNSAVED = 'This browser blocks storage, so a reload loses your cluster and your saved runs.';
const SUB_PATH = '/course/whitewater/';
const dist = new URL('../../../dist/', import.meta.url);

/** The site of a classroom: plain http, a name that the browser does not trust, a sub-path, and no fallback to index.html. */
let classroom = '';
const serveFile = sirv(fileURLToPath(dist), { dev: true });
const server = createServer((request, response) => {
  if (request.url?.startsWith(SUB_PATH) !== true) return void response.writeHead(404).end();
  request.url = request.url.slice(SUB_PATH.length - 1);
  serveFile(request, response);
});
beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  classroom = `http://node.example:${(server.address() as AddressInfo).port}${SUB_PATH}`;
});
afterAll(() => server.close().closeAllConnections());

const DENIED = `new DOMException('denied', 'SecurityError')`;
const forbid = (name: string): string => `Object.defineProperty(window, '${name}', { get() { throw ${DENIED}; } });`;
const remove = (name: string): string => `Object.defineProperty(window, '${name}', { value: undefined });`;
const refuseLocks = `if (navigator.locks) navigator.locks.request = () => Promise.reject(${DENIED});`;
const forbidWebStorage = forbid('localStorage') + forbid('sessionStorage');
const forbidAll = forbid('indexedDB') + forbidWebStorage + refuseLocks;

/** It has disk faults, and is long enough to be fast-forwarded. */
const faultyRun: Run = {
  format: 'whitewater-run',
  version: RUN_VERSION,
  seed: 6,
  config: { ...defaultRunConfig, nodes: 3 },
  actions: [
    { atUs: 1_000_000, action: { type: 'kill', node: 'n3' } },
    { atUs: 1_100_000, action: { type: 'copy-disk', node: 'n3' } },
    { atUs: 1_200_000, action: { type: 'damage-disk', node: 'n3', damage: { type: 'flip-byte', record: 'state' } } },
  ],
  untilUs: 80_000_000,
};

async function openElected(path: string, initScript = ''): ReturnType<typeof openPlayground> {
  const opened = await openPlayground({ path, initScript, reducedMotion: 'reduce' });
  await stopClock(opened.page);
  await playUntil(opened.page, ({ leader }) => leader !== undefined, 'a node leads');
  return opened;
}

function waitForKey(page: Page): Promise<unknown> {
  return playUntil(page, ({ nodes }) => nodes.every(({ store }) => store['x'] === '5'), 'all nodes store x');
}

/** Waits until the page is drawn, and counts its notices about storage. */
async function countStorageNotices(page: Page): Promise<number> {
  await page.locator('.start-message').waitFor({ state: 'detached' });
  return page
    .getByText(/blocks storage|storage has failed|cannot be read|could not open|Cannot read prop/)
    .filter({ visible: true })
    .count();
}

describe('Over plain http under a LAN name and a sub-path', () => {
  it('each node has a worker, and a reload restores the cluster', async () => {
    const { page, consoleErrors, pageErrors } = await openElected(classroom);
    expect(await page.evaluate(() => isSecureContext)).toBe(false);
    expect(await page.title()).toBe('Whitewater: a live Raft cluster in your browser');
    expect(page.workers()).toHaveLength(5);
    await writeKey(page, 'x', '5');
    await reloadPage(page);
    await waitForKey(page);
    expect(await countStorageNotices(page)).toBe(0);
    expect([...consoleErrors, ...pageErrors]).toEqual([]);
  });

  it('a duplicated tab gets a cluster of its own, and a later tab continues that of a closed one', async () => {
    const { page, context } = await openElected(classroom);
    await writeKey(page, 'x', '5');
    const copied = await page.evaluate(() => JSON.stringify(sessionStorage));
    const duplicate = await openPlayground({
      context,
      path: classroom,
      initScript: `Object.assign(sessionStorage, ${copied})`,
    });
    await stopClock(duplicate.page);
    expect((await getRun(duplicate.page)).actions).toEqual([]);
    await page.close();
    const later = await openPlayground({ context, path: classroom });
    await stopClock(later.page);
    await waitForKey(later.page);
  });

  it('tabs that open at the same moment each get a slot of their own', async () => {
    const { context } = await openPage({ path: 'about:blank' });
    const tabs = await Promise.all([1, 2, 3, 4].map(() => openPausedPlayground({ context, path: classroom })));
    const slots = await Promise.all(
      tabs.map(({ page }) => page.evaluate(() => sessionStorage.getItem('whitewater/slot'))),
    );
    expect(new Set(slots).size).toBe(4);
  });

  it('lazy parts, fonts and samples load, and so does the simulator in the workers', async () => {
    const { page, consoleErrors, pageErrors } = await openElected(`${classroom}#/learn`);
    await playInWorkers(page, faultyRun);
    const fetched = await page.evaluate(async () => {
      const paths = (await (await fetch('parts.json')).json()) as readonly string[];
      return Promise.all(paths.map(async (path) => ({ path, isOk: (await fetch(path)).ok })));
    });
    expect(fetched.filter(({ isOk }) => !isOk)).toEqual([]);
    const fonts = await page.evaluate(() => performance.getEntriesByType('resource').map(({ name }) => name));
    const latin = fonts.filter((name) => name.includes('-latin-wght'));
    expect(latin).not.toEqual([]);
    expect(fetched.map(({ path }) => classroom + path)).toEqual(expect.arrayContaining(latin));
    expect([...consoleErrors, ...pageErrors]).toEqual([]);
  });
});

describe('With blocked storage', () => {
  it.each([
    ['all storage throws', forbidAll],
    [
      'all storage is missing',
      `${['indexedDB', 'localStorage', 'sessionStorage'].map(remove).join('')} delete Navigator.prototype.locks;`,
    ],
  ])('nodes keep their disks across a kill, and there is one notice, if %s', async (_, initScript) => {
    const { page, consoleErrors, pageErrors } = await openElected('', initScript);
    await page.getByText(UNSAVED).filter({ visible: true }).first().waitFor();
    expect(await countStorageNotices(page)).toBe(1);
    expect(page.workers()).toHaveLength(5);
    await writeKey(page, 'x', '5');
    await page.evaluate(async () => {
      const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
      for (const node of nodes) await whitewater.kill(node);
      for (const node of nodes) await whitewater.revive(node);
    });
    await waitForKey(page);
    expect(await getEvents(page)).toEqual(toPlainData(playRun(await getRun(page))));
    expect([...consoleErrors, ...pageErrors]).toEqual([]);
  });

  it.each([
    ['Web Locks', refuseLocks],
    ['localStorage', forbid('localStorage')],
    ['Web Locks and Web Storage', forbidWebStorage + refuseLocks],
  ])('a reload restores the cluster without a notice if the browser refuses only %s', async (_, initScript) => {
    const { page, pageErrors } = await openElected('', initScript);
    await writeKey(page, 'x', '5');
    await reloadPage(page);
    await waitForKey(page);
    expect(await countStorageNotices(page)).toBe(0);
    expect(pageErrors).toEqual([]);
  });

  it('a link opens, and fast-forwarding and disk faults give the events of the simulator', async () => {
    const link = encodeLink(faultyRun, { moment: { atUs: faultyRun.untilUs } });
    const { page, pageErrors } = await openPlayground({ path: `${classroom}#${link}`, initScript: forbidAll });
    await waitForStatus(page, 'the run is at its end', ({ clock }) => clock.nowUs >= faultyRun.untilUs);
    await page.evaluate(() => whitewater.revive('n3').catch(() => undefined));
    expect((await getStatus(page)).nodes[2]?.status).toBe('down');
    await page.evaluate(async () => {
      await whitewater.emptyDisk('n3');
      await whitewater.restoreCopy('n3');
      await whitewater.revive('n3');
    });
    await playUntil(page, ({ nodes }) => nodes[2]?.leader !== undefined, 'n3 follows the leader');
    expect(await getEvents(page)).toEqual(toPlainData(playRun(await getRun(page))));
    await page.getByText(UNSAVED).filter({ visible: true }).first().waitFor();
    expect(await countStorageNotices(page)).toBe(1);
    expect(pageErrors).toEqual([]);
  });

  it('the link of a story opens', async () => {
    const link = encodeStory(await readFile('src/learn/course/03-commits.yaml', 'utf8'));
    const { page, pageErrors } = await openPlayground({ path: `${classroom}#${link}`, initScript: forbidAll });
    await waitForStatus(page, 'the story has begun', ({ nodes, leader }) => nodes.length === 3 && leader === 'n1');
    await page.getByText(UNSAVED).filter({ visible: true }).first().waitFor();
    expect(await countStorageNotices(page)).toBe(1);
    expect(pageErrors).toEqual([]);
  });

  it('the page of a real node asks for the token, and attaches with it', async () => {
    const { command, urls, pages } = await startCluster(1);
    onTestFinished(async () => void (await command.end()));
    const underName = (url = ''): string => url.replace('127.0.0.1', 'node.example');
    const { page, pageErrors } = await openPage({ path: underName(urls[0]), initScript: forbidAll });
    await page.getByText('This cluster requires a token.').filter({ visible: true }).first().waitFor();
    await page.goto(underName(pages[0]));
    await waitForStatus(page, 'the page is attached', ({ clock }) => clock.real !== undefined);
    expect(pageErrors).toEqual([]);
  });
});

describe('A failed start shows a sentence', () => {
  it('if the page is opened as a file', async () => {
    const { page } = await openPage({ path: new URL('index.html', dist).href });
    await page.getByText('does not run from a file').waitFor();
  });

  it.each([
    ['the first script', '', /\.js$/, 'Whitewater has not started yet.'],
    ['the engine', '', /\/engine-[^/]*\.js$/, 'The cluster stopped: A part of this page could not be loaded'],
    ['the script of a frame', '?embed=ring', /\/embed-[^/]*\.js$/, 'Whitewater stopped because of an error'],
  ])('if %s does not load', async (_, path, script, sentence) => {
    const { page } = await openPage({ path: 'about:blank' });
    await page.route(script, (route) => route.abort());
    await page.goto(classroom + path);
    await page.getByText(sentence).waitFor();
  });

  it.each([
    ['creating the cluster', `crypto.getRandomValues = () => { throw new Error('boom'); };`],
    ['rendering', `Element.prototype.setAttribute = () => { throw new Error('boom'); };`],
  ])('if %s throws', async (_, initScript) => {
    const { page } = await openPage({ initScript });
    await page.getByRole('alert').getByText('Whitewater stopped because of an error (boom)').waitFor();
  });
});
