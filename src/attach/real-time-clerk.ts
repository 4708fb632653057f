import type { OwnNumber } from '../kv/clerk-request.ts';
import { Clerk, type ClerkConfig, type ClerkEffect } from '../kv/clerk.ts';
import type { ClientEvent, ClientRead, ClientReply, ClientRequest } from '../kv/client-message.ts';
import type { Operation } from '../kv/command.ts';
import type { NodeId } from '../raft/types.ts';
import type { ActorId, EventBody } from '../timeline/event.ts';
import type { RunConfig } from '../timeline/run.ts';
import { LoadGenerator } from '../host/client-host.ts';
import { type Load, loadClients } from '../timeline/load.ts';

/** How often the clerk checks its deadlines while a request is pending, milliseconds. */
const TICK_MS = 10;

export interface RealTimeClerkOptions extends ClerkConfig {
  /** The clock, microseconds. It never goes back. */
  readonly nowUs: () => number;
  /** Returns false if the node is not connected, so that it cannot get the message. */
  readonly send: (to: NodeId, message: ClientRequest | ClientRead) => boolean;
  readonly onEvent: (event: ClientEvent) => void;
}

/** Runs a {@link Clerk} in real time. */
export class RealTimeClerk {
  readonly #options: RealTimeClerkOptions;
  readonly #clerk: Clerk;
  #timer: ReturnType<typeof setInterval> | undefined;

  constructor(options: RealTimeClerkOptions) {
    this.#options = options;
    this.#clerk = new Clerk({ renewsName: options.opensSession !== true, ...options });
  }

  /** The number of requests without an outcome. */
  get pendingCount(): number {
    return this.#clerk.pendingCount;
  }

  submit(requestId: string, operation: Operation, ownNumber?: OwnNumber): void {
    this.#timer ??= setInterval(() => this.#tick(), TICK_MS);
    this.#apply(this.#clerk.submit(this.#options.nowUs(), requestId, operation, ownNumber));
  }

  handleReply(from: NodeId, reply: ClientReply): void {
    this.#apply(this.#clerk.handleReply(this.#options.nowUs(), from, reply));
  }

  setNodes(nodes: readonly NodeId[]): void {
    this.#clerk.setNodes(nodes);
  }

  setLinksMayDuplicate(may: boolean): void {
    this.#clerk.setLinksMayDuplicate(may);
  }

  close(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #apply(effects: readonly ClerkEffect[]): void {
    for (const effect of effects) {
      if (effect.type === 'event') this.#options.onEvent(effect.event);
      else if (!this.#options.send(effect.to, effect.message)) {
        this.#clerk.handleUnreachable(effect.message.requestId);
      }
    }
  }

  #tick(): void {
    this.#apply(this.#clerk.handleTimer(this.#options.nowUs()));
    if (this.#clerk.pendingCount === 0) this.close();
  }
}

interface RemoteClerkOptions {
  /** The client's name in the log. No other client may use it, before or after. */
  readonly name: string;
  readonly nodes: readonly NodeId[];
  readonly config: RunConfig;
  readonly nowUs: () => number;
  /** Returns false if the node is not connected. */
  readonly send: (to: NodeId, messageId: string, message: ClientRequest | ClientRead) => boolean;
  readonly emit: (event: EventBody) => void;
}

/** The client of a page that is attached to a real cluster. It reports its messages as events. */
export class RemoteClerk extends RealTimeClerk {
  readonly #emit: (event: EventBody) => void;

  constructor({ name, nodes, config, nowUs, send, emit }: RemoteClerkOptions) {
    const { client, reads, sessions } = config;
    let messageCount = 0;
    super({
      client: name,
      nodes,
      attemptTimeoutUs: client.attemptTimeoutMs * 1_000,
      deadlineUs: client.deadlineMs * 1_000,
      retryDelayUs: client.retryDelayMs * 1_000,
      // Real nodes always forward requests.
      forwarding: true,
      readMode: reads ?? 'log',
      opensSession: sessions !== undefined,
      nowUs,
      send: (to, message) => {
        messageCount += 1;
        const messageId = `${name}.${messageCount}`;
        const isSent = send(to, messageId, message);
        const delivery = isSent ? 'sent' : 'lost';
        emit({ type: 'message-sent', messageId, to, dueUs: nowUs(), delivery, isDuplicate: false, message });
        return isSent;
      },
      onEvent: emit,
    });
    this.#emit = emit;
  }

  receive(from: NodeId, messageId: string, reply: ClientReply): void {
    this.#emit({ type: 'message-received', messageId, from, messageType: 'client-reply' });
    this.handleReply(from, reply);
  }
}

/** How often the clients look whether a request is due, milliseconds. */
const LOAD_TICK_MS = 5;

interface LoadClient {
  readonly clerk: RemoteClerk;
  readonly generator: LoadGenerator;
}

/** The clients of a steady load on a real cluster. They run in this page. */
export class RemoteLoad {
  readonly #createClerk: (client: ActorId) => RemoteClerk;
  readonly #nowUs: () => number;
  readonly #clients = new Map<ActorId, LoadClient>();
  #timer: ReturnType<typeof setInterval> | undefined;

  constructor(createClerk: (client: ActorId) => RemoteClerk, nowUs: () => number) {
    this.#createClerk = createClerk;
    this.#nowUs = nowUs;
  }

  get clerks(): readonly RemoteClerk[] {
    return [...this.#clients.values()].map(({ clerk }) => clerk);
  }

  /** The clerk that sent the request, if the load did. */
  clerkOf(requestId: string): RemoteClerk | undefined {
    return this.#clients.get(requestId.slice(0, requestId.indexOf('.')))?.clerk;
  }

  setLoad(load: Load | undefined): void {
    for (const client of loadClients(load)) {
      if (this.#clients.has(client)) continue;
      this.#clients.set(client, { clerk: this.#createClerk(client), generator: new LoadGenerator(0, client, 1) });
    }
    const nowUs = this.#nowUs();
    for (const { generator } of this.#clients.values()) generator.setLoad(nowUs, load);
    clearInterval(this.#timer);
    this.#timer = load && setInterval(() => this.#sendDue(), LOAD_TICK_MS);
  }

  close(): void {
    clearInterval(this.#timer);
    for (const clerk of this.clerks) clerk.close();
  }

  #sendDue(): void {
    const nowUs = this.#nowUs();
    for (const { clerk, generator } of this.#clients.values()) {
      if (generator.nextDueUs(clerk.pendingCount) > nowUs) continue;
      const { requestId, operation } = generator.next(nowUs);
      clerk.submit(requestId, operation);
    }
  }
}
