import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

/** Below the ephemeral ports, so that no outgoing connection takes a port before the caller listens on it. */
const FIRST_PORT = 22_000;
const LAST_PORT = 32_000;
const MAX_ATTEMPTS = 50;

/** Returns the first of `count` consecutive free ports. It is random, because other processes look for ports at the same time. */
export async function findFreePorts(count: number): Promise<number> {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const first = randomInt(FIRST_PORT, LAST_PORT - count);
    if (await arePortsFree(first, count)) return first;
  }
  throw new Error(`There are no ${count} free ports in a row.`);
}

/** Returns true if a server can listen on loopback at each of `count` consecutive ports. */
export async function arePortsFree(first: number, count: number): Promise<boolean> {
  const tried = await Promise.all(Array.from({ length: count }, (_, at) => isPortFree(first + at)));
  return !tried.includes(false);
}

function isPortFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
