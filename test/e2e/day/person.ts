import type { BrowserContext } from 'playwright-core';
import type { Random } from '../../../src/core/raft/random.ts';
import { openPage } from '../support/browser.ts';
import { installClock } from './device-clock.ts';
import { CALM_SCREEN, Tab, USUAL_SCREEN } from './tab.ts';
import { type StepKind, WorkList } from './work-list.ts';

/** One thing that happens during a day. */
export interface Step {
  readonly name: string;
  readonly kind: StepKind;
  readonly perform: (person: Person) => Promise<unknown>;
}

/** A step that is not possible now is falsy. */
export type Choice = readonly [weight: number, step: Step | false | '' | undefined];

/** The server of the page, and the real cluster if there is one. */
export interface Site {
  /** The address that a person opens. */
  readonly address: string;
  /** False while the browser cannot load the page. */
  readonly isServed: boolean;
  /** False while the browser's device sleeps. */
  readonly isAwake: boolean;
  readonly isReal: boolean;
  /** The steps that only this site has. */
  listChoices(random: Random, person: Person): readonly Choice[];
  /** Throws if the real cluster, or the page that shows it, is not as the steps so far require. */
  check(person: Person): Promise<void>;
  /** Returns the next step that must happen before the day can end. */
  findClosingStep?(person: Person): Step | undefined;
  /** Ends the day, and throws unless its report tells what has happened. */
  review?(person: Person): Promise<void>;
  prepareTab?(tab: Tab): Promise<void>;
  stepClocks?(seconds: number): void;
  /** For the message of a failure. */
  readonly notes?: string;
}

/** A person with one browser, its tabs and its clock. */
export class Person {
  readonly site: Site;
  readonly work = new WorkList();
  /** The open tabs. The last one is in front. */
  tabs: readonly Tab[] = [];
  readonly #seed: number;
  /** Includes the closed tabs. */
  readonly #allTabs: Tab[] = [];
  #context: BrowserContext | undefined;
  #aheadMs = 0;

  constructor(site: Site, seed: number) {
    this.site = site;
    this.#seed = seed;
  }

  get tab(): Tab {
    const tab = this.tabs.at(-1);
    if (tab === undefined) throw new Error('No tab is open.');
    return tab;
  }

  /** True if the tab in front can load the page and its parts. */
  get isServed(): boolean {
    return this.canLoad(this.tab);
  }

  /** The browser logs each connection to a machine that is away, so console errors count only in the playground. */
  get errors(): readonly string[] {
    return this.#allTabs.flatMap(({ opened }) => [
      ...opened.pageErrors,
      ...(this.site.isReal ? [] : opened.consoleErrors),
    ]);
  }

  /** Tabs are numbered from 1, in the order in which they were opened. */
  numberOf(tab: Tab): number {
    return this.#allTabs.indexOf(tab) + 1;
  }

  canLoad({ origin }: Tab): boolean {
    return this.site.isServed && origin === new URL(this.site.address).origin;
  }

  async openTab(): Promise<void> {
    const { address, isReal } = this.site;
    await this.tabs.at(-1)?.goBehind();
    const opened = await openPage({
      path: address,
      ...(this.#context && { context: this.#context }),
      ...(isReal ? CALM_SCREEN : { viewport: USUAL_SCREEN.viewport }),
      reducedMotion: 'reduce',
      initScript: `(${String(installClock)})(${this.#aheadMs})`,
    });
    this.#context = opened.context;
    const tab = new Tab(opened, isReal);
    this.tabs = [...this.tabs, tab];
    this.#allTabs.push(tab);
    await this.site.prepareTab?.(tab);
    await this.arrive();
    if (isReal) return;
    // A new cluster has a random seed.
    await tab.page.evaluate(
      async (seed) => {
        await whitewater.pause();
        if ((await whitewater.run()).actions.length > 0) return;
        await whitewater.reset({ seed });
        await whitewater.pause();
        await whitewater.advanceTo(600);
      },
      this.#seed + this.#allTabs.length - 1,
    );
  }

  /** Follows each load of the page in the tab in front. */
  async arrive(): Promise<void> {
    const { tab } = this;
    tab.origin = new URL(tab.page.url()).origin;
    tab.isOutdated = false;
    // This page can continue the timeline that another tab has left.
    for (const other of this.tabs) if (other !== tab && other.sight.type === 'away') other.recorded = [];
    await tab.findSightType();
  }

  async closeTab(tab: Tab, isHasty: boolean): Promise<void> {
    await this.work.leave(tab, isHasty);
    await tab.page.close();
    this.tabs = this.tabs.filter((one) => one !== tab);
  }

  async bringToFront(tab: Tab): Promise<void> {
    await this.tab.goBehind();
    this.tabs = [...this.tabs.filter((one) => one !== tab), tab];
    await tab.page.bringToFront();
    // Without a screen, all tabs have the focus all the time.
    await tab.page.evaluate(() => dispatchEvent(new Event('focus')));
  }

  async stepClock(seconds: number): Promise<void> {
    this.#aheadMs += seconds * 1_000;
    for (const tab of this.tabs) {
      const { page } = tab;
      // To a tab that is away, an hour has passed.
      if (tab.sight.type === 'away') tab.recorded = [];
      await page.addInitScript(installClock, this.#aheadMs);
      await page.evaluate((ms) => deviceClock.setAhead(ms), this.#aheadMs);
    }
  }
}
