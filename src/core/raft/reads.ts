import type { RaftCore } from './core.ts';
import { extendLease, holdsLease, isWaitingForLease, promiseLease } from './lease.ts';
import type {
  AppendEntries,
  AppendEntriesReply,
  InstallSnapshot,
  InstallSnapshotReply,
  ReadIndex,
  ReadIndexReply,
} from './message.ts';
import { describeCount, quorumIndex } from './quorum.ts';
import type { Peer, Reader, WaitingRead } from './state.ts';
import { advanceTerm, refuseRead, refuseWaitingReads } from './step-down.ts';
import type { NodeId, ReadMode, ReadRefusal } from './types.ts';

// Reads outside the log (thesis 6.4). The leader notes its commit index as the read index and sends a heartbeat round. Once
// a majority has acknowledged the round, the leader has proved that it still led when the read arrived.

/** The maximum number of reads that wait on a node. It refuses further ones of its own clients. */
export const MAX_PENDING_READS = 1_000;

/** The maximum number of unacknowledged rounds. At the limit the leader repeats the last one. */
export const MAX_OPEN_ROUNDS = 128;

/** After this many heartbeats without an answer, a follower repeats its request for a read index. */
const RETRY_HEARTBEATS = 2;

/** Accepts a read. It ends with a `read-ready` or a `read-refused` effect. */
export function handleRead(core: RaftCore, readId: number, mode: ReadMode): void {
  if (mode === 'follower' ? !knowsLeader(core) : !core.leads(true)) {
    refuseNewRead(core, readId, undefined, mode === 'follower' ? 'no-leader' : 'not-leader');
  } else if (mode === 'lease' && holdsLease(core) && !isWaitingForLease(core) && knowsCommitIndex(core)) {
    const { commitIndex: index, reads } = core;
    core.addEffect({ type: 'read-ready', readId, index, via: 'lease' });
    if (core.observe) {
      core.emit({ type: 'reads-ready', reads: 1, index, via: 'lease', waiting: reads.waiting.length, rule: 'lease' });
    }
  } else {
    queueRead(core, readId, undefined);
  }
}

function knowsLeader({ leader, role, tracer }: RaftCore): boolean {
  tracer?.note('knows-leader', { leader, isLeader: role === 'leader', result: leader !== undefined });
  return leader !== undefined;
}

/** A follower asks for the read index of its reads. */
export function handleReadIndex(core: RaftCore, from: NodeId, message: ReadIndex): void {
  const comparison = core.compareTerm(message.term);
  if (comparison === 'higher') advanceTerm(core, message.term, from);
  const reader: Reader = { id: from, forDisk: core.forDisk };
  if (comparison === 'stale' || !core.leads()) {
    refuseRead(core, message.token, reader, 'not-leader');
    return;
  }
  const { waiting } = core.reads;
  const earlier = waiting.findIndex((read) => read.from?.id === from);
  if (waiting[earlier]?.readId === message.token) {
    core.tracer?.note('admission', { result: 'repeat' });
    core.ignore(from, message.type, 'late-reply');
    return;
  }
  // A follower waits for one answer at a time, so one request is kept. If that is a late copy, the follower asks again.
  if (earlier >= 0) waiting.splice(earlier, 1);
  queueRead(core, message.token, reader);
}

function refuseNewRead(core: RaftCore, readId: number, from: Reader | undefined, reason: ReadRefusal): void {
  refuseRead(core, readId, from, reason);
  if (!core.observe) return;
  const rule = reason === 'too-many-pending' ? 'read-bound' : 'read-leader';
  core.emit({ type: 'reads-refused', reads: 1, reason, waiting: core.reads.waiting.length, rule });
}

function queueRead(core: RaftCore, readId: number, from: Reader | undefined): void {
  const { waiting } = core.reads;
  // A follower has at most one request here, for all of its reads. The leader's own reads must not keep it out.
  if (from === undefined && waiting.length >= MAX_PENDING_READS) {
    core.tracer?.note('admission', { result: 'busy' });
    refuseNewRead(core, readId, from, 'too-many-pending');
    return;
  }
  waiting.push({ readId, from, round: 0, index: core.commitIndex });
  if (!core.observe) return;
  const rule = core.role !== 'leader' ? 'read-forwarded' : knowsCommitIndex(core) ? 'read-index' : 'read-own-term';
  core.emit({ type: 'read-queued', from: from?.id, waiting: waiting.length, rule });
}

/** Returns false until the leader has committed an entry of its own term. */
function knowsCommitIndex({ log, commitIndex, term, rules, tracer }: RaftCore): boolean {
  const commitTerm = log.termAt(commitIndex) ?? 0;
  const result = rules.canServeReads(commitTerm, term);
  tracer?.note('knows-commit', { committed: { index: commitIndex, term: commitTerm }, term, result });
  return result;
}

/**
 * At the end of a leader's turn, before it sends: starts a new round for all reads that no round covers yet. If a round is
 * in progress, they wait for the next heartbeat. With leases every heartbeat is a round. Returns true if one started.
 */
export function startRoundIfNeeded(core: RaftCore): boolean {
  const { reads, config } = core;
  if (config.lease === undefined && reads.waiting.length === 0) return false;
  const hasNewReads = reads.waiting.some(({ round }) => round === 0) && knowsCommitIndex(core);
  const isIdle = reads.round === reads.confirmedRound;
  const isDue = hasNewReads ? isIdle || core.heartbeatDue : config.lease !== undefined && core.heartbeatDue;
  // Every peer must get the number of this round.
  if (isDue) core.heartbeatDue = true;
  const starts = isDue && reads.open.length < MAX_OPEN_ROUNDS;
  if (hasNewReads) core.tracer?.note('next-round', { open: isIdle ? undefined : reads.round, result: starts });
  if (!starts) return false;
  reads.round += 1;
  reads.open.push({ round: reads.round, sentUs: core.nowUs, leaseUs: config.lease?.durationUs ?? 0 });
  if (hasNewReads) assignRound(core);
  return true;
}

/** New reads get the current round, and the commit index as their read index. */
function assignRound(core: RaftCore): void {
  const { commitIndex: index, reads } = core;
  const { round, waiting } = reads;
  const covered = waiting.filter((read) => read.round === 0);
  for (const read of covered) {
    read.round = round;
    read.index = index;
  }
  if (!core.observe) return;
  const counts = { reads: covered.length, waiting: waiting.length };
  core.emit({ type: 'read-round-started', round, index, ...counts, rule: 'read-index' });
}

/** Adds the current round and the length of the lease to a leader's new message. Leaves the message as it is if no one needs the reply. */
export function addRound<Sent extends AppendEntries | InstallSnapshot>(
  { reads, config }: RaftCore,
  message: Sent,
): Sent {
  const { round, confirmedRound } = reads;
  if (config.lease !== undefined) return Object.assign(message, { round, leaseUs: config.lease.durationUs });
  return round > confirmedRound ? Object.assign(message, { round }) : message;
}

/** Repeats the round of the request in a new reply. */
export function echoRound<Reply extends AppendEntriesReply | InstallSnapshotReply>(
  { round }: AppendEntries | InstallSnapshot,
  reply: Reply,
): Reply {
  return round === undefined ? reply : Object.assign(reply, { round });
}

/** A peer acknowledged a round, so it had not followed another leader when the round began. `round` is 0 if the reply has none. */
export function recordRoundAck(core: RaftCore, peer: Peer, messageType: string, round: number): void {
  if (round > core.reads.round) {
    core.ignoreImpossible(peer.id, messageType);
    return;
  }
  if (core.tracer !== undefined) noteRoundReply(core, peer, round);
  if (round <= peer.round) return;
  peer.round = round;
  confirmRounds(core);
}

/** A reply that repeats no new round matters only to the reads that wait for one. */
function noteRoundReply({ reads, tracer }: RaftCore, { id, round: known }: Peer, round: number): void {
  const needed = reads.waiting[0]?.round ?? 0;
  if (round > known || needed > 0) {
    tracer?.note('round-reply', { peer: id, round, known, needed, result: round > known });
  }
}

/** Confirms the rounds that a quorum has acknowledged, and with them the lease and the reads. */
export function confirmRounds(core: RaftCore): void {
  const { reads } = core;
  const confirmed = quorumIndex(core, reads.round, roundOf);
  if (core.tracer !== undefined) noteRoundMajority(core, confirmed);
  if (confirmed <= reads.confirmedRound) return;
  reads.confirmedRound = confirmed;
  const pending = reads.open.findIndex(({ round }) => round > confirmed);
  const last = reads.open.splice(0, pending === -1 ? reads.open.length : pending).at(-1);
  if (last !== undefined) extendLease(core, last.round, last.sentUs, last.leaseUs);
  answerConfirmedReads(core);
}

function noteRoundMajority(core: RaftCore, confirmed: number): void {
  const { round: last, confirmedRound } = core.reads;
  if (last === confirmedRound) return;
  const round = Math.max(confirmed, confirmedRound + 1);
  const count = describeCount(core, last, roundOf, round);
  core.tracer?.note('round-majority', { round, result: round === confirmed, ...count });
}

const roundOf = ({ round }: Peer): number => round;

/** Reads that wait for the same round share one check. */
function noteReadRounds({ reads: { waiting, confirmedRound }, rules, tracer }: RaftCore): void {
  for (const round of new Set(waiting.map((read) => read.round))) {
    tracer?.note('read-round', { round, confirmedRound, result: rules.isReadConfirmed(confirmedRound, round) });
  }
}

function answerConfirmedReads(core: RaftCore): void {
  const { reads, rules, term } = core;
  if (reads.waiting.length === 0) return;
  if (core.tracer !== undefined) noteReadRounds(core);
  const ready = takeReads(core, ({ round }) => rules.isReadConfirmed(reads.confirmedRound, round));
  if (ready.length === 0) return;
  for (const { readId, from, index } of ready) {
    if (from === undefined) core.addEffect({ type: 'read-ready', readId, index, via: 'read-index' });
    else core.send(from.id, { type: 'read-index-reply', term, token: readId, index, forDisk: from.forDisk });
  }
  if (!core.observe) return;
  const index = Math.max(...ready.map((read) => read.index));
  const counts = { reads: ready.length, waiting: reads.waiting.length };
  core.emit({ type: 'reads-ready', ...counts, index, via: 'read-index', rule: 'read-confirmed' });
}

/** Removes the reads that match from the queue and returns them. */
function takeReads({ reads }: RaftCore, matches: (read: WaitingRead) => boolean): readonly WaitingRead[] {
  const all = reads.waiting.splice(0);
  reads.waiting.push(...all.filter((read) => !matches(read)));
  return all.filter(matches);
}

/** At the end of a follower's turn: requests one read index for all reads since the last request (thesis 6.4). */
export function requestReadIndex(core: RaftCore): void {
  const { reads, leader, nowUs } = core;
  if (reads.asked !== undefined || leader === undefined || reads.waiting.length === 0) return;
  const token = reads.nextToken++;
  for (const read of reads.waiting) read.round = token;
  reads.asked = { token, askedUs: nowUs };
  core.sendAfterVote(leader, { type: 'read-index', term: core.term, token });
}

/** The leader sent the read index for this node's reads, or refused. */
export function handleReadIndexReply(core: RaftCore, from: NodeId, message: ReadIndexReply): void {
  const comparison = core.compareTerm(message.term);
  if (comparison === 'higher') {
    advanceTerm(core, message.term, from);
    return;
  }
  const { reads } = core;
  const { index, token } = message;
  const isAwaited = core.role === 'follower' && reads.asked?.token === token;
  if (comparison !== 'stale') core.tracer?.note('awaited-read-index', { index, result: isAwaited });
  if (comparison === 'stale' || !isAwaited) {
    core.ignore(from, message.type, comparison === 'stale' ? 'stale-term' : 'late-reply');
    return;
  }
  if (index === undefined) {
    refuseWaitingReads(core, 'leadership-lost');
    return;
  }
  reads.asked = undefined;
  const ready = takeReads(core, ({ round }) => round === token);
  for (const { readId } of ready) core.addEffect({ type: 'read-ready', readId, index, via: 'follower' });
  if (!core.observe) return;
  const counts = { reads: ready.length, waiting: reads.waiting.length };
  core.emit({ type: 'reads-ready', ...counts, index, via: 'follower', rule: 'read-forwarded' });
}

/** Handles contact from the leader: promises the lease, and repeats a request for a read index that was probably lost. */
export function onLeaderContact(core: RaftCore, leader: NodeId, leaseUs: number | undefined): void {
  const { reads, nowUs, config, term } = core;
  if (leaseUs !== undefined) promiseLease(core, leader, leaseUs);
  if (reads.asked === undefined || nowUs - reads.asked.askedUs < RETRY_HEARTBEATS * config.heartbeatUs) return;
  const { token } = reads.asked;
  reads.asked = { token, askedUs: nowUs };
  core.sendAfterVote(leader, { type: 'read-index', term, token });
}
