import type { NodeEnvelope } from '../../../../src/core/driver/node-event-loop.ts';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { encodeFrame } from '../../../../src/adapter/server/peers/frame.ts';
import { acceptHeaders } from '../../../../src/adapter/server/peers/handshake.ts';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import { eventually } from '../../../support/eventually.ts';
import { createMessage, listen, type ListeningTransport, SECRET } from './listening-transport.ts';
import { dialAsPeer, identityOf } from './peer-identity.ts';

const open: { readonly close: () => void }[] = [];
afterEach(() => {
  for (const one of open.splice(0)) one.close();
});

async function start(id: NodeId): Promise<ListeningTransport> {
  const one = await listen(id);
  open.push(one);
  return one;
}

/** Dials the node under any name. Resolves to the connection, or to the status of the refusal. */
async function dial(
  { id: target, address }: ListeningTransport,
  id: NodeId,
  incarnation = 1,
): Promise<WebSocket | number> {
  const socket = await dialAsPeer(address, identityOf(id, { incarnation }), target, SECRET);
  open.push({ close: () => socket.terminate() });
  return new Promise((resolve) => {
    socket.on('open', () => resolve(socket));
    socket.on('unexpected-response', (_request, { statusCode = 0 }) => resolve(statusCode));
    socket.on('error', () => undefined);
  });
}

async function connect(to: ListeningTransport, id: NodeId): Promise<WebSocket> {
  const dialled = await dial(to, id);
  if (typeof dialled === 'number') throw new Error(`The node refused it with ${dialled}.`);
  return dialled;
}

const frameOf = (...envelopes: readonly NodeEnvelope[]): Uint8Array => encodeFrame({ type: 'messages', envelopes });

/** An append for n2 with a value of that size. */
function createAppend(bytes: number): NodeEnvelope {
  const operation = { type: 'set', key: 'x', value: 'x'.repeat(bytes) } as const;
  const command = { client: 'c', sequence: 1, firstUnanswered: 1, operation };
  const entries = [{ type: 'command', index: 1, term: 1, command }] as const;
  const fields = { term: 1, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0, round: 1 };
  return { ...createMessage('n1', 'n2', 1), message: { type: 'append-entries', ...fields, entries } };
}

/** Accepts connections in the name of that node. */
async function listenAs(id: NodeId): Promise<{ readonly server: WebSocketServer; readonly address: string }> {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  server.on('headers', (lines, request) => {
    const headers = acceptHeaders(identityOf(id), SECRET, request.headers);
    for (const [name, value] of Object.entries(headers)) lines.push(`${name}: ${value}`);
  });
  await once(server, 'listening');
  open.push({
    close: () => {
      for (const client of server.clients) client.terminate();
      server.close();
    },
  });
  return { server, address: `127.0.0.1:${(server.address() as AddressInfo).port}` };
}

describe('A node at the wrong address', () => {
  it('is not connected, though it belongs to the cluster', async () => {
    const n1 = await start('n1');
    const { server, address } = await listenAs('n3');
    const dialled = once(server, 'connection');
    n1.transport.setAddresses('n2', [address]);
    await dialled;
    const message = `The node at ${address} is n3, not n2.`;
    await eventually('the log entry', () => (n1.logged.includes(message) ? true : undefined));
    expect(n1.transport.status()).toMatchObject([{ id: 'n2', connected: false, connections: 0 }]);
  });
});

describe('A second connection of a pair', () => {
  it('is refused if the higher number dialled the first one, and for a new process until the first one has ended', async () => {
    const n2 = await start('n2');
    const { server, address } = await listenAs('n1');
    const dialled = once(server, 'connection');
    n2.transport.setAddresses('n1', [address]);
    await dialled;
    const isConnected = (): true | undefined => (n2.transport.status()[0]?.connected === true ? true : undefined);
    await eventually('they are connected', isConnected);
    expect(await dial(n2, 'n1', 1)).toBe(409);
    expect(n2.transport.status()).toMatchObject([{ id: 'n1', connected: true, connections: 1 }]);
    expect(await dial(n2, 'n1', 2)).toBe(409);
    for (const client of server.clients) client.terminate();
    server.close();
    await expect.poll(() => dial(n2, 'n1', 2)).toBeInstanceOf(WebSocket);
    await eventually('it replaces the first', () => (n2.transport.status()[0]?.connections === 2 ? true : undefined));
  });
});

describe('A peer', () => {
  it('cannot send messages to other nodes through this one', async () => {
    const [n1, n3] = [await start('n1'), await start('n3')];
    n1.transport.setAddresses('n3', [n3.address]);
    const n2 = await connect(n1, 'n2');
    n2.send(frameOf(createMessage('n2', 'n3', 1), createMessage('n2', 'n1', 2)));
    await eventually('the message for n1', () => n1.received[0]);
    n1.transport.send(createMessage('n1', 'n3', 3));
    n1.transport.flush();
    await eventually('the message from n1', () => n3.received[0]);
    expect(n3.received).toEqual([createMessage('n1', 'n3', 3)]);
    expect(n1.transport.status().find(({ id }) => id === 'n3')?.sent.messages).toBe(1);
    expect(n1.received).toEqual([createMessage('n2', 'n1', 2)]);
  });

  it('is disconnected after an invalid frame, and its later messages are ignored', async () => {
    const n1 = await start('n1');
    const n2 = await connect(n1, 'n2');
    const closed = once(n2, 'close') as Promise<[number, Buffer]>;
    n2.send(Uint8Array.of(0xc1));
    n2.send(frameOf(createMessage('n2', 'n1', 1)));
    const [code] = await closed;
    expect(code).toBe(1008);
    expect(n1.received).toEqual([]);
  });

  it('that does not read makes messages wait in the bounded queue, not in the socket', async () => {
    const n1 = await start('n1');
    const n2 = await connect(n1, 'n2');
    n2.pause();
    await eventually('they are connected', () => n1.transport.status()[0]?.connected);
    const envelope = createAppend(1_048_576);
    for (let count = 0; count < 100; count++) {
      n1.transport.send(envelope);
      n1.transport.flush();
    }
    const [status] = n1.transport.status();
    // About 4 MiB are in the socket and 32 MiB in the queue. The rest was dropped.
    expect(status?.sent.messages).toBeLessThan(20);
    expect(status?.queued).toBeGreaterThan(20);
    expect(status?.dropped).toBeGreaterThan(40);
  });
});

describe('A message that its own queue drops', () => {
  it('is reported as lost', async () => {
    const n1 = await start('n1');
    const data = new Uint8Array(20 * 1_048_576);
    const configuration = { voters: ['n1'], outgoing: [], learners: [], autoLeave: false };
    const fields = { lastIndex: 1, lastTerm: 1, configuration, totalBytes: data.length, offset: 0, done: false };
    const chunk = { type: 'install-snapshot', term: 1, ...fields, data } as const;
    expect(n1.transport.send(createAppend(data.length))).toBe('sent');
    // Chunks are dropped first, and this is the only one.
    expect(n1.transport.send({ ...createMessage('n1', 'n2', 2), message: chunk })).toBe('lost');
  });
});

it('A node reports the parts of a long frame, but neither whole frames nor pings', async () => {
  const onPartialFrame = vi.fn<() => void>();
  const n2 = await listen('n2', { onPartialFrame });
  open.push(n2);
  const socket = await connect(n2, 'n1');
  socket.send(frameOf(createMessage('n1', 'n2', 1)));
  await expect.poll(() => n2.received).toHaveLength(1);
  socket.ping();
  await once(socket, 'pong');
  expect(onPartialFrame).not.toHaveBeenCalled();
  socket.send(new Uint8Array(10), { fin: false });
  await expect.poll(() => onPartialFrame).toHaveBeenCalledWith(expect.objectContaining({ id: 'n1' }));
});
