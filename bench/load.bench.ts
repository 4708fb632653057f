import type { Browser, CDPSession, Page } from 'playwright-core';
import { fillLogs } from './page-logs.ts';
import { countFrames, openPage, readMetric, traceTasks } from './page-probe.ts';
import { withBuiltSite } from './page-site.ts';
import type { Report } from './report.ts';

const HOUR_MS = 3_600_000;
/** How long nine nodes play at full speed, in real milliseconds. */
const NINE_MS = 10_000;
/** The number of clicks on a full timeline. */
const CLICKS = 60;
/** Processor seconds without fast-forward, when the workers played the run (commit 996da6b), on two cores. */
const withoutFastForward = { entriesCpuS: 20, hourCpuS: 50 };
/** The maximum length of a task of the main thread, in milliseconds of thread time. */
const LONGEST_TASK_MS = 50;

/** Measures long waits: to open a long run, to jump ahead an hour, to reload a page and to use a full timeline. */
export function run(report: Report): Promise<void> {
  return withBuiltSite(async (browser, url) => {
    await measureFastForward(browser, url, report);
    await measureReload(browser, url, report);
    await measureNineNodes(browser, url, report);
  });
}

async function measureFastForward(browser: Browser, url: string, report: Report): Promise<void> {
  const { page, session } = await openPage(browser, url);
  await page.evaluate(() => whitewater.pause());
  const entries = await measureWait(
    'run with 10,000 entries, opened and played to its end',
    { browser, session, report },
    async () => {
      const longest = await fillLogs(page);
      if (longest < 10_000) throw new Error(`The longest log has ${longest} entries.`);
    },
  );
  report(
    'run with 10,000 entries: processor time / without fast-forward',
    entries / withoutFastForward.entriesCpuS,
    'ratio',
  );
  await measureFullTimeline(page, session, report);
  await page.context().close();

  const idle = await openPage(browser, url);
  await idle.page.evaluate(() => whitewater.pause());
  const hour = await measureWait('jump of an idle hour', { browser, session: idle.session, report }, () =>
    idle.page.evaluate((untilMs) => whitewater.advanceTo(untilMs), HOUR_MS),
  );
  report('jump of an idle hour: processor time / without fast-forward', hour / withoutFastForward.hourCpuS, 'ratio');
  await idle.page.context().close();
}

/** A click this far above the diagram's lower border is on its axis, and moves the playhead. */
const AXIS_PX = 14;

/** Measures the memory of a full timeline, and how long it takes to show any of its moments. */
async function measureFullTimeline(page: Page, session: CDPSession, report: Report): Promise<void> {
  await session.send('HeapProfiler.collectGarbage');
  report('heap with a full timeline', (await readMetric(session, 'JSHeapUsedSize')) / 1e6, 'MB');
  const box = await page.locator('.diagram-lanes').boundingBox();
  if (box === null) throw new Error('The timeline is not on the screen.');
  await countFrames(page);
  const busyS = await readMetric(session, 'TaskDuration');
  for (let click = 1; click <= CLICKS; click += 1) {
    // Multiples of the golden ratio spread over the whole timeline without repetition.
    await page.mouse.click(box.x + ((click * 0.618_034) % 1) * box.width, box.y + box.height - AXIS_PX);
    await page.evaluate(() => new Promise(requestAnimationFrame));
  }
  report(
    'main thread per shown moment of a full timeline',
    (((await readMetric(session, 'TaskDuration')) - busyS) * 1_000) / CLICKS,
    'ms',
  );
  report('tasks over 50 ms meanwhile', (await page.evaluate(() => longTasksMs)).length, 'tasks');
}

/** Measures the reload of a page whose saved clock is an idle hour ahead. */
async function measureReload(browser: Browser, url: string, report: Report): Promise<void> {
  const { page, session } = await openPage(browser, url);
  await page.evaluate(() => whitewater.pause());
  await page.evaluate(() => whitewater.advanceTo(3_000));
  // The page saves its clock when it closes. The next page changes that to an hour.
  await page.addInitScript(
    (hourUs) => {
      for (const key of Object.keys(localStorage)) if (key.endsWith('/nowUs')) localStorage.setItem(key, hourUs);
    },
    String(HOUR_MS * 1_000),
  );
  await page.reload();
  await page.waitForFunction(() => 'whitewater' in globalThis);
  await measureWait('reload after an idle hour', { browser, session, report }, async () => {
    const { clock } = await page.evaluate(() => whitewater.status());
    if (clock.nowUs < HOUR_MS * 1_000) throw new Error(`The clock is at ${clock.nowUs} us.`);
  });
  await page.context().close();
}

async function measureNineNodes(browser: Browser, url: string, report: Report): Promise<void> {
  const { page } = await openPage(browser, url);
  await page.evaluate(async () => {
    await whitewater.reset({ nodes: 9, seed: 1 });
    await whitewater.speed(20);
    await whitewater.play();
  });
  const clock = async (): Promise<number> => (await page.evaluate(() => whitewater.status())).clock.nowUs;
  const [fromUs, fromMs] = [await clock(), performance.now()];
  await page.waitForTimeout(NINE_MS);
  const speed = ((await clock()) - fromUs) / 1_000 / (performance.now() - fromMs);
  report('nine nodes, speed reached at 20 times real time', speed, 'times');
  await page.context().close();
}

interface WaitOptions {
  readonly browser: Browser;
  readonly session: CDPSession;
  readonly report: Report;
}

/** Reports the duration of the work, its processor time and the tasks of the main thread. Returns the processor time, seconds. */
async function measureWait(
  name: string,
  { browser, session, report }: WaitOptions,
  work: () => Promise<void>,
): Promise<number> {
  const browserSession = await browser.newBrowserCDPSession();
  const [fromS, busyS, fromMs] = [
    await readProcessorTime(browserSession),
    await readMetric(session, 'TaskDuration'),
    performance.now(),
  ];
  let durationMs = 0;
  const tasksMs = await traceTasks(session, async () => {
    await work();
    durationMs = performance.now() - fromMs;
  });
  const busy = (await readMetric(session, 'TaskDuration')) - busyS;
  const processorTimeS = (await readProcessorTime(browserSession)) - fromS;
  report(name, durationMs / 1_000, 's');
  report(`${name}: all processes`, processorTimeS, 's of processor time');
  report(`${name}: main thread`, busy, 's');
  const longestMs = tasksMs.reduce((most, ms) => Math.max(most, ms), 0);
  report(`${name}: longest task / limit`, longestMs / LONGEST_TASK_MS, 'ratio');
  await browserSession.detach();
  return processorTimeS;
}

/** Returns the processor time of all processes of the browser so far, seconds. */
async function readProcessorTime(session: CDPSession): Promise<number> {
  const { processInfo } = await session.send('SystemInfo.getProcessInfo');
  return processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
}
