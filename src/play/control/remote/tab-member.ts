import {
  type FromMember,
  type MemberAnswer,
  type MemberName,
  type Routes,
  ROUTES_INTERVAL_MS,
  type RunSettings,
  type ToMember,
} from '../../member-worker/member-protocol.ts';
import type { TabRequest, TabResult } from '../../../adapter/protocol/tab-requests.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { ActionEvent, TimelineEvent } from '../../../core/timeline/events/event.ts';
import { ClusterError } from '../cluster-error.ts';
import { databaseNames } from '../browser/stored-names.ts';

/** Another node has the name. */
export class NameTakenError extends ClusterError {}

/** The database of a node that has run before is empty or corrupt. It may have forgotten a vote, so it must never run again. */
export class DataLostError extends ClusterError {}

export interface MemberStart {
  /** The node has run in this browser before. */
  readonly isReturn: boolean;
}

interface MemberWorker {
  postMessage(message: ToMember): void;
  terminate(): void;
}

/** The workers and the storage for nodes in this page. */
export interface MemberFactory {
  /** The node of that cluster that runs, or ran, in this tab. */
  remembered(cluster: string): NodeId | undefined;
  remember(node: NodeId, cluster: string): void;
  /** Deletes the database of a node that has stopped. */
  forget(node: NodeId, cluster: string): Promise<void>;
  /** Keeps other tabs from the node's database, until the result is called. `onSlow` tells of a long wait. Rejects with a ClusterError. */
  lock(node: NodeId, cluster: string, onSlow: () => void): Promise<() => void>;
  spawn(node: NodeId, onMessage: (message: FromMember) => void): MemberWorker;
}

export interface MemberPorts {
  readonly listRoutes: () => Routes;
  /** The events have waited for the page's thread for `waitedUs`. */
  readonly onEvents: (events: readonly TimelineEvent[], waitedUs: number) => void;
  /** Answers another page or a command. It never rejects. */
  readonly onRequest: (request: TabRequest) => Promise<TabResult>;
  readonly onFaultsRequest: () => void;
  readonly onProblem: (message: string) => void;
  /** Also reports a failure to start. */
  readonly onFailure: (message: string) => void;
}

type Step = Extract<FromMember, { readonly type: 'claimed' | 'started' | 'stopped' }>;

/** The page's handle on the worker of its node. The node can start and stop many times in one worker, until either fails. */
export class TabMember {
  readonly name: MemberName;
  readonly #factory: MemberFactory;
  readonly #ports: MemberPorts;
  readonly #worker: MemberWorker;
  readonly #routesTimer: ReturnType<typeof setInterval>;
  readonly #steps = new Map<Step['type'], (step: Step | ClusterError) => void>();
  readonly #requests = new Map<number, (answer: MemberAnswer) => void>();
  #requestCount = 0;
  #routedMs = performance.now();
  #releaseLock: (() => void) | undefined;
  #failure: ClusterError | undefined;
  #isClosed = false;

  constructor(name: MemberName, factory: MemberFactory, ports: MemberPorts) {
    this.name = name;
    this.#factory = factory;
    this.#ports = ports;
    this.#worker = factory.spawn(name.node, (message) => this.#handle(message));
    this.#routesTimer = setInterval(() => this.#sendRoutes(), ROUTES_INTERVAL_MS);
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  get isStarting(): boolean {
    return this.#steps.has('started');
  }

  /** Connects to the nodes. Resolves to the id of their cluster. Rejects with a {@link NameTakenError}, but the worker keeps asking. */
  async join(): Promise<string | undefined> {
    const step = await this.#take({ type: 'join', name: this.name, routes: this.#ports.listRoutes() }, 'claimed');
    if (step.type !== 'claimed') return undefined;
    if (step.refusal !== undefined) throw new NameTakenError(step.refusal);
    return step.clusterId;
  }

  /** `cluster` names the database. Rejects with a ClusterError if the node cannot start. */
  async start(cluster: string, settings: RunSettings, how?: MemberStart): Promise<void> {
    const { node } = this.name;
    const onSlow = (): void => this.#ports.onProblem(`The browser’s storage is slow. ${node} waits for it.`);
    this.#releaseLock = await this.#factory.lock(node, cluster, onSlow);
    const hasBegun = how?.isReturn ?? this.#factory.remembered(cluster) === node;
    const database = databaseNames.member(cluster, node);
    try {
      await this.#take({ type: 'start', node, cluster, database, hasBegun, ...settings }, 'started');
    } catch (error) {
      this.#unlock();
      throw error;
    }
    this.#factory.remember(node, cluster);
  }

  ask(request: TabRequest): Promise<MemberAnswer> {
    this.#requestCount += 1;
    const id = this.#requestCount;
    const answered = new Promise<MemberAnswer>((resolve) => this.#requests.set(id, resolve));
    this.#worker.postMessage({ type: 'ask', id, request });
    return answered;
  }

  setSlowMotion(isOn: boolean): void {
    this.#worker.postMessage({ type: 'slow-motion', isOn });
  }

  /** Tells the other pages of an action on the node, or on its links. */
  announce(event: ActionEvent): void {
    this.#worker.postMessage({ type: 'announce', event });
  }

  /** Stops the node and closes its database. The sockets stay open. */
  async stop(): Promise<void> {
    // A node that has failed has stopped already.
    await this.#take({ type: 'stop' }, 'stopped').catch(() => undefined);
    this.#unlock();
  }

  /** Ends the worker and its sockets. */
  close(): void {
    this.#isClosed = true;
    clearInterval(this.#routesTimer);
    this.#worker.terminate();
    this.#unlock();
  }

  #unlock(): void {
    this.#releaseLock?.();
    this.#releaseLock = undefined;
  }

  #take(message: ToMember, until: Step['type']): Promise<Step> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    return new Promise((resolve, reject) => {
      this.#steps.set(until, (step) => {
        this.#steps.delete(until);
        if (step instanceof ClusterError) reject(step);
        else resolve(step);
      });
      this.#worker.postMessage(message);
    });
  }

  #sendRoutes(): void {
    this.#routedMs = performance.now();
    this.#worker.postMessage({ type: 'routes', routes: this.#ports.listRoutes() });
  }

  #handle(message: FromMember): void {
    if (this.#isClosed) return;
    // Browsers slow down the timers of a hidden tab.
    if (performance.now() - this.#routedMs > ROUTES_INTERVAL_MS) this.#sendRoutes();
    switch (message.type) {
      case 'claimed':
      case 'started':
      case 'stopped':
        return this.#steps.get(message.type)?.(message);
      case 'events':
        return this.#ports.onEvents(message.events, Math.max(0, Date.now() - message.postedMs) * 1_000);
      case 'answer':
        this.#requests.get(message.id)?.(message.answer);
        return void this.#requests.delete(message.id);
      case 'request':
        return void this.#ports
          .onRequest(message.request)
          .then((result) => this.#worker.postMessage({ type: 'reply', id: message.id, result }));
      case 'report-faults':
        return this.#ports.onFaultsRequest();
      case 'problem':
        return this.#ports.onProblem(message.message);
      case 'failed':
        return this.#fail(new (message.isDataLost === true ? DataLostError : ClusterError)(message.message));
    }
  }

  #fail(failure: ClusterError): void {
    this.#failure = failure;
    for (const end of this.#steps.values()) end(failure);
    for (const answer of this.#requests.values()) answer({ type: 'refused', reason: failure.message });
    this.#requests.clear();
    this.#ports.onFailure(failure.message);
  }
}
