import { fileURLToPath } from 'node:url';
import { createServer, type ViteDevServer } from 'vite';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openPage } from '../support/browser.ts';
import type { CaseOutcome } from './storage-page.ts';

declare global {
  // Runs the storage suite in the page.
  var runStorageSuite: () => Promise<readonly CaseOutcome[]>;
}

const PAGE = 'test/e2e/workers/storage-page.html';
const root = fileURLToPath(new URL('../../../', import.meta.url));

describe("A node's storage in the browser's IndexedDB", () => {
  let server: ViteDevServer;
  beforeAll(async () => {
    server = await createServer({
      root,
      logLevel: 'error',
      optimizeDeps: { entries: [PAGE] },
      cacheDir: 'node_modules/.vite/storage-page',
      server: { host: '127.0.0.1', port: 0, hmr: false, watch: null },
    });
    await server.listen();
  });
  afterAll(() => server.close());

  it('passes the same acceptance suite as LevelDB and memory', async () => {
    const address = server.httpServer?.address();
    if (address === null || typeof address !== 'object') throw new Error('The server of the suite has no port.');
    const { page } = await openPage({ path: `http://127.0.0.1:${address.port}/${PAGE}` });
    await page.waitForFunction(() => 'runStorageSuite' in globalThis);
    const outcomes = await page.evaluate(() => runStorageSuite());
    expect(outcomes.filter(({ problem }) => problem !== undefined)).toEqual([]);
    expect(outcomes.length).toBeGreaterThan(15);
  });
});
