import type { IncomingMessage } from 'node:http';
import { type WebSocket, WebSocketServer } from 'ws';
import { WATCH_PAGE_MARK } from '../../../adapter/protocol/served-page-mark.ts';
import { MAX_STEP_LENGTH } from '../../core/program/protocol.ts';
import {
  parseWatchJson,
  TOO_MANY_PAGES_CODE,
  WATCH_PATH,
  watchRequestSchema,
  WRONG_TOKEN_CODE,
} from '../../core/watch-protocol.ts';
import { matchesToken } from '../../../adapter/server/config/token.ts';
import { TokenPage } from '../../../adapter/server/api/token-page.ts';
import { PageSession } from './page-session.ts';
import type { WatchedExam } from './watched-exam.ts';

/** A further page ends the oldest. */
const MAX_PAGES = 8;
/** The time in which a socket must show the token. */
const HELLO_MS = 10_000;
const BAD_REQUEST_CODE = 1008;

/** Serves the page of a watched exam, and its WebSocket. */
export class WatchServer {
  readonly page: TokenPage = new TokenPage(WATCH_PAGE_MARK, (request, response) => {
    if (isFromOwnPage(request)) return false;
    response
      .writeHead(403, { 'content-type': 'text/plain' })
      .end('Open the address that whitewater test has printed.\n');
    return true;
  });
  readonly #exam: WatchedExam;
  readonly #sockets = new WebSocketServer({ noServer: true, path: WATCH_PATH, maxPayload: 2 * MAX_STEP_LENGTH });
  readonly #sessions = new Map<WebSocket, PageSession>();

  constructor(exam: WatchedExam) {
    this.#exam = exam;
    this.page.server.on('upgrade', (request, socket, head) => {
      if (isFromOwnPage(request)) this.#sockets.handleUpgrade(request, socket, head, (one) => this.#accept(one));
      else {
        socket
          .on('error', () => undefined)
          .end('HTTP/1.1 403 Forbidden\r\nconnection: close\r\n\r\n', () => socket.destroy());
      }
    });
  }

  /** Ends the nodes of all pages before it returns. */
  close(): void {
    for (const socket of this.#sockets.clients) this.#drop(socket);
    this.page.close();
  }

  #accept(socket: WebSocket): void {
    const timer = setTimeout(() => this.#drop(socket), HELLO_MS).unref();
    socket.on('error', () => this.#drop(socket)).on('close', () => this.#drop(socket));
    socket.on('message', (data) => {
      if (socket.readyState !== socket.OPEN) return;
      const request = parseWatchJson(watchRequestSchema, Buffer.isBuffer(data) ? data.toString() : undefined);
      const session = this.#sessions.get(socket);
      if (session !== undefined) {
        if (request === undefined || request.type === 'hello') {
          socket.close(BAD_REQUEST_CODE, 'There is no such request.');
        } else session.handle(request);
      } else if (request?.type === 'hello' && matchesToken(request.token, this.page.token)) {
        clearTimeout(timer);
        this.#open(socket);
      } else socket.close(WRONG_TOKEN_CODE);
    });
  }

  #open(socket: WebSocket): void {
    const [oldest] = this.#sessions.keys();
    if (oldest !== undefined && this.#sessions.size >= MAX_PAGES) {
      oldest.close(TOO_MANY_PAGES_CODE);
      this.#endSession(oldest);
    }
    this.#sessions.set(socket, new PageSession(this.#exam, (message) => socket.send(JSON.stringify(message))));
  }

  #drop(socket: WebSocket): void {
    this.#endSession(socket);
    socket.terminate();
  }

  #endSession(socket: WebSocket): void {
    this.#sessions.get(socket)?.close();
    this.#sessions.delete(socket);
  }
}

/** Another website can point its own name at this machine. The port may differ from ours, because a tunnel can lead here. */
function isFromOwnPage({ headers: { host = '', origin } }: IncomingMessage): boolean {
  return (
    /^(?:127\.0\.0\.1|localhost|\[::1\])(?::\d+)?$/i.test(host) && (origin === undefined || origin === `http://${host}`)
  );
}
