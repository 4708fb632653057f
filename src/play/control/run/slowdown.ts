import type { Operation } from '../../../core/kv/command.ts';
import { membersOf, type NodeId } from '../../../core/raft/types.ts';
import { chanceOf } from '../../cluster-state/elections.ts';
import { canTalk, runningAmong } from '../../cluster-state/network.ts';
import { findLastAction } from '../../cluster-state/recent-actions.ts';
import { listAttempts } from '../../cluster-state/request-entry.ts';
import type { ViewContext } from '../../cluster-state/view-context.ts';
import { isWaiting } from '../../../core/run/waiting.ts';
import { qualityOf, type World } from '../../../core/run/world.ts';
import { workingLeader } from '../../../core/timeline/view/membership.ts';
import { type NodeView, type RequestView, termAt, type View } from '../../../core/timeline/view/view.ts';

// The speed Auto, as a pure function of one moment. So the past plays as the present did.
//
// A request, an election and a repair consist of phases. Each phase gets the real time that its caption needs. Its speed is its
// expected virtual length divided by that time, so it is as readable between continents as within one rack. A phase that takes
// much longer than expected is stuck, and no longer slows the clock down.

/** The real time of each phase, in milliseconds. A redirect consists of three messages. */
const phaseMs = {
  toLeader: 1_850,
  redirectMessage: 670,
  copy: 2_000,
  answer: 350,
  timeout: 2_050,
  vote: 2_000,
  /** A vote with rivals can be split, and must leave time for another round. */
  contestedVote: 1_300,
  /** For the first election, because a visitor waits for it, and for the one after a split vote. */
  shortVote: 900,
  noOp: 1_500,
  longestRepair: 4_500,
  changedMessage: 1_500,
};

/** The last part of the flight of a message that a person has changed, in virtual microseconds. */
const APPROACH_US = 20_000;

/** A phase is stuck after this many times its expected length. */
const PATIENCE = 1.4;
/** A repair gets one heartbeat and this many round trips. The rest of a long one plays at the usual speed. */
const REPAIR_ROUND_TRIPS = 3;
/** A leader is stable once it has led for this many election timeouts. */
const STABLE_TIMEOUTS = 10;
/** So many of the latest requests are searched for those that overlap the last. */
const RECENT_REQUESTS = 10;
/** More requests at once are not slowed down. */
const MAX_PACED_REQUESTS = 3;

/** Why the clock is slow. `return` is about nodes that come back with a higher term than the leader's. */
export type SlowdownCause =
  | { readonly type: 'request'; readonly operation: Operation }
  | { readonly type: 'election' }
  | { readonly type: 'members' }
  | { readonly type: 'message' }
  | { readonly type: 'repair' | 'return'; readonly nodes: readonly NodeId[] };

export interface Slowdown {
  readonly cause: SlowdownCause;
  /** When the cause began, in virtual microseconds. It is the same for all its phases. */
  readonly sinceUs: number;
  /** Virtual time per real time. */
  readonly speed: number;
}

/** Returns what a person should have time to watch at this moment, if anything. */
export function findSlowdown(context: ViewContext): Slowdown | undefined {
  const { view } = context;
  if (view.world.byHand === true) return undefined;
  const arrival = paceArrival(context);
  if (arrival !== undefined || isCrowded(view)) return arrival;
  const leader = view.leadership.state === 'leader' ? workingLeader(view) : undefined;
  if (leader === undefined) return paceElection(context);
  // The oldest request that makes progress sets the pace.
  const [request] = findPacedRequests(view).flatMap((one) => paceRequest(context, leader, one) ?? []);
  return request ?? paceNoOp(context, leader) ?? paceMembers(context, leader) ?? paceRepair(context, leader);
}

/**
 * Returns the next moment at which a phase can begin, or Infinity. A frame ends there, because on fast links a whole election
 * is shorter than one frame at the usual speed.
 */
export function findNextPhaseUs(context: ViewContext, nextActionUs: number): number {
  const { view, nowUs, config } = context;
  const approachUs = Math.min(...listApproaches(view).filter((atUs) => atUs >= nowUs));
  if (isCrowded(view)) return approachUs + 1;
  const nodes = runningAmong(view, view.world.nodes);
  const moments = nodes.filter(({ role }) => role !== 'leader').map(({ deadlineUs }) => deadlineUs);
  const requests = findPacedRequests(view);
  for (const request of requests) {
    const attempt = listAttempts(context, request).at(-1);
    if (attempt !== undefined) moments.push(attempt.atUs + config.client.attemptTimeoutMs * 1_000);
  }
  if (requests.length > 0 || nodes.some(({ transferTo }) => transferTo !== undefined)) {
    for (const { message, dueUs } of view.messages.values()) {
      if ('requestId' in message || message.type === 'timeout-now') moments.push(dueUs);
    }
  }
  return Math.min(nextActionUs, approachUs, ...moments.filter((atUs) => atUs >= nowUs)) + 1;
}

function listApproaches({ messages }: View): readonly number[] {
  return [...messages.values()].flatMap(({ change, delivery, dueUs }) =>
    change !== undefined && delivery === 'sent' ? dueUs - APPROACH_US : [],
  );
}

/** A held message arrives at once, so the time after its delivery is slowed down instead. */
function paceArrival(context: ViewContext): Slowdown | undefined {
  const { view, nowUs } = context;
  const last = findLastAction(context);
  const sinceUs = [...(last?.action.type === 'deliver' ? [last.atUs] : []), ...listApproaches(view)].find(
    (atUs) => atUs <= nowUs && nowUs <= atUs + APPROACH_US,
  );
  return sinceUs === undefined ? undefined : stretch({ type: 'message' }, sinceUs, APPROACH_US, phaseMs.changedMessage);
}

function isCrowded({ world, traffic }: View): boolean {
  return world.load !== undefined || traffic.pending > MAX_PACED_REQUESTS;
}

function paceRequest(context: ViewContext, leader: NodeView, request: RequestView): Slowdown | undefined {
  const { view, nowUs } = context;
  const { operation, submittedUs, requestId, client, node, forwardedTo } = request;
  const attempts = listAttempts(context, request);
  const [attempt, ...earlier] = attempts.toReversed();
  // A client that asks the same node again gets nowhere, unless that node has been elected since.
  const electedUs = view.leaderChanges.at(-1)?.electedUs ?? 0;
  if (attempt === undefined || earlier.some((one) => one.node === node && one.atUs > electedUs)) return undefined;
  const isAtLeader = (forwardedTo ?? node) === leader.id;
  if (!isAtLeader && earlier.length > 0) return undefined;
  const slow = (lengthUs: number, realMs: number): Slowdown =>
    stretch({ type: 'request', operation }, submittedUs, lengthUs, realMs);
  const sent = view.messages.findLast(({ message }) => 'requestId' in message && message.requestId === requestId);
  if (sent !== undefined && sent.sentUs >= attempt.atUs) {
    if (sent.delivery !== 'sent' || sent.dueUs < nowUs || isWaiting(sent)) return undefined;
    const lengthUs = sent.dueUs - sent.sentUs;
    if (sent.message.type === 'client-reply' && isAtLeader) return slow(lengthUs, phaseMs.answer);
    return slow(lengthUs, node === leader.id && earlier.length === 0 ? phaseMs.toLeader : phaseMs.redirectMessage);
  }
  if (!isAtLeader) return undefined;
  const copyUs = quorumTripUs(view, leader);
  const wayUs = oneWayUs(view.world, client, attempt.node) + oneWayUs(view.world, attempt.node, leader.id);
  return nowUs < attempt.atUs + PATIENCE * (wayUs + copyUs) ? slow(copyUs, phaseMs.copy) : undefined;
}

/** The open requests, oldest first, unless too many were open at the same time. */
function findPacedRequests({ requests, traffic }: View): readonly RequestView[] {
  const last = requests.last();
  if (last === undefined || traffic.pending === 0) return [];
  const overlapping = requests
    .slice(-RECENT_REQUESTS)
    .toArray()
    .filter(({ endedUs = Infinity }) => endedUs > last.submittedUs);
  return overlapping.length > MAX_PACED_REQUESTS ? [] : overlapping.filter(({ outcome }) => outcome === undefined);
}

/**
 * Every timer runs out within one longest timeout after the leader is lost or the person has acted. So that is the time of the
 * first round. In the time of a second round, only a lone candidate is worth watching. Later rounds are failures that repeat.
 */
function paceElection(context: ViewContext): Slowdown | undefined {
  const { view, nowUs } = context;
  const { state, leaderlessUs = 0 } = view.leadership;
  if (state === 'no-quorum' || isUnstable(context, view.leaderChanges.length - 1)) return undefined;
  const sinceUs = Math.max(leaderlessUs, findLastAction(context)?.atUs ?? 0);
  const slow = (lengthUs: number, realMs: number): Slowdown => stretch({ type: 'election' }, sinceUs, lengthUs, realMs);
  const timeoutUs = longestTimeoutUs(view);
  if (nowUs > sinceUs + 3 * timeoutUs) return undefined;
  const nodes = runningAmong(view, view.world.nodes);
  const canWin = ({ id }: NodeView): boolean => ['can-win', 'unknown'].includes(chanceOf(context, id).type);
  const candidates = nodes.filter((node) => node.role.endsWith('candidate') && canWin(node));
  const term = Math.max(...candidates.map((node) => node.term));
  const [first, ...rivals] = candidates
    .filter((node) => node.term === term)
    .sort((one, other) => one.timerSetUs - other.timerSetUs);
  if (first === undefined) {
    if (sinceUs === 0 || state !== 'waiting' || view.world.manualElections === true) return undefined;
    const waitUs =
      Math.min(
        ...nodes
          .filter((node) => node.role !== 'leader' && node.deadlineUs >= nowUs && canWin(node))
          .map(({ deadlineUs }) => deadlineUs),
      ) - sinceUs;
    // A timer that was about to run out anyway is not worth the whole time.
    return waitUs > timeoutUs ? undefined : slow(Math.max(waitUs, timeoutUs / 3), phaseMs.timeout);
  }
  // A candidate stores its own vote first.
  const voteUs = quorumTripUs(view, first) + diskUs(view.world, first.id);
  const isFirstRound = first.timerSetUs <= sinceUs + timeoutUs;
  if (nowUs > first.timerSetUs + PATIENCE * voteUs) return undefined;
  if (!isFirstRound && (rivals.length > 0 || first.timerSetUs > sinceUs + 2 * timeoutUs)) return undefined;
  const isShort = sinceUs === 0 || !isFirstRound || first.role === 'pre-candidate';
  if (isShort) return slow(voteUs, phaseMs.shortVote);
  return slow(voteUs, rivals.length > 0 ? phaseMs.contestedVote : phaseMs.vote);
}

/** An election ends when the new leader has committed its first entry (§8). */
function paceNoOp(context: ViewContext, leader: NodeView): Slowdown | undefined {
  const { view, nowUs } = context;
  const change = view.leaderChanges.at(-1);
  if (change === undefined || change.committedUs !== undefined) return undefined;
  const tripUs = quorumTripUs(view, leader);
  const isStuck = nowUs > change.electedUs + PATIENCE * tripUs;
  if (isStuck || isUnstable(context, view.leaderChanges.length - 2)) return undefined;
  const sinceUs = Math.max(change.leaderlessUs, findLastAction(context)?.atUs ?? 0);
  // A long election has used up the reader's time.
  if (change.electedUs > sinceUs + longestTimeoutUs(view) + tripUs) return undefined;
  return stretch({ type: 'election' }, sinceUs, tripUs, phaseMs.noOp);
}

/** A change of the members is copied like a write. */
function paceMembers(context: ViewContext, leader: NodeView): Slowdown | undefined {
  const [entry, last] = [leader.log.get(-1), findLastAction(context)];
  if (last?.action.type !== 'change-membership' || entry?.type !== 'configuration') return undefined;
  const tripUs = quorumTripUs(context.view, leader);
  const isOver = leader.commitIndex >= entry.index || context.nowUs >= last.atUs + PATIENCE * tripUs;
  return isOver ? undefined : stretch({ type: 'members' }, last.atUs, tripUs, phaseMs.copy);
}

/** Returns true if the leader at that place of the leader changes was lost soon, although the person has done nothing since. */
function isUnstable(context: ViewContext, place: number): boolean {
  const { view, nowUs } = context;
  const change = view.leaderChanges[place];
  if (change === undefined || change.electedUs <= (findLastAction(context)?.atUs ?? 0)) return false;
  return nowUs < change.electedUs + STABLE_TIMEOUTS * longestTimeoutUs(view);
}

/** A repair begins when an action or an election connects the leader with a node that lacks committed entries. */
function paceRepair(context: ViewContext, leader: NodeView): Slowdown | undefined {
  const { view, nowUs } = context;
  const { world } = view;
  const { electedUs = 0, leaderlessUs = 0 } = view.leaderChanges.at(-1) ?? {};
  const actedUs = findLastAction(context)?.atUs ?? 0;
  const startUs = Math.max(actedUs, electedUs);
  // A distant follower that only waits for the no-op or for a new write needs no repair.
  if (startUs < (view.requests.last()?.submittedUs ?? 0)) return undefined;
  const index = leader.commitIndex - (electedUs > actedUs ? 1 : 0);
  const lacksEntry = (node: NodeView): boolean =>
    node.commitIndex < index && termAt(node, index) !== termAt(leader, index);
  const nodes = runningAmong(view, membersOf(leader.configuration)).filter(
    (node) => (node.term > leader.term || lacksEntry(node)) && canTalk(world, leader.id, node.id),
  );
  if (nodes.length === 0 || isUnstable(context, view.leaderChanges.length - 2)) return undefined;
  const heartbeatUs = (world.machines[leader.id]?.timing.heartbeatMs ?? 0) * 1_000;
  const lengthUs =
    heartbeatUs + REPAIR_ROUND_TRIPS * Math.max(...nodes.map(({ id }) => roundTripUs(world, leader.id, id)));
  if (nowUs > startUs + lengthUs) return undefined;
  const type = nodes.some(({ term }) => term > leader.term) ? 'return' : 'repair';
  const cause = { type, nodes: nodes.map(({ id }) => id) } as const;
  return stretch(cause, Math.max(actedUs, leaderlessUs), lengthUs, phaseMs.longestRepair);
}

function stretch(cause: SlowdownCause, sinceUs: number, lengthUs: number, realMs: number): Slowdown {
  return { cause, sinceUs, speed: lengthUs / 1_000 / realMs };
}

/** The expected time until a majority has stored what this node sends, and has answered. */
function quorumTripUs(view: View, { id, configuration: { voters } }: NodeView): number {
  const trips = runningAmong(view, voters)
    .filter((voter) => canTalk(view.world, id, voter.id))
    .map((voter) => roundTripUs(view.world, id, voter.id))
    .sort((one, other) => one - other);
  return trips[Math.floor(voters.length / 2)] ?? trips.at(-1) ?? 0;
}

function roundTripUs(world: World, from: NodeId, to: NodeId): number {
  return oneWayUs(world, from, to) + diskUs(world, to) + oneWayUs(world, to, from);
}

function oneWayUs(world: World, from: NodeId, to: NodeId): number {
  if (from === to) return 0;
  return (qualityOf(world, from, to).latency.meanMs + (world.machines[to]?.handling.meanMs ?? 0)) * 1_000;
}

function diskUs({ machines }: World, id: NodeId): number {
  return (machines[id]?.disk.meanMs ?? 0) * 1_000;
}

function longestTimeoutUs({ world }: View): number {
  return Math.max(...Object.values(world.machines).map(({ timing }) => timing.electionTimeoutMs.max)) * 1_000;
}
