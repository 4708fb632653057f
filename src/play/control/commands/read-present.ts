import type { View } from '../../../core/timeline/view/view.ts';
import { type ClockStatus, type ClusterControl, ClusterError, type ClusterUpdate } from '../cluster-control.ts';

/** The cluster as a new listener sees it. The screen follows it only once a frame. */
export function readPresent(control: Pick<ClusterControl, 'subscribe'>): {
  readonly view: View;
  readonly clock: ClockStatus;
} {
  const updates: ClusterUpdate[] = [];
  const unsubscribe = control.subscribe((update) => updates.push(update));
  unsubscribe();
  const [first] = updates;
  if (first?.type !== 'started') throw new ClusterError('The cluster has not started yet.');
  return { view: first.timeline.view, clock: first.clock };
}
