import type { NodeId } from '../../core/raft/types.ts';
import type { HostedControl } from './hosted-cluster.ts';
import type { ClusterControl } from './cluster-control.ts';

/** Switches a page between its own cluster, a real one and an opened file. */
export interface ClusterSwitcher {
  /** True while the page has a real cluster, also when a file or a run is shown beside it. */
  readonly isAttached: boolean;
  /** Shows an opened file or run. The page's own cluster pauses meanwhile. `title` names a run that can go on. */
  showFile(recorded: ClusterControl, title?: string): Promise<void>;
  /** Shows the cluster again that was there before the file. Does nothing if no file is shown. */
  closeFile(): Promise<void>;
  /** Shows the real cluster of the node at that address. Rejects with a {@link ClusterError} if that fails. */
  attach(address: string, token?: string): Promise<void>;
  /** Shows the page's own cluster again. Rejects with a {@link ClusterError} if it is shown already. */
  detach(): Promise<void>;
  /** See {@link AttachedCluster}. */
  join(voter: boolean, name?: string): Promise<void>;
  leave(): Promise<void>;
  /** Throws a {@link ClusterError} unless the page shows a cluster of `whitewater host`. */
  hosted(): HostedControl;
}

/** A real cluster to which this page is attached. The page can run a node of it. */
export interface AttachedCluster extends ClusterControl {
  /** Starts a node in this page, and adds it to the cluster. Resolves to its id. A hosted cluster shows `name` for the device. */
  join(voter: boolean, name?: string): Promise<NodeId>;
  /** Throws a {@link ClusterError} unless it is a cluster of `whitewater host`. */
  hosted(): HostedControl;
  /** Removes that node from the cluster, and deletes it when that is committed. */
  leave(): Promise<void>;
}
