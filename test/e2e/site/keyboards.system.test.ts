// Chromium emulates the input method and the layout: it gets the events that they would send.
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { openPage } from '../support/browser.ts';
import {
  getRun,
  getStatus,
  goToPlace,
  openPausedPlayground,
  runCommand,
  waitForStatus,
  writeKey,
} from '../support/playground.ts';

const CTRL = 2;
const SHIFT = 8;

async function attachKeyboard(page: Page) {
  const session = await page.context().newCDPSession(page);
  return {
    compose: (text: string) =>
      session.send('Input.imeSetComposition', { text, selectionStart: text.length, selectionEnd: text.length }),
    confirm: (text: string) => session.send('Input.insertText', { text }),
    async pressInInputMethod(...keys: readonly string[]): Promise<void> {
      for (const key of keys) {
        await session.send('Input.dispatchKeyEvent', {
          type: 'rawKeyDown',
          key,
          code: key,
          windowsVirtualKeyCode: 229,
        });
      }
    },
    async press(key: string, code: string, modifiers = 0): Promise<void> {
      const event = { key, code, modifiers };
      await session.send('Input.dispatchKeyEvent', { type: 'keyDown', ...event, text: modifiers & CTRL ? '' : key });
      await session.send('Input.dispatchKeyEvent', { type: 'keyUp', ...event });
    },
  };
}

async function listActions(page: Page): Promise<readonly string[]> {
  return (await getRun(page)).actions.map(({ action }) => action.type);
}

describe('The keys of an input method', () => {
  it('neither choose, run nor close anything in Search, also where they follow the composition as in Safari', async () => {
    const { page } = await openPausedPlayground();
    const keyboard = await attachKeyboard(page);
    await page.keyboard.press('Control+k');
    await page.locator('.palette-input').waitFor();
    await keyboard.compose('kill');
    await page.getByRole('option', { name: /Kill n2/ }).waitFor();
    await keyboard.pressInInputMethod('ArrowDown', 'Tab', 'Escape', 'Enter');
    await keyboard.confirm('kill');
    await keyboard.pressInInputMethod('Enter', 'Escape');
    expect(await page.getByRole('option', { selected: true }).allTextContents()).toEqual([
      expect.stringContaining('Kill n1'),
    ]);
    await page.keyboard.press('Enter');
    await expect.poll(() => listActions(page)).toEqual(['kill']);
  });

  it('do not send the line of the write box', async () => {
    const { page } = await openPausedPlayground();
    const keyboard = await attachKeyboard(page);
    const box = page.getByRole('combobox', { name: /^Command line/ });
    await box.fill('x=');
    await keyboard.compose('すし');
    await keyboard.confirm('寿司');
    await keyboard.pressInInputMethod('Enter');
    expect(await box.inputValue()).toBe('x=寿司');
    await page.keyboard.press('Enter');
    await expect.poll(() => listActions(page)).toEqual(['request']);
  });

  it('reach the editor of Build, and nothing around it', async () => {
    const { page } = await openPausedPlayground();
    const keyboard = await attachKeyboard(page);
    await goToPlace(page, 'Build');
    const editor = page.locator('.cm-content');
    await editor.click();
    const seen = await editor.evaluateHandle((content) => {
      const places: string[] = [];
      content.addEventListener('keydown', () => places.push('editor'));
      addEventListener('keydown', () => places.push('page'));
      return places;
    });
    await keyboard.compose('すし');
    await keyboard.pressInInputMethod('Escape');
    await keyboard.confirm('寿司');
    expect(await seen.jsonValue()).toEqual(['editor']);
    await editor.getByText('寿司').waitFor();
  });

  it('stay in the field of the manual’s search', async () => {
    const { page } = await openPage({ path: 'manual/?search=raft' });
    const keyboard = await attachKeyboard(page);
    await page.locator('.results a').first().waitFor();
    await keyboard.compose('leader');
    await keyboard.pressInInputMethod('ArrowDown', 'Enter', 'Escape');
    expect(await page.locator('dialog[open] input:focus').count()).toBe(1);
  });
});

describe('On a Russian layout', () => {
  it('Ctrl-Z, Ctrl-Y, Ctrl-K and the letters of a node work, and other letters start a write', async () => {
    const { page } = await openPausedPlayground();
    const keyboard = await attachKeyboard(page);
    await page.locator('.stage [data-node=n2]').press('Enter');
    await page.locator('.node-toolbar :focus').waitFor();
    await keyboard.press('л', 'KeyK');
    await expect.poll(() => listActions(page)).toEqual(['kill']);
    await keyboard.press('я', 'KeyZ', CTRL);
    await page.locator('.stage [data-node=n2]:not([data-status=down])').waitFor();
    await keyboard.press('н', 'KeyY', CTRL);
    await page.locator('.stage [data-node=n2][data-status=down]').waitFor();
    await keyboard.press('Ф', 'KeyA', SHIFT);
    await keyboard.press('л', 'KeyK');
    expect(await page.getByRole('combobox', { name: /^Command line/ }).inputValue()).toBe('Фл');
    await keyboard.press('л', 'KeyK', CTRL);
    await page.locator('.palette-input').waitFor();
  });

  it('the full stop steps the clock', async () => {
    const { page } = await openPausedPlayground();
    const box = page.getByRole('combobox', { name: /^Command line/ });
    await box.waitFor();
    await (await attachKeyboard(page)).press('.', 'Slash');
    expect(await box.inputValue()).toBe('');
    await waitForStatus(page, 'the clock has stepped', ({ clock }) => clock.nowUs > 0);
  });

  it('Ctrl-K opens the search of the manual', async () => {
    const { page } = await openPage({ path: 'manual/' });
    await (await attachKeyboard(page)).press('л', 'KeyK', CTRL);
    expect(await page.locator('dialog[open]').count()).toBe(1);
  });
});

it('a letter starts a write, also at the place of a US sign, and so does a Thai mark at the place of a US letter', async () => {
  const { page } = await openPausedPlayground();
  const keyboard = await attachKeyboard(page);
  const box = page.getByRole('combobox', { name: /^Command line/ });
  for (const [key, code] of Object.entries({ ю: 'Period', б: 'Comma', ת: 'Comma', ข: 'Minus', '\u0E31': 'KeyY' })) {
    await box.fill('');
    await box.blur();
    await keyboard.press(key, code);
    expect(await box.inputValue()).toBe(key);
  }
  expect((await getStatus(page)).clock.nowUs).toBe(0);
});

it('a key event without a key, as autofill sends it, causes no error', async () => {
  const { page, pageErrors } = await openPausedPlayground();
  await page
    .getByRole('combobox', { name: /^Command line/ })
    .evaluate((box) => box.dispatchEvent(new Event('keydown', { bubbles: true })));
  await getStatus(page);
  expect(pageErrors).toEqual([]);
});

// With suggestions, Gboard composes plain English too, and its Enter counts as a key of an input method.
it('the field that renames a run asks for no suggestions', async () => {
  const { page } = await openPausedPlayground();
  await writeKey(page, 'x', '5');
  await runCommand(page, 'runs');
  await page.getByRole('region', { name: 'Saved runs' }).locator('[aria-haspopup=menu]').first().click();
  await page.getByRole('menuitem', { name: 'Rename' }).click();
  expect(await page.getByRole('textbox', { name: /^New name of/ }).getAttribute('autocomplete')).toBe('off');
});
