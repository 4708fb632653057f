import { createHash } from 'node:crypto';
import type { NodeEnvelope } from '../../host/node-event-loop.ts';
import { type ClientReply, MAX_REQUEST_ID_LENGTH } from '../../kv/client-message.ts';
import type { ReadonlyLog } from '../../raft/log.ts';
import type { MissingMajority } from '../../raft/membership-change.ts';
import type { SnapshotRefusal, TransferRefusal } from '../../raft/event.ts';
import { assertUnreachable, type NodeId } from '../../raft/types.ts';
import { describe } from '../../timeline/describe/describe.ts';
import type { EventBody } from '../../timeline/events/event.ts';
import { parseCommand } from '../../kv/parse-command.ts';
import { TransientMap } from '../../base/transient-map.ts';

/** The names of the nodes' own clients start with this. Clients over HTTP cannot use it, because their names have no spaces. */
export const OWN_CLIENT_PREFIX = 'node ';

/** The most local requests that wait for a reply. One more evicts the oldest of the requester with the most. */
export const MAX_PENDING_CLIENT_REQUESTS = 10_000;

/** `answeredBy` is the node that sent the reply, if it is another one. */
export type ReplyListener = (outcome: ClientReply['outcome'], answeredBy: NodeId | undefined) => void;

interface PendingRequest {
  readonly onReply: ReplyListener;
  readonly requester: string;
  readonly isRead: boolean;
  readonly onEvict: (() => void) | undefined;
}

/** The requests of a node's local clients that wait for a reply. */
export class PendingClientRequests {
  readonly #pending = new TransientMap<string, PendingRequest>();
  /** The request ids of each requester, the oldest first. */
  readonly #idsByRequester = new TransientMap<string, TransientMap<string, true>>();
  #replies: (() => void)[] = [];

  get size(): number {
    return this.#pending.size;
  }

  /** A second request with the same id replaces the first. Returns a function that cancels this one. */
  add(requestId: string, onReply: ReplyListener, requester = '', isRead = false, onEvict?: () => void): () => void {
    this.#delete(requestId);
    if (this.#pending.size >= MAX_PENDING_CLIENT_REQUESTS) this.#evict();
    this.#pending.set(requestId, { onReply, requester, isRead, onEvict });
    const ids = this.#idsByRequester.get(requester) ?? new TransientMap();
    if (ids.size === 0) this.#idsByRequester.set(requester, ids);
    ids.set(requestId, true);
    return () => {
      if (this.#pending.get(requestId)?.onReply === onReply) this.#delete(requestId);
    };
  }

  /** Keeps the reply until {@link deliver}. */
  resolve({ requestId, outcome, answeredBy }: ClientReply): void {
    const request = this.#pending.get(requestId);
    if (request === undefined) return;
    this.#delete(requestId);
    this.#replies.push(() => request.onReply(outcome, answeredBy));
  }

  /** Tells all clients to retry, because their requests or the replies may be lost. A leader may have accepted the commands. */
  askForRetries(leader: NodeId): void {
    for (const [requestId, { isRead }] of this.#pending) {
      const type = isRead ? 'not-leader' : 'leadership-lost';
      this.resolve({ type: 'client-reply', requestId, outcome: { type, leader } });
    }
  }

  /** Calls the listeners, which may add new requests. */
  deliver(): void {
    const replies = this.#replies;
    if (replies.length === 0) return;
    this.#replies = [];
    for (const reply of replies) reply();
  }

  #delete(requestId: string): void {
    const request = this.#pending.get(requestId);
    if (request === undefined) return;
    this.#pending.delete(requestId);
    const ids = this.#idsByRequester.get(request.requester);
    ids?.delete(requestId);
    if (ids?.size === 0) this.#idsByRequester.delete(request.requester);
  }

  #evict(): void {
    const most = [...this.#idsByRequester.values()].reduce((one, other) => (other.size > one.size ? other : one));
    const [oldest = ''] = most.keys();
    this.#pending.get(oldest)?.onEvict?.();
    this.#delete(oldest);
  }
}

/** Makes a request id unique in the cluster: several requesters may each count from 1. */
export function clusterRequestId(requester: string, requestId: string): string {
  if (requester === '') return requestId;
  const id = `${requester}.${requestId}`;
  if (id.length <= MAX_REQUEST_ID_LENGTH) return id;
  return `${requester}.${createHash('sha256').update(requestId).digest('base64url')}`;
}

/** The own clients of nodes do not read the value that they have written. In a reply, it would take a third of the leader's bandwidth. */
export function omitUnusedValue(envelope: NodeEnvelope, log: Pick<ReadonlyLog, 'entryAt'>): NodeEnvelope {
  const { message } = envelope;
  if (message.type !== 'client-reply' || message.outcome.type !== 'applied') return envelope;
  const { outcome } = message;
  const entry = outcome.result.type === 'ok' ? log.entryAt(outcome.index) : undefined;
  const command = entry?.type === 'command' ? parseCommand(entry.command) : undefined;
  const isWritten = command?.operation.type === 'set' || command?.operation.type === 'compare-and-set';
  if (!isWritten || !command.client.startsWith(OWN_CLIENT_PREFIX)) return envelope;
  return { ...envelope, message: { ...message, outcome: { ...outcome, result: { type: 'ok', value: undefined } } } };
}

/** Whether a leader has started a command. An accepted command is in its log, or continues without further requests. */
export type CommandResult<Reason> =
  | { readonly type: 'accepted' }
  | {
      readonly type: 'refused';
      readonly reason: Reason;
      readonly leader: NodeId | undefined;
      /** Set if a membership change is refused because voters do not answer. */
      readonly missing?: MissingMajority;
    };

export type SnapshotResult =
  | { readonly type: 'taken'; readonly index: number }
  | { readonly type: 'refused'; readonly reason: SnapshotRefusal | 'no-space' };

interface SnapshotWaiter {
  readonly resolve: (result: SnapshotResult) => void;
  readonly reject: (error: Error) => void;
}

/** The callers that wait for a snapshot. A node takes one at a time, so its next result is for all of them. */
export class SnapshotWaiters {
  #waiters: readonly SnapshotWaiter[] = [];

  /** `start` makes the node take a snapshot, or calls `abandon`. */
  add(start: (abandon: (error: Error) => void) => void): Promise<SnapshotResult> {
    return new Promise((resolve, reject) => {
      this.#waiters = [...this.#waiters, { resolve, reject }];
      start(reject);
    });
  }

  handleEvent(event: EventBody): void {
    // A snapshot from the leader ('store-restored') replaces the one that the node was taking.
    if (event.type === 'snapshot-taken' || event.type === 'store-restored') {
      for (const { resolve } of this.#takeAll()) resolve({ type: 'taken', index: event.index });
    } else if (event.type === 'snapshot-refused') {
      for (const { resolve } of this.#takeAll()) resolve({ type: 'refused', reason: event.reason });
    }
  }

  abandon(error: Error): void {
    for (const { reject } of this.#takeAll()) reject(error);
  }

  #takeAll(): readonly SnapshotWaiter[] {
    const all = this.#waiters;
    this.#waiters = [];
    return all;
  }
}

/** A real node also refuses a transfer that cannot end in time, because it accepts no writes meanwhile. */
export type TransferResult = CommandResult<TransferRefusal | 'target-not-ready'>;

export function transferRefusalMessage(reason: TransferRefusal | 'target-not-ready', from: NodeId, to: NodeId): string {
  if (reason === 'target-not-ready') {
    return `${from} stays the leader, because ${to} is not connected or needs a snapshot.`;
  }
  const event = { type: 'transfer-refused', to, reason, rule: 'transfer' } as const;
  return `${describe({ atUs: 0, actor: from, event }).text}.`;
}

export function snapshotRefusalMessage(reason: SnapshotRefusal | 'no-space', node: NodeId): string {
  switch (reason) {
    case 'nothing-new':
      return `${node} has applied nothing since its last snapshot.`;
    case 'not-applied':
      return `${node} has not applied its log up to that snapshot yet.`;
    case 'too-large':
      return `The snapshot of ${node} would be too large to send to other nodes.`;
    case 'no-members':
      return `${node} takes no snapshot, because it does not know the members of the cluster yet.`;
    case 'no-space':
      return `${node} takes no snapshot, because it may not fit on its disk. Free some space, or delete keys.`;
    default:
      return assertUnreachable(reason);
  }
}
