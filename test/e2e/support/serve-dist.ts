import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { preview } from 'vite';
import type { TestProject } from 'vitest/node';

declare module 'vitest' {
  interface ProvidedContext {
    /** The URL of the built site, with a slash at its end. */
    readonly siteUrl: string;
  }
}

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** Serves dist on a free port while the end-to-end tests run. */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  if (!existsSync(`${root}dist/index.html`)) throw new Error('The site is not built. Run `npm run build` first.');
  const server = await preview({ root, logLevel: 'error', preview: { host: '127.0.0.1', port: 0, open: false } });
  const address = server.httpServer.address();
  if (address === null || typeof address === 'string') throw new Error('The server of the site has no port.');
  project.provide('siteUrl', `http://127.0.0.1:${address.port}/`);
  return () => server.close();
}
