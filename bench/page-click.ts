import type { Browser } from 'playwright-core';
import { openPage } from './page-probe.ts';
import { median, type Report, reportRange } from './report.ts';

declare global {
  var slowestEventMs: number;
}

const LOADS = 5;
const SLOWDOWN = 4;
const LIMIT_MS = 200;
/** Real time for the parts that load after the first election. */
const START_MS = 3_000;
/** A person looks at the toolbar before the next click, and the browser reports the events meanwhile. */
const REST_MS = 1_000;
/** No toolbar covers the next of these nodes. */
const NODES = ['n2', 'n4', 'n1'];

/** Measures the first and later clicks on a node of a new page, at a quarter of the processor's speed. */
export async function measureClicks(browser: Browser, url: string, report: Report): Promise<void> {
  const loads: (readonly number[])[] = [];
  for (let load = 0; load < LOADS; load += 1) loads.push(await timeClicks(browser, url));
  const clicks = {
    'first click': loads.flatMap((times) => times.slice(0, 1)),
    'later clicks': loads.flatMap((times) => times.slice(1)),
  };
  for (const [name, times] of Object.entries(clicks)) {
    reportRange(report, `${name} on a node at a quarter of the processor's speed`, times, 'ms');
    report(`${name} on a node / limit`, median(times) / LIMIT_MS, 'ratio');
  }
}

/** The pointer arrives, presses and releases at once, so each click also pays for the hover before it. */
async function timeClicks(browser: Browser, url: string): Promise<readonly number[]> {
  const { page, session } = await openPage(browser, url);
  await page.locator('.stage [data-node][data-status="leader"]').waitFor();
  await page.waitForTimeout(START_MS);
  await page.evaluate(watchEvents);
  await session.send('Emulation.setCPUThrottlingRate', { rate: SLOWDOWN });
  const times: number[] = [];
  for (const node of NODES) {
    const box = await page.locator(`.stage [data-node="${node}"] .node-hull`).boundingBox();
    if (box === null) throw new Error(`The page does not show ${node}.`);
    await page.evaluate(() => void (globalThis.slowestEventMs = 0));
    await page.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
    await page.waitForTimeout(REST_MS);
    await page.locator(`.node-toolbar[aria-label$="${node}"]`).waitFor();
    times.push(await page.evaluate(() => slowestEventMs));
  }
  await page.context().close();
  return times;
}

/** Runs in the page. Event Timing gives the time from an input until the next frame is on the screen. */
function watchEvents(): void {
  const options = { type: 'event', durationThreshold: 16 };
  new PerformanceObserver((list) => {
    for (const { name, duration } of list.getEntries()) {
      if (/^(pointerdown|pointerup|click)$/.test(name)) globalThis.slowestEventMs = Math.max(slowestEventMs, duration);
    }
  }).observe(options);
}
