import type { Map as ImmutableMap } from 'immutable';
import type { NodeId } from '../../../core/raft/types.ts';
import { type NodeView, tellsLog, type View } from '../../../core/timeline/view/view.ts';
import { hasAllKeys, isKeyKnown } from '../../../core/timeline/view/known-keys.ts';
import { isRemoved } from '../../../play/narration/moment/node-status.ts';

/** Why the keys of a node are not compared with the others. */
export function absenceOf(view: View, id: NodeId): 'removed' | 'down' | undefined {
  if (isRemoved(view, id)) return 'removed';
  return view.world.machines[id]?.status === 'down' ? 'down' : undefined;
}

/** Returns true if a node is down or removed, or if another program runs it that does not report its keys. */
export function isSilent(view: View, id: NodeId): boolean {
  const node = view.nodes[id];
  if (node === undefined || absenceOf(view, id) !== undefined) return true;
  return node.store.size === 0 && !tellsLog(node);
}

export interface StoreRows {
  /** The known keys on running nodes, sorted. */
  readonly keys: readonly string[];
  /** Set if a compared node may have further keys. The stores can then differ in more keys than those that are counted. */
  readonly isPartial?: true;
  /** The running node that has applied the most entries. The others are compared with it. */
  readonly reference: NodeId | undefined;
  /** Running nodes that differ from the reference, with the number of differing keys. */
  readonly differing: readonly { readonly node: NodeId; readonly keys: number }[];
  /** The keys in which any node differs. */
  readonly differingKeys: ReadonlySet<string>;
}

type Store = ImmutableMap<string, string>;

const byNumberInText = new Intl.Collator('en', { numeric: true });

/**
 * Compares the stores of running nodes, as far as they are known. With the `previous` result, it sorts the keys only if they changed.
 */
export function storeRows(view: View, previous?: StoreRows): StoreRows {
  const running = findCompared(view);
  const reference = findReference(running);
  if (reference === undefined) return { keys: [], reference: undefined, differing: [], differingKeys: new Set() };
  const distinct = [...new Set(running.map(({ store }) => store))];
  const unequal = new Map(distinct.map((store) => [store, listDifferences(reference.store, store)]));
  const differences = new Map(
    running.map((node) => [
      node.id,
      unequal.get(node.store)?.filter((key) => isKeyKnown(node, key) && isKeyKnown(reference, key)) ?? [],
    ]),
  );
  return {
    keys: keysOf(distinct, previous?.keys ?? []),
    ...(!running.every(hasAllKeys) && { isPartial: true }),
    reference: reference.id,
    differingKeys: new Set([...differences.values()].flat()),
    differing: running.flatMap(({ id }) => {
      const keys = differences.get(id)?.length ?? 0;
      return keys === 0 ? [] : [{ node: id, keys }];
    }),
  };
}

function findCompared(view: View): readonly NodeView[] {
  return view.world.nodes.flatMap((id) => {
    const node = view.nodes[id];
    return node === undefined || isSilent(view, id) ? [] : [node];
  });
}

function findReference(nodes: readonly NodeView[]): NodeView | undefined {
  let reference = nodes[0];
  for (const node of nodes) {
    if (node.lastApplied > (reference?.lastApplied ?? 0)) reference = node;
    else if (node.lastApplied === reference?.lastApplied && node.role === 'leader') reference = node;
  }
  return reference;
}

function listDifferences(reference: Store, store: Store): readonly string[] {
  if (store === reference) return [];
  const keys: string[] = [];
  let shared = 0;
  for (const [key, value] of store) {
    const mine = reference.get(key);
    if (mine !== undefined) shared += 1;
    if (mine !== value) keys.push(key);
  }
  if (shared < reference.size) for (const key of reference.keys()) if (!store.has(key)) keys.push(key);
  return keys;
}

function keysOf(stores: readonly Store[], previous: readonly string[]): readonly string[] {
  const keys = new Set<string>();
  for (const store of stores) for (const key of store.keys()) keys.add(key);
  if (keys.size === previous.length && previous.every((key) => keys.has(key))) return previous;
  return [...keys].sort(byNumberInText.compare);
}

/** Above this number of values, the stores are compared less often. */
const MANY_VALUES = 10_000;
const COMPARE_EVERY_MS = 500;

/** Compares the stores of one view after another, no more often than they change; large ones every half second while time passes. */
export class StoreComparison {
  readonly #wallMs: () => number;
  #rows: StoreRows | undefined;
  #compared: readonly unknown[] = [];
  #atMs = 0;

  constructor(wallMs: () => number = () => performance.now()) {
    this.#wallMs = wallMs;
  }

  /** `isPlaying`: another view follows soon, so that a comparison that is left out now is made then. */
  of(view: View, isPlaying: boolean): StoreRows {
    const nodes = findCompared(view);
    const parts = [findReference(nodes)?.id, ...nodes.flatMap((node) => [node.id, node.store, hasAllKeys(node)])];
    const same = parts.length === this.#compared.length && parts.every((part, place) => part === this.#compared[place]);
    if (this.#rows !== undefined && same) return this.#rows;
    const values = nodes.reduce((sum, { store }) => sum + store.size, 0);
    const nowMs = this.#wallMs();
    const canWait = isPlaying && values > MANY_VALUES && nowMs - this.#atMs < COMPARE_EVERY_MS;
    if (this.#rows !== undefined && canWait) return this.#rows;
    this.#rows = storeRows(view, this.#rows);
    this.#compared = parts;
    this.#atMs = nowMs;
    return this.#rows;
  }
}
