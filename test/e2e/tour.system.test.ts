import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright-core';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openPage } from './browser.ts';

/** A person with a mouse and keys, or with a finger. The clock runs, and nothing calls `whitewater.*`. */
interface Visitor {
  readonly page: Page;
  readonly hasTouch: boolean;
}

const press = ({ hasTouch }: Visitor, target: Locator) => (hasTouch ? target.tap() : target.click());
const pressButton = (visitor: Visitor, name: string | RegExp) =>
  press(visitor, visitor.page.getByRole('button', { name, exact: true }));
const nodes = ({ page }: Visitor, status: string) => page.locator(`.stage [data-node][data-status=${status}]`);
const pressNode = (visitor: Visitor, status: string, place = 0) =>
  press(visitor, nodes(visitor, status).nth(place).locator('.node-name'));

async function write(visitor: Visitor, line: string): Promise<void> {
  const { page, hasTouch } = visitor;
  const box = page.getByRole('combobox', { name: /^Command line/ });
  await (hasTouch ? box.tap() : box.waitFor());
  await page.keyboard.type(line);
  await (hasTouch ? pressButton(visitor, 'Write') : page.keyboard.press('Enter'));
}

/** The page notes each caption, so that a slow test misses none. */
const noteCaptions = `
  globalThis.captions = new Set();
  new MutationObserver(() => captions.add(document.querySelector('.caption')?.textContent))
    .observe(document, { subtree: true, childList: true, characterData: true });`;

const readCaption = ({ page }: Visitor, words: RegExp) =>
  expect.poll(() => page.evaluate<string>('[...captions].join("\\n")')).toMatch(words);

/** Waits until that many logs have committed the index. A further election adds a no-op, so they can be ahead. */
async function expectCommitted({ page }: Visitor, index: number, logs: number): Promise<void> {
  const name = new RegExp(` ([${index}-9]|\\d\\d) committed`);
  await expect.poll(() => page.getByRole('rowheader', { name }).count(), { interval: 250 }).toBe(logs);
}

/** The steps of the first tour in the README, by heading. */
const steps: Readonly<Record<string, (visitor: Visitor) => Promise<void>>> = {
  'Watch the first election.': async (visitor) => {
    await readCaption(visitor, /won the election, and wrote a no-op/);
    await expectCommitted(visitor, 1, 5);
  },
  'Write a key.': async (visitor) => {
    await write(visitor, 'x=5');
    await readCaption(visitor, /x=5 is safe/);
    await expectCommitted(visitor, 2, 5);
  },
  'Kill the leader.': async (visitor) => {
    await pressNode(visitor, 'leader');
    await pressButton(visitor, 'Kill');
    await readCaption(visitor, /The leader n\d is down/);
    await expectCommitted(visitor, 3, 4);
  },
  'Revive the killed node.': async (visitor) => {
    await pressNode(visitor, 'down');
    await pressButton(visitor, 'Revive');
    await expectCommitted(visitor, 3, 5);
  },
  'Partition the network.': async (visitor) => {
    await pressButton(visitor, 'Partition');
    await pressNode(visitor, 'follower', 0);
    await pressNode(visitor, 'follower', 1);
    await pressButton(visitor, /^Cut off n\d and n\d/);
    await nodes(visitor, 'candidate').first().waitFor();
    await write(visitor, 'x=6');
    await readCaption(visitor, /x=6 is safe/);
    await expectCommitted(visitor, 4, 3);
  },
  'Heal the network.': async (visitor) => {
    await pressButton(visitor, 'Heal');
    await readCaption(visitor, /came back with term \d+, so n\d had to step down/);
    await expectCommitted(visitor, 5, 5);
  },
  'Watch it again.': async (visitor) => {
    await press(visitor, visitor.page.getByRole('tab', { name: 'Timeline' }));
    await press(visitor, visitor.page.getByRole('region', { name: 'Episodes' }).getByText(/is killed, and n\d takes/));
    await pressButton(visitor, 'Replay');
    await nodes(visitor, 'down').waitFor();
    await pressButton(visitor, 'Back to live');
    await expectCommitted(visitor, 5, 5);
  },
  'Reload the page.': async (visitor) => {
    await visitor.page.reload();
    await readCaption(visitor, /power failure/);
    await expectCommitted(visitor, 6, 5);
  },
};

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

describe('The first tour in the README', () => {
  it('has the steps of this test', () => {
    const tour = /## First tour\n(.*?)\n## /s.exec(readFileSync('README.md', 'utf8'))?.[1] ?? '';
    expect([...tour.matchAll(/^\d+\. \*\*(.*?)\*\*/gm)].map(([, heading]) => heading)).toEqual(Object.keys(steps));
  });

  it.each([
    ['laptop', { width: 1366, height: 650 }, false],
    ['phone', { width: 390, height: 664 }, true],
  ])(
    'works on a %s, with the stage, the caption, the logs and the write box in sight',
    async (name, viewport, hasTouch) => {
      const { page, pageErrors } = await openPage({ viewport, hasTouch, initScript: noteCaptions });
      saveStrip(page, name);
      for (const [heading, step] of Object.entries(steps)) {
        await step({ page, hasTouch });
        for (const part of ['.stage', '.caption', '.log-row[data-node=n5]', '.command-line']) {
          await page.locator(part).waitFor();
          const { y = NaN, height = NaN } = (await page.locator(part).boundingBox()) ?? {};
          expect(y >= 0 && y + height <= viewport.height, `${part} after "${heading}"`).toBe(true);
        }
      }
      if (hasTouch) await page.getByRole('tab', { name: 'Keys' }).tap();
      await expect.poll(() => page.getByRole('region', { name: 'Data' }).innerText()).toMatch(/\bx\s+6\b/);
      expect(pageErrors).toEqual([]);
    },
  );
});
