import type { Browser, CDPSession, Page } from 'playwright-core';
import { openPage } from './page-probe.ts';
import type { Report } from './report.ts';

/**
 * Real time for the first election to end, and for the page to begin its rest 20 s later, in milliseconds. It is a plain wait, so that
 * a build that never rests is measured in the same way.
 */
const WARM_UP_MS = 27_000;
const SETTLE_MS = 1_000;
const MEASURED_MS = 6_000;

/** Measures the processor time of all of Chromium's processes while a cluster only sends heartbeats, and while it is paused. */
export async function measureIdle(browser: Browser, url: string, report: Report): Promise<void> {
  const { page } = await openPage(browser, url);
  const session = await browser.newBrowserCDPSession();
  const read = async () => ({
    frames: await page.evaluate(() => frameCount),
    usedMs: await readProcessorMs(session),
    wallMs: performance.now(),
  });
  const measure = async (name: string): Promise<number> => {
    const before = await read();
    await page.waitForTimeout(MEASURED_MS);
    const after = await read();
    const frames = after.frames - before.frames;
    const wallMs = after.wallMs - before.wallMs;
    // A process that has ended meanwhile must not lower the sum.
    const usedMs = [...after.usedMs].reduce((sum, [id, ms]) => sum + ms - (before.usedMs.get(id) ?? 0), 0);
    report(`${name}: share of a core`, (100 * usedMs) / wallMs, '%');
    report(`${name}: frames per second`, (1_000 * frames) / wallMs, 'fps');
    return usedMs / frames;
  };
  await countRequestedFrames(page);
  await page.locator('.stage [data-node][data-status="leader"]').waitFor();
  await page.waitForTimeout(WARM_UP_MS);
  report('quiet cluster: processor time per frame', await measure('quiet cluster'), 'ms');
  await page.evaluate(() => whitewater.pause());
  await page.waitForTimeout(SETTLE_MS);
  await measure('paused page');
  await session.detach();
  await page.context().close();
}

/** The processor time of each process so far, by its id. */
async function readProcessorMs(session: CDPSession): Promise<ReadonlyMap<number, number>> {
  const { processInfo } = await session.send('SystemInfo.getProcessInfo');
  return new Map(processInfo.map(({ id, cpuTime }) => [id, cpuTime * 1_000]));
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
