import { fits } from '../../../core/base/utf8.ts';
import { type KvCommand, MAX_VALUE_BYTES, type Operation } from '../../../core/kv/command.ts';
import { checkOperation } from '../../../core/kv/limits.ts';
import { parseCommand } from '../../../core/kv/parse-command.ts';
import { isKeyKnown } from '../../../core/timeline/view/known-keys.ts';
import { entryAt, type NodeView, type View } from '../../../core/timeline/view/view.ts';

interface UnseenWrites {
  /** The commands that have certainly changed the store, with the indexes of their entries. */
  readonly writes: readonly { readonly index: number; readonly command: KvCommand }[];
  /** The log lacks some of the entries, or the effect of one is unknown. */
  readonly isLowerBound: boolean;
}

/** The value of a key, which can be absent. Undefined if it is unknown. */
type Known = { readonly value: string | undefined } | undefined;

/**
 * Finds the writes among the entries after `after` and up to `upTo`, which the nodes have applied out of the page's sight.
 *
 * A log has no results, so this repeats what the store does. A command that is earlier in the log too is a retry. A deletion and a
 * compare-and-set depend on the value of their key, which comes from an earlier entry, or from a store that the page had at `after`.
 */
export function findUnseenWrites(node: NodeView, after: number, upTo: number, before: View): UnseenWrites {
  const firstIndex = node.base.index + 1;
  const lastSeen = Object.values(before.nodes).filter(({ lastApplied }) => lastApplied === after);
  let isLowerBound = firstIndex > after + 1;
  const stores = isLowerBound ? [] : lastSeen;
  const values = new Map<string, Known>();
  const findValue = (key: string): Known => {
    if (values.has(key)) return values.get(key);
    // A silent node keeps the store that it had.
    const knower = stores.find((one) => isKeyKnown({ ...one, silence: undefined }, key));
    return knower && { value: knower.store.get(key) };
  };
  const names = new Set<string>();
  const writes: { index: number; command: KvCommand }[] = [];
  for (let index = firstIndex; index <= upTo; index += 1) {
    const entry = entryAt(node, index);
    if (entry === undefined) return { writes, isLowerBound: true };
    const command = entry.type === 'command' ? parseCommand(entry.command) : undefined;
    if (command === undefined) continue;
    const { client, session, sequence, operation } = command;
    const name = `${client} ${session} ${sequence}`;
    const isRetry = names.has(name);
    names.add(name);
    if (index <= after || isRetry) continue;
    const effect = findEffect(operation, findValue(operation.key));
    if (effect === 'none') continue;
    values.set(operation.key, effect.next);
    if (effect.isCertain) writes.push({ index, command });
    else isLowerBound = true;
  }
  return { writes, isLowerBound };
}

function findEffect(operation: Operation, known: Known): 'none' | { next: Known; isCertain: boolean } {
  if (checkOperation(operation) !== undefined) return 'none';
  switch (operation.type) {
    case 'get':
      return 'none';
    case 'set':
      return { next: { value: operation.value }, isCertain: true };
    case 'append': {
      const value = (known?.value ?? '') + operation.value;
      return fits(value, MAX_VALUE_BYTES) ? { next: known && { value }, isCertain: true } : 'none';
    }
    case 'delete':
      if (known !== undefined && known.value === undefined) return 'none';
      return { next: { value: undefined }, isCertain: known !== undefined };
    case 'compare-and-set':
      if (known !== undefined && known.value !== operation.expected) return 'none';
      return { next: known && { value: operation.value }, isCertain: known !== undefined };
  }
}
