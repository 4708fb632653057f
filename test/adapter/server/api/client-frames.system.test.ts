import { randomBytes } from 'node:crypto';
import { pack } from 'msgpackr';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import type { KvCommand } from '../../../../src/core/kv/command.ts';
import { type RunningServer, startServer } from './running-server.ts';

const token = 'the-token-of-this-test';
let node: RunningServer;
beforeAll(async () => {
  node = await startServer(`token: ${token}\n`);
});
afterAll(() => node.close());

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
