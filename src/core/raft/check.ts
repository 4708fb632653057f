import type { SnapshotRefusal, TransferRefusal } from './event.ts';
import type { Input } from './inputs-and-effects.ts';
import type { MembershipChange, MembershipRefusal } from './membership-change.ts';
import type { Rules } from './rules.ts';
import type { ReplicationState } from './state.ts';
import type { Configuration, LogPlace, NodeId, Role } from './types.ts';

/**
 * Listens to the reasons of a node. A node calls it beside the rule that decides, as in `core.tracer?.note('vote', { … })`, so a node
 * without a tracer does not even build the values. A tracer only reads: with and without one, a node has the same effects.
 */
export interface Tracer {
  /** The next checks are for this input. Undefined: they are those at the end of the turn. */
  handle(input: Input | undefined): void;
  note<Kind extends CheckKind>(kind: Kind, values: Comparison<Kind>): void;
  /** Notes a step that Raft demands, if the node leaves it out. */
  noteDuty(duty: Duty, isDone: boolean): void;
  resetElectionTimer(): void;
}

/** Steps that are not a choice in Raft. They are checks only where a broken rule leaves them out. */
export type Duty =
  | 'answer-stale-term'
  | 'keep-vote'
  | 'save-vote'
  | 'save-term'
  | 'save-before-sending'
  | 'save-before-acknowledging'
  | 'keep-log'
  | 'reset-match-index'
  | 'append-no-op'
  | 'skip-pre-vote'
  | 'end-transfer'
  | 'give-up-lease'
  | 'use-snapshot-members'
  | 'abandon-writes';

/** The members that have voted, confirmed a round or stored an entry, as the node counts them. */
export interface Count {
  readonly configuration: Configuration;
  /** Those that count, the node itself included. */
  readonly voters: readonly NodeId[];
  /** Those that do not count. */
  readonly learners: readonly NodeId[];
  /** One for each set of voters. In a joint configuration the old voters come first (§6). */
  readonly tallies: readonly { readonly count: number; readonly voters: number; readonly needed: number }[];
}

type ResultOf<Name extends keyof Rules> = ReturnType<Rules[Name]>;

export interface ElectionChecks {
  term: { messageTerm: number; currentTerm: number; isPreVote: boolean; result: ResultOf<'compareTerms'> };
  /** The node was woken for its timer. The result says whether the timer has expired. */
  timer: { isLeader: boolean; result: boolean };
  'may-campaign': { standing: 'voter' | 'leader' | 'learner' | 'removed' | 'outsider'; result: boolean };
  /** `isOtherDisk`: the vote is for the candidate's name, but for another disk. */
  vote: {
    term: number;
    votedFor: NodeId | undefined;
    candidate: NodeId;
    isOtherDisk?: true;
    result: ResultOf<'checkVote'>;
  };
  'up-to-date': { candidate: NodeId; candidateEnd: LogPlace; ownEnd: LogPlace; result: boolean };
  'no-recent-leader': { timeoutUs: number; isLeader: boolean; isPreVote: boolean; result: boolean };
  /** `term` is the term of its election, and `replyTerm` the term for which the voter has answered. */
  'counts-vote': {
    voter: NodeId;
    role: Role;
    term: number;
    replyTerm: number;
    isCounted: boolean;
    isPreVote: boolean;
    result: boolean;
  };
  'own-vote-saved': { result: false };
  'vote-majority': Count & { isPreVote: boolean; result: boolean };
  /** A message of a leader reaches a candidate of the same term, or a node that knows `other` as its leader. */
  'leader-of-term': { leader: NodeId; term: number; role: Role; other: NodeId | undefined; result: boolean };
  'quorum-contact': { timeoutUs: number; result: boolean };
}

export interface ReplicationChecks {
  leads: { role: Role; term: number; leader: NodeId | undefined; isRequest: boolean; result: boolean };
  'prev-log': {
    leader: NodeId;
    prev: LogPlace;
    ownTerm: number | undefined;
    lastIndex: number;
    result: ResultOf<'matchesPrevLog'> | 'compacted';
  };
  /** `next` is the first entry that the node takes from the message, and `ownTerm` the term of its own entry there. */
  entries: {
    leader: NodeId;
    first: number;
    last: number;
    next: LogPlace | undefined;
    ownTerm: number | undefined;
    result: 'new' | 'known' | 'conflict';
  };
  /** `confirmed` is the last entry that the message confirms. The result is the commit index afterwards. */
  'leader-commit': { leaderCommit: number; commitIndex: number; confirmed: number; lastIndex: number; result: number };
  'match-index': { peer: NodeId; reported: number; known: number; result: ResultOf<'compareMatchIndex'> };
  refusal: {
    peer: NodeId;
    prevLogIndex: number;
    nextIndex: number;
    matchIndex: number;
    state: ReplicationState;
    result: boolean;
  };
  /** The reply has the current `term`, but refuses a request of an earlier one. */
  'old-request': { peer: NodeId; term: number; result: false };
  uncommitted: { index: number; result: false };
  /** `unsaved` is the leader, if it votes and its own copy is not on its disk yet. */
  replicas: Count & { index: number; unsaved: NodeId | undefined; result: boolean };
  'own-term': { entry: LogPlace; term: number; result: boolean };
  /** The result is the commit index with which the node starts. */
  'commit-at-start': { snapshotIndex: number; lastIndex: number; result: number };
}

export interface SnapshotChecks {
  /** The leader has discarded the entry that the peer needs next. Its log starts after `baseIndex`. */
  'has-next-entry': { peer: NodeId; nextIndex: number; baseIndex: number; result: false };
  'new-snapshot': { lastIndex: number; commitIndex: number; result: boolean };
  'next-chunk': { offset: number; heldBytes: number; result: boolean };
  'awaited-chunk': { offset: number; result: boolean };
  'snapshot-log': { last: LogPlace; ownTerm: number | undefined; result: boolean };
  /** `previous` is the last entry of the snapshot that the node has. */
  'own-snapshot': { index: number; previous: number; result: SnapshotRefusal | true };
  /** The result is the entry up to which the node may discard its log. */
  compaction: { snapshotIndex: number; keepEntries: number; lastApplied: number; result: number };
}

export interface ReadChecks {
  'knows-leader': { leader: NodeId | undefined; isLeader: boolean; result: boolean };
  'knows-commit': { committed: LogPlace; term: number; result: boolean };
  /** `open` is a round that is still unconfirmed. The result says whether the new reads get their round now. */
  'next-round': { open: number | undefined; result: boolean };
  /** `round` is the one that the reply repeats, or 0. `needed` is the earliest round of a waiting read, or 0. */
  'round-reply': { peer: NodeId; round: number; known: number; needed: number; result: boolean };
  'round-majority': Count & { round: number; result: boolean };
  /** `round` is that of some waiting reads, or 0 if they have none yet. */
  'read-round': { round: number; confirmedRound: number; result: boolean };
  /** `index` is the read index that the leader sends. Undefined if it refuses. */
  'awaited-read-index': { index: number | undefined; result: boolean };
  'read-applied': { index: number; lastApplied: number; result: boolean };
}

export interface LeaseChecks {
  lease: { state: 'off' | 'given-up' | 'none' | 'granted'; remainingUs: number; result: boolean };
  /** `ageUs` is how long ago the leader sent the round. The result is how long it uses the lease from now on. */
  'lease-length': { ageUs: number; durationUs: number; driftPpm: number; result: number };
  /** The result is how long the node respects the lease. */
  'lease-promise': { durationUs: number; driftPpm: number; isRestart: boolean; result: number };
  'earlier-lease': { remainingUs: number; result: boolean };
  'lease-renewed': { result: false };
}

export interface MembershipChecks {
  /** The leader continues a change by itself: it leaves a joint configuration, or promotes a learner. */
  'next-change': { change: MembershipChange; result: true };
  'valid-change': { change: MembershipChange; result: MembershipRefusal };
  'needs-joint': { changed: number; isAsked: boolean; result: boolean };
  'change-committed': { index: number; commitIndex: number; result: boolean };
  'term-committed': { commitTerm: number | undefined; term: number; result: boolean };
  'caught-up': { learner: NodeId; matchIndex: number; commitIndex: number; isSilent: boolean; result: boolean };
  'majority-answers': { silent: readonly NodeId[]; result: boolean };
  /** The result says whether a leader without a vote steps down now. */
  'removal-committed': { index: number; commitIndex: number; result: boolean };
  removal: { from: NodeId; index: number; result: false };
  member: { from: NodeId; result: false };
  /** The sender has another disk than its member. The result says whether it counts. */
  'member-disk': { from: NodeId; result: boolean };
  /** The message is for another disk of this node. The result says whether it counts. */
  'own-disk': { from: NodeId; result: boolean };
}

export interface TransferChecks {
  'transfer-target': { to: NodeId; result: TransferRefusal | true };
  'target-caught-up': { to: NodeId; matchIndex: number; lastIndex: number; result: boolean };
  'take-over': { from: NodeId; result: true };
  'transfer-deadline': { to: NodeId; result: false };
}

/** The node or its host does something with a message, other than to pass it to a rule. */
export type Admission =
  | 'repeat'
  | 'busy'
  | 'full'
  | 'transferring'
  | 'impossible'
  | 'needless-session'
  | 'late-timeout-now'
  | 'snapshot-behind'
  | 'stale-read'
  | 'store-behind'
  | 'forwarded-reply';

/** For each kind of check, the values that the node compares, and its result. */
interface Checks
  extends ElectionChecks, ReplicationChecks, SnapshotChecks, ReadChecks, LeaseChecks, MembershipChecks, TransferChecks {
  admission: { result: Admission };
  duty: { duty: Duty; result: boolean };
}

export type CheckKind = keyof Checks;
export type Comparison<Kind extends CheckKind> = Readonly<Checks[Kind]>;

export type NotedCheck<Kind extends CheckKind = CheckKind> = {
  readonly [One in Kind]: { readonly kind: One; readonly values: Comparison<One> };
}[Kind];
