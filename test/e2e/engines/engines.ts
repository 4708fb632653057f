// The tests of this folder run in all three engines. To run them in one: npx vitest run test/e2e/engines -t WebKit
import { describe, inject, onTestFinished } from 'vitest';
import { findFirefox, hasWebKit } from '../../../scripts/programs/other-browsers.ts';
import { launchChromium } from '../../support/browsers/chromium.ts';
import type { DrivenBrowser, Viewport } from '../../support/browsers/driver.ts';
import { launchFirefox } from '../../support/browsers/firefox.ts';
import { launchWebKit } from '../../support/browsers/webkit.ts';
import { browserArgs } from '../support/browser.ts';
import { Tab } from './tab.ts';
import { printStorageOf } from '../support/storage-report.ts';

const LAPTOP = { width: 1366, height: 768 };
export const PHONE = { width: 450, height: 760 };

const engines = [
  { name: 'Chromium', isInstalled: true, launch: () => launchChromium(browserArgs) },
  { name: 'Firefox', isInstalled: findFirefox() !== undefined, launch: launchFirefox },
  { name: 'WebKit', isInstalled: hasWebKit(), launch: launchWebKit },
];

/** Opens an address, which can be relative to the site. The tabs of one test share a fresh profile. */
type Open = (address?: string, viewport?: Viewport) => Promise<Tab>;

export function describeInEngines(defineTests: (open: Open) => void): void {
  for (const { name, isInstalled, launch } of engines) {
    let browser: DrivenBrowser | undefined;
    const tabs: Tab[] = [];
    const open: Open = async (address = '', viewport = LAPTOP) => {
      if (browser === undefined) {
        const launched = await launch();
        browser = launched;
        onTestFinished(async ({ task }) => {
          browser = undefined;
          const opened = tabs.splice(0);
          if (task.result?.state === 'fail') await printStorageOf(opened);
          return launched.close();
        });
      }
      const tab = new Tab(await browser.openTab(viewport));
      tabs.push(tab);
      await tab.open(new URL(address, inject('siteUrl')).href);
      return tab;
    };
    describe.skipIf(!isInstalled)(`In ${name},`, () => defineTests(open));
  }
}

/** Browsers do not trust this spelling of the loopback address, so the page lacks what it lacks over plain HTTP. */
export function withoutTrust(url: string): string {
  return url.replace('127.0.0.1', '[::ffff:127.0.0.1]');
}
