import type { NodeView } from './view.ts';

// A real node reports only its first keys, and later the writes that it applies. So a key that the view lacks may well be on the node.

/** Returns true if the view has all keys of the node. From a loss of contact until the next report, it has none. */
export function hasAllKeys({ omittedKeys, silence }: NodeView): boolean {
  return omittedKeys === 0 && silence === undefined;
}

/** Returns true if the view has the node's value of the key, or knows that the node has none. */
export function isKeyKnown(node: NodeView, key: string): boolean {
  return hasAllKeys(node) || node.store.has(key);
}
