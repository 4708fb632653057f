import type { NodeId } from '../../core/raft/types.ts';
import type { UnsupportedCommands } from '../../adapter/protocol/attach-protocol.ts';
import type { HostedStatus } from './hosted-cluster.ts';

/** A cluster of real processes, seen from this page. */
export interface RealTime {
  /** The devices of a hosted cluster by node, with those that have left since the page attached. */
  readonly deviceNames?: Readonly<Record<NodeId, string>> | undefined;
  /** When the timeline of a real cluster began; see `start-date.ts`. */
  readonly startedAt?: string;
  /** The address to which the page attached, and the name of the cluster. */
  readonly address: string;
  readonly cluster: string;
  /** The age of the shown state, in microseconds. */
  readonly behindUs: number;
  /** Set while the page has no news of the cluster, or of a node that it shows as running: the time since the last, in microseconds. */
  readonly pictureAgeUs?: number | undefined;
  /** The page was asleep or had lost all nodes, and may not have tried each of them again yet. */
  readonly isReconnecting?: boolean;
  /** Nodes that have been silent for too long, but that the timeline does not call unreachable yet. */
  readonly unheard?: readonly NodeId[];
  readonly nodes: readonly RealNode[];
  /** Committed entries and sent messages per second. */
  readonly rates: { readonly committed: number; readonly messages: number };
  /** The node that runs in this page, if any. */
  readonly member?: NodeId;
  /** The node that the host of a full cluster removed while this tab was absent. Set until the tab runs another one. */
  readonly lostSeat?: NodeId | undefined;
  readonly unsupported: UnsupportedCommands;
  /** Set for a cluster of `whitewater host`. It is not part of `status()`, because it contains the invitation. */
  readonly hosted?: HostedStatus;
}

/** A node of a real cluster. Unknown durations are undefined. */
export interface RealNode {
  readonly id: NodeId;
  readonly address: string | undefined;
  /** Facts about a node of another program, one a line. The first one names it. */
  readonly facts?: readonly string[] | undefined;
  /** True for a removed member of another program, which never starts again. */
  readonly isRemoved?: boolean;
  /** True for a member that another program has started. Its process and its links cannot be changed. */
  readonly isStartedElsewhere?: boolean;
  /** True while it is silent, can hold a cut, and has not confirmed its heal. Its links count as cut until then. */
  readonly awaitsHeal?: true;
  /** Set with `awaitsHeal`: the nodes at the other end of the links whose heals this page will send. */
  readonly keptHeals?: readonly NodeId[];
  readonly isConnected: boolean;
  readonly roundTripUs: number | undefined;
  /** The round trips that it has measured to its peers. */
  readonly peerRoundTripsMs?: Readonly<Record<NodeId, number>> | undefined;
  /** How far its clock is ahead of the page's, with the largest possible error. */
  readonly clockAheadUs: number | undefined;
  readonly clockDoubtUs: number | undefined;
  /** The number of events that the node did not send, because the page was too slow. */
  readonly dropped: number;
}
