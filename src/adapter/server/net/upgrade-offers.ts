import type { IncomingMessage, Server } from 'node:http';
import type { Duplex } from 'node:stream';
import { Server as SecureServer } from 'node:tls';

/** Returns true for an offer to upgrade to HTTP/2 or TLS, which some clients send with ordinary requests. */
export function offersOtherProtocol({ headers }: IncomingMessage): boolean {
  return !/^(?:websocket)?$/i.test(headers.upgrade ?? '');
}

/**
 * Ignores the offer (RFC 9110, 7.8). Node.js has given up the connection at this point, so the server gets it again, with the same request
 * as its last one. `head` is what has arrived after the headers.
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
