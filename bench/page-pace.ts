import type { Browser, Page } from 'playwright-core';
import { openPage } from './page-probe.ts';
import type { Report } from './report.ts';

/** The real times that a reader needs and accepts, in milliseconds. */
const limits = { shortestWriteMs: 3_000, longestWriteMs: 5_000, failoverMs: 8_000 };

/** Measures the real time of writes and of a failover at the default speed. They are typed, because Auto does not wait for scripts. */
export async function measurePace(browser: Browser, url: string, report: Report): Promise<void> {
  const { page } = await openPage(browser, url);
  const leader = await page.evaluate(async () => {
    while ((await whitewater.status()).leaderChanges[0]?.committedUs === undefined) {
      await new Promise(requestAnimationFrame);
    }
    return (await whitewater.status()).leader;
  });
  const firstMs = await timeLine(page, 'x=5', 'request-ended');
  const secondMs = await timeLine(page, 'x=6', 'request-ended');
  const failoverMs = await timeLine(page, `kill ${leader}`, 'became-leader');
  report('first write at Auto, with its redirect', firstMs, 'ms');
  report('second write at Auto', secondMs, 'ms');
  report('longer write / limit', Math.max(firstMs, secondMs) / limits.longestWriteMs, 'ratio');
  report('lower limit / shorter write', limits.shortestWriteMs / Math.min(firstMs, secondMs), 'ratio');
  report('failover at Auto, until the new leader commits', failoverMs, 'ms');
  report('failover / limit', failoverMs / limits.failoverMs, 'ratio');
  await page.context().close();
}

/** Resolves to the milliseconds from Enter until that event has happened and the latest leader has committed an entry. */
async function timeLine(page: Page, line: string, last: 'request-ended' | 'became-leader'): Promise<number> {
  const box = page.getByRole('combobox', { name: /^Command line/ });
  await box.fill(line);
  // In an object, so that the handle does not wait for the promise.
  const timing = await page.evaluateHandle((last) => {
    const measure = async (): Promise<number> => {
      await new Promise((resolve) => addEventListener('keydown', resolve, { once: true, capture: true }));
      const startMs = performance.now();
      await new Promise<void>((resolve) => {
        whitewater.subscribe((update) => {
          if (update.type === 'events' && update.events.some(({ event }) => event.type === last)) resolve();
        });
      });
      while ((await whitewater.status()).leaderChanges.at(-1)?.committedUs === undefined) {
        await new Promise(requestAnimationFrame);
      }
      return performance.now() - startMs;
    };
    return { ms: measure() };
  }, last);
  await box.press('Enter');
  return timing.evaluate(({ ms }) => ms);
}
