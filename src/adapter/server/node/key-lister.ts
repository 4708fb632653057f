import { MAX_LISTING_WAIT_MS } from '../config/limits.ts';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { KvStateMachine } from '../../../core/kv/state-machine.ts';

/** A list visits slices of this many keys until it has used {@link TURN_MS} of a turn of the event loop. */
export const SLICE_KEYS = 10_000;
const TURN_MS = 4;

export const LISTER_BUSY_MESSAGE = 'Too many listings of keys wait on this node. Try again later.';

/** Selects keys, in the order of their UTF-16 code units. */
export interface KeyRange {
  /** Default: all keys. */
  readonly prefix?: string | undefined;
  /** Only keys that come after this one. */
  readonly after?: string | undefined;
  /** The most keys. Default: no limit. */
  readonly limit?: number | undefined;
}

/** Lists keys over several turns of the event loop, because the store has no sorted index and its node must go on working. */
export class KeyLister {
  readonly #node: { readonly store: Pick<KvStateMachine, 'keys'> };
  /** Lists are made one after the other, so that only one copy of the keys and one selection take memory. */
  #last: Promise<unknown> = Promise.resolve();
  /** All lists that are requested before the next copy of the keys share it. */
  #nextCopy: { keys?: readonly string[] } = {};

  constructor(node: { readonly store: Pick<KvStateMachine, 'keys'> }) {
    this.#node = node;
  }

  /**
   * The first keys of the range at one moment during the call, sorted. Resolves to undefined if earlier lists take too long, or once
   * `isAbandoned` returns true.
   */
  list(range: KeyRange, isAbandoned = (): boolean => false): Promise<readonly string[] | undefined> {
    const deadlineMs = performance.now() + MAX_LISTING_WAIT_MS;
    const copy = this.#nextCopy;
    const listed = this.#last.then(() => {
      if (isAbandoned() || performance.now() > deadlineMs) return undefined;
      if (copy === this.#nextCopy) this.#nextCopy = {};
      copy.keys ??= this.#node.store.keys();
      return selectKeys(copy.keys, range, isAbandoned);
    });
    this.#last = listed.then(ignore, ignore);
    return listed;
  }
}

async function selectKeys(
  keys: readonly string[],
  { prefix = '', after = '', limit = Infinity }: KeyRange,
  isAbandoned: () => boolean,
): Promise<readonly string[] | undefined> {
  const found: string[] = [];
  /** The last key that can still be among the first ones. */
  let last: string | undefined;
  let turnEndMs = -Infinity;
  for (let from = 0; from < keys.length; from += SLICE_KEYS) {
    if (performance.now() >= turnEndMs) {
      await nextTurn();
      if (isAbandoned()) return undefined;
      turnEndMs = performance.now() + TURN_MS;
    }
    for (const key of keys.slice(from, from + SLICE_KEYS)) {
      if (key > after && key.startsWith(prefix) && (last === undefined || key < last)) found.push(key);
    }
    if (found.length > limit) {
      found.sort().length = limit;
      last = found.at(-1);
    }
  }
  return found.sort();
}

function ignore(): void {
  // The caller of the list gets its result or its error.
}
