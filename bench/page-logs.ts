import type { Browser, CDPSession, Page } from 'playwright-core';
import { countFrames, openPage, readMainThread } from './page-probe.ts';
import type { Report } from './report.ts';

/** Requests come in bursts that a leader can just handle. A few of them end as unknown. */
const ENTRIES = 10_080;
const BURST = 60;
const BURST_US = 70_000;
const FIRST_US = 1_500_000;
const END_US = FIRST_US + Math.ceil(ENTRIES / BURST) * BURST_US + 1_500_000;
/** The maximum main thread time per frame while the logs scroll, milliseconds. */
const FRAME_MS = 8;
/** The number of wheel events, their pixels, and the number of jumps to other positions. */
const TURNS = 120;
const TURN_PX = 180;
const JUMPS = 60;

/** Measures the main thread while the logs of a long run rest and scroll, with a paused and with a playing cluster. */
export async function measureLogScrolling(browser: Browser, url: string, report: Report): Promise<void> {
  const { page, session } = await openPage(browser, url);
  const entries = await fillLogs(page);
  report('entries in the longest log', entries, 'entries');
  await countFrames(page);
  const box = await page.locator('.log-grid').boundingBox();
  if (box === null) throw new Error('The logs are not on the screen.');
  await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2);
  for (const state of ['paused', 'playing'] as const) {
    await page.evaluate((isPlaying) => (isPlaying ? whitewater.play() : whitewater.pause()), state === 'playing');
    for (const [method, scroll] of [
      ['at rest', rest],
      ['the wheel', scrollWithWheel],
      ['jumps', scrollInJumps],
    ] as const) {
      await measureFrames(`10,000 entries, ${method}, ${state}`, page, session, scroll, report);
    }
  }
  await page.context().close();
}

async function measureFrames(
  name: string,
  page: Page,
  session: CDPSession,
  scroll: (page: Page) => Promise<void>,
  report: Report,
): Promise<void> {
  await page.evaluate(() => {
    longTasksMs.length = 0;
  });
  const before = await readMainThread(page, session);
  await scroll(page);
  const after = await readMainThread(page, session);
  const frames = after.frames - before.frames;
  const frameMs = (after.busyMs - before.busyMs) / frames;
  report(`${name}: main thread per frame`, frameMs, 'ms');
  report(`${name}: scripts per frame`, (after.scriptMs - before.scriptMs) / frames, 'ms');
  report(`${name}: main thread / limit`, frameMs / FRAME_MS, 'ratio');
  report(`${name}: tasks over 50 ms`, (await page.evaluate(() => longTasksMs)).length, 'tasks');
}

/** Loads a run with ten thousand writes and plays it to its end. Returns the last index of the longest log. */
export async function fillLogs(page: Page): Promise<number> {
  return page.evaluate(
    async ({ entries, burst, burstUs, firstUs, endUs }) => {
      const actions = Array.from({ length: entries }, (_, position) => ({
        atUs: firstUs + Math.floor(position / burst) * burstUs,
        action: {
          type: 'request',
          client: 'c1',
          requestId: `r${position}`,
          operation: { type: 'set', key: `k${position % 50}`, value: `v${position}` },
        } as const,
      }));
      await whitewater.load({ ...(await whitewater.run()), actions, untilUs: endUs });
      await whitewater.advanceTo(endUs / 1_000);
      const { nodes } = await whitewater.status();
      return Math.max(...nodes.map(({ lastLogIndex }) => lastLogIndex));
    },
    { entries: ENTRIES, burst: BURST, burstUs: BURST_US, firstUs: FIRST_US, endUs: END_US },
  );
}

async function scrollWithWheel(page: Page): Promise<void> {
  for (let turn = 0; turn < TURNS; turn += 1) {
    await page.mouse.wheel(turn < TURNS / 2 ? -TURN_PX : TURN_PX, 0);
    await page.evaluate(() => new Promise(requestAnimationFrame));
  }
}

/** Each key opens another stretch of the logs. */
async function scrollInJumps(page: Page): Promise<void> {
  await page.locator('.log-grid').focus();
  for (let round = 0; round < JUMPS / 4; round += 1) {
    for (const key of ['Home', 'PageDown', 'End', 'PageUp']) {
      await page.keyboard.press(key);
      await page.evaluate(() => new Promise(requestAnimationFrame));
    }
  }
  await page.keyboard.press('End');
  await page.keyboard.press('Escape');
}

async function rest(page: Page): Promise<void> {
  for (let frame = 0; frame < TURNS; frame += 1) await page.evaluate(() => new Promise(requestAnimationFrame));
}
