import type { Locator, Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { encodeStory } from '../../src/cluster/run/run-link.ts';
import { getStatus, openPlayground, runCommand, waitForStatus } from './playground.ts';

it('tells the first story on a phone, and then gives back the cluster of the person', async () => {
  const { page, consoleErrors, pageErrors } = await openPlayground({ viewport: { width: 390, height: 844 } });
  const { nodes } = await getStatus(page);
  await page.getByRole('link', { name: 'Learn' }).click();
  await page.getByRole('button', { name: /^The first election/ }).click();
  const story = page.getByRole('region', { name: 'Story: The first election' });
  await story.getByText('1 of 5').waitFor();
  // The stage answers as well as the buttons.
  await page.locator('.stage [data-node=n3] circle').first().click({ force: true });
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
  await page.getByRole('link', { name: 'Learn' }).focus();
  await page.keyboard.press('Enter');
  await page.locator('.page h2:focus').waitFor();
  await page.keyboard.press('Tab');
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
  await page.getByRole('link', { name: 'Learn' }).click();
  const stories = page.getByRole('list', { name: 'Stories' }).getByRole('button');
  await stories.first().waitFor();
  const count = await stories.count();
  expect(count).toBeGreaterThanOrEqual(10);
  for (let place = 0; place < count; place += 1) {
    await stories.nth(place).click();
    const story = page.getByRole('region', { name: /^Story: / });
    await story.getByText(/^1 of \d+$/).waitFor();
    await page.getByRole('button', { name: 'Skip to end' }).click();
    await story.getByText(/^(\d+) of \1$/).waitFor();
    await story.getByRole('button', { name: 'More stories' }).click();
  }
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

it('detects that a challenge is solved', async () => {
  const { page, consoleErrors, pageErrors } = await openPlayground({ viewport: { width: 1440, height: 900 } });
  await page.getByRole('link', { name: 'Learn' }).click();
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
  await story.getByText('2 of 5').waitFor();
  await page.reload();
  await story.getByText('2 of 5').waitFor();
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
  await page.getByRole('link', { name: 'Learn' }).click();
  await page.getByRole('button', { name: /^A network splits/ }).click();
  const story = page.getByRole('region', { name: /^Story: A network splits/ });
  await story.getByText('1 of 5').waitFor();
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
  for (const next of ['2 of 5', '3 of 5', '4 of 5', '5 of 5', undefined]) {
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
          const end = Math.min(innerHeight, card.parentElement?.getBoundingClientRect().bottom ?? 0);
          const buttons = [...card.querySelectorAll('button')];
          return buttons.length > 1 && buttons.every((button) => button.getBoundingClientRect().bottom <= end);
        });
      await expect.poll(isVisible, { message: `${width} x ${height}, before ${next}` }).toBe(true);
    }
    await page.setViewportSize({ width: 1440, height: 900 });
    if (next !== undefined) await playOn(page, story, next);
  }
});

it('leaves room for the logs of all nodes, which follow the card on a phone', async () => {
  const { page } = await openPlayground({ viewport: { width: 1440, height: 900 } });
  const story = await openSplitStory(page);
  await playOn(page, story, '2 of 5');
  const panels = page.locator('.side-panels');
  for (const [width, height] of [
    [1366, 768],
    [1024, 768],
    [390, 844],
  ] as const) {
    await page.setViewportSize({ width, height });
    const hasLogs = () =>
      panels.evaluate((box) => {
        const end = box.getBoundingClientRect().bottom;
        const rows = [...box.querySelectorAll('.log-row')];
        return rows.length === 5 && rows.every((row) => row.getBoundingClientRect().bottom <= end);
      });
    await expect.poll(hasLogs, { message: `${width} x ${height}` }).toBe(true);
  }
  const card = await story.boundingBox();
  expect((await panels.boundingBox())?.y).toBeCloseTo((card?.y ?? 0) + (card?.height ?? 0), 0);
});

it('keeps a story and its question while the person visits another place, and reloads there', async () => {
  const { page, consoleErrors, pageErrors } = await openPlayground({ path: '#/learn' });
  await page.getByRole('button', { name: /^The first election/ }).click();
  const story = page.getByRole('region', { name: 'Story: The first election' });
  await story.getByText('1 of 5').waitFor();
  await page.getByRole('link', { name: 'Inspect' }).click();
  await page.goBack();
  await page.locator('.stage [data-node=n3] circle').first().click({ force: true });
  await story.getByText('2 of 5').waitFor();
  await page.getByRole('link', { name: 'Inspect' }).click();
  await page.reload();
  await page.getByRole('banner').getByText('The first election').waitFor();
  await page.getByRole('heading', { name: 'Inspect a Raft cluster' }).waitFor();
  await page.getByRole('link', { name: 'Play' }).click();
  await story.getByText('2 of 5').waitFor();
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

it('names the mistake of a story file beside its button, and shows a good file in Play', async () => {
  const { page } = await openPlayground({ path: '#/learn' });
  const choose = (text: string) =>
    page
      .getByLabel('Open a story file')
      .setInputFiles({ name: 'mine.yaml', mimeType: 'text/yaml', buffer: Buffer.from(`\uFEFF${text}`, 'utf16le') });
  await choose('title: Mine');
  const problem = page
    .getByRole('alert')
    .getByText(/^mine.yaml does not open.\s+Line 1: summary is missing.\s+Line 1: seed/);
  await problem.waitFor();
  await choose('title: Mine\nsummary: Short\nseed: 1\nsteps:\n  - say: That is all.');
  await page.getByRole('region', { name: 'Story: Mine' }).waitFor();
  expect(await problem.count()).toBe(0);
});

it('returns to the step before, with the cluster as it was', async () => {
  const { page, consoleErrors, pageErrors } = await openPlayground({ viewport: { width: 1440, height: 900 } });
  const story = await openSplitStory(page);
  await playOn(page, story, '2 of 5');
  const { clock, nodes } = await getStatus(page);
  await playOn(page, story, '3 of 5');
  await story.getByRole('button', { name: 'Back', exact: true }).click();
  await story.getByText('2 of 5').waitFor();
  const now = await getStatus(page);
  expect(now.clock.nowUs).toBe(clock.nowUs);
  expect(now.nodes).toEqual(nodes);
  // The story goes on from there, and can go back to its start.
  await playOn(page, story, '3 of 5');
  for (const step of ['2 of 5', '1 of 5']) {
    await story.getByRole('button', { name: 'Back', exact: true }).click();
    await story.getByText(step).waitFor();
  }
  expect(await story.getByRole('button', { name: 'Back', exact: true }).count()).toBe(0);
  expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

it('explains the moment that the screen shows, also an earlier one', async () => {
  const { page } = await openPlayground({ viewport: { width: 1440, height: 900 } });
  const story = await openSplitStory(page);
  await playOn(page, story, '2 of 5');
  await story.getByText('Now two nodes lead').waitFor();
  // Shift-E shows the previous election.
  await page.keyboard.press('E');
  await story.getByText('1 of 5').waitFor();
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
  await playOn(page, story, '2 of 5');
  const box = await answer.boundingBox();
  if (box === null) throw new Error('There is no answer.');
  await playOn(page, story, '3 of 5');
  await page.mouse.move(box.x + 20, box.y + 10);
  await story.getByRole('button', { name: 'Back', exact: true }).press('Enter');
  await story.getByText('2 of 5').waitFor();
  await expect.poll(() => answer.evaluate((element) => element.matches(':hover'))).toBe(true);
  expect(await colorOf(answer)).toBe(plain);
  await page.mouse.move(box.x + 24, box.y + 12);
  await expect.poll(() => colorOf(answer)).not.toBe(plain);
});
