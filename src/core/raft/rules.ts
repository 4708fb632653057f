import type { ReplicationState, Transfer } from './state.ts';
import type { Configuration, DiskId, NodeId, Role } from './types.ts';

/**
 * The safety decisions of Raft, each a small pure function, with the section of the paper ("In Search of an Understandable
 * Consensus Algorithm", Ongaro and Ousterhout) or of Ongaro's thesis. The protocol code calls them and decides nothing
 * by itself. A run can replace some of them by broken ones, to show what each rule prevents.
 */
export const defaultRules = {
  // Terms and elections

  /** §5.1: compares a message's term with the node's own. The node rejects stale terms and adopts higher ones. */
  compareTerms: (messageTerm: number, currentTerm: number): 'stale' | 'current' | 'higher' => {
    if (messageTerm === currentTerm) return 'current';
    return messageTerm < currentTerm ? 'stale' : 'higher';
  },
  /** §5.1, §5.3: a node replies to a message of an older term, so that its sender learns the current term. */
  repliesToStaleTerm: (): boolean => true,
  /** §5.1, §5.2: the vote that remains when a node steps down. Only a new term clears it. */
  voteAfterStepDown: (votedFor: NodeId | undefined, currentTerm: number, nextTerm: number): NodeId | undefined =>
    nextTerm > currentTerm ? undefined : votedFor,
  /** §5.2: a node votes once per term, first come, first served. It may repeat its vote for the same candidate with the same disk. */
  checkVote: (
    votedFor: NodeId | undefined,
    candidate: NodeId,
    isOtherDisk = false,
  ): 'vote-free' | 'vote-repeat' | 'vote-taken' => {
    if (votedFor === undefined) return 'vote-free';
    return votedFor === candidate && !isOtherDisk ? 'vote-repeat' : 'vote-taken';
  },
  /** §5.4.1: the log with the later last term is more up to date, and with equal last terms the longer log. */
  isUpToDate: (candidateTerm: number, candidateIndex: number, lastTerm: number, lastIndex: number): boolean =>
    candidateTerm === lastTerm ? candidateIndex >= lastIndex : candidateTerm > lastTerm,
  /** §5.2: only a candidate counts votes, only those of its own term, and each voter once. */
  countsVote: (role: Role, currentTerm: number, replyTerm: number, isCounted: boolean): boolean =>
    role === 'candidate' && replyTerm === currentTerm && !isCounted,
  /** Thesis 9.6: only a pre-candidate counts pre-votes, only those for its next term, and each voter once. */
  countsPreVote: (role: Role, currentTerm: number, forTerm: number, isCounted: boolean): boolean =>
    role === 'pre-candidate' && forTerm === currentTerm + 1 && !isCounted,

  /** §5.2: the node whose vote a reply is: its sender. `missing` is a voter that has not replied, if there is one. */
  creditVoteTo: (from: NodeId, _isCounted: boolean, _missing: NodeId | undefined): NodeId => from,
  /** Figure 2, persistent state: the term that is written to disk. It can be later than that of the last entry. */
  termToPersist: (currentTerm: number, _lastTerm: number): number => currentTerm,
  /** Figure 2, persistent state: the vote that is written to disk with the term. */
  voteToPersist: (votedFor: NodeId | undefined): NodeId | undefined => votedFor,
  /** §5.2, §5.3: how many of `members` form a majority. */
  majoritySize: (members: number): number => Math.floor(members / 2) + 1,
  /** Thesis 4.2.3, 9.6: a node that heard from a leader this recently does not help to elect another. */
  hasRecentContact: (nowUs: number, lastContactUs: number | undefined, minTimeoutUs: number): boolean =>
    lastContactUs !== undefined && nowUs - lastContactUs < minTimeoutUs,
  /** Thesis 4.2.3, 3.10: such a node ignores vote requests and their terms, except in a leadership transfer. */
  ignoresVoteRequest: (hasRecentContact: boolean, isTransfer: boolean): boolean => hasRecentContact && !isTransfer,
  /** Thesis 6.2: a leader continues only if a majority, itself included, answered within the timeout. */
  canKeepLeading: (nowUs: number, lastContactUs: number, timeoutUs: number): boolean =>
    nowUs - lastContactUs < timeoutUs,
  /** Thesis 3.10: a leadership transfer ends when the leader steps down. */
  transferAfterStepDown: (_transfer: Transfer | undefined): Transfer | undefined => undefined,
  /** Thesis 3.10: the target of a transfer skips the pre-vote, because all voters have recent contact with the leader. */
  skipsPreVote: (): boolean => true,

  // Log replication

  /** §5.3, Leader Append-Only: a new leader keeps its log up to this index, which is all of it. */
  lastIndexAfterElection: (lastIndex: number, _commitIndex: number): number => lastIndex,
  /** Figure 2, volatile state on leaders: a new leader forgets how far a peer's log matched in its earlier terms. */
  matchIndexAfterElection: (_matchIndex: number): number => 0,

  /** §5.3, §8: only a leader accepts commands, and tracks the logs of others. */
  actsAsLeader: (role: Role): boolean => role === 'leader',

  /** §8: a new leader appends a no-op, through which it learns what is committed. */
  appendsNoOp: (): boolean => true,
  /**
   * §5.3, the consistency check: the follower's entry before the new ones must have the same term. `ownTerm` is the term
   * of the follower's entry there, undefined if its log is too short.
   */
  matchesPrevLog: (
    prevLogTerm: number,
    ownTerm: number | undefined,
  ): 'log-matches' | 'log-too-short' | 'log-conflict' => {
    if (ownTerm === undefined) return 'log-too-short';
    return ownTerm === prevLogTerm ? 'log-matches' : 'log-conflict';
  },
  /** §5.4, §7: entries before the base of a log are committed, so they are the same in every leader's log. */
  isCompacted: (index: number, baseIndex: number): boolean => index < baseIndex,

  /** §5.3: entries with the same index conflict if their terms differ. A follower removes only conflicting entries. */
  conflicts: (ownTerm: number, leaderTerm: number): boolean => ownTerm !== leaderTerm,
  /**
   * §5.3: the next index after a follower rejected an append. If the leader has entries of the conflicting term, it
   * continues after the last one (`lastIndexOfTerm`, else 0). Otherwise it goes back to where the follower's term begins.
   */
  nextIndexAfterRefusal: (conflictIndex: number, lastIndexOfTerm: number): number =>
    lastIndexOfTerm > 0 ? lastIndexOfTerm + 1 : conflictIndex,
  /** Figure 2, "increases monotonically": replies may be late or repeated, so only a higher index changes `matchIndex`. */
  compareMatchIndex: (reported: number, known: number): 'lower' | 'same' | 'higher' => {
    if (reported === known) return 'same';
    return reported < known ? 'lower' : 'higher';
  },

  /** Not in Figure 2: a refusal is late if the leader has gone back since, or knows that the refused entry matches. */
  isFreshRefusal: (prevLogIndex: number, nextIndex: number, matchIndex: number, state: ReplicationState): boolean => {
    if (state === 'snapshot' || prevLogIndex <= matchIndex) return false;
    return state === 'probe' ? prevLogIndex === nextIndex - 1 : prevLogIndex < nextIndex;
  },

  /** Figure 2, "increases monotonically": only a higher index changes `commitIndex`. */
  raisesCommitIndex: (index: number, commitIndex: number): boolean => index > commitIndex,

  /** Thesis 10.2.1: a leader counts its own log only as far as it is durable. */
  ownMatchIndex: (durableIndex: number, _lastIndex: number): number => durableIndex,
  /** §5.4.2, Figure 8: a leader commits only entries of its own term by counting replicas. */
  canCommit: (entryTerm: number, currentTerm: number): boolean => entryTerm === currentTerm,
  /** §5.3: a follower commits what the leader has committed, but not past the last entry that this append confirms. */
  followerCommitIndex: (leaderCommit: number, lastConfirmedIndex: number, _lastIndex: number): number =>
    Math.min(leaderCommit, lastConfirmedIndex),
  /** Figure 2, volatile state: at start only what the snapshot replaces is known to be committed. */
  commitIndexAtStart: (snapshotIndex: number, _lastIndex: number): number => snapshotIndex,
  /** Figure 2, "updated on stable storage before responding": the write that a reply waits for, 0 for none. */
  sendAfterWrite: (requiredSequence: number, durableSequence: number): number =>
    requiredSequence > durableSequence ? requiredSequence : 0,
  /** The same for a reply that acknowledges entries or a snapshot. */
  acknowledgeAfterWrite: (requiredSequence: number, durableSequence: number): number =>
    requiredSequence > durableSequence ? requiredSequence : 0,

  // Membership changes

  /**
   * Figure 2, persistent state: a node that lost its disk has forgotten its votes and entries. It counts as a member only with
   * the disk that the configuration names.
   */
  isDiskOfMember: (memberDisk: DiskId | undefined, disk: DiskId | undefined): boolean => memberDisk === disk,
  /** Thesis 4.2.1: votes and acknowledgements of voters count, those of learners do not. */
  countsInQuorum: (isVoter: boolean): boolean => isVoter,
  /** §6: in a joint configuration, what both majorities have reached. */
  jointQuorumIndex: (incoming: number, outgoing: number): number => Math.min(incoming, outgoing),
  /** Thesis 4.1: a leader starts no membership change while the previous one is uncommitted. */
  isChangePending: (configurationIndex: number, commitIndex: number): boolean => configurationIndex > commitIndex,
  /**
   * Thesis 4.1, with the author's correction: a leader first commits an entry of its own term. Before that, a change of an
   * earlier leader may still be committed by a majority that does not overlap with the new one.
   */
  hasCommittedInTerm: (commitTerm: number | undefined, currentTerm: number): boolean => commitTerm === currentTerm,
  /** Thesis 4.1, §6: adding and removing more than one voter needs a joint configuration. */
  needsJoint: (changedVoters: number): boolean => changedVoters > 1,
  /** Thesis 4.2.1: a learner is promoted once it has the committed entries and answers, so that it delays no commit. */
  isCaughtUp: (matchIndex: number, commitIndex: number, silentUs: number, timeoutUs: number): boolean =>
    matchIndex >= commitIndex && silentUs < timeoutUs,
  /** Thesis 4.2: a change must not leave the cluster without a majority that answers. In a joint configuration both must. */
  hasAnsweringMajority: ({ voters, outgoing }: Configuration, silent: readonly NodeId[]): boolean =>
    [voters, outgoing].every((set) => 2 * set.filter((id) => silent.includes(id)).length < Math.max(1, set.length)),
  /** Thesis 4.2.2: a removed leader steps down once its removal is committed. */
  stepsDownWhenRemoved: (configurationIndex: number, commitIndex: number): boolean => configurationIndex <= commitIndex,
  /**
   * Thesis 4.2.2: voters can start an election. A removed voter still can while its removal is uncommitted, because it may
   * be the only node that holds that entry.
   */
  canCampaign: (isVoter: boolean, wasVoter: boolean, configurationIndex: number, commitIndex: number): boolean =>
    isVoter || (wasVoter && configurationIndex > commitIndex),

  // Snapshots

  /** §7: the log is compacted up to here, never past what the state machine has applied. */
  compactionIndex: (snapshotIndex: number, keepEntries: number, lastApplied: number): number =>
    Math.min(snapshotIndex - keepEntries, lastApplied),
  /** Not in Figure 13: a snapshot that ends at or before the commit index contains nothing new. */
  isStaleSnapshot: (snapshotIndex: number, commitIndex: number): boolean => snapshotIndex <= commitIndex,
  /** Figure 13, steps 2 to 4: a chunk must continue where the last one ended. */
  isNextChunk: (offset: number, heldBytes: number): boolean => offset === heldBytes,
  /** Figure 13, step 6: the log after a snapshot stays if it holds the snapshot's last entry with the same term. */
  keepsLogAfterSnapshot: (snapshotTerm: number, ownTerm: number | undefined): boolean => ownTerm === snapshotTerm,
  /** §7, Figure 13, step 8: a node uses the configuration of the snapshot that it receives, not its `own`. */
  configurationAfterSnapshot: (received: Configuration, _own: Configuration): Configuration => received,
  /** §7: a node starts with the configuration of its snapshot, not with its `initial` members. */
  configurationAtStart: (stored: Configuration, _initial: Configuration): Configuration => stored,

  // Reads and leases

  /** Thesis 6.4: a leader knows what is committed once it has committed an entry of its own term. */
  canServeReads: (commitTerm: number, currentTerm: number): boolean => commitTerm === currentTerm,
  /** Thesis 6.4: a majority must acknowledge a round that began after the read arrived. `readRound` is 0 before that. */
  isReadConfirmed: (confirmedRound: number, readRound: number): boolean => readRound > 0 && readRound <= confirmedRound,
  /** Thesis 6.4: the state machine must have applied the read index. */
  isReadApplied: (readIndex: number, lastApplied: number): boolean => readIndex <= lastApplied,
  /**
   * Thesis 6.4.1: a lease starts when the leader sent the round, not when a majority has acknowledged it. The followers'
   * promises start later, so they outlast it.
   */
  leaseStartUs: (sentUs: number, _acknowledgedUs: number): number => sentUs,
  /** Thesis 6.4.1: how long a leader uses a lease by its own clock, which may be slow. */
  heldLeaseUs: (durationUs: number, driftPpm: number): number => Math.floor(durationUs * (1 - driftPpm / 1_000_000)),
  /** Thesis 6.4.1: how long a follower respects a lease by its own clock, which may be fast. */
  promisedLeaseUs: (durationUs: number, driftPpm: number): number => Math.ceil(durationUs * (1 + driftPpm / 1_000_000)),
  /** Thesis 6.4.1: a restarted node has forgotten its promises, so it assumes the longest possible one. */
  promiseAfterRestart: (hasHistory: boolean, promisedUs: number): number => (hasHistory ? promisedUs : 0),
  /** Thesis 6.4.1: a leader answers reads alone only until its lease expires. */
  isLeaseValid: (nowUs: number, untilUs: number): boolean => nowUs < untilUs,
  /** Thesis 6.4.1, 3.10: a new leader waits for the rest of an earlier lease, unless that leader gave it up in a transfer. */
  leaseToWaitOut: (remainingUs: number, isTransfer: boolean): number => (isTransfer ? 0 : remainingUs),
  /** Thesis 6.4.1: a new leader commits nothing until the earlier lease has expired. */
  isEarlierLeaseOver: (nowUs: number, waitUntilUs: number): boolean => nowUs >= waitUntilUs,
  /** Thesis 6.4.1: a leader that could not renew its lease steps down when it expires. */
  canLeadWithoutRenewal: (nowUs: number, untilUs: number): boolean => nowUs < untilUs,
  /** Thesis 6.4.1, 3.10: a leader gives up its lease before it asks another node to start an election. */
  givesUpLease: (): boolean => true,

  // Client sessions

  /** §8: the state machine answers a repeated command with its first result and does not execute it again. */
  resultOfRepeat: <Result>(earlier: Result | undefined): Result | undefined => earlier,
  /**
   * §8: a former leader keeps clients waiting only for committed entries that it has still to apply, because other indexes can be used
   * again. If it has applied all, a snapshot has replaced the entries of those that still wait.
   */
  lastAwaitedIndex: (lastApplied: number, commitIndex: number): number => (lastApplied < commitIndex ? commitIndex : 0),
  /** Thesis 6.3: a snapshot contains all client sessions. Otherwise a retry after it would execute again. */
  sessionsInSnapshot: <Session>(sessions: readonly Session[]): readonly Session[] => sessions,
};

export type Rules = Readonly<typeof defaultRules>;

/** The rules that each sabotage replaces, in the order of display: first the twelve common bugs, then others. */
const brokenRules = {
  'longer-log-wins': { isUpToDate: (_term, index, _ownTerm, ownIndex) => index >= ownIndex },
  'vote-before-disk': { sendAfterWrite: () => 0 },
  'vote-cleared-on-step-down': { voteAfterStepDown: () => undefined },
  'removes-what-agrees': { conflicts: () => true },
  'commit-past-message': {
    followerCommitIndex: (leaderCommit, _confirmed, lastIndex) => Math.min(leaderCommit, lastIndex),
    // Going back to the start is slow but correct. Going back one term at a time would hide the bug.
    nextIndexAfterRefusal: () => 1,
  },
  'figure-8': { canCommit: () => true },
  'change-before-commit': { hasCommittedInTerm: () => true },
  'two-changes-at-once': { isChangePending: () => false },
  'read-before-commit': { canServeReads: () => true },
  'late-answer-confirms-read': { isReadConfirmed: () => true },
  'stale-term-unanswered': { repliesToStaleTerm: () => false },
  'old-snapshot-wipes-log': { isStaleSnapshot: () => false, keepsLogAfterSnapshot: () => false },
  'stale-membership-after-snapshot': { configurationAfterSnapshot: (_received, own) => own },
  // Only the leader of the old term would have ended the transfer, so now it never ends.
  'transfer-outlives-term': { transferAfterStepDown: (transfer) => transfer && { ...transfer, untilUs: Infinity } },
  'timeout-now-asks-first': { skipsPreVote: () => false },
  'lease-ignores-drift': { heldLeaseUs: (durationUs) => durationUs, promisedLeaseUs: (durationUs) => durationUs },
  'lease-kept-in-transfer': { givesUpLease: () => false },
  'votes-counted-twice': {
    countsVote: (role, currentTerm, replyTerm) => role === 'candidate' && replyTerm === currentTerm,
    creditVoteTo: (from, isCounted, missing) => (isCounted ? (missing ?? from) : from),
  },
  'old-votes-counted': {
    countsVote: (role, _currentTerm, _replyTerm, isCounted) => role === 'candidate' && !isCounted,
  },
  'half-is-majority': { majoritySize: (members) => Math.ceil(members / 2) },
  'votes-for-everyone': { checkVote: (votedFor, candidate) => (votedFor === candidate ? 'vote-repeat' : 'vote-free') },
  'vote-not-on-disk': { voteToPersist: () => undefined },
  'term-not-on-disk': { termToPersist: (_currentTerm, lastTerm) => lastTerm },
  'old-leader-obeyed': {
    compareTerms: (messageTerm, currentTerm) => (messageTerm > currentTerm ? 'higher' : 'current'),
  },
  'no-op-left-out': { appendsNoOp: () => false },
  'previous-term-unchecked': {
    matchesPrevLog: (_prevLogTerm, ownTerm) => (ownTerm === undefined ? 'log-too-short' : 'log-matches'),
  },
  'new-leader-drops-tail': { lastIndexAfterElection: (_lastIndex, commitIndex) => commitIndex },
  'match-index-kept': { matchIndexAfterElection: (matchIndex) => matchIndex },
  'acknowledged-before-disk': { acknowledgeAfterWrite: () => 0 },
  'undurable-entries-counted': { ownMatchIndex: (_durableIndex, lastIndex) => lastIndex },
  'commit-past-log': { followerCommitIndex: (leaderCommit) => leaderCommit },
  'log-committed-at-start': { commitIndexAtStart: (_snapshotIndex, lastIndex) => lastIndex },
  'joint-consensus-skipped': { needsJoint: () => false },
  'one-majority-in-joint': { jointQuorumIndex: (incoming) => incoming },
  'removed-leader-leaves-at-once': { stepsDownWhenRemoved: () => true },
  'learner-counted': { countsInQuorum: () => true },
  'born-membership-at-restart': { configurationAtStart: (_stored, initial) => initial },
  'empty-disk-counted': { isDiskOfMember: () => true },
  'compacts-past-applied': { compactionIndex: (snapshotIndex) => snapshotIndex },
  'lease-counts-from-answer': { leaseStartUs: (_sentUs, acknowledgedUs) => acknowledgedUs },
  'lease-not-waited-out': { isEarlierLeaseOver: () => true },
  'promise-forgotten-at-restart': { promiseAfterRestart: () => 0 },
  'read-before-applied': { isReadApplied: () => true },
  'retry-applied-twice': { resultOfRepeat: () => undefined },
  'sessions-not-in-snapshot': { sessionsInSnapshot: () => [] },
  'writes-outlive-leadership': {
    lastAwaitedIndex: (lastApplied, commitIndex) => (lastApplied < commitIndex ? Infinity : 0),
  },
} satisfies Readonly<Record<string, Partial<Rules>>>;

/** The name of a sabotage: a way to break the protocol on purpose. `sabotage.ts` describes each of them. */
export type SabotageName = keyof typeof brokenRules;

export const sabotageNames: readonly SabotageName[] = Object.keys(brokenRules).filter(
  (name): name is SabotageName => name in brokenRules,
);

/** The default rules with those of the sabotages in their place. If two sabotages break the same rule, the last one wins. */
export function rulesOf(sabotages: readonly SabotageName[] = []): Rules {
  return sabotages.reduce<Rules>((rules, name) => ({ ...rules, ...brokenRules[name] }), defaultRules);
}
