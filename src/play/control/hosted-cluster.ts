import type { Attendance } from '../../adapter/protocol/hosted/attendance.ts';
import type { FullCluster } from '../../adapter/protocol/hosted/full-cluster.ts';
import type { NodeId } from '../../core/raft/types.ts';

/** A cluster of `whitewater host`, seen from this page. */
export interface HostedStatus {
  /** By node. A machine can run several. */
  readonly devices: Readonly<Record<NodeId, Device>>;
  readonly invitation: string;
  /** The host was started with `npm run host`, so the command to join has that form too. */
  readonly isNpmRun?: boolean | undefined;
  /** This page has the secret of the host, and is connected to it. */
  readonly isHost: boolean;
  /** Only the host admits new nodes. */
  readonly isHostReachable: boolean;
  /** The host has started over, so it runs another cluster now. */
  readonly hasEnded: boolean;
  /** A machine answers, but runs another version of Whitewater than this page. */
  readonly hasOtherVersion?: boolean;
  /** The host has stopped further joins. */
  readonly isClosed: boolean;
  readonly isSlowMotion: boolean;
  /** The absent members, as the host sees them. Undefined while that is unknown. */
  readonly attendance?: Attendance | undefined;
  /** Set while the host reports that all seats are taken. */
  readonly full?: FullCluster | undefined;
  /** The open pages, those with a node included. */
  readonly pages: number;
}

/** A person has chosen `name`, so it is any printable text. */
export type Device =
  | { readonly name: string; readonly kind: 'tab' }
  /** `isReachable`: its parent process answers this page, so its nodes can be killed and revived. */
  | { readonly name: string; readonly kind: 'machine'; readonly machineId: string; readonly isReachable: boolean };

/** The actions that only a cluster of `whitewater host` has. They reject with a {@link ClusterError}. */
export interface HostedControl {
  /** Lengthens the latency and the timeouts of all nodes, for all pages. */
  setSlowMotion(isOn: boolean): Promise<void>;
  /** Stops further joins, or allows them again. Only for the host. */
  setClosed(isClosed: boolean): Promise<void>;
  /** Removes these nodes, as long as they are absent. Only for the host. */
  removeAbsent(nodes: readonly NodeId[]): Promise<void>;
  /** Makes the host replace the cluster with a new one. Resolves to the address of the host's page for it. Only for the host. */
  startOver(): Promise<string>;
}
