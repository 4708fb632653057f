import type { NodeId } from '../../core/raft/types.ts';

export type Sides = readonly (readonly NodeId[])[];

/**
 * Sorts the sides of a partition from left to right, by the places of their nodes on the ring or by `xOf`. The islands of a new
 * partition and the groups of a split share this order, so that the text "split n4 n5 | n1 n2 n3" matches the picture. If each node
 * is alone, they go by number.
 */
export function orderSides(
  nodes: readonly NodeId[],
  sides: Sides,
  xOf = (id: NodeId): number => (sides.length === nodes.length ? 0 : placeOnUnitRing(nodes, id).x),
): Sides {
  const centerOf = (side: readonly NodeId[]): number => side.reduce((sum, id) => sum + xOf(id), 0) / side.length;
  // The first nodes decide between equals, so that the order of the given sides plays no part.
  const firstOf = (side: readonly NodeId[]): number => nodes.findIndex((id) => side.includes(id));
  return sides
    .map((side) => nodes.filter((id) => side.includes(id)))
    .sort((one, other) => centerOf(one) - centerOf(other) || firstOf(one) - firstOf(other));
}

/**
 * Sorts the sides by where their nodes were `before`. So the sides that remain keep their order, and the parts of a divided side take
 * its place, in the order in which they are given. A side of new nodes comes last.
 */
export function keepOrder(before: Sides, sides: Sides): Sides {
  const rankOf = (side: readonly NodeId[]): number => {
    const ranks = side.map((id) => before.findIndex((old) => old.includes(id))).filter((rank) => rank >= 0);
    return ranks.length === 0 ? before.length : ranks.reduce((sum, rank) => sum + rank) / ranks.length;
  };
  return sides.toSorted((one, other) => rankOf(one) - rankOf(other));
}

/** The place of a node on a ring of radius 1 around the origin, with the first node at the top. */
export function placeOnUnitRing(nodes: readonly NodeId[], id: NodeId): { readonly x: number; readonly y: number } {
  const angle = (2 * Math.PI * nodes.indexOf(id)) / nodes.length;
  return { x: Math.sin(angle), y: -Math.cos(angle) };
}
