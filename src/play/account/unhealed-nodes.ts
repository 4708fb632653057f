import type { NodeId } from '../../core/raft/types.ts';
import type { Action } from '../../core/timeline/run/action.ts';
import { linksOfKeys } from '../../core/timeline/run/links.ts';
import { changeWorld, type World } from '../../core/timeline/run/world.ts';

/**
 * The nodes of a real cluster whose links the action would heal, but which the page cannot reach. Each node holds the cuts of its own
 * links. The page may know only the opposite direction, so a heal of everything counts that too.
 */
export function listUnhealedNodes(world: World, heal: Extract<Action, { readonly type: 'heal' }>): readonly NodeId[] {
  const { cuts } = changeWorld(world, heal, 0);
  const healed = linksOfKeys([...world.cuts].filter((key) => !cuts.has(key)));
  const ends = healed.flatMap(({ from, to }) => (heal.links === undefined ? [from, to] : [from]));
  return world.nodes.filter((id) => ends.includes(id) && world.machines[id]?.isUnreachable === true);
}
