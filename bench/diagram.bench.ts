import type { CDPSession, Page } from 'playwright-core';
import { measureShivizLog } from './diagram-shiviz.ts';
import { countFrames, openPage, readMainThread, waitForDiagram, watchDiagram } from './page-probe.ts';
import { withBuiltSite } from './page-site.ts';
import { median, type Report } from './report.ts';

const EVENTS = 200_000;
/** Writes of one client, microseconds apart. With them a cluster of 5 nodes causes about 10,000 events a virtual second. */
const WRITE_US = 5_000;
const FIRST_US = 1_500_000;
const END_US = 30_000_000;
/** The fewest frames a second, and the most frames until the diagram shows another moment. */
const limits = { fps: 50, frames: 2 };
const GESTURES = 90;
const JUMPS = 40;
const MAXIMIZE = 'Maximise the diagram';

/** Measures the page with 200,000 events, and its diagram, in headless Chromium. */
export function run(report: Report): Promise<void> {
  return withBuiltSite(async (browser, url) => {
    const { page, session } = await openPage(browser, url);
    report(`events held, of ${EVENTS}`, await fillTimeline(page), 'events');
    report('memory of the page with these events', await readMemory(session), 'MB');
    const tools = page.getByRole('button', { name: 'Time tools' });
    if ((await page.getByRole('button', { name: MAXIMIZE }).count()) === 0 && (await tools.count()) > 0) {
      await tools.click();
      await page.getByRole('dialog', { name: 'Time tools' }).waitFor();
    }
    // Earlier commits, with which `--against` compares the memory, have no diagram below the clock.
    if ((await page.getByRole('button', { name: MAXIMIZE }).count()) === 0) return;
    await watchDiagram(page);
    await countFrames(page);
    report('from maximising the diagram to its detail on the screen', await openDiagram(page), 'ms');
    report('memory with the detail of the diagram', await readMemory(session), 'MB');
    await measureGestures(page, session, report);
    const frames = await countFramesOfJumps(page);
    report('frames from a drag to another moment on the screen, median', median(frames), 'frames');
    report('the same, worst / limit', Math.max(...frames) / limits.frames, 'ratio');
    await page.context().close();
    await measureShivizLog(browser, url, report);
  });
}

/** Plays a run that fills the timeline. Returns how many events it holds. */
function fillTimeline(page: Page): Promise<number> {
  return page.evaluate(
    async ({ writeUs, firstUs, endUs }) => {
      const actions = Array.from({ length: Math.floor((endUs - firstUs) / writeUs) }, (_, position) => ({
        atUs: firstUs + position * writeUs,
        action: {
          type: 'request',
          client: 'c1',
          requestId: `r${position}`,
          operation: { type: 'set', key: `k${position % 50}`, value: `v${position}` },
        } as const,
      }));
      await whitewater.pause();
      await whitewater.load({ ...(await whitewater.run()), actions, untilUs: endUs });
      await whitewater.advanceTo(endUs / 1_000);
      return (await whitewater.events()).length;
    },
    { writeUs: WRITE_US, firstUs: FIRST_US, endUs: END_US },
  );
}

/** The objects and the typed arrays of the page after a garbage collection, megabytes. */
async function readMemory(session: CDPSession): Promise<number> {
  await session.send('HeapProfiler.collectGarbage');
  const { usedSize, backingStorageSize } = await session.send('Runtime.getHeapUsage');
  return (usedSize + backingStorageSize) / 1e6;
}

/** Opens the diagram in its full size. Resolves to the time until all events are read and drawn, milliseconds. */
async function openDiagram(page: Page): Promise<number> {
  await page.evaluate(() => performance.mark('clicked'));
  await page.getByRole('button', { name: MAXIMIZE }).click();
  await page.locator('.diagram-lanes[data-detailed]').waitFor();
  const drawnMs = await waitForDiagram(page);
  const clickedMs = await page.evaluate(() => performance.getEntriesByName('clicked')[0]?.startTime ?? NaN);
  return drawnMs - clickedMs;
}

/** Zooms in and out with the wheel, and drags. Each frame has one event of the pointer, as with a real hand. */
async function measureGestures(page: Page, session: CDPSession, report: Report): Promise<void> {
  const box = await page.locator('.diagram-lanes canvas').boundingBox();
  if (box === null) throw new Error('The diagram is not on the screen.');
  const middle = { x: box.x + box.width / 2, y: box.y + box.height / 2 };
  await page.mouse.move(middle.x, middle.y);
  const gestures = {
    zoom: (turn: number) => page.mouse.wheel(0, turn < GESTURES / 2 ? -120 : 120),
    pan: (turn: number) => page.mouse.move(middle.x + 200 * Math.sin(turn / 8), middle.y),
  };
  for (const [name, gesture] of Object.entries(gestures)) {
    if (name === 'pan') {
      await page.mouse.wheel(0, -800);
      await page.mouse.down();
    }
    const before = await readMainThread(page, session);
    const startedMs = performance.now();
    for (let turn = 0; turn < GESTURES; turn += 1) {
      await gesture(turn);
    }
    const lastedMs = performance.now() - startedMs;
    const after = await readMainThread(page, session);
    await page.mouse.up();
    const frames = after.frames - before.frames;
    const fps = frames / (lastedMs / 1_000);
    report(`${name}: frames a second`, fps, 'fps');
    report(`${name}: limit / frames a second`, limits.fps / fps, 'ratio');
    // On a busy machine the frames wait for a core. This is what they take.
    const frameMs = (after.busyMs - before.busyMs) / frames;
    report(`${name}: main thread per frame`, frameMs, 'ms');
    report(`${name}: main thread per frame / limit`, frameMs / (1_000 / limits.fps), 'ratio');
  }
}

/** Drags in the overview to moments all over the run, and counts the frames until the diagram is drawn again. */
function countFramesOfJumps(page: Page): Promise<readonly number[]> {
  return page.evaluate(async (jumps) => {
    const overview = document.querySelector('.diagram-overview');
    if (overview === null) throw new Error('The diagram is not on the screen.');
    const { left, top, width } = overview.getBoundingClientRect();
    const counts: number[] = [];
    for (let jump = 1; jump <= jumps; jump += 1) {
      // Multiples of the golden ratio spread over the whole run without repetition.
      const clientX = left + ((jump * 0.618_034) % 1) * width;
      const options = { clientX, clientY: top + 5, buttons: 1, pointerId: 1, bubbles: true };
      overview.dispatchEvent(new PointerEvent('pointermove', options));
      globalThis.drawings = 0;
      let frames = 0;
      while (drawings === 0 && frames < 60) {
        await new Promise(requestAnimationFrame);
        frames += 1;
      }
      counts.push(frames);
    }
    return counts;
  }, JUMPS);
}
