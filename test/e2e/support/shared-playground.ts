import { beforeAll } from 'vitest';
import type { OpenedPage, OpenPageOptions } from './browser.ts';
import { openPausedPlayground } from './playground.ts';
import { settle } from './screen-checks.ts';

type Viewport = NonNullable<OpenPageOptions['viewport']>;

/**
 * Opens one paused playground for the tests of a file or suite, because a new page takes five times the processor time of a new cluster.
 * Returns a function that gives a test this page with the cluster of a first visit. The rest of the screen, such as the chosen tab,
 * stays as the last test left it.
 */
export function sharePlayground(usual: Viewport): (viewport?: Viewport) => Promise<OpenedPage> {
  let opened: OpenedPage;
  let isUsed = false;
  beforeAll(async () => {
    opened = await openPausedPlayground({ viewport: usual });
  });
  return async (viewport = usual) => {
    const { page } = opened;
    if (isUsed) {
      await page.mouse.move(0, 0);
      await page.keyboard.press('Escape');
      await page.evaluate(async () => {
        await whitewater.pause();
        await whitewater.reset({ nodes: 5, seed: 77 });
        await whitewater.pause();
      });
    }
    isUsed = true;
    await page.setViewportSize(viewport);
    // Until the next frame, the screen shows the cluster of the last test.
    await settle(page);
    return opened;
  };
}
