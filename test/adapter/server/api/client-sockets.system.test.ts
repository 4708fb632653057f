import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import type { LogCommand } from '../../../../src/core/kv/command.ts';
import { type RunningServer, startServer } from './running-server.ts';
import { OWN_CLIENT_PREFIX } from '../../../../src/adapter/server/node/own-clients.ts';
import { ClientFrames, decodeClientFrame } from '../../../../src/adapter/server/api/client-frames.ts';
import { MAX_PENDING_CLIENT_REQUESTS } from '../../../../src/adapter/server/config/limits.ts';
import { packr } from '../../../../src/adapter/server/peers/frame.ts';
import { findAuthorization } from './as-user.ts';

const MAX_PENDING_REQUESTS = 4_096;
/** A node does not answer these commands. */
const opening: LogCommand = { type: 'open-session', client: 'c' };
const reserved: LogCommand = {
  client: `${OWN_CLIENT_PREFIX}n1`,
  sequence: 1,
  firstUnanswered: 1,
  operation: { type: 'delete', key: 'k' },
};

let node: RunningServer;
let socket: WebSocket;
let frames: ClientFrames;

beforeEach(async () => {
  node = await startServer();
  socket = new WebSocket(`ws://127.0.0.1:${node.port}/client`, { headers: findAuthorization(node.url) });
  frames = new ClientFrames((frame) => socket.send(frame));
  await once(socket, 'open');
});
afterEach(async () => {
  vi.restoreAllMocks();
  socket.terminate();
  await node.close();
});

/** Resolves to the reply to a read. */
async function read(): Promise<unknown> {
  frames.add({ type: 'client-read', requestId: 'read', key: 'k', mode: 'stale', notBefore: 0 });
  const [frame] = (await once(socket, 'message')) as [Buffer];
  return decodeClientFrame(frame);
}

async function fillConnection(command: LogCommand): Promise<void> {
  for (let at = 0; at < MAX_PENDING_REQUESTS; at++) frames.add({ type: 'client-request', requestId: `${at}`, command });
  expect(await read()).toMatchObject([{ outcome: { type: 'busy' } }]);
}

describe('A connection on /client', () => {
  it.each([
    ['open a session', opening],
    ['use a reserved name', reserved],
  ])('forgets requests that %s when the node evicts them', async (_name, command) => {
    await fillConnection(command);
    for (let at = 0; at < MAX_PENDING_CLIENT_REQUESTS; at++) {
      const message = { type: 'client-request', requestId: `${at}`, command: opening } as const;
      node.server.node.request(message, () => undefined, `other ${at % 10}`);
    }
    expect(await read()).toMatchObject([{ outcome: { type: 'read' } }]);
  });

  it('gets flat replies, without the value of a set', async () => {
    const write = async (type: string, sequence: number): Promise<unknown> => {
      const command = { client: 'c', sequence, firstUnanswered: 1, operation: { type, key: 'k', value: 'v' } };
      socket.send(packr.pack([{ type: 'client-request', requestId: 'r', command }]));
      const [frame] = (await once(socket, 'message')) as [Buffer];
      return packr.unpack(frame);
    };
    expect(await write('set', 1)).toEqual([[3, 'r', expect.any(Number), undefined]]);
    expect(await write('append', 2)).toEqual([[3, 'r', expect.any(Number), 'vv']]);
  });

  it('opens with the headers that a RaftClient of 1.1.4 reads', async () => {
    const other = new WebSocket(socket.url, { headers: findAuthorization(node.url) });
    const [upgrade] = await Promise.all([once(other, 'upgrade'), once(other, 'open')]);
    const { id, clusterId } = node.server.node.status();
    const headers = { 'whitewater-flat-messages': '1', 'whitewater-node': id, 'whitewater-cluster-id': clusterId };
    expect(upgrade).toMatchObject([{ headers }]);
  });

  it('ends if the unread replies of all clients exceed their limit, although its own do not', async () => {
    const others = Array.from({ length: 4 }, () => new WebSocket(socket.url, { headers: findAuthorization(node.url) }));
    await Promise.all(others.map((other) => once(other, 'open')));
    // The node reads the request while nothing is unread.
    const unread = vi.spyOn(WebSocket.prototype, 'bufferedAmount', 'get');
    const request = node.server.node.request.bind(node.server.node);
    vi.spyOn(node.server.node, 'request').mockImplementation((...parameters) => {
      unread.mockReturnValue(60 * 1_048_576);
      return request(...parameters);
    });
    expect(await Promise.race([read(), once(socket, 'close')])).toContain(1_006);
  });

  it('gives the place of a request that has had no reply for a minute to a new one', async () => {
    await fillConnection(opening);
    const now = performance.now.bind(performance);
    vi.spyOn(performance, 'now').mockImplementation(() => now() + 60_000);
    expect(await read()).toMatchObject([{ outcome: { type: 'read' } }]);
    expect(node.server.node.status().pendingRequests).toBe(MAX_PENDING_REQUESTS - 1);
  });
});
