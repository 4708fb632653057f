import type { Browser } from 'playwright-core';
import { countFrames, openPage, readMainThread } from './page-probe.ts';
import type { Report } from './report.ts';

const EPISODES = 500;
/** Each action is an episode of its own at this distance, in virtual microseconds. */
const APART_US = 100_000;
/** Real seconds before and during each measurement. */
const WARM_SECONDS = 3;
const SECONDS = 10;

/** Measures a frame after many episodes: while the cluster rests, and while writes add more. */
export async function measureManyEpisodes(browser: Browser, url: string, report: Report): Promise<void> {
  const { page, session } = await openPage(browser, url);
  await page.evaluate(
    async ({ count, apartUs }) => {
      const actions = Array.from({ length: count }, (_, place) => ({
        atUs: (10 + place) * apartUs,
        action: { type: place % 2 === 0 ? 'pause' : 'resume', node: 'n1' } as const,
      }));
      const untilUs = (20 + count) * apartUs;
      await whitewater.load({ ...(await whitewater.run()), actions, untilUs });
      await whitewater.advanceTo(untilUs / 1_000);
      await whitewater.speed(1 / 8);
      await whitewater.play();
    },
    { count: EPISODES, apartUs: APART_US },
  );
  await countFrames(page);
  const measure = async (name: string): Promise<void> => {
    await page.waitForTimeout(WARM_SECONDS * 1_000);
    const before = await readMainThread(page, session);
    await page.waitForTimeout(SECONDS * 1_000);
    const after = await readMainThread(page, session);
    const frameMs = (after.busyMs - before.busyMs) / (after.frames - before.frames);
    report(`${EPISODES} episodes, ${name}: main thread per frame`, frameMs, 'ms');
  };
  await measure('at rest');
  await page.evaluate(() => {
    setInterval(() => void whitewater.set('x', '1').catch(() => undefined), 2_000);
  });
  await measure('with writes');
  await page.context().close();
}
