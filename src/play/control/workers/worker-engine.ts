import { isClientActor } from '../../../core/run/client-actor.ts';
import type { StartOptions } from '../../node-worker/protocol.ts';
import type { ClientHost } from '../../../core/driver/simulated/client-host.ts';
import type { Envelope } from '../../../core/driver/ports.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import {
  type ActionPlan,
  type Crash,
  crashesOf,
  planAction,
  replaceFailedStart,
  withoutStartOf,
} from '../../../core/sim/engine/action-plan.ts';
import { EngineState, type SavedEngineState } from '../../../core/sim/engine/engine-state.ts';
import { compareEvents } from '../../../core/sim/engine/event-order.ts';
import type { Action } from '../../../core/run/action.ts';
import { linkKey } from '../../../core/run/links.ts';
import type { RunConfig } from '../../../core/run/run.ts';
import { smallestLatencyUs, type World } from '../../../core/run/world.ts';
import type { Engine, Progress } from '../run/engine.ts';
import { performOnDatabase } from './database-access.ts';
import type { NodeWorkerHandle } from './node-worker-handle.ts';
import { type NodeReport, RunningWorkers } from './running-workers.ts';
import { SpareWorker } from './spare-worker.ts';
import { simulateStarts, type StartedNode, startNodes } from './start-nodes.ts';

export interface WorkerEngineOptions {
  readonly seed: number;
  readonly config: RunConfig;
  /** Names the databases of the nodes. */
  readonly cluster: string;
  readonly createWorker: (id: NodeId) => Worker;
  /** True if a killed node's next worker is loaded in advance. Tests that count their workers leave it out. */
  readonly hasSpareWorker?: boolean;
  /** Where a restored cluster continues: a moment at which no node is up. */
  readonly resume?: Resume;
  /** Where a simulated cluster continues. */
  readonly simulated?: SimulatedStart;
}

export interface Resume extends SavedEngineState {
  /** Nodes that have written to their disks. */
  readonly begun: ReadonlySet<NodeId>;
}

export interface SimulatedStart extends Resume {
  readonly clients: readonly ClientHost[];
  /** Gives the worker of a node that is up, with its database open. Rejects if the node cannot continue. */
  readonly open: (id: NodeId) => Promise<NodeWorkerHandle>;
}

type StartedNodes = ReadonlyMap<NodeId, StartedNode>;

/**
 * Runs each node in its own worker, and the clients in the page. Each step has two parts. First it waits for the workers. Then it
 * gives their reports to {@link EngineState}, which orders the events and performs the actions as it does for the simulator.
 *
 * Time passes in windows no longer than the smallest latency of any link (conservative lookahead). A message that is sent in a
 * window is due in a later one. So the nodes run a window side by side, and the order of events does not depend on their speed.
 * For example, the smallest latency is 10 ms, and the next event is at 100 ms. The window is then from 100 ms to just before 110 ms:
 *
 *     n3 reports first    104 ms  sends to n1, due at 114 ms at the earliest, so n1 does not miss it in this window
 *     n2 reports next     102 ms  receives a message
 *                         106 ms  its disk fails, so its report ends before 106 ms
 *     n1 reports last     100 ms  sends a heartbeat
 *                         106 ms  receives a message
 *
 *     the timeline        100 n1, 102 n2, 104 n3, 106 crash n2, 106 n1
 *
 * If the machine fails a node, the run records a `crash` at a time at which a replay gives the same events. Here n1 has run past
 * 106 ms without knowing of the crash. It does the same in the replay, because nothing that n2 sends after 100 ms reaches it before
 * 110 ms. A disk that is full and code that throws report the time of their failure. {@link RunningWorkers} finds it for a worker
 * that breaks.
 */
export class WorkerEngine implements Engine {
  readonly #options: Omit<WorkerEngineOptions, 'simulated'>;
  /** Undefined after the start, because it refers to the simulated nodes. */
  #openSimulated: SimulatedStart['open'] | undefined;
  readonly #state: EngineState;
  readonly #workers: RunningWorkers;
  readonly #spare: SpareWorker;
  /** Nodes that have a database. If it is empty, it was lost. */
  readonly #begun: Set<NodeId>;
  #nowUs: number;
  /** The length of a window. */
  #lookaheadUs: number;

  constructor({ simulated, ...options }: WorkerEngineOptions) {
    this.#options = options;
    this.#openSimulated = simulated?.open;
    const { seed, config, cluster, createWorker, resume: saved = simulated } = options;
    this.#state = new EngineState({
      seed,
      config,
      recordsTurns: true,
      hasClients: true,
      deliver: this.#deliver,
      saved,
    });
    this.#workers = new RunningWorkers(cluster, createWorker);
    this.#spare = new SpareWorker(createWorker);
    this.#begun = new Set(saved?.begun);
    this.#nowUs = saved?.nowUs ?? 0;
    this.#lookaheadUs = smallestLatencyUs(this.world);
  }

  get nowUs(): number {
    return this.#nowUs;
  }

  get world(): World {
    return this.#state.world;
  }

  nextDueUs(): number {
    let next = this.#workers.nextDueUs();
    for (const client of this.#state.clients) next = Math.min(next, client.nextDueUs());
    return next;
  }

  async start(): Promise<Progress> {
    const up = this.world.nodes.filter((node) => this.world.machines[node]?.status !== 'down');
    const open = this.#openSimulated;
    this.#openSimulated = undefined;
    const { started, failures } = await this.#startWorkers(up, this.world, open);
    // The run has the start of a simulated node already.
    if (open === undefined) await this.#emitStarts([...failures.keys()]);
    this.#addNodes(started);
    this.#state.sortBatch();
    // A replay starts all nodes before its first action.
    this.#state.beginBatch();
    for (const crash of crashesOf(failures)) this.#crash(crash);
    return this.#takeProgress();
  }

  async advance(untilUs: number): Promise<Progress> {
    for (let next = this.nextDueUs(); next < untilUs; next = this.nextDueUs()) {
      await this.#runWindow(Math.min(untilUs, next + this.#lookaheadUs));
      if (this.#state.hasPerformed) return this.#takeProgress();
    }
    this.#nowUs = Math.max(this.#nowUs, untilUs);
    return this.#takeProgress();
  }

  async act(action: Action): Promise<Progress> {
    const expectsRevival = action.type === 'kill' && action.reason !== 'removed';
    if (expectsRevival && this.#options.hasSpareWorker === true) this.#spare.prepare(action.node);
    await this.#crashBrokenWorkers();
    const plan = this.#plan(action);
    const { cluster, createWorker } = this.#options;
    const reason = plan.disk && (await performOnDatabase(plan.disk, cluster, createWorker));
    // If the real database cannot be changed, a crash replaces the action.
    if (plan.disk && reason !== undefined) await this.#perform({ type: 'crash', node: plan.disk.action.node, reason });
    else if (plan.starts.length > 0) await this.#performStart(plan);
    else await this.#perform(action);
    return this.#takeProgress();
  }

  async dispose(): Promise<void> {
    this.#workers.dispose();
    this.#spare.discard();
  }

  #takeProgress(): Progress {
    return { events: this.#state.takeEvents(), performed: this.#state.takePerformed() };
  }

  #plan(action: Action): ActionPlan {
    return planAction(this.world, action, this.#nowUs);
  }

  /** Runs a window: first the clients, then the nodes that have something to do, side by side. */
  async #runWindow(untilUs: number): Promise<void> {
    await this.#crashBrokenWorkers();
    this.#state.beginBatch();
    for (const client of this.#state.clients) client.advance(untilUs);
    const reports = await this.#workers.runWindow(this.#nowUs, untilUs);
    this.#takeReports(reports);
    this.#state.sortBatch();
    for (const { atUs, crash } of crashesIn(reports)) this.#crash(crash, Math.max(this.#nowUs, atUs));
    this.#nowUs = Math.max(this.#nowUs, untilUs);
    await this.#terminateCrashed();
  }

  /** Does an action that starts nodes. Their workers start first, because the run records other actions if one cannot. */
  async #performStart(plan: ActionPlan): Promise<void> {
    if (plan.stops.length > 0) {
      // The old worker of a restart has to close the database, and its peers need what it has sent.
      await this.#receiveSent([]);
      await this.#terminateCrashed();
      if (!plan.stops.every((node) => this.#workers.has(node))) return;
      for (const node of plan.stops) this.#workers.stop(node);
    }
    const { started, failures } = await this.#startWorkers(plan.starts, this.#plan(plan.action).world);
    const failedNew = plan.starts.filter((node) => failures.has(node) && this.world.machines[node] === undefined);
    for (const action of replaceFailedStart(plan.action, failures)) {
      if (action.type !== 'crash') {
        await this.#terminateCrashed();
        await this.#perform(action, started);
        // A new node starts before it crashes.
        await this.#emitStarts(failedNew);
        this.#state.beginBatch();
      } else if (this.#workers.has(action.node)) this.#crash(action);
      else await this.#perform(action);
    }
    await this.#terminateCrashed();
  }

  /**
   * Does an action, and adds the nodes that it starts. A node whose code throws or whose worker breaks crashes before the action, so
   * that a replay need not know how far it got.
   */
  async #perform(action: Action, started: StartedNodes = new Map()): Promise<void> {
    const { atUs, forActors, reachesNodes, stops } = this.#plan(action);
    // A node that stops is asked too, but what it does then does not count.
    const answers = reachesNodes ? await this.#workers.act(atUs, forActors) : [];
    const reports = answers.filter(({ id }) => !stops.includes(id));
    for (const { crash } of crashesIn(reports)) this.#crash(crash);
    // The action can name a node that ran when the workers were started, and has crashed since. That node has no new worker.
    const crashedSince = this.#plan(action).starts.filter((node) => !started.has(node));
    const rest = withoutStartOf(action, crashedSince);
    if (rest === undefined) this.#takeReports(reports);
    else {
      // A new plan, because a crash changes the world.
      this.#state.perform(this.#plan(rest), {
        stop: (node) => this.#workers.stop(node),
        react: () => this.#takeReports(reports),
        start: () => this.#addNodes(started),
      });
    }
    this.#lookaheadUs = smallestLatencyUs(this.world);
    await this.#terminateCrashed();
  }

  /** Only now do the events and messages in the reports count. */
  #takeReports(reports: readonly NodeReport[]): void {
    for (const { id, report } of reports) {
      for (const event of report.events) this.#state.emit(event);
      this.#workers.confirm(id, report);
      for (const envelope of report.envelopes) this.#deliver(envelope);
    }
  }

  /** Passes on a message that is in the page. One to a stopped node is lost. */
  readonly #deliver = (envelope: Envelope): void => {
    if (this.#state.keepIfWaiting(envelope)) return;
    // A held answer can be older than a reload, after which its client has not started yet.
    if (isClientActor(envelope.to)) this.#state.ensureClient(envelope.to, this.#nowUs)?.receive(envelope);
    else this.#workers.send(envelope);
  };

  /** Records that a node is down. {@link WorkerEngine.#terminateCrashed} ends its worker. */
  #crash(crash: Crash, atUs = this.#nowUs): void {
    this.#workers.markCrashed(crash.node);
    this.#state.crash(atUs, crash);
  }

  /** Records a crash for each worker that broke between two calls, so that the next step does not wait for it. */
  async #crashBrokenWorkers(): Promise<void> {
    for (const crash of crashesOf(this.#workers.findBroken())) this.#crash(crash);
    await this.#terminateCrashed();
  }

  /**
   * Terminates crashed workers once their peers have received everything they sent. If messages were lost with a worker (a bug),
   * records a cut and a heal of that link, so that a replay loses them, too.
   */
  async #terminateCrashed(): Promise<void> {
    for (let gone = this.#workers.crashed; gone.length > 0; gone = this.#workers.crashed) {
      const reports = await this.#receiveSent(gone);
      this.#workers.terminateCrashed(gone);
      const links = reports
        .flatMap(({ id, report }) => report.missing.map((from) => ({ from, to: id })))
        .filter(({ from, to }) => this.#workers.has(to) && !this.world.cuts.has(linkKey(from, to)));
      if (links.length === 0) continue;
      await this.#perform({ type: 'cut', links });
      await this.#perform({ type: 'heal', links });
    }
  }

  /** Waits until every node has received what was sent to it. */
  async #receiveSent(gone: readonly NodeId[]): Promise<readonly NodeReport[]> {
    const reports = await this.#workers.hold(this.#nowUs, gone);
    this.#takeReports(reports);
    for (const { crash } of crashesIn(reports)) this.#crash(crash);
    return reports;
  }

  /** `failures` has the reasons of the nodes that could not start, and of the running ones that broke meanwhile. */
  async #startWorkers(
    nodes: readonly NodeId[],
    world: World,
    open?: SimulatedStart['open'],
  ): Promise<{ readonly started: StartedNodes; readonly failures: ReadonlyMap<NodeId, string> }> {
    const failures = new Map<NodeId, string>();
    // They get new channels, on which nothing has been sent.
    this.#workers.forgetExpected(nodes);
    const started = await startNodes(nodes, {
      cluster: this.#options.cluster,
      createWorker: (id) => this.#spare.take(id),
      hasBegun: (id) => this.#begun.has(id),
      running: this.#workers.handles,
      start: this.#startOptions(world),
      open,
      failures,
    });
    for (const id of started.keys()) this.#begun.add(id);
    return { started, failures };
  }

  #addNodes(started: StartedNodes): void {
    for (const [id, { handle }] of started) this.#workers.add(id, handle);
    this.#takeReports([...started].map(([id, { report }]) => ({ id, report })));
  }

  /** For new nodes whose workers could not start. */
  async #emitStarts(nodes: readonly NodeId[]): Promise<void> {
    for (const event of await simulateStarts(nodes, this.#startOptions(this.world))) this.#state.emit(event);
  }

  #startOptions(world: World): StartOptions {
    const { config, seed } = this.#options;
    return { config, seed, world, nowUs: this.#nowUs };
  }
}

/** The crashes of the nodes that stopped by themselves, in the order of events. */
function crashesIn(reports: readonly NodeReport[]): readonly { readonly atUs: number; readonly crash: Crash }[] {
  return reports
    .flatMap(({ id, report: { failure } }) => (failure === undefined ? [] : [{ actor: id, ...failure }]))
    .sort(compareEvents)
    .map(({ atUs, actor, message }) => ({ atUs, crash: { type: 'crash', node: actor, reason: message } }));
}
