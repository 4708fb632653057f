import { setImmediate as nextTurn } from 'node:timers/promises';
import type { KvStateMachine } from '../../kv/state-machine.ts';

/** The keys that one turn of the event loop visits. */
export const SLICE_KEYS = 10_000;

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
  /** Lists are made one after the other, because each holds a copy of all keys. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(node: { readonly store: Pick<KvStateMachine, 'keys'> }) {
    this.#node = node;
  }

  /** The first keys of the range at one moment during the call, sorted. The list is incomplete once `isAbandoned` returns true. */
  list(range: KeyRange, isAbandoned = (): boolean => false): Promise<readonly string[]> {
    const listed = this.#last.then(() => this.#select(range, isAbandoned));
    this.#last = listed.then(ignore, ignore);
    return listed;
  }

  async #select(
    { prefix = '', after = '', limit = Infinity }: KeyRange,
    isAbandoned: () => boolean,
  ): Promise<readonly string[]> {
    const keys = isAbandoned() ? [] : this.#node.store.keys();
    const found: string[] = [];
    /** The last key that can still be among the first ones. */
    let last: string | undefined;
    for (let from = 0; from < keys.length && !isAbandoned(); from += SLICE_KEYS) {
      for (const key of keys.slice(from, from + SLICE_KEYS)) {
        if (key > after && key.startsWith(prefix) && (last === undefined || key < last)) found.push(key);
      }
      if (found.length > limit) {
        found.sort().length = limit;
        last = found.at(-1);
      }
      await nextTurn();
    }
    return found.sort();
  }
}

function ignore(): void {
  // The caller of the list gets its result or its error.
}
