import type { Browser } from 'playwright-core';
import { countFrames, openPage, readMainThread } from './page-probe.ts';
import type { Report } from './report.ts';

/** Real seconds before and during each measurement. */
const WARM_SECONDS = 3;
const SECONDS = Number(process.env['PAGE_BUSY_SECONDS'] ?? 10);

interface BusyCase {
  readonly nodes: number;
  /** Writes a virtual second. */
  readonly writes: number;
  /** Times real time. */
  readonly speed: number;
}

const cases: readonly BusyCase[] = [
  { nodes: 9, writes: 200, speed: 1 },
  { nodes: 25, writes: 0, speed: 1 / 8 },
];

/** Measures the page while many nodes, or busy ones, are on the screen. */
export async function measureBusyClusters(browser: Browser, url: string, report: Report): Promise<void> {
  for (const each of cases) await measureBusyCluster(browser, url, each, report);
}

async function measureBusyCluster(
  browser: Browser,
  url: string,
  { nodes, writes, speed }: BusyCase,
  report: Report,
): Promise<void> {
  const { page, session } = await openPage(browser, url);
  await page.evaluate(
    async ({ nodes, speed }) => {
      await whitewater.reset({ nodes, seed: 7 });
      await whitewater.speed(speed);
      await whitewater.play();
      while ((await whitewater.status()).leader === undefined) await new Promise(requestAnimationFrame);
    },
    { nodes, speed },
  );
  await page.evaluate((writesPerSecond) => {
    // The rate holds in virtual time, so that a slow page does not get more writes.
    // The script sends them itself, so that `--against` also measures commits without a steady load.
    let firstUs: number | undefined;
    let sent = 0;
    whitewater.subscribe((update) => {
      if (!('clock' in update)) return;
      const { nowUs } = update.clock;
      firstUs ??= nowUs;
      const due = ((nowUs - firstUs) / 1e6) * writesPerSecond;
      for (; sent < due; sent += 1) whitewater.set(`k${sent % 50}`, `v${sent}`).catch(() => undefined);
    });
  }, writes);
  await countFrames(page);
  await page.waitForTimeout(WARM_SECONDS * 1_000);
  const readVirtualUs = async (): Promise<number> => (await page.evaluate(() => whitewater.status())).clock.nowUs;
  const [fromUs, before] = [await readVirtualUs(), await readMainThread(page, session)];
  await page.waitForTimeout(SECONDS * 1_000);
  const [toUs, after] = [await readVirtualUs(), await readMainThread(page, session)];
  const frames = after.frames - before.frames;
  const busyMs = after.busyMs - before.busyMs;
  const name = `${nodes} nodes${writes > 0 ? `, ${writes} writes a second` : ''}`;
  report(`${name}: main thread per frame`, busyMs / frames, 'ms');
  report(`${name}: main thread per virtual second`, busyMs / ((toUs - fromUs) / 1e6), 'ms');
  report(`${name}: frames per second`, frames / SECONDS, 'fps');
  await page.context().close();
}
