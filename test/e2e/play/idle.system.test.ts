import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { getStatus, openPlayground, playUntil, stopClock, waitForStatus } from '../support/playground.ts';

/** The number of frames in a row that a page at rest does not request. */
const RESTING_FRAMES = 30;
const MAX_FRAMES = 600;

/** Waits until the page requests no frames and animates nothing. */
async function expectRest(page: Page): Promise<void> {
  const unused = await page.evaluate(
    async ([wanted, most]) => {
      const request = requestAnimationFrame;
      let count = 0;
      window.requestAnimationFrame = (callback) => {
        count = 0;
        return request(callback);
      };
      for (let frame = 0; frame < most && count < wanted; frame += 1) {
        await new Promise(request);
        count = document.getAnimations().some(({ playState }) => playState === 'running') ? 0 : count + 1;
      }
      window.requestAnimationFrame = request;
      return count;
    },
    [RESTING_FRAMES, MAX_FRAMES] as const,
  );
  expect(unused, 'frames in a row that the page did not request').toBe(RESTING_FRAMES);
}

it('heartbeats need only a small canvas and no new diagram, and a write gets both', async () => {
  const { page } = await openPlayground();
  await stopClock(page);
  await playUntil(
    page,
    ({ nodes }) => nodes.every(({ commitIndex }) => commitIndex === 1),
    'all nodes follow a leader',
  );
  await page.locator('.diagram-lanes canvas').waitFor();
  const drawings = await page.evaluateHandle(async () => {
    const counted = { count: 0 };
    const context = document.querySelector<HTMLCanvasElement>('.diagram-lanes canvas')?.getContext('2d');
    if (!context) throw new Error('The diagram has no canvas.');
    const clear = context.clearRect.bind(context);
    context.clearRect = (...area) => {
      counted.count += 1;
      clear(...area);
    };
    await whitewater.speed(0.01);
    await whitewater.play();
    return counted;
  });
  const countDrawings = (): Promise<number> =>
    drawings.evaluate(async (counted, frames) => {
      for (let frame = 0; frame < frames; frame += 1) await new Promise(requestAnimationFrame);
      const { count } = counted;
      counted.count = 0;
      return count;
    }, RESTING_FRAMES);
  const reachesClient = async (): Promise<boolean> => {
    const canvas = await page.locator('.stage canvas').boundingBox();
    const client = await page.locator('.stage .client-hull').boundingBox();
    if (canvas === null || client === null) throw new Error('The stage is not drawn.');
    return canvas.x + canvas.width > client.x;
  };
  const patience = { timeout: 20_000 };
  await expect.poll(countDrawings, patience).toBe(0);
  await expect.poll(reachesClient, patience).toBe(false);
  await page.evaluate(() => void whitewater.set('x', '5'));
  await expect.poll(reachesClient, patience).toBe(true);
  await expect.poll(countDrawings, patience).toBeGreaterThan(1);
});

it('a paused page requests no frames, and draws each change', async () => {
  const { page, pageErrors } = await openPlayground({ colorScheme: 'light' });
  await stopClock(page);
  await playUntil(page, ({ leader }) => leader !== undefined, 'there is a leader');
  const playhead = page.getByRole('slider', { name: 'Moment shown' });
  const [stage, diagram] = ['.stage canvas', '.diagram-lanes canvas'];
  await page.locator(diagram).waitFor();
  await expectRest(page);

  const read = (selector: string): Promise<string> =>
    page.locator(selector).evaluateAll((all: HTMLCanvasElement[]) => all.map((canvas) => canvas.toDataURL()).join());
  const expectDrawn = async (what: string, selectors: string[], change: () => Promise<unknown>): Promise<void> => {
    const before = await Promise.all(selectors.map(read));
    await change();
    await expectRest(page);
    const after = await Promise.all(selectors.map(read));
    expect(
      selectors.filter((_, at) => before[at] === after[at]),
      `not drawn after ${what}`,
    ).toEqual([]);
  };
  const laterMs = Math.round((await getStatus(page)).clock.nowUs / 1_000) + 510;
  await expectDrawn('a jump', [stage, diagram], () => page.evaluate((ms) => whitewater.advanceTo(ms), laterMs));
  await expectDrawn('another theme', [stage, diagram], () => page.emulateMedia({ colorScheme: 'dark' }));
  await expectDrawn('another size', [stage, diagram], () => page.setViewportSize({ width: 1366, height: 650 }));
  await expectDrawn('a zoom', [diagram], () => playhead.press('+'));
  await expectDrawn('playing', [stage], async () => {
    await page.evaluate(() => whitewater.play());
    await waitForStatus(page, 'time passes', ({ clock }) => clock.nowUs > (laterMs + 20) * 1_000);
    await stopClock(page);
  });
  await expectDrawn('a move to the past', [stage], () => playhead.press('ArrowLeft'));
  expect(pageErrors).toEqual([]);
});
