import { RealTimeClerk, type RealTimeClerkOptions } from '../../protocol/real-time-clerk.ts';
import {
  classifyOperation,
  MAX_SHORT_CHARACTERS,
  type RequestSize,
} from '../../../core/driver/admission/request-windows.ts';
import { DEFAULT_MAX_QUEUED } from '../../../core/kv/clerk.ts';
import { DEFAULT_MAX_IN_FLIGHT, SESSION_WINDOW } from '../../../core/kv/limits.ts';
import type { OwnNumber } from '../../../core/kv/clerk-request.ts';
import type { ClientRead, ClientReply, ClientRequest, RequestOutcome } from '../../../core/kv/client-message.ts';
import type { ClientReadMode, Operation, OperationResult } from '../../../core/kv/command.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { ServedNode } from './served-node.ts';
import { MAX_WAITING_CHARACTERS } from '../system/memory-limits.ts';
import { countOperationCharacters, countResultCharacters } from './text-size.ts';
import { TransientMap } from '../../../core/base/transient-map.ts';
import { OWN_CLIENT_PREFIX } from './own-clients.ts';
import { MAX_WAITING_READS } from '../../../core/driver/read-tracker.ts';

/** Requests through the log have their size as their kind. */
type RequestKind = RequestSize | 'read' | 'stale';

interface PendingRequest {
  readonly isRead: boolean;
  /** The clerk's session keeps no value for a `set`, and nothing for a read outside the log or for a caller's own number. */
  readonly keeps: 'value' | 'result' | 'nothing';
  readonly clerk: RealTimeClerk;
  /** The node that got the request last. */
  sentTo: NodeId | undefined;
  /** The characters of its keys and values, once for each caller that waits. */
  characters: number;
  readonly resolvers: ((outcome: RequestOutcome) => void)[];
}

const closedUnchanged: RequestOutcome = {
  type: 'failed',
  reason: 'The client was closed before the reply. Nothing was changed.',
};
const closedUnknown: RequestOutcome = {
  type: 'unknown',
  reason: 'The client was closed before the reply, so the write may still happen.',
};

const waitedTooLong: RequestOutcome = {
  type: 'failed',
  reason: 'It was never sent, because an earlier write to its key did not succeed in time.',
};

/** The clients for HTTP and for RaftStore together stay within the limit of their node, because new reads would overtake refused ones. */
const MAX_READS_IN_FLIGHT = MAX_WAITING_READS / 2;

/** When a client becomes idle, it lets the store drop its latest results if they have more characters than this. */
export const MAX_KEPT_CHARACTERS = 262_144;
/** It does the same after more results than this, because short ones take memory too. */
const MAX_KEPT_RESULTS = 128;
/** A client that closes waits at most this long for the store to drop them. */
const MAX_RELEASE_WAIT_MS = 500;

/** Short requests have more room, so that a bulk load cannot keep them out. */
const SHORT_REQUEST_FACTOR = 1.25;

/** Few writes wait for a key while they take less than this share of each limit. */
const FEW_WRITES_SHARE = 0.01;
/** Such a key has this much more room, so that busy keys cannot keep it out. */
const FEW_WRITES_FACTOR = 2;

const TOO_MUCH_DATA = 'Too much data waits for the cluster';

interface AsyncClientOptions extends Omit<
  RealTimeClerkOptions,
  'nowUs' | 'onEvent' | 'send' | 'opensSession' | 'resumesSearch'
> {
  /** Must pass replies, if any come, to {@link AsyncClient.handleReply}. */
  readonly send: (to: NodeId, message: ClientRequest | ClientRead) => void;
  /** A message to a node for which this returns false is not sent. Default: always true. */
  readonly canSend?: (to: NodeId) => boolean;
  /** The start of each request id. Default: the name of the client, which makes the ids unique in the cluster. */
  readonly requestIdPrefix?: string;
  /** Returns the characters in the current value of the key. Default: 0. */
  readonly valueLength?: (key: string) => number;
}

/** The writes that wait outside an {@link AsyncClient} for an earlier write to their key, as a new write finds them. */
export interface HeldWrites {
  /** How many have the size of the new write. */
  readonly countOfSize: number;
  readonly characters: number;
  /** Those with the key of the new write. */
  readonly ofKey: { readonly count: number; readonly characters: number };
}

/** A clerk in real time whose requests are promises. */
export class AsyncClient {
  readonly #requestIdPrefix: string;
  /**
   * Each kind of request has its own queue, because writes and reads that wait for a majority must not hold back stale reads. Each size has
   * its own session too, because a command that a node keeps refusing blocks the window of its session.
   */
  readonly #clerks: Readonly<Record<RequestKind, RealTimeClerk>>;
  readonly #readMode: ClientReadMode;
  readonly #valueLength: (key: string) => number;
  readonly #pending = new TransientMap<string, PendingRequest>();
  readonly #maxPending: number;
  readonly #deadlineUs: number;
  #requestCount = 0;
  #pendingCharacters = 0;
  /** The results of each clerk since it was last idle. */
  readonly #kept = new Map<RealTimeClerk, { results: number; characters: number }>();
  #callerCount = 0;
  #refusal: string | undefined;
  #endIdleWait = (): void => undefined;

  constructor(options: AsyncClientOptions) {
    this.#requestIdPrefix = options.requestIdPrefix ?? `${options.client}-`;
    const maxInFlight = Math.min(options.maxInFlight ?? DEFAULT_MAX_IN_FLIGHT, SESSION_WINDOW);
    this.#maxPending = maxInFlight + (options.maxQueued ?? DEFAULT_MAX_QUEUED);
    this.#deadlineUs = options.deadlineUs;
    this.#readMode = options.readMode ?? 'log';
    this.#valueLength = options.valueLength ?? (() => 0);
    const clerkOptions: RealTimeClerkOptions = {
      ...options,
      resumesSearch: true,
      nowUs: () => performance.now() * 1_000,
      send: (to, message) => {
        if (options.canSend?.(to) === false) return false;
        const request = this.#pending.get(message.requestId);
        if (request !== undefined) request.sentTo = to;
        options.send(to, message);
        return true;
      },
      onEvent: (event) => {
        if (event.type !== 'request-ended') return;
        const request = this.#pending.get(event.requestId);
        this.#pending.delete(event.requestId);
        this.#pendingCharacters -= request?.characters ?? 0;
        if (request !== undefined && event.outcome.type === 'committed') this.#countKept(request, event.outcome.result);
        this.#releaseResults();
        if (request !== undefined) this.#answer(request, event.outcome);
      },
    };
    const maxReads = Math.min(options.maxInFlight ?? DEFAULT_MAX_IN_FLIGHT, MAX_READS_IN_FLIGHT);
    this.#clerks = {
      tiny: new RealTimeClerk(clerkOptions),
      medium: new RealTimeClerk({ ...clerkOptions, client: `${options.client}+m` }),
      long: new RealTimeClerk({ ...clerkOptions, client: `${options.client}+l` }),
      'long-result': new RealTimeClerk({ ...clerkOptions, client: `${options.client}+r` }),
      read: new RealTimeClerk({ ...clerkOptions, maxInFlight: maxReads }),
      stale: new RealTimeClerk(clerkOptions),
    };
  }

  get pendingCount(): number {
    return this.#pending.size;
  }

  /**
   * Says why there is no room to hold a further write.
   *
   * Held and pending writes share the limits. Busy keys can fill them, but the room beyond them is only for keys with few held writes.
   * A write that need not be held meets only the check of {@link AsyncClient.submit}, which counts no held ones. So a busy key causes no
   * refusal for either, and all writes together stay within three times the limits.
   */
  findOverload(operation: Operation, held: HeldWrites): string | undefined {
    const { ofKey } = held;
    const share = Math.max(ofKey.count / this.#maxPending, ofKey.characters / MAX_WAITING_CHARACTERS);
    const factor = share < FEW_WRITES_SHARE ? FEW_WRITES_FACTOR : 1;
    const count = this.#clerks[this.#classify(operation)].pendingCount + held.countOfSize;
    const maxCharacters = factor * maxCharactersBefore(countOperationCharacters(operation));
    const hasTooMuchData = this.#pendingCharacters + held.characters >= maxCharacters;
    if (!hasTooMuchData && count < factor * this.#maxPending) return undefined;
    const problem = hasTooMuchData ? TOO_MUCH_DATA : 'Too many requests at once';
    const writes = ofKey.count === 0 ? 'a write' : `${ofKey.count + 1} writes`;
    return `${problem}, including ${writes} to the key ${JSON.stringify(operation.key)}. Try again later.`;
  }

  /**
   * Never rejects. A repeated own number shares the outcome of the pending request. `notBefore` must be a number.
   *
   * A write that was held has `waitedMs`, the part of its deadline that has passed. {@link AsyncClient.findOverload} has admitted it, so
   * no limit refuses it now. But it needs half of its deadline. After an outage, each write to a busy key would otherwise have only the
   * time between two calls, which can be too short for any to succeed.
   */
  submit(operation: Operation, ownNumber?: OwnNumber, waitedMs?: number): Promise<RequestOutcome> {
    const waitedUs = waitedMs === undefined ? undefined : waitedMs * 1_000;
    if (waitedUs !== undefined && waitedUs > this.#deadlineUs / 2) return Promise.resolve(waitedTooLong);
    // The id of an own number is the same in all clients. Other ids must be unique, hence the two separators.
    const requestId = ownNumber === undefined ? this.#createRequestId() : `${ownNumber.client}#${ownNumber.sequence}`;
    return new Promise((resolve) => {
      const pending = this.#pending.get(requestId);
      const characters = countOperationCharacters(operation);
      const kind = this.#classify(operation);
      const isFull =
        kind !== 'stale' && waitedUs === undefined && this.#pendingCharacters >= maxCharactersBefore(characters);
      const refusal = this.#refusal ?? (isFull ? `${TOO_MUCH_DATA}. Try again later.` : undefined);
      if (refusal !== undefined) {
        // The request that this one repeats may still be applied.
        const type = pending === undefined ? 'failed' : 'unknown';
        resolve({ type, reason: refusal });
        return;
      }
      this.#callerCount += 1;
      this.#pendingCharacters += characters;
      if (pending !== undefined) {
        pending.characters += characters;
        pending.resolvers.push(resolve);
        return;
      }
      const clerk = this.#clerks[kind];
      const usesSession = kind !== 'read' && kind !== 'stale' && ownNumber === undefined;
      this.#pending.set(requestId, {
        isRead: operation.type === 'get',
        keeps: usesSession ? (operation.type === 'set' ? 'result' : 'value') : 'nothing',
        clerk,
        sentTo: undefined,
        characters,
        resolvers: [resolve],
      });
      clerk.submit(requestId, operation, ownNumber, waitedUs);
    });
  }

  handleReply(from: NodeId, reply: ClientReply): void {
    // After `close`, a reply would make a clerk send queued writes that have ended as not executed.
    this.#pending.get(reply.requestId)?.clerk.handleReply(from, reply);
  }

  /** A copy of the request may arrive later, so no refusal of it is definite. */
  suspectCopy(requestId: string): void {
    this.#pending.get(requestId)?.clerk.suspectCopy(requestId);
  }

  handleDisconnected(node: NodeId): void {
    for (const clerk of Object.values(this.#clerks)) clerk.handleDisconnected(node);
  }

  setNodes(nodes: readonly NodeId[]): void {
    for (const clerk of Object.values(this.#clerks)) clerk.setNodes(nodes);
  }

  /** Answers all waiting callers with `reason`. The clerks keep retrying, so each write may still happen. */
  abandon(reason: string): void {
    for (const request of this.#pending.values()) {
      this.#answer(request, { type: request.isRead ? 'failed' : 'unknown', reason });
    }
  }

  /** New requests fail with `reason`. */
  refuseRequests(reason: string): void {
    this.#refusal ??= reason;
  }

  /** Resolves when no caller waits. That takes at most the deadline of the requests and {@link MAX_RELEASE_WAIT_MS}. */
  async waitForIdle(): Promise<void> {
    if (this.#callerCount > 0) await new Promise<void>((resolve) => (this.#endIdleWait = resolve));
  }

  /** Ends all requests. A write that was sent may still happen. */
  close(): void {
    this.refuseRequests('The client is closed.');
    for (const clerk of Object.values(this.#clerks)) clerk.close();
    for (const request of this.#pending.values()) {
      this.#answer(request, request.isRead || request.sentTo === undefined ? closedUnchanged : closedUnknown);
    }
    this.#pending.clear();
  }

  #answer({ resolvers }: PendingRequest, outcome: RequestOutcome): void {
    this.#callerCount -= resolvers.length;
    for (const resolve of resolvers) resolve(outcome);
    resolvers.length = 0;
    if (this.#callerCount === 0) this.#endIdleWait();
  }

  #countKept({ clerk, keeps }: PendingRequest, result: OperationResult): void {
    if (keeps === 'nothing') return;
    const kept = this.#kept.get(clerk) ?? { results: 0, characters: 0 };
    kept.results += 1;
    if (keeps === 'value') kept.characters += countResultCharacters(result);
    this.#kept.set(clerk, kept);
  }

  /**
   * The store keeps the results of concurrent commands until a later command confirms them. They count towards the quota, which could
   * refuse that very command. So a read confirms them when the client becomes idle.
   */
  #releaseResults(): void {
    for (const [clerk, { results, characters }] of this.#kept) {
      if (results === 0 || clerk.pendingCount > 0) continue;
      this.#kept.set(clerk, { results: 0, characters: 0 });
      if (results <= MAX_KEPT_RESULTS && characters <= MAX_KEPT_CHARACTERS) continue;
      const requestId = this.#createRequestId();
      const request: PendingRequest = {
        isRead: true,
        keeps: 'nothing',
        clerk,
        sentTo: undefined,
        characters: 0,
        resolvers: [],
      };
      // The read briefly counts as a caller, or a client that closes after its batch would never send it.
      const timer = setTimeout(() => this.#answer(request, closedUnchanged), MAX_RELEASE_WAIT_MS);
      request.resolvers.push(() => clearTimeout(timer));
      this.#callerCount += 1;
      this.#pending.set(requestId, request);
      clerk.submit(requestId, { type: 'get', key: ' ', mode: 'log' });
    }
  }

  #createRequestId(): string {
    this.#requestCount += 1;
    return `${this.#requestIdPrefix}${this.#requestCount}`;
  }

  #classify(operation: Operation): RequestKind {
    const mode = operation.type === 'get' ? (operation.mode ?? this.#readMode) : 'log';
    if (mode === 'log') return classifyOperation(operation, this.#valueLength);
    return mode === 'stale' ? mode : 'read';
  }
}

/** A request with that many characters is refused if this many wait already. */
function maxCharactersBefore(characters: number): number {
  return MAX_WAITING_CHARACTERS * (characters > MAX_SHORT_CHARACTERS ? 1 : SHORT_REQUEST_FACTOR);
}

interface LocalClientOptions {
  /** The most requests of each kind that wait for their first attempt. Default: `limits.waiting`. */
  readonly maxQueued?: number;
  /** Can delay an attempt. Default: no delay. */
  readonly schedule?: (attempt: () => void) => void;
}

/** The client of a process that runs a node. It sends all requests to that node, which forwards commands to the leader. */
export function localClient(
  node: Pick<ServedNode, 'id' | 'request' | 'core' | 'store' | 'removal' | 'subscribe' | 'isQuotaFixed'>,
  { run, limits }: Pick<ClusterConfig, 'run' | 'limits'>,
  { maxQueued = limits.waiting, schedule = (attempt) => attempt() }: LocalClientOptions = {},
): AsyncClient {
  // The listener stays if the reply is lost, so it must not share a closure with the message and its value.
  const createReplyListener =
    (to: NodeId, requestId: string): Parameters<ServedNode['request']>[1] =>
    (outcome, answeredBy) => {
      client.handleReply(to, { type: 'client-reply', requestId, outcome, ...(answeredBy && { answeredBy }) });
    };
  const client = new AsyncClient({
    // Unique, because a restarted process must not reuse sequence numbers.
    client: `${OWN_CLIENT_PREFIX}${node.id}-${crypto.randomUUID().slice(0, 13)}`,
    nodes: [node.id],
    attemptTimeoutUs: run.client.attemptTimeoutMs * 1_000,
    deadlineUs: run.client.deadlineMs * 1_000,
    retryDelayUs: run.client.retryDelayMs * 1_000,
    forwarding: true,
    isQuotaFixed: node.isQuotaFixed,
    readMode: run.reads ?? 'follower',
    maxInFlight: limits.waiting,
    maxQueued,
    valueLength: (key) => node.store.get(key)?.length ?? 0,
    send: (to, message) => {
      const onReply = createReplyListener(to, message.requestId);
      schedule(() => node.request(asAnswerableBy(message, node.core.leader === node.id), onReply));
    },
  });
  node.subscribe(() => {
    const removal = node.core.leader === undefined ? node.removal : undefined;
    // No leader will contact this node again, so its requests would wait until their deadline. The replies of this turn go first.
    if (removal !== undefined) queueMicrotask(() => client.abandon(removal));
  });
  return client;
}

/** Only a leader answers `read-index` and `lease`. A follower can answer `follower`: it asks the leader for a read index. */
export function asAnswerableBy(message: ClientRequest | ClientRead, isLeader: boolean): ClientRequest | ClientRead {
  if (isLeader || message.type !== 'client-read') return message;
  const isForLeader = message.mode === 'read-index' || message.mode === 'lease';
  return isForLeader ? { ...message, mode: 'follower' } : message;
}
