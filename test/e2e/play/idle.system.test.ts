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
