import type { Operation } from '../../kv/command.ts';
import { parseCommand } from '../../kv/parse-command.ts';
import type { Entry, NodeId } from '../../raft/types.ts';
import { lastIndexOf, type NodeView, type View } from './view.ts';

/** The nodes that exist now, in the order of the world. */
export function nodesOf({ world, nodes }: Pick<View, 'nodes' | 'world'>): readonly NodeView[] {
  return world.nodes.flatMap((id) => nodes[id] ?? []);
}

/** The running leader of the highest term. */
export function leaderOf(view: View): NodeId | undefined {
  let leader: NodeView | undefined;
  for (const node of nodesOf(view)) {
    if (node.role !== 'leader' || view.world.machines[node.id]?.status === 'down') continue;
    if (leader === undefined || node.term > leader.term) leader = node;
  }
  return leader?.id;
}

/** The read or write in an entry. Undefined for any other entry, and for a command of another program. */
export function operationOf(entry: Entry): Operation | undefined {
  return entry.type === 'command' ? parseCommand(entry.command)?.operation : undefined;
}

/** A leader has no entry of its own term between its election and its no-op. */
export function lastInheritedIndex(leader: NodeView): number {
  const own = leader.log.find(({ term }) => term === leader.term);
  return own === undefined ? lastIndexOf(leader) : own.index - 1;
}
