import { expect, vi } from 'vitest';
import { clickAt, type Driver } from '../../support/browsers/driver.ts';
import { WAIT_MS } from '../../support/eventually.ts';
import { noteCaptions, type Visitor } from './tour-steps.ts';

/** Firefox reports it as an error when it delays a ResizeObserver by a frame. */
const noteErrors = `(() => {
  globalThis.errors = [];
  addEventListener('error', ({ message }) => message.startsWith('ResizeObserver loop') || errors.push(message));
  addEventListener('unhandledrejection', ({ reason }) => errors.push(String(reason)));
})()`;

const find = (selector: string, words: RegExp): string => `[...document.querySelectorAll(${JSON.stringify(selector)})]
  .filter((element) => element.getClientRects().length > 0 && !element.matches(':disabled, [aria-disabled=true]'))
  .filter((element) => ${String(words)}.test((element.getAttribute('aria-label') ?? element.innerText ?? element.textContent).replace(/\\s+/g, ' ').trim()))`;

/** The centre of an element, if that rests and nothing covers it. */
const aim = `async (element) => {
  if (!element) return;
  element.scrollIntoView({ block: 'nearest' });
  const measure = () => {
    const { x, y, width, height } = element.getBoundingClientRect();
    return [x + width / 2, y + height / 2].map(Math.round);
  };
  const point = measure();
  await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
  const isOnTop = (element.closest('[data-node]') ?? element).contains(document.elementFromPoint(...point));
  if (isOnTop && String(point) === String(measure())) return point;
}`;

export async function expectNoErrors(page: Pick<Visitor, 'evaluate'>): Promise<void> {
  expect(await page.evaluate('errors')).toEqual([]);
}

/** Opens a page for a visitor with a mouse and keys. */
export async function visit(driver: Driver, url: string): Promise<Visitor> {
  const watch = () => driver.evaluate(`[${noteCaptions}, ${noteErrors}]`);
  const press: Visitor['press'] = async (selector, words, place = 0) => {
    const locate = async () => {
      const point = await driver.evaluate(`(${aim})(${find(selector, words)}[${place}])`);
      expect(point, `${selector} with ${String(words)}`).not.toBeNull();
      return point as [number, number];
    };
    await clickAt(driver, ...(await vi.waitFor(locate, { timeout: WAIT_MS, interval: 100 })));
  };
  await driver.open(url);
  await watch();
  return {
    press,
    pressButton: (name) => press('button', typeof name === 'string' ? new RegExp(`^${name}\\b`) : name),
    async reload() {
      await expectNoErrors(driver);
      await driver.reload();
      await watch();
    },
    countRowHeaders: async (name) => Number(await driver.evaluate(`${find('[role=rowheader]', name)}.length`)),
    evaluate: (expression) => driver.evaluate(expression),
  };
}
