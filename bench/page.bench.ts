import { readdirSync, readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { Browser, CDPSession, Page } from 'playwright-core';
import { measureBranch } from './page-branch.ts';
import { measureBusyClusters } from './page-busy.ts';
import { measureByHand } from './page-by-hand.ts';
import { measureDecision } from './page-decision.ts';
import { measureManyEpisodes } from './page-episodes.ts';
import { measureIdle } from './page-idle.ts';
import { measureLogScrolling } from './page-logs.ts';
import { measurePace } from './page-pace.ts';
import { measurePractice } from './page-practice.ts';
import { encodeLink } from '../src/play/control/run/run-link.ts';
import { newClusterConfig, RUN_VERSION } from '../src/core/timeline/run/run.ts';
import { MAX_NODES } from '../src/core/timeline/run/run-schema.ts';
import { countFrames, openPage, readMainThread, readMetric, recordLongTasks, traceTasks } from './page-probe.ts';
import { withBuiltSite } from './page-site.ts';
import type { Report } from './report.ts';
import { measureUndo } from './page-undo.ts';

/** Real minutes of play at full speed. The first two are a warm-up. Set PAGE_MINUTES to a smaller number for a quick run. */
const MINUTES = Number(process.env['PAGE_MINUTES'] ?? 10);
const WARM_MINUTES = Math.min(2, MINUTES / 2);
const LOADS = 5;
/** The limits for the page. The reported ratios are the measured values divided by these. `scriptKb` does not include fonts. */
const limits = { leaderMs: 3_000, scriptKb: 170, frameMs: 2, longTaskMs: 50, freezeMs: 100 };

/** Measures the built page in headless Chromium. PAGE_CASES chooses cases, such as `load,busy`. */
export function run(report: Report): Promise<void> {
  const measurements = {
    load: measureLoad,
    pace: measurePace,
    idle: measureIdle,
    link: measureLargeLink,
    play: measurePlay,
    logs: measureLogScrolling,
    busy: measureBusyClusters,
    episodes: measureManyEpisodes,
    decision: measureDecision,
    branch: measureBranch,
    undo: measureUndo,
    hand: measureByHand,
    practice: measurePractice,
  };
  const wanted = process.env['PAGE_CASES']?.split(',');
  return withBuiltSite(async (browser, url) => {
    reportSize(report);
    for (const [name, measure] of Object.entries(measurements)) {
      if (wanted?.includes(name) ?? true) await measure(browser, url, report);
    }
  });
}

/** Reports the size of the scripts in index.html, which the browser loads first, and of the nodes' worker. */
function reportSize(report: Report): void {
  const html = readFileSync('dist/index.html', 'utf8');
  const initial = [...html.matchAll(/(?:src|href)="\.\/(assets\/[^"]+\.js)"/g)].map(([, path]) => path ?? '');
  const kilobytes = (paths: readonly string[]): number =>
    paths.reduce((sum, path) => sum + gzipSync(readFileSync(`dist/${path}`)).length, 0) / 1_000;
  const workers = readdirSync('dist/assets').filter((name) => /^node-worker.*\.js$/.test(name));
  report('initial JavaScript, gzipped', kilobytes(initial), 'KB');
  report('initial JavaScript / limit', kilobytes(initial) / limits.scriptKb, 'ratio');
  report("the nodes' worker, gzipped", kilobytes(workers.map((name) => `assets/${name}`)), 'KB');
}

async function measureLoad(browser: Browser, url: string, report: Report): Promise<void> {
  const times: number[] = [];
  for (let load = 0; load < LOADS; load += 1) {
    // A new context has neither cache nor databases.
    const context = await browser.newContext({ viewport: { width: 1440, height: 900 } });
    const page = await context.newPage();
    await page.goto(url);
    // The page measures the time from the navigation until the stage shows a leader. Earlier commits mark it alike.
    const leaderMs = await page.evaluate(
      () =>
        new Promise<number>((resolve) => {
          const check = (): void => {
            if (document.querySelector('.stage [data-node][data-status="leader"]') !== null) resolve(performance.now());
            else requestAnimationFrame(check);
          };
          check();
        }),
    );
    times.push(leaderMs);
    await context.close();
  }
  const worst = Math.max(...times);
  report(`cold load to the first leader on the screen, worst of ${LOADS}`, worst, 'ms');
  report('cold load / limit', worst / limits.leaderMs, 'ratio');
}

/** Opens a link to a run with the most nodes, and reports the longest time for which the page does not react. */
async function measureLargeLink(browser: Browser, url: string, report: Report): Promise<void> {
  const config = { ...newClusterConfig, nodes: MAX_NODES };
  const run = { format: 'whitewater-run', version: RUN_VERSION, seed: 1, config, actions: [], untilUs: 0 } as const;
  const link = await encodeLink(run);
  const longest: number[] = [];
  for (let load = 0; load < LOADS; load += 1) {
    const page = await (await browser.newContext({ viewport: { width: 1440, height: 900 } })).newPage();
    await page.addInitScript(recordLongTasks);
    await page.goto(`${url}#${link}`);
    await page.waitForFunction(
      async (leastNodes) => {
        if (!('whitewater' in globalThis)) return false;
        const { nodes, leader } = await whitewater.status();
        return nodes.length >= leastNodes && leader !== undefined;
      },
      MAX_NODES,
      { timeout: 120_000, polling: 200 },
    );
    longest.push(Math.max(0, ...(await page.evaluate(() => longTasksMs))));
    await page.context().close();
  }
  const worst = Math.max(...longest);
  report(`link to ${MAX_NODES} nodes: longest wall-clock time of a task, worst of ${LOADS}`, worst, 'ms');
  report(`link to ${MAX_NODES} nodes: longest task / limit`, worst / limits.freezeMs, 'ratio');
}

async function measurePlay(browser: Browser, url: string, report: Report): Promise<void> {
  const { page, session } = await openPage(browser, url);
  await page.evaluate(async () => {
    while ((await whitewater.status()).leader === undefined) await new Promise(requestAnimationFrame);
    void whitewater.set('x', '5');
  });
  await countFrames(page);
  const minuteMs = MINUTES < 1 ? MINUTES * 60_000 : 60_000;
  const before = await readMainThread(page, session);
  const tasksMs = await traceTasks(session, () => page.waitForTimeout(minuteMs));
  const after = await readMainThread(page, session);
  const frameMs = (after.busyMs - before.busyMs) / (after.frames - before.frames);
  report('main thread per frame, whole page, 5 nodes at default speed', frameMs, 'ms');
  report('frames per second', (after.frames - before.frames) / (minuteMs / 1_000), 'fps');
  // Thread time does not include the wait for a core on a busy machine. The wall-clock time below does.
  report(`tasks over ${limits.longTaskMs} ms`, tasksMs.filter((ms) => ms > limits.longTaskMs).length, 'tasks');
  report(
    'longest task',
    tasksMs.reduce((most, ms) => Math.max(most, ms), 0),
    'ms',
  );
  const longTasks = await page.evaluate(() => longTasksMs);
  report(`tasks over ${limits.longTaskMs} ms of wall-clock time`, longTasks.length, 'tasks');
  // The cost of the ring is the difference to a page without it.
  await page.addStyleTag({ content: '.stage { display: none !important; }' });
  const hidden = await readMainThread(page, session);
  await page.waitForTimeout(minuteMs / 4);
  const ended = await readMainThread(page, session);
  const ringMs = frameMs - (ended.busyMs - hidden.busyMs) / (ended.frames - hidden.frames);
  report('main thread per frame, ring only', ringMs, 'ms');
  report('main thread per frame, ring only / limit', ringMs / limits.frameMs, 'ratio');
  await page.reload();
  await page.waitForFunction(() => 'whitewater' in globalThis);
  await measureMemory(page, session, report);
  await page.context().close();
}

/** Measures the heap after a garbage collection each minute, at full speed with one write per minute. */
async function measureMemory(page: Page, session: CDPSession, report: Report): Promise<void> {
  await page.evaluate(() => whitewater.speed(20));
  const startedUs = (await page.evaluate(() => whitewater.status())).clock.nowUs;
  const megabytes: number[] = [];
  const steps = Math.max(2, Math.round(MINUTES));
  for (let step = 0; step < steps; step += 1) {
    await page.waitForTimeout((MINUTES * 60_000) / steps);
    await page.evaluate((value) => void whitewater.set('x', value), String(step));
    await session.send('HeapProfiler.collectGarbage');
    megabytes.push((await readMetric(session, 'JSHeapUsedSize')) / 1e6);
  }
  const ended = await page.evaluate(() => whitewater.status());
  const warm = megabytes[Math.max(0, Math.ceil((WARM_MINUTES / MINUTES) * steps) - 1)] ?? 0;
  const last = megabytes.at(-1) ?? 0;
  report('speed reached at 20 times real time', (ended.clock.nowUs - startedUs) / (MINUTES * 60e6), 'times');
  report(`heap after ${WARM_MINUTES} minutes`, warm, 'MB');
  report(`heap after ${MINUTES} minutes`, last, 'MB');
  report('heap at the end / after the warm-up', last / warm, 'ratio');
}
