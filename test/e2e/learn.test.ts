import type { Locator, Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { encodeStory } from '../../src/cluster/run/run-link.ts';
import { getStatus, openPlayground, runCommand, waitForStatus } from './playground.ts';

it('tells the first story on a phone, and then gives back the cluster of the person', async () => {
  const { page, consoleErrors, pageErrors } = await openPlayground({ viewport: { width: 390, height: 844 } });
  const { nodes } = await getStatus(page);
  await page.getByRole('button', { name: 'Menu' }).click();
  await page.getByRole('menuitem', { name: 'Learn' }).click();
  await page.getByRole('button', { name: /^The first election/ }).click();
  const story = page.getByRole('region', { name: 'Story: The first election' });
  await story.getByText('1 of 5').waitFor();
  // The ring answers as well as the buttons.
  await page.locator('g[data-node=n3] .node-hull').click({ force: true });
  await story.getByText('Right.').waitFor();
  await story.getByRole('button', { name: '1', exact: true }).click();
  await story.getByText('Not quite. The answer is: 2.').waitFor();
  for (const step of ['4 of 5', '5 of 5']) {
    await story.getByRole('button', { name: 'Continue' }).click();
    await story.getByText(step).waitFor();
  }
  await story.getByRole('button', { name: 'Use this cluster' }).click();
  await waitForStatus(
    page,
    'the cluster of the story continues',
    ({ clock, leader }) => clock.playing && leader === 'n3',
  );
  await page.getByRole('button', { name: 'Back to my cluster' }).click();
  await waitForStatus(page, 'the own cluster is back', (now) => now.nodes.length === nodes.length);
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

it('tells a story by keyboard alone, and waits before each step', async () => {
  const { page, consoleErrors, pageErrors } = await openPlayground({ viewport: { width: 1440, height: 900 } });
  await page.getByRole('button', { name: 'Learn', exact: true }).focus();
  await page.keyboard.press('Enter');
  await page.locator('.learn-item:focus').waitFor();
  const story = page.getByRole('region', { name: 'Story: The first election' });
  for (const step of ['1 of 5', '2 of 5', '3 of 5', '4 of 5', '5 of 5']) {
    await page.keyboard.press('Enter');
    await story.getByText(step).waitFor();
    await story.locator('button:focus').waitFor();
    expect((await getStatus(page)).clock.playing).toBe(false);
  }
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

it('shows the last step of every story, also when a person skips to the end', async () => {
  const { page, consoleErrors, pageErrors } = await openPlayground({ viewport: { width: 1440, height: 900 } });
  await page.getByRole('button', { name: 'Learn', exact: true }).click();
  const stories = page.getByRole('list', { name: 'Stories' }).getByRole('button');
  await stories.first().waitFor();
  const count = await stories.count();
  expect(count).toBeGreaterThanOrEqual(10);
  for (let place = 0; place < count; place += 1) {
    await stories.nth(place).click();
    const story = page.getByRole('region', { name: /^Story: / });
    await story.getByText(/, 1 of /).waitFor();
    await page.getByRole('button', { name: 'Skip to end' }).click();
    await story.getByText(/, (\d+) of \1$/).waitFor();
    await story.getByRole('button', { name: 'More stories' }).click();
  }
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

it('detects that a challenge is solved', async () => {
  const { page, consoleErrors, pageErrors } = await openPlayground({ viewport: { width: 1440, height: 900 } });
  await page.getByRole('button', { name: 'Learn', exact: true }).click();
  await page.getByRole('button', { name: /^Two leaders/ }).click();
  const challenge = page.getByRole('region', { name: 'Challenge: Two leaders' });
  // Until then the page shows its own cluster, which can have a leader already.
  await challenge.waitFor();
  const { leader } = await waitForStatus(page, 'a node leads', (now) => now.leader !== undefined);
  expect(await challenge.getByText('Solved.').count()).toBe(0);
  await runCommand(page, `isolate ${leader}`);
  await challenge.getByText('Solved.').waitFor();
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

it('opens the story of a link beside the cluster of the person', async () => {
  const yaml = 'title: Mine\nsummary: Short\nseed: 1\nsteps:\n  - say: Look at the ring.\n  - say: That is all.';
  const { page, consoleErrors, pageErrors } = await openPlayground({ path: `#${await encodeStory(yaml)}` });
  const story = page.getByRole('region', { name: 'Story: Mine' });
  await story.getByRole('button', { name: 'Continue' }).click();
  await story.getByText('That is all.').waitFor();
  expect(new URL(page.url()).hash).toBe('');
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

it('puts the link to a story into the address bar if the browser refuses to copy it', async () => {
  const yaml = 'title: Mine\nsummary: Short\nseed: 1\nsteps:\n  - say: Look at the ring.\n  - say: That is all.';
  const { page, consoleErrors, pageErrors } = await openPlayground({ path: `#${await encodeStory(yaml)}` });
  const story = page.getByRole('region', { name: 'Story: Mine' });
  await page.evaluate(() => {
    navigator.clipboard.writeText = () => Promise.reject(new Error('Write permission denied.'));
  });
  await story.getByRole('button', { name: 'Copy link' }).click();
  await page.getByText('The browser does not let this page copy. The link is in the address bar now.').waitFor();
  await page.reload();
  await story.getByText('Look at the ring.').waitFor();
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

it('continues a story at its step after a reload, unless the person has left it', async () => {
  const { page, consoleErrors, pageErrors } = await openPlayground();
  const story = await openSplitStory(page);
  await story.locator('.story-next').first().click();
  await story.getByText(', 2 of 5').waitFor();
  await page.reload();
  await story.getByText(', 2 of 5').waitFor();
  await page.getByRole('button', { name: 'Back to my cluster' }).click();
  await page.getByRole('button', { name: 'Pause', exact: true }).waitFor();
  // The page reads and clears this text when it starts.
  await page.addInitScript(() => Reflect.set(globalThis, 'keptStory', sessionStorage.getItem('whitewater.story')));
  await page.reload();
  expect(await page.evaluate('keptStory')).toBe('');
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

/** Opens the story of a split network, and returns its card. */
async function openSplitStory(page: Page): Promise<Locator> {
  await page.getByRole('button', { name: 'Learn', exact: true }).click();
  await page.getByRole('button', { name: /^A network splits/ }).click();
  const story = page.getByRole('region', { name: /^Story: A network splits/ });
  await story.getByText(', 1 of 5').waitFor();
  return story;
}

/** Plays the present step quickly: with the last answer, if it has a question. */
async function playOn(page: Page, story: Locator, next: string): Promise<void> {
  await story.locator('.story-question button, .story-next').last().click();
  await page.evaluate(() => whitewater.speed(20));
  await story.getByText(next).waitFor();
}

it('shows all answers of each question, and the buttons at the end, in every window', async () => {
  const { page } = await openPlayground({ viewport: { width: 1440, height: 900 } });
  const story = await openSplitStory(page);
  for (const next of [', 2 of 5', ', 3 of 5', ', 4 of 5', ', 5 of 5', undefined]) {
    for (const [width, height] of [
      [1440, 900],
      [1366, 700],
      [1366, 640],
      [1024, 768],
      [390, 844],
    ] as const) {
      await page.setViewportSize({ width, height });
      const isVisible = () =>
        story.evaluate((card) => {
          const clock = document.querySelector('.clock-slot')?.getBoundingClientRect().top ?? 0;
          const end = Math.min(clock, card.getBoundingClientRect().bottom);
          const buttons = [...card.querySelectorAll('button')];
          return buttons.length > 1 && buttons.every((button) => button.getBoundingClientRect().bottom <= end);
        });
      await expect.poll(isVisible, { message: `${width} x ${height}, before ${next}` }).toBe(true);
    }
    await page.setViewportSize({ width: 1440, height: 900 });
    if (next !== undefined) await playOn(page, story, next);
  }
});

it('leaves room for the logs and for the button back to the own cluster', async () => {
  const { page } = await openPlayground({ viewport: { width: 1440, height: 900 } });
  await openSplitStory(page);
  for (const [width, height] of [
    [1024, 768],
    [390, 844],
  ] as const) {
    await page.setViewportSize({ width, height });
    const isInFull = () =>
      page.getByRole('button', { name: 'Back to my cluster' }).evaluate((button) => {
        const line = button.parentElement?.getBoundingClientRect();
        const { left, right } = button.getBoundingClientRect();
        return line !== undefined && left >= line.left && right <= line.right;
      });
    await expect.poll(isInFull, { message: `${width} x ${height}` }).toBe(true);
    const hasLogs = () =>
      page.locator('.log-row').evaluateAll((rows) => {
        const clock = document.querySelector('.clock-slot')?.getBoundingClientRect().top ?? 0;
        const panel = document.querySelector('.log-grid')?.getBoundingClientRect().bottom ?? 0;
        return rows.some((row) => row.getBoundingClientRect().bottom <= Math.min(clock, panel));
      });
    await expect.poll(hasLogs, { message: `${width} x ${height}` }).toBe(true);
  }
});

it('returns to the step before, with the cluster as it was', async () => {
  const { page, consoleErrors, pageErrors } = await openPlayground({ viewport: { width: 1440, height: 900 } });
  const story = await openSplitStory(page);
  await playOn(page, story, ', 2 of 5');
  const { clock, nodes } = await getStatus(page);
  await playOn(page, story, ', 3 of 5');
  await story.getByRole('button', { name: 'Back', exact: true }).click();
  await story.getByText(', 2 of 5').waitFor();
  const now = await getStatus(page);
  expect(now.clock.nowUs).toBe(clock.nowUs);
  expect(now.nodes).toEqual(nodes);
  // The story goes on from there, and can go back to its start.
  await playOn(page, story, ', 3 of 5');
  for (const step of [', 2 of 5', ', 1 of 5']) {
    await story.getByRole('button', { name: 'Back', exact: true }).click();
    await story.getByText(step).waitFor();
  }
  expect(await story.getByRole('button', { name: 'Back', exact: true }).count()).toBe(0);
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

it('explains the moment that the screen shows, also an earlier one', async () => {
  const { page } = await openPlayground({ viewport: { width: 1440, height: 900 } });
  const story = await openSplitStory(page);
  await playOn(page, story, ', 2 of 5');
  await story.getByText('Now two nodes lead').waitFor();
  await page.getByRole('button', { name: 'Previous election' }).click();
  await story.getByText(', 1 of 5').waitFor();
  expect(await story.getByText('Now two nodes lead').count()).toBe(0);
  await story.getByRole('button', { name: 'Return to step 2' }).click();
  await story.getByText('Now two nodes lead').waitFor();
  await story.getByRole('group', { name: 'You write x = 7 to n1.' }).waitFor();
});

it('does not mark an answer that appears under a resting mouse', async () => {
  const { page } = await openPlayground({ viewport: { width: 1440, height: 900 } });
  const story = await openSplitStory(page);
  const answer = story.locator('.story-question button').last();
  const colorOf = (button: Locator) => button.evaluate((element) => getComputedStyle(element).backgroundColor);
  const plain = await colorOf(answer);
  await playOn(page, story, ', 2 of 5');
  const box = await answer.boundingBox();
  if (box === null) throw new Error('There is no answer.');
  await playOn(page, story, ', 3 of 5');
  await page.mouse.move(box.x + 20, box.y + 10);
  await story.getByRole('button', { name: 'Back', exact: true }).press('Enter');
  await story.getByText(', 2 of 5').waitFor();
  await expect.poll(() => answer.evaluate((element) => element.matches(':hover'))).toBe(true);
  expect(await colorOf(answer)).toBe(plain);
  await page.mouse.move(box.x + 24, box.y + 12);
  await expect.poll(() => colorOf(answer)).not.toBe(plain);
});
