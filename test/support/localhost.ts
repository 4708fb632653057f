import { once } from 'node:events';
import { createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import { onTestFinished } from 'vitest';

const hasIpv6 = Object.values(networkInterfaces()).some((list) => list?.some(({ address }) => address === '::1'));

/** The addresses of `localhost` on this machine. */
export const localAddresses = hasIpv6 ? ['127.0.0.1', '::1'] : ['127.0.0.1'];
/** The same, as a URL has them. */
export const localHosts = localAddresses.map((address) => (address === '::1' ? '[::1]' : address));

/** Listens as another program would, until the test ends. Rejects if the port is in use. */
export async function holdPort(port: number, address: string): Promise<void> {
  const other = createServer().listen(port, address);
  onTestFinished(() => void other.close());
  await once(other, 'listening');
}
