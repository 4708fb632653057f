import type { Disks, NodeId } from './types.ts';

/** A requested change of the cluster's members (§6, thesis 4). */
export type MembershipChange = ChangeOfMembers & {
  /**
   * Start the change even if the voters that answer would not be a majority after it. A new voter votes at once. Left out: the
   * change is refused, and a new voter first catches up.
   */
  readonly force?: true;
  /** The disks of the nodes that the change names, as the host knows them. Nodes without an entry have their first disk. */
  readonly disks?: Disks;
  /** The nodes among them that the host can reach. Only this tells whether a new voter runs. */
  readonly reachable?: readonly NodeId[];
};

type ChangeOfMembers =
  /** Add a node that receives the log without a vote (thesis 4.2.1). */
  | { readonly type: 'add-learner'; readonly node: NodeId }
  /** Add a node, or take a learner, that becomes a voter once it has caught up (thesis 4.2.1). */
  | { readonly type: 'add-voter'; readonly node: NodeId }
  /** Make a learner that has caught up a voter. */
  | { readonly type: 'promote'; readonly node: NodeId }
  /** Make a voter a learner. */
  | { readonly type: 'demote'; readonly node: NodeId }
  /** Remove a voter or a learner. */
  | { readonly type: 'remove'; readonly node: NodeId }
  /** Re-admit a member with its new disk. A voter loses its vote until it has caught up. */
  | { readonly type: 'replace'; readonly node: NodeId }
  /**
   * Replace all voters. Other learners remain. If more than one voter is added or removed, or `autoLeave` is false, the
   * change uses a joint configuration (§6). The leader leaves it automatically, or waits for `leave-joint`.
   */
  | { readonly type: 'set-voters'; readonly voters: readonly NodeId[]; readonly autoLeave: boolean }
  /** End the joint configuration, so that only the new voters decide. */
  | { readonly type: 'leave-joint' };

/** Why a node does not start a membership change. */
export type MembershipRefusal =
  | 'not-leader'
  /** A leadership transfer is in progress. */
  | 'transferring'
  /** The previous change is not committed yet. */
  | 'change-pending'
  /** The leader has not committed an entry of its own term yet. */
  | 'nothing-committed'
  /** The joint configuration must end first. */
  | 'in-joint'
  | 'not-in-joint'
  | 'no-such-member'
  | 'nothing-changes'
  | 'no-voters-left'
  /** The learner lacks committed entries, or has not answered recently. */
  | 'learner-behind'
  /** After the change, the voters that answer would not be a majority. `silentVoters` names the others. */
  | 'no-majority-answers'
  /** After the change, a majority would need a voter that is still receiving a snapshot. */
  | 'voter-behind'
  /** A new voter is not connected, so the configuration could not name its disk. Only the host can tell. */
  | 'not-connected'
  /** The node belongs to another cluster. Only the host can tell. */
  | 'other-cluster'
  /** In a cluster between machines, the roster does not let the node join. */
  | 'not-admitted'
  /** Node names are empty, repeated or too many. */
  | 'not-understood';

export interface RefusedChange {
  readonly change: MembershipChange;
  readonly reason: MembershipRefusal;
  /** Set if the reason is that voters do not answer. */
  readonly missing?: MissingMajority;
}

/** A set of voters without a majority that answers. */
export interface MissingMajority {
  readonly voters: readonly NodeId[];
  /** Those among them that do not answer. */
  readonly silent: readonly NodeId[];
}
