import type { Operation } from '../../kv/command.ts';
import { parseCommand } from '../../kv/parse-command.ts';
import type { Entry } from '../../raft/types.ts';
import type { NodeView, View } from '../../timeline/view/view.ts';

/** The nodes that are neither down nor halted. A paused node keeps its beliefs, so it counts. */
export function listRunning({ world, nodes }: View): readonly NodeView[] {
  return world.nodes
    .flatMap((id) => nodes[id] ?? [])
    .filter(({ id, halted }) => halted === undefined && world.machines[id]?.status !== 'down');
}

export function operationOf(entry: Entry): Operation | undefined {
  return entry.type === 'command' ? parseCommand(entry.command)?.operation : undefined;
}
