import { useMemo, useState } from 'react';
import type { NodeId } from '../../../core/raft/types.ts';
import { sidesOf } from '../../../core/run/links.ts';
import { usePlayground } from '../../state/hooks.ts';
import { keepOrder, orderSides, type Sides } from '../side-order.ts';

export interface Network {
  readonly nodes: readonly NodeId[];
  /** From left to right. */
  readonly sides: Sides;
}

/** The nodes and the sides of a partition, as the same arrays while other parts of the world change. */
export function useNetwork(): Network {
  const world = usePlayground(({ view }) => view.world);
  const network = useMemo(
    () => JSON.stringify({ nodes: world.nodes, sides: orderSides(world.nodes, sidesOf(world)) }),
    [world],
  );
  return useMemo(() => JSON.parse(network) as Network, [network]);
}

/**
 * The network of a stage with gestures, whose sides stay in their places while the partition changes. Only the screen knows this order.
 *
 * The second result takes the sides that a gesture is about to make, in the order of the hand. The cluster changes later than the
 * release, and a real one in several steps. So that order waits until the network has exactly those sides.
 */
export function useArrangedNetwork(network: Network): readonly [Network, (sides: Sides) => void] {
  const [awaited, setAwaited] = useState<Sides>();
  const [shown, setShown] = useState({ source: network, network });
  if (shown.source === network) return [shown.network, setAwaited];
  const hasArrived = awaited !== undefined && printSides(awaited) === printSides(network.sides);
  const arranged = { ...network, sides: keepOrder(hasArrived ? awaited : shown.network.sides, network.sides) };
  setShown({ source: network, network: arranged });
  if (hasArrived) setAwaited(undefined);
  return [arranged, setAwaited];
}

/** The same text for any order of the sides and of their nodes. */
function printSides(sides: Sides): string {
  return sides
    .map((side) => side.toSorted().join())
    .sort()
    .join('|');
}
