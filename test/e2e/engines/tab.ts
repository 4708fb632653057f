import { expect, vi } from 'vitest';
import type { ClusterStatus } from '../../../src/play/control/status-types.ts';
import { clickAt, type Driver, ENTER, typeKeys } from '../../support/browsers/driver.ts';
import { WAIT_MS } from '../../support/eventually.ts';
import { FEW_FRAMES_MS, slowFrames } from '../support/browser.ts';
import { noteCaptions, type Visitor } from '../support/tour-steps.ts';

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

/** WebKitGTK would ask for a folder, so the test takes the file from the link that saves it. */
const catchDownload = `(() => {
  const blobs = new Map();
  const create = URL.createObjectURL;
  URL.createObjectURL = (blob) => {
    const url = create(blob);
    blobs.set(url, blob);
    return url;
  };
  HTMLAnchorElement.prototype.click = function () {
    globalThis.saved = new File([blobs.get(this.href)], this.download);
  };
})()`;

/** A page with a visitor who has a mouse and keys. */
export class Tab implements Visitor {
  readonly driver: Driver;

  constructor(driver: Driver) {
    this.driver = driver;
  }

  async open(url: string): Promise<void> {
    await this.driver.open(url);
    await this.#watch();
  }

  async reload(): Promise<void> {
    await this.expectNoErrors();
    await this.driver.reload();
    await this.#watch();
  }

  /** Runs a script that leaves the page. Resolves when the tab shows a page for which `arrival` is true. */
  async leave(script: string, arrival: string): Promise<void> {
    await this.expectNoErrors();
    // The driver needs its answer from this page.
    await this.evaluate(`void setTimeout(() => { ${script} }, 50)`);
    // A script that begins in a page that is being left can stay without an answer, so it waits for nothing.
    await this.poll(`document.readyState === 'complete' && (${arrival})`).toBe(true);
    await this.#watch();
  }

  evaluate(expression: string): Promise<unknown> {
    return this.driver.evaluate(expression);
  }

  /** Runs statements that use `whitewater`, once the page has it. */
  async script(statements: string): Promise<unknown> {
    await this.poll(`'whitewater' in globalThis`).toBe(true);
    return this.evaluate(`(async () => { ${statements} })()`);
  }

  async status(): Promise<ClusterStatus> {
    return (await this.script('return whitewater.status();')) as ClusterStatus;
  }

  poll(expression: string): ReturnType<typeof expect.poll> {
    return expect.poll(() => this.evaluate(expression), { interval: 200, message: expression });
  }

  async press(selector: string, words: RegExp, place = 0): Promise<void> {
    const locate = async () => {
      const point = await this.evaluate(`(${aim})(${find(selector, words)}[${place}])`);
      expect(point, `${selector} with ${String(words)}`).not.toBeNull();
      return point as [number, number];
    };
    await clickAt(this.driver, ...(await vi.waitFor(locate, { timeout: WAIT_MS, interval: 100 })));
  }

  pressButton(name: string | RegExp): Promise<void> {
    return this.press('button', typeof name === 'string' ? new RegExp(`^${name}\\b`) : name);
  }

  /** Types a line into the write box, and runs it. */
  async command(line: string): Promise<void> {
    await this.press('.command-line [role=combobox]', /^/);
    await typeKeys(this.driver, line + ENTER);
  }

  /** Saves the report that the open dialog offers. The page then has the file as `saved`. Resolves to its text. */
  async saveReport(): Promise<string> {
    await this.evaluate(catchDownload);
    await this.press('[role=radio]', /HTML/);
    await this.press('[role=dialog] button', /^Save/);
    await this.poll(`'saved' in globalThis`).toBe(true);
    await this.press('[role=dialog] button', /^Close/);
    return (await this.evaluate('saved.text()')) as string;
  }

  /** Chooses that file in the page's list of files. */
  async openFile(name: string, text: string): Promise<void> {
    await this.poll(`document.querySelector('input[type=file]') !== null`).toBe(true);
    await this.evaluate(`(() => {
      const [chosen, input] = [new DataTransfer(), document.querySelector('input[type=file]')];
      chosen.items.add(new File([${JSON.stringify(text)}], '${name}'));
      input.files = chosen.files;
      input.dispatchEvent(new Event('change', { bubbles: true }));
    })()`);
  }

  async countRowHeaders(name: RegExp): Promise<number> {
    return Number(await this.evaluate(`${find('[role=rowheader]', name)}.length`));
  }

  async expectNoErrors(): Promise<void> {
    expect(await this.evaluate('errors')).toEqual([]);
  }

  /** Waits until that many nodes run, and each of them has exactly these keys. */
  async expectKeys(keys: Readonly<Record<string, string>>, running = 5): Promise<void> {
    const readStores = async () =>
      (await this.status()).nodes.flatMap((node) => (node.status === 'up' ? [node.store] : []));
    await expect.poll(readStores, { interval: 200 }).toEqual(Array(running).fill(keys));
  }

  async #watch(): Promise<void> {
    await this.evaluate(`[${noteCaptions}, ${noteErrors}, (${slowFrames.toString()})(${FEW_FRAMES_MS})]`);
  }
}
