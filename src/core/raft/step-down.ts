import type { RaftCore } from './core.ts';
import { quorumIndex } from './quorum.ts';
import type { RuleId } from './rule-catalog.ts';
import type { Peer, Reader } from './state.ts';
import type { DiskId, NodeId, ReadRefusal } from './types.ts';

/** Adopts the higher term of a message (§5.1). The node becomes a follower without a vote or a leader in that term. */
export function advanceTerm(core: RaftCore, term: number, from: NodeId): void {
  core.setTermAndVote(term, core.rules.voteAfterStepDown(core.votedFor, core.term, term), core.votedForDisk);
  core.leader = undefined;
  core.leaderContactUs = undefined;
  // Only the leader of the old term would have continued the snapshot transfer.
  core.receiving = undefined;
  if (core.observe) core.emit({ type: 'term-advanced', term, from, rule: 'higher-term' });
  refuseWaitingReads(core, 'leadership-lost');
  if (core.role !== 'follower') becomeFollower(core, undefined, 'higher-term');
}

/** A candidate or a leader becomes a follower in its current term. */
export function becomeFollower(core: RaftCore, leader: NodeId | undefined, rule: RuleId): void {
  const { lease, role, rules, term, votedFor, tracer } = core;
  core.setTermAndVote(term, rules.voteAfterStepDown(votedFor, term, term), core.votedForDisk);
  tracer?.noteDuty('keep-vote', core.votedFor === votedFor);
  core.role = 'follower';
  core.leader = leader;
  core.votes.clear();
  core.transfer = rules.transferAfterStepDown(core.transfer);
  tracer?.noteDuty('end-transfer', core.transfer === undefined);
  lease.heldUntilUs = 0;
  lease.waitUntilUs = 0;
  lease.givenUp = false;
  refuseWaitingReads(core, 'leadership-lost');
  if (core.observe) core.emit({ type: 'became-follower', term, leader, rule });
  // A leader's deadline was its next heartbeat. A candidate keeps its election deadline.
  if (role === 'leader') core.resetElectionTimer();
}

/**
 * Returns true if the node heard from a leader within the minimum election timeout (thesis 4.2.3). For a leader, a majority
 * must have answered it in that time, because otherwise its messages may not arrive.
 */
export function hasRecentLeaderContact(core: RaftCore): boolean {
  const lastContactUs = core.role === 'leader' ? majorityContactUs(core) : core.leaderContactUs;
  return core.rules.hasRecentContact(core.nowUs, lastContactUs, core.config.electionTimeoutMinUs);
}

/** Postpones an election, or the step-down of a leader. It confirms no read and renews no lease, so safety does not depend on it. */
export function handlePartialMessage(core: RaftCore, from: NodeId, disk: DiskId | undefined): void {
  if (core.role === 'leader') {
    const peer = core.findPeer(from);
    if (peer !== undefined && core.rules.isDiskOfMember(peer.disk, disk)) peer.lastContactUs = core.nowUs;
  } else if (core.role === 'follower' && from === core.leader) {
    core.leaderContactUs = core.nowUs;
    core.resetElectionTimer();
  }
}

/** A leader steps down if no majority has answered it for the maximum election timeout (thesis 6.2). */
export function checkQuorum(core: RaftCore): void {
  const { config, nowUs, rules } = core;
  // Most turns come before the earliest moment at which the quorum can be lost.
  if (nowUs < core.quorumCheckUs) return;
  const timeoutUs = config.electionTimeoutMaxUs;
  const lastContactUs = majorityContactUs(core);
  const hasContact = rules.canKeepLeading(nowUs, lastContactUs, timeoutUs);
  core.tracer?.note('quorum-contact', { timeoutUs, result: hasContact });
  if (hasContact) core.quorumCheckUs = lastContactUs + timeoutUs;
  else becomeFollower(core, undefined, 'quorum-lost');
}

/** The latest moment since which a majority has answered. The leader itself counts as answering now. */
function majorityContactUs(core: RaftCore): number {
  return quorumIndex(core, core.nowUs, lastContactOf);
}

const lastContactOf = ({ lastContactUs }: Peer): number => lastContactUs;

/** The leader that could confirm the waiting reads no longer leads, so they are refused. */
export function refuseWaitingReads(core: RaftCore, reason: ReadRefusal): void {
  const { reads } = core;
  reads.asked = undefined;
  reads.open.length = 0;
  if (reads.waiting.length === 0) return;
  const refused = reads.waiting.splice(0);
  for (const { readId, from } of refused) refuseRead(core, readId, from, reason);
  if (core.observe) {
    core.emit({ type: 'reads-refused', reads: refused.length, reason, waiting: 0, rule: 'read-ends' });
  }
}

/** Answers the host, or the follower `from`, that the read is refused. */
export function refuseRead(core: RaftCore, readId: number, from: Reader | undefined, reason: ReadRefusal): void {
  if (from === undefined) return core.addEffect({ type: 'read-refused', readId, reason, leader: core.leader });
  const { id, forDisk } = from;
  core.sendAfterVote(id, { type: 'read-index-reply', term: core.term, token: readId, index: undefined, forDisk });
}
