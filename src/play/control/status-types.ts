import type { Configuration, NodeId, Role } from '../../core/raft/types.ts';
import type { Regions } from '../../core/regions/regions.ts';
import type { Membership } from '../../core/timeline/view/membership.ts';
import type { RunConfig } from '../../core/run/run.ts';
import type { AffectedRequest } from '../../core/timeline/request-queries/affected-requests.ts';
import type { Stall } from '../../core/timeline/view/stall-record.ts';
import type { LeaderChange, MessageView, View } from '../../core/timeline/view/view.ts';
import type { ClockStatus } from './clock-status.ts';

export interface NodeStatus {
  readonly id: NodeId;
  readonly status: 'up' | 'paused' | 'down';
  readonly role: Role;
  /** Its role in the cluster's present configuration. */
  readonly membership: Membership;
  readonly term: number;
  readonly votedFor: NodeId | undefined;
  readonly leader: NodeId | undefined;
  readonly commitIndex: number;
  readonly lastApplied: number;
  readonly lastLogIndex: number;
  /** The index of the last entry that was compacted away, or 0. Only an upper bound for a real node, which may hold more entries than it reports. */
  readonly logBaseIndex: number;
  /** The last index in its snapshot, or 0. */
  readonly snapshotIndex: number;
  readonly store: Readonly<Record<string, string>>;
  /** False if a real node may have further keys, which the page has not loaded. */
  readonly hasAllKeys: boolean;
  /** Why it is down, if its machine or the node itself failed. */
  readonly failure: string | undefined;
}

export interface ClusterStatus {
  readonly clock: ClockStatus;
  readonly seed: number;
  readonly config: RunConfig;
  /** The running leader of the highest term. */
  readonly leader: NodeId | undefined;
  readonly term: number;
  /** The last elections, oldest first: how long no new write could be committed, and which requests waited or failed. */
  readonly leaderChanges: readonly (LeaderChange & { readonly requests: readonly AffectedRequest[] })[];
  /** The last outages after which the leader stayed: it had no majority, or its transfer timed out. */
  readonly interruptions: View['interruptions'];
  /** The last outages of a real cluster whose end the page did not see, or that came before the first election that it saw. */
  readonly otherOutages?: NonNullable<View['otherOutages']>;
  /** The last times in which a write waited and none succeeded, oldest first, also those that outages explain. */
  readonly stalls: readonly Stall[];
  readonly nodes: readonly NodeStatus[];
  /** The leader's configuration. Without a leader, that of the node with the most up-to-date log. */
  readonly configuration: Configuration;
  /** The number of the last move. Set only by hand. */
  readonly move?: number;
  /** The messages that wait for a person, oldest first. */
  readonly waiting: readonly Pick<MessageView, 'messageId' | 'from' | 'to' | 'isHeld' | 'message'>[];
  /** Cut directed links, as `n1>n2`. */
  readonly cuts: readonly string[];
  /** Where the nodes and the clients are now. */
  readonly regions?: Regions;
  /** Set if election timeouts are too short for the heartbeats or the latencies. */
  readonly timingWarning: string | undefined;
}
