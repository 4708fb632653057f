import type { NodeEnvelope } from '../../../../src/core/driver/node-event-loop.ts';
import { createServer, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { PeerTls } from '../../../../src/adapter/server/peers/dialer.ts';
import { Transport, type TransportOptions } from '../../../../src/adapter/server/peers/transport.ts';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import { identityOf } from './peer-identity.ts';
import { silentLogger } from '../../../../src/adapter/server/system/logger.ts';

/** The peer secret of transports without TLS. */
export const SECRET = 'a secret of the tests';

/** A transport that listens on a loopback port and records what it receives. */
export interface ListeningTransport {
  readonly id: NodeId;
  readonly address: string;
  readonly transport: Transport;
  readonly server: Server;
  readonly received: NodeEnvelope[];
  /** Messages at the levels info and warn. */
  readonly logged: string[];
  close(): void;
}

export async function listen(id: NodeId, options: Partial<TransportOptions> = {}): Promise<ListeningTransport> {
  const server = createHttpServer(options.tls);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const received: NodeEnvelope[] = [];
  const logged: string[] = [];
  const log = (_fields: object, message: string): void => void logged.push(message);
  const transport = new Transport({
    id,
    self: () => identityOf(id, { addresses: [address] }),
    lastWrite: () => -1,
    isDiskLow: () => false,
    addresses: new Map(),
    secret: options.tls === undefined ? SECRET : undefined,
    tls: undefined,
    faults: undefined,
    logger: { ...silentLogger, info: log, warn: log },
    shouldDial: () => true,
    objectTo: () => undefined,
    onOutdated: () => undefined,
    onDuplicate: () => undefined,
    isAdmitted: () => true,
    isMember: () => true,
    leader: () => 'n1',
    onAdmission: () => undefined,
    onConnectionChanged: () => undefined,
    onLastWrite: () => undefined,
    onPartialFrame: () => undefined,
    onMessage: (envelope) => received.push(envelope),
    ...options,
  });
  server.on('upgrade', (request, socket, head) => transport.handleUpgrade(request, socket, head));
  transport.start();
  const close = (): void => {
    transport.close();
    server.closeAllConnections();
    server.close();
  };
  return { id, address, transport, server, received, logged, close };
}

function createHttpServer(tls: PeerTls | undefined): Server {
  if (tls === undefined) return createServer();
  return createSecureServer({ ...tls, requestCert: true, rejectUnauthorized: false });
}

/** Creates a small message that differs from others only in its number. */
export function createMessage(from: NodeId, to: NodeId, number: number): NodeEnvelope {
  return {
    messageId: `${from}.1.${number}`,
    from,
    to,
    message: { type: 'request-vote-reply', term: number, forDisk: '', granted: true },
  };
}
