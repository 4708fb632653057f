import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser, CDPSession, Locator, Page } from 'playwright-core';
import type { ClusterControl } from '../src/play/control/cluster-control.ts';

declare global {
  // The scripting API of the page. Functions passed to `evaluate` run there.
  var whitewater: ClusterControl;
  var longTasksMs: number[];
  var frameCount: number;
}

/** The work of a page's main thread since it was opened. */
export interface MainThreadUsage {
  readonly busyMs: number;
  /** The part of `busyMs` in scripts. */
  readonly scriptMs: number;
  readonly frames: number;
}

/** Opens the built site in a new context, with a DevTools session for metrics. */
export async function openPage(browser: Browser, url: string): Promise<{ page: Page; session: CDPSession }> {
  const page = await (await browser.newContext({ viewport: { width: 1440, height: 900 } })).newPage();
  const session = await page.context().newCDPSession(page);
  // Thread time, so that other processes on the machine do not count.
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  await page.goto(url);
  await page.waitForFunction(() => 'whitewater' in globalThis);
  return { page, session };
}

/** Resolves when the page has its run again. */
export async function reloadPaused(page: Page): Promise<void> {
  await page.reload();
  await page.waitForFunction(() => 'whitewater' in globalThis);
  await page.evaluate(() => whitewater.pause());
}

/** Records the wall-clock time of the tasks over 50 ms from now on. Runs in the page. */
export function recordLongTasks(): void {
  globalThis.longTasksMs = [];
  new PerformanceObserver((list) => {
    for (const entry of list.getEntries()) longTasksMs.push(entry.duration);
  }).observe({ type: 'longtask' });
}

/** Makes the page count its frames and record its long tasks from now on. */
export async function countFrames(page: Page): Promise<void> {
  await page.evaluate(recordLongTasks);
  await page.evaluate(() => {
    globalThis.frameCount = 0;
    const count = (): void => {
      frameCount += 1;
      requestAnimationFrame(count);
    };
    requestAnimationFrame(count);
  });
}

export async function readMainThread(page: Page, session: CDPSession): Promise<MainThreadUsage> {
  const frames = await page.evaluate(() => frameCount);
  const busyMs = (await readMetric(session, 'TaskDuration')) * 1_000;
  return { busyMs, scriptMs: (await readMetric(session, 'ScriptDuration')) * 1_000, frames };
}

export async function readMetric(session: CDPSession, name: string): Promise<number> {
  const { metrics } = await session.send('Performance.getMetrics');
  return metrics.find((each) => each.name === name)?.value ?? 0;
}

export async function waitUntilDrawn(page: Page): Promise<void> {
  await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve))));
}

/** Playwright's `waitFor` soon looks only every 500 ms, which would count as the page's time. */
export async function waitUntilPresent(locator: Locator): Promise<void> {
  const deadline = AbortSignal.timeout(300_000);
  while ((await locator.count()) === 0) await sleep(25, undefined, { signal: deadline });
}
