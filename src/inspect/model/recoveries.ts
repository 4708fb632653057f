import type { Step } from './step.ts';

/** A way to recover that holds whatever the files say, because data files alone do not show whether a cluster is down. */
export interface Recovery {
  /** When to use it: `If the cluster has lost its majority:` */
  readonly condition: string;
  readonly steps: readonly Step[];
}

export const IF_MAJORITY_LOST = 'If the cluster has lost its majority:';
