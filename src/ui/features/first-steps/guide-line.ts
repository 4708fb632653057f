import type { NodeId } from '../../../core/raft/types.ts';
import { between, distance, type Lane, type StageLayout } from '../../views/stage/geometry.ts';

/**
 * Returns a line that cuts these neighbours off the ring, from its upper end to its lower end. It passes through the middles of the
 * two links that lead from them to the rest. A ring is convex, so no other node is on their side.
 */
export function findGuideLine({ nodes, nodeRadius }: StageLayout, cutOff: readonly NodeId[]): Lane | undefined {
  const [upper, lower] = nodes
    .flatMap((node, place) => {
      const next = nodes[(place + 1) % nodes.length] ?? node;
      return cutOff.includes(node.id) === cutOff.includes(next.id) ? [] : [between(node, next, 0.5)];
    })
    .sort((one, other) => one.y - other.y);
  if (upper === undefined || lower === undefined) return undefined;
  const overhang = (1.5 * nodeRadius) / distance(upper, lower);
  return { from: between(upper, lower, -overhang), to: between(upper, lower, 1 + overhang) };
}
