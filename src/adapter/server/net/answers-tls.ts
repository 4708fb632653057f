import { isIP } from 'node:net';
import { connect } from 'node:tls';
import { urlToHttpOptions } from 'node:url';
import { lookupHost } from './host-resolver.ts';

const HANDSHAKE_TIMEOUT_MS = 2_000;

/** Returns true if the server at the host and port of an `http` URL answers a TLS handshake. It sends no data, so any certificate will do. */
export function answersTls(url: string, signal: AbortSignal): Promise<boolean> {
  if (signal.aborted) return Promise.resolve(false);
  const { hostname, port } = urlToHttpOptions(new URL(url));
  const host = hostname ?? '';
  const socket = connect({
    host,
    port: Number(port ?? 80),
    servername: isIP(host) === 0 ? host : '',
    lookup: lookupHost,
    rejectUnauthorized: false,
  });
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const giveUp = (): void => resolve(false);
  const timer = setTimeout(giveUp, HANDSHAKE_TIMEOUT_MS);
  signal.addEventListener('abort', giveUp);
  socket.on('secureConnect', () => resolve(true));
  // An alert is an answer too, for example from a server that demands a certificate.
  socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => resolve(/^ERR_SSL_.*ALERT/.test(code)));
  return promise.finally(() => {
    clearTimeout(timer);
    signal.removeEventListener('abort', giveUp);
    socket.destroy();
  });
}
