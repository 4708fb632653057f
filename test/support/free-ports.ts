import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';
import { LOCAL_PORT_OFFSET } from '../../src/adapter/hosted/node-ports.ts';
import { arePortsFree } from '../../src/adapter/server/net/free-ports.ts';

/** Below the ports of `findFreePorts`, so that a program under test takes no reserved port. */
const FIRST_PORT = 12_000;
const LAST_PORT = 22_000;

/** A test reserves a port by listening at the same port of this address. */
const RESERVATIONS = '127.7.7.7';

/**
 * Returns the first of `count` consecutive free ports, and reserves them until this process ends. Otherwise a test that runs at the same
 * time could take one of them while the node that uses it does not listen. It also reserves the local port of a host at `first`.
 */
export async function reservePorts(count: number): Promise<number> {
  for (;;) {
    const first = randomInt(FIRST_PORT, LAST_PORT - count - LOCAL_PORT_OFFSET);
    const localPort = first + LOCAL_PORT_OFFSET;
    const ports = new Set([...Array.from({ length: count }, (_, at) => first + at), localPort]);
    const reserved = await Promise.all([...ports].map((port) => listen(port, RESERVATIONS)));
    for (const server of reserved) server?.unref();
    const isReserved = !reserved.includes(undefined);
    if (isReserved && (await arePortsFree(first, count)) && (await arePortsFree(localPort, 1))) return first;
    for (const server of reserved) server?.close();
  }
}

/** Returns undefined if the port is taken. */
export function listen(port: number, address: string): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    // Some systems have only the first loopback address.
    server.once('error', (error) => resolve('code' in error && error.code === 'EADDRNOTAVAIL' ? server : undefined));
    server.listen(port, address, () => resolve(server));
  });
}
