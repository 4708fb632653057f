import { isRecord } from '../../../core/base/guards.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { isAccepted, type Rpc } from './rpc.ts';
import type { Send } from './step.ts';

type Pairing = Pick<Send, 'rpc' | 'request' | 'possibleRequests'>;
type Written = Pick<Send, 'to' | 'rpc' | 'body'>;

/** The requests since the last moment at which all were answered. */
interface Batch {
  /** The first {@link MAX_OPEN} of them. */
  readonly requests: Rpc[];
  asked: number;
  answered: number;
}

const MAX_OPEN = 200;

/** The requests that each kind of reply can answer. Many programs use one type of reply for two RPCs. */
const answerable: Partial<Record<Rpc['kind'], readonly Rpc['kind'][]>> = {
  'vote-reply': ['vote', 'pre-vote'],
  'pre-vote-reply': ['pre-vote'],
  'append-reply': ['append', 'snapshot'],
  'snapshot-reply': ['snapshot'],
};

/** The id of a request, as the Go bridge or a Maelstrom node writes it. */
export function requestIdOf(body: unknown): string | undefined {
  return isRecord(body) ? formatId(body['call'] ?? body['msg_id']) : undefined;
}

/** The id of the request that a reply names. */
export function answeredIdOf(body: unknown): string | undefined {
  return isRecord(body) ? formatId(body['answers'] ?? body['in_reply_to']) : undefined;
}

function formatId(id: unknown): string | undefined {
  return typeof id === 'string' || typeof id === 'number' ? String(id) : undefined;
}

/**
 * Pairs the replies of a node with the requests that it has got since its start.
 *
 * A node can answer late and in any order, and the term in a reply can be the one from before the request. So neither order nor term
 * proves a pair. A pair is sure in these cases:
 *
 * 1. The reply names the id of the request.
 * 2. The reply leaves in the step of the request. If the node has answered late before, no older request of that sender may be open.
 * 3. All open requests of that sender ask the same.
 * 4. One step gives the same answer to all open requests of that sender, so their order does not matter.
 *
 * Otherwise the reply gets the list of its possible requests. For example, n1 asks for a vote in terms 2 and 3, and a later step sends
 * one yes and one no. The yes can be a vote in either term.
 */
export class OpenRequests {
  /** By sender and RPC. A request with an id is also in a batch for that id, which its duplicates join. */
  readonly #batches = new Map<string, Batch>();
  #hasAnsweredLate = false;
  /** It has sent more replies than it got requests, so counting does not tell which are open. */
  #hasAnsweredUnasked = false;
  #hasPreVoteReply = false;

  /** Takes any message that the node gets. */
  add(from: NodeId, rpc: Rpc, body: unknown): void {
    if (rpc.kind === 'other' || rpc.kind in answerable) return;
    for (const key of keysOf(from, rpc, requestIdOf(body))) {
      const batch = this.#batches.get(key) ?? { requests: [], asked: 0, answered: 0 };
      batch.asked += 1;
      if (batch.asked <= MAX_OPEN) batch.requests.push(rpc);
      this.#batches.set(key, batch);
    }
  }

  /** The request that the message answers if the node keeps their order. No verdict may rest on it. */
  guess(message: Written): Rpc | undefined {
    const batch = this.#batchOf(message);
    return batch?.requests[batch.answered];
  }

  /** Takes all messages of one step, and the message that the step handles. Returns a pairing for each. */
  pair(messages: readonly Written[], input?: { readonly from: NodeId; readonly rpc: Rpc }): readonly Pairing[] {
    const batches = messages.map((message) => this.#batchOf(message));
    return messages.map((message, position) => {
      const { rpc, to, body } = message;
      if (!(rpc.kind in answerable)) return { rpc, request: undefined };
      this.#hasPreVoteReply ||= rpc.kind === 'pre-vote-reply';
      const batch = batches[position];
      const replies = messages.filter((_, other) => batches[other] === batch).map((other) => other.rpc);
      const current = input?.from === to && this.#canAnswer(rpc, input.rpc) ? input.rpc : undefined;
      const possible = this.#findPossible(message, batch, replies, current);
      this.#close(keysOf(to, rpc, answeredIdOf(body)), possible?.[0] === current ? current : undefined);
      return pairingOf(rpc, possible);
    });
  }

  /** `replies` are all that the step sends for this batch. Returns undefined if any earlier request is possible. */
  #findPossible(
    { to, rpc }: Written,
    batch: Batch | undefined,
    replies: readonly Rpc[],
    current: Rpc | undefined,
  ): readonly Rpc[] | undefined {
    if (batch === undefined || batch.answered >= batch.asked) {
      this.#hasAnsweredUnasked = true;
      return undefined;
    }
    const possible = batch.requests.filter((request) => this.#canAnswer(rpc, request));
    const isPrompt = current !== undefined && replies.length === 1 && (!this.#hasAnsweredLate || batch.asked === 1);
    const hasId = batch !== this.#batches.get(keyOf(to, rpc));
    if (isPrompt && (!hasId || possible.includes(current))) return [current];
    this.#hasAnsweredLate = true;
    if (possible.length === 0 || batch.asked > MAX_OPEN || (this.#hasAnsweredUnasked && !hasId)) return undefined;
    const isUniform = batch.requests.every((request, position) => {
      const reply = replies[position];
      if (reply === undefined || !this.#canAnswer(reply, request)) return false;
      // A term above that of the request would count against the node, and another order may explain it.
      return isAccepted(rpc) ? isAccepted(reply) && reply.term <= request.term : !isAccepted(reply);
    });
    return isUniform ? batch.requests.slice(batch.answered, batch.answered + 1) : possible;
  }

  #close(keys: readonly string[], newest: Rpc | undefined): void {
    for (const key of keys) {
      const batch = this.#batches.get(key);
      if (batch === undefined) continue;
      if (newest !== undefined && batch.requests.at(-1) === newest) {
        batch.requests.pop();
        batch.asked -= 1;
      } else batch.answered += 1;
      if (batch.answered >= batch.asked) this.#batches.delete(key);
    }
  }

  #batchOf({ to, rpc, body }: Written): Batch | undefined {
    if (!(rpc.kind in answerable)) return undefined;
    return keysOf(to, rpc, answeredIdOf(body))
      .map((key) => this.#batches.get(key))
      .find((batch) => batch !== undefined);
  }

  #canAnswer(reply: Rpc, request: Rpc): boolean {
    if (this.#hasPreVoteReply && reply.kind === 'vote-reply') return request.kind === 'vote';
    return answerable[reply.kind]?.includes(request.kind) === true;
  }
}

function keyOf(peer: NodeId, { kind }: Rpc): string {
  return `${peer}/${kind.includes('vote') ? 'vote' : 'log'}`;
}

function keysOf(peer: NodeId, rpc: Rpc, id: string | undefined): readonly string[] {
  const key = keyOf(peer, rpc);
  return id === undefined ? [key] : [`${key}/${id}`, key];
}

/** Of equal requests it takes the first, because the node had promised the least when that arrived. */
function pairingOf(reply: Rpc, possible: readonly Rpc[] | undefined): Pairing {
  const first = possible?.[0];
  if (possible === undefined || first === undefined) return { rpc: reply, request: undefined };
  // If only a flag marks a pre-vote, its reply looks like that to a real request.
  const isPreVote = reply.kind === 'vote-reply' && possible.every(({ kind }) => kind === 'pre-vote');
  const rpc: Rpc = isPreVote ? { ...reply, kind: 'pre-vote-reply' } : reply;
  const isSure = possible.every((request) => request === first || questionOf(request) === questionOf(first));
  return isSure ? { rpc, request: first } : { rpc, request: undefined, possibleRequests: possible };
}

/** The parts of a request on which its answer depends. */
function questionOf(request: Rpc): string {
  return JSON.stringify(request.kind === 'append' ? [request.term, request.prev, request.entries.length] : request);
}
