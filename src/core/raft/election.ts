import type { Comparison } from './check.ts';
import type { RaftCore } from './core.ts';
import { extendLeaseWait, remainingLeaseUs, startLeaseWait } from './lease.ts';
import type { PreVote, PreVoteReply, RequestVote, RequestVoteReply, Sent, TimeoutNow } from './message.ts';
import { isVoteCounted } from './old-requests.ts';
import { countVotes, describeCount, quorumIndex } from './quorum.ts';
import { becomeLeader } from './leader.ts';
import type { RuleId } from './rule-catalog.ts';
import type { Peer } from './state.ts';
import { advanceTerm, becomeFollower, hasRecentLeaderContact, refuseWaitingReads } from './step-down.ts';
import type { NodeId } from './types.ts';

/** The election timer expired: the node starts an election (§5.2), or first a pre-vote (thesis 9.6). */
export function handleElectionTimeout(core: RaftCore): void {
  refuseWaitingReads(core, 'leadership-lost');
  if (!decideToCampaign(core)) core.resetElectionTimer();
  else if (core.config.preVote === true) startPreVote(core);
  else startElection(core, 'election-timeout');
}

/** Returns true for voters, and for a removed voter until its removal is committed (thesis 4.2.2). */
export function canCampaign(core: RaftCore): boolean {
  const { configuration, previousConfiguration, configurationIndex, commitIndex } = core;
  const wasVoter = core.isVoterIn(previousConfiguration);
  return (
    core.removedAt === undefined &&
    core.rules.canCampaign(core.isVoterIn(configuration), wasVoter, configurationIndex, commitIndex)
  );
}

function decideToCampaign(core: RaftCore): boolean {
  const result = canCampaign(core);
  core.tracer?.note('may-campaign', { standing: standingOf(core), result });
  return result;
}

function standingOf(core: RaftCore): Comparison<'may-campaign'>['standing'] {
  if (core.removedAt !== undefined) return 'removed';
  if (core.isVoterIn(core.configuration)) return 'voter';
  return core.configuration.learners.includes(core.config.id) ? 'learner' : 'outsider';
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

/** A node whose own configuration is later knows better. */
export function isNewsOfRemoval({ configurationIndex }: RaftCore, removedAt: number | undefined): removedAt is number {
  return removedAt !== undefined && removedAt >= configurationIndex;
}

/** Returns true if a reply says that this candidate was removed. It then starts no more elections (thesis 4.2.3). */
function learnRemoval(core: RaftCore, from: NodeId, removedAt: number | undefined): boolean {
  if (!isNewsOfRemoval(core, removedAt)) return false;
  core.tracer?.note('removal', { from, index: removedAt, result: false });
  if (core.removedAt === undefined && core.observe) {
    core.emit({ type: 'removed', from, index: removedAt, rule: 'removed-node' });
  }
  core.removedAt = removedAt;
  if (core.role !== 'follower') becomeFollower(core, undefined, 'removed-node');
  return true;
}

/** Decides a vote (Figure 2, RequestVote RPC, receiver implementation). `isMember`: the candidate is a known member. */
export function handleRequestVote(core: RaftCore, from: NodeId, message: RequestVote, isMember: boolean): void {
  const removal = committedWithout(core, isMember);
  const comparison = core.compareTerm(message.term);
  if (comparison === 'stale') {
    if (core.answersStaleTerm()) replyToVoteRequest(core, from, message, false, 'stale-term', removal);
    return;
  }
  if (core.config.leaderStickiness === true) {
    const isTransfer = message.transfer === true;
    const ignores = core.rules.ignoresVoteRequest(hasRecentLeaderContact(core), isTransfer);
    if (!isTransfer) noteLeaderContact(core, ignores, false);
    if (ignores) {
      core.ignore(from, message.type, 'leader-heard');
      if (removal.removedAt !== undefined) {
        const { term, forDisk } = core;
        core.sendAfterVote(from, { type: 'request-vote-reply', term, granted: false, forDisk, ...removal });
      }
      return;
    }
  }
  if (comparison === 'higher') advanceTerm(core, message.term, from);
  const rule = checkVote(core, from);
  if (rule === 'vote-taken') replyToVoteRequest(core, from, message, false, rule, removal);
  else if (!isUpToDate(core, from, message)) replyToVoteRequest(core, from, message, false, 'log-behind', removal);
  else replyToVoteRequest(core, from, message, true, rule, removal);
}

function checkVote(core: RaftCore, candidate: NodeId): Comparison<'vote'>['result'] {
  const { rules, term, votedFor, votedForDisk, tracer } = core;
  const isOtherDisk = votedFor === candidate && !rules.isDiskOfMember(votedForDisk, core.senderDisk);
  const result = rules.checkVote(votedFor, candidate, isOtherDisk);
  tracer?.note('vote', { term, votedFor, candidate, ...(isOtherDisk && { isOtherDisk }), result });
  return result;
}

function isUpToDate({ rules, log, tracer }: RaftCore, candidate: NodeId, request: RequestVote | PreVote): boolean {
  const candidateEnd = { index: request.lastLogIndex, term: request.lastLogTerm };
  const ownEnd = { index: log.lastIndex, term: log.lastTerm };
  const result = rules.isUpToDate(candidateEnd.term, candidateEnd.index, ownEnd.term, ownEnd.index);
  tracer?.note('up-to-date', { candidate, candidateEnd, ownEnd, result });
  return result;
}

function noteLeaderContact({ config, role, tracer }: RaftCore, hasContact: boolean, isPreVote: boolean): void {
  const timeoutUs = config.electionTimeoutMinUs;
  tracer?.note('no-recent-leader', { timeoutUs, isLeader: role === 'leader', isPreVote, result: !hasContact });
}

function replyToVoteRequest(
  core: RaftCore,
  candidate: NodeId,
  request: RequestVote,
  granted: boolean,
  rule: RuleId,
  removal: ReturnType<typeof committedWithout>,
): void {
  if (granted) core.setTermAndVote(core.term, candidate, core.senderDisk);
  const { term, votedFor, forDisk } = core;
  if (core.observe) {
    core.emit({ type: 'vote-cast', candidate, term, granted, rule, votedFor, ...comparedLogs(core, request) });
  }
  if (granted) core.resetElectionTimer();
  const leaseRemainingUs = granted ? remainingLeaseUs(core, request.transfer === true) : undefined;
  const reply: Sent<RequestVoteReply> = { type: 'request-vote-reply', term, granted, forDisk, ...removal };
  core.sendAfterVote(candidate, leaseRemainingUs === undefined ? reply : { ...reply, leaseRemainingUs });
}

function comparedLogs({ log }: RaftCore, { lastLogIndex, lastLogTerm }: RequestVote | PreVote) {
  return {
    candidateLog: { lastIndex: lastLogIndex, lastTerm: lastLogTerm },
    ownLog: { lastIndex: log.lastIndex, lastTerm: log.lastTerm },
  };
}

export function handleRequestVoteReply(core: RaftCore, from: NodeId, message: RequestVoteReply): void {
  const { role, rules, term, votes, tracer } = core;
  if (learnRemoval(core, from, message.removedAt)) return;
  const comparison = core.compareTerm(message.term);
  if (comparison === 'higher') {
    advanceTerm(core, message.term, from);
    return;
  }
  const isCounted = isVoteCounted(votes, from, message);
  const result = rules.countsVote(role, term, message.term, isCounted);
  tracer?.note('counts-vote', {
    voter: from,
    role,
    term,
    replyTerm: message.term,
    isCounted,
    isPreVote: false,
    result,
  });
  if (!result) {
    core.ignore(from, message.type, comparison === 'stale' ? 'stale-term' : 'not-counted');
    return;
  }
  const missing = votingPeers(core).find(({ id }) => !votes.has(id))?.id;
  const voter = rules.creditVoteTo(from, isCounted, missing);
  votes.set(voter, message.granted);
  if (message.leaseRemainingUs !== undefined) extendLeaseWait(core, message.leaseRemainingUs);
  emitVotes(core, voter, message.granted, 'vote-tally');
  becomeLeaderIfElected(core);
}

/** A candidate with a majority of votes becomes the leader (§5.2), once its own vote is durable. */
export function becomeLeaderIfElected(core: RaftCore): void {
  if (core.role !== 'candidate') return;
  if (core.findPendingVoteWrite() !== 0) core.tracer?.note('own-vote-saved', { result: false });
  else if (hasVoteQuorum(core)) becomeLeader(core);
}

/** Returns true if the votes form a quorum. A joint configuration needs a majority of both voter sets (§6). */
function hasVoteQuorum(core: RaftCore): boolean {
  const result = quorumIndex(core, 1, voteOf(core)) >= 1;
  const isPreVote = core.role === 'pre-candidate';
  core.tracer?.note('vote-majority', { isPreVote, result, ...describeCount(core, 1, voteOf(core), 1) });
  return result;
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
  const rule = decidePreVote(core, from, message);
  if (rule === 'stale-term' && !core.answersStaleTerm()) return;
  replyToPreVote(core, from, message, rule === 'pre-vote-free', rule, committedWithout(core, isMember));
}

function decidePreVote(core: RaftCore, from: NodeId, message: PreVote): RuleId {
  const comparison = core.compareTerm(message.term, true);
  if (comparison === 'stale') return 'stale-term';
  if (comparison === 'current' && checkVote(core, from) === 'vote-taken') return 'vote-taken';
  const hasContact = hasRecentLeaderContact(core);
  noteLeaderContact(core, hasContact, true);
  if (hasContact) return 'leader-heard';
  return isUpToDate(core, from, message) ? 'pre-vote-free' : 'log-behind';
}

function replyToPreVote(
  core: RaftCore,
  candidate: NodeId,
  request: PreVote,
  granted: boolean,
  rule: RuleId,
  removal: ReturnType<typeof committedWithout>,
): void {
  const { term, forDisk } = core;
  const { term: forTerm } = request;
  if (core.observe) {
    core.emit({ type: 'pre-vote-cast', candidate, term, forTerm, granted, rule, ...comparedLogs(core, request) });
  }
  core.sendAfterVote(candidate, { type: 'pre-vote-reply', term, forTerm, granted, forDisk, ...removal });
}

export function handlePreVoteReply(core: RaftCore, from: NodeId, message: PreVoteReply): void {
  const { role, rules, votes, term, tracer } = core;
  if (learnRemoval(core, from, message.removedAt)) return;
  // A voter in an older term can grant a pre-vote, so only a newer term matters.
  if (message.term > term && core.compareTerm(message.term) === 'higher') {
    advanceTerm(core, message.term, from);
    return;
  }
  const [replyTerm, isCounted] = [message.forTerm, isVoteCounted(votes, from, message)];
  const result = rules.countsPreVote(role, term, replyTerm, isCounted);
  tracer?.note('counts-vote', { voter: from, role, term: term + 1, replyTerm, isCounted, isPreVote: true, result });
  if (!result) {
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
  const comparison = core.compareTerm(message.term);
  if (comparison === 'stale') {
    core.ignore(from, message.type, 'stale-term');
    return;
  }
  if (comparison === 'current' && core.role === 'leader') {
    // A term has only one leader. A candidate of the term has lost it to the sender, and takes over like a follower.
    core.ignoreImpossible(from, message.type);
    return;
  }
  if (comparison === 'higher') advanceTerm(core, message.term, from);
  core.tracer?.note('take-over', { from, result: true });
  const skipsPreVote = core.rules.skipsPreVote();
  core.tracer?.noteDuty('skip-pre-vote', skipsPreVote || core.config.preVote !== true);
  if (skipsPreVote && decideToCampaign(core)) startElection(core, 'timeout-now');
  else handleElectionTimeout(core);
}
