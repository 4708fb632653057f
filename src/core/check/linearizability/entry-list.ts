import { firstWhere } from '../../base/first-where.ts';
import { type CompiledHistory, type HistoryOperation, READ, SWAP, WRITE } from './compiled-history.ts';

/**
 * The invocations and returns ("entries") of the operations that are not linearized yet, as a doubly linked list in real-time order
 * (Wing and Gong; Lowe). {@link lift} removes an operation in constant time, and {@link unlift} restores the last one lifted.
 */
export class EntryList {
  /** The head of the list, before its first and after its last entry. */
  readonly end: number;
  /** By entry. */
  readonly operationOf: Int32Array;
  /** By entry: 1 for a return, 0 for an invocation. */
  readonly isReturn: Uint8Array;
  readonly next: Int32Array;
  readonly #previous: Int32Array;
  /** By operation: the entries of its invocation and its return. A lower number is earlier. */
  readonly invocations: Int32Array;
  readonly returns: Int32Array;
  /** By operation: 1 if it is lifted. */
  readonly isLinearized: Uint8Array;

  /** The operations must be in order of invocation. */
  constructor(operations: readonly HistoryOperation[]) {
    const count = operations.length;
    this.end = 2 * count;
    this.operationOf = new Int32Array(2 * count + 1).fill(-1);
    this.isReturn = new Uint8Array(2 * count + 1);
    this.next = new Int32Array(2 * count + 1);
    this.#previous = new Int32Array(2 * count + 1);
    this.invocations = new Int32Array(count);
    this.returns = new Int32Array(count);
    this.isLinearized = new Uint8Array(count);
    const returnedAt = (operation: number): number => operations[operation]?.returnedAt ?? Infinity;
    const byReturn = Array.from(operations.keys()).sort((one, other) => returnedAt(one) - returnedAt(other));
    this.#previous[0] = this.end;
    let invoked = 0;
    for (let entry = 0; entry < this.end; entry += 1) {
      const returning = byReturn[entry - invoked] ?? -1;
      // Invocations come first: operations that meet at one moment are concurrent.
      const isReturn = invoked >= count || (operations[invoked]?.invokedAt ?? 0) > returnedAt(returning);
      const operation = isReturn ? returning : invoked;
      this.operationOf[entry] = operation;
      this.isReturn[entry] = isReturn ? 1 : 0;
      (isReturn ? this.returns : this.invocations)[operation] = entry;
      if (!isReturn) invoked += 1;
      this.next[entry] = entry + 1;
      this.#previous[entry + 1] = entry;
    }
  }

  /** The remaining operation that was invoked first. */
  get first(): number {
    return this.operationOf[this.next[this.end] ?? 0] ?? -1;
  }

  lift(operation: number): void {
    this.isLinearized[operation] = 1;
    this.#unlink(this.invocations[operation] ?? 0);
    this.#unlink(this.returns[operation] ?? 0);
  }

  unlift(operation: number): void {
    this.isLinearized[operation] = 0;
    this.#link(this.returns[operation] ?? 0);
    this.#link(this.invocations[operation] ?? 0);
  }

  #unlink(entry: number): void {
    const previous = this.#previous[entry] ?? 0;
    const next = this.next[entry] ?? 0;
    this.next[previous] = next;
    this.#previous[next] = previous;
  }

  #link(entry: number): void {
    this.next[this.#previous[entry] ?? 0] = entry;
    this.#previous[this.next[entry] ?? 0] = entry;
  }
}

/** Finds states that an operation still has to observe, but that no remaining operation can produce in time. Without appends only. */
export class RequiredStates {
  readonly #history: CompiledHistory;
  readonly #entries: EntryList;
  /** By pending group: how many of its operations are linearized. */
  readonly #used: Int32Array;
  /** By state: the operations that must observe it, and those that produce it, by return. */
  readonly #observers: readonly number[][];
  readonly #producers: readonly number[][];
  /** By state: the pending groups that produce it. */
  readonly #pendingProducers: readonly number[][];

  constructor(history: CompiledHistory, entries: EntryList, used: Int32Array) {
    this.#history = history;
    this.#entries = entries;
    this.#used = used;
    const createLists = (): number[][] => Array.from({ length: history.states.size }, () => []);
    this.#observers = createLists();
    this.#producers = createLists();
    this.#pendingProducers = createLists();
    const { returns } = entries;
    const byReturn = Array.from(returns.keys()).sort((one, other) => (returns[one] ?? 0) - (returns[other] ?? 0));
    for (const operation of byReturn) {
      const kind = history.kinds[operation];
      if (kind === READ || kind === SWAP) this.#observers[history.expected[operation] ?? 0]?.push(operation);
      if (kind === WRITE || kind === SWAP) this.#producers[history.results[operation] ?? 0]?.push(operation);
    }
    for (const [group, { result }] of history.pending.entries()) this.#pendingProducers[result]?.push(group);
  }

  /** True if an operation has to observe a state that is not the initial one and that no operation produces in time. */
  get isAnyLost(): boolean {
    return this.#observers.some((_, state) => state !== this.#history.initial && this.isLost(state, 0));
  }

  /**
   * Returns true if leaving the state makes the history impossible. All operations that return before the entry `from` are linearized.
   * `observer` is about to observe the state, and `producer` can no longer produce it.
   */
  isLost(state: number, from: number, observer = -1, producer = -1): boolean {
    const { isLinearized, returns, invocations } = this.#entries;
    const observers = this.#observers[state] ?? [];
    let place = this.#firstAfter(observers, from);
    while (place < observers.length && (isLinearized[observers[place] ?? 0] === 1 || observers[place] === observer)) {
      place += 1;
    }
    const next = observers[place];
    if (next === undefined) return false;
    const producers = this.#producers[state] ?? [];
    for (let position = this.#firstAfter(producers, from); position < producers.length; position += 1) {
      const other = producers[position] ?? 0;
      const isInTime = (invocations[other] ?? 0) < (returns[next] ?? 0);
      if (isLinearized[other] === 0 && other !== producer && isInTime) return false;
    }
    const { pending, required } = this.#history;
    const returnedAt = required[next]?.returnedAt ?? Infinity;
    return !(this.#pendingProducers[state] ?? []).some((group) => {
      const unused = pending[group]?.operations[this.#used[group] ?? 0];
      return unused !== undefined && unused.invokedAt <= returnedAt;
    });
  }

  /** The first position in a list whose operation returns at the entry or later. */
  #firstAfter(operations: readonly number[], entry: number): number {
    const { returns } = this.#entries;
    return firstWhere(operations.length, (place) => (returns[operations[place] ?? 0] ?? 0) >= entry);
  }
}
