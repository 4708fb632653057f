import { once } from 'node:events';
import { createServer } from 'node:net';
import { type HostPort, MAX_PORT } from '../server/config/addresses.ts';

/** The nodes of a machine listen this far above its parent, so that other parents on the same machine find their ports free. */
export const NODE_PORT_OFFSET = 100;

/** At its first start, a host opens the local port of its page this far above its own port, and so above those of all nodes. */
export const LOCAL_PORT_OFFSET = 200;

/** Returns the wanted port if it is free, and otherwise one that the system chooses. */
export async function choosePort({ host, port }: HostPort): Promise<number> {
  const server = createServer();
  try {
    await once(server.listen(port > MAX_PORT ? 0 : port, host), 'listening');
  } catch (error) {
    if (port === 0) throw error;
    return choosePort({ host, port: 0 });
  }
  const address = server.address();
  await once(server.close(), 'close');
  return typeof address === 'object' && address !== null ? address.port : port;
}
