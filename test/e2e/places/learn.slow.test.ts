import type { Page } from 'playwright-core';
import { afterEach, describe, expect, inject, it } from 'vitest';
import { decodeStory, encodeStory } from '../../../src/play/control/run/run-link.ts';
import { course, ladder } from '../../../src/learn/library.ts';
import { scaled } from '../../support/scale.ts';
import { type OpenedPage, openPage, type OpenPageOptions } from '../support/browser.ts';
import { getStatus, waitForStatus } from '../support/playground.ts';
import { findViolations, settle } from '../support/screen-checks.ts';

const MINE = `title: Mine
summary: Short
seed: 77
config: { nodes: 3 }
steps:
  - say: Look at the ring.
    ask: { question: Which node will lead?, answer: n3, because: Its timer is the shortest. }
    do: until n3 leads
  - say: That is all.
`;
const link = `#${encodeStory(MINE)}`;
const challengeLink = `#${encodeStory(ladder[0]?.yaml ?? '')}`;

const pages: OpenedPage[] = [];
afterEach(() => {
  for (const { consoleErrors, pageErrors } of pages.splice(0)) expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

async function open(path: string, options: OpenPageOptions = {}): Promise<Page> {
  const opened = await openPage({ path, reducedMotion: 'reduce', ...options });
  pages.push(opened);
  return opened.page;
}

async function click(page: Page, ...names: readonly string[]): Promise<void> {
  for (const name of names) await page.getByRole('button', { name, exact: true }).click();
}

const waitForStep = (page: Page, step: number, phase = 'reading') =>
  page.locator(`.story[data-step="${step}"][data-phase=${phase}][aria-busy=false]`).waitFor();

describe('the course', () => {
  it('saves the step and the score of a chapter, and leads to the next one', async () => {
    const page = await open('#/learn');
    await click(page, 'Start the course', 'Next', 'Next', 'It refuses');
    await page.getByRole('button', { name: 'It refuses Wrong answer' }).waitFor();
    await page.getByRole('button', { name: 'It accepts Right answer' }).waitFor();
    expect(await findViolations(page)).toEqual([]);
    await click(page, 'Next', 'All chapters');
    await page.reload();
    await click(page, 'Continue');
    await waitForStep(page, 4);
    await click(page, 'Next', 'Yes, A and B are enough', 'Next', 'Next', 'Next');
    await page.getByRole('heading', { name: 'The rule' }).waitFor();
    expect(await page.locator('.story-words').innerText()).not.toContain('1 of 2');
    await click(page, 'Next chapter');
    await page.getByRole('region', { name: 'Story: Elections' }).locator(':focus').waitFor();
    await page.keyboard.press('PageUp');
    await waitForStep(page, 7);
    await page.getByRole('link', { name: 'Learn' }).click();
    await page.getByRole('link', { name: /The problem.*1 of 2 right/ }).waitFor();
    expect(await findViolations(page)).toEqual([]);
  });

  it('forgets a wrong answer on Restart, also over a reload', async () => {
    const page = await open('#/learn');
    await click(page, 'Start the course', 'Next', 'Next', 'It refuses', 'Restart');
    await waitForStep(page, 1);
    await page.reload();
    await click(page, 'Next', 'Next', 'It accepts', 'Next', 'Next', 'Yes, A and B are enough', 'Next', 'Next', 'Next');
    await click(page, 'All chapters');
    await page.getByRole('link', { name: /The problem.*2 of 2 right/ }).waitFor();
  });

  it('returns from an exercise to the ending, and opens a finished chapter at its start', async () => {
    const page = await open('#/learn/disk');
    await click(page, 'Next', 'No, it has voted');
    while ((await page.locator('.story[aria-busy=false]').getAttribute('data-phase')) !== 'ended') {
      await page.keyboard.press('PageDown');
    }
    for (const name of ['Practice: votes', 'Challenge: A forgotten vote']) {
      await page.getByText(name).click();
      await page.waitForURL(({ hash }) => hash !== '#/learn/disk');
      await page.locator('.story').waitFor({ state: 'detached' });
      await page.goBack();
      await waitForStep(page, 8, 'ended');
    }
    await click(page, 'All chapters');
    await page.getByRole('link', { name: /Term and vote on disk.*1 of 2 right/ }).click();
    await waitForStep(page, 1);
  });

  it('goes back to an unfinished chapter at its saved step', async () => {
    const page = await open('#/learn');
    await click(page, 'Start the course', 'Next');
    await waitForStep(page, 2);
    await click(page, 'All chapters');
    await page.getByRole('link', { name: /Elections/ }).click();
    await page.getByRole('region', { name: 'Story: Elections' }).locator(':focus').waitFor();
    await page.keyboard.press('PageUp');
    const story = page.locator('.story[aria-busy=false]').filter({ hasText: 'The problem' });
    expect(await story.getAttribute('data-step')).toBe('2');
  });

  const chapterIds = course.flatMap(({ chapters }) => chapters.map(({ id }) => id));
  const lastIds = chapterIds.slice(-scaled(chapterIds.length));

  it.each([
    ['a projector', '?present', { width: 1280, height: 720 }, lastIds],
    ['a laptop', '', { width: 1366, height: 650 }, lastIds],
    ['a phone', '', { width: 390, height: 664 }, chapterIds],
  ])(
    'goes to Build by Page Down alone, and no step scrolls or moves its answers on %s',
    { tags: ['slow'] },
    async (_, search, viewport, ids) => {
      const page = await open(`${search}#/learn/${ids[0]}`, { viewport });
      await waitForStep(page, 1);
      await settle(page);
      const seen = new Set<string>();
      const faults: string[] = [];
      const answersOfSteps = new Map<string, string>();
      while (!page.url().endsWith('#/build')) {
        const { id, step, phase, answers, extraPx } = await page
          .locator('.story[aria-busy=false]')
          .evaluate((story) => ({
            id: location.hash.replace('#/learn/', ''),
            step: story.getAttribute('data-step'),
            phase: story.getAttribute('data-phase'),
            answers: JSON.stringify(
              [...story.querySelectorAll('.story-question button')].map((one) => one.getBoundingClientRect()),
            ),
            extraPx: Math.max(
              ...[...document.querySelectorAll('html, .story-words, .story .log-grid')].map(
                (box) => box.scrollHeight - box.clientHeight,
              ),
            ),
          }));
        seen.add(id);
        const where = `${id} ${step}`;
        if (extraPx > 1) faults.push(`${where} ${phase}: scrolls by ${extraPx} px`);
        if (phase === 'reading') answersOfSteps.set(where, answers);
        if (phase === 'answered' && answers !== answersOfSteps.get(where)) faults.push(`${where}: the answers move`);
        await page.keyboard.press('PageDown');
        await page.locator('.story[aria-busy=false], [aria-current=page]:text("Build")').waitFor({ state: 'attached' });
      }
      expect([...seen]).toEqual(ids);
      expect(faults).toEqual([]);
    },
  );

  it('plays the second ending of Figure 8 by itself, and gives the first one to Play after Back', async () => {
    // This step of the chapter's first version is now the return to (c).
    const initScript = `localStorage.setItem('whitewater.chapter.figure-8', '{"step":9,"answers":{},"isDone":false}')`;
    const page = await open('#/learn/figure-8', { initScript });
    await waitForStep(page, 11);
    await expect.poll(() => page.locator('.waiting-pointer').count()).toBe(2);
    expect(await page.locator('.story .waiting-layer [role=button]').count()).toBe(0);
    await click(page, 'Next');
    await waitForStep(page, 12);
    expect((await getStatus(page)).leader).toBe('n1');
    await click(page, 'Back', 'Back');
    await waitForStep(page, 10);
    await click(page, 'Continue in Play');
    await page.getByRole('button', { name: 'Back to my cluster' }).waitFor();
    await waitForStatus(page, 'n5 leads term 5', ({ leader, nodes }) => leader === 'n5' && nodes[4]?.term === 5);
  });

  it('has two majorities that mouse, finger and keys move, and that always share a server', async () => {
    const initScript = `localStorage.setItem('whitewater.chapter.the-problem', '{"step":6,"answers":{},"isDone":false}')`;
    const page = await open('#/learn/the-problem', { initScript });
    const sliders = page.getByRole('figure', { name: 'Two majorities' }).getByRole('slider');
    const [first, second] = [sliders.first(), sliders.last()];
    const readShared = () => page.getByRole('figure', { name: 'Two majorities' }).getByRole('status').innerText();
    await expect.poll(readShared).toBe('B and C are in both.');

    await second.locator('> span').hover();
    await page.mouse.down();
    await page.mouse.move(1_279, 300);
    await page.mouse.up();
    await expect.poll(readShared).toBe('C is in both.');

    await first.press('ArrowRight');
    await expect.poll(readShared).toBe('C and D are in both.');
    await waitForStep(page, 7);

    const { x = 0, y = 0 } = (await first.boundingBox()) ?? {};
    const touch = await page.context().newCDPSession(page);
    await touch.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [{ x: x + 20, y: y + 20 }] });
    await touch.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints: [{ x: x + 400, y: y + 20 }] });
    await touch.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    await expect.poll(readShared).toBe('C, D and E are in both.');
    expect(await findViolations(page)).toEqual([]);
  });

  it('keeps what an earlier version has saved, and ignores damaged progress', async () => {
    const page = await open('#/learn');
    await page.evaluate(() => {
      localStorage.setItem('whitewater.learned', '\nThe first election\nTwo leaders');
      localStorage.setItem('whitewater.chapter.commits', '{"step":');
    });
    await page.reload();
    await expect.poll(() => page.locator('.course [data-done] strong').allInnerTexts()).toEqual(['Elections']);
  });
});

describe('a story', () => {
  it('takes an answer on the stage, survives a reload, and gives its cluster to Play', async () => {
    const page = await open(link, { viewport: { width: 390, height: 844 } });
    await waitForStep(page, 1);
    await page.locator('.story [data-node=n3] circle').first().click({ force: true });
    await page.getByText('Right.', { exact: true }).waitFor();
    expect(await page.getByRole('button', { name: 'Replay' }).isEnabled()).toBe(true);
    expect(await findViolations(page)).toEqual([]);
    await click(page, 'Next');
    await page.reload();
    await click(page, 'Next');
    await page.getByText('1 of 1 right').waitFor();
    await click(page, 'Use this cluster in Play');
    await waitForStatus(
      page,
      'the cluster continues',
      ({ clock, leader, nodes }) => clock.playing && leader === 'n3' && nodes.length === 3,
    );
    await click(page, 'Back to my cluster');
    await waitForStatus(page, 'the own cluster is back', ({ nodes }) => nodes.length === 5);
  });

  it('works by keyboard, and one Enter too many does not answer a question', async () => {
    const page = await open('#/learn/the-problem');
    await page.locator('.story-next:focus').waitFor();
    for (const key of ['Enter', 'Enter', 'Enter']) await page.keyboard.press(key);
    await waitForStep(page, 3);
    await page.getByRole('button', { name: 'It accepts' }).press('Enter');
    await page.getByText('Right.', { exact: true }).waitFor();
    await page.keyboard.press('Enter');
    await waitForStep(page, 4);
  });

  it('is what the header shares, also if the browser refuses to copy', async () => {
    const page = await open(link);
    await waitForStep(page, 1);
    await page.evaluate(() => {
      navigator.clipboard.writeText = () => Promise.reject(new Error('Write permission denied.'));
      Object.assign(document, { execCommand: () => false });
    });
    await click(page, 'Share and export', 'Copy link');
    await page.getByText('The text is selected').waitFor();
    const { hash } = new URL(await page.getByRole('textbox', { name: 'Link' }).inputValue());
    expect(decodeStory(hash)).toBe(MINE);
    expect(await page.getByRole('textbox', { name: 'Frame' }).inputValue()).toContain(`?embed${hash}"`);
  });

  it('names the line and the found value of a broken file in a dialog, until a good file opens', async () => {
    const page = await open('#/learn');
    const choose = (text: string) =>
      page
        .getByLabel('Open a story file')
        .setInputFiles({ name: 'mine.yaml', mimeType: 'text/yaml', buffer: Buffer.from(`\uFEFF${text}`, 'utf16le') });
    await choose(`${MINE}    check: n1 leads`);
    const dialog = page.getByRole('dialog', { name: 'mine.yaml does not open' });
    await dialog.getByText(/^Line 10: “n1 leads” fails in step 2. After the step, n\d/).waitFor();
    await choose(MINE);
    await page.getByRole('region', { name: 'Story: Mine' }).waitFor();
    expect(await dialog.count()).toBe(0);
  });

  it('says what is wrong with its address, on the page and in a frame', async () => {
    const page = await open('about:blank');
    for (const [text, hash] of [
      ['it was cut off', link.slice(0, 40)],
      ['The course has no chapter', '#/learn/election'],
    ]) {
      await page.goto(`${inject('siteUrl')}${hash}`);
      expect(await page.getByRole('dialog').innerText()).toContain(text);
      await page.goto(`${inject('siteUrl')}?embed${hash}`);
      expect(await page.getByRole('alert').innerText()).toContain(text);
    }
  });
});

describe('a frame', () => {
  it.each([
    ['link', `?embed=ring,logs${link}`],
    ['chapter', '?embed#/learn/partitions'],
  ])('plays and restarts the story of a %s, and stores nothing', async (_, path) => {
    const page = await open(path);
    await waitForStep(page, 1);
    const { nodes } = await getStatus(page);
    await click(page, 'Show answer');
    await waitForStep(page, 1, 'answered');
    expect((await getStatus(page)).nodes).not.toEqual(nodes);
    await click(page, 'Restart');
    await waitForStep(page, 1);
    expect((await getStatus(page)).nodes).toEqual(nodes);
    expect(await page.evaluate(() => localStorage.length + sessionStorage.length)).toBe(0);
  });

  it('jumps to a step by mouse, touch and keyboard, and shows what stepping there shows', async () => {
    const page = await open('?embed#/learn/partitions', { hasTouch: true });
    const bar = page.getByRole('slider', { name: 'Step' });
    const look = async (step: number) => {
      await waitForStep(page, step);
      return [(await getStatus(page)).nodes, await page.locator('.story-words').innerText()];
    };
    const first = await look(1);
    while ((await page.locator('.story[aria-busy=false]').getAttribute('data-step')) !== '4') {
      await page.keyboard.press('PageDown');
    }
    const fourth = await look(4);
    await bar.locator('i').first().click();
    expect(await look(1)).toEqual(first);
    await bar.locator('i').nth(3).tap();
    expect(await look(4)).toEqual(fourth);
    await bar.press('Home');
    expect(await look(1)).toEqual(first);
    await page.keyboard.press('End');
    await waitForStep(page, await bar.locator('i').count());
    for (const key of ['Home', 'ArrowRight', 'ArrowRight', 'ArrowRight']) await page.keyboard.press(key);
    expect(await look(4)).toEqual(fourth);
    expect(await findViolations(page)).toEqual([]);
  });

  it('leads from a challenge to the whole page', async () => {
    const page = await open(`?embed${challengeLink}`);
    const address = await page.getByRole('link', { name: 'Open in Whitewater' }).getAttribute('href');
    await page.goto(new URL(address ?? '', page.url()).href);
    await page.getByRole('region', { name: /^Challenge/ }).waitFor();
  });
});
