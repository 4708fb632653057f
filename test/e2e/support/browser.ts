import { type Browser, type BrowserContext, chromium, type Page } from 'playwright-core';
import { inject } from 'vitest';
import { findChromium, NO_BROWSER } from '../../../scripts/programs/chromium.ts';
import { WAIT_MS } from '../../support/eventually.ts';
import { startTranslator } from './translator.ts';

export const browserArgs = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  // A host that browsers do not take for this machine.
  '--host-resolver-rules=MAP node.example 127.0.0.1',
];

/** A `frameMs` at which the clock keeps its speed, as on a page that rests. */
export const FEW_FRAMES_MS = 80;

export interface OpenPageOptions {
  /** CSS pixels; 1280 x 800 if not given. */
  readonly viewport?: { readonly width: number; readonly height: number };
  readonly hasTouch?: boolean;
  readonly colorScheme?: 'light' | 'dark';
  readonly reducedMotion?: 'reduce' | 'no-preference';
  /** Like a person who has accepted each warning about a certificate. */
  readonly acceptsCertificates?: boolean;
  /** Turns on the stand-in for the browser's translator. The variable `TRANSLATE` does so for every page. */
  readonly isTranslated?: boolean;
  /** The time between two animation frames. A page with a running clock needs far less processor time if it draws less often. */
  readonly frameMs?: number;
  /** Relative to the site, without a slash at its start: '#run=...' or 'index.html?x=1'. */
  readonly path?: string;
  /** Runs in the page before its own scripts, also after a reload. */
  readonly initScript?: string;
  /** The JSON of Playwright's `storageState`, which a fresh profile starts with. Its origin is replaced by that of the page. */
  readonly storage?: string;
  /** The context of an earlier page, so that both share their storage. The viewport and similar options of that page apply. */
  readonly context?: BrowserContext;
}

export interface OpenedPage {
  readonly page: Page;
  readonly context: BrowserContext;
  /** The console errors of the page and its workers so far. */
  readonly consoleErrors: readonly string[];
  /** Uncaught errors and unhandled rejections so far. */
  readonly pageErrors: readonly string[];
}

let launched: { readonly executablePath: string; readonly browser: Promise<Browser> } | undefined;

/** Starts the browser for the first page of a worker, and again if it has crashed or a test has chosen another. */
async function launchBrowser(): Promise<Browser> {
  const executablePath = findChromium();
  if (executablePath === undefined) throw new Error(NO_BROWSER);
  if (launched && (launched.executablePath !== executablePath || !(await launched.browser).isConnected())) {
    await closeBrowser();
  }
  launched ??= { executablePath, browser: chromium.launch({ executablePath, args: browserArgs, headless: true }) };
  return launched.browser;
}

export async function listContexts(): Promise<readonly BrowserContext[]> {
  return (await launched?.browser)?.contexts() ?? [];
}

/** The next page starts a new browser. */
export async function closeBrowser(): Promise<void> {
  const browser = launched?.browser;
  launched = undefined;
  await (await browser)?.close();
}

type StorageState = Awaited<ReturnType<BrowserContext['storageState']>>;

function readStorage(origin: string, json = '{"origins":[]}'): StorageState {
  return { cookies: [], origins: (JSON.parse(json) as StorageState).origins.map((stored) => ({ ...stored, origin })) };
}

/** Runs in the page. A later script may replace the clock that the frames report. */
export function slowFrames(frameMs: number): void {
  const readMonotonic = performance.now.bind(performance);
  window.requestAnimationFrame = (draw) =>
    window.setTimeout(() => draw(performance.now()), Math.ceil(frameMs - (readMonotonic() % frameMs)));
  window.cancelAnimationFrame = (frame) => window.clearTimeout(frame);
}

/** Opens the built site, in a fresh profile if no context is given. */
export async function openPage(options: OpenPageOptions = {}): Promise<OpenedPage> {
  const { viewport = { width: 1280, height: 800 }, colorScheme = 'light', reducedMotion = 'no-preference' } = options;
  const url = new URL(options.path ?? '', inject('siteUrl'));
  const context =
    options.context ??
    (await (
      await launchBrowser()
    ).newContext({
      viewport,
      colorScheme,
      reducedMotion,
      hasTouch: options.hasTouch ?? false,
      ignoreHTTPSErrors: options.acceptsCertificates ?? false,
      locale: 'en-US',
      storageState: readStorage(url.origin, options.storage),
    }));
  context.setDefaultTimeout(WAIT_MS);
  const page = await context.newPage();
  // By default a browser remembers 250 loaded files, and the page has more parts.
  await page.addInitScript('performance.setResourceTimingBufferSize(5_000)');
  const consoleErrors: string[] = [];
  const pageErrors: string[] = [];
  page.on('console', (message) => {
    if (message.type() === 'error') consoleErrors.push(message.text());
  });
  page.on('pageerror', (error) => {
    pageErrors.push(error.stack ?? error.message);
  });
  if (options.frameMs !== undefined) await page.addInitScript(slowFrames, options.frameMs);
  if (options.isTranslated ?? process.env['TRANSLATE'] !== undefined) await page.addInitScript(startTranslator);
  if (options.initScript !== undefined) await page.addInitScript(options.initScript);
  await page.goto(url.href);
  return { page, context, consoleErrors, pageErrors };
}
