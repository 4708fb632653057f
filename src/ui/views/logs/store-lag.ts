import { operationOf } from '../../../core/timeline/view/selectors.ts';
import { entryAt, type NodeView, termAt } from '../../../core/timeline/view/view.ts';

/** A node can be far behind, and each cell asks. */
const MAX_SEARCHED_ENTRIES = 1_000;

/** Returns true if the node's log has a write of the key that the reference has applied, and the node has not. */
export function hasUnappliedWrite(node: NodeView, reference: NodeView | undefined, key: string): boolean {
  if (reference?.store.has(key) !== true) return false;
  const last = Math.min(reference.lastApplied, node.lastApplied + MAX_SEARCHED_ENTRIES);
  for (let index = node.lastApplied + 1; index <= last; index += 1) {
    const entry = entryAt(node, index);
    if (entry === undefined || entry.term !== termAt(reference, index)) continue;
    const operation = operationOf(entry);
    if (operation?.key === key && operation.type !== 'get' && operation.type !== 'delete') return true;
  }
  return false;
}
