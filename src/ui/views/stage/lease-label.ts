import { clockMoment } from '../../../play/narration/names/report-names.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { findLease, findLeaseWait } from '../../../play/cluster-state/leases.ts';
import type { View } from '../../../core/timeline/view/view.ts';

export interface LeaseLabel {
  readonly state: 'held' | 'waiting';
  /** The words for a badge, the longest first. */
  readonly texts: readonly string[];
  readonly description: string;
}

/** A new leader can hold a lease while it waits, but it cannot use that lease yet. So the wait comes first. */
export function labelLease(view: View, nowUs: number, id: NodeId): LeaseLabel | undefined {
  const wait = findLeaseWait({ view, nowUs }, id);
  if (wait !== undefined) {
    const until = clockMoment(wait.untilUs);
    return {
      state: 'waiting',
      texts: [`waits out a lease until ${until}`, `waits until ${until}`, 'lease wait'],
      description: `waits until ${until}, because an earlier leader may hold a lease`,
    };
  }
  const lease = findLease({ view, nowUs }, id);
  if (lease === undefined) return undefined;
  const until = clockMoment(lease.untilUs);
  return { state: 'held', texts: [`lease until ${until}`, 'lease'], description: `holds a lease until ${until}` };
}
