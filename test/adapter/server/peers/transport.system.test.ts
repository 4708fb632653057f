import type { NodeEnvelope } from '../../../../src/core/driver/node-event-loop.ts';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { type AddressInfo, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { TLSSocket } from 'node:tls';
import { afterEach, describe, expect, it } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { FaultLayer, MAX_DELAYED } from '../../../../src/core/driver/fault-layer.ts';
import { acceptHeaders, hasVerifiedCertificate } from '../../../../src/adapter/server/peers/handshake.ts';
import type { TransportOptions } from '../../../../src/adapter/server/peers/transport.ts';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import { eventually } from '../../../support/eventually.ts';
import { createCertificates } from './certificates.ts';
import { createMessage, listen, type ListeningTransport, SECRET } from './listening-transport.ts';
import { identityOf } from './peer-identity.ts';
import { countOf } from '../../../../src/core/base/text.ts';
import {
  MAX_NODES_IN_FRAME,
  MAX_QUEUED_OFFLINE,
  MAX_SILENT_PINGS,
  PING_MS,
} from '../../../../src/adapter/server/config/limits.ts';

const open: ListeningTransport[] = [];
afterEach(() => {
  for (const one of open.splice(0)) one.close();
});

async function start(id: NodeId, options: Partial<TransportOptions> = {}): Promise<ListeningTransport> {
  const one = await listen(id, options);
  open.push(one);
  return one;
}

function dial(one: ListeningTransport, other: ListeningTransport): void {
  one.transport.setAddresses(other.id, [other.address]);
  one.transport.flush();
}

const isConnected = ({ transport }: ListeningTransport, to: NodeId): boolean =>
  transport.status().some(({ id, connected }) => id === to && connected);

async function waitForConnection(one: ListeningTransport, other: ListeningTransport): Promise<void> {
  await eventually(`${one.id} and ${other.id} are connected`, () =>
    isConnected(one, other.id) && isConnected(other, one.id) ? true : undefined,
  );
}

function send({ transport }: ListeningTransport, ...envelopes: readonly NodeEnvelope[]): void {
  for (const envelope of envelopes) transport.send(envelope);
  transport.flush();
}

async function waitForMessages({ received }: ListeningTransport, count: number): Promise<readonly NodeEnvelope[]> {
  await eventually(`${count} messages`, () => (received.length >= count ? true : undefined));
  return received;
}

describe('Two nodes', () => {
  it('keep one connection when both dial, and messages arrive in order', async () => {
    const [n1, n2] = [await start('n1'), await start('n2')];
    dial(n1, n2);
    dial(n2, n1);
    await waitForConnection(n1, n2);
    const messages = Array.from({ length: 1_000 }, (_, number) => createMessage('n1', 'n2', number + 1));
    send(n1, ...messages);
    expect(await waitForMessages(n2, 1_000)).toEqual(messages);
    const [status] = n1.transport.status();
    expect(status).toMatchObject({ id: 'n2', addresses: [n2.address], connected: true, queued: 0, dropped: 0 });
    // Messages of one turn share a frame.
    expect(status?.sent.frames).toBeLessThan(10);
  });

  it('connect if only one of them knows the address of the other', async () => {
    const [n1, n2] = [await start('n1'), await start('n2')];
    dial(n2, n1);
    await waitForConnection(n1, n2);
    send(n1, createMessage('n1', 'n2', 1));
    expect(await waitForMessages(n2, 1)).toHaveLength(1);
    // The dialling node sends its own address.
    expect(n1.transport.status()).toMatchObject([{ id: 'n2', addresses: [n2.address] }]);
  });

  it.each<[string, Partial<TransportOptions>]>([
    ['the member', {}],
    ['the leader', { isMember: () => false, leader: () => 'n2' }],
  ])(
    'stay connected if one knows the other as %s, and the machine that it has replaced runs again',
    async (_role, options) => {
      const [n1, n2] = [await start('n1', options), await start('n2')];
      dial(n2, n1);
      await waitForConnection(n1, n2);
      const old = await start('n2', { self: () => identityOf('n2', { disk: 'old disk', incarnation: 2 }) });
      dial(old, n1);
      const line = await eventually('the old machine has an answer', () => old.logged[0]);
      expect(line).toContain('Two machines run as n2');
      send(n1, createMessage('n1', 'n2', 1));
      expect(await waitForMessages(n2, 1)).toHaveLength(1);
    },
  );

  it('connect to the new machine if one has missed its replacement, and knows no leader', async () => {
    const [n1, old] = [await start('n1', { leader: () => undefined }), await start('n2')];
    dial(old, n1);
    await waitForConnection(n1, old);
    const n2 = await start('n2', { self: () => identityOf('n2', { disk: 'new disk', incarnation: 2 }) });
    dial(n2, n1);
    await waitForConnection(n1, n2);
    expect(n1.transport.findNode('n2')).toMatchObject({ diskId: 'new disk' });
  });

  it('reconnect after a lost connection and after a restart', async () => {
    const [n1, n2] = [await start('n1'), await start('n2')];
    dial(n1, n2);
    await waitForConnection(n1, n2);
    n1.close();
    await eventually('the loss is noticed', () => (isConnected(n2, 'n1') ? undefined : true));
    const again = await start('n1', { self: () => identityOf('n1', { incarnation: 2 }) });
    dial(again, n2);
    await waitForConnection(again, n2);
    send(n2, createMessage('n2', 'n1', 7));
    expect(await waitForMessages(again, 1)).toEqual([createMessage('n2', 'n1', 7)]);
  });

  it(`queue the last ${MAX_QUEUED_OFFLINE} messages at most while they are not connected`, async () => {
    const [n1, n2] = [await start('n1'), await start('n2')];
    for (let number = 1; number <= 10 * MAX_QUEUED_OFFLINE; number++) {
      n1.transport.send(createMessage('n1', 'n2', number));
    }
    expect(n1.transport.status()[0]?.queued).toBeLessThanOrEqual(MAX_QUEUED_OFFLINE);
    dial(n1, n2);
    await eventually('the last one', () => n2.received.find(({ messageId }) => messageId === 'n1.1.1000'));
    expect(n2.received.length).toBeLessThanOrEqual(MAX_QUEUED_OFFLINE);
  });

  it('try each address in turn, and log each failure once', async () => {
    const [n1, n2, n3] = [await start('n1'), await start('n2'), await start('n3')];
    const closedPort = '127.0.0.1:9';
    n1.transport.setAddresses('n2', [closedPort, n3.address]);
    await eventually('both attempts have failed', () => (n1.logged.length >= 2 ? true : undefined));
    expect(n1.logged).toEqual([
      `n1 cannot connect to n2 at ${closedPort}: connect ECONNREFUSED ${closedPort}.`,
      'n2 refuses n1 (421): This is n3, but n1 dialled n2. Check its address.',
    ]);
    n1.transport.setAddresses('n2', [closedPort, n3.address, n2.address]);
    await waitForConnection(n1, n2);
    expect(n1.transport.status()).toMatchObject([
      { addresses: [closedPort, n3.address, n2.address], remote: '127.0.0.1' },
    ]);
  });

  it('back off when connections open but end at once', async () => {
    const quickCloser = new WebSocketServer({ host: '127.0.0.1', port: 0 });
    quickCloser.on('headers', (lines, request) => {
      const headers = acceptHeaders(identityOf('n2'), SECRET, request.headers);
      for (const [name, value] of Object.entries(headers)) lines.push(`${name}: ${value}`);
    });
    await once(quickCloser, 'listening');
    const dialledMs: number[] = [];
    quickCloser.on('connection', (socket) => {
      dialledMs.push(performance.now());
      socket.close();
    });
    const n1 = await start('n1');
    n1.transport.setAddresses('n2', [`127.0.0.1:${(quickCloser.address() as AddressInfo).port}`]);
    await eventually('it is dialled five times', () => dialledMs[4]);
    // At least half of 100, 200, 400 and 800 ms.
    expect((dialledMs[4] ?? 0) - (dialledMs[0] ?? 0)).toBeGreaterThan(740);
    quickCloser.close();
  });

  it('connect if they know the same secret, which is never sent', async () => {
    const [n1, n2] = [await start('n1', { secret: 'the same' }), await start('n2', { secret: 'the same' })];
    dial(n1, n2);
    await waitForConnection(n1, n2);
  });

  it('do not connect with different secrets, and log that once', async () => {
    let attempts = 0;
    const [n1, n2] = [await start('n1', { secret: 'one' }), await start('n2', { secret: 'another' })];
    n2.server.on('upgrade', () => (attempts += 1));
    dial(n1, n2);
    await eventually('three attempts', () => (attempts >= 6 ? true : undefined));
    expect(n1.transport.status()).toMatchObject([{ id: 'n2', connected: false, hasOtherSecret: true }]);
    expect(n1.logged).toEqual([
      'n2 refuses n1 (401): The other node has another peer secret than n2. Set the same on both.',
    ]);
    expect(n2.logged).toEqual([
      'Refused a peer connection: The other node has another peer secret than n2. Set the same on both.',
    ]);
  });

  it('do not connect if only one of them has a secret', async () => {
    const tls = await createCertificates();
    const [n1, n2] = [await start('n1', { tls: tls.n1 }), await start('n2', { tls: tls.n2, secret: 'known' })];
    dial(n1, n2);
    dial(n2, n1);
    await eventually('both are refused', () => (n1.logged.length > 0 && n2.logged.length > 0 ? true : undefined));
    expect(isConnected(n1, 'n2')).toBe(false);
  });

  it('do not connect without any credentials', async () => {
    const [n1, n2] = [await start('n1', { secret: undefined }), await start('n2', { secret: undefined })];
    dial(n1, n2);
    expect(await eventually('the outcome', () => n1.logged[0])).toContain('n2 refuses n1 (401)');
  });

  it('do not connect if one has version 3 of the protocol, and both get the advice to update', async () => {
    const n1 = await start('n1', { secret: 'known to both' });
    const older = new WebSocket(`ws://${n1.address}/peer`, { headers: { 'whitewater-protocol': '3' } });
    const [, response] = (await once(older, 'unexpected-response')) as [unknown, IncomingMessage];
    const advice = 'and the other node uses version 3. Update all nodes to the same version of Whitewater.';
    expect(response.statusCode).toBe(426);
    // The node that dials logs this text.
    expect(await text(response)).toContain(advice);
    expect(n1.logged).toEqual([expect.stringContaining(advice)]);
  });

  it('exchange no messages until both belong to the same cluster', async () => {
    let isAdmitted = false;
    const [n1, n2] = [await start('n1', { isAdmitted: () => isAdmitted }), await start('n2')];
    dial(n1, n2);
    await waitForConnection(n1, n2);
    expect(n1.transport.send(createMessage('n1', 'n2', 1))).toBe('lost');
    send(n2, createMessage('n2', 'n1', 2));
    isAdmitted = true;
    n1.transport.reviewPeers();
    send(n1, createMessage('n1', 'n2', 3));
    expect(await waitForMessages(n2, 1)).toEqual([createMessage('n1', 'n2', 3)]);
  });
});

/** Accepts connections as n2 and then stays silent, like a machine that lost its power. */
async function listenSilently(): Promise<{ readonly silent: WebSocketServer; readonly address: string }> {
  const silent = new WebSocketServer({ host: '127.0.0.1', port: 0, autoPong: false });
  silent.on('headers', (lines, request) => {
    const headers = acceptHeaders(identityOf('n2'), SECRET, request.headers);
    for (const [name, value] of Object.entries(headers)) lines.push(`${name}: ${value}`);
  });
  await once(silent, 'listening');
  return { silent, address: `127.0.0.1:${(silent.address() as AddressInfo).port}` };
}

describe('A peer that is gone while its connection is open', () => {
  it('does not delay the closing of the transport', async () => {
    const { silent, address } = await listenSilently();
    const n1 = await start('n1');
    const arrived = once(silent, 'connection') as Promise<[WebSocket, IncomingMessage]>;
    n1.transport.setAddresses('n2', [address]);
    const [, { socket }] = await arrived;
    // The close frame is not read, so it is not answered.
    socket.pause();
    await eventually('they are connected', () => (isConnected(n1, 'n2') ? true : undefined));
    n1.transport.close();
    await eventually('the connection is terminated', () => (isConnected(n1, 'n2') ? undefined : true));
    socket.destroy();
    silent.close();
  });

  it('is disconnected after some pings, and dialled again', async () => {
    const { silent, address } = await listenSilently();
    let dialled = 0;
    silent.on('connection', () => {
      dialled += 1;
    });
    const n1 = await start('n1');
    n1.transport.setAddresses('n2', [address]);
    await eventually('it is dialled again', () => (dialled >= 2 ? true : undefined));
    const silence = `the peer was silent for ${countOf(MAX_SILENT_PINGS * PING_MS)} ms`;
    expect(n1.logged).toContain(`n1 lost its connection to n2: ${silence}.`);
    for (const client of silent.clients) client.terminate();
    silent.close();
  });
});

it('a peer stays connected while its frame arrives slowly', async () => {
  const { silent, address } = await listenSilently();
  const arrived = once(silent, 'connection') as Promise<[WebSocket, IncomingMessage]>;
  const n1 = await start('n1');
  n1.transport.setAddresses('n2', [address]);
  const [peer, { socket }] = await arrived;
  // The header of a binary frame with 100 bytes. Each ping is answered with one of them.
  socket.write(Uint8Array.of(0x82, 100));
  let pings = 0;
  peer.on('ping', () => {
    pings += 1;
    socket.write(Uint8Array.of(0));
  });
  await eventually('more pings than a silent peer gets', () => pings > MAX_SILENT_PINGS + 1 || undefined);
  expect(isConnected(n1, 'n2')).toBe(true);
  peer.terminate();
  silent.close();
});

describe('A node that is contacted', () => {
  it('answers all that wait for it, also if it is unreachable', async () => {
    const [n1, n2] = [await start('n1'), await start('n2')];
    n2.close();
    n1.transport.setAddresses('n2', [n2.address]);
    const contacts = [n1.transport.contact('n2'), n1.transport.contact('n2')];
    expect(await Promise.all(contacts)).toEqual([false, false]);
  });
});

describe('Nodes with certificates', () => {
  it('connect only if the same authority has signed both', async () => {
    const { n1: own, n2: theirs, untrusted } = await createCertificates();
    const [n1, n2] = [await start('n1', { tls: own }), await start('n2', { tls: theirs })];
    dial(n1, n2);
    await waitForConnection(n1, n2);
    send(n1, createMessage('n1', 'n2', 1));
    expect(await waitForMessages(n2, 1)).toHaveLength(1);
    // n3 trusts the others, but they do not trust n3.
    const n3 = await start('n3', { tls: { ...untrusted, ca: own.ca } });
    dial(n3, n2);
    await eventually('n3 is refused', () => n2.logged.find((message) => message.includes('certificate')));
    expect(isConnected(n3, 'n2')).toBe(false);
  });

  it('do not take a server for a node because of the common name in its certificate', async () => {
    const { n1: own, localClient } = await createCertificates();
    const [n1, n2] = [await start('n1', { tls: own }), await start('n2', { tls: localClient })];
    dial(n1, { ...n2, address: n2.address.replace('127.0.0.1', 'localhost') });
    await eventually('n2 is refused', () => n1.logged.find((message) => message.includes('does not match')));
    expect(isConnected(n1, 'n2')).toBe(false);
  });

  it.each([
    ['its own address', {}],
    ['its common name as its address', { self: () => identityOf('n1', { addresses: ['alice:4101'] }) }],
  ])('refuse the certificate of a client, which names no host, if it reports %s', async (_title, options) => {
    const { n1: own, n2: theirs, client } = await createCertificates();
    const [n1, n2] = [
      await start('n1', { tls: { ...own, ...client }, ...options }),
      await start('n2', { tls: theirs }),
    ];
    dial(n1, n2);
    await eventually('n1 is refused', () => n2.logged.find((message) => message.includes('does not name its host')));
    expect(isConnected(n1, 'n2')).toBe(false);
  });
});

describe('A snapshot chunk', () => {
  it('lets other messages pass, however many chunks wait', async () => {
    const [n1, n2] = [await start('n1'), await start('n2')];
    dial(n1, n2);
    await waitForConnection(n1, n2);
    const configuration = { voters: ['n1'], outgoing: [], learners: [], autoLeave: false };
    const data = new Uint8Array(262_144);
    const fields = { lastIndex: 1, lastTerm: 1, configuration, totalBytes: 2 * data.length, offset: 0, done: false };
    const chunk = { type: 'install-snapshot', term: 1, ...fields, data } as const;
    const chunks = Array.from({ length: 100 }, (_, at) => ({ ...createMessage('n1', 'n2', at), message: chunk }));
    send(n1, ...chunks);
    send(n1, createMessage('n1', 'n2', 1_000));
    const all = await waitForMessages(n2, 101);
    const position = all.findIndex(({ messageId }) => messageId === 'n1.1.1000');
    expect(position).toBeGreaterThanOrEqual(0);
    expect(position, 'it overtook nearly all chunks').toBeLessThan(20);
  });
});

describe('A node without an address', () => {
  it('exchanges messages with all nodes through the one that it is connected to', async () => {
    const [n1, n2] = [await start('n1'), await start('n2')];
    dial(n1, n2);
    await waitForConnection(n1, n2);
    const atTab: NodeEnvelope[] = [];
    const tab = n1.transport.openLink('n9', undefined, (envelope) => atTab.push(envelope));
    await eventually('n2 can send to n9', () => {
      send(n2, createMessage('n2', 'n9', 1));
      return atTab.length > 0 ? true : undefined;
    });
    tab.receive(createMessage('n9', 'n2', 2));
    await eventually('the message from n9', () => n2.received.find(({ from }) => from === 'n9'));
    tab.receive(createMessage('n9', 'n1', 3));
    expect(n1.received).toEqual([createMessage('n9', 'n1', 3)]);
    tab.close();
    const before = atTab.length;
    send(n1, createMessage('n1', 'n9', 4));
    expect(atTab).toHaveLength(before);
  });

  it('gets no message sent in its name by another node', async () => {
    const [n1, n2] = [await start('n1'), await start('n2')];
    dial(n1, n2);
    await waitForConnection(n1, n2);
    send(n2, createMessage('n9', 'n1', 1), createMessage('n2', 'n1', 2));
    expect(await waitForMessages(n1, 1)).toEqual([createMessage('n2', 'n1', 2)]);
  });
});

describe('The fault layer', () => {
  it('cuts and heals one direction of one link', async () => {
    const faults = new FaultLayer(1);
    const [n1, n2] = [await start('n1', { faults }), await start('n2')];
    dial(n1, n2);
    await waitForConnection(n1, n2);
    faults.cut('n2');
    expect(n1.transport.send(createMessage('n1', 'n2', 1))).toBe('cut');
    send(n2, createMessage('n2', 'n1', 2));
    expect(await waitForMessages(n1, 1)).toHaveLength(1);
    expect(faults.cuts).toEqual(['n2']);
    faults.heal();
    send(n1, createMessage('n1', 'n2', 3));
    expect(await waitForMessages(n2, 1)).toEqual([createMessage('n1', 'n2', 3)]);
  });

  it('loses and duplicates messages at the given rates', async () => {
    const faults = new FaultLayer(1);
    const [n1, n2] = [await start('n1', { faults }), await start('n2')];
    dial(n1, n2);
    await waitForConnection(n1, n2);
    faults.setQuality('n2', { loss: 0.25, duplication: 0.5 });
    const results = Array.from({ length: 1_000 }, (_, at) => n1.transport.send(createMessage('n1', 'n2', at + 1)));
    n1.transport.flush();
    const sent = results.filter((result) => result === 'sent').length;
    expect(sent).toBeGreaterThan(700);
    expect(sent).toBeLessThan(800);
    await waitForMessages(n2, Math.floor(sent * 1.3));
    faults.setQuality(undefined, { loss: 1 });
    expect(n1.transport.send(createMessage('n1', 'n2', 1))).toBe('lost');
  });

  it('reorders and replays messages', async () => {
    const faults = new FaultLayer(1);
    const [n1, n2] = [await start('n1', { faults }), await start('n2')];
    dial(n1, n2);
    await waitForConnection(n1, n2);
    const late = { chance: 0.2, delay: { meanMs: 20, spreadMs: 5 } };
    faults.setQuality('n2', { reordering: late, replay: late });
    const messages = Array.from({ length: 500 }, (_, at) => createMessage('n1', 'n2', at + 1));
    send(n1, ...messages);
    await eventually('each message has arrived', () =>
      new Set(n2.received.map(({ messageId }) => messageId)).size === messages.length ? true : undefined,
    );
    await waitForMessages(n2, 560);
    expect(n2.received.slice(0, messages.length)).not.toEqual(messages);
  });

  it(`delays up to ${MAX_DELAYED} messages and loses one more`, async () => {
    const faults = new FaultLayer(1);
    const n1 = await start('n1', { faults });
    faults.setQuality(undefined, { latency: { meanMs: 60_000, spreadMs: 0 } });
    for (let number = 0; number < MAX_DELAYED; number++) {
      expect(n1.transport.send(createMessage('n1', 'n2', number))).toBe('sent');
    }
    expect(n1.transport.send(createMessage('n1', 'n2', MAX_DELAYED))).toBe('lost');
  });
});

it('a connection without a certificate is not verified, whatever its socket says', () => {
  const socket = Object.assign(new TLSSocket(new Socket()), { authorized: true });
  expect(hasVerifiedCertificate(socket)).toBe(false);
  socket.destroy();
});

it('a certificate that is only for clients does not make a peer, although it names the host', async () => {
  const { n1: tls, clientOnly } = await createCertificates();
  const node = await listen('n1', { tls });
  const client = await listen('n9', { tls: clientOnly, addresses: new Map([['n1', [node.address]]]) });
  open.push(node, client);
  expect(await eventually('the attempt has ended', () => client.logged[0])).toContain('is only for clients');
});

it('a transport that knows the most nodes forgets an unused one for a new one', async () => {
  const node = await listen('n1', { shouldDial: (id) => id === 'n2' });
  open.push(node);
  const last = MAX_NODES_IN_FRAME + 2;
  for (let number = 2; number <= last; number++) node.transport.setAddresses(`n${number}`, ['127.0.0.1:9']);
  const known = node.transport.status().map(({ id }) => id);
  expect([known[0], known[1], known.at(-1)]).toEqual(['n2', 'n4', `n${last}`]);
});
