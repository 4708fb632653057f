import type { ClusterSettings } from '../../../adapter/supervisor/cluster-folder.ts';

/** The options of `whitewater cluster`. */
export interface ClusterFlags {
  readonly engine?: 'whitewater' | 'etcd';
  readonly etcd?: string;
  readonly nodes?: number;
  readonly port?: number;
  readonly data?: string;
  readonly faults?: true;
  readonly json?: true;
  readonly electionTimeout?: ClusterSettings['electionTimeout'];
  readonly leases?: true;
  readonly lease?: number;
}
