import { chromium, type Browser } from 'playwright-core';
import { build, preview, type PreviewServer } from 'vite';
import { findChromium } from '../scripts/programs/chromium.ts';

const args = ['--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking'];

export function launchChromium(): Promise<Browser> {
  const executablePath = findChromium();
  if (executablePath === undefined) throw new Error('The page benchmarks need Chromium: install it, or set CHROMIUM.');
  return chromium.launch({ executablePath, args: [...args, '--enable-precise-memory-info'] });
}

/** Builds and serves the site, and runs `measure` with headless Chromium. */
export async function withBuiltSite(measure: (browser: Browser, url: string) => Promise<void>): Promise<void> {
  await build({ root: process.cwd(), logLevel: 'error' });
  const server = await preview({ root: process.cwd(), logLevel: 'error', preview: { host: '127.0.0.1', port: 0 } });
  const browser = await launchChromium();
  try {
    await measure(browser, addressOf(server));
  } finally {
    await browser.close();
    await server.close();
  }
}

function addressOf(server: PreviewServer): string {
  const address = server.httpServer.address();
  if (address === null || typeof address === 'string') throw new Error('The server of the site has no port.');
  return `http://127.0.0.1:${address.port}/`;
}
