import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { FEW_FRAMES_MS, openPage } from '../support/browser.ts';
import { findCenter, openPausedPlayground, runCommand } from '../support/playground.ts';
import { settle } from '../support/screen-checks.ts';

const laptop = { width: 1366, height: 650 };
const phone = { width: 390, height: 664 };

async function savePicture(page: Page, name: string): Promise<void> {
  const folder = process.env['SCREENSHOTS'];
  if (folder !== undefined) await page.screenshot({ path: `${folder}/room-${name}.png` });
}

/** The lines of the headline that lie under the hint. Runs in the page. */
function findCovered(hint: Element): readonly string[] {
  const box = hint.getBoundingClientRect();
  return [...document.querySelectorAll('.headline > *')].flatMap((line) => {
    const range = new Range();
    range.selectNodeContents(line);
    const { right, top } = range.getBoundingClientRect();
    const isCovered = line.checkVisibility({ visibilityProperty: true }) && right > box.left && top < box.bottom;
    return isCovered ? line.textContent : [];
  });
}

it('no hint covers the headline, and a hint has its hover colour only under a mouse', async () => {
  const { page } = await openPage({ viewport: phone, hasTouch: true, frameMs: FEW_FRAMES_MS });
  const hint = page.getByRole('group', { name: 'First steps' });
  const button = hint.getByRole('button').first();
  const readColor = () => button.evaluate((element) => getComputedStyle(element).backgroundColor);
  for (const step of ['1 of 4', '2 of 4', '3 of 4', '4 of 4', 'Next']) {
    await hint.getByRole('button', { name: step, disabled: false }).waitFor();
    expect.soft(await readColor(), step).toBe('rgba(0, 0, 0, 0)');
    for (const size of [{ width: 1040, height: 700 }, { width: 700, height: 500 }, phone]) {
      await page.setViewportSize(size);
      await page.locator(`.stage-area[data-shape=${size.width > 700 ? 'wide' : 'narrow'}]`).waitFor();
      expect.soft(await hint.evaluate(findCovered), `${step} at ${size.width}`).toEqual([]);
      await savePicture(page, `hint-${step[0]}-${size.width}`);
    }
    await (step === 'Next' ? button.hover() : button.tap());
  }
  const { y = NaN, height = NaN } = (await hint.boundingBox()) ?? {};
  await expect.poll(async () => (await findCenter(page, 'n1')).y - y - height).toBeGreaterThan(24);
  await savePicture(page, 'lesson');
  await expect.poll(readColor).not.toBe('rgba(0, 0, 0, 0)');
});

it('on a laptop a decision by hand is whole, and the diagram grows with its lanes', async () => {
  const { page } = await openPausedPlayground({ viewport: laptop });
  await page.evaluate(async () => {
    await whitewater.reset({ seed: 77 });
    await whitewater.pause();
    await whitewater.advanceTo(600);
    await whitewater.byHand(true);
    const { leader = '' } = await whitewater.status();
    const operation = { type: 'set', key: 'x', value: '5' } as const;
    await whitewater.act({ type: 'request', client: 'c1', requestId: 'r1', operation, to: leader });
  });
  await page.getByRole('tab', { name: /^Node/ }).click();
  const card = page.locator('.decision-card', { hasText: 'appends the request' });
  await card.waitFor();
  await settle(page);
  await savePicture(page, 'by-hand');
  expect.soft(await card.evaluate((element) => element.scrollHeight - element.clientHeight)).toBe(0);

  await page.evaluate(async () => {
    await whitewater.reset({ seed: 77, nodes: 9 });
    await whitewater.pause();
    await whitewater.advanceTo(600);
  });
  // The labels and the axis take 78 px, and a name 11 px.
  await expect
    .poll(async () => (await page.locator('.time canvas').first().boundingBox())?.height)
    .toBeGreaterThanOrEqual(78 + 9 * 11);
  await savePicture(page, 'nine-lanes');
});

it('on a laptop the first challenge leaves room for three lines of the timeline', async () => {
  const { page } = await openPausedPlayground({ viewport: laptop, path: '#/learn' });
  await page.locator('.ladder button').first().click();
  await page.locator('.challenge-goal').waitFor();
  await settle(page);
  const { y = NaN } = (await page.getByRole('tabpanel', { name: 'Timeline' }).boundingBox()) ?? {};
  await savePicture(page, 'challenge');
  expect(laptop.height - y).toBeGreaterThanOrEqual(3 * 28);
});

/** The titles of sides that lie under a button of this row. Runs in the page. */
function findCoveredTitles(row: Element): readonly string[] {
  const buttons = [...row.children].map((button) => button.getBoundingClientRect());
  return [...document.querySelectorAll('.stage .island text')].flatMap((title) => {
    const { left, right, top, bottom } = title.getBoundingClientRect();
    const isCovered = buttons.some(
      (box) => right > box.left && left < box.right && bottom > box.top && top < box.bottom,
    );
    return isCovered ? title.textContent : [];
  });
}

it.each(['with', 'without'])('Heal all and Revive all cover the title of no side, %s a hint', async (hint) => {
  const { page } = await openPausedPlayground();
  await page.evaluate(() => whitewater.advanceTo(2_000));
  if (hint === 'without') await page.locator('.first-step .icon-button').click();
  for (const command of ['split 1 5 | 2 3 | 4', 'split 1 5 | 2 | 3 | 4', 'kill 1 2 3']) {
    await runCommand(page, command);
    await page
      .getByRole('button', { name: command.startsWith('kill') ? 'Revive all' : 'Heal all', exact: true })
      .waitFor();
    for (const size of [
      { width: 911, height: 512 },
      { width: 1040, height: 700 },
      phone,
      laptop,
      { width: 1280, height: 800 },
    ]) {
      await page.setViewportSize(size);
      await settle(page);
      const where = `${command} at ${size.width}`;
      expect(await page.locator('.stage .island text').count(), where).toBeGreaterThan(0);
      expect.soft(await page.locator('.repair-buttons').evaluate(findCoveredTitles), where).toEqual([]);
    }
  }
});
