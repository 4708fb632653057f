import type { RaftEvent, TransferRefusal } from './event.ts';
import type { MembershipChange, RefusedChange } from './membership-change.ts';
import type { Message } from './message.ts';
import type {
  Command,
  Configuration,
  DiskId,
  Entry,
  LogPlace,
  NodeId,
  ReadMode,
  ReadRefusal,
  Snapshot,
} from './types.ts';
import type { RaftTiming } from './config.ts';

/** An input of a node. A turn handles its inputs in the given order. */
export type Input =
  /** A message arrived. `disk` is the sender's. The node ignores malformed messages, with an event. */
  | { readonly type: 'message'; readonly from: NodeId; readonly disk?: DiskId | undefined; readonly message: Message }
  /** A part of a long message arrived. It counts as contact, because heartbeats and their answers wait behind it. */
  | { readonly type: 'partial-message'; readonly from: NodeId; readonly disk?: DiskId | undefined }
  /** The cluster was created with this configuration. Does nothing on a node that has a configuration. */
  | { readonly type: 'create-cluster'; readonly configuration: Configuration }
  /** The node's `deadlineUs` has passed. If it has not, the input does nothing. */
  | { readonly type: 'timer' }
  /** A client's command. The node answers with `proposal-accepted` or `proposal-refused` and the caller's `proposalId`. */
  | { readonly type: 'propose'; readonly proposalId: number; readonly command: Command }
  /** Every `persist` effect up to and including this sequence is durable. */
  | { readonly type: 'persisted'; readonly sequence: number }
  /** Start an election as if the election timer had expired. A leader ignores it. */
  | { readonly type: 'time-out-now' }
  /** Stop the election timer, or start it again. */
  | { readonly type: 'set-elections'; readonly isManual: boolean }
  /** Stop the timers of elections and heartbeats, or start them again. */
  | { readonly type: 'set-timers'; readonly isManual: boolean }
  /** The heartbeat timer of a leader expires now. */
  | { readonly type: 'heartbeat-now' }
  /** Use these times from now on. */
  | { readonly type: 'set-timing'; readonly timing: RaftTiming; readonly leaseUs?: number | undefined }
  /** Transfer leadership to `to` (thesis 3.10). If the node cannot start that, it answers with `transfer-refused`. */
  | { readonly type: 'transfer-leadership'; readonly to: NodeId }
  /** Change the membership (§6, thesis 4). If the node cannot start that, it answers with `membership-refused`. */
  | { readonly type: 'change-membership'; readonly change: MembershipChange }
  /**
   * The host took a snapshot of the state machine after the entry at `index` was applied (§7). The node stores it and
   * compacts its log. It ignores the snapshot, with a `snapshot-refused` event, if it is not newer than the last one, not
   * applied, or too large. With `freesSpace` no entries stay for slow followers.
   */
  | {
      readonly type: 'snapshot-taken';
      readonly index: number;
      readonly data: Uint8Array;
      readonly freesSpace?: boolean;
    }
  /** A read outside the log. The node answers with `read-ready` or `read-refused` and the caller's `readId`. */
  | { readonly type: 'read'; readonly readId: number; readonly mode: ReadMode };

/**
 * A task for the host after a turn, as data. The host handles the effects in order:
 *
 * - `persist` effects must become durable in the order of their `sequence`, each completely or not at all. The host may
 *   join several into one write. It reports them with a `persisted` input.
 * - A `send` with `afterSequence` 0 may leave at once. Any other waits until the `persist` with that sequence is durable.
 *   So votes and acknowledgements wait for the disk, and a leader's entries do not (thesis 10.2.1).
 * - `apply` and `restore` may be executed at once, because what they contain is committed.
 * - If the node crashes, writes that were not durable are lost, and sends that wait for them must never leave.
 */
export type Effect =
  /**
   * Write to disk, in this order: the current term and vote, which every write repeats; the new `snapshot`, in place of the
   * old one; the removal of entries from `truncateFrom` on, and of entries up to `compactTo`, which becomes the base of the
   * log; then `entries`, at the end of the log. If the log ends before `compactTo`, nothing of it remains.
   */
  | {
      readonly type: 'persist';
      /** Counts the node's writes since it started, from 1. */
      readonly sequence: number;
      readonly term: number;
      readonly votedFor: NodeId | undefined;
      /** The disk with which that candidate asked. Absent for a disk without a name. */
      readonly votedForDisk?: DiskId | undefined;
      readonly truncateFrom: number | undefined;
      readonly entries: readonly Entry[];
      readonly snapshot?: Snapshot;
      readonly compactTo?: LogPlace;
    }
  /** Send the message. The network may lose, delay, reorder and duplicate it. */
  | { readonly type: 'send'; readonly to: NodeId; readonly message: Message; readonly afterSequence: number }
  /** Apply these committed entries to the state machine. They follow the last applied entry or snapshot. */
  | { readonly type: 'apply'; readonly entries: readonly Entry[] }
  /** Replace the whole state machine by the snapshot. */
  | { readonly type: 'restore'; readonly snapshot: Snapshot }
  /** The leader appended the command. It is committed only if the entry with this index and term is applied. */
  | { readonly type: 'proposal-accepted'; readonly proposalId: number; readonly index: number; readonly term: number }
  /** The command was not appended and never will be. */
  | {
      readonly type: 'proposal-refused';
      readonly proposalId: number;
      /** `transferring`: the leader is transferring its leadership, which soon ends in any case. */
      readonly reason: 'not-leader' | 'too-many-pending' | 'transferring';
      /** The current leader, if the node knows it. */
      readonly leader: NodeId | undefined;
      /** For `too-many-pending`: the limit that is reached. */
      readonly limit?: ProposalLimit;
    }
  /** The leadership transfer was not started. */
  | { readonly type: 'transfer-refused'; readonly to: NodeId; readonly reason: TransferRefusal }
  /** The membership change was not started. */
  | ({ readonly type: 'membership-refused' } & RefusedChange)
  /** Answer the read once the state machine has applied the entry at `index`. `via` says how the index was confirmed. */
  | { readonly type: 'read-ready'; readonly readId: number; readonly index: number; readonly via: ReadMode }
  /** The node does not answer the read. The client may retry it. `leader` is the current leader, if the node knows it. */
  | {
      readonly type: 'read-refused';
      readonly readId: number;
      readonly reason: ReadRefusal;
      readonly leader: NodeId | undefined;
    }
  /** Reports a step of the node to observers. Requires `observe` in the configuration, except for `halted`, which every host must handle. */
  | { readonly type: 'event'; readonly event: RaftEvent };

/** How much a leader accepts beyond its commit index. */
export interface ProposalLimit {
  readonly unit: 'entries' | 'bytes';
  readonly max: number;
}
