import { oneLine, pluralize } from '../../base/text.ts';
import { injectedWriteError } from '../../host/simulated/disk-faults.ts';
import { Inbox } from '../../host/simulated/inbox.ts';
import { Outbox } from '../../host/simulated/outbox.ts';
import type { Envelope } from '../../host/ports.ts';
import { createRandom, nextUint32 } from '../../raft/random.ts';
import type { NodeId } from '../../raft/types.ts';
import type { NodeSurroundings, SimulatedNode } from '../../sim/simulator.ts';
import type { EventBody } from '../../timeline/events/event.ts';
import type { Action } from '../../timeline/run/action.ts';
import { linkKey } from '../../timeline/run/links.ts';
import {
  changeWorld,
  clockReading,
  momentOfReading,
  type NodeClock,
  trueClock,
  type World,
} from '../../timeline/run/world.ts';
import type { Dialect } from './dialect.ts';
import { inferState } from './infer-state.ts';
import { firstState, type NodeState, readState } from './node-state.ts';
import { type Answer, type Program, ProgramError, type ProgramEvent, readAnswer } from './protocol.ts';
import { commandOf, readRpc, type Rpc, summarizeRpc } from './rpc.ts';
import { StepEvents } from './step-events.ts';
import type { Send, Step, StepInput, StepOutput } from './step.ts';

/** The most prints of one step on the timeline. */
const MAX_PRINTS = 50;

/** The disk of a node, and the exam's knowledge of it. Both outlast restarts. */
export class ProgramMachine {
  disk: unknown = null;
  state: NodeState = firstState;
  readonly events: StepEvents;
  /** The node has sent a reply in a later step than that of its request, so it is not certain which request a reply answers. */
  answersLate = false;
  hasSnapshot = false;

  constructor(nodes: readonly NodeId[]) {
    this.events = new StepEvents(nodes);
  }
}

export interface ProgramPorts {
  readonly program: Program;
  readonly dialect: Dialect;
  readonly machine: ProgramMachine;
  readonly onStep: (step: Step) => void;
  /** The node does nothing more after an error. */
  readonly onError: (error: ProgramError, input: StepInput) => void;
}

/** Runs one start of a node of another program in the simulator. It also plays the service to which the node applies its entries. */
export class ProgramNode implements SimulatedNode {
  readonly id: NodeId;
  failure: SimulatedNode['failure'];
  readonly #ports: ProgramPorts;
  readonly #surroundings: NodeSurroundings;
  readonly #inbox = new Inbox();
  readonly #outbox: Outbox;
  #world: World;
  #isStarted = false;
  #isBroken = false;
  /** By the node's clock. */
  #wakeAtMs = Infinity;
  /** Nothing is handled before this moment. */
  #notBeforeUs: number;
  /** A failed save, which stops the node a moment later. So the messages that left before it precede the crash. */
  #failing: SimulatedNode['failure'];
  #lastFlight: Send['flight'];
  /** The index is in the program's numbering. */
  #service: { readonly index: number; readonly command: string | undefined } | undefined;

  constructor(surroundings: NodeSurroundings, ports: ProgramPorts) {
    const { id, seed, world, nowUs, emit, deliver } = surroundings;
    this.id = id;
    this.#ports = ports;
    this.#surroundings = surroundings;
    this.#world = world;
    this.#notBeforeUs = nowUs;
    const onFlight = (envelope: Envelope): void => {
      this.#lastFlight ??= envelope;
      deliver(envelope);
    };
    this.#outbox = new Outbox({ id, seed, incarnation: this.#incarnation }, { emit, deliver: onFlight });
  }

  nextDueUs(): number {
    if (this.#failing !== undefined) return this.#notBeforeUs;
    if (this.#isBroken || this.#isPaused) return Infinity;
    const dueUs = this.#isStarted ? Math.min(this.#inbox.nextDueUs(), this.#deadlineUs) : 0;
    return Math.max(dueUs, this.#notBeforeUs);
  }

  receive(envelope: Envelope): void {
    this.#inbox.add(envelope);
    if (this.#isPaused) this.#inbox.trimBacklog(envelope.sentUs);
  }

  act(atUs: number, action: Action): void {
    const [before, clock] = [this.#world, this.#clock];
    this.#world = changeWorld(before, action, atUs);
    this.#notBeforeUs = Math.max(this.#notBeforeUs, atUs);
    if (this.#world.cuts !== before.cuts) {
      this.#inbox.dropDueFrom(atUs, (from) => this.#world.cuts.has(linkKey(from, this.id)));
    }
    if (action.type === 'change-message') this.#inbox.change(atUs, action.messageId, action.change);
    if (this.#clock !== clock && this.#wakeAtMs < Infinity) {
      const leases = { heldUntilUs: undefined, promisedUntilUs: undefined, waitUntilUs: undefined };
      this.#emit(atUs, { type: 'clock-changed', deadlineUs: Math.max(atUs, this.#deadlineUs), ...leases });
    }
    if (!this.#isStarted || this.#isBroken || this.#isPaused || this.#failing !== undefined) return;
    if (action.type === 'request' && action.operation.type === 'set') {
      const { node, key, value } = action.operation;
      const isMeant = node === undefined ? this.#ports.machine.state.role === 'leader' : node === this.id;
      if (isMeant) this.#step(atUs, { type: 'propose', command: `${key}=${value}` }, { propose: `${key}=${value}` });
    }
    if (action.type === 'snapshot' && action.node === this.id && this.#service !== undefined) {
      const { index, command = 'empty' } = this.#service;
      const [counted, data] = [index + this.#ports.dialect.shifts.apply, `${command} after entry ${index}`];
      this.#step(atUs, { type: 'snapshot', index: counted, data }, { snapshot: { index, data } });
    }
  }

  advanceOne(): void {
    const nowUs = this.nextDueUs();
    if (this.#failing !== undefined) {
      this.failure = this.#failing;
      return;
    }
    if (!this.#isStarted) return this.#start(nowUs);
    const envelope = this.#inbox.takeDue(nowUs);
    if (envelope === undefined) {
      this.#wakeAtMs = Infinity;
      return this.#step(nowUs, { type: 'wake' }, { wake: true });
    }
    const { from, messageId, message } = envelope;
    if (message.type !== 'foreign') return;
    this.#emit(nowUs, { type: 'message-received', messageId, from, messageType: message.summary.type });
    const rpc = readRpc(message.body, this.#ports.dialect);
    this.#step(
      nowUs,
      { type: 'message', from, rpc, messageId, requestTerm: message.requestTerm },
      { message: { from, body: message.body } },
    );
  }

  get #incarnation(): number {
    return this.#world.machines[this.id]?.incarnation ?? 1;
  }

  get #isPaused(): boolean {
    return this.#world.machines[this.id]?.status === 'paused';
  }

  get #clock(): NodeClock {
    return this.#world.machines[this.id]?.clock ?? trueClock;
  }

  get #deadlineUs(): number {
    return momentOfReading(this.#clock, this.#wakeAtMs * 1_000);
  }

  #start(nowUs: number): void {
    const { machine } = this.#ports;
    const { saved } = machine.events;
    this.#isStarted = true;
    machine.state = { ...saved, role: 'follower', commit: saved.log.base.index };
    // Half of the range fits a signed integer of any language.
    const seed = nextUint32(createRandom(this.#surroundings.seed, 'node', this.id, this.#incarnation)) >>> 1;
    this.#step(
      nowUs,
      { type: 'start' },
      { start: { id: this.id, nodes: this.#world.nodes, seed, disk: machine.disk } },
    );
  }

  #step(atUs: number, input: StepInput, event: ProgramEvent): void {
    const clockMs = Math.floor(clockReading(this.#clock, atUs) / 1_000);
    try {
      const { answer: line, prints } = this.#ports.program.step(this.id, JSON.stringify({ now: clockMs, ...event }));
      this.#print(atUs, prints);
      const answer = readAnswer(line, this.#world.nodes);
      this.#print(
        atUs,
        answer.effects.flatMap((effect) => (effect.type === 'note' ? [effect.text] : [])),
      );
      this.#execute({ atUs, clockMs, input }, answer);
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      this.#isBroken = true;
      this.#print(atUs, error.prints);
      this.#ports.onError(error, input);
    }
  }

  #execute(head: Pick<Step, 'atUs' | 'clockMs' | 'input'>, { effects, state, wakeAtMs }: Answer): void {
    const { machine, dialect, onStep } = this.#ports;
    const { atUs, clockMs, input } = head;
    // A failing disk stops the node at the last save of the step, because the most has happened by then.
    const error = injectedWriteError(this.id, this.#world.machines[this.id]?.writes ?? 'kept');
    const failedAt = error === undefined ? -1 : effects.map(({ type }) => type).lastIndexOf('save');
    const done = (failedAt === -1 ? effects : effects.slice(0, failedAt)).filter((effect) => effect.type !== 'note');
    const outputs = done.map((effect) => this.#readOutput(input, effect));
    machine.hasSnapshot ||= input.type === 'snapshot' || (input.type === 'message' && input.rpc.kind === 'snapshot');
    const reported = failedAt === -1 ? readState(state, dialect, machine.hasSnapshot) : {};
    const partial = { node: this.id, before: machine.state, outputs, ...head };
    const after = failedAt === -1 ? { ...inferState(partial), ...reported } : machine.state;
    const step: Step = { after, reported, isCutShort: failedAt !== -1, ...partial };
    machine.state = after;
    machine.events.describe(step, (body) => this.#emit(atUs, body));
    for (const [place, effect] of done.entries()) {
      const output = outputs[place];
      if (effect.type !== 'send' || output?.type !== 'send') continue;
      outputs[place] = { ...output, flight: this.#send(atUs, output, effect.body) };
    }
    if (error !== undefined && failedAt !== -1) {
      this.#failing = { error };
      this.#notBeforeUs = atUs + 1;
    } else if (wakeAtMs !== undefined) this.#setTimer(atUs, Math.max(Math.ceil(wakeAtMs), clockMs + 1));
    onStep(step);
  }

  #readOutput(input: StepInput, effect: Exclude<Answer['effects'][number], { readonly type: 'note' }>): StepOutput {
    const { machine, dialect } = this.#ports;
    switch (effect.type) {
      case 'save':
        machine.disk = effect.disk;
        return { type: 'save' };
      case 'send': {
        const rpc = readRpc(effect.body, dialect);
        return { type: 'send', from: this.id, to: effect.to, rpc, request: this.#requestOf(input, effect.to, rpc) };
      }
      case 'apply': {
        const command = commandOf(effect.command);
        this.#service = { index: effect.index, command: command ?? this.#service?.command };
        return { type: 'apply', index: effect.index + dialect.shifts.apply, command };
      }
      case 'restore':
        this.#service = { index: effect.index, command: commandOf(effect.data)?.split(' ')[0] };
        return { type: 'restore', index: effect.index + dialect.shifts.apply, data: effect.data };
    }
  }

  #requestOf(input: StepInput, to: NodeId, reply: Rpc): Rpc | undefined {
    const { machine } = this.#ports;
    if (!reply.kind.endsWith('-reply')) return undefined;
    const request = input.type === 'message' && input.from === to ? input.rpc : undefined;
    machine.answersLate ||= request === undefined || request.kind.endsWith('-reply');
    return !machine.answersLate && `${request?.kind}-reply` === reply.kind ? request : undefined;
  }

  #send(atUs: number, { to, rpc, request }: Send, body: unknown): Send['flight'] {
    this.#lastFlight = undefined;
    this.#outbox.send(
      atUs,
      to,
      { type: 'foreign', body, requestTerm: request?.term, summary: summarizeRpc(rpc, request) },
      this.#world,
    );
    return this.#lastFlight;
  }

  #setTimer(atUs: number, wakeAtMs: number): void {
    if (wakeAtMs === this.#wakeAtMs) return;
    this.#wakeAtMs = wakeAtMs;
    if (wakeAtMs < Infinity) this.#emit(atUs, { type: 'timer-set', deadlineUs: this.#deadlineUs });
  }

  #print(atUs: number, texts: readonly string[]): void {
    const leftOut = texts.length - MAX_PRINTS;
    if (leftOut > 0) this.#emit(atUs, { type: 'note', text: `(${pluralize(leftOut, 'earlier line')} left out)` });
    for (const text of texts.slice(-MAX_PRINTS)) this.#emit(atUs, { type: 'note', text: oneLine(text) });
  }

  #emit(atUs: number, event: EventBody): void {
    this.#surroundings.emit({ atUs, actor: this.id, event });
  }
}
