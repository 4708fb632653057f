import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { getStatus, openPlayground, waitForScripting, waitForStatus } from '../support/playground.ts';

/** After `stopFrames()` the page draws nothing more, as in a hidden tab. That includes a frame that it has requested before. */
const stoppableFrames = `(() => {
  const request = requestAnimationFrame;
  let isStopped = false;
  globalThis.stopFrames = () => void (isStopped = true);
  globalThis.requestAnimationFrame = (draw) => request((ms) => isStopped || draw(ms));
})()`;

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });

async function openRunning(): Promise<Page> {
  const { page } = await openPlayground({ reducedMotion: 'reduce', initScript: stoppableFrames });
  await waitForStatus(page, 'a node leads', ({ leader }) => leader !== undefined);
  return page;
}

/** Resolves to the clock of the new page. */
async function reload(page: Page) {
  await page.reload();
  await waitForScripting(page);
  return (await getStatus(page)).clock;
}

describe('A reload before the next frame', () => {
  it.each([
    ['Back to live', 'Step back one event', true],
    ['Play', 'Pause', true],
    ['Pause', undefined, false],
  ])('keeps the effect of %s', async (last, before, playing) => {
    const page = await openRunning();
    if (before !== undefined) {
      await button(page, before).click();
      await waitForStatus(page, 'the clock pauses', ({ clock }) => !clock.playing);
    }
    await button(page, last).waitFor();
    await page.evaluate(() => new Promise((resolve) => void requestAnimationFrame(resolve)));
    await page.evaluate('stopFrames()');
    await button(page, last).click();
    await waitForStatus(page, 'the clock follows', ({ clock }) => clock.playing === playing);
    expect(await reload(page)).toMatchObject({ playing });
  });

  it('keeps the speed', async () => {
    const page = await openRunning();
    await page.evaluate('stopFrames()');
    await page.evaluate(() => whitewater.speed(3));
    expect(await reload(page)).toMatchObject({ speed: 3, playing: true });
  });
});
