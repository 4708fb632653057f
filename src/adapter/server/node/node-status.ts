import type { NodeDriver } from '../../../core/driver/node-driver.ts';
import type { NodeEventLoop, NodeFailure } from '../../../core/driver/node-event-loop.ts';
import { defaultRules } from '../../../core/raft/rules.ts';
import { type Configuration, type DiskId, membersOf, type NodeId, type Role } from '../../../core/raft/types.ts';
import type { LinkStatus } from '../peers/peer-link.ts';
import { listed } from '../../../core/base/text.ts';
import type { NodeCounter } from './node-counter.ts';

/** A connection to a peer. The replication fields are defined only on a leader. */
interface PeerStatus extends LinkStatus {
  /** Why the peer does not count although it is connected, as a sentence. */
  readonly problem: string | undefined;
  readonly matchIndex: number | undefined;
  readonly nextIndex: number | undefined;
  readonly replication: 'probe' | 'replicate' | 'snapshot' | undefined;
}

/** A node's state as the HTTP API reports it. Indexes as in Figure 2. */
export interface NodeStatus {
  readonly id: NodeId;
  /** The cluster's name. */
  readonly cluster: string;
  /** The cluster's random identity. Undefined until the node belongs to a cluster. */
  readonly clusterId: string | undefined;
  /** The random name of the node's disk. Undefined if its identity record was created with version 1. */
  readonly disk: DiskId | undefined;
  /** Why the node takes part in no cluster yet, as a sentence. */
  readonly waiting: string | undefined;
  /** Set if the cluster has removed the node: what to do, as a sentence. */
  readonly removed: string | undefined;
  /** The settings that cannot work with the measured round trips, each with a value that works. */
  readonly timingWarnings: readonly string[];
  /** Milliseconds since 1970. */
  readonly startedMs: number;
  readonly role: Role;
  readonly term: number;
  readonly leader: NodeId | undefined;
  readonly votedFor: NodeId | undefined;
  readonly configuration: Configuration;
  /** The configuration is committed once `commitIndex` has reached this. */
  readonly configurationIndex: number;
  readonly commitIndex: number;
  readonly lastApplied: number;
  readonly lastIndex: number;
  /** The first index that the log still holds, or the next index if the log is empty. */
  readonly firstIndex: number;
  readonly durableIndex: number;
  readonly snapshot: { readonly index: number; readonly term: number; readonly bytes: number } | undefined;
  readonly keys: number;
  readonly sessions: number;
  /** The approximate memory of the store without idle sessions, its limit, and the free space on the disk. Undefined if the system does not tell. */
  readonly storeBytes: number;
  readonly quotaBytes: number;
  readonly freeDiskBytes: number | undefined;
  /** Requests of local clients that wait for a reply. */
  readonly pendingRequests: number;
  /** Proposals that wait for their commit. */
  readonly proposals: number;
  readonly transferTo: NodeId | undefined;
  readonly peers: readonly PeerStatus[];
  /** The other members to which it is connected. Unlike `peers`, this includes nodes in tabs. */
  readonly connectedMembers: readonly NodeId[];
  /** Counts of the node's work since it started. */
  readonly counts: Readonly<NodeEventLoop['counts'] & NodeCounter['counts']>;
  readonly failure: NodeFailure | undefined;
}

/** Adds to the reason why a request has failed what the node knows about the cause. */
export function explainFailure({ id, configuration, peers, waiting }: NodeStatus, reason: string): string {
  const strangers = peers.filter((peer) => peer.hasOtherSecret === true && !peer.connected).map((peer) => peer.id);
  const advice =
    strangers.length === 0
      ? ''
      : ` ${id} has no common peerSecret with ${listed(strangers)}. Set the same peerSecret on all nodes.`;
  // Before the cluster exists, the node knows better what is missing.
  // It has accepted no request then, so none has an unknown outcome.
  if (waiting !== undefined) return `${waiting}${advice}`;
  const isConnected = (node: NodeId): boolean => peers.some((peer) => peer.id === node && peer.connected);
  const absent = membersOf(configuration).filter((node) => node !== id && !isConnected(node));
  if (defaultRules.hasAnsweringMajority(configuration, absent)) return reason;
  return `${reason} ${id} reaches no majority, because it has no connection to ${listed(absent)}.${advice}`;
}

export function statusOf(
  { core, store, pendingCount, usedBytes }: NodeDriver,
  links: readonly (LinkStatus & Pick<PeerStatus, 'problem'>)[],
): Omit<
  NodeStatus,
  | 'id'
  | 'cluster'
  | 'clusterId'
  | 'disk'
  | 'waiting'
  | 'removed'
  | 'timingWarnings'
  | 'startedMs'
  | 'quotaBytes'
  | 'freeDiskBytes'
  | 'pendingRequests'
  | 'connectedMembers'
  | 'counts'
  | 'failure'
> {
  const { role, term, leader, votedFor, configuration, commitIndex, lastApplied, lastIndex, durableIndex } = core;
  const { snapshot, configurationIndex } = core;
  return {
    role,
    term,
    leader,
    votedFor,
    configuration,
    configurationIndex,
    commitIndex,
    lastApplied,
    lastIndex,
    firstIndex: core.log.base.index + 1,
    durableIndex,
    snapshot: snapshot && { index: snapshot.index, term: snapshot.term, bytes: snapshot.data.length },
    keys: store.size,
    sessions: store.sessionCount,
    storeBytes: usedBytes,
    proposals: pendingCount,
    transferTo: core.transfer?.to,
    peers: links.map((link) => {
      const { matchIndex, nextIndex, state } = core.progress(link.id) ?? {};
      return { ...link, matchIndex, nextIndex, replication: state };
    }),
  };
}
