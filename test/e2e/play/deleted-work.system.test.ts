import type { Locator, Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { FEW_FRAMES_MS } from '../support/browser.ts';
import {
  getRun,
  getStatus,
  goToPlace,
  openPausedPlayground,
  openPlayground,
  reloadPage,
  runCommand,
} from '../support/playground.ts';

const options = { viewport: { width: 1366, height: 650 }, frameMs: FEW_FRAMES_MS, reducedMotion: 'reduce' } as const;
const slow = { timeout: 400_000 };

const buttonOf = (page: Page, name: string): Locator => page.getByRole('button', { name, exact: true });
const buttonFor = (page: Page, name: string, entry: string): Locator =>
  page.getByRole('button', { name, description: entry, exact: true });
const cardOf = (page: Page): Locator => page.getByRole('region', { name: /^Challenge: / });
const hasKill = async (page: Page): Promise<boolean> =>
  (await getRun(page)).actions.some(({ action }) => action.type === 'kill');
const readFocus = (page: Page): Promise<string | undefined> =>
  page.evaluate(() => {
    const { ariaLabel, tagName, textContent, className } = document.activeElement ?? document.body;
    return ariaLabel ?? (tagName === 'BUTTON' ? textContent : className);
  });

async function listEntries(page: Page): Promise<readonly string[]> {
  // The panel reads the list again when it opens.
  await page.getByRole('tab', { name: 'Timeline' }).click();
  await runCommand(page, 'runs');
  await page.locator('.run-row').first().waitFor();
  return (await page.locator('.run-name').allInnerTexts()).filter((name) => !name.startsWith('5 nodes')).sort();
}

async function chooseInMenu(page: Page, entry: string, item: string): Promise<void> {
  await buttonOf(page, `More for “${entry}”`).press('Enter');
  await page.getByRole('menuitem', { name: item }).press('Enter');
}

async function waitForFreeSlot(page: Page, slot: string): Promise<void> {
  const listLocks = () => page.evaluate(async () => (await navigator.locks.query()).held?.map(({ name }) => name));
  await expect.poll(listLocks).not.toContain(`whitewater/${slot}`);
}

it('a new tab continues a deleted cluster only after Undo, and Runs keeps the focus', slow, async () => {
  const { page, context, pageErrors } = await openPausedPlayground(options);
  const close = async (tab: Page): Promise<void> => {
    await tab.close();
    await waitForFreeSlot(page, 'slot-2');
  };
  const second = await openPlayground({ ...options, context });
  await second.page.evaluate(() => whitewater.kill('n4'));
  await close(second.page);
  await expect.poll(() => listEntries(page)).toEqual(['Kill n4']);

  for (const [key, name] of [
    ['Escape', 'Kill n4'],
    ['Enter', 'Mine'],
  ] as const) {
    await chooseInMenu(page, 'Kill n4', 'Rename');
    await page.getByLabel('New name of').fill('Mine');
    await page.keyboard.press(key);
    await expect.poll(() => readFocus(page)).toBe(`More for “${name}”`);
  }
  expect([await buttonFor(page, 'Open', 'Mine').count(), await buttonFor(page, 'Compare', 'Mine').count()]).toEqual([
    1, 1,
  ]);

  const remove = async (): Promise<void> => {
    await chooseInMenu(page, 'Mine', 'Delete');
    await buttonFor(page, 'Open', 'Mine').waitFor({ state: 'detached' });
    await expect.poll(() => readFocus(page)).toBe('Undo');
  };
  await remove();
  await page.keyboard.press('Enter');
  await buttonFor(page, 'Open', 'Mine').waitFor();
  await expect.poll(() => readFocus(page)).toBe('runs-scroll');
  const third = await openPlayground({ ...options, context });
  expect(await hasKill(third.page)).toBe(true);
  await close(third.page);

  await remove();
  await reloadPage(page);
  const fourth = await openPlayground({ ...options, context });
  expect(await hasKill(fourth.page)).toBe(false);
  await reloadPage(fourth.page);
  expect(await hasKill(fourth.page)).toBe(false);
  await close(fourth.page);
  expect(await listEntries(page)).toEqual([]);
  expect([...pageErrors, ...fourth.pageErrors]).toEqual([]);
});

it('a tab that returns keeps its deleted cluster, and says where one is that another tab has taken', slow, async () => {
  const { page, context } = await openPausedPlayground(options);
  const { page: left } = await openPlayground({ ...options, context });
  await left.evaluate(() => whitewater.kill('n4'));
  const address = left.url();
  const leave = async (): Promise<void> => {
    await left.goto('about:blank');
    await waitForFreeSlot(page, 'slot-2');
  };
  const comeBack = async (): Promise<void> => {
    await left.goto(address);
    await left.waitForFunction(() => 'whitewater' in globalThis);
  };
  await leave();
  await expect.poll(() => listEntries(page)).toEqual(['Kill n4']);
  await chooseInMenu(page, 'Kill n4', 'Delete');
  await page.getByText('“Kill n4” is deleted.').waitFor();
  await comeBack();
  expect(await hasKill(left)).toBe(true);

  await leave();
  const { page: next } = await openPlayground({ ...options, context });
  expect(await hasKill(next)).toBe(true);
  await runCommand(next, 'reset');
  await expect.poll(() => hasKill(next)).toBe(false);
  await comeBack();
  await left.getByText('in another tab or under Runs').waitFor();
  await left.getByRole('button', { name: 'Show runs' }).click();
  await left.getByRole('tabpanel', { name: 'Runs' }).waitFor();
  await expect.poll(() => listEntries(left)).toEqual(['Kill n4']);
});

it('an attempt has one entry after its challenge is left, and Start again holds over Learn', slow, async () => {
  const { page, pageErrors } = await openPlayground(options);
  const entry = 'A lost write (unsolved after 1 move)';
  const clickRow = async (moves: string): Promise<void> => {
    await goToPlace(page, 'Learn');
    await page.locator('.ladder').getByText('A lost write', { exact: true }).click();
    await page.locator('.ladder').waitFor({ state: 'hidden' });
    await cardOf(page).getByText(moves).waitFor();
  };
  const leave = async (): Promise<void> => {
    await buttonOf(page, 'Leave the challenge').click();
    await expect.poll(() => page.evaluate(() => sessionStorage.getItem('whitewater.view'))).toMatch(/^{"type":"run"/);
  };
  await clickRow('0 moves');
  await runCommand(page, 'isolate 1');
  await cardOf(page).getByText('1 move').waitFor();
  await buttonOf(page, 'Start again').click();
  await cardOf(page).getByText('0 moves').waitFor();
  await clickRow('0 moves');
  await reloadPage(page);
  await clickRow('0 moves');
  expect((await getStatus(page)).cuts).toEqual([]);

  expect(await listEntries(page)).toEqual([entry]);
  await buttonFor(page, 'Open', entry).click();
  await cardOf(page).getByText('1 move').waitFor();
  await leave();
  expect(await listEntries(page)).toEqual([entry]);
  await reloadPage(page);
  expect(await listEntries(page)).toEqual([entry]);

  await clickRow('1 move');
  await leave();
  await runCommand(page, 'kill 2');
  await expect.poll(() => listEntries(page)).toEqual(['A lost write', entry]);
  expect(pageErrors).toEqual([]);
});
