import { setTimeout as delay } from 'node:timers/promises';
import type { Browser } from 'playwright-core';
import type { DrivenBrowser, Driver } from '../test/support/browsers/driver.ts';
import { findFirefox } from '../scripts/programs/other-browsers.ts';
import { launchFirefox } from '../test/support/browsers/firefox.ts';
import type { Machines } from './join-machines.ts';
import { launchChromium } from './page-site.ts';
import type { Report } from './report.ts';

const VIEWPORT = { width: 1366, height: 650 };
const SLEEP_MS = 70_000;
/** Long enough for Firefox to reach its longest delay, if the page kept dialling. */
const ABSENCE_MS = 130_000;
const WAKE_LIMIT_MS = 3_000;
const RETURN_LIMIT_MS = 5_000;
const POLL_MS = 50;
const TIMEOUT_MS = 120_000;

/** As on a phone, the page's clock leaves out the sleep. */
const SLEEPING_CLOCK = `{
  const read = performance.now.bind(performance);
  let [lastMs, sleptMs] = [read(), 0];
  performance.now = () => {
    const nowMs = read();
    if (nowMs - lastMs > ${SLEEP_MS / 2}) sleptMs += nowMs - lastMs;
    lastMs = nowMs;
    return nowMs - sleptMs;
  };
}`;

type Tab = Pick<Driver, 'evaluate'>;

/** Measures how soon real pages are right again. It needs five machines. The page sleeps while n4 and n5 are away. */
export async function measureRecovery(machines: Machines, report: Report): Promise<void> {
  const chromium = await launchChromium();
  let firefox: DrivenBrowser | undefined;
  try {
    const page = await chromium.newPage({ viewport: VIEWPORT });
    await page.addInitScript(SLEEPING_CLOCK);
    await page.goto(machines.invitation, { timeout: TIMEOUT_MS });
    if (findFirefox() === undefined) console.error('Firefox is left out: install it, or set FIREFOX.');
    else firefox = await launchFirefox();
    const firefoxTab = await firefox?.openTab(VIEWPORT);
    await firefoxTab?.open(machines.invitation);
    const tabs = Object.entries<Tab>({ Chromium: page, ...(firefoxTab && { Firefox: firefoxTab }) });
    for (const [, tab] of tabs) await timeUntilShown(tab, 'n5', ':not([data-status=down])');

    await machines.ask('n4', 'POST', '/processes/n4/kill');
    await machines.stop('n5');
    const absence = delay(ABSENCE_MS);
    if (process.platform === 'win32') console.error('The sleep is left out, because Windows has no SIGSTOP.');
    else {
      reportTime(
        report,
        'from waking to the new leader, Chromium',
        await timeWaking(machines, chromium, page),
        WAKE_LIMIT_MS,
      );
    }
    await absence;

    const measureReturn = async (node: string, what: string, bringBack: () => Promise<unknown>): Promise<void> => {
      for (const [, tab] of tabs) await timeUntilShown(tab, node, '[data-status=down]');
      const back = timeUntil(`${node} answers`, async () => (await machines.readStatus(node)) !== undefined);
      const shown = tabs.map(async ([name, tab]) => {
        await back;
        const timeMs = await timeUntilShown(tab, node, ':not([data-status=down])');
        reportTime(report, `from the return of ${what} to the screen, ${name}`, timeMs, RETURN_LIMIT_MS);
      });
      await Promise.all([bringBack(), ...shown]);
    };
    await measureReturn('n4', 'a killed node', () => machines.ask('n4', 'POST', '/processes/n4/revive'));
    await measureReturn('n5', 'a machine', () => machines.start('n5'));
  } finally {
    await Promise.all([chromium.close(), firefox?.close()]);
  }
}

function reportTime(report: Report, benchCase: string, timeMs: number, limitMs: number): void {
  report(benchCase, timeMs, 'ms');
  report(`${benchCase} / limit (${limitMs / 1_000} s)`, timeMs / limitMs, 'ratio');
}

/** Stops all processes of the browser, and changes the leader meanwhile. */
async function timeWaking(machines: Machines, browser: Browser, tab: Tab): Promise<number> {
  const { processInfo } = await (await browser.newBrowserCDPSession()).send('SystemInfo.getProcessInfo');
  await makeLeader(machines, 'n1');
  await timeUntilShown(tab, 'n1', '[data-role=leader]');
  try {
    for (const { id } of processInfo) process.kill(id, 'SIGSTOP');
    await delay(SLEEP_MS);
    await makeLeader(machines, 'n2');
  } finally {
    for (const { id } of processInfo) process.kill(id, 'SIGCONT');
  }
  return timeUntilShown(tab, 'n2', '[data-status=leader]');
}

async function makeLeader(machines: Machines, node: string): Promise<void> {
  await timeUntil(`${node} leads`, async () => {
    await machines.ask(node, 'POST', '/transfer', JSON.stringify({ to: node }));
    return (await machines.readStatus(node))?.role === 'leader';
  });
}

/** It reads the screen, because `whitewater.status()` makes the page catch up. */
async function timeUntilShown(tab: Tab, node: string, state: string): Promise<number> {
  const isShown = `document.querySelector('.stage [data-node=${node}]${state}') !== null &&
    document.querySelector('.clock-state')?.textContent.startsWith('Live')`;
  try {
    return await timeUntil(`the page shows ${node} as ${state}`, async () => (await tab.evaluate(isShown)) === true);
  } catch (cause) {
    throw new Error(`The page says: ${String(await tab.evaluate('document.body.innerText'))}`, { cause });
  }
}

export async function timeUntil(what: string, isDone: () => Promise<boolean>): Promise<number> {
  const startedMs = performance.now();
  while (!(await isDone())) {
    if (performance.now() - startedMs > TIMEOUT_MS) throw new Error(`Waited in vain until ${what}.`);
    await delay(POLL_MS);
  }
  return performance.now() - startedMs;
}
