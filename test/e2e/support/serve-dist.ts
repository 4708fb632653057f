import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { fileURLToPath } from 'node:url';
import sirv from 'sirv';
import type { TestProject } from 'vitest/node';

declare module 'vitest' {
  interface ProvidedContext {
    /** The URL of the built site, with a slash at its end. */
    readonly siteUrl: string;
  }
}

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** Serves dist on a free port while the end-to-end tests run. It does not compress, which would only cost time. */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  if (!existsSync(`${root}dist/index.html`)) throw new Error('The site is not built. Run `npm run build` first.');
  const serveFile = sirv(`${root}dist`, {
    dev: true,
    etag: true,
    setHeaders(response, path) {
      // Each new worker would ask for its script again.
      if (path.startsWith('/assets/')) response.setHeader('Cache-Control', 'max-age=31536000, immutable');
    },
  });
  const server = createServer(serveFile).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('The server of the site has no port.');
  project.provide('siteUrl', `http://127.0.0.1:${address.port}/`);
  return async () => {
    server.close().closeAllConnections();
    await once(server, 'close');
  };
}
