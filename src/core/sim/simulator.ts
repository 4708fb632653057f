import { ClientHost } from '../driver/simulated/client-host.ts';
import { NodeHost, type NodeHostOptions } from '../driver/simulated/node-host.ts';
import { type Envelope, StorageError } from '../driver/ports.ts';
import type { NodeId } from '../raft/types.ts';
import type { Rules } from '../raft/rules.ts';
import { MemoryDisk } from '../storage/memory-storage.ts';
import type { Action, TimedAction } from '../timeline/run/action.ts';
import type { ActorId, TimelineEvent } from '../timeline/events/event.ts';
import { loadClients } from '../timeline/run/load.ts';
import type { Run, RunConfig } from '../timeline/run/run.ts';
import { changeWorld, initialWorld, withKnownNodes, type World } from '../timeline/run/world.ts';
import { type Actor, actorRank } from '../driver/simulated/actor.ts';
import { WaitingMessages } from '../driver/simulated/waiting-messages.ts';
import { isWaiting } from '../timeline/run/waiting.ts';

/** A node that the simulator can run. */
export interface SimulatedNode extends Omit<Actor, 'advance'> {
  /** The error of its disk or its program that stopped the node. */
  readonly failure: { readonly error: Error } | undefined;
  /** Handles only the next message, write or timer, which is due at `dueUs`. */
  advanceOne(dueUs: number): void | Promise<void>;
  /** Completes the step that the last action began, if that takes real time. */
  finishAction?(): void | Promise<void>;
  /** Ends the process of the node. */
  stop?(): void;
}

/** The surroundings of a node that starts. */
export type NodeSurroundings = Pick<NodeHostOptions, 'id' | 'config' | 'seed' | 'world' | 'nowUs' | 'deliver' | 'emit'>;

export interface SimulatorOptions {
  readonly seed: number;
  readonly config: RunConfig;
  /** Called after each event that an actor handles, and after each action, so that tests can check the state. */
  readonly afterStep?: ((simulator: Simulator) => void) | undefined;
  /** Replaces the rules of all nodes, so that tests can break them. */
  readonly rules?: Rules | undefined;
  /** Our nodes record their turns, for a timeline that a person sees. Default: false. */
  readonly recordsTurns?: boolean | undefined;
  /** Starts the nodes of another program in place of ours. They take requests themselves, so there are no clients. */
  readonly startNode?: (surroundings: NodeSurroundings) => SimulatedNode;
}

/**
 * Runs all nodes and clients in one thread, with the same hosts as in the workers, a virtual network and disks in memory. It handles
 * events in order of time and actor, so it gives the same timeline as the workers.
 */
export class Simulator {
  readonly #options: SimulatorOptions;
  /** The running nodes. A caller that stops using the simulator can take them over. */
  readonly nodes = new Map<NodeId, NodeHost>();
  /** The running nodes of another program. */
  readonly #foreignNodes = new Map<NodeId, SimulatedNode>();
  readonly clients = new Map<ActorId, ClientHost>();
  readonly disks = new Map<NodeId, MemoryDisk>();
  /** By owner of the disk. */
  readonly backups = new Map<NodeId, MemoryDisk>();
  readonly waiting = new WaitingMessages();
  /** The crashes on a healthy disk, which rejects only invalid writes. Each shows a bug or a broken rule. */
  readonly defects = new WeakSet<Action>();
  /** Nodes, then clients, each in order of number. */
  #actors: (SimulatedNode | ClientHost)[] = [];
  /** The time of the next event of each actor. Updated when the actor handles or receives something, and after each action. */
  #dues = new Float64Array();
  readonly #positions = new Map<ActorId, number>();
  /** False after an actor was started or stopped. */
  #isOrdered = false;
  #events: TimelineEvent[] = [];
  /** The position in `#events` of the first event of the present moment that no action caused. */
  #momentStart = 0;
  #performed: TimedAction[] = [];
  #world: World;
  #nowUs = 0;
  clientIncarnation = 1;

  constructor(options: SimulatorOptions) {
    this.#options = options;
    this.#world = initialWorld(options.config);
    for (const node of this.#world.nodes) this.#startNode(node);
    this.#startClient('c1');
    this.#updateActors();
    this.#options.afterStep?.(this);
  }

  /** Virtual microseconds since the run began. */
  get nowUs(): number {
    return this.#nowUs;
  }

  get world(): World {
    return this.#world;
  }

  /** Returns the events since the last call, in timeline order. */
  takeEvents(): TimelineEvent[] {
    const events = this.#events;
    this.#events = [];
    this.#momentStart = 0;
    return events;
  }

  /** Returns the actions since the last call. They include crashes that disk failures caused. */
  takePerformed(): TimedAction[] {
    const performed = this.#performed;
    this.#performed = [];
    return performed;
  }

  nextDueUs(): number {
    return Math.min(Infinity, ...this.#dues);
  }

  /** Handles all events before `untilUs`, and sets the clock to it. */
  advance(untilUs: number): void {
    this.#momentStart = this.#events.length;
    for (let place = this.#goToNext(untilUs); place !== -1; place = this.#goToNext(untilUs)) {
      const waiting = this.#actors[place]?.advanceOne(this.#nowUs);
      if (waiting !== undefined) throw new Error('The simulator needs synchronous disks.');
      this.#endStep(place);
    }
  }

  /** Like {@link advance}, for nodes whose steps take real time. It waits for each step, so the events are the same. */
  async advanceAsync(untilUs: number): Promise<void> {
    this.#momentStart = this.#events.length;
    for (let place = this.#goToNext(untilUs); place !== -1; place = this.#goToNext(untilUs)) {
      await this.#actors[place]?.advanceOne(this.#nowUs);
      this.#endStep(place);
    }
  }

  /** Like {@link act}, for nodes whose steps take real time. */
  async actAsync(action: Action): Promise<void> {
    this.act(action);
    for (const actor of this.#actors) if (!(actor instanceof ClientHost)) await actor.finishAction?.();
    this.#updateActors();
  }

  /** Sets the clock to the next event before `untilUs`, and returns the position of its actor. Otherwise to `untilUs`, and returns -1. */
  #goToNext(untilUs: number): number {
    let nextUs = untilUs;
    let place = -1;
    for (let candidate = 0; candidate < this.#dues.length; candidate += 1) {
      const due = this.#dues[candidate] ?? Infinity;
      if (due >= nextUs) continue;
      nextUs = due;
      place = candidate;
    }
    if (place !== -1 && nextUs > this.#nowUs) this.#momentStart = this.#events.length;
    this.#nowUs = place === -1 ? Math.max(this.#nowUs, untilUs) : nextUs;
    return place;
  }

  #endStep(place: number): void {
    const actor = this.#actors[place];
    if (actor === undefined) return;
    this.#dues[place] = actor.nextDueUs();
    const failure = actor instanceof ClientHost ? undefined : actor.failure;
    if (failure !== undefined) this.#crash(actor.id, failure.error);
    this.#options.afterStep?.(this);
  }

  /** Performs an action now. A node that rejects its disk crashes instead of starting. */
  act(action: Action): void {
    const rejections = this.#rejectedBy(action);
    for (const { node, reason } of rejections) this.#perform({ type: 'crash', node, reason });
    if (rejections.length === 0) this.#perform(action);
    else if (action.type === 'power-return') {
      const rejecting = new Set(rejections.map(({ node }) => node));
      this.#perform({ type: 'power-return', nodes: action.nodes.filter((node) => !rejecting.has(node)) });
    }
  }

  /** The nodes that the action would start but that reject their disks. */
  #rejectedBy(action: Action): readonly { readonly node: NodeId; readonly reason: string }[] {
    if (action.type !== 'revive' && action.type !== 'power-return') return [];
    const next = changeWorld(this.#world, action, this.#nowUs).machines;
    return this.#world.nodes.flatMap((node) => {
      if (next[node]?.incarnation === this.#world.machines[node]?.incarnation) return [];
      try {
        this.#diskOf(node).load(node);
        return [];
      } catch (error) {
        if (error instanceof StorageError) return [{ node, reason: error.message }];
        throw error;
      }
    });
  }

  #perform(action: Action): void {
    const before = this.#world;
    this.#world = changeWorld(before, action, this.#nowUs);
    this.#performed.push({ atUs: this.#nowUs, action });
    this.#emit({ atUs: this.#nowUs, actor: 'cluster', event: { type: 'action', action } });
    const hasChanged = this.#world !== before;
    if (hasChanged) this.#changeDisk(action);
    const start = this.#events.length;
    if (hasChanged) this.#stopEndedNodes(before);
    if (action.type === 'request') this.#startClient(action.client);
    if (action.type === 'set-load') for (const client of loadClients(action.load)) this.#startClient(client);
    const known = withKnownNodes(action, this.#world);
    this.#orderActors();
    const released = this.waiting.act(this.#nowUs, action, this.#world);
    for (const actor of this.#actors) actor.act(this.#nowUs, known, this.#world);
    for (const envelope of released) this.#deliver(envelope);
    if (hasChanged) this.#startMissingNodes();
    if (action.type === 'power-failure' && action.clients) this.clientIncarnation += 1;
    this.#updateActors();
    this.#orderEffects(start);
    this.#options.afterStep?.(this);
  }

  #stopEndedNodes(before: World): void {
    for (const node of this.#world.nodes) {
      const machine = this.#world.machines[node];
      const hasEnded = machine?.status === 'down' || machine?.incarnation !== before.machines[node]?.incarnation;
      if (hasEnded && this.#isRunning(node)) this.#stopNode(node);
    }
  }

  #startMissingNodes(): void {
    for (const node of this.#world.nodes) {
      if (this.#world.machines[node]?.status !== 'down' && !this.#isRunning(node)) this.#startNode(node);
    }
  }

  /** The immediate effects of an action follow it from `start` on, in order of actors. */
  #orderEffects(start: number): void {
    const effects = this.#events.slice(start);
    if (effects.every(({ actor }) => actor === effects[0]?.actor)) return;
    effects.sort((one, other) => actorRank(one.actor) - actorRank(other.actor));
    for (const [place, event] of effects.entries()) this.#events[start + place] = event;
  }

  /** Crashes a node that has failed. Like every action, the crash comes before all other events of its moment. */
  #crash(node: NodeId, error: Error): void {
    const action: Action = { type: 'crash', node, reason: error.message };
    if (this.#world.machines[node]?.writes === 'kept' && this.nodes.has(node)) this.defects.add(action);
    const atUs = this.#nowUs;
    this.#world = changeWorld(this.#world, action, atUs);
    this.#performed.push({ atUs, action });
    this.#events.splice(this.#momentStart, 0, { atUs, actor: 'cluster', event: { type: 'action', action } });
    this.#momentStart += 1;
    this.waiting.act(atUs, action, this.#world);
    this.#stopNode(node);
    this.#updateActors();
  }

  #isRunning(node: NodeId): boolean {
    return this.nodes.has(node) || this.#foreignNodes.has(node);
  }

  #startNode(id: NodeId): void {
    const { config, seed, rules, recordsTurns, startNode } = this.#options;
    const surroundings = {
      id,
      config,
      seed,
      world: this.#world,
      nowUs: this.#nowUs,
      deliver: this.#deliver,
      emit: this.#emit,
    };
    if (startNode === undefined) {
      const disk = this.#diskOf(id);
      this.nodes.set(
        id,
        new NodeHost({ storage: disk, recovered: disk.load(id), rules, recordsTurns, ...surroundings }),
      );
    } else this.#foreignNodes.set(id, startNode(surroundings));
    this.#isOrdered = false;
  }

  #diskOwnerOf(node: NodeId): NodeId {
    return this.#world.machines[node]?.drive ?? node;
  }

  #diskOf(node: NodeId): MemoryDisk {
    const owner = this.#diskOwnerOf(node);
    const disk = this.disks.get(owner) ?? new MemoryDisk(owner);
    this.disks.set(owner, disk);
    return disk;
  }

  #changeDisk(action: Action): void {
    switch (action.type) {
      case 'damage-disk':
        this.#diskOf(action.node).damage(action.damage);
        return;
      case 'empty-disk':
        this.#diskOf(action.node).copyFrom(new MemoryDisk(action.node));
        return;
      case 'copy-disk': {
        const backup = new MemoryDisk();
        backup.copyFrom(this.#diskOf(action.node));
        this.backups.set(this.#diskOwnerOf(action.node), backup);
        return;
      }
      case 'restore-copy': {
        const backup = this.backups.get(this.#diskOwnerOf(action.node));
        if (backup !== undefined) this.#diskOf(action.node).copyFrom(backup);
        return;
      }
      default:
    }
  }

  #stopNode(id: NodeId): void {
    this.nodes.delete(id);
    this.#foreignNodes.get(id)?.stop?.();
    this.#foreignNodes.delete(id);
    this.#isOrdered = false;
  }

  #startClient(id: ActorId): void {
    if (this.clients.has(id) || this.#options.startNode !== undefined) return;
    const { config, seed, recordsTurns } = this.#options;
    const options = { id, config, seed, world: this.#world, nowUs: this.#nowUs, incarnation: this.clientIncarnation };
    this.clients.set(id, new ClientHost({ ...options, recordsTurns, deliver: this.#deliver, emit: this.#emit }));
    this.#isOrdered = false;
  }

  #orderActors(): void {
    if (this.#isOrdered) return;
    this.#isOrdered = true;
    this.#actors = [...this.nodes.values(), ...this.#foreignNodes.values(), ...this.clients.values()].sort(
      (one, other) => actorRank(one.id) - actorRank(other.id),
    );
    this.#dues = new Float64Array(this.#actors.length);
    this.#positions.clear();
    for (const [place, { id }] of this.#actors.entries()) this.#positions.set(id, place);
  }

  #updateActors(): void {
    this.#orderActors();
    for (let place = 0; place < this.#dues.length; place += 1) {
      this.#dues[place] = this.#actors[place]?.nextDueUs() ?? Infinity;
    }
  }

  readonly #emit = (event: TimelineEvent): void => {
    this.#events.push(event);
  };

  /** A message to a stopped node is lost. One in flight is lost with the inbox of its receiver. */
  readonly #deliver = (envelope: Envelope): void => {
    if (isWaiting(envelope)) return this.waiting.add(envelope, this.#world);
    const place = this.#positions.get(envelope.to);
    if (place === undefined) return;
    const receiver = this.#actors[place];
    if (receiver === undefined) return;
    receiver.receive(envelope);
    this.#dues[place] = receiver.nextDueUs();
  };
}

/** Plays a whole run and returns its events. */
export function playRun(run: Run, afterStep?: SimulatorOptions['afterStep']): TimelineEvent[] {
  return [...playInParts(run, { afterStep })].flat();
}

/** The same, with the records of the nodes' turns. */
export function recordRun(run: Run): TimelineEvent[] {
  return [...playInParts(run, { recordsTurns: true })].flat();
}

/** How much virtual time {@link playInParts} plays at a time, microseconds. */
const PART_US = 1_000_000;

/** Plays a run and yields its events in parts, so that a long run needs little memory. */
export function* playInParts(
  { seed, config, actions, untilUs }: Run,
  options: Pick<SimulatorOptions, 'afterStep' | 'recordsTurns'> = {},
): Generator<readonly TimelineEvent[], void, void> {
  const simulator = new Simulator({ seed, config, ...options });
  const advance = function* (toUs: number): Generator<readonly TimelineEvent[], void, void> {
    while (simulator.nowUs < toUs) {
      simulator.advance(Math.min(toUs, simulator.nowUs + PART_US));
      yield simulator.takeEvents();
    }
  };
  for (const { atUs, action } of actions) {
    yield* advance(atUs);
    simulator.act(action);
  }
  yield* advance(untilUs);
  yield simulator.takeEvents();
}
