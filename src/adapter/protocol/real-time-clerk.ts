import type { AttemptResult } from '../../core/kv/attempt-result.ts';
import type { OwnNumber } from '../../core/kv/clerk-request.ts';
import { Clerk, type ClerkConfig, type ClerkEffect } from '../../core/kv/clerk.ts';
import type { ClientEvent, ClientRead, ClientReply, ClientRequest } from '../../core/kv/client-message.ts';
import type { Operation } from '../../core/kv/command.ts';
import type { NodeId } from '../../core/raft/types.ts';

/** How often the clerk checks its deadlines while a request is pending, milliseconds. */
const TICK_MS = 10;

export interface RealTimeClerkOptions extends ClerkConfig {
  /** The clock, microseconds. It never goes back. */
  readonly nowUs: () => number;
  /** Returns false if the node is not connected, so that it cannot get the message. */
  readonly send: (to: NodeId, message: ClientRequest | ClientRead) => boolean;
  readonly onEvent: (event: ClientEvent, lastAttempt?: AttemptResult) => void;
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

  /** See {@link Clerk.submit}. */
  submit(requestId: string, operation: Operation, ownNumber?: OwnNumber, waitedUs?: number): void {
    this.#timer ??= setInterval(() => this.#tick(), TICK_MS);
    this.#apply(this.#clerk.submit(this.#options.nowUs(), requestId, operation, ownNumber, waitedUs));
  }

  handleReply(from: NodeId, reply: ClientReply): void {
    this.#apply(this.#clerk.handleReply(this.#options.nowUs(), from, reply));
  }

  handleDisconnected(node: NodeId): void {
    this.#apply(this.#clerk.handleDisconnected(this.#options.nowUs(), node));
  }

  setNodes(nodes: readonly NodeId[]): void {
    this.#clerk.setNodes(nodes);
  }

  suspectCopy(requestId: string): void {
    this.#clerk.suspectCopy(requestId);
  }

  close(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #apply(effects: readonly ClerkEffect[]): void {
    for (const effect of effects) {
      if (effect.type === 'event') this.#options.onEvent(effect.event, effect.lastAttempt);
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
