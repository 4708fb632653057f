import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { FEW_FRAMES_MS, type OpenedPage, openPage, type OpenPageOptions } from '../support/browser.ts';
import {
  goToPlace,
  openPausedPlayground,
  openShare,
  playUntil,
  runCommand,
  saveExport,
  saveShared,
  writeKey,
} from '../support/playground.ts';
import { readTranslated } from '../support/translator.ts';

const options: OpenPageOptions = { isTranslated: true, viewport: { width: 1366, height: 650 } };

const expectTranslated = (page: Page, selector: string, words: RegExp) =>
  expect.poll(() => readTranslated(page, selector)).toMatch(words);

/** The stand-in reports old words as an error. */
const expectNoError = ({ pageErrors, consoleErrors }: OpenedPage) =>
  expect([...pageErrors, ...consoleErrors]).toEqual([]);

const elect = (page: Page) => playUntil(page, ({ leader }) => leader !== undefined, 'a leader is elected');

describe('A page that the browser translates', () => {
  it('goes on through a write and a failover, and explains them in Play', async () => {
    const opened = await openPage({ ...options, frameMs: FEW_FRAMES_MS });
    const { page } = opened;
    await expectTranslated(page, '.headline', /^n\d is the leaderTerm 1/);
    await expectTranslated(page, '.first-step', /^Write x=5It is safe/);
    await runCommand(page, 'x=5');
    await expectTranslated(page, '.caption', /x=5 is safe/);
    await runCommand(page, 'kill leader');
    await expectTranslated(page, '.headline', /is the leaderTerm [2-9]/);
    await page.getByRole('button', { name: 'Why?' }).click();
    await expectTranslated(page, '.why p', /§/);
    await page.keyboard.press('Escape');
    await page.getByRole('tab', { name: /Timeline/ }).click();
    await page.getByRole('button', { name: /is killed/ }).click();
    await expectTranslated(page, '.episode-words', /n\d/);
    expect(await readTranslated(page, 'header, .stage, .log-grid, [role=tablist], .episode-actions')).toBe('');
    expectNoError(opened);
  });

  it('keeps its translated words while only a number runs, and keeps its live regions and the focus', async () => {
    const opened = await openPausedPlayground(options);
    const { page } = opened;
    const advance = (ms: number) =>
      page.evaluate(async (by) => whitewater.advanceTo((await whitewater.status()).clock.nowUs / 1_000 + by), ms);
    const { leader = '' } = await elect(page);
    const region = await page.locator('.caption [aria-live]').elementHandle();
    const why = page.getByRole('button', { name: 'Why?' });
    await why.focus();
    await page.evaluate(async (node) => {
      await whitewater.act({ type: 'set-elections', isManual: true });
      await whitewater.act({ type: 'kill', node });
    }, leader);
    await advance(500);
    await expectTranslated(page, '.headline p', /^For {2}now/);
    const words = await page.locator('.headline p font').first().elementHandle();
    await advance(500);
    await page.locator('.headline p', { hasText: 'For 1.0 s now' }).waitFor();
    expect(await page.evaluate((kept) => kept.map((one) => one.isConnected), [words, region])).toEqual([true, true]);
    expect(await why.and(page.locator(':focus')).count()).toBe(1);
    expectNoError(opened);
  });

  it('takes a click on a hint whose words change during the press', async () => {
    const opened = await openPausedPlayground(options);
    const { page } = opened;
    await elect(page);
    const hint = page.locator('.first-step > button').first();
    await expectTranslated(page, '.first-step', /^Write x=5/);
    await hint.evaluate((button) => button.addEventListener('click', () => (document.title = 'clicked')));
    await hint.locator('b').hover();
    await page.mouse.down();
    await writeKey(page, 'x', '5');
    await expectTranslated(page, '.first-step', /^(?!Write x=5)./);
    await page.mouse.up();
    expect(await page.title()).toBe('clicked');
  });

  it('exports the English text', async () => {
    const { page } = await openPausedPlayground(options);
    await elect(page);
    await expectTranslated(page, '.headline', /is the leader/);
    await page.evaluate(() => {
      for (const font of document.querySelectorAll('font > font')) font.textContent = 'Wort';
    });
    const report = await saveExport(page, 'html');
    expect(report).toContain('leader');
    expect(report).not.toMatch(/Wort|notranslate/);
    const dialog = await openShare(page, 'Picture');
    await dialog.getByRole('radio', { name: 'SVG' }).click();
    const picture = String(await saveShared(dialog));
    expect(picture).toContain('is the leader');
    expect(picture).not.toContain('>Wort<');
  });

  it('plays a chapter of Learn, and explains a term that stands before a full stop', async () => {
    const opened = await openPausedPlayground({ ...options, path: '#/learn' });
    const { page } = opened;
    await expectTranslated(page, '.page-head', /^Learn RaftHow several computers/);
    await page.getByRole('button', { name: 'Start the course' }).click();
    const story = page.locator('.story');
    const term = page.locator('.story-words .unbroken', { hasText: /\.$/ }).getByRole('button').first();
    const seen = new Set<string>();
    while (seen.size < 2 || (await story.getAttribute('data-phase')) !== 'ended') {
      await page.locator('.story[aria-busy=false]:not([data-phase=playing])').waitFor();
      await expectTranslated(page, '#story-text', /\w/);
      if (await term.isVisible()) {
        await term.hover();
        await expectTranslated(page, '[role=tooltip]', /§/);
        expect(await term.getAttribute('aria-describedby')).toBe(await page.getByRole('tooltip').getAttribute('id'));
        seen.add('term');
      }
      const choice = page.locator('.story-question button[aria-disabled=false]').first();
      if (await choice.isVisible()) {
        await expectTranslated(page, '.story-question button', /\w/);
        await choice.click();
        await expectTranslated(page, '.story-verdict', /^(Right|Not quite)\./);
        seen.add('answer');
      }
      await page.locator('.story-next').click();
    }
    expectNoError(opened);
  });

  it('explains Build, Lab and Inspect', async () => {
    const opened = await openPausedPlayground({ ...options, path: '?lab=size&nodes=3&latency=0.5&sync=0.2' });
    const { page } = opened;
    await expectTranslated(page, '.lab-answer', /nodes/);
    await goToPlace(page, 'Build');
    await expectTranslated(page, '.build', /Begin with elections/);
    await page.getByRole('radio', { name: 'Find the mistake' }).click();
    await expectTranslated(page, '.build', /votes for itself and then for n\d/);
    expect(await readTranslated(page, '.cm-editor')).toBe('');
    await goToPlace(page, 'Inspect');
    const report = '[aria-label="What happened to this cluster"]';
    await page.locator('.paste-examples').getByRole('button').first().click();
    await expectTranslated(page, report, /\w+ \w+ \w+ \w+/);
    const first = await readTranslated(page, report);
    await page.locator('.paste-examples').getByRole('button').last().click();
    await expect.poll(() => readTranslated(page, report)).not.toBeOneOf(['', first]);
    expectNoError(opened);
  });

  it('explains an embedded cluster', async () => {
    const opened = await openPage({ ...options, path: '?embed=ring,logs', frameMs: FEW_FRAMES_MS });
    await expectTranslated(opened.page, '.caption', /won the election/);
    await expectTranslated(opened.page, '.headline', /is the leader/);
    expectNoError(opened);
  });
});
