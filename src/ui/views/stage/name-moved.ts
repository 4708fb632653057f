import type { NodeId } from '../../../core/raft/types.ts';
import { isAlone } from '../../../core/run/links.ts';
import type { World } from '../../../core/run/world.ts';

/** The field `moved` for the action of a gesture. It matters only to another node that is alone, so other actions stay without it. */
export function nameMoved(world: World, moved: readonly NodeId[]): { readonly moved?: readonly NodeId[] } {
  return world.nodes.some((id) => !moved.includes(id) && isAlone(world, id)) ? { moved } : {};
}
