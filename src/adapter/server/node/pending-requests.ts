import { createHash } from 'node:crypto';
import { type ClientReply, MAX_REQUEST_ID_LENGTH } from '../../../core/kv/client-message.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { TransientMap } from '../../../core/base/transient-map.ts';
import { MAX_PENDING_CLIENT_REQUESTS } from '../config/limits.ts';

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
    const most = this.#idsByRequester.values().reduce((one, other) => (other.size > one.size ? other : one));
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
