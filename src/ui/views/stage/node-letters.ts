import type { NodeId } from '../../../core/raft/types.ts';

/** The keys of the items in a node's menu. */
export const NODE_KEYS: ReadonlySet<string> = new Set(['K', 'R', 'P', 'T', 'L', 'I', 'H', 'S']);

/** The key that starts a write to the node. */
export const WRITE_KEY = 'W';

/** The key that opens the menu of a message from or to the node. */
export const MESSAGE_KEY = 'M';

export function isNodeKey(key: string): boolean {
  return [...NODE_KEYS, WRITE_KEY, MESSAGE_KEY].includes(key.toUpperCase());
}

/** The command that writes to only that node. */
export function writeLineFor(node: NodeId): string {
  return `x=7 on ${node.slice(1)}`;
}
