import type { Browser, Page } from 'playwright-core';
import { openPage } from './page-probe.ts';
import { median, type Report } from './report.ts';

const TRIES = 5;
const LIMIT_MS = 100;
const QUICK_STEPS = 5;

/** Delivers messages by hand and takes that back, at the start and after 300 moves. */
export async function measureByHand(browser: Browser, url: string, report: Report): Promise<void> {
  const { page } = await openPage(browser, url);
  await page.evaluate(async () => {
    await whitewater.advanceTo(1_000);
    await whitewater.byHand();
  });
  for (const moves of [10, 300]) {
    const name = `by hand, after ${moves} moves`;
    await page.evaluate(makeMoves, moves);
    for (const [what, button] of [
      ['a move', /^Step: deliver/],
      ['Undo', /^Undo deliver/],
    ] as const) {
      const times: number[] = [];
      for (let turn = 0; turn < TRIES; turn += 1) times.push((await measureClick(page, button)).pictureMs);
      report(`${name}: ${what} until the picture, median of ${TRIES}`, median(times), 'ms');
      report(`${name}: ${what}, worst / limit`, Math.max(...times) / LIMIT_MS, 'ratio');
    }
    report(`${name}: quick keys lost during an Undo`, await countLostKeys(page), 'keys');
    // A reload also ends the stand-in, so that the next moves run on the workers.
    await page.reload();
    await page.waitForFunction(() => 'whitewater' in globalThis);
    report(`${name}: reload`, await page.evaluate(() => whitewater.status().then(() => performance.now())), 'ms');
    const { pictureMs, readyMs } = await measureClick(page, /^Deliver all$/);
    report(`${name}: Deliver all until the picture`, pictureMs, 'ms');
    report(`${name}: Deliver all until its end`, readyMs, 'ms');
  }
  await page.context().close();
}

/** Runs in the page. Ends with a write, so that messages wait. */
async function makeMoves(count: number): Promise<void> {
  for (let now = await whitewater.status(); (now.move ?? 0) < count; now = await whitewater.status()) {
    if (now.waiting.length > 0) await whitewater.step();
    else void whitewater.set('x', String(now.move));
  }
  void whitewater.set('y', '1');
  await whitewater.status();
}

async function countLostKeys(page: Page): Promise<number> {
  const readMove = async (): Promise<number> => (await page.evaluate(() => whitewater.status())).move ?? NaN;
  const before = await readMove();
  await page.keyboard.press('.');
  await page.keyboard.press('ControlOrMeta+z');
  await page.keyboard.type('.'.repeat(QUICK_STEPS));
  // The keys wait for the Undo, and the second call waits for them.
  await readMove();
  return before + QUICK_STEPS - (await readMove());
}

async function measureClick(page: Page, name: RegExp): Promise<{ pictureMs: number; readyMs: number }> {
  // A person looks at the last result first.
  await page.waitForTimeout(500);
  return page
    .locator('.clock-bar')
    .getByRole('button', { name })
    .evaluate(async (button: HTMLElement) => {
      const before = document.querySelector('.clock-move')?.textContent;
      const startMs = performance.now();
      button.click();
      const ready = whitewater.status().then(() => performance.now() - startMs);
      do await new Promise(requestAnimationFrame);
      while (document.querySelector('.clock-move')?.textContent === before);
      // The next task follows the paint of this frame.
      await new Promise((resolve) => void setTimeout(resolve));
      return { pictureMs: performance.now() - startMs, readyMs: await ready };
    });
}
