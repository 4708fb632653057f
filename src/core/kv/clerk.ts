import { noAnswerClause, RESENT_CLAUSE, unreachableClause } from './attempt-reasons.ts';
import { type AttemptResult, classifyReply, type Setback } from './attempt-result.ts';
import { assertUnreachable, type NodeId } from '../raft/types.ts';
import {
  type ClientEvent,
  type ClientRead,
  type ClientReply,
  type ClientRequest,
  type RequestOutcome,
  nameOpening,
} from './client-message.ts';
import {
  busyClause,
  lastSetbackOf,
  leadershipLostClause,
  loggedOperation,
  needsLeader,
  newRequest,
  notLeaderClause,
  outcomeOfApplied,
  outcomeOfExpired,
  outcomeOfFull,
  outcomeOfOnlyAttempt,
  outcomeOfRefusal,
  outcomeOfTimeout,
  type OwnNumber,
  type PendingRequest,
  readMessage,
  suspectAcceptance,
  unreachableNode,
} from './clerk-request.ts';
import { type ClientReadMode, isSentOnce, type Operation } from './command.ts';
import { checkOperation, DEFAULT_MAX_IN_FLIGHT, MAX_CLIENT_BYTES, SESSION_WINDOW } from './limits.ts';
import type { Pacer } from './pacer.ts';
import { fits } from '../base/utf8.ts';
import { TransientMap } from '../base/transient-map.ts';

/** The default of {@link ClerkConfig.maxQueued}. */
export const DEFAULT_MAX_QUEUED = 1_000;
/** After this time without a command a clerk that {@link ClerkConfig.renewsName} takes a new name, microseconds. */
const MAX_UNUSED_NAME_US = 60_000_000;

/** For how many attempt timeouts reads avoid a near node that has not served one. */
const AVOIDED_TIMEOUTS = 5;

/** Durations are in microseconds, above 0. */
export interface ClerkConfig {
  /** The client's name in the log. No other clerk may ever use it, because each counts its commands from 1. */
  readonly client: string;
  /** All nodes in a fixed order, at least one. {@link Clerk.setNodes} can add more. */
  readonly nodes: readonly NodeId[];
  /** How long the clerk waits for the answer of one node before it asks the next. */
  readonly attemptTimeoutUs: number;
  /** How long a request may take, including the time in the queue. */
  readonly deadlineUs: number;
  /** How long the clerk waits after a refusal that names no other node to ask. */
  readonly retryDelayUs: number;
  /** Nodes forward requests to the leader (thesis 6.2). Default: false. */
  readonly forwarding?: boolean;
  /** True in a hosted cluster, whose quota is fixed. */
  readonly isQuotaFixed?: boolean | undefined;
  /** The mode of reads that specify none. Default: `log`. */
  readonly readMode?: ClientReadMode;
  /** The clerk must open a session before its first command (thesis 6.3). Default: false. */
  readonly opensSession?: boolean;
  /**
   * The clerk adds a number to its name when it was idle, because the store forgets clients that write nothing for minutes.
   * Default: false.
   */
  readonly renewsName?: boolean;
  /**
   * After a request has reached its deadline, the next one continues its search for the leader. Otherwise requests that have time for
   * only a few attempts can all ask the same silent nodes. Default: false.
   */
  readonly resumesSearch?: boolean;
  /** The maximum number of requests that wait for an answer. Further ones are queued. */
  readonly maxInFlight?: number;
  /** The maximum number of queued requests. Further ones fail at once. */
  readonly maxQueued?: number;
  /** Clerks that share connections share it. Without one, each attempt is sent at once and has the same timeout. */
  readonly pacer?: Pacer | undefined;
}

/** A task for the host. The host does them in order. */
export type ClerkEffect =
  | { readonly type: 'send'; readonly to: NodeId; readonly message: ClientRequest | ClientRead }
  /** `lastAttempt` is the reason for a further attempt, or for the end of a request. */
  | { readonly type: 'event'; readonly event: ClientEvent; readonly lastAttempt?: AttemptResult };

/**
 * The client's side of linearizability (§8). The clerk finds the leader, retries with the same sequence number, and reports
 * the outcome of each request: committed, failed (no node can have accepted it) or unknown. It is deterministic: the host
 * passes the time with every call and executes the returned effects.
 */
export class Clerk {
  readonly #config: ClerkConfig;
  readonly #selector: NodeSelector;
  readonly #maxInFlight: number;
  readonly #maxQueued: number;
  /** In order of submission. */
  readonly #pending = new TransientMap<string, PendingRequest>();
  /** The sequence numbers of those that are part of the session, unlike reads outside the log and commands with their own number. */
  readonly #unanswered = new TransientMap<PendingRequest, number>();
  readonly #queue: PendingRequest[] = [];
  /** The index of the entry that opened the current session. */
  #session: number | undefined;
  /** The request that opens a session. It is not among the pending ones, because no caller submitted it. */
  #opening: PendingRequest | undefined;
  #openings = 0;
  #inFlight = 0;
  #nextSequence = 1;
  #renewals = 0;
  /** When the last command got its name. */
  #namedUs = Infinity;
  #linksMayDuplicate = false;
  #isManual = false;
  /** The highest log index in any answer. */
  #seenIndex = 0;
  #effects: ClerkEffect[] = [];

  constructor(config: ClerkConfig) {
    if (config.client === '' || !fits(config.client, MAX_CLIENT_BYTES)) {
      throw new RangeError(`A client's name needs 1 to ${MAX_CLIENT_BYTES} bytes.`);
    }
    this.#config = config;
    this.#selector = new NodeSelector(config.nodes, AVOIDED_TIMEOUTS * config.attemptTimeoutUs);
    // The store refuses commands beyond the window of a session.
    this.#maxInFlight = Math.min(config.maxInFlight ?? DEFAULT_MAX_IN_FLIGHT, SESSION_WINDOW);
    this.#maxQueued = config.maxQueued ?? DEFAULT_MAX_QUEUED;
  }

  /** When the host must call {@link handleTimer}, microseconds. Infinity without requests. */
  get nextDeadlineUs(): number {
    const opening = this.#opening?.progress;
    let next = opening === undefined || opening.type === 'queued' ? Infinity : opening.untilUs;
    for (const { endUs, progress } of this.#pending.values()) {
      // All requests may take equally long and the queued ones are the newest, so the first of those is due first.
      next = Math.min(next, endUs, progress.type === 'queued' ? Infinity : progress.untilUs);
      if (progress.type === 'queued') break;
    }
    return next;
  }

  /** The number of requests without an outcome. */
  get pendingCount(): number {
    return this.#pending.size;
  }

  /** Why a pending request has no result so far. Undefined before its first attempt. */
  findSetback(requestId: string): Setback | undefined {
    const request = this.#pending.get(requestId);
    return request && lastSetbackOf(request);
  }

  /** Replaces the list of nodes. The last known leader is still asked, even if it is not among them. */
  setNodes(nodes: readonly NodeId[]): void {
    this.#selector.setNodes(nodes);
  }

  /** Follower and stale reads go to the first of these nodes that serves them. With an empty list they go to all nodes in turn. */
  setNearestNodes(nodes: readonly NodeId[]): void {
    this.#selector.setNearestNodes(nodes);
  }

  /**
   * Tells the clerk whether links may duplicate messages. If so, a refusal no longer proves that the node did not accept the
   * command, because a second copy may arrive when it leads. Commands sent from now on then end as committed or unknown.
   */
  setLinksMayDuplicate(may: boolean): void {
    if (may && !this.#linksMayDuplicate && this.#config.forwarding === true) {
      // Nodes may still forward earlier requests over such a link.
      for (const request of this.#pending.values()) {
        if (request.progress.type === 'asked') request.progress = { ...request.progress, mayRepeat: true };
      }
    }
    this.#linksMayDuplicate = may;
  }

  /**
   * A manual clerk repeats a request only at {@link resend}, and its host calls no {@link handleTimer}. So all timers start anew
   * at a change.
   */
  setManual(nowUs: number, isManual: boolean): void {
    this.#isManual = isManual;
    const { deadlineUs, attemptTimeoutUs, retryDelayUs } = this.#config;
    for (const request of this.#pending.values()) request.endUs = nowUs + deadlineUs;
    for (const request of [...this.#pending.values(), this.#opening]) {
      if (request === undefined || request.progress.type === 'queued') continue;
      const untilUs = nowUs + (request.progress.type === 'asked' ? attemptTimeoutUs : retryDelayUs);
      request.progress = { ...request.progress, untilUs };
    }
  }

  /** The next attempts that need a leader go to that node. */
  assumeLeader(node: NodeId): void {
    this.#selector.setLeader(node);
  }

  /** The request or an answer to it was duplicated, so a refusal no longer proves that no node accepts it. */
  suspectCopy(requestId: string): void {
    const request = this.#pending.get(requestId);
    if (request?.lastNode !== undefined) suspectAcceptance(request, request.lastNode, 'may receive a copy');
  }

  /** Repeats a request now. For one that waits for its session, it repeats the request for that session. */
  resend(nowUs: number, requestId: string): readonly ClerkEffect[] {
    const pending = this.#pending.get(requestId);
    const request = pending?.progress.type === 'queued' ? this.#opening : pending;
    if (request === undefined || isSentOnce(request.operation)) return [];
    const { progress } = request;
    if (progress.type === 'asked' && progress.isUnreachable !== true) {
      suspectAcceptance(request, progress.node, 'did not answer');
    }
    if (progress.type === 'asked') request.setback = 'resent';
    request.refusedBy.length = 0;
    this.#ask(
      nowUs,
      request,
      this.#selector.next(nowUs, request),
      progress.type === 'resting' ? progress.why : RESENT_CLAUSE,
    );
    return this.#takeEffects();
  }

  /**
   * Starts a request. A `requestId` that is still pending is ignored. The request fails at once if the operation exceeds a
   * limit or the queue is full. For `ownNumber` see {@link OwnNumber}. Only a host that does not rely on
   * {@link nextDeadlineUs} may pass `waitedUs`, the part of the deadline that has passed in the host's own queue.
   * That queue has admitted the request, so the clerk's limit does not apply.
   */
  submit(
    nowUs: number,
    requestId: string,
    operation: Operation,
    ownNumber?: OwnNumber,
    waitedUs?: number,
  ): readonly ClerkEffect[] {
    if (this.#pending.has(requestId)) return [];
    this.#emit({ type: 'request-submitted', requestId, operation });
    const problem = checkOperation(operation) ?? (waitedUs === undefined ? this.#checkRoom() : undefined);
    if (problem !== undefined) {
      this.#emit({ type: 'request-ended', requestId, outcome: { type: 'failed', reason: problem } });
      return this.#takeEffects();
    }
    const request = newRequest(
      requestId,
      this.#nextSequence++,
      operation,
      nowUs + this.#config.deadlineUs - (waitedUs ?? 0),
      this.#config.readMode ?? 'log',
      ownNumber,
    );
    this.#pending.set(requestId, request);
    if (request.read === undefined && ownNumber === undefined) this.#unanswered.set(request, request.sequence);
    this.#queue.push(request);
    this.#startQueued(nowUs);
    return this.#takeEffects();
  }

  /**
   * Tells the clerk that the request which it has just sent does not arrive, because the node is down or not connected. So
   * that node cannot accept it.
   */
  handleUnreachable(requestId: string): void {
    const request = this.#pending.get(requestId) ?? this.#openingNamed(requestId);
    if (request?.progress.type !== 'asked') return;
    const { node, untilUs, mayRepeat } = request.progress;
    request.progress = { type: 'asked', node, untilUs, mayRepeat, isUnreachable: true };
    this.#config.pacer?.reset(node);
  }

  /** Tells the clerk that no answer of the node will come, because there is no connection. Its requests need not wait for their timeout. */
  handleDisconnected(nowUs: number, node: NodeId): readonly ClerkEffect[] {
    this.#selector.onRefusal(node);
    const asked = [...this.#pending.values()].filter(
      ({ progress }) => progress.type === 'asked' && progress.node === node,
    );
    for (const request of asked) {
      if (unreachableNode(request.progress) === undefined) suspectAcceptance(request, node, 'did not answer');
      this.#wait(nowUs, request, unreachableClause(node));
    }
    return this.#takeEffects();
  }

  /** Handles a node's answer. Answers to earlier attempts change nothing, unless they say that the request was applied. */
  handleReply(nowUs: number, from: NodeId, reply: ClientReply): readonly ClerkEffect[] {
    this.#selector.onAnswer(from);
    const request = this.#pending.get(reply.requestId) ?? this.#openingNamed(reply.requestId);
    if (request === undefined || request.progress.type === 'queued') return [];
    this.#config.pacer?.onReply(nowUs, from, request, reply);
    const { outcome, answeredBy = from } = reply;
    const asked = request.progress.type === 'asked' && request.progress.node === from ? request.progress : undefined;
    if (asked !== undefined) request.setback = classifyReply(from, reply);
    if (outcome.type === 'applied' || outcome.type === 'read') {
      const { index, result } = outcome;
      const answer = { from, cause: 'result' } as const;
      this.#seenIndex = Math.max(this.#seenIndex, index);
      if (needsLeader(request)) this.#selector.setLeader(answeredBy);
      if (request === this.#opening) this.#onSessionOpened(index);
      // A command with its own number belongs to the caller's session.
      else if (result.type === 'expired' && request.ownNumber === undefined) this.#onSessionExpired(request);
      else if (outcome.type === 'read') {
        this.#end(request, { type: 'committed', index, result, via: outcome.via }, answer);
      } else this.#end(request, outcomeOfApplied(request, index, result), answer);
      this.#startQueued(nowUs);
      return this.#takeEffects();
    }
    // This may answer an earlier attempt at the same node. After that timeout the request already counts as possibly accepted,
    // and this refusal does not change that.
    if (asked === undefined) return [];
    if (asked.mayRepeat) suspectAcceptance(request, from, 'may receive a copy');
    if ('leader' in outcome && outcome.leader !== undefined) request.namedLeaders.push(outcome.leader);
    switch (outcome.type) {
      case 'behind':
        this.#wait(nowUs, request, `${from} has applied its log only up to entry ${outcome.index}`);
        break;
      case 'not-leader':
      case 'leadership-lost': {
        const { type, leader } = outcome;
        if (type === 'leadership-lost') suspectAcceptance(request, answeredBy, 'did not confirm it');
        const clauseOf = type === 'not-leader' ? notLeaderClause : leadershipLostClause;
        this.#retryAtLeader(nowUs, request, [from, answeredBy], leader, clauseOf(answeredBy, leader));
        break;
      }
      case 'busy':
        if (needsLeader(request)) this.#selector.setLeader(answeredBy);
        this.#wait(nowUs, request, busyClause(answeredBy, outcome.limit));
        break;
      case 'full':
        this.#selector.setLeader(answeredBy);
        this.#end(request, outcomeOfFull(request, outcome, this.#config.isQuotaFixed));
        this.#startQueued(nowUs);
        break;
      case 'transferring':
        // This node is the first to know the next leader.
        this.#selector.setLeader(answeredBy);
        this.#wait(nowUs, request, `${answeredBy} is transferring its leadership`);
        break;
      default:
        assertUnreachable(outcome);
    }
    return this.#takeEffects();
  }

  /** Handles all timeouts up to `nowUs`. */
  handleTimer(nowUs: number): readonly ClerkEffect[] {
    for (const request of this.#pending.values()) {
      if (nowUs < request.endUs) this.#advance(nowUs, request);
      else this.#onDeadline(nowUs, request);
    }
    // No request needs the session any more.
    if (this.#queue.length === 0) this.#opening = undefined;
    if (this.#opening !== undefined) this.#advance(nowUs, this.#opening);
    // After the timeouts, so that no expired request is sent.
    this.#startQueued(nowUs);
    return this.#takeEffects();
  }

  #onDeadline(nowUs: number, request: PendingRequest): void {
    const { pacer, deadlineUs, forwarding } = this.#config;
    pacer?.onTimeout(nowUs, request);
    if (this.#config.resumesSearch === true) this.#resumeSearch(nowUs, request);
    this.#end(request, outcomeOfTimeout(request, deadlineUs, forwarding === true));
  }

  /** An attempt that the deadline cut short says little, so its node is asked again, unless it was silent for half a deadline. */
  #resumeSearch(nowUs: number, { lastNode, progress }: PendingRequest): void {
    if (lastNode === undefined) return;
    const { attemptTimeoutUs, deadlineUs } = this.#config;
    this.#selector.restartAt(lastNode);
    const silentUs = progress.type === 'asked' ? nowUs - (progress.untilUs - attemptTimeoutUs) : 0;
    if (silentUs >= deadlineUs / 2) this.#selector.onTimeout(lastNode);
  }

  #advance(nowUs: number, request: PendingRequest): void {
    const { progress } = request;
    if (progress.type === 'asked' && nowUs >= progress.untilUs) {
      const untilUs = this.#config.pacer?.onTimeout(nowUs, request);
      if (untilUs === undefined) this.#onAttemptTimeout(nowUs, request);
      else request.progress = { ...progress, untilUs };
    }
    if (progress.type !== 'resting' || nowUs < progress.untilUs) return;
    request.refusedBy.length = 0;
    this.#ask(nowUs, request, this.#selector.next(nowUs, request), progress.why);
  }

  #openingNamed(requestId: string): PendingRequest | undefined {
    return this.#opening?.requestId === requestId ? this.#opening : undefined;
  }

  #openSession(nowUs: number): void {
    if (this.#opening !== undefined) return;
    this.#openings += 1;
    const { client } = this.#config;
    const requestId = nameOpening(client, this.#openings);
    const opening = newRequest(requestId, this.#nextSequence, undefined, Infinity, 'log');
    opening.message = { type: 'client-request', requestId, command: { type: 'open-session', client } };
    this.#opening = opening;
    this.#ask(nowUs, opening, this.#selector.next(nowUs, opening), 'first attempt');
  }

  #onSessionOpened(index: number): void {
    this.#session = index;
    this.#opening = undefined;
    this.#emit({ type: 'session-opened', session: index });
  }

  /** The store did not apply the command. It can no longer tell whether it applied an earlier attempt. */
  #onSessionExpired(request: PendingRequest): void {
    const { message } = request;
    const session =
      message?.type === 'client-request' && 'session' in message.command ? message.command.session : undefined;
    if (this.#session !== undefined && this.#session === session) {
      this.#emit({ type: 'session-expired', session: this.#session });
      this.#session = undefined;
    }
    // The store has forgotten the name although the clerk used it, for example while the leader refused all writes.
    this.#namedUs = -Infinity;
    this.#end(request, outcomeOfExpired(request, this.#config.forwarding === true));
  }

  #checkRoom(): string | undefined {
    if (this.#queue.length < this.#maxQueued) return undefined;
    // Requests that the pacer holds back take the places of those in flight.
    if (
      this.#hasRoom() &&
      (this.#config.pacer === undefined || this.#pending.size < this.#maxQueued + this.#maxInFlight)
    ) {
      return undefined;
    }
    return `Too many requests at once: ${this.#inFlight} are in flight and ${this.#queue.length} are queued, which is the limit.`;
  }

  /** The session window starts at the oldest command without an outcome, so that command can block later requests. */
  #hasRoom(): boolean {
    const next = this.#queue[0]?.sequence ?? this.#nextSequence;
    return this.#inFlight < this.#maxInFlight && next - this.#firstUnanswered(next) < SESSION_WINDOW;
  }

  #firstUnanswered(next: number): number {
    return Math.min(next, this.#unanswered.values().next().value ?? next);
  }

  #startQueued(nowUs: number): void {
    while (this.#queue.length > 0 && this.#hasRoom()) {
      const [request] = this.#queue;
      if (request === undefined) return;
      if (this.#config.opensSession === true && this.#session === undefined && request.read === undefined) {
        this.#openSession(nowUs);
        return;
      }
      const node = this.#selector.next(nowUs, request);
      if (this.#isHeldBack(nowUs, request, node)) return;
      this.#queue.shift();
      this.#inFlight += 1;
      request.message = this.#messageOf(nowUs, request);
      this.#send(nowUs, request, node, 'first attempt');
    }
  }

  #messageOf(nowUs: number, request: PendingRequest): ClientRequest | ClientRead | undefined {
    const { requestId, sequence, operation, read, ownNumber } = request;
    if (operation === undefined) return undefined;
    if (read !== undefined) return readMessage(requestId, read, this.#seenIndex);
    if (ownNumber !== undefined) {
      const command = { operation: loggedOperation(operation), ...ownNumber };
      return { type: 'client-request', requestId, command };
    }
    const client = this.#nameCommand(nowUs);
    const firstUnanswered = this.#firstUnanswered(sequence);
    const session = this.#session;
    const logged = loggedOperation(operation);
    const command =
      session === undefined
        ? { client, sequence, firstUnanswered, operation: logged }
        : { client, session, sequence, firstUnanswered, operation: logged };
    return { type: 'client-request', requestId, command };
  }

  #nameCommand(nowUs: number): string {
    const { client, renewsName } = this.#config;
    if (renewsName === true && nowUs - this.#namedUs > MAX_UNUSED_NAME_US) this.#renewals += 1;
    this.#namedUs = nowUs;
    return this.#renewals === 0 ? client : `${client}.${this.#renewals}`;
  }

  #isHeldBack(nowUs: number, request: PendingRequest, node: NodeId): boolean {
    const { pacer } = this.#config;
    const usesReserve = request.read !== undefined || request.attempts > 0 || this.#inFlight === 0;
    if (pacer === undefined || pacer.maySend(nowUs, node, request, usesReserve)) return false;
    if (pacer.isStalled(nowUs, node)) {
      this.#selector.onTimeout(node);
      if (!request.askedNodes.includes(node)) request.askedNodes.push(node);
    }
    return true;
  }

  #ask(nowUs: number, request: PendingRequest, node: NodeId, why: string): void {
    if (this.#isHeldBack(nowUs, request, node)) this.#wait(nowUs, request, why);
    else this.#send(nowUs, request, node, why);
  }

  #send(nowUs: number, request: PendingRequest, node: NodeId, why: string): void {
    const { requestId, message } = request;
    if (message === undefined) return;
    const setback = lastSetbackOf(request);
    request.setback = 'no-answer';
    request.attempts += 1;
    request.lastNode = node;
    request.askedNodes.push(node);
    const untilUs =
      nowUs + (this.#config.pacer?.onSend(nowUs, node, request, message) ?? this.#config.attemptTimeoutUs);
    request.progress = { type: 'asked', node, untilUs, mayRepeat: this.#linksMayDuplicate };
    if (this.#selector.isLeader(node)) request.namedLeaders.push(node);
    const attempt = request.attempts;
    if (request === this.#opening) this.#emit({ type: 'session-requested', node, attempt, reason: why });
    else this.#emit({ type: 'request-attempted', requestId, node, attempt, reason: why }, setback);
    this.#effects.push({ type: 'send', to: node, message });
  }

  /** The asked nodes refused the request. Asks the leader that they name, or waits. `why` explains the next attempt. */
  #retryAtLeader(
    nowUs: number,
    request: PendingRequest,
    askedNodes: readonly NodeId[],
    hint: NodeId | undefined,
    why: string,
  ): void {
    for (const node of askedNodes) {
      request.refusedBy.push(node);
      this.#selector.onRefusal(node);
    }
    if (isSentOnce(request.operation)) {
      if (hint !== undefined && this.#selector.isPromising(hint, request)) this.#selector.setLeader(hint);
      this.#wait(nowUs, request, why);
      return;
    }
    if (needsLeader(request) && request.operation?.node !== undefined) {
      this.#end(request, outcomeOfRefusal(request, why));
      this.#startQueued(nowUs);
      return;
    }
    if (!needsLeader(request) || hint === undefined || !this.#selector.isPromising(hint, request)) {
      this.#wait(nowUs, request, why);
      return;
    }
    this.#selector.setLeader(hint);
    request.lastProblem = why;
    if (this.#isManual) this.#wait(nowUs, request, why);
    else this.#ask(nowUs, request, hint, why);
  }

  /** Waits before the next attempt. A write that is sent once has none, so it ends. */
  #wait(nowUs: number, request: PendingRequest, why: string): void {
    if (isSentOnce(request.operation)) {
      this.#end(request, outcomeOfOnlyAttempt(request, why));
      this.#startQueued(nowUs);
      return;
    }
    request.lastProblem = why;
    request.progress = { type: 'resting', untilUs: nowUs + this.#config.retryDelayUs, why };
  }

  #onAttemptTimeout(nowUs: number, request: PendingRequest): void {
    const node = request.lastNode;
    if (node === undefined) return;
    const isUnreachable = unreachableNode(request.progress) !== undefined;
    const why = isUnreachable ? unreachableClause(node) : noAnswerClause(node, this.#config.attemptTimeoutUs);
    if (!isUnreachable) suspectAcceptance(request, node, 'did not answer');
    // The reason that a running node gave explains more.
    if (!isUnreachable || request.lastProblem === undefined) request.lastProblem = why;
    this.#selector.onTimeout(node);
    if (isSentOnce(request.operation)) {
      this.#end(request, outcomeOfOnlyAttempt(request, why));
      return;
    }
    if (isUnreachable && request.operation?.node !== undefined) {
      this.#end(request, outcomeOfRefusal(request, why));
      return;
    }
    this.#ask(nowUs, request, this.#selector.next(nowUs, request), why);
  }

  #end(request: PendingRequest, outcome: RequestOutcome, answer?: AttemptResult): void {
    this.#pending.delete(request.requestId);
    this.#unanswered.delete(request);
    if (request.progress.type === 'queued') this.#queue.splice(this.#queue.indexOf(request), 1);
    else this.#inFlight -= 1;
    this.#emit({ type: 'request-ended', requestId: request.requestId, outcome }, answer ?? lastSetbackOf(request));
  }

  #emit(event: ClientEvent, lastAttempt?: AttemptResult): void {
    this.#effects.push(lastAttempt === undefined ? { type: 'event', event } : { type: 'event', event, lastAttempt });
  }

  #takeEffects(): readonly ClerkEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}

/**
 * Chooses the node for each attempt: the last known leader, or without one the nodes in turn. After a request to a node times
 * out, hints that name it as the leader are ignored until it answers. The rotation still includes it.
 */
class NodeSelector {
  #nodes: readonly NodeId[];
  #leader: NodeId | undefined;
  readonly #silent = new Set<NodeId>();
  /** The number of reads that went to the nodes in turn. */
  #turns = 0;
  #nearest: readonly NodeId[] = [];
  readonly #avoidUs: number;
  readonly #avoidedUntilUs = new Map<NodeId, number>();

  /** Throws a RangeError if there are no nodes. */
  constructor(nodes: readonly NodeId[], avoidUs: number) {
    this.#avoidUs = avoidUs;
    this.#nodes = requireNodes(nodes);
  }

  /** Throws a RangeError if the list is empty. */
  setNodes(nodes: readonly NodeId[]): void {
    this.#nodes = requireNodes(nodes);
  }

  setNearestNodes(nodes: readonly NodeId[]): void {
    this.#nearest = nodes;
  }

  onAnswer(node: NodeId): void {
    this.#silent.delete(node);
  }

  onTimeout(node: NodeId): void {
    this.#silent.add(node);
    this.onRefusal(node);
  }

  /** Without a known leader, new requests start at that node. Hints to nodes that were silent count again. */
  restartAt(node: NodeId): void {
    const place = Math.max(0, this.#nodes.indexOf(node));
    this.#nodes = [...this.#nodes.slice(place), ...this.#nodes.slice(0, place)];
    this.#silent.clear();
  }

  setLeader(node: NodeId): void {
    this.#leader = node;
  }

  isLeader(node: NodeId): boolean {
    return this.#leader === node;
  }

  onRefusal(node: NodeId): void {
    if (this.#leader === node) this.#leader = undefined;
  }

  /** Returns true if the node that a hint names is known, has not refused this request, and answers. */
  isPromising(hint: NodeId, { refusedBy }: PendingRequest): boolean {
    return this.#nodes.includes(hint) && !refusedBy.includes(hint) && !this.#silent.has(hint);
  }

  /** The nearest node that has not failed a read lately. If all have: the one whose failure is the oldest. */
  #nextNearest(nowUs: number, { lastNode }: PendingRequest): NodeId | undefined {
    if (lastNode !== undefined) this.#avoidedUntilUs.set(lastNode, nowUs + this.#avoidUs);
    const readyUs = (node: NodeId): number => Math.max(nowUs, this.#avoidedUntilUs.get(node) ?? 0);
    return this.#nearest.toSorted((one, other) => readyUs(one) - readyUs(other))[0];
  }

  next(nowUs: number, request: PendingRequest): NodeId {
    const { operation, lastNode, askedNodes } = request;
    if (operation?.node !== undefined) return operation.node;
    const nodes = this.#nodes;
    if (!needsLeader(request)) {
      const node = this.#nearest.length > 0 ? this.#nextNearest(nowUs, request) : nodes[this.#turns++ % nodes.length];
      if (node !== undefined) return node;
    }
    if (this.#leader !== undefined) return this.#leader;
    // A new request starts at a node that answers. Later attempts reach every node in turn.
    const next =
      lastNode === undefined ? nodes.find((node) => !this.#silent.has(node)) : nextInTurn(nodes, lastNode, askedNodes);
    const node = next ?? nodes[0];
    if (node === undefined) throw new RangeError('A clerk needs at least one node to ask.');
    return node;
  }
}

function requireNodes(nodes: readonly NodeId[]): readonly NodeId[] {
  if (nodes.length === 0) throw new RangeError('A clerk needs at least one node to ask.');
  return nodes;
}

/** The next node after `last` that has not been asked in this rotation. */
function nextInTurn(nodes: readonly NodeId[], last: NodeId, asked: NodeId[]): NodeId | undefined {
  const place = nodes.indexOf(last) + 1;
  const nodesInTurn = [...nodes.slice(place), ...nodes.slice(0, place)];
  const next = nodesInTurn.find((node) => !asked.includes(node));
  if (next === undefined) asked.length = 0;
  return next ?? nodesInTurn[0];
}
