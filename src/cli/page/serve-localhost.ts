// `npm start` runs this file before anything is installed or built, so it imports no package.
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';

/** A browser sends the cookies of all apps on localhost, whatever their ports. Node.js refuses more than 16 KiB by default. */
const MAX_HEADER_BYTES = 1024 * 1024;

/**
 * Serves the port on both addresses of `localhost`. A browser tries either, so another app that held one could answer in our place.
 * Serves 127.0.0.1 alone if the machine cannot listen on ::1. Rejects, and holds nothing, if either address is in use.
 *
 * @returns stops listening, and ends all connections
 */
export async function serveLocalhost(port: number, handle: RequestListener): Promise<() => void> {
  const create = () => createServer({ maxHeaderSize: MAX_HEADER_BYTES }, handle);
  const [ipv4, ipv6] = [create(), create()];
  const close = () => {
    for (const server of [ipv4, ipv6]) server.close().closeAllConnections();
  };
  await once(ipv4.listen(port, '127.0.0.1'), 'listening');
  try {
    await once(ipv6.listen(port, '::1'), 'listening');
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'EADDRINUSE')) return close;
    close();
    throw error;
  }
  return close;
}
