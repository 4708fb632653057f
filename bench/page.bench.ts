import { readdirSync, readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { Browser } from 'playwright-core';
import { measureBranch } from './page-branch.ts';
import { measureBusyClusters } from './page-busy.ts';
import { measureByHand } from './page-by-hand.ts';
import { measureClicks } from './page-click.ts';
import { measureDecision } from './page-decision.ts';
import { measureGestures } from './page-gestures.ts';
import { measureAwake, measureIdle } from './page-idle.ts';
import { measurePace } from './page-pace.ts';
import { measurePractice } from './page-practice.ts';
import { measureReload } from './page-reload.ts';
import { encodeLink } from '../src/play/control/run/run-link.ts';
import { newClusterConfig, RUN_VERSION } from '../src/core/run/run.ts';
import { MAX_NODES } from '../src/core/run/run-schema.ts';
import { recordLongTasks } from './page-probe.ts';
import { withBuiltSite } from './page-site.ts';
import { readChosenCases } from './chosen-cases.ts';
import type { Report } from './report.ts';
import { measureUndo } from './page-undo.ts';

const LOADS = 5;
/** The limits for the page. The reported ratios are the measured values divided by these. `scriptKb` does not include fonts. */
const limits = { leaderMs: 3_000, scriptKb: 178.5, freezeMs: 100 };

/** Measures the built page in headless Chromium. PAGE_CASES chooses cases, such as `load,busy`. */
export function run(report: Report): Promise<void> {
  const measurements = {
    load: measureLoad,
    pace: measurePace,
    awake: measureAwake,
    idle: measureIdle,
    link: measureLargeLink,
    busy: measureBusyClusters,
    decision: measureDecision,
    branch: measureBranch,
    undo: measureUndo,
    reload: measureReload,
    hand: measureByHand,
    practice: measurePractice,
    gestures: measureGestures,
    click: measureClicks,
  };
  const wanted = readChosenCases('PAGE_CASES', Object.keys(measurements));
  return withBuiltSite(async (browser, url) => {
    reportSize(report);
    for (const [name, measure] of Object.entries(measurements)) {
      if (wanted.includes(name)) await measure(browser, url, report);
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
  const link = encodeLink(run);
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
