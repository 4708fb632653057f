import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { drawQuestion } from '../../../src/learn/practice/draw-question.ts';
import { QUESTIONS_PER_SET } from '../../../src/learn/practice/question.ts';
import { explainAnswer } from '../../../src/ui/features/learn/practice/explain-answer.ts';
import { openPage } from '../support/browser.ts';
import { getRun, openPausedPlayground } from '../support/playground.ts';
import { findViolations } from '../support/screen-checks.ts';

const path = '#/learn/practice-commits-7';
const questions = Array.from({ length: QUESTIONS_PER_SET }, (_, at) => drawQuestion('commits', 7, at + 1));
const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const readScreen = (page: Page) => page.locator('.practice').innerHTML();

/** Shows answers up to the question that Figure 8 decides. Returns the title of its decision. */
async function goToFigure8(page: Page): Promise<string> {
  for (const question of questions) {
    await click(page, 'Show answer');
    if (explainAnswer(question).checks.some(({ sabotage }) => sabotage === 'figure-8')) {
      return explainAnswer(question).title;
    }
    await click(page, 'Next');
  }
  throw new Error('No question is about Figure 8.');
}

/** Scans a light phone and a dark laptop. */
async function expectAccessible(page: Page): Promise<void> {
  for (const [width, height, colorScheme] of [
    [390, 664, 'light'],
    [1366, 650, 'dark'],
  ] as const) {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme });
    await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
    expect(await findViolations(page), colorScheme).toEqual([]);
  }
}

it('a link gives its eight questions, which the keyboard answers', async () => {
  const { page } = await openPausedPlayground({ viewport: { width: 390, height: 664 }, path });
  for (const [at, { sheet, choices, answer }] of questions.entries()) {
    await page.locator('h2:focus', { hasText: `You are ${sheet.node}` }).waitFor();
    const buttons = page.getByRole('group', { name: sheet.prompt }).getByRole('button');
    expect(await buttons.allInnerTexts()).toEqual(choices.map(({ words }) => words));
    await buttons.nth(at === 0 ? (answer + 1) % choices.length : answer).press('Enter');
    await page.locator('.practice-next:focus').waitFor();
    if (at === 0) await expectAccessible(page);
    await page.keyboard.press('Enter');
  }
  await page.getByRole('heading', { name: '7 of 8 right' }).waitFor();
  await expectAccessible(page);
  await click(page, 'Eight more');
  await page.getByText('Commits · 1 of 8').waitFor();
  expect(page.url()).toMatch(/practice-commits-8$/);
});

it('the answers and the own cluster survive a visit to the run, to the harm, and a reload', async () => {
  const { page, pageErrors } = await openPage({ path });
  const title = await goToFigure8(page);
  await page.locator('.practice .log-compared').waitFor();
  const before = await readScreen(page);
  const { config } = await getRun(page);
  for (const goBack of [() => page.goBack(), () => page.reload().then(() => click(page, 'Back to the question'))]) {
    await click(page, 'See it in the cluster');
    await page.locator('.decision-card').getByRole('heading', { name: title, exact: true }).waitFor();
    await goBack();
    expect(await readScreen(page)).toBe(before);
  }
  await click(page, 'What goes wrong without this rule?');
  await click(page, 'Back to the decision');
  expect(await readScreen(page)).toBe(before);
  await expect.poll(async () => (await getRun(page)).config, { timeout: 20_000 }).toEqual(config);
  await page.reload();
  expect(await readScreen(page)).toBe(before);
  expect(pageErrors).toEqual([]);
});

it('the course leads to a round whose link can be shared, and a bad address to the topics', async () => {
  const { page } = await openPage({ path: '#/learn' });
  await page
    .getByRole('region', { name: 'Practice' })
    .getByRole('link', { name: /^Votes/ })
    .click();
  await page.waitForURL(/practice-votes-\d+$/);
  await click(page, 'Share and export');
  expect(await page.getByRole('textbox', { name: 'Link' }).inputValue()).toBe(page.url());
  await page.keyboard.press('Escape');
  await page.evaluate(() => location.assign('#/learn/practice-leases'));
  await page.getByText('Practice has no topic leases, only votes, appends and commits.').waitFor();
});

it('a frame stores nothing, and opens the decision in a new tab', async () => {
  const { page, context } = await openPage({ path: `?embed${path}` });
  const title = await goToFigure8(page);
  expect(await page.evaluate(() => sessionStorage.length + localStorage.length)).toBe(0);
  const [tab] = await Promise.all([context.waitForEvent('page'), click(page, 'See it in the cluster')]);
  await tab.locator('.decision-card').getByRole('heading', { name: title, exact: true }).waitFor();
});
