import type { NodeId } from '../../../../core/raft/types.ts';
import type { Action } from '../../../../core/run/action.ts';
import { linksBetween, sidesOf } from '../../../../core/run/links.ts';
import { changeWorld, type World, worldAfter } from '../../../../core/run/world.ts';
import { orderSides } from '../../side-order.ts';
import { nameMoved } from '../name-moved.ts';

/**
 * Returns the actions that take a node from its side of a partition to that of `others`. They change only the node's own links.
 *
 * One `split`, or a `heal` of everything, is easiest to read in a timeline. But a split also heals the cuts within a side, and a heal also
 * ends clogs and flapping. So each is used only if it gives the same world as the exact actions.
 */
export function joinSide(world: World, node: NodeId, others: readonly NodeId[]): readonly Action[] {
  const sides = sidesOf(world);
  const left = sides.find((side) => side.includes(node))?.filter((id) => id !== node) ?? [];
  const gesture = nameMoved(world, [node]);
  const heal: Action = { type: 'heal', links: linksBetween(node, others), ...gesture };
  if (left.length === 0) {
    const { cuts, clogs, flaps } = changeWorld(world, heal, 0);
    const isAll = cuts.size + Object.keys(clogs).length + Object.keys(flaps).length === 0;
    return [isAll ? { type: 'heal', links: undefined } : heal];
  }
  const cut: Action = { type: 'cut', links: linksBetween(node, left) };
  const groups = sides.map((side) =>
    side.some((id) => others.includes(id)) ? [...side, node] : side.filter((id) => id !== node),
  );
  const split: Action = { type: 'split', groups: orderSides(world.nodes, groups), ...gesture };
  const [exact, simple] = [worldAfter(world, [heal, cut]).cuts, worldAfter(world, [split]).cuts];
  return exact.size === simple.size && [...exact].every((key) => simple.has(key)) ? [split] : [heal, cut];
}
