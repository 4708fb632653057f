import { plainMilliseconds, unreachableClause } from './attempt-reasons.ts';
import type { Setback } from './attempt-result.ts';
import { listed } from '../base/text.ts';
import type { NodeId } from '../raft/types.ts';
import type { ClientReply, ClientRead, ClientRequest, RequestOutcome, ReadVia } from './client-message.ts';
import type { ClientReadMode, Operation, OperationResult } from './command.ts';
import type { PacedRequest } from './pacer.ts';
import type { ProposalLimit } from '../raft/inputs-and-effects.ts';
import { SESSION_RETENTION_US } from './sessions.ts';

/**
 * A sequence number that the caller chose, in a session of its own. If the caller submits the command again with the same
 * name and number, even to another clerk, it is applied once and has the same result.
 */
export interface OwnNumber {
  readonly client: string;
  readonly sequence: number;
  readonly firstUnanswered: number;
}

type Progress =
  | { readonly type: 'queued' }
  /** The clerk waits for the answer of `node`. */
  | {
      readonly type: 'asked';
      readonly node: NodeId;
      readonly untilUs: number;
      /** A copy may arrive after the answer. */
      readonly mayRepeat: boolean;
      /** The request does not arrive, because the node is down or not connected. */
      readonly isUnreachable?: true;
    }
  /** The clerk waits before the next attempt, which `why` explains. */
  | { readonly type: 'resting'; readonly untilUs: number; readonly why: string };

/** Why a node may have accepted a command, as a clause without its subject. */
type AcceptanceSign = 'did not answer' | 'did not confirm it' | 'may receive a copy';

/** The nodes that may have accepted a command. */
type Suspects = ReadonlyMap<NodeId, AcceptanceSign>;

/** A request without an outcome. */
export interface PendingRequest extends PacedRequest {
  readonly requestId: string;
  readonly sequence: number;
  /** Undefined for the request that opens a session. */
  readonly operation: Operation | undefined;
  /** When the clerk gives the request up. */
  endUs: number;
  readonly ownNumber: OwnNumber | undefined;
  /** Set for a read outside the log. It changes nothing, so its outcome is never unknown. */
  readonly read: PlannedRead | undefined;
  /** Created for the first attempt and the same for all others. */
  message: ClientRequest | ClientRead | undefined;
  progress: Progress;
  attempts: number;
  lastNode: NodeId | undefined;
  /** Why the last attempt has no result so far. */
  setback: Setback['cause'];
  /** The nodes that were asked in this rotation, so that hints do not keep a node from its turn. */
  readonly askedNodes: NodeId[];
  /** The nodes that may have accepted the command. They stay here, because later refusals do not disprove it. */
  maybeAcceptedBy: Suspects;
  /** The nodes that answers to this request named as the leader. Only a leader accepts commands. */
  readonly namedLeaders: NodeId[];
  /** Why the last attempt failed that reached a node. If none did: why the first one failed. */
  lastProblem: string | undefined;
  /** The nodes that refused the request since the clerk last waited. A hint to one of them would lead in a circle. */
  readonly refusedBy: NodeId[];
}

/** Most requests are answered at once, so they share it. */
const noAcceptance: Suspects = new Map();

/** Creates a queued request. Without an operation it opens a session. `readMode` applies to reads that specify none. */
export function newRequest(
  requestId: string,
  sequence: number,
  operation: Operation | undefined,
  endUs: number,
  readMode: ClientReadMode,
  ownNumber?: OwnNumber,
): PendingRequest {
  return {
    requestId,
    sequence,
    operation,
    endUs,
    ownNumber,
    read: operation === undefined ? undefined : plannedRead(operation, readMode),
    message: undefined,
    progress: { type: 'queued' },
    attempts: 0,
    lastNode: undefined,
    setback: 'no-answer',
    askedNodes: [],
    maybeAcceptedBy: noAcceptance,
    namedLeaders: [],
    lastProblem: undefined,
    refusedBy: [],
    copy: undefined,
    lateCopies: undefined,
  };
}

/** A read outside the log, with all defaults applied. */
export interface PlannedRead {
  readonly key: string;
  readonly mode: ReadVia;
  readonly notBefore: number | 'seen';
}

/** Undefined for operations that go through the log. */
function plannedRead(operation: Operation, defaultMode: ClientReadMode): PlannedRead | undefined {
  if (operation.type !== 'get') return undefined;
  const { key, mode = defaultMode, notBefore = 0 } = operation;
  return mode === 'log' ? undefined : { key, mode, notBefore };
}

/** Undefined before the first attempt. */
export function lastSetbackOf({ lastNode, setback }: PendingRequest): Setback | undefined {
  return lastNode === undefined ? undefined : { from: lastNode, cause: setback };
}

/** Returns false for a read that any node can answer. */
export function needsLeader({ read }: Pick<PendingRequest, 'read'>): boolean {
  return read?.mode !== 'follower' && read?.mode !== 'stale';
}

export function readMessage(requestId: string, read: PlannedRead, seenIndex: number): ClientRead {
  const notBefore = read.notBefore === 'seen' ? seenIndex : read.notBefore;
  return { type: 'client-read', requestId, key: read.key, mode: read.mode, notBefore };
}

/** The operation without the options that say how it is sent, which do not belong in the log. */
export function loggedOperation(operation: Operation): Operation {
  if (operation.type === 'get') return { type: 'get', key: operation.key };
  if (!('node' in operation || 'once' in operation)) return operation;
  const { node: _node, once: _once, ...logged } = operation;
  return logged;
}

export function notLeaderClause(from: NodeId, hint: NodeId | undefined): string {
  return hint === undefined
    ? `${from} was not the leader and knew no leader`
    : `${from} was not the leader, it named ${hint}`;
}

export function leadershipLostClause(from: NodeId, hint: NodeId | undefined): string {
  return hint === undefined
    ? `${from} accepted it but lost its leadership, and knows no new leader`
    : `${from} accepted it but lost its leadership, it says ${hint} leads`;
}

export function busyClause(from: NodeId, limit: ProposalLimit | undefined): string {
  if (limit === undefined) return `${from} is busy`;
  const { unit, max } = limit;
  return `${from} is busy: it accepts at most ${max} uncommitted ${unit}`;
}

/**
 * Decides for all clients whether a refusal is definite. Otherwise the outcome is unknown, for the reason that `describeDoubt` gives.
 *
 * A refusal speaks for one delivery of one attempt. It holds for the whole request only if no other delivery can be accepted. The clerk
 * makes one attempt at a time, and records a suspect whenever it leaves an attempt that may have arrived and was not refused. So without
 * suspects, all earlier attempts are settled. The current one is settled by the refusal, unless a link can copy it.
 */
function decideRefusal(
  request: PendingRequest,
  refusal: RequestOutcome,
  describeDoubt: (suspects: Suspects) => string,
  suspects: Suspects = suspectsAtRefusal(request),
): RequestOutcome {
  return suspects.size === 0 ? refusal : { type: 'unknown', reason: describeDoubt(suspects) };
}

/** The outcome of a request that took longer than `deadlineUs`. `forwarding`: see {@link ClerkConfig}. */
export function outcomeOfTimeout(request: PendingRequest, deadlineUs: number, forwarding: boolean): RequestOutcome {
  const span = plainMilliseconds(deadlineUs);
  return decideRefusal(
    request,
    { type: 'failed', reason: describeTimeout(request, span) },
    (suspects) =>
      `No answer within ${span}, but ${acceptanceClause(request, suspects, forwarding)}, so it may still be applied.`,
    suspectsAtTimeout(request),
  );
}

const NOT_ACCEPTED = 'No node accepted it';

/** The reason of a failure, for people. A node can queue a read and refuse it later, but saved runs have one text for reads and writes. */
export function wordFailure({ type }: Operation, reason: string): string {
  return type === 'get' ? reason.replace(NOT_ACCEPTED, 'It got no result') : reason;
}

/** Says why a request that no node has accepted took longer than `span`. */
function describeTimeout({ read, progress, lastProblem }: PendingRequest, span: string): string {
  const unreachable = unreachableNode(progress);
  if (read !== undefined && progress.type === 'asked' && unreachable === undefined) {
    return `No answer within ${span}, ${progress.node} was asked last; a read changes nothing.`;
  }
  const problem = lastProblem ?? (unreachable && unreachableClause(unreachable));
  return problem === undefined
    ? `It was never sent, because other requests were ahead of it for ${span}.`
    : `${NOT_ACCEPTED} within ${span}; the last problem: ${problem}.`;
}

/** The outcome of a request that the only node which may get it does not accept. `why` is a clause. */
export function outcomeOfRefusal(request: PendingRequest, why: string): RequestOutcome {
  const reason = `${why}. No other node was asked.`;
  return decideRefusal(request, { type: 'failed', reason }, () => `${why}. It may still be applied.`);
}

/** The outcome of a write that is sent once, after its only attempt. `why` is a clause. */
export function outcomeOfOnlyAttempt(request: PendingRequest, why: string): RequestOutcome {
  const reason = `It was sent once: ${why}.`;
  return decideRefusal(request, { type: 'failed', reason }, () => `${reason} It may still be applied.`);
}

export function adviseOnQuota(isFixed = false, isMostlySessions = false): string {
  const minutes = SESSION_RETENTION_US / 60_000_000;
  const advice = isMostlySessions
    ? `Most of that is sessions of recent clients, which count for ${minutes} minutes after their last command. Wait and use fewer clients`
    : 'Delete keys';
  return isFixed ? advice : `${advice}, or raise quotaBytes and the heap`;
}

/** The outcome of a command for which the cluster has no space. Without a limit, disks are nearly full. */
export function outcomeOfFull(
  request: PendingRequest,
  { quotaBytes, maxKeys, isMostlySessions }: Omit<Extract<ClientReply['outcome'], { readonly type: 'full' }>, 'type'>,
  isQuotaFixed = false,
): RequestOutcome {
  let why = 'Disks of the cluster are nearly full, so it accepts no writes. Free space on them';
  if (maxKeys !== undefined) why = `The store has reached its limit of ${maxKeys} keys. Delete keys`;
  if (quotaBytes !== undefined) {
    why = `The store has reached its quota of ${quotaBytes} bytes. ${adviseOnQuota(isQuotaFixed, isMostlySessions)}`;
  }
  return decideRefusal(
    request,
    { type: 'failed', reason: `${why}.`, isFull: true },
    () => `${why}. An earlier attempt may still be applied.`,
  );
}

/** The outcome of a command that the store refused because its session had expired. */
export function outcomeOfExpired(request: PendingRequest, forwarding: boolean): RequestOutcome {
  return decideRefusal(
    request,
    { type: 'failed', reason: 'The session had expired before the command arrived, so it was not applied.' },
    (suspects) => `Its session has expired, but ${acceptanceClause(request, suspects, forwarding)} before.`,
  );
}

/**
 * The outcome of a command whose entry was applied. A result holds for all attempts while the session keeps it, and a clerk releases no
 * result of a pending command. A caller that numbers its own commands can do so. The store then refuses the retry of a command that it
 * may have executed. Only the message tells that refusal from others, so all of them count as refusals of one attempt.
 */
export function outcomeOfApplied(request: PendingRequest, index: number, result: OperationResult): RequestOutcome {
  const outcome: RequestOutcome = { type: 'committed', index, result };
  if (request.ownNumber === undefined || result.type === 'ok' || result.type === 'mismatch') return outcome;
  return decideRefusal(
    request,
    outcome,
    () => 'The store refused one attempt, but may have applied another. Read the key to find out.',
  );
}

/** The node that the clerk has asked, if the request does not arrive there. Otherwise undefined. */
export function unreachableNode(progress: Progress): NodeId | undefined {
  return progress.type === 'asked' && progress.isUnreachable === true ? progress.node : undefined;
}

export function suspectAcceptance(request: PendingRequest, node: NodeId, sign: AcceptanceSign): void {
  const { read, maybeAcceptedBy } = request;
  if (read === undefined && !maybeAcceptedBy.has(node)) {
    request.maybeAcceptedBy = new Map([...maybeAcceptedBy, [node, sign]]);
  }
}

function suspectsAtRefusal({ read, progress, maybeAcceptedBy }: PendingRequest): Suspects {
  if (read !== undefined || maybeAcceptedBy.size > 0 || progress.type !== 'asked') return maybeAcceptedBy;
  const canBeCopied = progress.mayRepeat && progress.isUnreachable !== true;
  return canBeCopied ? new Map([[progress.node, 'may receive a copy']]) : maybeAcceptedBy;
}

function suspectsAtTimeout({ read, progress, maybeAcceptedBy, namedLeaders }: PendingRequest): Suspects {
  if (read !== undefined || progress.type !== 'asked' || progress.isUnreachable === true) return maybeAcceptedBy;
  const { node } = progress;
  // This attempt was cut short. So its silence says little, unless the node was named as the leader.
  const isSuspect = maybeAcceptedBy.size === 0 || (namedLeaders.includes(node) && !maybeAcceptedBy.has(node));
  return isSuspect ? new Map([...maybeAcceptedBy, [node, 'did not answer']]) : maybeAcceptedBy;
}

/** Only leaders accept commands. So if answers named one of the silent nodes as the leader, the other silent ones are left out. */
function acceptanceClause({ namedLeaders }: PendingRequest, suspects: Suspects, forwarding: boolean): string {
  const all = [...suspects];
  const likely = all.filter(([node, sign]) => sign !== 'did not answer' || namedLeaders.includes(node));
  const shown = likely.length > 0 ? likely : all;
  const groups = [...new Set(shown.map(([, sign]) => sign))].map((sign) => {
    const names = shown.flatMap(([node, other]) => (other === sign ? [node] : []));
    return `${listed(names)} (${sign})`;
  });
  return `${listed(groups)} may have accepted ${forwarding ? 'or forwarded ' : ''}it`;
}
