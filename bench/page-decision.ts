import type { Browser } from 'playwright-core';
import { openPage } from './page-probe.ts';
import type { Report } from './report.ts';

const EVENTS = 100_000;
const LIMIT_MS = 100;
const STEPS = 3;

/** Measures the tab Node in its worst case: the last decision lies before a whole run of idle heartbeats. */
export async function measureDecision(browser: Browser, url: string, report: Report): Promise<void> {
  const { page, session } = await openPage(browser, url);
  // The script of the tab loads first, so that the network does not count.
  await page.getByRole('tab', { name: 'Node' }).click();
  await page.locator('.decision-card').waitFor();
  await page.getByRole('tab', { name: 'Timeline' }).click();
  const events = await page.evaluate(async () => {
    await whitewater.pause();
    await whitewater.reset({ seed: 77 });
    await whitewater.advanceTo(205_000);
    return (await whitewater.events()).length;
  });
  if (events < EVENTS) throw new Error(`The run has only ${events} events.`);
  // Older events are then only there in their packed form.
  await session.send('HeapProfiler.collectGarbage');
  await page.waitForTimeout(3_000);
  const openMs = await page.getByRole('tab', { name: 'Node' }).evaluate(timeClick);
  const earlier = page.getByRole('button', { name: 'Earlier decision' });
  const stepsMs: number[] = [];
  for (let step = 0; step < STEPS; step += 1) stepsMs.push(await earlier.evaluate(timeClick));
  report(`a decision in a run of ${events} events: opening the tab`, openMs, 'ms');
  report(`an earlier decision, worst of ${STEPS}`, Math.max(...stepsMs), 'ms');
  report('a decision / limit', Math.max(openMs, ...stepsMs) / LIMIT_MS, 'ratio');
  await page.context().close();
}

/** The wall-clock time from a click to the frame that has another decision. Runs in the page. */
async function timeClick(button: Element): Promise<number> {
  const before = document.querySelector('.decision-card')?.textContent;
  const startMs = performance.now();
  for (const type of ['mousedown', 'click']) button.dispatchEvent(new MouseEvent(type, { bubbles: true }));
  do {
    await new Promise(requestAnimationFrame);
    if (performance.now() - startMs > 10_000) throw new Error('No other decision appears.');
  } while (document.querySelector('.decision-card')?.textContent === before);
  return performance.now() - startMs;
}
