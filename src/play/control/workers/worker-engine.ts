import { emptyReport, endReport, type Grant, type Report } from '../../../../workers/protocol.ts';
import { ClientHost } from '../../../core/driver/simulated/client-host.ts';
import type { OutboxPorts } from '../../../core/driver/simulated/outbox.ts';
import type { Envelope } from '../../../core/driver/ports.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { Action, TimedAction } from '../../../core/timeline/run/action.ts';
import type { ActorId, TimelineEvent } from '../../../core/timeline/events/event.ts';
import { loadClients } from '../../../core/timeline/run/load.ts';
import type { RunConfig } from '../../../core/timeline/run/run.ts';
import {
  changeWorld,
  initialWorld,
  smallestLatencyUs,
  withKnownNodes,
  type World,
} from '../../../core/timeline/run/world.ts';
import { linkKey } from '../../../core/timeline/run/links.ts';
import type { Engine, Progress } from '../run/engine.ts';
import { isDiskAction, performOnDatabase, readLastWrite } from './database-access.ts';
import type { NodeWorkerHandle } from './node-worker-handle.ts';
import { askWorkers, type StartedNode, startNodes } from './start-nodes.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { actorRank } from '../../../core/driver/simulated/actor.ts';
import { WaitingMessages } from '../../../core/driver/simulated/waiting-messages.ts';
import { isWaiting } from '../../../core/timeline/run/waiting.ts';

export interface WorkerEngineOptions {
  readonly seed: number;
  readonly config: RunConfig;
  /** Names the databases of the nodes: `whitewater/{cluster}/{node}`. */
  readonly cluster: string;
  readonly createWorker: (id: NodeId) => Worker;
  /** Where a restored cluster continues: a moment at which no node is up. */
  readonly resume?: Resume;
  /** Where a simulated cluster continues. */
  readonly simulated?: SimulatedStart;
}

export interface Resume {
  readonly world: World;
  readonly nowUs: number;
  readonly clientIncarnation: number;
  /** Nodes that have written to their disks. */
  readonly begun: ReadonlySet<NodeId>;
  /** The messages that wait for a person. */
  readonly waiting: readonly Envelope[];
}

export interface SimulatedStart extends Resume {
  readonly clients: ReadonlyMap<ActorId, ClientHost>;
  /** Gives the worker of a node that is up, with its database open. Rejects if the node cannot continue. */
  readonly open: (id: NodeId) => Promise<NodeWorkerHandle>;
}

interface RunningNode {
  readonly handle: NodeWorkerHandle;
  /** The moment of its next event, which can be a message that is still on its way. */
  nextDueUs: number;
  /** The number of messages that each peer has sent it over the present channels, according to confirmed reports. */
  expected: Readonly<Record<NodeId, number>>;
  /** Messages from the page, for the next grant. None is due yet, so the clients' links and the waiting messages bound their number. */
  envelopes: Envelope[];
}

interface NodeReport {
  readonly id: NodeId;
  readonly report: Report;
}

/**
 * Runs each node in its own worker, and the clients in the page.
 *
 * Time passes in windows no longer than the smallest latency of any link (conservative lookahead). A message that is
 * sent in a window is due in a later one. So the nodes run a window side by side, and the order of events does not
 * depend on their speed. Messages go from worker to worker. The page only tells each worker how many it must have
 * received.
 *
 * If the machine fails a node, the run records a `crash` at a moment at which a replay gives the same events. A disk
 * that is full and code that throws report that moment. A worker that breaks reports nothing more: see {@link
 * WorkerEngine.#reportBroken}.
 */
export class WorkerEngine implements Engine {
  readonly #options: Omit<WorkerEngineOptions, 'simulated'>;
  /** Undefined after the start, because it refers to the simulated nodes. */
  #openSimulated: SimulatedStart['open'] | undefined;
  readonly #nodes = new Map<NodeId, RunningNode>();
  /** Workers of crashed nodes. They end when their peers have received what they sent. */
  readonly #crashed = new Map<NodeId, NodeWorkerHandle>();
  readonly #clients = new Map<ActorId, ClientHost>();
  /** Nodes that have a database. If it is empty, it was lost. */
  readonly #begun: Set<NodeId>;
  readonly #waiting: WaitingMessages;
  #world: World;
  #nowUs: number;
  #clientIncarnation: number;
  /** The length of a window. */
  #lookaheadUs: number;
  /** The progress of the present call. */
  #events: TimelineEvent[] = [];
  #performed: TimedAction[] = [];
  /** Events of clients that are not in {@link #events} yet. */
  readonly #clientEvents: TimelineEvent[] = [];
  readonly #clientPorts: OutboxPorts = {
    deliver: (envelope) => this.#route(envelope),
    emit: (event) => this.#clientEvents.push(event),
  };

  constructor({ simulated, ...options }: WorkerEngineOptions) {
    this.#options = options;
    this.#openSimulated = simulated?.open;
    const { resume = simulated } = options;
    this.#world = resume?.world ?? initialWorld(options.config);
    this.#nowUs = resume?.nowUs ?? 0;
    this.#clientIncarnation = resume?.clientIncarnation ?? 1;
    this.#lookaheadUs = smallestLatencyUs(this.#world);
    this.#waiting = new WaitingMessages(resume?.waiting);
    this.#begun = new Set(resume?.begun);
    for (const [id, client] of simulated?.clients ?? []) {
      client.moveTo(this.#clientPorts);
      this.#clients.set(id, client);
    }
  }

  get nowUs(): number {
    return this.#nowUs;
  }

  get world(): World {
    return this.#world;
  }

  nextDueUs(): number {
    let next = Infinity;
    for (const node of this.#nodes.values()) next = Math.min(next, node.nextDueUs);
    for (const client of this.#clients.values()) next = Math.min(next, client.nextDueUs());
    return next;
  }

  async start(): Promise<Progress> {
    if (this.#world.load !== undefined) this.#startClients();
    const up = this.#world.nodes.filter((node) => this.#world.machines[node]?.status !== 'down');
    const failures = new Map<NodeId, string>();
    const open = this.#openSimulated;
    this.#openSimulated = undefined;
    const started = await this.#startNodes(up, this.#world, failures, open);
    // The run has the start of a simulated node already.
    const batch = open === undefined ? await this.#startEventsOf([...failures.keys()]) : [];
    this.#addNodes(started);
    for (const [id, { report }] of started) this.#take(id, report, batch);
    this.#addEvents(batch);
    for (const [node, reason] of inOrderOfNodes([...failures])) this.#crash(node, reason, this.#nowUs);
    return this.#takeProgress();
  }

  async advance(untilUs: number): Promise<Progress> {
    for (let next = this.nextDueUs(); next < untilUs; next = this.nextDueUs()) {
      await this.#runWindow(Math.min(untilUs, next + this.#lookaheadUs));
      if (this.#performed.length > 0) return this.#takeProgress();
    }
    this.#nowUs = Math.max(this.#nowUs, untilUs);
    return this.#takeProgress();
  }

  async act(action: Action): Promise<Progress> {
    this.#startClients();
    await this.#crashFailedWorkers();
    const reason = await this.#performOnDisk(action);
    if (reason !== undefined) await this.#perform(reason);
    else {
      const after = changeWorld(this.#world, action, this.#nowUs);
      const starting = after.nodes.filter(
        (node) => after.machines[node]?.incarnation !== this.#world.machines[node]?.incarnation,
      );
      if (starting.length === 0) await this.#perform(action);
      else await this.#performStart(action, starting);
    }
    return this.#takeProgress();
  }

  async dispose(): Promise<void> {
    for (const node of this.#nodes.values()) node.handle.terminate();
    this.#nodes.clear();
  }

  #takeProgress(): Progress {
    const progress = { events: this.#events, performed: this.#performed };
    this.#events = [];
    this.#performed = [];
    return progress;
  }

  /** Does a disk action on the real database. Resolves to a crash, which replaces the action, if that is impossible. */
  async #performOnDisk(action: Action): Promise<Action | undefined> {
    if (!isDiskAction(action) || changeWorld(this.#world, action, this.#nowUs) === this.#world) return undefined;
    const { cluster, createWorker } = this.#options;
    const owner = this.#world.machines[action.node]?.drive ?? action.node;
    const reason = await performOnDatabase(action, owner, cluster, createWorker);
    return reason === undefined ? undefined : { type: 'crash', node: action.node, reason };
  }

  /** Runs a window: first the clients, then the nodes that have something to do, side by side. */
  async #runWindow(untilUs: number): Promise<void> {
    await this.#crashFailedWorkers();
    const due = [...this.#nodes].filter(([, node]) => node.nextDueUs < untilUs);
    for (const client of this.#clients.values()) client.advance(untilUs);
    const reports = await askWorkers(due, ([id, node]) => this.#grant(id, node, { type: 'window', untilUs }));
    const batch: TimelineEvent[] = [];
    for (const { id, report } of reports) this.#take(id, report, batch);
    for (const event of this.#clientEvents.splice(0)) batch.push(event);
    for (const { id, atUs, message } of failuresIn(reports)) {
      this.#crash(id, message, Math.max(this.#nowUs, atUs), batch);
    }
    this.#addEvents(batch);
    this.#nowUs = Math.max(this.#nowUs, untilUs);
    await this.#terminateCrashed();
  }

  /** Records a crash for each worker that failed between two calls, so that the next step does not wait for it. */
  async #crashFailedWorkers(): Promise<void> {
    for (const [id, { handle }] of this.#nodes) {
      if (handle.failure !== undefined) this.#crash(id, errorMessage(handle.failure), this.#nowUs);
    }
    await this.#terminateCrashed();
  }

  async #grant(id: NodeId, node: RunningNode, grant: GrantOf<Grant>): Promise<NodeReport> {
    const { expected } = node;
    node.nextDueUs = Infinity;
    try {
      return { id, report: await node.handle.grant({ ...grant, expected, envelopes: node.envelopes.splice(0) }) };
    } catch (error) {
      const endUs = grant.type === 'window' ? grant.untilUs : this.#nowUs;
      return { id, report: await this.#reportBroken(id, node.handle, errorMessage(error), endUs) };
    }
  }

  /**
   * Finds out how far a node got whose worker broke during a grant. The worker sends its report before it writes to the
   * disk. So without a report the disk has nothing of the grant, and the node stopped before it. With a report the node
   * stopped before the first write that is not on the disk, or at the end of the grant if all are.
   */
  async #reportBroken(id: NodeId, handle: NodeWorkerHandle, message: string, endUs: number): Promise<Report> {
    handle.stop();
    const { cluster, createWorker } = this.#options;
    // A disk that cannot be read counts as one without new writes. The node will hardly start from it again.
    const lastWriteUs = (await readLastWrite(id, cluster, createWorker)) ?? -1;
    // Read after the disk, because by then a report that preceded the writes has arrived.
    const report = handle.lastReport;
    if (report === undefined) return endReport(emptyReport, { atUs: this.#nowUs, message });
    const missingUs = report.writes.find((writeUs) => writeUs > lastWriteUs);
    return endReport(report, { atUs: missingUs ?? endUs, message });
  }

  /** Adds the events of a report to the batch, and notes what the node has sent. */
  #take(id: NodeId, report: Report, batch: TimelineEvent[]): void {
    for (const event of report.events) batch.push(event);
    const node = this.#nodes.get(id);
    if (node !== undefined) node.nextDueUs = Math.min(node.nextDueUs, report.nextDueUs);
    for (const { to, count, dueUs } of report.posted) {
      const receiver = this.#nodes.get(to);
      if (receiver === undefined) continue;
      if (receiver.expected[id] !== count) receiver.expected = { ...receiver.expected, [id]: count };
      receiver.nextDueUs = Math.min(receiver.nextDueUs, dueUs);
    }
    for (const envelope of report.envelopes) this.#route(envelope);
  }

  /** Passes on a message that is in the page. */
  #route(envelope: Envelope): void {
    if (isWaiting(envelope)) return this.#waiting.add(envelope, this.#world);
    const node = this.#nodes.get(envelope.to);
    if (node !== undefined) {
      node.envelopes.push(envelope);
      node.nextDueUs = Math.min(node.nextDueUs, envelope.dueUs);
    } else if (envelope.to.startsWith('c')) {
      // A held answer can be older than a reload, after which its client has not started yet.
      this.#startClient(envelope.to);
      this.#clients.get(envelope.to)?.receive(envelope);
    }
  }

  #addEvents(batch: TimelineEvent[]): void {
    // By moment and actor. The events of one actor keep their order.
    batch.sort((one, other) => one.atUs - other.atUs || actorRank(one.actor) - actorRank(other.actor));
    for (const event of batch) this.#events.push(event);
  }

  /** Records that a node is down. {@link WorkerEngine.#terminateCrashed} ends its worker. */
  #crash(node: NodeId, reason: string, atUs: number, batch = this.#events): void {
    const action: Action = { type: 'crash', node, reason };
    const running = this.#nodes.get(node);
    if (running !== undefined) this.#crashed.set(node, running.handle);
    this.#nodes.delete(node);
    this.#world = changeWorld(this.#world, action, atUs);
    this.#waiting.act(atUs, action, this.#world);
    this.#performed.push({ atUs, action });
    batch.push({ atUs, actor: 'cluster', event: { type: 'action', action } });
  }

  /**
   * Terminates crashed workers once their peers have received everything they sent. If messages were lost with a worker
   * (a bug), records a cut and a heal of that link, so that a replay loses them, too.
   */
  async #terminateCrashed(): Promise<void> {
    while (this.#crashed.size > 0) {
      const crashed = [...this.#crashed];
      const gone = crashed.map(([id]) => id);
      const reports = await this.#receiveSent(gone);
      for (const [id, handle] of crashed) {
        handle.terminate();
        this.#crashed.delete(id);
      }
      this.#forgetExpected(gone);
      const links = reports
        .flatMap(({ id, report }) => report.missing.map((from) => ({ from, to: id })))
        .filter(({ from, to }) => this.#nodes.has(to) && !this.#world.cuts.has(linkKey(from, to)));
      if (links.length === 0) continue;
      await this.#perform({ type: 'cut', links });
      await this.#perform({ type: 'heal', links });
    }
  }

  /** Waits until every node has received what was sent to it. */
  async #receiveSent(gone: readonly NodeId[]): Promise<readonly NodeReport[]> {
    const reports = await Promise.all(
      [...this.#nodes].map(([id, node]) => this.#grant(id, node, { type: 'hold', gone })),
    );
    for (const { id, report } of reports) this.#take(id, report, this.#events);
    for (const { id, message } of failuresIn(reports)) this.#crash(id, message, this.#nowUs);
    return reports;
  }

  /** Does an action that starts nodes. A node that cannot start crashes instead, and the action is done without it. */
  async #performStart(action: Action, starting: readonly NodeId[]): Promise<void> {
    if (action.type === 'restart') {
      // The old worker has to close the database, and its peers need what it has sent.
      await this.#receiveSent([]);
      await this.#terminateCrashed();
      if (!this.#nodes.has(action.node)) return;
      this.#stopNode(action.node);
    }
    const failures = new Map<NodeId, string>();
    const started = await this.#startNodes(starting, changeWorld(this.#world, action, this.#nowUs), failures);
    if (action.type === 'start-node' && failures.has(action.node)) {
      // In the run a new node always starts, and this one crashes at once.
      await this.#perform(action);
      for (const event of await this.#startEventsOf([action.node])) this.#events.push(event);
    }
    for (const [node, reason] of inOrderOfNodes([...failures])) {
      if (this.#nodes.has(node)) this.#crash(node, reason, this.#nowUs);
      else await this.#perform({ type: 'crash', node, reason });
    }
    await this.#terminateCrashed();
    if (!starting.some((node) => failures.has(node))) await this.#perform(action, started);
    else if (action.type === 'power-return') {
      await this.#perform({ ...action, nodes: action.nodes.filter((node) => !failures.has(node)) }, started);
    }
  }

  /**
   * Does an action, and adds the nodes that it starts. A node whose code throws or whose worker breaks crashes before
   * the action, so that a replay need not know how far it got.
   */
  async #perform(action: Action, started: ReadonlyMap<NodeId, StartedNode> = new Map()): Promise<void> {
    const atUs = this.#nowUs;
    const after = changeWorld(this.#world, action, atUs);
    const released = this.#waiting.act(atUs, action, after);
    const reports = await this.#broadcast(action, atUs);
    const batch = this.#clientEvents.splice(0);
    const isStopped = (id: NodeId): boolean => after.machines[id]?.status === 'down';
    for (const { id, message } of failuresIn(reports)) if (!isStopped(id)) this.#crash(id, message, atUs);
    this.#world = changeWorld(this.#world, action, atUs);
    this.#lookaheadUs = smallestLatencyUs(this.#world);
    this.#performed.push({ atUs, action });
    this.#events.push({ atUs, actor: 'cluster', event: { type: 'action', action } });
    this.#addNodes(started);
    // Of a node that the action stops only the earlier messages count.
    for (const { id, report } of reports) this.#take(id, isStopped(id) ? { ...report, events: [] } : report, batch);
    for (const [id, { report }] of started) this.#take(id, report, batch);
    for (const envelope of released) this.#route(envelope);
    this.#addEvents(batch);
    for (const node of this.#world.nodes) if (this.#world.machines[node]?.status === 'down') this.#stopNode(node);
    await this.#terminateCrashed();
  }

  /** Tells all nodes and clients of an action. Nodes answer after they have received what was sent to them. */
  async #broadcast(action: Action, atUs: number): Promise<readonly NodeReport[]> {
    this.#startClients();
    if (action.type === 'request') this.#startClient(action.client);
    if (action.type === 'set-load') {
      for (const client of loadClients(action.load)) this.#startClient(client);
    }
    // Nodes learn of these by the message.
    const nodes =
      action.type === 'request' || action.type === 'resend' || action.type === 'deliver' ? [] : [...this.#nodes];
    const known = withKnownNodes(action, this.#world);
    const reports = nodes.map(([id, node]) => this.#grant(id, node, { type: 'act', atUs, action: known }));
    for (const client of this.#clients.values()) client.act(atUs, action);
    if (action.type === 'power-failure' && action.clients) this.#clientIncarnation += 1;
    return Promise.all(reports);
  }

  /** The events of nodes that have no working database. In the run they start like all others, and then crash. */
  async #startEventsOf(nodes: readonly NodeId[]): Promise<TimelineEvent[]> {
    const events: TimelineEvent[] = [];
    if (nodes.length === 0) return events;
    const { config, seed } = this.#options;
    const [{ NodeHost }, { MemoryDisk }] = await Promise.all([
      import('../../../core/driver/simulated/node-host.ts'),
      import('../../../core/storage/memory-storage.ts'),
    ]);
    for (const id of nodes) {
      const storage = new MemoryDisk();
      const options = { id, config, seed, world: this.#world, nowUs: this.#nowUs, storage, recovered: storage.load() };
      void new NodeHost({
        ...options,
        recordsTurns: true,
        deliver: () => undefined,
        emit: (event) => events.push(event),
      });
    }
    return events;
  }

  /** Starts workers for nodes. `failures` receives the reasons of those that failed, see {@link startNodes}. */
  async #startNodes(
    nodes: readonly NodeId[],
    world: World,
    failures: Map<NodeId, string>,
    open?: SimulatedStart['open'],
  ): Promise<ReadonlyMap<NodeId, StartedNode>> {
    const { seed, config, cluster, createWorker } = this.#options;
    // They get new channels, on which nothing has been sent.
    this.#forgetExpected(nodes);
    const started = await startNodes(nodes, {
      cluster,
      createWorker,
      hasBegun: (id) => this.#begun.has(id),
      running: [...this.#nodes.values()].map(({ handle }) => handle),
      start: { config, seed, world, nowUs: this.#nowUs },
      open,
      failures,
    });
    for (const id of started.keys()) this.#begun.add(id);
    return started;
  }

  #addNodes(started: ReadonlyMap<NodeId, StartedNode>): void {
    for (const [id, { handle }] of started) {
      this.#nodes.set(id, { handle, nextDueUs: Infinity, expected: {}, envelopes: [] });
    }
  }

  #stopNode(id: NodeId): void {
    this.#nodes.get(id)?.handle.terminate();
    this.#nodes.delete(id);
    this.#forgetExpected([id]);
  }

  /** No node waits any more for messages of these peers. */
  #forgetExpected(peers: readonly NodeId[]): void {
    for (const node of this.#nodes.values()) {
      node.expected = Object.fromEntries(Object.entries(node.expected).filter(([peer]) => !peers.includes(peer)));
    }
  }

  /** Starts the clients that the world has. Before the first action or load a client does nothing. */
  #startClients(): void {
    for (const client of ['c1', ...loadClients(this.#world.load)]) this.#startClient(client);
  }

  #startClient(id: ActorId): void {
    if (this.#clients.has(id)) return;
    const { config, seed } = this.#options;
    const options = { id, config, seed, world: this.#world, nowUs: this.#nowUs, incarnation: this.#clientIncarnation };
    this.#clients.set(id, new ClientHost({ ...options, recordsTurns: true, ...this.#clientPorts }));
  }
}

/** A grant without what {@link WorkerEngine} adds to each. */
type GrantOf<Kind> = Kind extends Grant ? Omit<Kind, 'expected' | 'envelopes'> : never;

/** The nodes that stopped by themselves, in order of time. */
function failuresIn(reports: readonly NodeReport[]): readonly { id: NodeId; atUs: number; message: string }[] {
  return reports
    .flatMap(({ id, report: { failure } }) => (failure === undefined ? [] : [{ id, ...failure }]))
    .sort((one, other) => one.atUs - other.atUs || actorRank(one.id) - actorRank(other.id));
}

function inOrderOfNodes<Value>(values: [NodeId, Value][]): [NodeId, Value][] {
  return values.sort(([one], [other]) => actorRank(one) - actorRank(other));
}
