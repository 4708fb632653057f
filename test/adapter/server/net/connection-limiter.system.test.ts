import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { type AddressInfo, Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';
import { eventually } from '../../../support/eventually.ts';
import { createCertificates } from '../peers/certificates.ts';
import { dialAsPeer, identityOf } from '../peers/peer-identity.ts';
import { startServer } from '../api/running-server.ts';
import { MAX_IDLE_CONNECTIONS } from '../../../../src/adapter/server/config/limits.ts';
import { ConnectionLimiter } from '../../../../src/adapter/server/net/connection-limiter.ts';
import { sendText } from './raw-connections.ts';
import { findAuthorization } from '../api/as-user.ts';

const openConnections: { destroy(): void }[] = [];
afterEach(() => {
  for (const socket of openConnections.splice(0)) socket.destroy();
});

const PEER_SECRET = 'the-peer-secret-of-these-tests';

/** Dials like a node of the cluster. Resolves to "connected" or to the error. */
async function dial(port: number, id: string): Promise<string> {
  const self = identityOf(id, { cluster: 'whitewater' });
  const socket = await dialAsPeer(`127.0.0.1:${port}`, self, 'n1', PEER_SECRET);
  openConnections.push({ destroy: () => socket.terminate() });
  return new Promise((resolve) => {
    socket.on('open', () => resolve('connected'));
    socket.on('error', ({ message }) => resolve(message));
  });
}

/** Sends a request on a new connection. Resolves to the status of the response. */
async function request(port: number, path: string, headers: Readonly<Record<string, string>> = {}): Promise<number> {
  const response = await fetch(`http://127.0.0.1:${port}${path}`, { headers: { connection: 'close', ...headers } });
  return response.status;
}

describe('A node whose clients use all connections', () => {
  it('accepts its peers and refuses more clients with 503', async () => {
    const node = await startServer(`limits: { connections: 3 }\npeerSecret: ${PEER_SECRET}\n`);
    const clients = Array.from(
      { length: 3 },
      () => new WebSocket(`ws://127.0.0.1:${node.port}/client`, { headers: findAuthorization(node.url) }),
    );
    for (const client of clients) openConnections.push({ destroy: () => client.terminate() });
    await Promise.all(clients.map((client) => new Promise((resolve) => client.on('open', resolve))));
    expect(await request(node.port, '/status', findAuthorization(node.url))).toBe(503);
    expect(await request(node.port, '/health')).toBe(200);
    const refused = new WebSocket(`ws://127.0.0.1:${node.port}/client`, { headers: findAuthorization(node.url) });
    const why = await new Promise((resolve) => refused.on('error', ({ message }) => resolve(message)));
    expect(why).toBe('Unexpected server response: 503');
    const ids = Array.from({ length: 8 }, (_, at) => `n${at + 2}`);
    expect(await Promise.all(ids.map((id) => dial(node.port, id)))).toEqual(ids.map(() => 'connected'));
    clients[0]?.terminate();
    await eventually('a new client is accepted', async () =>
      (await request(node.port, '/status', findAuthorization(node.url))) === 200 ? true : undefined,
    );
    await node.close();
  });

  it('accepts a peer and a client although 300 silent connections were opened before', async () => {
    const node = await startServer(`limits: { connections: 100 }\npeerSecret: ${PEER_SECRET}\n`);
    let closed = 0;
    const countClosed = (): void => {
      closed += 1;
    };
    const silent = Array.from({ length: 300 }, () => sendText(node.port, ''));
    for (const { socket } of silent) socket.on('close', countClosed).resume();
    // The node closes the connections that have been silent for longest.
    await eventually('the node has closed two hundred connections', () => (closed === 200 ? true : undefined));
    expect(await dial(node.port, 'n2')).toBe('connected');
    expect(await request(node.port, '/status', findAuthorization(node.url))).toBe(200);
    await node.close();
  });
});

describe('A node with many WebSockets of strangers', () => {
  const openAttach = (port: number): ReturnType<typeof sendText> => {
    const key = 'Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13';
    const upgrade = `Upgrade: websocket\r\nConnection: Upgrade\r\n${key}\r\n`;
    return sendText(port, `GET /attach HTTP/1.1\r\nHost: 127.0.0.1\r\n${upgrade}\r\n`);
  };

  it('accepts clients, because a page takes a place only when it has proved the token', async () => {
    const token = 'the-token-of-these-tests';
    const node = await startServer(`limits: { connections: 3 }\ntoken: ${token}\n`);
    const strangers = Array.from({ length: 3 }, () => openAttach(node.port));
    await eventually('all WebSockets are open', () =>
      strangers.every(({ received }) => received().includes(' 101 ')) ? true : undefined,
    );
    expect(await request(node.port, '/status', { authorization: `Bearer ${token}` })).toBe(200);
    await node.close();
  });

  it('accepts clients, because pages that it refuses take no place', async () => {
    const node = await startServer('limits: { connections: 3 }\n');
    // These pages never confirm the end of their WebSockets.
    const strangers = Array.from({ length: 3 }, () => openAttach(node.port));
    // A masked text frame with `{}`, which is no hello.
    for (const { socket } of strangers) {
      socket.once('data', () => socket.write(Buffer.from([0x81, 0x82, 0, 0, 0, 0, 0x7b, 0x7d])));
    }
    await eventually('all pages are refused', () =>
      strangers.every(({ received }) => received().includes('rejected')) ? true : undefined,
    );
    expect(await request(node.port, '/status', findAuthorization(node.url))).toBe(200);
    await node.close();
  });
});

/** Makes the server listen with a limit for its connections. */
async function listenWithLimit(
  server: Server,
  limit: number,
): Promise<{ readonly limiter: ConnectionLimiter; readonly port: number }> {
  const limiter = new ConnectionLimiter(limit);
  limiter.watch(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  openConnections.push({ destroy: () => server.closeAllConnections() }, { destroy: () => server.close() });
  return { limiter, port: (server.address() as AddressInfo).port };
}

const REQUEST = 'GET / HTTP/1.1\r\nHost: x\r\n\r\n';

describe('ConnectionLimiter', () => {
  it('closes the connection that was silent for longest, but none with a request in progress', async () => {
    const answers: (() => void)[] = [];
    const verdicts: boolean[] = [];
    const server = createServer((request, response) => {
      verdicts.push(limiter.take(request, response));
      answers.push(() => response.end('ok'));
    });
    const { limiter, port } = await listenWithLimit(server, 2);
    const first = sendText(port, REQUEST + REQUEST);
    await eventually('both requests have arrived', () => (answers.length === 2 ? true : undefined));
    const second = sendText(port, '');
    await eventually('both connections are counted', () => (limiter.size === 2 ? true : undefined));
    sendText(port, '');
    const last = sendText(port, '');
    await new Promise((resolve) => second.socket.on('close', resolve));
    expect(first.socket.destroyed).toBe(false);
    for (const answer of answers) answer();
    await eventually('both answers', () => (first.received().match(/ok/g)?.length === 2 ? true : undefined));
    // The first connection is now the latest silent one, so another one is closed.
    sendText(port, '');
    await eventually('the number of connections is at the limit', () => (limiter.size === 2 ? true : undefined));
    last.socket.write(REQUEST);
    expect(verdicts).toEqual([true, true]);
  });

  it('closes the connections of strangers before the idle one of a client', async () => {
    const server = createServer((request, response) => {
      limiter.take(request, response);
      response.end('ok');
    });
    const { limiter, port } = await listenWithLimit(server, 4);
    const client = sendText(port, REQUEST);
    await eventually('the answer', () => (client.received().includes('ok') ? true : undefined));
    const strangers = Array.from({ length: 10 }, () => sendText(port, '').socket);
    const countClosed = (): number => [client.socket, ...strangers].filter(({ destroyed }) => destroyed).length;
    await eventually('seven connections are closed', () => (countClosed() === 7 ? true : undefined));
    expect(client.socket.destroyed).toBe(false);
  });

  it('resets the connection of a stranger that has not read a long response', async () => {
    const reset = vi.spyOn(Socket.prototype, 'resetAndDestroy');
    onTestFinished(() => reset.mockRestore());
    const server = createServer((_request, response) => response.end(Buffer.alloc(100_000)));
    const { port } = await listenWithLimit(server, 1);
    sendText(port, REQUEST).socket.pause();
    const [{ socket }] = (await once(server, 'request')) as [IncomingMessage];
    sendText(port, '');
    await once(socket, 'close');
    expect(reset.mock.contexts).toEqual([socket]);
  });

  it('closes the TLS connection of a stranger, but not one with a request in progress', async () => {
    const { n1 } = await createCertificates();
    const server = createSecureServer({ cert: n1.cert, key: n1.key }, (request, response) => {
      if (request.url === '/') limiter.take(request, response);
      else response.end(Buffer.alloc(100_000));
    });
    const { limiter, port } = await listenWithLimit(server, 1);
    const ask = async (text: string): Promise<Socket> => {
      const socket = connectSecurely({ port, host: '127.0.0.1', rejectUnauthorized: false });
      openConnections.push(socket.on('error', () => undefined));
      socket.write(text);
      return ((await once(server, 'request')) as [IncomingMessage])[0].socket;
    };
    const client = await ask(REQUEST);
    const stranger = await ask(REQUEST.replace('/', '/long'));
    sendText(port, '');
    await new Promise((resolve) => stranger.on('close', resolve));
    expect(client.destroyed).toBe(false);
  });

  it('refuses requests beyond the limit of concurrent ones', async () => {
    const verdicts: boolean[] = [];
    const server = createServer((request, response) => {
      verdicts.push(limiter.take(request, response));
    });
    const { limiter, port } = await listenWithLimit(server, 5);
    for (let count = 0; count < 8; count++) {
      openConnections.push(sendText(port, REQUEST).socket);
      await eventually('the request has arrived', () => (verdicts.length > count ? true : undefined));
    }
    expect(verdicts).toEqual([true, true, true, true, true, false, false, false]);
    expect(limiter.size).toBeLessThanOrEqual(5 + MAX_IDLE_CONNECTIONS);
    for (const socket of openConnections) socket.destroy();
    await eventually('no connection is counted', () => (limiter.size === 0 ? true : undefined));
  });

  it('counts a TLS connection once, and no longer when it ends', async () => {
    const { n1 } = await createCertificates();
    const server = createSecureServer({ cert: n1.cert, key: n1.key }, (request, response) => {
      expect(limiter.take(request, response)).toBe(true);
      expect(limiter.size).toBe(1);
      response.end('ok');
    });
    const { limiter, port } = await listenWithLimit(server, 2);
    const socket = connectSecurely({ port, host: '127.0.0.1', rejectUnauthorized: false });
    openConnections.push(socket);
    socket.write(REQUEST);
    await new Promise((resolve) => socket.once('data', resolve));
    expect(limiter.size).toBe(1);
    socket.destroy();
    await eventually('no connection is counted', () => (limiter.size === 0 ? true : undefined));
  });
});
