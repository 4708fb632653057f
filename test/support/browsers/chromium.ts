import { chromium, type Page } from 'playwright-core';
import { findChromium } from '../../../scripts/programs/chromium.ts';
import { asJson, COMMAND_MS, type DrivenBrowser, ENTER, type InputAction, limitTime } from './driver.ts';

/** Drives Chromium without a window, by Playwright. */
export async function launchChromium(args: readonly string[]): Promise<DrivenBrowser> {
  const browser = await chromium.launch({ executablePath: findChromium() ?? '', args: [...args], timeout: COMMAND_MS });
  const context = await limitTime(
    'a new context',
    browser.newContext({ locale: 'en-US', permissions: ['clipboard-read', 'clipboard-write'] }),
  );
  context.setDefaultTimeout(COMMAND_MS);
  return {
    async openTab(viewport) {
      const page = await limitTime('a new page', context.newPage());
      await limitTime('a new size', page.setViewportSize(viewport));
      return {
        open: (url) => page.goto(url, { waitUntil: 'domcontentloaded' }),
        reload: () => page.reload({ waitUntil: 'domcontentloaded' }),
        evaluate: async (expression) =>
          JSON.parse(await limitTime('a script', page.evaluate<string>(asJson(expression)))) as unknown,
        async perform({ actions }) {
          for (const action of actions) await limitTime(action.type, perform(page, action));
        },
      };
    },
    close: () => limitTime('the request to close', browser.close()),
  };
}

function perform({ mouse, keyboard }: Page, action: InputAction): Promise<void> {
  if (action.type === 'pointerMove') return mouse.move(action.x, action.y);
  if (!('value' in action)) return action.type === 'pointerDown' ? mouse.down() : mouse.up();
  const key = action.value === ENTER ? 'Enter' : action.value;
  return action.type === 'keyDown' ? keyboard.down(key) : keyboard.up(key);
}
