import type { NodeId } from '../../core/raft/types.ts';
import type { Action } from '../../core/timeline/run/action.ts';
import { linksOfKeys } from '../../core/timeline/run/links.ts';
import { changeWorld, type World } from '../../core/timeline/run/world.ts';

/** The nodes of a real cluster whose links the action would heal, but which the page cannot reach. Each node holds the cuts of its own links. */
export function listUnhealedNodes(world: World, action: Action): readonly NodeId[] {
  const { cuts } = changeWorld(world, action, 0);
  const senders = linksOfKeys([...world.cuts].filter((key) => !cuts.has(key))).map(({ from }) => from);
  return world.nodes.filter((id) => senders.includes(id) && world.machines[id]?.isUnreachable === true);
}
