import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { decodeLink, encodeStory } from '../../../src/play/control/run/run-link.ts';
import { FEW_FRAMES_MS } from '../support/browser.ts';
import { goToPlace, openPlayground, readLink, runCommand } from '../support/playground.ts';

const options = { viewport: { width: 1440, height: 900 }, frameMs: FEW_FRAMES_MS, reducedMotion: 'reduce' } as const;
const slow = { timeout: 400_000 };

const homework = `title: Homework
summary: Let n2 lead.
seed: 77
config: { nodes: 3 }
start: |
  timeout 1
  until committed 1 on all
  by-hand on
goal: n2 leads
`;

const cardOf = (page: Page) => page.getByRole('region', { name: /^Challenge: / });

async function move(page: Page, command: string, words: string): Promise<void> {
  await runCommand(page, command);
  await cardOf(page).getByText(words).waitFor();
}

async function expectEntries(page: Page, names: readonly string[]): Promise<void> {
  const list = async (): Promise<readonly string[]> => {
    // The panel reads the list again when it opens.
    await page.getByRole('tab', { name: 'Timeline' }).click();
    await runCommand(page, 'runs');
    await page.locator('.run-row').first().waitFor();
    return (await page.locator('.run-name').allInnerTexts()).filter((name) => !name.startsWith('5 nodes')).sort();
  };
  await expect.poll(list).toEqual(names);
}

const openEntry = (page: Page, name: string): Promise<void> =>
  page.locator('.run-row', { hasText: name }).getByRole('button', { name: 'Open' }).click();

it('homework keeps its best solution and its last attempt, and hands either in on another day', slow, async () => {
  const path = `#${encodeStory(homework)}`;
  const { page, context, pageErrors } = await openPlayground({ ...options, path });
  await cardOf(page).getByText('0 moves').waitFor();
  await move(page, 'timeout 2', '1 move');
  await expectEntries(page, ['Homework (unsolved after 1 move)']);
  await move(page, 'deliver all', 'Solved in 2 moves.');
  await expectEntries(page, ['Homework (solved in 2 moves)']);
  await move(page, 'undo', '1 move');
  await expectEntries(page, ['Homework (solved in 2 moves)']);
  await page.getByRole('button', { name: 'Start again' }).click();
  await cardOf(page).getByText('0 moves').waitFor();
  await expectEntries(page, ['Homework (solved in 2 moves)']);
  await move(page, 'kill 3', '1 move');
  await page.reload();
  await cardOf(page).getByText('1 move').waitFor();
  await move(page, 'revive 3', '2 moves');
  const both = ['Homework (solved in 2 moves)', 'Homework (unsolved after 2 moves)'];
  await expectEntries(page, both);
  await page.close();

  const later = await openPlayground({ ...options, context, path });
  await cardOf(later.page).getByText('2 moves').waitFor();
  await expectEntries(later.page, both);
  await openEntry(later.page, '(solved in');
  await later.page.getByRole('button', { name: 'Copy link to hand in' }).waitFor();
  const { hash } = new URL(await readLink(later.page));
  expect(decodeLink(hash)).toMatchObject({ name: 'Homework', challenge: homework });
  await expectEntries(later.page, both);
  await later.page.close();

  const teacher = await openPlayground({ ...options, path: hash });
  await cardOf(teacher.page).getByText('Solved in this link in 2 moves.').waitFor();
  await teacher.page.getByRole('button', { name: /my (own )?cluster/ }).click();
  await cardOf(teacher.page).waitFor({ state: 'hidden' });
  await expectEntries(teacher.page, []);
  expect([...pageErrors, ...later.pageErrors, ...teacher.pageErrors]).toEqual([]);
});

it('the row of a challenge returns to its attempt, which a watched solution does not replace', slow, async () => {
  const { page, pageErrors } = await openPlayground(options);
  const clickRow = async (): Promise<void> => {
    await goToPlace(page, 'Learn');
    await page
      .locator('.ladder')
      .getByRole('button', { name: /A lost write/ })
      .click();
  };
  await clickRow();
  await cardOf(page).getByText('0 moves').waitFor();
  await move(page, 'isolate 1', '1 move');
  await clickRow();
  await cardOf(page).getByText('1 move').waitFor();
  await page.getByRole('button', { name: 'Watch the solution' }).click();
  await cardOf(page).getByRole('list', { name: 'Solution' }).waitFor();
  await expectEntries(page, ['A lost write (unsolved after 1 move)']);
  await clickRow();
  await cardOf(page).getByRole('list', { name: 'Solution' }).waitFor({ state: 'hidden' });
  await cardOf(page).getByText('1 move').waitFor();

  await page.evaluate(() => whitewater.pause());
  await page.getByRole('button', { name: 'Step back' }).click();
  await move(page, 'kill 2', '2 moves');
  await expectEntries(page, ['A lost write (unsolved after 2 moves)']);
  expect(pageErrors).toEqual([]);
});
