import type { Page } from 'playwright-core';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { OpenedPage } from '../support/browser.ts';
import { findCenter, openPausedPlayground, pasteIntoBox } from '../support/playground.ts';
import { findViolations, settle } from '../support/screen-checks.ts';

let opened: OpenedPage;
let page: Page;
beforeEach(async () => {
  opened = await openPausedPlayground({ viewport: { width: 1366, height: 650 } });
  ({ page } = opened);
});
afterEach(() => {
  expect([...opened.consoleErrors, ...opened.pageErrors]).toEqual([]);
});

const START = 'reset nodes 3; by-hand on; timeout 1; deliver all';

const play = (lines: string) => pasteIntoBox(page, lines.replaceAll('; ', '\n'));

function nodesWith(selector: string): Promise<readonly (string | null)[]> {
  return page
    .locator(`.stage .node:has(${selector})`)
    .evaluateAll((nodes) => nodes.map((node) => node.getAttribute('data-node')));
}

// test/transcripts/drawn-members.system.test.tsx has the other marks of members.
test('a chip names its change, and a click on a node shows both sets of its joint configuration, also to a screen reader', async () => {
  await play(`${START}; remove 3`);
  const chip = page.locator('.waiting-layer').getByRole('button', { name: 'Deliver n1 to n2: remove n3' });
  expect(await chip.locator('..').locator('.chip-mark').textContent()).toContain('remove n3');

  await play(`${START}; add 4 learner; deliver all; members 1 2 4 joint`);
  await expect.poll(() => nodesWith('.joint-half'), { timeout: 20_000 }).toEqual(['n1']);
  const { x, y } = await findCenter(page, 'n1');
  await page.mouse.click(x, y);
  const voters = page.getByRole('toolbar', { name: 'Actions on n1' }).getByRole('status');
  expect(await voters.innerText()).toMatch(/^Its old voters: n1, n2 and n3\..*\nIts new voters: n1, n2 and n4\./);
  expect(await nodesWith('.counted-ring.old')).toEqual(['n1', 'n2', 'n3']);
  expect(await page.locator('.stage [data-node=n4] desc').textContent()).toContain('a new voter for n1');
  await settle(page);
  expect(await findViolations(page)).toEqual([]);
});
