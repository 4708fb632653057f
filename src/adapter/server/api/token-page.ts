import { randomBytes } from 'node:crypto';
import type { Server } from 'node:http';
import { closeServer, createFileServer, listenLocally } from './file-server.ts';
import { createPageHandler, markServedPage, type PageHandler } from './page.ts';
import { builtPageFolder } from '../system/installation.ts';

/** Serves the playground to this machine, at an address with a token. The page learns from `mark` which command serves it. */
export class TokenPage {
  readonly token: string = randomBytes(16).toString('hex');
  readonly server: Server;
  readonly isBuilt: boolean;
  #port = 0;

  /** `handle` gets each request first. */
  constructor(mark: string, handle: PageHandler) {
    const handlePage = createPageHandler(builtPageFolder, (html) => markServedPage(html, mark));
    this.isBuilt = handlePage !== undefined;
    this.server = createFileServer(handle, handlePage);
  }

  get address(): string {
    return `http://127.0.0.1:${this.#port}/#token=${this.token}`;
  }

  /** With 0 the system chooses the port. Rejects if it is not free. */
  async listen(port: number): Promise<void> {
    this.#port = await listenLocally(this.server, port);
  }

  close(): void {
    closeServer(this.server);
  }
}
