import type { NodeId } from '../../../core/raft/types.ts';
import type { Action } from '../../../core/run/action.ts';
import { sideOf, sidesOf } from '../../../core/run/links.ts';
import type { World } from '../../../core/run/world.ts';
import { orderSides } from '../side-order.ts';
import { nameMoved } from './name-moved.ts';

/** Returns the split that takes these nodes from the others, and keeps the present sides apart. Undefined if it separates no nodes. */
export function cutOff(world: World, nodes: readonly NodeId[], xOf?: (id: NodeId) => number): Action | undefined {
  const sides = sidesOf(world);
  const groups = sides
    .flatMap((side) => [side.filter((id) => nodes.includes(id)), side.filter((id) => !nodes.includes(id))])
    .filter((group) => group.length > 0);
  if (groups.length === sides.length) return undefined;
  // A side that lies wholly within the loop stays as it is.
  const moved = world.nodes.filter(
    (id) => nodes.includes(id) && sideOf(world, id).some((peer) => !nodes.includes(peer)),
  );
  return { type: 'split', groups: orderSides(world.nodes, groups, xOf), ...nameMoved(world, moved) };
}
