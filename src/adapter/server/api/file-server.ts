import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { PageHandler } from './page.ts';

/** Gives each read to the first handler that takes it, and answers with 404 otherwise. */
export function createFileListener(...handlers: readonly (PageHandler | undefined)[]): RequestListener {
  return (request, response) => {
    const isRead = request.method === 'GET' || request.method === 'HEAD';
    if (isRead && handlers.some((handle) => handle?.(request, response) === true)) return;
    response.writeHead(404, { 'content-type': 'text/plain' }).end('There is no such page.\n');
  };
}

export function createFileServer(...handlers: readonly (PageHandler | undefined)[]): Server {
  return createServer(createFileListener(...handlers));
}

/** Listens for this machine only. Resolves to the port, which the system chooses if `port` is 0. Rejects if it is not free. */
export async function listenLocally(server: Server, port: number): Promise<number> {
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : port;
}

/** Stops listening and ends all connections. */
export function closeServer(server: Server): void {
  server.close().closeAllConnections();
}
