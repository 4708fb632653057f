import type { Comparison } from './check.ts';
import type { RaftCore } from './core.ts';
import type { AppendEntries, AppendEntriesReply, InstallSnapshot, Sent } from './message.ts';
import { echoRound, onLeaderContact } from './reads.ts';
import { advanceTerm, becomeFollower } from './step-down.ts';
import type { Entry, NodeId } from './types.ts';

/** A follower accepts or refuses entries (§5.3; Figure 2, AppendEntries RPC, receiver implementation). */
export function handleAppendEntries(core: RaftCore, from: NodeId, message: AppendEntries): void {
  if (core.compareTerm(message.term) === 'stale') {
    // A node whose term is ahead could never rejoin if the leader did not learn that term.
    if (core.answersStaleTerm()) refuse(core, from, message, 'stale-term');
    return;
  }
  if (!followLeader(core, from, message)) return;
  const match = checkConsistency(core, from, message);
  if (match === 'log-matches' || match === 'compacted') accept(core, from, message);
  else refuse(core, from, message, match);
}

/** Compares the entry before the new ones (§5.3). One that a snapshot has replaced is committed, so it matches. */
function checkConsistency(
  { log, rules, tracer }: RaftCore,
  leader: NodeId,
  { prevLogIndex: index, prevLogTerm: term }: AppendEntries,
): Comparison<'prev-log'>['result'] {
  const ownTerm = log.termAt(index);
  const result = rules.isCompacted(index, log.base.index) ? 'compacted' : rules.matchesPrevLog(term, ownTerm);
  tracer?.note('prev-log', { leader, prev: { index, term }, ownTerm, lastIndex: log.lastIndex, result });
  return result;
}

/** Handles contact from the leader of the current or a higher term. Returns false if the node had to halt. */
export function followLeader(core: RaftCore, from: NodeId, message: AppendEntries | InstallSnapshot): boolean {
  if (core.rules.compareTerms(message.term, core.term) === 'higher') advanceTerm(core, message.term, from);
  const { leader, role, term, tracer } = core;
  if (role === 'leader') {
    tracer?.note('leader-of-term', { leader: from, term, role, other: leader, result: false });
    core.halt(`It leads term ${term}, but ${from} sends entries as the leader of that term (§5.2).`);
    return false;
  }
  if (role !== 'follower') {
    tracer?.note('leader-of-term', { leader: from, term, role, other: undefined, result: true });
    becomeFollower(core, from, 'leader-of-term');
  } else if (leader === undefined) {
    core.leader = from;
    if (core.observe) core.emit({ type: 'leader-known', leader: from, term });
  } else if (leader !== from) {
    tracer?.note('leader-of-term', { leader: from, term, role, other: leader, result: false });
    core.halt(`Term ${term} has two leaders: ${leader} and ${from} (§5.2).`);
    return false;
  }
  core.removedAt = undefined;
  core.leaderContactUs = core.nowUs;
  core.resetElectionTimer();
  onLeaderContact(core, from, message.leaseUs);
  return true;
}

function accept(core: RaftCore, from: NodeId, message: AppendEntries): void {
  const { entries, prevLogIndex } = message;
  const matchIndex = prevLogIndex + entries.length;
  if (core.observe) {
    core.emit({ type: 'append-accepted', from, matchIndex, entries: entries.length, rule: 'log-matches' });
  }
  const known = entries.length === 0 ? 0 : removeConflicts(core, from, message);
  if (core.halted !== undefined) return;
  if (known < entries.length) core.append(known === 0 ? entries : entries.slice(known), from);
  followCommitIndex(core, message.leaderCommit, matchIndex);
  const reply: Sent<AppendEntriesReply> = {
    type: 'append-entries-reply',
    term: core.term,
    success: true,
    matchIndex,
    prevLogIndex,
    conflictIndex: 0,
    conflictTerm: undefined,
    forDisk: core.forDisk,
  };
  core.acknowledge(from, echoRound(message, reply), matchIndex);
}

/**
 * Removes the log from the first entry that conflicts with the leader's. Returns how many of the entries the log already
 * holds. A late message with fewer entries than the log must not remove any that match.
 */
function removeConflicts(core: RaftCore, leader: NodeId, { entries, prevLogIndex }: AppendEntries): number {
  const known = prevLogIndex === core.log.lastIndex ? 0 : countKnown(core, entries);
  const next = entries[known];
  const ownTerm = next && core.log.termAt(next.index);
  core.tracer?.note('entries', {
    leader,
    first: prevLogIndex + 1,
    last: prevLogIndex + entries.length,
    next: next && { index: next.index, term: next.term },
    ownTerm,
    result: next === undefined ? 'known' : ownTerm === undefined ? 'new' : 'conflict',
  });
  if (next !== undefined && ownTerm !== undefined) core.truncateFrom(next.index, leader);
  return known;
}

/** `confirmed` is the last entry that the leader's message confirms. */
function followCommitIndex(core: RaftCore, leaderCommit: number, confirmed: number): void {
  const { commitIndex, log, rules, tracer } = core;
  const { lastIndex } = log;
  const index = rules.followerCommitIndex(leaderCommit, confirmed, lastIndex);
  tracer?.note('leader-commit', {
    leaderCommit,
    commitIndex,
    confirmed,
    lastIndex,
    result: Math.max(index, commitIndex),
  });
  core.commitTo(index, 'commit-from-leader');
}

/** Counts the entries before the first one that the log lacks, or that conflicts with it. */
function countKnown({ rules, log }: RaftCore, entries: readonly Entry[]): number {
  const first = entries.findIndex(({ index, term }) => {
    if (rules.isCompacted(index, log.base.index)) return false;
    const ownTerm = log.termAt(index);
    return ownTerm === undefined || rules.conflicts(ownTerm, term);
  });
  return first === -1 ? entries.length : first;
}

/**
 * Refuses the entries and tells the leader where to continue: after the end of a log that is too short, or at the first
 * entry of the conflicting term, so that the leader skips the whole term (§5.3).
 */
function refuse(
  core: RaftCore,
  from: NodeId,
  message: AppendEntries,
  rule: 'stale-term' | 'log-too-short' | 'log-conflict',
): void {
  const { log } = core;
  const { prevLogIndex, prevLogTerm } = message;
  const conflictTerm = rule === 'log-conflict' ? (log.termAt(prevLogIndex) ?? 0) : undefined;
  const ownEnd = rule === 'log-too-short' ? log.lastIndex + 1 : 0;
  const conflictIndex = conflictTerm === undefined ? ownEnd : log.firstIndexFrom(conflictTerm);
  if (core.observe) {
    const conflict = { prevLogIndex, prevLogTerm, conflictIndex, conflictTerm };
    core.emit({ type: 'append-refused', from, term: message.term, ...conflict, rule });
  }
  const reply: Sent<AppendEntriesReply> = {
    type: 'append-entries-reply',
    term: core.term,
    success: false,
    matchIndex: 0,
    prevLogIndex,
    conflictIndex,
    conflictTerm,
    forDisk: core.forDisk,
  };
  core.sendAfterVote(from, echoRound(message, reply));
}
