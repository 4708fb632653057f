import type { IncomingMessage, ServerResponse } from 'node:http';
import { REPORT_PAGE_MARK } from '../../../adapter/protocol/served-page-mark.ts';
import type { Explained } from '../../../inspect/report/explain.ts';
import { matchesToken } from '../../../adapter/server/config/token.ts';
import { TokenPage } from '../../../adapter/server/api/token-page.ts';

/** How long a request for a newer report waits. The page then asks again. */
const WAIT_MS = 20_000;

/** Serves the playground to this machine, with a report that can be replaced. */
export class ReportServer {
  readonly #page = new TokenPage(REPORT_PAGE_MARK, (request, response) => this.#handleReport(request, response));
  readonly #waiting = new Set<() => void>();
  #version = 0;
  #report = '';

  static async listen(): Promise<ReportServer> {
    const reports = new ReportServer();
    await reports.#page.listen(0);
    return reports;
  }

  /** The address of the page, with a token that the reports need. */
  get page(): string {
    return this.#page.address;
  }

  /** Replaces the report, and sends it to the pages that wait. They draw the Raft group with this name first. */
  show(report: Explained, group: string | undefined): void {
    this.#version += 1;
    this.#report = JSON.stringify({ version: this.#version, report, group });
    for (const answer of this.#waiting) answer();
  }

  close(): void {
    this.#page.close();
  }

  #handleReport({ url = '', headers }: IncomingMessage, response: ServerResponse): boolean {
    // The URL parser would throw for some paths, and end the command.
    const [path, query] = url.split('?');
    if (path !== '/report') return false;
    if (matchesToken(headers.authorization, `Bearer ${this.#page.token}`)) {
      this.#answer(Number(new URLSearchParams(query).get('after')), response);
    } else response.writeHead(401).end();
    return true;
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
