import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { ATTACH_VERSION, proveToken } from '../../../../src/adapter/protocol/attach-protocol.ts';
import type { AttachableNode } from '../../../../src/adapter/server/api/attachable-cluster-node.ts';
import { AttachedPage, type AttachOptions, BY_CERTIFICATE } from '../../../../src/adapter/server/api/attached-page.ts';
import { MAX_GREETING_BYTES } from '../../../../src/adapter/server/config/limits.ts';
import { FakeSocket } from '../../../support/fake-socket.ts';

const hello = { type: 'hello', protocol: 'whitewater-attach', version: ATTACH_VERSION, nonce: 'aa' };
const ping = { type: 'ping', id: 1 };
const node = {
  id: 'n1',
  peers: () => [
    { id: 'n2', addresses: ['127.0.0.1:4102'] },
    { id: 'n3', addresses: [] },
  ],
  checkTabKey: (id: string, key: string | undefined) => (key === `key of ${id}` ? undefined : 'Wrong key.'),
  openLink: () => ({ close: () => undefined }),
  subscribe: () => () => undefined,
  linkActions: () => [],
  stateReport: () => ({}),
  nowUs: () => 0,
} as unknown as AttachableNode;

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => void vi.useRealTimers());

function connect(token: AttachOptions['token'] = BY_CERTIFICATE, hasRoom = true): FakeSocket {
  const socket = new FakeSocket();
  const page = new AttachedPage(socket.asWebSocket(), { node, token }, new Set(), () => hasRoom);
  onTestFinished(() => page.close());
  return socket;
}

/** Returns the first frame of the answer. */
async function ask(socket: FakeSocket, frame: object, bytes?: number): Promise<FakeSocket['sent'][number] | undefined> {
  const count = socket.sent.length;
  socket.receive(frame, bytes);
  while (socket.isOpen && socket.sent.length === count) await nextTurn();
  return socket.sent[count];
}

describe('A node with a token', () => {
  it.each([
    ['a ping before the hello', [ping], 'must be hello'],
    ['a ping before the proof', [hello, ping], 'must be hello'],
    ['a proof before the hello', [{ type: 'proof', proof: 'aa' }], 'must be hello'],
    ['a second hello', [hello, hello], 'Only the first frame'],
    ['a later version', [{ ...hello, version: ATTACH_VERSION + 1 }], 'version'],
  ])('rejects %s', async (_title, frames, reason) => {
    const socket = connect('right');
    for (const frame of frames) await ask(socket, frame);
    expect(socket.sent.at(-1)).toHaveProperty('reason', expect.stringContaining(reason));
    expect(socket.isOpen).toBe(false);
  });

  it.each([
    ['right', 'page', 'welcome'],
    ['wrong', 'page', 'rejected'],
    ['right', 'node', 'rejected'],
  ] as const)('answers the %s token in the proof of a %s with %s', async (token, side, type) => {
    const socket = connect('right');
    const nodeNonce = String((await ask(socket, hello))?.['nonce']);
    const proof = proveToken(token, side, { node: 'n1', pageNonce: hello.nonce, nodeNonce });
    expect(await ask(socket, { type: 'proof', proof })).toMatchObject({ type });
  });
});

describe('A node', () => {
  it.each([undefined, null])('attaches no page if a mistake has left %s as its token', async (token) => {
    for (const guess of ['', String(token)]) {
      const socket = new FakeSocket();
      const options = { node, token } as unknown as AttachOptions;
      const page = new AttachedPage(socket.asWebSocket(), options, new Set(), () => true);
      onTestFinished(() => page.close());
      const nodeNonce = String((await ask(socket, hello))?.['nonce']);
      const proof = proveToken(guess, 'page', { node: 'n1', pageNonce: hello.nonce, nodeNonce });
      await ask(socket, { type: 'proof', proof });
      expect(socket.sent.map(({ type }) => type)).toEqual(['challenge', 'rejected']);
    }
  });

  it('reads long frames only from a page that is attached', async () => {
    expect(await ask(connect(), hello, MAX_GREETING_BYTES + 1)).toMatchObject({ type: 'rejected' });
    const socket = connect();
    expect(await ask(socket, hello, MAX_GREETING_BYTES)).toMatchObject({ type: 'welcome' });
    socket.receive(ping, MAX_GREETING_BYTES + 1);
    // Events can come first.
    while (socket.isOpen && !socket.sent.some(({ type }) => type === 'pong')) await nextTurn();
    expect(socket.isOpen).toBe(true);
  });

  it('rejects an unknown frame from a page that is attached', async () => {
    const socket = connect();
    await ask(socket, hello);
    socket.receive({ type: 'other' });
    expect((await ask(socket, ping)) ?? socket.sent.at(-1)).toMatchObject({ type: 'rejected' });
  });

  it('sends nothing to a page for which it has no room', async () => {
    expect(await ask(connect(undefined, false), hello)).toBeUndefined();
  });

  it.each([
    ['refuses a tab without a key', 'n3', undefined, 'join-refused'],
    ['refuses a tab with the key of another', 'n3', 'key of n4', 'join-refused'],
    ['refuses a tab with its own name', 'n1', 'key of n1', 'join-refused'],
    ['refuses a tab with the name of a server', 'n2', 'key of n2', 'join-refused'],
    ['lets a tab return with its key', 'n3', 'key of n3', 'joined'],
  ])('%s', async (_title, id, key, type) => {
    const socket = connect();
    await ask(socket, hello);
    expect(await ask(socket, { type: 'join', node: id, key })).toMatchObject({ type, node: id });
  });
});
