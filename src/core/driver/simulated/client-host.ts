import type { AttemptResult } from '../../kv/attempt-result.ts';
import type { ClientEvent } from '../../kv/client-message.ts';
import { Clerk, type ClerkEffect } from '../../kv/clerk.ts';
import { Pacer } from '../../kv/pacer.ts';
import type { NodeId } from '../../raft/types.ts';
import { type Action, mayDuplicate } from '../../run/action.ts';
import type { ActorId, TimelineEvent } from '../../timeline/events/event.ts';
import { roundTripBetween } from '../../regions/regions.ts';
import { isLinkCut, microseconds } from '../../run/links.ts';
import type { RunConfig } from '../../run/run.ts';
import { changeWorld, type Machine, type World } from '../../run/world.ts';
import { Inbox } from './inbox.ts';
import { Outbox, type OutboxPorts } from './outbox.ts';
import type { Envelope } from '../ports.ts';
import { LoadGenerator } from './load-generator.ts';
import type { Actor } from './actor.ts';

interface ClientHostOptions {
  readonly id: ActorId;
  readonly config: RunConfig;
  readonly seed: number;
  readonly world: World;
  readonly nowUs: number;
  /** Starts at 1 and grows with each power failure. */
  readonly incarnation: number;
  /** The events get the clerk's reasons. Default: false. */
  readonly recordsTurns?: boolean | undefined;
  readonly deliver: (envelope: Envelope) => void;
  readonly emit: (event: TimelineEvent) => void;
}

/** Runs a clerk in virtual time, on the same kind of links as the nodes. */
export class ClientHost implements Actor {
  readonly id: ActorId;
  readonly #options: Pick<ClientHostOptions, 'config' | 'seed' | 'recordsTurns'>;
  #ports: OutboxPorts;
  readonly #inbox = new Inbox();
  #world: World;
  #incarnation: number;
  #clerk: Clerk;
  /** The clerk's next deadline. It is kept, because the clerk searches all its requests for it. */
  #clerkDueUs = Infinity;
  #outbox: Outbox;
  #load: LoadGenerator;
  readonly #pending = new Set<string>();
  /** The nodes that were stopped on purpose. Of a crash the client learns nothing, because a run records it only afterwards. */
  readonly #stopped: Set<NodeId>;

  constructor(options: ClientHostOptions) {
    this.id = options.id;
    // The ports would keep the simulator in memory after the client has moved out of it.
    this.#options = { config: options.config, seed: options.seed, recordsTurns: options.recordsTurns };
    this.#ports = { deliver: options.deliver, emit: options.emit };
    this.#world = options.world;
    this.#incarnation = options.incarnation;
    this.#stopped = new Set(this.#world.nodes.filter((node) => isStopped(this.#world.machines[node])));
    this.#clerk = this.#createClerk();
    this.#outbox = this.#createOutbox();
    this.#load = this.#createLoad(options.nowUs);
  }

  /** Continues with its state in another simulator or page. */
  moveTo(ports: OutboxPorts): void {
    this.#ports = ports;
    this.#outbox.moveTo(ports);
  }

  nextDueUs(): number {
    if (this.#world.byHand === true) return this.#inbox.nextDueUs();
    return Math.min(this.#inbox.nextDueUs(), this.#clerkDueUs, this.#load.nextDueUs(this.#pending.size));
  }

  receive(envelope: Envelope): void {
    this.#inbox.add(envelope);
  }

  act(atUs: number, action: Action, world = changeWorld(this.#world, action, atUs)): void {
    if (world !== this.#world) this.#setWorld(atUs, world);
    this.#updateStopped(action);
    this.#inbox.act(atUs, action, this.#outbox.giveBack);
    if (action.type === 'change-message' && 'requestId' in action.change) {
      this.#clerk.suspectCopy(action.change.requestId);
    }
    if (action.type === 'start-node') this.#clerk.setNodes(this.#world.nodes);
    if ((action.type === 'request' || action.type === 'resend') && action.client === this.id) {
      const clerk = this.#clerk;
      if (action.to !== undefined) clerk.assumeLeader(action.to);
      const { requestId } = action;
      this.#apply(
        atUs,
        action.type === 'resend' ? clerk.resend(atUs, requestId) : clerk.submit(atUs, requestId, action.operation),
      );
    }
    if (action.type === 'power-failure' && action.clients) this.#losePower(atUs);
  }

  #setWorld(atUs: number, world: World): void {
    const before = this.#world;
    this.#world = world;
    if (world.regions !== before.regions) this.#clerk.setNearestNodes(this.#nearestNodes());
    if (world.cuts !== before.cuts) this.#inbox.dropDueFrom(atUs, (from) => isLinkCut(world, from, this.id));
    if (world.byHand !== before.byHand) {
      this.#clerk.setManual(atUs, world.byHand === true);
      this.#clerkDueUs = this.#clerk.nextDeadlineUs;
    }
    this.#load.setLoad(atUs, world.byHand === true ? undefined : world.load);
    this.#clerk.setLinksMayDuplicate(this.#linksMayDuplicate());
  }

  advance(untilUs: number): void {
    while (this.nextDueUs() < untilUs) this.advanceOne();
  }

  /** Handles the next message or timer, or sends the next request of the load. At the same moment they go in that order. */
  advanceOne(nowUs = this.nextDueUs()): void {
    const envelope = this.#inbox.takeDue(nowUs);
    if (envelope === undefined) {
      if (this.#clerkDueUs <= nowUs) return this.#apply(nowUs, this.#clerk.handleTimer(nowUs));
      const { requestId, operation } = this.#load.next(nowUs);
      return this.#apply(nowUs, this.#clerk.submit(nowUs, requestId, operation));
    }
    const { messageId, from, message } = envelope;
    if (message.type === 'foreign') return;
    const event = { type: 'message-received', messageId, from, messageType: message.type } as const;
    this.#ports.emit({ atUs: nowUs, actor: this.id, event });
    if (message.type === 'client-reply') this.#apply(nowUs, this.#clerk.handleReply(nowUs, from, message));
  }

  /** The outcome of pending requests becomes unknown. The new clerk has a new name, because it counts from 1 again. */
  #losePower(atUs: number): void {
    for (const requestId of this.#pending) {
      const outcome = { type: 'unknown', reason: 'The client lost its power before the reply.' } as const;
      this.#emit(atUs, { type: 'request-ended', requestId, outcome }, this.#clerk.findSetback(requestId));
    }
    this.#pending.clear();
    this.#inbox.clear();
    this.#incarnation += 1;
    this.#clerk = this.#createClerk();
    this.#clerkDueUs = Infinity;
    this.#outbox = this.#createOutbox();
    this.#load = this.#createLoad(atUs);
  }

  #apply(nowUs: number, effects: readonly ClerkEffect[]): void {
    for (const effect of effects) {
      if (effect.type === 'send') {
        this.#outbox.send(nowUs, effect.to, effect.message, this.#world);
        // A real client cannot connect to it.
        if (this.#stopped.has(effect.to)) this.#clerk.handleUnreachable(effect.message.requestId);
        continue;
      }
      const { event } = effect;
      if (event.type === 'request-submitted') this.#pending.add(event.requestId);
      if (event.type === 'request-ended') {
        this.#pending.delete(event.requestId);
        this.#load.onEnded(nowUs);
      }
      this.#emit(nowUs, event, effect.lastAttempt);
    }
    this.#clerkDueUs = this.#clerk.nextDeadlineUs;
  }

  #emit(atUs: number, event: ClientEvent, lastAttempt: AttemptResult | undefined): void {
    const actor = this.id;
    const isRecorded = lastAttempt !== undefined && this.#options.recordsTurns === true;
    this.#ports.emit(isRecorded ? { atUs, actor, event, lastAttempt } : { atUs, actor, event });
  }

  #updateStopped(action: Action): void {
    if (action.type === 'kill') this.#stopped.add(action.node);
    if (action.type === 'power-failure') for (const node of action.nodes) this.#stopped.add(node);
    if (action.type === 'revive') this.#stopped.delete(action.node);
    if (action.type === 'power-return') for (const node of action.nodes) this.#stopped.delete(node);
  }

  #createLoad(nowUs: number): LoadGenerator {
    const load = new LoadGenerator(this.#options.seed, this.id, this.#incarnation);
    load.setLoad(nowUs, this.#world.byHand === true ? undefined : this.#world.load);
    return load;
  }

  #createOutbox(): Outbox {
    const { seed, config } = this.#options;
    const { orderedLinks } = config;
    return new Outbox({ id: this.id, seed, incarnation: this.#incarnation, orderedLinks }, this.#ports);
  }

  #createClerk(): Clerk {
    const { client, reads, sessions } = this.#options.config;
    const attemptTimeoutUs = microseconds(client.attemptTimeoutMs);
    const clerk = new Clerk({
      client: `${this.id}.${this.#incarnation}`,
      nodes: this.#world.nodes,
      attemptTimeoutUs,
      pacer: client.paced === true ? new Pacer({ attemptTimeoutUs, hasReceipts: false }) : undefined,
      deadlineUs: microseconds(client.deadlineMs),
      retryDelayUs: microseconds(client.retryDelayMs),
      forwarding: this.#forwarding,
      readMode: reads ?? 'log',
      opensSession: sessions !== undefined,
    });
    clerk.setLinksMayDuplicate(this.#linksMayDuplicate());
    clerk.setNearestNodes(this.#nearestNodes());
    clerk.setManual(0, this.#world.byHand === true);
    return clerk;
  }

  #nearestNodes(): readonly NodeId[] {
    const { nodes, regions } = this.#world;
    if (regions === undefined) return [];
    return nodes.toSorted(
      (one, other) => roundTripBetween(regions, this.id, one) - roundTripBetween(regions, this.id, other),
    );
  }

  /** If nodes forward requests, the links between them count too. */
  #linksMayDuplicate(): boolean {
    const { network, linkQualities } = this.#world;
    return mayDuplicate(network) || (this.#forwarding && Object.values(linkQualities).some(mayDuplicate));
  }

  get #forwarding(): boolean {
    return this.#options.config.forwarding === true;
  }
}

function isStopped(machine: Machine | undefined): boolean {
  return machine?.status === 'down' && machine.failure === undefined;
}
