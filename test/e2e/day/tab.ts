import type { Locator, Page } from 'playwright-core';
import { eventually } from '../../support/eventually.ts';
import { type OpenedPage, slowFrames } from '../support/browser.ts';
import { runCommand } from '../support/playground.ts';
import type { SimulatedSight } from './simulated/compare.ts';

/** What a tab shows. `away` is another site. */
export type Sight = SimulatedSight | { readonly type: 'real' | 'file' | 'away' };

export const OTHER_SITE = 'about:blank';

/** High enough for a challenge's card, seven logs and three keys, because the panel draws only the rows that fit. */
export const USUAL_SCREEN = { viewport: { width: 1_200, height: 1_100 }, frameMs: 16 };
/** A real cluster cannot be paused, and without a graphics card its page would take a whole core. */
export const CALM_SCREEN = { viewport: { width: 1_024, height: 640 }, frameMs: 330 };
/** A browser draws no frames for a tab that is behind another, but one without a screen does. */
const BEHIND_FRAME_MS = 1_000;

/** One tab of the person's browser. */
export class Tab {
  readonly opened: OpenedPage;
  readonly page: Page;
  readonly #isReal: boolean;
  sight: Sight = { type: 'away' };
  /** The origin of the site that this tab has loaded last. */
  origin: string;
  /** True if the tab has the invitation from before a Start over. */
  isOutdated = false;
  /** The marks of the work that this tab has recorded in the timeline that it shows. */
  recorded: string[] = [];

  constructor(opened: OpenedPage, isReal: boolean) {
    this.opened = opened;
    this.page = opened.page;
    this.#isReal = isReal;
    this.origin = new URL(opened.page.url()).origin;
  }

  get backButton(): Locator {
    return this.page
      .getByRole('banner')
      .getByRole('button', { name: /^(Back to (my|the)( real)? cluster|Start my own cluster)/ });
  }

  /** Waits until the page has a cluster that has started. */
  async findSightType(): Promise<Sight['type']> {
    if (this.page.url() === OTHER_SITE) return 'away';
    const type = await eventually('the page shows a cluster', () => this.page.evaluate(readSightType));
    if (!this.#isReal) return type;
    const { viewport, frameMs } = type === 'simulated' ? USUAL_SCREEN : CALM_SCREEN;
    await this.page.evaluate(slowFrames, frameMs);
    if (this.page.viewportSize()?.width !== viewport.width) await this.page.setViewportSize(viewport);
    return type;
  }

  async goBehind(): Promise<void> {
    if (this.#isReal) await this.page.evaluate(slowFrames, BEHIND_FRAME_MS);
  }

  /** Performs `open`, and waits until the page shows another cluster. */
  async switchCluster(open: () => Promise<unknown>): Promise<void> {
    const before = await this.page.evaluateHandle(() => whitewater);
    await open();
    await this.page.waitForFunction((shown) => whitewater !== shown, before, { polling: 20 });
  }

  /** Does nothing if the tab shows the person's cluster. */
  async returnToCluster(): Promise<void> {
    const type = await this.findSightType();
    const isBeside = type === 'file' || (type === 'simulated' && (this.#isReal || (await this.backButton.count()) > 0));
    if (!isBeside) return;
    await this.switchCluster(() => this.backButton.click());
    await this.findSightType();
    await this.backButton.waitFor({ state: 'detached' });
  }

  async showRuns(): Promise<Locator> {
    const panel = this.page.locator('section.runs');
    if (await panel.isVisible()) return panel;
    // A file has no write box.
    if ((await this.findSightType()) === 'file') await this.returnToCluster();
    await runCommand(this.page, 'runs');
    await panel.waitFor();
    return panel;
  }

  /** The entries of Runs that can be opened. `open` resolves to false if the list has changed since. */
  async listEntries(): Promise<readonly { readonly name: string; readonly open: () => Promise<boolean> }[]> {
    const panel = await this.showRuns();
    const entries = [];
    for (const button of await panel.getByRole('button', { name: /^Open\b/ }).elementHandles()) {
      const name = await button.evaluate(nameEntry);
      const open = async (): Promise<boolean> => {
        try {
          await button.click();
        } catch (error) {
          if (await button.evaluate(({ isConnected }) => isConnected)) throw error;
          return false;
        }
        // The entry that is shown has no such button.
        await button.waitForElementState('hidden');
        await this.findSightType();
        return true;
      };
      entries.push({ name, open });
    }
    return entries;
  }
}

/** Runs in the page. */
async function readSightType(): Promise<Sight['type'] | undefined> {
  if (!Object.hasOwn(globalThis, 'whitewater') || document.querySelector('header') === null) return undefined;
  const { real, file, task } = (await whitewater.status()).clock;
  if (real !== undefined) return 'real';
  if (file !== undefined) return 'file';
  return task === undefined ? 'simulated' : undefined;
}

/** Runs in the page. Equal names get a number, which also counts the entry that is shown, so that it stays the same. */
function nameEntry(button: HTMLElement): string {
  const nameOf = (entry: HTMLElement | null): string | undefined => entry?.innerText.split('\n')[0];
  const own = button.closest('li');
  const namesakes = [...document.querySelectorAll<HTMLElement>('section.runs li')].filter(
    (one) => nameOf(one) === nameOf(own),
  );
  return `${nameOf(own)} #${namesakes.findIndex((one) => one === own) + 1}`;
}
