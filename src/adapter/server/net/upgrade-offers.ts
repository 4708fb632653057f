import type { IncomingMessage, Server } from 'node:http';
import type { Duplex } from 'node:stream';
import { Server as SecureServer } from 'node:tls';

/** Returns true for an offer to upgrade to HTTP/2 or TLS, which some clients send with ordinary requests. */
export function offersOtherProtocol({ headers }: IncomingMessage): boolean {
  return !/^(?:websocket)?$/i.test(headers.upgrade ?? '');
}

/**
 * Ignores offers of other protocols (RFC 9110, 7.8), so that Node.js treats their requests as ordinary ones.
 *
 * Such a request must be the last of its connection. The parser of Node.js still stops at its end, and drops the rest of that read.
 * So a later request could be lost and get the answer of the next one, or its body could be taken for a request.
 */
export class DeclinedOffers {
  /** The first request with an offer on each connection. */
  readonly #requests = new WeakMap<Duplex, IncomingMessage>();

  /** The server option `shouldUpgradeCallback`. Node.js ignores it before 22.21 and 24.9: see {@link declineUpgrade}. */
  readonly shouldUpgrade = (request: IncomingMessage): boolean => {
    if (this.#requests.has(request.socket)) return false;
    if (!offersOtherProtocol(request)) return true;
    this.#requests.set(request.socket, request);
    return false;
  };

  /** Returns undefined unless the connection has had an offer. Call it when the request arrives. */
  positionOf(request: IncomingMessage): 'offer' | 'after-offer' | undefined {
    const offer = this.#requests.get(request.socket);
    return offer && (offer === request ? 'offer' : 'after-offer');
  }
}

/**
 * Ignores the offer on a Node.js without `shouldUpgradeCallback`. It has given up the connection at this point, so the server gets it
 * again, with the same request as its last one. `head` is what has arrived after the headers. It has the start of the body only in those
 * versions, because Node.js 26 parses the body itself.
 */
export function declineUpgrade(server: Server, request: IncomingMessage, socket: Duplex, head: Buffer): void {
  const { method, url, httpVersion, rawHeaders } = request;
  const lines = [`${method} ${url} HTTP/${httpVersion}`];
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const isOffer = rawHeaders[at]?.toLowerCase() === 'upgrade';
    lines.push(isOffer ? 'Connection: close' : `${rawHeaders[at]}: ${rawHeaders[at + 1]}`);
  }
  socket.unshift(Buffer.concat([Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1'), head]));
  server.emit(server instanceof SecureServer ? 'secureConnection' : 'connection', socket);
}
