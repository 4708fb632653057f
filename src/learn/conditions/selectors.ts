import { nodesOf } from '../../core/timeline/view/selectors.ts';
import type { NodeView, View } from '../../core/timeline/view/view.ts';

/** The nodes that are neither down nor halted. A paused node keeps its beliefs, so it counts. */
export function listRunning(view: View): readonly NodeView[] {
  return nodesOf(view).filter(({ id, halted }) => halted === undefined && view.world.machines[id]?.status !== 'down');
}
