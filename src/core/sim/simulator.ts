import { ClientHost } from '../driver/simulated/client-host.ts';
import { NodeHost, type NodeHostOptions } from '../driver/simulated/node-host.ts';
import { type Envelope, StorageError } from '../driver/ports.ts';
import { assertUnreachable, type NodeId } from '../raft/types.ts';
import type { Rules } from '../raft/rules.ts';
import { MemoryDisk } from '../storage/memory-storage.ts';
import type { Action, TimedAction } from '../run/action.ts';
import type { ActorId, TimelineEvent } from '../timeline/events/event.ts';
import type { Run, RunConfig } from '../run/run.ts';
import type { World } from '../run/world.ts';
import type { Actor } from '../driver/simulated/actor.ts';
import {
  type ActionPlan,
  type Crash,
  type DiskChange,
  diskOwnerOf,
  planAction,
  replaceFailedStart,
} from './engine/action-plan.ts';
import { EngineState, type NodeSteps, type SavedEngineState } from './engine/engine-state.ts';
import { compareActors } from './engine/event-order.ts';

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
  readonly watchTurn?: NodeHostOptions['watchTurn'];
  /** Starts the nodes of another program in place of ours. They take requests themselves, so there are no clients. */
  readonly startNode?: (surroundings: NodeSurroundings) => SimulatedNode;
}

/**
 * Runs all nodes and clients in one thread, with the same hosts as in the workers, a virtual network and disks in memory. It handles
 * events one by one in the order that {@link EngineState} defines, so it gives the same timeline as the workers.
 */
export class Simulator {
  readonly #options: SimulatorOptions;
  readonly #state: EngineState;
  /** The running nodes. A caller that stops using the simulator can take them over. */
  readonly nodes = new Map<NodeId, NodeHost>();
  /** The running nodes of another program. */
  readonly #foreignNodes = new Map<NodeId, SimulatedNode>();
  readonly disks = new Map<NodeId, MemoryDisk>();
  /** By owner of the disk. */
  readonly backups = new Map<NodeId, MemoryDisk>();
  /** The crashes on a healthy disk, which rejects only invalid writes. Each shows a bug or a broken rule. */
  readonly defects = new WeakSet<Action>();
  /** Nodes, then clients, each in order of number. */
  #actors: (SimulatedNode | ClientHost)[] = [];
  /** The time of the next event of each actor. Updated when the actor handles or receives something, and after each action. */
  #dues = new Float64Array();
  readonly #positions = new Map<ActorId, number>();
  /** False after a node was started or stopped. */
  #isOrdered = false;
  /** The clients that are in `#actors`. */
  #orderedClients: readonly ClientHost[] = [];
  #nowUs = 0;

  constructor(options: SimulatorOptions) {
    this.#options = options;
    const { seed, config, recordsTurns, startNode } = options;
    const hasClients = startNode === undefined;
    this.#state = new EngineState({ seed, config, recordsTurns, hasClients, deliver: this.#deliver });
    this.#nodeSteps.start(this.world.nodes);
    this.#updateActors();
    this.#options.afterStep?.(this);
  }

  /** Virtual microseconds since the run began. */
  get nowUs(): number {
    return this.#nowUs;
  }

  get world(): World {
    return this.#state.world;
  }

  /** The state outside the nodes. A caller that stops using the simulator can continue from it. */
  saveState(): Required<SavedEngineState> {
    return this.#state.save(this.#nowUs);
  }

  /** The number of events that {@link takeEvents} would return. */
  get untakenEvents(): number {
    return this.#state.untakenEvents;
  }

  /** Returns the events since the last call, in timeline order. */
  takeEvents(): TimelineEvent[] {
    return this.#state.takeEvents();
  }

  /** Returns the actions since the last call. They include crashes that disk failures caused. */
  takePerformed(): TimedAction[] {
    return this.#state.takePerformed();
  }

  nextDueUs(): number {
    let nextUs = Infinity;
    for (const dueUs of this.#dues) nextUs = Math.min(nextUs, dueUs);
    return nextUs;
  }

  /** Handles all events before `untilUs`, and sets the clock to it. */
  advance(untilUs: number): void {
    this.#state.beginBatch();
    for (let place = this.#goToNext(untilUs); place !== -1; place = this.#goToNext(untilUs)) {
      const waiting = this.#actors[place]?.advanceOne(this.#nowUs);
      if (waiting !== undefined) throw new Error('The simulator needs synchronous disks.');
      this.#endStep(place);
    }
  }

  /** Like {@link advance}, for nodes whose steps take real time. It waits for each step, so the events are the same. */
  async advanceAsync(untilUs: number): Promise<void> {
    this.#state.beginBatch();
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

  /**
   * Performs each action at its time, and lets time pass until `untilUs`. Yields at most `sliceUs` after an event, so that
   * the caller can take the events. Those of the last actions may come after the last yield.
   */
  *replay({ actions, untilUs }: Pick<Run, 'actions' | 'untilUs'>, sliceUs: number): Generator<void, void, void> {
    for (const { atUs, action } of actions) {
      yield* this.#advanceInSlices(atUs, sliceUs);
      this.act(action);
    }
    yield* this.#advanceInSlices(untilUs, sliceUs);
  }

  *#advanceInSlices(untilUs: number, sliceUs: number): Generator<void, void, void> {
    while (this.#nowUs < untilUs) {
      // A year in which all nodes are down would have millions of empty slices.
      this.advance(Math.min(untilUs, Math.max(this.#nowUs, this.nextDueUs()) + sliceUs));
      yield;
    }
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
    const plan = planAction(this.world, action, this.#nowUs);
    const rejections = plan.starts.flatMap((node) => this.#findRejection(node));
    if (rejections.length === 0) return this.#perform(plan);
    for (const one of replaceFailedStart(action, new Map(rejections))) {
      this.#perform(planAction(this.world, one, this.#nowUs));
    }
  }

  /** The reason why a node cannot start from its disk, if there is one. Only the disk of a node that is down can be damaged. */
  #findRejection(node: NodeId): readonly (readonly [NodeId, string])[] {
    if (this.world.machines[node]?.status !== 'down') return [];
    try {
      this.#diskOf(node).load(node);
      return [];
    } catch (error) {
      if (error instanceof StorageError) return [[node, error.message]];
      throw error;
    }
  }

  #perform(plan: ActionPlan): void {
    if (plan.disk !== undefined) this.#changeDisk(plan.disk);
    this.#state.perform(plan, this.#nodeSteps);
    this.#updateActors();
    this.#options.afterStep?.(this);
  }

  readonly #nodeSteps: NodeSteps = {
    stop: (node) => this.#stopNode(node),
    react: ({ atUs, forActors, world, reachesNodes }) => {
      this.#orderActors();
      // The nodes of another program take requests themselves.
      if (!reachesNodes && this.#foreignNodes.size === 0) return;
      for (const actor of this.#actors) if (!(actor instanceof ClientHost)) actor.act(atUs, forActors, world);
    },
    start: (nodes) => {
      for (const node of nodes) this.#startNode(node);
    },
  };

  #crash(node: NodeId, error: Error): void {
    const action: Crash = { type: 'crash', node, reason: error.message };
    if (this.world.machines[node]?.writes === 'kept' && this.nodes.has(node)) this.defects.add(action);
    this.#state.crash(this.#nowUs, action);
    this.#stopNode(node);
    this.#updateActors();
  }

  #startNode(id: NodeId): void {
    const { config, seed, rules, recordsTurns, watchTurn, startNode } = this.#options;
    const surroundings = {
      id,
      config,
      seed,
      world: this.world,
      nowUs: this.#nowUs,
      deliver: this.#deliver,
      emit: this.#state.emit,
    };
    if (startNode === undefined) {
      const disk = this.#diskOf(id);
      this.nodes.set(
        id,
        new NodeHost({ storage: disk, recovered: disk.load(id), rules, recordsTurns, watchTurn, ...surroundings }),
      );
    } else this.#foreignNodes.set(id, startNode(surroundings));
    this.#isOrdered = false;
  }

  #diskOf(node: NodeId): MemoryDisk {
    const owner = diskOwnerOf(this.world, node);
    const disk = this.disks.get(owner) ?? new MemoryDisk(owner);
    this.disks.set(owner, disk);
    return disk;
  }

  #changeDisk({ action, owner }: DiskChange): void {
    const disk = this.#diskOf(action.node);
    switch (action.type) {
      case 'damage-disk':
        return disk.damage(action.damage);
      case 'empty-disk':
        return disk.copyFrom(new MemoryDisk(owner));
      case 'copy-disk': {
        const backup = new MemoryDisk();
        backup.copyFrom(disk);
        this.backups.set(owner, backup);
        return;
      }
      case 'restore-copy': {
        const backup = this.backups.get(owner);
        if (backup !== undefined) disk.copyFrom(backup);
        return;
      }
      default:
        return assertUnreachable(action);
    }
  }

  #stopNode(id: NodeId): void {
    this.nodes.delete(id);
    this.#foreignNodes.get(id)?.stop?.();
    this.#foreignNodes.delete(id);
    this.#isOrdered = false;
  }

  #orderActors(): void {
    const { clients } = this.#state;
    if (this.#isOrdered && clients === this.#orderedClients) return;
    this.#isOrdered = true;
    this.#orderedClients = clients;
    this.#actors = [...this.nodes.values(), ...this.#foreignNodes.values(), ...clients].sort((one, other) =>
      compareActors(one.id, other.id),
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

  /** A message to a stopped node is lost. One in flight is lost with the inbox of its receiver. */
  readonly #deliver = (envelope: Envelope): void => {
    if (this.#state.keepIfWaiting(envelope)) return;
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
  run: Run,
  options: Pick<SimulatorOptions, 'afterStep' | 'recordsTurns' | 'watchTurn'> = {},
): Generator<readonly TimelineEvent[], void, void> {
  const simulator = new Simulator({ seed: run.seed, config: run.config, ...options });
  for (const _ of simulator.replay(run, PART_US)) yield simulator.takeEvents();
  yield simulator.takeEvents();
}
