import { RaftCore } from '../../../src/raft/core.ts';
import type { Effect, Input } from '../../../src/raft/inputs-and-effects.ts';
import { RaftNode } from '../../../src/raft/raft-node.ts';
import { defaultRules, type Rules, rulesOf } from '../../../src/raft/rules.ts';
import type { NodeId } from '../../../src/raft/types.ts';
import { Simulator } from '../../../src/sim/simulator.ts';
import type { TimelineEvent } from '../../../src/timeline/events/event.ts';
import type { Run } from '../../../src/timeline/run/run.ts';

export interface Call {
  readonly rule: string;
  readonly args: readonly unknown[];
  readonly result: unknown;
  /** The result of the unbroken rule. */
  readonly demanded: unknown;
}

type Send = Extract<Effect, { readonly type: 'send' }>;
type CoreState = ReturnType<typeof copyState>;

/** All that a node has really done in one step of the simulator. */
export interface Step {
  readonly node: NodeId;
  /** The indexes of its events, as in a turn. */
  from: number;
  to: number;
  readonly before: CoreState;
  after: CoreState;
  readonly inputs: Input[];
  readonly calls: Call[];
  readonly effects: Effect[];
  /** The messages that have left, and the new ones that wait for the disk. */
  readonly sent: Send[];
  readonly held: Send[];
  resetsTimer: boolean;
}

/** The content of a disk after the event at that index. */
export interface DiskReading {
  readonly node: NodeId;
  readonly index: number;
  readonly isDown: boolean;
  readonly content: unknown;
}

function copyState(core: RaftCore) {
  const { role, term, votedFor, leader, commitIndex, lastApplied, configuration, config, log, durability } = core;
  return {
    role,
    term,
    votedFor,
    leader,
    commitIndex,
    lastApplied,
    configuration,
    config,
    lastIndex: log.lastIndex,
    snapshot: core.snapshot?.index,
    durableIndex: durability.durableIndex,
    isVoteSaved: durability.voteSequence <= durability.durableSequence,
    isVoter: core.isIncoming || core.isOutgoing,
    isHalted: core.halted !== undefined,
    isTransferring: core.transfer !== undefined,
    hasGivenUpLease: core.lease.givenUp,
    removedAt: core.removedAt,
    votes: Object.fromEntries(core.votes),
    peers: core.peers.map(({ id, nextIndex, matchIndex, isIncoming, isOutgoing, sending }) => ({
      id,
      nextIndex,
      matchIndex,
      isCounted: isIncoming || isOutgoing,
      awaited: sending?.inFlight === true ? [sending.snapshot.index, sending.heldBytes] : undefined,
    })),
  };
}

function spyOnRules(rules: Rules, note: (call: Call) => void): Rules {
  const spies = Object.entries(rules).map(([rule, own]) => {
    const unbroken = Reflect.get(defaultRules, rule) as typeof own;
    const spy = (...args: unknown[]): unknown => {
      const result: unknown = Reflect.apply(own, undefined, args);
      note({ rule, args, result, demanded: own === unbroken ? result : Reflect.apply(unbroken, undefined, args) });
      return result;
    };
    return [rule, spy] as const;
  });
  return { ...rules, ...Object.fromEntries(spies) };
}

/** Plays a run, and watches the cores from inside. A run with more than `maxEvents` ends early. */
export class StepRecord {
  readonly events: TimelineEvent[] = [];
  readonly steps: Step[] = [];
  readonly disks: DiskReading[] = [];
  readonly #open = new Map<NodeId, Step>();
  readonly #cores = new Map<NodeId, { readonly core: RaftCore; state: CoreState; held: Send[] }>();
  #world: Simulator['world'] | undefined;
  #current: Step | undefined;

  constructor({ seed, config, actions, untilUs }: Run, maxEvents: number) {
    const unwatch = StepRecord.#watchCores(this);
    try {
      const rules = spyOnRules(rulesOf(config.sabotages), (call) => this.#current?.calls.push(call));
      const simulator = new Simulator({ seed, config, rules, afterStep: (played) => this.#endStep(played) });
      for (const { atUs, action } of [...actions, { atUs: untilUs, action: undefined }]) {
        while (simulator.nowUs < atUs) {
          if (this.events.length > maxEvents) return;
          simulator.advance(Math.min(atUs, simulator.nowUs + 20_000));
        }
        if (action !== undefined) simulator.act(action);
      }
    } finally {
      unwatch();
    }
  }

  /** The spies of vitest are too slow for millions of calls. */
  static #watchCores(record: StepRecord): () => void {
    const step = Reflect.get(RaftNode.prototype, 'step');
    const beginTurn = Reflect.get(RaftCore.prototype, 'beginTurn');
    const resetTimer = Reflect.get(RaftCore.prototype, 'resetElectionTimer');
    RaftCore.prototype.beginTurn = function (this: RaftCore, nowUs) {
      if (!this.started) record.#cores.set(this.config.id, { core: this, state: copyState(this), held: [] });
      record.#current = record.#stepOf(this.config.id);
      beginTurn.call(this, nowUs);
    };
    RaftCore.prototype.resetElectionTimer = function (this: RaftCore) {
      if (record.#current !== undefined) record.#current.resetsTimer = true;
      resetTimer.call(this);
    };
    RaftNode.prototype.step = function (this: RaftNode, nowUs, inputs) {
      const effects = step.call(this, nowUs, inputs);
      record.#endTurn(this.id, inputs, effects);
      return effects;
    };
    return () => {
      RaftNode.prototype.step = step;
      Object.assign(RaftCore.prototype, { beginTurn, resetElectionTimer: resetTimer });
    };
  }

  #stepOf(node: NodeId): Step | undefined {
    const before = this.#cores.get(node)?.state;
    if (before !== undefined && !this.#open.has(node)) {
      this.#open.set(node, {
        node,
        from: 0,
        to: 0,
        before,
        after: before,
        inputs: [],
        calls: [],
        effects: [],
        sent: [],
        held: [],
        resetsTimer: false,
      });
    }
    return this.#open.get(node);
  }

  #endTurn(node: NodeId, inputs: readonly Input[], effects: readonly Effect[]): void {
    const [step, watched] = [this.#current, this.#cores.get(node)];
    if (step === undefined || watched === undefined) throw new Error('A turn has ended that never began.');
    this.#current = undefined;
    watched.state = copyState(watched.core);
    step.after = watched.state;
    step.inputs.push(...inputs);
    step.effects.push(...effects);
    const waits = ({ afterSequence }: Send): boolean => afterSequence > watched.core.durability.durableSequence;
    const sends = effects.filter((effect) => effect.type === 'send');
    step.sent.push(...[...sends, ...watched.held].filter((send) => !waits(send)));
    step.held.push(...sends.filter(waits));
    watched.held = [...watched.held, ...sends].filter(waits);
  }

  #endStep(simulator: Simulator): void {
    const events = simulator.takeEvents();
    for (const timed of events) {
      const step = this.#stepOf(timed.actor);
      if (step?.to === 0) {
        step.from = this.events.length;
        this.steps.push(step);
      }
      this.events.push(timed);
      if (step !== undefined) step.to = this.events.length;
    }
    this.#open.clear();
    for (const { actor, event } of events) {
      if (event.type === 'durable' || event.type === 'started') this.#readDisk(simulator, actor);
      if (event.type === 'action' && event.action.type === 'kill' && simulator.world !== this.#world) {
        this.#readDisk(simulator, event.action.node);
      }
    }
    this.#world = simulator.world;
  }

  #readDisk({ disks, nodes }: Simulator, node: NodeId): void {
    const disk = disks.get(node)?.load(node);
    if (disk === undefined) return;
    const { term, votedFor, base, entries, snapshot } = disk;
    const content = {
      currentTerm: term,
      votedFor,
      lastIndex: (base?.index ?? 0) + entries.length,
      snapshot: snapshot?.index,
    };
    this.disks.push({ node, index: this.events.length - 1, isDown: !nodes.has(node), content });
  }
}
