import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { REPORT_PAGE_MARK } from '../../attach/served-page-mark.ts';
import type { Explained } from '../../postmortem/explain.ts';
import { createPageHandler } from '../../server/api/page.ts';
import { builtPageFolder } from '../../server/system/installation.ts';
import { matchesToken } from '../../server/config/token.ts';

/** How long a request for a newer report waits. The page then asks again. */
const WAIT_MS = 20_000;

/** Serves the playground to this machine, with a report that can be replaced. */
export class ReportServer {
  /** The address of the page, with a token that the reports need. */
  readonly page: string;
  readonly #server: Server;
  readonly #waiting = new Set<() => void>();
  #version = 0;
  #report = '';

  private constructor(server: Server, page: string) {
    this.#server = server;
    this.page = page;
  }

  static async listen(): Promise<ReportServer> {
    const token = randomBytes(16).toString('hex');
    const handlePage = createPageHandler(builtPageFolder, (html) =>
      html.replace('<head>', `<head><meta name="${REPORT_PAGE_MARK}" content="">`),
    );
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = server.address();
    const port = typeof address === 'object' ? address?.port : undefined;
    const reports = new ReportServer(server, `http://127.0.0.1:${port}/#token=${token}`);
    server.on('request', (request: IncomingMessage, response: ServerResponse) => {
      // The URL parser would throw for some paths, and end the command.
      const [path, query] = (request.url ?? '').split('?');
      if (path !== '/report') {
        if (handlePage?.(request, response) !== true) response.writeHead(404).end();
      } else if (matchesToken(request.headers.authorization, `Bearer ${token}`)) {
        reports.#answer(Number(new URLSearchParams(query).get('after')), response);
      } else response.writeHead(401).end();
    });
    return reports;
  }

  /** Replaces the report, and sends it to the pages that wait. They draw the Raft group with this name first. */
  show(report: Explained, group: string | undefined): void {
    this.#version += 1;
    this.#report = JSON.stringify({ version: this.#version, report, group });
    for (const answer of this.#waiting) answer();
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #answer(after: number, response: ServerResponse): void {
    const answer = (): void => {
      clearTimeout(timer);
      this.#waiting.delete(answer);
      if (this.#version > after) response.writeHead(200, { 'content-type': 'application/json' }).end(this.#report);
      else response.writeHead(204).end();
    };
    const timer = setTimeout(answer, this.#version > after ? 0 : WAIT_MS);
    this.#waiting.add(answer);
    response.on('close', () => {
      clearTimeout(timer);
      this.#waiting.delete(answer);
    });
  }
}
