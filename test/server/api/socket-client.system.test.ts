import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { pack } from 'msgpackr';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { SocketClient } from '../../support/socket-client.ts';
import type { RequestOutcome } from '../../../src/kv/client-message.ts';
import type { KvCommand } from '../../../src/kv/command.ts';
import { type RunningServer, startServer } from './running-server.ts';

const token = 'the-token-of-this-test';
let node: RunningServer;
beforeAll(async () => {
  node = await startServer(`token: ${token}\n`);
});
afterAll(() => node.close());

function createClient(
  url = node.url,
  options: Partial<ConstructorParameters<typeof SocketClient>[0]> = {},
): SocketClient {
  return new SocketClient({ nodes: new Map([['n1', url]]), token, ...options });
}

/** Timeouts that do not expire on a busy machine. */
const patient = { attemptTimeoutMs: 600_000, deadlineMs: 1_200_000 };

function valueOf(outcome: RequestOutcome): unknown {
  return outcome.type === 'committed' && outcome.result.type === 'ok' ? outcome.result.value : outcome;
}

describe('SocketClient', () => {
  it('executes each of 3,000 concurrent appends once', async () => {
    const client = createClient(node.url, patient);
    const writes = Array.from({ length: 3_000 }, (_, at) =>
      client.submit({ type: 'append', key: `key-${at % 100}`, value: 'x' }),
    );
    for (const outcome of await Promise.all(writes)) expect(outcome.type).toBe('committed');
    const reads = await Promise.all(
      Array.from({ length: 100 }, (_, at) => client.submit({ type: 'get', key: `key-${at}` })),
    );
    for (const outcome of reads) {
      expect(outcome).toMatchObject({ via: 'read-index' });
      expect(valueOf(outcome)).toBe('x'.repeat(30));
    }
    client.close();
  });

  it('sends and receives concurrent requests that are larger than one frame together', async () => {
    const client = createClient(node.url, patient);
    // Each character has three bytes, so the value is just below the limit.
    const large = (at: number): string => `${at}`.padEnd(21_800, '鯨');
    const all = Array.from({ length: 200 }, (_, at) => at);
    // Each write has its own key, because concurrent writes can be applied in any order.
    const writes = all.map((at) => client.submit({ type: 'set', key: `large-${at}`, value: large(at) }));
    expect((await Promise.all(writes)).map(valueOf)).toEqual(all.map(large));
    const reads = all.map((at) => client.submit({ type: 'get', key: `large-${at}` }));
    expect((await Promise.all(reads)).map(valueOf)).toEqual(all.map(large));
    client.close();
  });

  it('fails a request with an empty key', async () => {
    const client = createClient();
    expect(await client.submit({ type: 'set', key: '', value: 'x' })).toMatchObject({ type: 'failed' });
    client.close();
  });

  it('resends a request to another node when it loses the connection, and the request is executed once', async () => {
    const disconnecting = new WebSocketServer({ host: '127.0.0.1', port: 0 });
    await once(disconnecting, 'listening');
    disconnecting.on('connection', (socket) => socket.on('message', () => socket.terminate()));
    const lost = `http://127.0.0.1:${(disconnecting.address() as AddressInfo).port}`;
    const client = createClient(node.url, {
      nodes: new Map([
        ['n7', lost],
        ['n1', node.url],
      ]),
      ...patient,
    });
    expect(await client.submit({ type: 'append', key: 'lost', value: 'x' })).toMatchObject({ type: 'committed' });
    expect(valueOf(await client.submit({ type: 'get', key: 'lost' }))).toBe('x');
    client.close();
    disconnecting.close();
  });

  it('tries the next address of a node if one is closed or silent', async () => {
    const silent = new WebSocketServer({ host: '127.0.0.1', port: 0, autoPong: false });
    await once(silent, 'listening');
    const { port } = silent.address() as AddressInfo;
    const urls = ['http://127.0.0.1:9', `http://127.0.0.1:${port}`, node.url];
    const client = createClient(node.url, { nodes: new Map([['n1', urls]]), deadlineMs: 15_000 });
    expect(await client.submit({ type: 'set', key: 'k', value: 'x' })).toMatchObject({ type: 'committed' });
    client.close();
    for (const connection of silent.clients) connection.terminate();
    silent.close();
  });

  it('fails a write that it never sent, and ends one that it sent as unknown when it closes', async () => {
    const alone = createClient('http://127.0.0.1:9', { deadlineMs: 200 });
    expect(await alone.submit({ type: 'set', key: 'k', value: 'x' })).toMatchObject({ type: 'failed' });
    alone.close();
    const client = createClient();
    const write = client.submit({ type: 'set', key: 'k', value: 'x' });
    client.close();
    expect(await write).toMatchObject({ type: 'unknown' });
  });
});

/** Sends the data over a new WebSocket. Resolves to the close code of the server. */
function sendRaw(data: Buffer | string): Promise<number> {
  return new Promise((resolve) => {
    const socket = new WebSocket(`ws://127.0.0.1:${node.port}/client`, {
      headers: { authorization: `Bearer ${token}` },
    });
    socket.on('open', () => socket.send(data));
    socket.on('close', (code) => resolve(code));
    socket.on('error', () => undefined);
  });
}

describe('An invalid client frame', () => {
  it('closes the connection and adds nothing to the log', async () => {
    const before = node.server.node.status().lastIndex;
    const command = { client: 'c', sequence: 1, firstUnanswered: 1, operation: { type: 'set', key: 'k', value: 'v' } };
    const invalid: readonly unknown[] = [
      5,
      'text',
      {},
      [null],
      [[1]],
      [{ type: 'client-request' }],
      [{ type: 'client-request', requestId: 'r', command: { ...command, sequence: -1 } }],
      [
        {
          type: 'client-request',
          requestId: 'r',
          command: { ...command, operation: { ...command.operation, value: 'x'.repeat(65_537) } },
        },
      ],
      // No limit would count unknown fields.
      [{ type: 'client-request', requestId: 'r', command, note: 'n' }],
      [{ type: 'client-request', requestId: 'r', command: { ...command, note: 'n' } }],
      [
        {
          type: 'client-request',
          requestId: 'r',
          command: { ...command, operation: { type: 'delete', key: 'k', value: 'v' } },
        },
      ],
      [{ type: 'client-request', requestId: 'r', command: { type: 'open-session', client: 'c', sequence: 1 } }],
      [{ type: 'client-read', requestId: 'r', key: 'k', mode: 'stale', notBefore: 0, note: 'n' }],
      [{ type: 'client-read', requestId: 'r', key: 'k', mode: 'fast', notBefore: 0 }],
      [{ type: 'request-vote', term: 9, candidateId: 'n2', lastLogIndex: 9, lastLogTerm: 9 }],
      Array.from({ length: 1_025 }, () => ({ type: 'client-request', requestId: 'r', command })),
    ];
    for (const value of invalid) expect(await sendRaw(pack(value))).toBe(1008);
    expect(await sendRaw('text')).toBe(1008);
    for (let count = 0; count < 50; count++) expect(await sendRaw(randomBytes(40))).toBe(1008);
    expect(await sendRaw(Buffer.alloc(524_289))).toBe(1009);
    expect(node.server.node.status().lastIndex).toBe(before);
  });
});

it('no other client can write with the name of the client of a node', async () => {
  const put = (headers = {}): Promise<Response> =>
    fetch(`${node.url}/kv/own`, { method: 'PUT', headers: { authorization: `Bearer ${token}`, ...headers } });
  const { node: served } = node.server;
  const entry = served.core.log.entryAt(Number((await put()).headers.get('whitewater-index')));
  const command = { ...(entry as { command: KvCommand }).command, sequence: 99, firstUnanswered: 99 };
  expect((await put({ 'whitewater-client': command.client, 'whitewater-sequence': '99' })).status).toBe(400);
  served.request({ type: 'client-request', requestId: 'r', command }, () => undefined, 'a socket');
  expect((await put()).status).toBe(204);
});
