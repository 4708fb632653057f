import { EventEmitter } from 'node:events';
import { vi } from 'vitest';
import type { WebSocket } from 'ws';
import type { NodeFrame, PageFrame } from '../../../../../src/adapter/protocol/attach-protocol.ts';
import { SILENCE_LIMIT_MS } from '../../../../../src/adapter/protocol/away-watch.ts';
import { performerOf } from '../../../../../src/adapter/protocol/performer.ts';
import {
  type AttachableNode,
  CommandRefusedError,
} from '../../../../../src/adapter/server/api/attachable-cluster-node.ts';
import {
  AttachedPage,
  type AttachOptions,
  BY_CERTIFICATE,
} from '../../../../../src/adapter/server/api/attached-page.ts';
import { TabDirectory } from '../../../../../src/adapter/server/node/tab-directory.ts';
import { FaultLayer, isLinkAction } from '../../../../../src/core/driver/fault-layer.ts';
import { configurationOf } from '../../../../../src/core/raft/types.ts';
import type { TimelineEvent } from '../../../../../src/core/timeline/events/event.ts';
import type { Action } from '../../../../../src/core/run/action.ts';
import { linkKey } from '../../../../../src/core/run/links.ts';
import { defaultRunConfig } from '../../../../../src/core/run/run.ts';
import { RemoteActionDispatcher } from '../../../../../src/play/control/remote/remote-actions.ts';
import { RemoteMember } from '../../../../../src/play/control/remote/remote-member.ts';
import { RemoteNodes } from '../../../../../src/play/control/remote/remote-nodes.ts';
import type { MemberFactory } from '../../../../../src/play/control/remote/tab-member.ts';
import { nowUs } from '../../../../../src/play/member-worker/member-runtime.ts';
import { eventBodies } from '../../../../core/timeline/samples.ts';
import { createMemoryMembers } from '../../../../support/memory-members.ts';
import { FakeSocket } from '../fake-socket.ts';
import { Device, giveTimersToDevices } from './devices.ts';

export const PROCESSES = ['n1', 'n2', 'n3'];
/** The node that runs in the page `phone`. */
export const TAB = 'n4';

const nextTurn = setImmediate;
const TICK_MS = 10;

/** Promises run once a tick. To run them after each timer would take several times as long. */
export async function pass(milliseconds: number): Promise<void> {
  for (let passedMs = 0; passedMs < milliseconds; passedMs += TICK_MS) {
    vi.advanceTimersByTime(TICK_MS);
    await new Promise((resolve) => nextTurn(resolve));
  }
}

/** A process without Raft. The real `AttachedPage` serves its pages. */
export class Process {
  readonly device = new Device();
  readonly faults = new FaultLayer(1);
  readonly tabs = new TabDirectory();
  readonly pages = new Set<AttachedPage>();
  /** Each closes one socket from this side. */
  readonly hangUps = new Set<() => void>();
}

export interface Page {
  readonly name: string;
  readonly device: Device;
  readonly nodes: RemoteNodes;
  readonly problems: string[];
  readonly events: TimelineEvent[];
  readonly hangUps: Set<() => void>;
  act(action: Action, commandId?: string): Promise<void>;
}

/** Tells a check of the traffic. */
export interface Observer {
  onFrame?(page: Page, frame: NodeFrame): void;
  /** A page sends an action to a process or a tab, or gives it to its starting worker. */
  onSend?(page: Page, action: Action, commandId: string | undefined): void;
  /** The page has no connection to a process that runs. */
  onBlind?(page: Page): void;
  /** The page reaches another machine after a time with only its own. */
  onRejoin?(page: Page): void;
  /** The node in that page carries out an action of a command. */
  onOwnAction?(page: Page, commandId: string): void;
}

/** Three processes under one supervisor, and pages with the real classes. Only the network and the processes' Raft are stand-ins. */
export class Room {
  readonly processes = new Map(PROCESSES.map((id) => [id, new Process()]));
  readonly pages = new Map<string, Page>();
  /** The processes and pages without a network. */
  readonly away = new Set<string>();
  /** The process on the laptop of each page. The two still hear each other while that process is away. */
  readonly laptops = new Map<string, string>();
  /** The links that the worker of the tab's node has cut. */
  readonly tabCuts = new Set<string>();
  isTabRunning = false;
  /** How long the page of a returning laptop takes to reach another machine. */
  rejoinMs = TICK_MS;
  readonly #alone = new Set<Page>();
  readonly #changedUs = new Map<string, number>();
  readonly #listeners = new Set<() => void>();
  readonly #after = giveTimersToDevices();
  readonly #drawLatencyMs: () => number;
  readonly #observer: Observer;
  #members = PROCESSES;
  readonly #factory: MemberFactory = createMemoryMembers((url) => this.#dial(this.#page('phone'), url, false));

  constructor(drawLatencyMs = () => 2, observer: Observer = {}) {
    this.#drawLatencyMs = drawLatencyMs;
    this.#observer = observer;
  }

  statusOf(id: string): 'up' | 'paused' | 'down' {
    const process = this.processes.get(id);
    if (process === undefined) return 'down';
    return process.device.isFrozen ? 'paused' : 'up';
  }

  /** The cuts that the nodes hold. */
  listCuts(): readonly string[] {
    const held = [...this.processes].flatMap(([id, { faults }]) => faults.cuts.map((to) => linkKey(id, to)));
    return [...held, ...this.tabCuts].sort();
  }

  supervise(verb: 'kill' | 'revive' | 'pause' | 'resume', id: string): void {
    const process = this.processes.get(id);
    if (verb === 'revive') this.processes.set(id, process ?? new Process());
    else if (process === undefined) return;
    else if (verb === 'pause') process.device.isFrozen = true;
    else if (verb === 'resume') process.device.thaw();
    else {
      process.device.hasEnded = true;
      this.processes.delete(id);
      for (const hangUp of process.hangUps) hangUp();
    }
    this.#changedUs.set(id, nowUs());
    for (const listener of this.#listeners) listener();
  }

  /** Ends the absence of a process or a page. */
  reconnect(name: string): void {
    this.away.delete(name);
    if (this.#isLaptop(name)) for (const listener of this.#listeners) listener();
  }

  #isLaptop(id: string): boolean {
    return [...this.laptops.values()].includes(id);
  }

  #isBlocked(page: string, id: string): boolean {
    const machine = this.laptops.get(page) ?? page;
    return machine !== id && (this.away.has(id) || this.away.has(machine));
  }

  /** Stands in for `HostedLink`, which knows which machines a page reaches. A node can answer sooner than its machine. */
  #watchMachines(page: Page, own: string): void {
    let [reachedMs, lostMs] = [performance.now(), -Infinity];
    setInterval(() => {
      const nowMs = performance.now();
      if (PROCESSES.every((id) => id === own || this.#isBlocked(page.name, id))) lostMs = nowMs;
      else reachedMs = nowMs;
      if (nowMs - reachedMs > SILENCE_LIMIT_MS) this.#alone.add(page);
      if (nowMs - lostMs < this.rejoinMs || !this.#alone.delete(page)) return;
      this.#observer.onRejoin?.(page);
      page.nodes.noteRejoin();
    }, TICK_MS);
  }

  /** Undefined if no process answers. */
  async open(name: string): Promise<Page | undefined> {
    if (name === 'phone') this.#members = [...PROCESSES, TAB];
    const first = PROCESSES.find((id) => this.statusOf(id) === 'up' && !this.#isBlocked(name, id)) ?? 'n1';
    const device = new Device();
    const [problems, events]: [string[], TimelineEvent[]] = [[], []];
    let member: RemoteMember | undefined;
    const sockets = { name, device, hangUps: new Set<() => void>() };
    const page = sockets as Page;
    const nodes = device.run(
      () =>
        new RemoteNodes({
          address: `ws://${first}:1`,
          token: undefined,
          isAloneWithout: (node) => this.#alone.has(page) && node !== this.laptops.get(name),
          openSocket: (url) => this.#dial(page, url, true),
          nowUs,
          onEvents: (_, more) => void events.push(...more.filter(({ event }) => event.type === 'action')),
          onReply: () => undefined,
          onNodesChanged: () => undefined,
          onProblem: (message) => void problems.push(message),
        }),
    );
    const dispatcher = new RemoteActionDispatcher(nodes, { member: () => member });
    const act = (action: Parameters<typeof dispatcher.act>[0], id?: string) =>
      device.run(() => dispatcher.act(action, id));
    this.pages.set(name, Object.assign(page, { nodes, problems, events, act }));
    const introduced = nodes.introduction.catch(() => undefined);
    // The view asks this in each frame, and so finds the streams that are late.
    device.run(() => setInterval(() => nodes.findCompleteUs(), 100));
    const isHeard = (id: string): boolean => nodes.isConnected(id) && this.statusOf(id) === 'up';
    device.run(() => setInterval(() => PROCESSES.some(isHeard) || this.#observer.onBlind?.(page), 2 * TICK_MS));
    const own = this.laptops.get(name);
    if (own !== undefined) device.run(() => this.#watchMachines(page, own));
    await pass(200);
    const introduction = await Promise.race([introduced, Promise.resolve(undefined)]);
    if (introduction === undefined) {
      this.close(name);
      return undefined;
    }
    if (name === 'phone') {
      const tab = new RemoteMember({
        nodes,
        introduction,
        factory: this.#watchWorker(page),
        onFailure: () => undefined,
      });
      member = tab;
      device.run(() => tab.start(TAB)).catch((error: unknown) => problems.push(String(error)));
      await pass(200);
    }
    return page;
  }

  close(name: string): void {
    const page = this.#page(name);
    this.pages.delete(name);
    page.device.hasEnded = true;
    for (const hangUp of page.hangUps) hangUp();
    if (name !== 'phone') return;
    this.tabCuts.clear();
    this.isTabRunning = false;
  }

  #page(name: string): Page {
    const page = this.pages.get(name);
    if (page === undefined) throw new Error(`The page ${name} is not open.`);
    return page;
  }

  #watchWorker(page: Page): MemberFactory {
    const apply = (action: Action): void => {
      if (action.type !== 'cut' && action.type !== 'heal') return;
      for (const { from, to } of action.links ?? []) {
        this.tabCuts[action.type === 'cut' ? 'add' : 'delete'](linkKey(from, to));
      }
    };
    return {
      ...this.#factory,
      // A page that closes releases no lock itself.
      lock: async () => () => undefined,
      spawn: (node, onMessage) => {
        const worker = this.#factory.spawn(node, onMessage);
        return {
          terminate: () => worker.terminate(),
          postMessage: (message) => {
            if (message.type === 'start' || message.type === 'stop') {
              this.tabCuts.clear();
              this.isTabRunning = message.type === 'start';
            }
            for (const action of message.type === 'start' ? message.cuts : []) {
              this.#observer.onSend?.(page, action, undefined);
              apply(action);
            }
            if (message.type === 'ask' && message.request.type === 'action') apply(message.request.action);
            if (message.type === 'announce' && message.event.command) {
              this.#observer.onOwnAction?.(page, message.event.command.id);
            }
            worker.postMessage(message);
          },
        };
      },
    };
  }

  /** A connection keeps its order. Without a network its data waits, as in TCP. */
  #dial(page: Page, url: string, isOfPage: boolean): FakeSocket {
    const id = /\/\/(\w+)/.exec(url)?.[1] ?? '';
    const process = this.processes.get(id);
    const client = new FakeSocket();
    const server = Object.assign(new EventEmitter(), {
      OPEN: 1,
      readyState: 1,
      bufferedAmount: 0,
      pause() {},
      resume() {},
    });
    const latencyMs = this.#drawLatencyMs();
    const isBlocked = (): boolean => this.#isBlocked(page.name, id);
    const createLane = (receiver: Device) => {
      const waiting: (() => void)[] = [];
      const flush = (): void => {
        if (receiver.hasEnded || waiting.length === 0) return;
        if (isBlocked()) return this.#after(flush, 200);
        for (const work of waiting.splice(0)) receiver.deliver(work);
      };
      return (work: () => void): void => this.#after(() => void (waiting.push(work) === 1 && flush()), latencyMs);
    };
    const toPage = createLane(page.device);
    if (process === undefined || isBlocked()) {
      if (!isBlocked()) toPage(() => client.emit('close'));
      return Object.assign(client, { close: () => undefined });
    }
    const toProcess = createLane(process.device);
    let isClosed = false;
    const isOpen = (): boolean => !isClosed;
    const endServer = (): void => {
      if (server.readyState !== 1) return;
      server.readyState = 3;
      server.emit('close');
    };
    const closeByPage = (): void => {
      isClosed = true;
      // The other side has given up a connection that was silent for so long.
      if (isBlocked()) this.#after(() => process.device.deliver(endServer), 0);
      else toProcess(endServer);
    };
    const closeByProcess = (): void => {
      toPage(() => client.emit('close'));
      this.#after(() => process.device.deliver(endServer), 0);
    };
    page.hangUps.add(closeByPage);
    process.hangUps.add(closeByProcess);
    const send = (data: Buffer): void =>
      toPage(() => {
        if (!isOpen()) return;
        client.emit('message', String(data));
        // A page that wakes drops its connections before it reads them.
        if (isOfPage && isOpen() && data.includes('"action"')) {
          this.#observer.onFrame?.(page, JSON.parse(String(data)) as NodeFrame);
        }
      });
    client.send = (text) => {
      const frame = JSON.parse(text) as PageFrame;
      if (frame.type === 'command') this.#observer.onSend?.(page, frame.action, frame.command?.id);
      toProcess(() => server.emit('message', Buffer.from(text), false));
    };
    client.close = closeByPage;
    toProcess(() => {
      const socket = Object.assign(server, {
        send,
        close: closeByProcess,
        terminate: closeByProcess,
      }) as unknown as WebSocket;
      const attached: AttachedPage = new AttachedPage(socket, this.#describe(id, process), process.pages, () =>
        Boolean(process.pages.add(attached)),
      );
      server.on('close', () => process.pages.delete(attached));
      toPage(() => client.emit('open'));
    });
    return client;
  }

  #describe(id: string, { device, faults, tabs }: Process): AttachOptions {
    const { report } = eventBodies['state-report'][0];
    const node: AttachableNode = {
      id,
      cluster: 'c',
      config: { ...defaultRunConfig, nodes: PROCESSES.length },
      unsupported: {},
      tabs,
      checkTabKey: () => undefined,
      nowUs,
      peers: () => PROCESSES.map((peer) => ({ id: peer, addresses: [`${peer}:1`] })),
      subscribe: () => () => undefined,
      stateReport: () => ({
        ...report,
        role: 'follower',
        leader: undefined,
        configuration: configurationOf(this.#members),
      }),
      request: () => () => undefined,
      openLink: () => ({ receive: () => undefined, close: () => undefined }),
      linkActions: () =>
        faults.cuts.length === 0 ? [] : [{ type: 'cut', links: faults.cuts.map((to) => ({ from: id, to })) }],
      execute: async (action, command) => {
        if (performerOf(action) === id && isLinkAction(action)) {
          faults.apply(action);
          return;
        }
        const result = await tabs.ask(performerOf(action) ?? '', { type: 'action', action, command });
        if (result?.type !== 'done') throw new CommandRefusedError('The tab has not done it.');
      },
    };
    // Each laptop has a supervisor of its own.
    const isOffline = (one: string): boolean => this.#isLaptop(one) && this.away.has(one);
    const supervision: AttachOptions['supervision'] = {
      states: () =>
        PROCESSES.filter((peer) => peer === id || !(isOffline(id) || isOffline(peer))).map((peer) => ({
          node: peer,
          status: this.statusOf(peer),
          sinceUs: this.#changedUs.get(peer),
          pid: 1,
        })),
      subscribe: (listener) => {
        let isSubscribed = true;
        const tell = (): void => device.deliver(() => isSubscribed && listener());
        this.#listeners.add(tell);
        return () => {
          isSubscribed = false;
          this.#listeners.delete(tell);
        };
      },
    };
    return { node, supervision, token: BY_CERTIFICATE };
  }
}
