import type { RefusedChange } from './membership-change.ts';
import type { RuleId } from './rule-catalog.ts';
import type { ReplicationState } from './state.ts';
import type { Configuration, DiskId, Entry, LogPlace, NodeId, ReadMode, ReadRefusal } from './types.ts';

/** Why a node ignores a snapshot that its host took. `no-members`: the node is not a member of any cluster yet. */
export type SnapshotRefusal = 'nothing-new' | 'not-applied' | 'too-large' | 'no-members';

/** Why a leadership transfer does not start. `transferring`: another transfer is in progress. */
export type TransferRefusal = 'not-leader' | 'no-such-peer' | 'not-a-voter' | 'already-leader' | 'transferring';

/** The end of a log. Both are 0 if it is empty. */
interface LogEnd {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/**
 * A step that a node has taken. Each event carries the changes, so that a fold over the events gives the node's state. `rule` names
 * the rule that decided, so that the timeline can explain it. Times are in microseconds.
 */
export type RaftEvent = PlainEvent | (RuledEvent & { readonly rule: RuleId });

/** The events that no rule decides. */
type PlainEvent =
  /** The node starts as a follower. `deadlineUs` is its first election deadline. */
  | ({
      readonly type: 'started';
      readonly term: number;
      readonly votedFor: NodeId | undefined;
      readonly configuration: Configuration;
      readonly deadlineUs: number;
      /** The name of the node's disk. Left out: its first disk. */
      readonly disk?: DiskId;
      /** The last entry that the stored snapshot replaces, and the snapshot's size. The state machine starts from there. */
      readonly snapshot?: LogPlace & { readonly bytes: number };
      /** The last entry that compaction removed. */
      readonly base?: LogPlace;
      /** No node has reported this start. The reader of a trace begins each node with it. */
      readonly isAssumed?: true;
    } & LogEnd)
  /** The election deadline, or a leader's next heartbeat, is now `deadlineUs`. */
  | { readonly type: 'timer-set'; readonly deadlineUs: number }
  /** A follower learned who leads its term. */
  | { readonly type: 'leader-known'; readonly leader: NodeId; readonly term: number }
  /** Entries were appended to the log. `from` is the leader that sent them, undefined on the leader itself. */
  | { readonly type: 'entries-appended'; readonly entries: readonly Entry[]; readonly from: NodeId | undefined }
  /** All writes up to `sequence` are on disk: this term, this vote, and the log up to `durableIndex`. */
  | {
      readonly type: 'durable';
      readonly sequence: number;
      readonly term: number;
      readonly votedFor: NodeId | undefined;
      readonly durableIndex: number;
    }
  /** The node detected an impossible state and stopped. It handles no more inputs. */
  | { readonly type: 'halted'; readonly reason: string };

type RuledEvent =
  /** A message from `from` had a higher term. The node adopts it and has no vote in it yet. A trace may not show the sender. */
  | { readonly type: 'term-advanced'; readonly term: number; readonly from: NodeId | undefined }
  /** The node asks whether it would win an election in `forTerm`. Its own term stays. */
  | {
      readonly type: 'became-pre-candidate';
      readonly term: number;
      readonly forTerm: number;
      readonly lastLogIndex: number;
      readonly lastLogTerm: number;
    }
  /** The node starts an election in a new term and votes for itself. */
  | {
      readonly type: 'became-candidate';
      readonly term: number;
      readonly lastLogIndex: number;
      readonly lastLogTerm: number;
    }
  /** `leader` is undefined if it is unknown. Collected votes and the progress of peers are discarded. */
  | { readonly type: 'became-follower'; readonly term: number; readonly leader: NodeId | undefined }
  /** The node won the election. For every peer, nextIndex = lastIndex + 1 and matchIndex = 0. */
  | {
      readonly type: 'became-leader';
      readonly term: number;
      readonly lastIndex: number;
      readonly peers: readonly NodeId[];
    }
  /** The node replied to a vote request. If granted, `votedFor` is the candidate. */
  | {
      readonly type: 'vote-cast';
      readonly candidate: NodeId;
      readonly term: number;
      readonly granted: boolean;
      readonly votedFor: NodeId | undefined;
      readonly candidateLog: LogEnd;
      readonly ownLog: LogEnd;
    }
  /** The node replied whether it would vote for `candidate` in `forTerm`. Its state is unchanged. */
  | {
      readonly type: 'pre-vote-cast';
      readonly candidate: NodeId;
      readonly term: number;
      readonly forTerm: number;
      readonly granted: boolean;
      readonly candidateLog: LogEnd;
      readonly ownLog: LogEnd;
    }
  /**
   * A candidate or pre-candidate received a reply. It now has `votes` of the `needed` votes, its own included. In a joint
   * configuration these count the new voters, and `outgoing` the old ones.
   */
  | {
      readonly type: 'vote-counted';
      readonly from: NodeId;
      readonly granted: boolean;
      readonly votes: number;
      readonly needed: number;
      readonly outgoing?: { readonly votes: number; readonly needed: number };
    }
  /** Entries from `fromIndex` to `lastIndex` were removed, because they conflict with the log of the leader `by`. */
  | { readonly type: 'entries-truncated'; readonly fromIndex: number; readonly lastIndex: number; readonly by: NodeId }
  /** A follower's log matches the leader's up to `matchIndex`. `entries` is how many the message had, 0 for a heartbeat. */
  | {
      readonly type: 'append-accepted';
      readonly from: NodeId;
      readonly matchIndex: number;
      readonly entries: number;
    }
  | {
      readonly type: 'append-refused';
      readonly from: NodeId;
      readonly term: number;
      readonly prevLogIndex: number;
      readonly prevLogTerm: number;
      readonly conflictIndex: number;
      readonly conflictTerm: number | undefined;
    }
  /** The leader's knowledge about a peer changed. `inFlight` counts unanswered appends with entries, and their bytes. */
  | {
      readonly type: 'progress-changed';
      readonly peer: NodeId;
      readonly nextIndex: number;
      readonly matchIndex: number;
      readonly state: ReplicationState;
      readonly inFlight: { readonly messages: number; readonly bytes: number };
    }
  /** The node uses another configuration: the one at `index` of its log, or at 0 the one it was created with. */
  | { readonly type: 'configuration-changed'; readonly index: number; readonly configuration: Configuration }
  /** A member reported that the configuration at `index` is committed and does not contain this node. */
  | { readonly type: 'removed'; readonly from: NodeId; readonly index: number }
  | ({ readonly type: 'membership-refused' } & RefusedChange)
  | { readonly type: 'commit-advanced'; readonly commitIndex: number; readonly from: number }
  /** The leader transfers its leadership to `to`. It refuses proposals until `untilUs`, when it gives up. */
  | { readonly type: 'transfer-started'; readonly to: NodeId; readonly untilUs: number }
  | { readonly type: 'transfer-refused'; readonly to: NodeId; readonly reason: TransferRefusal }
  /** `to` was not elected in time, so the leader accepts proposals again. No event if the leader steps down. */
  | { readonly type: 'transfer-timed-out'; readonly to: NodeId }
  /** The node has a snapshot up to `index`. Its next write stores it. */
  | { readonly type: 'snapshot-taken'; readonly index: number; readonly term: number; readonly bytes: number }
  | { readonly type: 'snapshot-refused'; readonly index: number; readonly reason: SnapshotRefusal }
  /** The log was compacted up to `index`, which is now its base. */
  | { readonly type: 'log-compacted'; readonly index: number; readonly term: number }
  /** A leader sends `peer` the snapshot up to `index`. The peer is known to hold its first `heldBytes`. */
  | {
      readonly type: 'snapshot-progress';
      readonly peer: NodeId;
      readonly index: number;
      readonly heldBytes: number;
      readonly totalBytes: number;
    }
  /** A follower holds the first `heldBytes` of the snapshot up to `index` that `from` sends. */
  | {
      readonly type: 'snapshot-chunk-received';
      readonly from: NodeId;
      readonly index: number;
      readonly heldBytes: number;
      readonly totalBytes: number;
    }
  /**
   * A follower received the whole snapshot. If it `keepsLog`, its log holds the entries that the snapshot replaces, and
   * they are now committed. Otherwise the snapshot replaces the log and the state machine.
   */
  | {
      readonly type: 'snapshot-installed';
      readonly from: NodeId;
      readonly index: number;
      readonly term: number;
      readonly bytes: number;
      readonly keepsLog: boolean;
    }
  /** The node queued a read, its own or one of the follower `from`. `waiting` counts all queued reads. */
  | { readonly type: 'read-queued'; readonly from: NodeId | undefined; readonly waiting: number }
  /** A leader confirms its leadership for `reads` reads, with the read index `index`. */
  | {
      readonly type: 'read-round-started';
      readonly round: number;
      readonly index: number;
      readonly reads: number;
      readonly waiting: number;
    }
  /** `reads` reads can be answered once the entry at `index` is applied. `waiting` reads remain. */
  | {
      readonly type: 'reads-ready';
      readonly reads: number;
      readonly index: number;
      readonly via: ReadMode;
      readonly waiting: number;
    }
  | {
      readonly type: 'reads-refused';
      readonly reads: number;
      readonly reason: ReadRefusal;
      readonly waiting: number;
    }
  /** A majority acknowledged the round, so the leader may answer reads alone until `untilUs`. */
  | { readonly type: 'lease-extended'; readonly untilUs: number; readonly round: number }
  /** The members change after the length of leases was reduced, so the leader's lease ends already at `untilUs`. */
  | { readonly type: 'lease-shortened'; readonly untilUs: number }
  /** `leader` may hold a lease until `untilUs`. Undefined after a restart: any earlier leader. */
  | { readonly type: 'lease-promised'; readonly leader: NodeId | undefined; readonly untilUs: number }
  /** A new leader commits nothing until `untilUs`, because an earlier leader may hold a lease until then. */
  | { readonly type: 'lease-wait-started'; readonly untilUs: number }
  | { readonly type: 'lease-wait-ended' }
  /** A leader gives up its lease for the rest of its term, before it asks `to` to start an election. */
  | { readonly type: 'lease-released'; readonly to: NodeId }
  /** A message changed nothing, because it is late, outdated, repeated or malformed. */
  | { readonly type: 'message-ignored'; readonly from: NodeId; readonly messageType: string };
