import { EventEmitter, once } from 'node:events';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import { AttachedPage, BY_CERTIFICATE } from '../../../../src/adapter/server/api/attached-page.ts';
import type { AttachableNode } from '../../../../src/adapter/server/api/attachable-cluster-node.ts';
import { ATTACH_PATH, ATTACH_VERSION, type NodeFrame } from '../../../../src/adapter/protocol/attach-protocol.ts';
import { eventually } from '../../../support/eventually.ts';
import { AttachedNodes } from './attached-nodes.ts';

const hello = { type: 'hello', protocol: 'whitewater-attach', version: ATTACH_VERSION, nonce: 'aa' };

describe('A page that is attached to a node', () => {
  let nodes: AttachedNodes;
  afterEach(() => nodes.end());

  /** Attaches a page and collects the frames that it receives. */
  async function attachPage(): Promise<{ readonly socket: WebSocket; readonly received: NodeFrame[] }> {
    const socket = new WebSocket(`${nodes.addressOf('n1')}${ATTACH_PATH}`);
    const received: NodeFrame[] = [];
    socket.on('message', (data) => received.push(JSON.parse((data as Buffer).toString('utf8')) as NodeFrame));
    await once(socket, 'open');
    socket.send(JSON.stringify(hello));
    await eventually('its first frame', () => received[0]);
    return { socket, received };
  }

  async function startNode(...peers: readonly string[]): Promise<void> {
    nodes = new AttachedNodes(['n1', ...peers]);
    await nodes.startAll();
  }

  it('can have 64 commands in progress, and the next one is refused', async () => {
    await startNode();
    const { socket, received } = await attachPage();
    let release = (): void => undefined;
    const held = new Promise<{ readonly type: 'accepted' }>((resolve) => {
      release = () => resolve({ type: 'accepted' });
    });
    const node = nodes.nodes.nodes.get('n1');
    if (node !== undefined) vi.spyOn(node, 'transfer').mockReturnValue(held);
    for (let id = 1; id <= 65; id++) {
      socket.send(JSON.stringify({ type: 'command', id, action: { type: 'transfer', from: 'n1', to: 'n9' } }));
    }
    const refused = await eventually('one is refused', () => received.find(({ type }) => type === 'command-refused'));
    expect(refused).toEqual({ type: 'command-refused', id: 65, reason: 'More than 64 commands are in progress.' });
    release();
    await eventually('the others are done', () =>
      received.filter(({ type }) => type === 'command-done').length === 64 ? true : undefined,
    );
    socket.terminate();
  });

  it('can cut the outgoing links of that node only', async () => {
    await startNode('n2');
    const { socket, received } = await attachPage();
    const cut = (id: number, from: string): void =>
      socket.send(JSON.stringify({ type: 'command', id, action: { type: 'cut', links: [{ from, to: 'n3' }] } }));
    cut(1, 'n2');
    const refused = await eventually('it is refused', () => received.find(({ type }) => type === 'command-refused'));
    expect(refused).toMatchObject({ id: 1, reason: 'This is n1. Send this command to n2.' });
    cut(3, 'n9');
    const lost = await eventually('it is refused', () => received.filter(({ type }) => type === 'command-refused')[1]);
    expect(lost).toMatchObject({
      id: 3,
      reason: expect.stringContaining('n1 cannot pass this command on to n9.') as unknown,
    });
    expect(nodes.nodes.nodes.get('n1')?.faults?.cuts).toEqual([]);
    cut(2, 'n1');
    await eventually('it is done', () => received.find(({ type }) => type === 'command-done'));
    expect(nodes.nodes.nodes.get('n1')?.faults?.cuts).toEqual(['n3']);
    socket.terminate();
  });

  it("cannot run a node with the name of another page's node", async () => {
    await startNode();
    const [first, second] = [await attachPage(), await attachPage()];
    first.socket.send(JSON.stringify({ type: 'join', node: 'n30' }));
    first.socket.send(JSON.stringify({ type: 'ping', id: 1 }));
    await eventually('the first has joined', () => first.received.find(({ type }) => type === 'pong'));
    second.socket.send(JSON.stringify({ type: 'join', node: 'n30' }));
    const answer = await eventually('the second is answered', () =>
      second.received.find(({ type }) => type === 'join-refused'),
    );
    expect(answer).toEqual({ type: 'join-refused', node: 'n30', reason: 'Another page runs a node n30 already.' });
    // The page stays attached and can choose another name.
    second.socket.send(JSON.stringify({ type: 'join', node: 'n31' }));
    await eventually('the second has joined', () => second.received.find(({ type }) => type === 'joined'));
    first.socket.terminate();
  });
});

describe('A page that does not send hello', () => {
  afterEach(() => void vi.useRealTimers());

  it('is told to try again after ten seconds', () => {
    vi.useFakeTimers();
    const close = vi.fn();
    const sent: string[] = [];
    const socket = Object.assign(new EventEmitter(), {
      OPEN: 1,
      readyState: 1,
      bufferedAmount: 0,
      send: (text: string) => sent.push(text),
      close,
    });
    const node = { id: 'n1', faults: undefined } as unknown as AttachableNode;
    const page = new AttachedPage(
      socket as unknown as WebSocket,
      { node, token: BY_CERTIFICATE },
      new Set(),
      () => true,
    );
    vi.advanceTimersByTime(9_999);
    expect(sent).toEqual([]);
    vi.advanceTimersByTime(1);
    expect(close).toHaveBeenCalledWith(1013);
    page.sendEvents([{ atUs: 1, actor: 'n1', event: { type: 'timer-set', deadlineUs: 1 } }]);
    vi.advanceTimersByTime(1_000);
    expect(sent).toEqual([]);
  });
});
