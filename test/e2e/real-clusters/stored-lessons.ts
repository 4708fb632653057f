import type { Locator, Page } from 'playwright-core';
import { expect } from 'vitest';
import { WAIT_MS } from '../../support/eventually.ts';

/** Moves the time of day, as a sleep does in most browsers. */
export const moveTimeOfDay = (byMs: number): string => `{ const { now } = Date; Date.now = () => now() + ${byMs}; }`;

/** For a page that starts that much later. */
export const moveClocks = (byMs: number): string => `${moveTimeOfDay(byMs)}
  Object.defineProperty(performance, 'timeOrigin', { value: performance.timeOrigin + ${byMs}, configurable: true });`;

/** Resolves when the recording of that tab has all that has happened until now. */
export async function waitUntilStored(page: Page): Promise<void> {
  const savedMs = `new Promise((resolve) => {
    indexedDB.open('whitewater/recordings').onsuccess = ({ target: { result: database } }) => {
      const reading = database.transaction('recordings').objectStore('recordings').get('head/' + sessionStorage['whitewater.recording']);
      reading.onsuccess = () => resolve(reading.result?.savedMs ?? 0);
      database.close();
    };
  })`;
  const nowMs = await page.evaluate(() => Date.now());
  await page.waitForFunction(() => sessionStorage.getItem('whitewater.recording'));
  await expect.poll(() => page.evaluate(savedMs), { timeout: WAIT_MS }).toBeGreaterThan(nowMs + 2_000);
}

export async function showEntries(page: Page): Promise<Locator> {
  await page.getByRole('tab', { name: 'Runs' }).click();
  const entries = page.locator('section.runs li');
  await entries.first().waitFor();
  return entries;
}

export async function chooseInMenu(entry: Locator, item: string): Promise<void> {
  await entry.getByRole('button', { name: /^More for/ }).click();
  await entry.page().getByRole('menuitem', { name: item }).click();
}
