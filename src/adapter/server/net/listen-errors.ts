import { once } from 'node:events';
import { createServer } from 'node:net';
import { isError } from '../../../core/base/errors.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { formatHostPort, type HostPort } from '../config/addresses.ts';

/** A node cannot listen at one of its addresses. */
export class ListenError extends Error {}

/** Listens for a moment, and returns why the node could not. With `port` 0, it tries only the host. */
export async function findListenProblem(
  id: NodeId,
  address: HostPort,
  port = address.port,
): Promise<string | undefined> {
  const probe = createServer((socket) => socket.destroy());
  try {
    await once(probe.listen(port, address.host), 'listening');
    probe.close();
    return undefined;
  } catch (error) {
    return listenErrorMessage(error, id, [address]);
  }
}

/** Returns undefined for other errors. */
export function listenErrorMessage(error: unknown, id: NodeId, addresses: readonly HostPort[]): string | undefined {
  if (!(isError(error) && 'code' in error)) return undefined;
  const [host, port] = ['address' in error && error.address, 'port' in error && error.port];
  // The error for an unknown host name contains no address.
  const failed = addresses.filter((address) => address.host === host && address.port === port);
  const where = (failed.length > 0 ? failed : addresses).map(formatHostPort).join(' or ');
  switch (error.code) {
    case 'EADDRINUSE':
      return `${id} cannot listen at ${where}: the port is in use.`;
    case 'EADDRNOTAVAIL':
      return `${id} cannot listen at ${where}: this machine does not have that address.`;
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return `${id} cannot listen at ${where}: the host name is unknown.`;
    case 'EACCES':
      return `${id} cannot listen at ${where}: permission denied.`;
    default:
      return undefined;
  }
}
