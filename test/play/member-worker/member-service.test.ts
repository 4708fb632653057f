import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { NodeFrame, PageFrame } from '../../../src/adapter/protocol/attach-protocol.ts';
import { toJsonMessage } from '../../../src/core/driver/link-message.ts';
import { openMemoryStorage } from '../../../src/core/storage/memory-database.ts';
import { defaultRunConfig as config } from '../../../src/core/run/run.ts';
import type { FromMember, Route, Routes } from '../../../src/play/member-worker/member-protocol.ts';
import {
  MAX_UNREAD_EVENTS,
  MAX_WAITING_REQUESTS,
  MemberService,
} from '../../../src/play/member-worker/member-service.ts';
import { FakeSocket } from '../control/remote/fake-socket.ts';

const pass = (milliseconds: number): Promise<unknown> => vi.advanceTimersByTimeAsync(milliseconds);
const routesWith = (status: Route['status']): Routes => ({
  clusterId: 'own',
  requiresProof: false,
  nodes: [{ id: 'n1', address: 'ws://n1:1', token: undefined, status }],
});

class NodeSocket extends FakeSocket {
  readonly frames: PageFrame[] = [];

  override send(text: string): void {
    const frame = JSON.parse(text) as PageFrame;
    this.frames.push(frame);
    if (frame.type === 'ping') {
      queueMicrotask(() => this.receive({ type: 'pong', id: frame.id, atUs: Date.now() * 1_000 }));
    }
    if (frame.type === 'join') queueMicrotask(() => this.receive({ type: 'joined', node: frame.node }));
  }

  receive(frame: NodeFrame): void {
    this.emit('message', JSON.stringify(frame));
  }

  async welcome(clusterId: string | undefined): Promise<void> {
    this.emit('open');
    this.receive({
      type: 'welcome',
      cluster: 'c',
      clusterId,
      node: 'n1',
      nodes: [],
      config,
      unsupported: {},
      hasTabs: true,
    });
    await pass(0);
  }

  async sendHeartbeats(count = 1): Promise<void> {
    const message = toJsonMessage({
      type: 'append-entries',
      term: 1,
      prevLogIndex: 0,
      prevLogTerm: 0,
      leaderCommit: 0,
      round: 1,
      entries: [],
    });
    for (let sent = 0; sent < count; sent += 1) {
      this.receive({ type: 'peer-message', messageId: `n1.1.${sent}`, from: 'n1', message });
    }
    await pass(50);
  }

  count(type: PageFrame['type']): number {
    return this.frames.filter((frame) => frame.type === type).length;
  }
}

describe('The worker of a tab whose page is blocked', () => {
  let service: MemberService;
  /** The newest one. */
  let socket: NodeSocket;
  let posted: FromMember[];

  beforeEach(async () => {
    const storage = await openMemoryStorage({ cluster: 'c', node: 'n30' });
    const recovered = await storage.load();
    vi.spyOn(storage, 'write').mockResolvedValue();
    vi.useFakeTimers();
    posted = [];
    service = new MemberService({
      post: (message) => posted.push(message),
      openSocket: () => (socket = new NodeSocket()),
      openDisk: async () => ({ storage, recovered }),
    });
    const name = { node: 'n30', cluster: 'c' };
    service.handle({ type: 'join', name, routes: routesWith('connected') });
    await socket.welcome('own');
    service.handle({
      type: 'start',
      ...name,
      database: 'd',
      hasBegun: false,
      config,
      isSlowMotion: false,
      cuts: [],
      revival: undefined,
    });
    await pass(0);
  });
  afterEach(async () => {
    service.handle({ type: 'stop' });
    await pass(0);
    service.close();
    vi.useRealTimers();
  });

  async function reconnect(clusterId: string | undefined): Promise<void> {
    const lost = socket;
    lost.close();
    await pass(3_000);
    expect(socket).not.toBe(lost);
    await socket.welcome(clusterId);
  }

  it('pings, answers the leader and tells the other pages', async () => {
    await pass(10_000);
    socket.frames.length = 0;
    await pass(1_500);
    await socket.sendHeartbeats();
    expect(new Set(socket.frames.map(({ type }) => type))).toEqual(new Set(['ping', 'peer-message', 'events']));
  });

  it('joins a node again that the page last knew as down', async () => {
    service.handle({ type: 'routes', routes: routesWith('down') });
    await reconnect('own');
    await socket.sendHeartbeats();
    expect(socket.count('peer-message')).toBe(1);
  });

  it('does not bring its node into a new cluster with the same name', async () => {
    await reconnect('new');
    expect(socket.count('join')).toBe(0);
  });

  it('leaves a node that joins another cluster later', async () => {
    await reconnect(undefined);
    socket.receive({ type: 'events', events: [], clusterId: 'new' });
    await socket.sendHeartbeats();
    expect([socket.count('join'), socket.count('peer-message')]).toEqual([1, 0]);
  });

  it(`refuses a request when ${MAX_WAITING_REQUESTS} are waiting`, () => {
    for (let id = 0; id <= MAX_WAITING_REQUESTS; id += 1) {
      socket.receive({ type: 'tab-request', id, request: { type: 'status' } });
    }
    expect(socket.frames.filter(({ type }) => type === 'tab-reply')).toMatchObject([
      { id: MAX_WAITING_REQUESTS, result: { type: 'refused' } },
    ]);
  });

  it('replaces too many events by a state report', async () => {
    const takeEvents = (): readonly string[] =>
      posted
        .splice(0)
        .flatMap((message) => (message.type === 'events' ? message.events.map(({ event }) => event.type) : []));
    await socket.sendHeartbeats(MAX_UNREAD_EVENTS / 2);
    expect(takeEvents().length).toBeLessThanOrEqual(MAX_UNREAD_EVENTS);
    service.handle({ type: 'routes', routes: routesWith('connected') });
    expect(takeEvents()).toEqual(['state-report']);
  });
});
