import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { getRun, getStatus, openPausedPlayground, openPlayground, playUntil, writeKey } from '../support/playground.ts';
import { findViolations, measureScreen } from '../support/screen-checks.ts';

const LAPTOP = { width: 1366, height: 650 };
const PHONE = { width: 390, height: 664 };

const FIGURE_8 = 'n1: 1 2 4\nn2: 1 2\nn3: 1 2\nn4: 1\nn5: 1 3';
const FIGURE_7 = [
  'leader: 1 1 1 4 4 5 5 6 6 6 down',
  'a: 1 1 1 4 4 5 5 6 6',
  'b: 1 1 1 4',
  'c: 1 1 1 4 4 5 5 6 6 6 6',
  'd: 1 1 1 4 4 5 5 6 6 6 7 7',
  'e: 1 1 1 4 4 4 4',
  'f: 1 1 1 2 2 2 3 3 3 3 3',
].join('\n');

const linkTo = (text: string): string => `#logs=${encodeURIComponent(text)}`;
const click = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
const cellOf = (page: Page, node: string, index: number) =>
  page.getByRole('textbox', { name: new RegExp(`^${node}, entry ${index}\\b`) });

/** The grid as one line: `1 2 | 1`. */
function readGrid(page: Page): Promise<string> {
  return page.locator('.typed-row[data-node]').evaluateAll((rows) =>
    rows
      .map((row) =>
        [...row.querySelectorAll('input')]
          .map(({ value }) => value)
          .join(' ')
          .trim(),
      )
      .join(' | '),
  );
}

/** Waits for the answers to the current text, and returns the short form of each. */
async function readVerdicts(page: Page): Promise<readonly string[]> {
  await page.locator('.editor-answers[aria-busy="false"]').waitFor();
  return page.locator('.editor-verdict').allTextContents();
}

/** The terms in the logs of the real nodes at the end of the run in Play. */
async function readRealLogs(page: Page): Promise<readonly (readonly number[])[]> {
  await page.getByRole('region', { name: 'Typed logs' }).waitFor();
  const logs = new Map<string, number[]>();
  for (const { actor, event } of await page.evaluate(() => whitewater.events())) {
    if (event.type !== 'entries-appended') continue;
    const log = logs.get(actor) ?? [];
    for (const { index, term } of event.entries) log.splice(index - 1, Infinity, term);
    logs.set(actor, log);
  }
  return [...logs.keys()].sort().map((node) => logs.get(node) ?? []);
}

describe('The editor of logs', () => {
  it('starts from the moment shown, plays its answers on real nodes, and leaves the own cluster as it was', async () => {
    const { page, pageErrors } = await openPausedPlayground({ viewport: LAPTOP });
    await playUntil(page, (now) => now.leader !== undefined, 'a node leads');
    await writeKey(page, 'x', '5');
    const own = await getRun(page);
    await click(page, 'Options and legend of the logs');
    await click(page, 'Analyze typed logs');
    expect((await readVerdicts(page))[0]).toMatch(/^Yes/);
    expect(await readGrid(page)).toContain('1 1');

    await click(page, 'As text');
    await page.getByRole('textbox', { name: 'Logs as text' }).fill(FIGURE_8);
    await click(page, 'As grid');
    expect(await readVerdicts(page)).toEqual([expect.stringMatching(/^Yes/), 'n1, n2, n3 or n5', 'Only entry 1']);

    await click(page, 'Watch it happen');
    expect(await readRealLogs(page)).toEqual([[1, 2, 4], [1, 2], [1, 2], [1], [1, 3]]);
    await click(page, 'Back to the editor');
    await readVerdicts(page);
    await cellOf(page, 'n5', 2).click();
    await click(page, 'Show how it is lost');
    expect((await readRealLogs(page)).flat()).not.toContain(3);

    await page.reload();
    await click(page, 'Back to the editor');
    await readVerdicts(page);
    await click(page, 'Continue in Play');
    expect(await readRealLogs(page)).toEqual([[1, 2, 4], [1, 2], [1, 2], [1], [1, 3]]);
    await click(page, 'Back to the editor');
    await readVerdicts(page);
    await click(page, 'Continue by hand');
    expect(await readRealLogs(page)).toEqual([[1, 2, 4], [1, 2], [1, 2], [1], [1, 3]]);
    expect((await getRun(page)).actions.at(-1)?.action).toMatchObject({ type: 'set-by-hand', isOn: true });
    await click(page, 'Back to my cluster');
    await page.getByRole('region', { name: 'Typed logs' }).waitFor({ state: 'detached' });
    expect((await getRun(page)).actions.slice(0, own.actions.length)).toEqual(own.actions);
    expect(pageErrors).toEqual([]);
  });

  it('takes keys and pastes, marks the entries that cause a "no", and keeps the logs in the address', async () => {
    const { page, pageErrors } = await openPlayground({ viewport: LAPTOP, path: linkTo('n1: -\nn2: -\nn3: -') });
    await cellOf(page, 'n1', 1).click();
    await page.keyboard.type('1 1 12\n1 3 2\n1,1');
    expect(await readGrid(page)).toBe('1 1 12 | 1 3 2 | 1 1');
    expect((await readVerdicts(page))[0]).toMatch(/^No/);
    expect(await cellOf(page, 'n2', 3).getAttribute('aria-invalid')).toBe('true');
    expect(await cellOf(page, 'n3', 1).getAttribute('aria-invalid')).toBeNull();

    for (const key of ['ArrowUp', 'Backspace', 'ArrowRight', 'x', '0']) await page.keyboard.press(key);
    expect(await readGrid(page)).toBe('1 1 12 | 1 2 | 1 1');
    await page.keyboard.press('Control+z');
    expect(await readGrid(page)).toBe('1 1 12 | 1 3 2 | 1 1');

    await page.evaluate((text) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData('text/plain', text);
      document.activeElement?.dispatchEvent(
        new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }),
      );
    }, 'S1 = [5, 6, 7]\nS2 = [5, 8]\nS3 = [5, 8]');
    await click(page, 'Add a node');
    await page.keyboard.type('12');
    await click(page, 'S1');
    await page.getByRole('menuitem', { name: 'Mark as down' }).click();
    await click(page, 'S2');
    await page.getByRole('menuitem', { name: 'Remove node' }).click();
    await page.reload();
    await page.getByRole('button', { name: 'S1, down' }).waitFor();
    expect(await readGrid(page)).toBe('5 6 7 | 5 8 | 12');

    await click(page, 'Share and export');
    expect(await page.getByRole('textbox', { name: 'Link' }).inputValue()).toBe(page.url());
    expect(pageErrors).toEqual([]);
  });

  it('shows an unreadable link as text with its error, and lets the cluster run once it is closed', async () => {
    const { page } = await openPlayground({ viewport: LAPTOP, path: `${linkTo('n1: 1 2\nn2: 1 two')}%2` });
    expect(await page.getByRole('textbox', { name: 'Logs as text' }).inputValue()).toContain('n2: 1 two');
    expect(await page.locator('.editor-hint').textContent()).toMatch(/^Line 2/);
    await expect.poll(async () => (await getStatus(page)).clock.playing).toBe(false);
    await click(page, 'Close the editor');
    await page.getByRole('button', { name: 'Pause', exact: true }).waitFor();
    expect((await getStatus(page)).clock.playing).toBe(true);
  });

  it('shows all of Figure 7 on a phone and a laptop, also to screen readers, and refuses a tenth node', async () => {
    const { page } = await openPlayground({ viewport: PHONE, path: linkTo(FIGURE_7) });
    expect((await readVerdicts(page))[1]).toBe('a, c or d');
    for (const viewport of [PHONE, LAPTOP]) {
      await page.setViewportSize(viewport);
      expect((await measureScreen(page)).collisions).toEqual([]);
      expect(
        await page
          .locator('.typed-box')
          .evaluate((box) => [box.scrollWidth - box.clientWidth, box.scrollHeight - box.clientHeight]),
      ).toEqual([0, 0]);
      expect(await findViolations(page)).toEqual([]);
    }
    for (let node = 8; node <= 10; node += 1) await click(page, 'Add a node');
    expect(await page.locator('.editor-hint').textContent()).toContain('the limit is 9');
    expect(await page.getByRole('row').count()).toBe(9);
  });
});
