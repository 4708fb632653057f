import { existsSync, readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import Negotiator from 'negotiator';
import { resetConnection } from '../net/tcp-sockets.ts';
import { MAX_DOWNLOADS } from '../config/limits.ts';
import { TurnQueue } from '../net/turn-queue.ts';
import { SERVED_PAGE_MARK } from '../../protocol/served-page-mark.ts';
import { compress, contentOf, readContent, type SiteContent } from './site-content.ts';
import { contentTypeOf, fileOf, isCompressible } from './site-files.ts';

/** For pages that hold a token. */
const protectiveHeaders: Readonly<Record<string, string>> = {
  'referrer-policy': 'no-referrer',
  'cross-origin-opener-policy': 'same-origin',
  // The page has its own policy in a meta element, where browsers ignore `frame-ancestors`.
  'content-security-policy': "frame-ancestors 'none'",
};

/** Answers with a file of the playground. Returns false if there is no file for the path. */
export type PageHandler = (request: IncomingMessage, response: ServerResponse) => boolean;

/** Serves the built playground. `transform` changes index.html. Returns undefined if the playground is not built. */
export function createPageHandler(
  folder: string,
  transform: (html: string) => string,
  headers = protectiveHeaders,
): PageHandler | undefined {
  if (!existsSync(`${folder}/index.html`)) return undefined;
  const html = contentOf(transform(readFileSync(`${folder}/index.html`, 'utf8')));
  // These two protect only documents. On each of a hundred scripts and style sheets, they would cost a phone 10 kB.
  const { 'cross-origin-opener-policy': _opener, 'content-security-policy': _policy, ...partHeaders } = headers;
  return (request, response) => {
    const path = fileOf(request.url ?? '');
    if (path === undefined) return false;
    const content = path === '/index.html' ? html : readContent(folder + path);
    if (content === undefined) return false;
    // A node has set the policy of its API.
    response.removeHeader('content-security-policy');
    const own = /\.(?:js|css)$/.test(path) ? partHeaders : headers;
    // The page shows its sandbox in a frame. That file does nothing anywhere else.
    sendFile(request, response, { path, content, headers: path === '/sandbox.html' ? {} : own });
    return true;
  };
}

interface SiteFile {
  readonly path: string;
  readonly content: SiteContent;
  readonly headers: Readonly<Record<string, string>>;
}

function sendFile(request: IncomingMessage, response: ServerResponse, { path, content, headers }: SiteFile): void {
  const tag = `"${content.version}"`;
  // File names under assets contain a hash of the content. The tag of other files is weak, because it stands for both encodings.
  const caching = path.startsWith('/assets/')
    ? { 'cache-control': 'public, max-age=31536000, immutable' }
    : { 'cache-control': 'no-cache', etag: `W/${tag}` };
  const common = { ...headers, ...caching, vary: 'accept-encoding' };
  const send = (body: Buffer, encoding: Readonly<Record<string, string>> = {}): void => {
    if (response.destroyed) return;
    response.writeHead(200, {
      ...common,
      ...encoding,
      'content-type': contentTypeOf(path),
      'content-length': body.length,
    });
    if (request.method === 'HEAD') response.end();
    else sendInPieces(body, response, request.socket.remoteAddress);
  };
  if (request.headers['if-none-match']?.includes(tag) === true) response.writeHead(304, common).end();
  else if (isCompressible(path) && new Negotiator(request).encoding(['gzip', 'identity']) === 'gzip') {
    compress(content).then(
      (body) => send(body, { 'content-encoding': 'gzip' }),
      () => send(content.bytes),
    );
  } else send(content.bytes);
}

/** TLS keeps a copy of all that is written, until the client has read it. */
const PIECE_BYTES = 32_768;
/** For all responses together, because a burst of downloads would otherwise delay heartbeats. */
export const PIECES_PER_TURN = 8;
const pieces = new TurnQueue();
const downloads = new Set<ServerResponse>();

function sendInPieces(body: Buffer, response: ServerResponse, address: string | undefined): void {
  for (const oldest of downloads) {
    if (downloads.size < MAX_DOWNLOADS) break;
    downloads.delete(oldest);
    if (oldest.socket !== null) resetConnection(oldest.socket);
  }
  downloads.add(response.once('close', () => downloads.delete(response)));
  let rest = body;
  const writePiece = (): number => {
    if (response.destroyed) return 0;
    if (downloads.delete(response)) downloads.add(response);
    const hasRoom = response.write(rest.subarray(0, PIECE_BYTES));
    rest = rest.subarray(PIECE_BYTES);
    if (rest.length === 0) response.end();
    else if (hasRoom) pieces.defer(writePiece, address);
    else response.once('drain', () => pieces.run(writePiece, address));
    return 1 / PIECES_PER_TURN;
  };
  pieces.run(writePiece, address);
}

/** Adds a mark to index.html that tells the page who serves it. With the default, it attaches to the node that serves it. */
export function markServedPage(html: string, mark: string = SERVED_PAGE_MARK): string {
  return html.replace('<head>', `<head><meta name="${mark}" content="">`);
}
