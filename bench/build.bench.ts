import type { Page } from 'playwright-core';
import { retype, verdictOf } from '../test/e2e/support/build-editor.ts';
import { withBuiltSite } from './page-site.ts';
import { median, type Report } from './report.ts';

const ROUNDS = 5;
const MAX_VERDICT_MS = 1_000;
/** A key that takes longer is felt. */
const MAX_KEY_MS = 100;
const [WRONG, RIGHT] = ['isCurrent && isUpToDate', 'isCurrent && isFree && isUpToDate'];

/** Measures the editor of Build: the time from the last key to a verdict, and the time of a key while the exam runs. */
export function run(report: Report): Promise<void> {
  return withBuiltSite(async (browser, url) => {
    const page = await (await browser.newContext({ viewport: { width: 1440, height: 900 } })).newPage();
    page.setDefaultTimeout(180_000);
    await page.goto(`${url}#/build`);
    await page.getByRole('radio', { name: 'Find the mistake' }).click();
    const failure = verdictOf(page).getByRole('button', { name: 'Watch it' });
    await failure.waitFor();
    const [firstMs, failureMs]: [number[], number[]] = [[], []];
    for (let round = 0; round < ROUNDS; round += 1) {
      firstMs.push(await timeEdit(page, WRONG, RIGHT, 'passe?s? so far'));
      await verdictOf(page).getByText('Your Raft passes').waitFor();
      failureMs.push(await timeEdit(page, RIGHT, WRONG, 'votes for itself'));
      await page.locator('.checklist[aria-busy=false]').waitFor();
    }
    await retype(page, WRONG, RIGHT);
    for (const [name, ms, limit] of [
      ['page: from the last key to the first verdict', median(firstMs), MAX_VERDICT_MS],
      ['page: from the last key to a failure, shrunk', median(failureMs), MAX_VERDICT_MS],
      ['page: the slowest of 20 keys while the exam runs', await timeKeys(page), MAX_KEY_MS],
    ] as const) {
      report(name, ms, 'ms');
      report(`${name}, of the limit of ${limit} ms`, ms / limit, 'ratio');
    }
  });
}

/** The time from an edit until the verdict matches the pattern, by the page's clock. */
async function timeEdit(page: Page, before: string, after: string, pattern: string): Promise<number> {
  await page.evaluate(`globalThis.timed = new Promise((resolve) => {
    let keyMs;
    addEventListener('beforeinput', () => (keyMs = performance.now()), true);
    const verdict = document.querySelector('.verdict');
    const look = () => /${pattern}/.test(verdict.textContent) && resolve(performance.now() - keyMs);
    new MutationObserver(look).observe(verdict, { subtree: true, childList: true, characterData: true });
  }); 0`);
  await retype(page, before, after);
  return page.evaluate<number>('timed');
}

/** Each key comes after the exam for the one before has begun. Its time ends with the next frame. */
async function timeKeys(page: Page): Promise<number> {
  await page.evaluate(`globalThis.keys = []; addEventListener('keydown', ({ timeStamp }) =>
    requestAnimationFrame(() => setTimeout(() => keys.push(performance.now() - timeStamp))), true)`);
  await page.keyboard.type(' '.repeat(20), { delay: 700 });
  return page.evaluate<number>('Math.max(...keys)');
}
