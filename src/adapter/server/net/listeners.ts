import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { Server as SecureServer } from 'node:tls';
import { LISTEN_BACKLOG } from '../config/limits.ts';
import type { HostPort } from '../config/addresses.ts';

/** TCP keep-alive finds connections whose other end is gone. */
export const socketSettings = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 30_000 };

export interface Listeners {
  readonly addresses: readonly AddressInfo[];
  /** Stops listening. Open connections belong to the server and stay open. */
  close(): void;
}

/**
 * Makes a server listen at more addresses. Passes each connection to the server with a `connection` event, which Node.js allows
 * explicitly. Rejects, and closes all new listeners, if one address is not available.
 */
export async function openListeners(server: Server, addresses: readonly HostPort[]): Promise<Listeners> {
  const listeners: Server[] = [];
  const close = (): void => {
    for (const listener of listeners) listener.close();
  };
  try {
    for (const { host, port } of addresses) {
      // HTTP servers of Node.js allow half-open connections, TLS servers do not.
      const listener = createServer({ ...socketSettings, allowHalfOpen: !(server instanceof SecureServer) });
      listener.on('connection', (socket) => server.emit('connection', socket));
      listeners.push(listener);
      listener.listen(port, host, LISTEN_BACKLOG);
      await once(listener, 'listening');
    }
  } catch (error) {
    close();
    throw error;
  }
  return { close, addresses: listeners.map((listener) => listener.address()).filter(isAddressInfo) };
}

function isAddressInfo(address: ReturnType<Server['address']>): address is AddressInfo {
  return address !== null && typeof address !== 'string';
}
