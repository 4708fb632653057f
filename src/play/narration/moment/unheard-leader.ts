import type { NodeId } from '../../../core/raft/types.ts';
import type { Narrated } from '../narrated.ts';

/** A node that led when the page last heard it, which is too long ago. That is known only of the present. */
export function findUnheardLeader({ clock, view, shownUs }: Narrated): NodeId | undefined {
  if (shownUs < clock.nowUs) return undefined;
  return clock.real?.unheard?.find((id) => view.nodes[id]?.role === 'leader');
}
