import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page, ViewportSize } from 'playwright-core';
import { describe, expect, it, onTestFinished } from 'vitest';
import { noteAnnouncements, readAnnouncements } from '../support/announcements.ts';
import { FEW_FRAMES_MS, type OpenedPage, openPage } from '../support/browser.ts';
import { followFeatureTable } from '../support/feature-table.ts';
import { pasteIntoBox, saveShared, waitForStatus } from '../support/playground.ts';
import { noteCaptions, steps, type Visitor } from '../support/tour-steps.ts';

function createVisitor(page: Page, hasTouch: boolean): Visitor {
  const press = (target: Locator) => (hasTouch ? target.tap() : target.click());
  const pressButton = (name: string | RegExp) => press(page.getByRole('button', { name, exact: true }));
  return {
    press: (selector, hasText, place = 0) => press(page.locator(selector, { hasText }).nth(place)),
    pressButton,
    reload: () => page.reload(),
    countRowHeaders: (name) => page.getByRole('rowheader', { name }).count(),
    evaluate: (expression) => page.evaluate(expression),
  };
}

/** Saves two pictures a second in the folder that `SCREENSHOTS` names. */
function saveStrip(page: Page, name: string): void {
  const folder = process.env['SCREENSHOTS'];
  if (folder === undefined) return;
  let count = 0;
  const timer = setInterval(() => {
    const path = join(folder, `${name}-${String(count++).padStart(3, '0')}.jpg`);
    // A page that reloads or closes gives no picture.
    page.screenshot({ path, caret: 'initial', timeout: 2_000 }).catch(() => undefined);
  }, 500);
  onTestFinished(() => clearInterval(timer));
}

function readSection(path: string, title: string): string {
  return (
    readFileSync(path, 'utf8')
      .split(/^## /m)
      .find((text) => text.startsWith(title)) ?? ''
  );
}

/** After each step, the stage, the caption, the logs and the write box are in sight, and only captions were announced. */
async function followTour(viewport: ViewportSize, hasTouch: boolean): Promise<OpenedPage> {
  const headings = [...readSection('README.md', 'First tour').matchAll(/^(?:\d+\. |- )?\*\*(.*?)\*\*/gm)].map(
    ([, heading]) => heading,
  );
  expect(headings).toEqual(Object.keys(steps));
  const opened = await openPage({
    viewport,
    hasTouch,
    frameMs: FEW_FRAMES_MS,
    initScript: `${noteCaptions};${noteAnnouncements}`,
  });
  const { page } = opened;
  saveStrip(page, hasTouch ? 'phone' : 'laptop');
  for (const [heading, step] of Object.entries(steps)) {
    await step(createVisitor(page, hasTouch));
    if (heading === 'Kill the leader.') {
      await expect
        .poll(async () => (await readAnnouncements(page)).map(({ text }) => text).join('\n'))
        .toMatch(
          /The leader n\d is down.*(?:timed out|each started an election|became candidates).*n\d won the election/s,
        );
    }
    // The dialog of the export has status lines of its own.
    if (heading === 'Export the timeline.') break;
    expect
      .soft(
        (await readAnnouncements(page)).filter(({ isCaption, text }) => !isCaption || text.startsWith('Starting…')),
        heading,
      )
      .toEqual([]);
    for (const part of ['.stage', '.caption', '.log-row[data-node=n5]', '.command-line']) {
      await page.locator(part).waitFor();
      const { y = NaN, height = NaN } = (await page.locator(part).boundingBox()) ?? {};
      expect(y >= 0 && y + height <= viewport.height, `${part} after "${heading}"`).toBe(true);
    }
  }
  const report = await saveShared(page.getByRole('dialog', { name: 'Share and export' }));
  expect(report.toString()).toMatch(/x=5.*x=7.*n\d is killed/s);
  if (hasTouch) await page.getByRole('tab', { name: 'Keys' }).tap();
  await expect.poll(() => page.getByRole('region', { name: 'Data' }).innerText()).toMatch(/\bx\s+7\b/);
  return opened;
}

async function followByHand(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'By hand', exact: true }).click();
  await page.getByRole('button', { name: 'By hand', pressed: true }).waitFor();
  await pasteIntoBox(page, /```text([^`]+)```/.exec(readSection('docs/play/by-hand.md', 'A first example'))?.[1] ?? '');
  await waitForStatus(page, 'n2 commits x=1', ({ leader, nodes }) => leader === 'n2' && nodes[1]?.store['x'] === '1');
  await page.getByRole('button', { name: 'Send a heartbeat' }).waitFor();
}

describe('The README', () => {
  it('has a first tour that works, and the tutorials of the manual work after it', { timeout: 600_000 }, async () => {
    const { page, pageErrors } = await followTour({ width: 1366, height: 650 }, false);
    await followByHand(page);
    await followFeatureTable(page, readSection('docs/guides/play.md', 'What its Raft has'));
    expect(pageErrors).toEqual([]);
  });

  it('has a first tour that works on a phone', async () => {
    const { pageErrors } = await followTour({ width: 390, height: 664 }, true);
    expect(pageErrors).toEqual([]);
  });
});
