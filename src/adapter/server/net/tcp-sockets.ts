import type { Socket } from 'node:net';
import type { Server as SecureServer } from 'node:tls';

const tcpSockets = new WeakMap<Socket, Socket>();

/** Lets {@link tcpSocketOf} find the TCP sockets of a server. Node.js does not link the two sockets, but they have the same addresses. */
export function trackTcpSockets(server: SecureServer): void {
  const byAddresses = new Map<string, Socket>();
  server.on('connection', (socket: Socket) => {
    const addresses = addressesOf(socket);
    byAddresses.set(addresses, socket);
    socket.on('close', () => byAddresses.get(addresses) === socket && byAddresses.delete(addresses));
  });
  server.prependListener('secureConnection', (socket: Socket) => {
    const tcpSocket = byAddresses.get(addressesOf(socket));
    // A connection that the client has reset has no addresses.
    if (tcpSocket === undefined || socket.remoteAddress === undefined) socket.destroy();
    else tcpSockets.set(socket, tcpSocket);
  });
}

function addressesOf({ localAddress, localPort, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${localPort} ${remoteAddress} ${remotePort}`;
}

/** Returns the TCP socket below a TLS socket of a tracked server, or the socket itself. */
export function tcpSocketOf(socket: Socket): Socket {
  return tcpSockets.get(socket) ?? socket;
}

/** Ends a connection and drops its unsent data, which the system would keep after a regular close. */
export function resetConnection(socket: Socket): void {
  const tcpSocket = tcpSocketOf(socket);
  if (tcpSocket.writable) tcpSocket.resetAndDestroy();
  else tcpSocket.destroy();
}
