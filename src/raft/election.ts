import type { RaftCore } from './core.ts';
import { extendLeaseWait, remainingLeaseUs, startLeaseWait } from './lease.ts';
import type { PreVote, PreVoteReply, RequestVote, RequestVoteReply, TimeoutNow } from './message.ts';
import { countVotes, quorumIndex } from './quorum.ts';
import { becomeLeader } from './leader.ts';
import type { RuleId } from './rule-catalog.ts';
import type { Peer } from './state.ts';
import { advanceTerm, becomeFollower, hasRecentLeaderContact, refuseWaitingReads } from './step-down.ts';
import type { NodeId } from './types.ts';

/** The election timer expired: the node starts an election (§5.2), or first a pre-vote (thesis 9.6). */
export function handleElectionTimeout(core: RaftCore): void {
  refuseWaitingReads(core, 'leadership-lost');
  if (!canCampaign(core)) core.resetElectionTimer();
  else if (core.config.preVote === true) startPreVote(core);
  else startElection(core, 'election-timeout');
}

/** Returns true for voters, and for a removed voter until its removal is committed (thesis 4.2.2). */
function canCampaign(core: RaftCore): boolean {
  const { configuration, previousConfiguration, configurationIndex, commitIndex } = core;
  if (core.removedAt !== undefined) return false;
  const wasVoter = core.isVoterIn(previousConfiguration);
  return core.rules.canCampaign(core.isVoterIn(configuration), wasVoter, configurationIndex, commitIndex);
}

/** Starts an election in a new term: the node votes for itself and requests the votes of all others (§5.2). */
function startElection(core: RaftCore, rule: 'election-timeout' | 'pre-vote-tally' | 'timeout-now'): void {
  const { config, log, votes } = core;
  core.setTermAndVote(core.term + 1, config.id);
  core.role = 'candidate';
  core.leader = undefined;
  votes.clear();
  votes.set(config.id, true);
  const { term } = core;
  const lastLog = { lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm };
  if (core.observe) core.emit({ type: 'became-candidate', term, ...lastLog, rule });
  refuseWaitingReads(core, 'leadership-lost');
  const isTransfer = rule === 'timeout-now';
  startLeaseWait(core, isTransfer);
  core.resetElectionTimer();
  const request: RequestVote = { type: 'request-vote', term, ...lastLog, ...(isTransfer && { transfer: true }) };
  // The node's vote for itself must be durable first, like any other vote.
  for (const { id } of votingPeers(core)) core.sendAfterVote(id, request);
}

function votingPeers({ peers }: RaftCore): readonly Peer[] {
  return peers.filter(({ isIncoming, isOutgoing }) => isIncoming || isOutgoing);
}

/**
 * The index of the configuration, if it is committed and does not contain a candidate that is no member. Such a candidate was
 * removed, or a later configuration that this node does not know yet contains it. The candidate can tell.
 */
function committedWithout(core: RaftCore, isMember: boolean): { readonly removedAt?: number } {
  const { configurationIndex, commitIndex } = core;
  const isKnown = !isMember && configurationIndex > 0 && configurationIndex <= commitIndex;
  return isKnown ? { removedAt: configurationIndex } : {};
}

/** Returns true if a reply says that this candidate was removed. It then starts no more elections (thesis 4.2.3). */
function learnRemoval(core: RaftCore, from: NodeId, removedAt: number | undefined): boolean {
  if (removedAt === undefined || removedAt < core.configurationIndex) return false;
  if (core.removedAt === undefined && core.observe) {
    core.emit({ type: 'removed', from, index: removedAt, rule: 'removed-node' });
  }
  core.removedAt = removedAt;
  if (core.role !== 'follower') becomeFollower(core, undefined, 'removed-node');
  return true;
}

/** Decides a vote (Figure 2, RequestVote RPC, receiver implementation). `isMember`: the candidate is a known member. */
export function handleRequestVote(core: RaftCore, from: NodeId, message: RequestVote, isMember: boolean): void {
  const { rules, log } = core;
  const removal = committedWithout(core, isMember);
  const comparison = rules.compareTerms(message.term, core.term);
  if (comparison === 'stale') {
    if (rules.repliesToStaleTerm()) replyToVoteRequest(core, from, message, false, 'stale-term', removal);
    return;
  }
  if (core.config.leaderStickiness === true) {
    if (rules.ignoresVoteRequest(hasRecentLeaderContact(core), message.transfer === true)) {
      core.ignore(from, message.type, 'leader-heard');
      if (removal.removedAt !== undefined) {
        core.sendAfterVote(from, { type: 'request-vote-reply', term: core.term, granted: false, ...removal });
      }
      return;
    }
  }
  if (comparison === 'higher') advanceTerm(core, message.term, from);
  const rule = rules.checkVote(core.votedFor, from);
  if (rule === 'vote-taken') {
    replyToVoteRequest(core, from, message, false, rule, removal);
  } else if (!rules.isUpToDate(message.lastLogTerm, message.lastLogIndex, log.lastTerm, log.lastIndex)) {
    replyToVoteRequest(core, from, message, false, 'log-behind', removal);
  } else {
    replyToVoteRequest(core, from, message, true, rule, removal);
  }
}

function replyToVoteRequest(
  core: RaftCore,
  candidate: NodeId,
  request: RequestVote,
  granted: boolean,
  rule: RuleId,
  removal: ReturnType<typeof committedWithout>,
): void {
  if (granted) core.setTermAndVote(core.term, candidate);
  const { term, votedFor } = core;
  if (core.observe) {
    core.emit({ type: 'vote-cast', candidate, term, granted, rule, votedFor, ...comparedLogs(core, request) });
  }
  if (granted) core.resetElectionTimer();
  const leaseRemainingUs = granted ? remainingLeaseUs(core, request.transfer === true) : undefined;
  const reply: RequestVoteReply = { type: 'request-vote-reply', term, granted, ...removal };
  core.sendAfterVote(candidate, leaseRemainingUs === undefined ? reply : { ...reply, leaseRemainingUs });
}

function comparedLogs({ log }: RaftCore, { lastLogIndex, lastLogTerm }: RequestVote | PreVote) {
  return {
    candidateLog: { lastIndex: lastLogIndex, lastTerm: lastLogTerm },
    ownLog: { lastIndex: log.lastIndex, lastTerm: log.lastTerm },
  };
}

export function handleRequestVoteReply(core: RaftCore, from: NodeId, message: RequestVoteReply): void {
  const { rules, votes } = core;
  if (learnRemoval(core, from, message.removedAt)) return;
  const comparison = rules.compareTerms(message.term, core.term);
  if (comparison === 'higher') {
    advanceTerm(core, message.term, from);
    return;
  }
  if (!rules.countsVote(core.role, core.term, message.term, votes.has(from))) {
    core.ignore(from, message.type, comparison === 'stale' ? 'stale-term' : 'not-counted');
    return;
  }
  const missing = votingPeers(core).find(({ id }) => !votes.has(id))?.id;
  const voter = rules.creditVoteTo(from, votes.has(from), missing);
  votes.set(voter, message.granted);
  if (message.leaseRemainingUs !== undefined) extendLeaseWait(core, message.leaseRemainingUs);
  emitVotes(core, voter, message.granted, 'vote-tally');
  becomeLeaderIfElected(core);
}

/** A candidate with a majority of votes becomes the leader (§5.2), once its own vote is durable. */
export function becomeLeaderIfElected(core: RaftCore): void {
  const { durability, rules } = core;
  if (core.role !== 'candidate') return;
  if (rules.sendAfterWrite(durability.voteSequence, durability.durableSequence) !== 0) return;
  if (hasVoteQuorum(core)) becomeLeader(core);
}

/** Returns true if the votes form a quorum. A joint configuration needs a majority of both voter sets (§6). */
function hasVoteQuorum(core: RaftCore): boolean {
  return quorumIndex(core, 1, voteOf(core)) >= 1;
}

/** 1 for a granted vote, otherwise 0. */
function voteOf({ votes }: RaftCore): (peer: Peer) => number {
  return ({ id }) => (votes.get(id) === true ? 1 : 0);
}

function emitVotes(core: RaftCore, from: NodeId, granted: boolean, rule: RuleId): void {
  if (!core.observe) return;
  const { votes, needed } = countVotes(core, 1, voteOf(core), 1, false);
  const outgoing = core.isJoint ? countVotes(core, 1, voteOf(core), 1, true) : undefined;
  core.emit({ type: 'vote-counted', from, granted, votes, needed, ...(outgoing && { outgoing }), rule });
}

/** Asks all voters whether they would vote for this node in the next term. Its own term stays (thesis 9.6). */
function startPreVote(core: RaftCore): void {
  const { config, log, votes, term } = core;
  core.role = 'pre-candidate';
  core.leader = undefined;
  votes.clear();
  votes.set(config.id, true);
  const lastLog = { lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm };
  if (core.observe) core.emit({ type: 'became-pre-candidate', term, forTerm: term + 1, ...lastLog, rule: 'pre-vote' });
  if (startElectionIfPreVoteWon(core)) return;
  core.resetElectionTimer();
  for (const { id } of votingPeers(core)) core.send(id, { type: 'pre-vote', term: term + 1, ...lastLog });
}

/** Replies as to a vote request. The node's term, vote and timer stay unchanged. */
export function handlePreVote(core: RaftCore, from: NodeId, message: PreVote, isMember: boolean): void {
  const { rules, log } = core;
  const reply = (granted: boolean, rule: RuleId): void =>
    replyToPreVote(core, from, message, granted, rule, committedWithout(core, isMember));
  const comparison = rules.compareTerms(message.term, core.term);
  if (comparison === 'stale') {
    if (rules.repliesToStaleTerm()) reply(false, 'stale-term');
  } else if (comparison === 'current' && rules.checkVote(core.votedFor, from) === 'vote-taken') {
    reply(false, 'vote-taken');
  } else if (hasRecentLeaderContact(core)) {
    reply(false, 'leader-heard');
  } else if (!rules.isUpToDate(message.lastLogTerm, message.lastLogIndex, log.lastTerm, log.lastIndex)) {
    reply(false, 'log-behind');
  } else {
    reply(true, 'pre-vote-free');
  }
}

function replyToPreVote(
  core: RaftCore,
  candidate: NodeId,
  request: PreVote,
  granted: boolean,
  rule: RuleId,
  removal: ReturnType<typeof committedWithout>,
): void {
  const { term } = core;
  const { term: forTerm } = request;
  if (core.observe) {
    core.emit({ type: 'pre-vote-cast', candidate, term, forTerm, granted, rule, ...comparedLogs(core, request) });
  }
  core.sendAfterVote(candidate, { type: 'pre-vote-reply', term, forTerm, granted, ...removal });
}

export function handlePreVoteReply(core: RaftCore, from: NodeId, message: PreVoteReply): void {
  const { rules, votes, term } = core;
  if (learnRemoval(core, from, message.removedAt)) return;
  if (rules.compareTerms(message.term, term) === 'higher') {
    advanceTerm(core, message.term, from);
    return;
  }
  if (!rules.countsPreVote(core.role, term, message.forTerm, votes.has(from))) {
    core.ignore(from, message.type, 'late-reply');
    return;
  }
  votes.set(from, message.granted);
  emitVotes(core, from, message.granted, 'pre-vote-tally');
  startElectionIfPreVoteWon(core);
}

function startElectionIfPreVoteWon(core: RaftCore): boolean {
  if (!hasVoteQuorum(core)) return false;
  startElection(core, 'pre-vote-tally');
  return true;
}

/**
 * The leader transfers its leadership to this node, which starts an election at once (thesis 3.10). A pre-vote would fail,
 * because all voters have recent contact with the leader.
 */
export function handleTimeoutNow(core: RaftCore, from: NodeId, message: TimeoutNow): void {
  const comparison = core.rules.compareTerms(message.term, core.term);
  if (comparison === 'stale') {
    core.ignore(from, message.type, 'stale-term');
    return;
  }
  if (comparison === 'current' && (core.role === 'leader' || core.role === 'candidate')) {
    // No other node can lead the term in which this one is a candidate or the leader.
    core.ignore(from, message.type, 'not-understood');
    return;
  }
  if (comparison === 'higher') advanceTerm(core, message.term, from);
  if (canCampaign(core) && core.rules.skipsPreVote()) startElection(core, 'timeout-now');
  else handleElectionTimeout(core);
}
