import type { Browser, Page } from 'playwright-core';
import { openPage } from './page-probe.ts';
import type { Report } from './report.ts';

/**
 * Real time for the first election to end, and for the page to begin its rest 20 s later, in milliseconds. It is a plain wait, so that
 * a build that never rests is measured in the same way.
 */
const WARM_UP_MS = 27_000;
/** The same for the first election alone, and for the parts that load after it. */
const START_MS = 5_000;
const SETTLE_MS = 1_000;
const MEASURED_MS = 6_000;

/** Measures the processor time while five nodes only send heartbeats, and the page still draws every frame. */
export async function measureAwake(browser: Browser, url: string, report: Report): Promise<void> {
  const page = await openQuietPage(browser, url, START_MS);
  // Input puts off the rest.
  await page.keyboard.press('Shift');
  await measureUse(browser, page, 'quiet cluster before the rest', report);
  await page.context().close();
}

/** Measures the processor time while the page of such a cluster rests, and while it is paused. */
export async function measureIdle(browser: Browser, url: string, report: Report): Promise<void> {
  const page = await openQuietPage(browser, url, WARM_UP_MS);
  await measureUse(browser, page, 'quiet cluster', report);
  await page.evaluate(() => whitewater.pause());
  await page.waitForTimeout(SETTLE_MS);
  await measureUse(browser, page, 'paused page', report);
  await page.context().close();
}

async function openQuietPage(browser: Browser, url: string, waitMs: number): Promise<Page> {
  const { page } = await openPage(browser, url);
  await countRequestedFrames(page);
  await page.locator('.stage [data-node][data-status="leader"]').waitFor();
  await page.waitForTimeout(waitMs);
  return page;
}

/** The renderer is the process with the page's main thread, its workers and its compositor. */
async function measureUse(browser: Browser, page: Page, name: string, report: Report): Promise<void> {
  const session = await browser.newBrowserCDPSession();
  const read = async () => ({
    frames: await page.evaluate(() => frameCount),
    processes: (await session.send('SystemInfo.getProcessInfo')).processInfo,
    wallMs: performance.now(),
  });
  const before = await read();
  await page.waitForTimeout(MEASURED_MS);
  const after = await read();
  await session.detach();
  const frames = after.frames - before.frames;
  const wallMs = after.wallMs - before.wallMs;
  // A process that has ended meanwhile must not lower the sum.
  const sumUsedMs = (processes: typeof after.processes): number =>
    1_000 *
    processes.reduce(
      (sum, { id, cpuTime }) => sum + cpuTime - (before.processes.find((one) => one.id === id)?.cpuTime ?? 0),
      0,
    );
  const usedMs = sumUsedMs(after.processes);
  const rendererMs = sumUsedMs(after.processes.filter(({ type }) => type === 'renderer'));
  report(`${name}: share of a core`, (100 * usedMs) / wallMs, '%');
  report(`${name}: the renderer's share of a core`, (100 * rendererMs) / wallMs, '%');
  report(`${name}: frames per second`, (1_000 * frames) / wallMs, 'fps');
  if (frames > 0) report(`${name}: the renderer's time per frame`, rendererMs / frames, 'ms');
}

/** Counts the frames that the page requests. It requests none itself, because that would keep the page awake. */
function countRequestedFrames(page: Page): Promise<void> {
  return page.evaluate(() => {
    const request = requestAnimationFrame;
    let lastMs: number | undefined;
    globalThis.frameCount = 0;
    window.requestAnimationFrame = (callback) =>
      request((frameMs) => {
        if (frameMs !== lastMs) frameCount += 1;
        lastMs = frameMs;
        callback(frameMs);
      });
  });
}
