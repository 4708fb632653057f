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

/** Picks a failure and waits for its picture. Without a pick, that of another failure can take over even after the exam has ended. */
export async function pickCause(page: Page, name: string): Promise<void> {
  const cause = page.getByRole('list', { name: 'Causes' }).getByText(name);
  await cause.waitFor();
  await page.locator('.checklist[aria-busy=false]').waitFor();
  await cause.click();
  await page.locator('.build-picture:not([data-earlier])').waitFor();
}

/** Waits until the present code, and no earlier one, has passed the first scenario. */
export async function waitForFirstPass(page: Page): Promise<void> {
  await page
    .getByRole('button', { name: 'Passed: Elects a leader' })
    .and(page.locator(':not([data-earlier]) > *'))
    .waitFor();
}
