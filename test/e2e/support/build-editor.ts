import type { Locator, Page } from 'playwright-core';

export const verdictOf = (page: Page): Locator => page.getByRole('region', { name: 'Verdict' });

/** Selects a text with the editor's own search, and types another in its place. */
export async function retype(page: Page, before: string, after: string): Promise<void> {
  await page.getByRole('textbox', { name: /^Your code/ }).press('ControlOrMeta+f');
  const field = page.getByRole('textbox', { name: 'Find' });
  await field.fill(before);
  await field.press('End');
  await field.press('Enter');
  await field.press('Escape');
  await page.keyboard.insertText(after);
}

export async function replaceCode(page: Page, code: string): Promise<void> {
  await page.getByRole('textbox', { name: /^Your code/ }).press('ControlOrMeta+a');
  await page.keyboard.insertText(code);
}
