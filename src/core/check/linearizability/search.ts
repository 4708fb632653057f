import { firstWhere } from '../../base/first-where.ts';
import { Candidates } from './candidates.ts';
import {
  APPEND,
  type CompiledHistory,
  type HistoryOperation,
  IMPOSSIBLE,
  NO_STATE,
  READ,
  READ_OTHER,
  SWAP,
  WRITE,
} from './compiled-history.ts';
import { EntryList, RequiredStates } from './entry-list.ts';

export interface SearchLimits {
  readonly maxConfigurations: number;
  /** The memory for visited configurations, in words of 4 bytes. */
  readonly maxCacheWords: number;
  /** The number of texts that appends may create. */
  readonly maxStates: number;
}

export type SearchResult = (
  | {
      readonly type: 'linearizable';
      /** All required operations, and the pending ones that explain them. */
      readonly linearization: readonly HistoryOperation[];
    }
  | { readonly type: 'not-linearizable' }
  /** The search reached a limit. */
  | { readonly type: 'unknown' }
) & {
  /** The number of configurations that the search visited. */
  readonly configurations: number;
};

/**
 * Looks for a linearization of the operations on one key: an order that respects real time and explains every result.
 *
 * This is the search of Wing and Gong ("Testing and verifying concurrent objects", 1993). From the operations that are invoked before
 * the first return, it picks one that is possible in the present state, applies it, and continues with the rest. If none is possible,
 * it backtracks. As in Lowe ("Testing for linearizability", 2017), it visits no configuration (the set of linearized operations, and
 * the state) twice. It tries fewer operations because of these rules, each of which keeps a linearization if there is one:
 *
 * - A read that matches the present state is linearized at once.
 * - Of operations that do the same, the one that returns first comes first.
 * - A write is linearized early only if an open operation observes it. If none does, it waits until it returns, and is hidden:
 *   inserted just before the last write.
 * - A state that another operation has to observe is kept, unless a remaining operation can restore it in time.
 * - A pending operation takes effect only if an open operation observes the result.
 */
export function search(history: CompiledHistory, limits: SearchLimits): SearchResult {
  return new Search(history, limits).run();
}

/** A linearized operation, with the configuration before it. For the numbers of choices see {@link Candidates}. */
interface Step {
  readonly choice: number;
  readonly state: number;
  readonly mustBeObserved: boolean;
  readonly hideLimit: number;
}

/** A configuration to which the search can backtrack. Its remaining choices follow `start` in the list of choices. */
interface Branch {
  readonly start: number;
  readonly steps: number;
  readonly nextToReturn: number;
}

class Search {
  readonly #history: CompiledHistory;
  readonly #limits: SearchLimits;
  readonly #entries: EntryList;
  readonly #required: RequiredStates | undefined;
  readonly #candidates: Candidates;
  readonly #cache: ConfigurationCache;
  readonly #steps: Step[] = [];
  readonly #branches: Branch[] = [];
  /** The choices of all branches that are not tried yet. */
  readonly #choices: number[] = [];
  #configurations = 0;
  #key = new Uint32Array(64);

  // The present configuration; see the type Configuration.
  /** One bit for each linearized operation. */
  readonly #linearized: Uint32Array;
  /** By pending group: how many of its operations are linearized. */
  readonly #used: Int32Array;
  #state: number;
  #mustBeObserved = false;
  #hideLimit = -1;
  #nextToReturn = -1;

  constructor(history: CompiledHistory, limits: SearchLimits) {
    this.#history = history;
    this.#limits = limits;
    this.#entries = new EntryList(history.required);
    this.#used = new Int32Array(history.pending.length);
    this.#required = history.hasAppends ? undefined : new RequiredStates(history, this.#entries, this.#used);
    this.#candidates = new Candidates(history, this.#entries, this.#required, this.#used);
    this.#cache = new ConfigurationCache(limits.maxCacheWords);
    this.#linearized = new Uint32Array((history.required.length >> 5) + 1);
    this.#state = history.initial;
  }

  run(): SearchResult {
    const type = this.#isImpossible() ? 'not-linearizable' : this.#explore();
    const configurations = this.#configurations;
    return type === 'linearizable'
      ? { type, configurations, linearization: linearizationOf(this.#history, this.#steps) }
      : { type, configurations };
  }

  #isImpossible(): boolean {
    if (this.#history.kinds.includes(IMPOSSIBLE)) return true;
    return this.#required !== undefined && (hasZoneConflict(this.#history) || this.#required.isAnyLost);
  }

  #explore(): SearchResult['type'] {
    const { maxConfigurations, maxStates } = this.#limits;
    for (;;) {
      this.#linearizeReads();
      if (this.#nextToReturn === -1) return 'linearizable';
      this.#configurations += 1;
      if (this.#configurations > maxConfigurations || this.#history.states.addedCount > maxStates) return 'unknown';
      if (!this.#branch()) return 'unknown';
      const choice = this.#backtrack();
      if (choice === undefined) return 'not-linearizable';
      this.#linearize(choice);
    }
  }

  /** Linearizes the open reads that match the state, and finds the remaining operation that returns first. */
  #linearizeReads(): void {
    const { next, operationOf, isReturn, end } = this.#entries;
    const { kinds, expected } = this.#history;
    this.#nextToReturn = -1;
    let previous = end;
    for (let entry = next[end] ?? end; entry !== end; entry = next[previous] ?? end) {
      const operation = operationOf[entry] ?? 0;
      if (isReturn[entry] === 1) {
        this.#nextToReturn = operation;
        return;
      }
      const kind = kinds[operation];
      const isExpected = expected[operation] === this.#state;
      if ((kind === READ && isExpected) || (kind === READ_OTHER && !isExpected)) this.#linearize(operation);
      else previous = entry;
    }
  }

  /** Adds the choices of the present configuration, unless it was visited before. Returns false if the cache is full. */
  #branch(): boolean {
    const start = this.#choices.length;
    this.#candidates.collect(this.#choices, {
      state: this.#state,
      nextToReturn: this.#nextToReturn,
      mustBeObserved: this.#mustBeObserved,
      hideLimit: this.#hideLimit,
    });
    if (this.#choices.length === start) return true;
    const visit = this.#visit();
    if (visit === 'covered') this.#choices.length = start;
    else this.#branches.push({ start, steps: this.#steps.length, nextToReturn: this.#nextToReturn });
    return visit !== 'full';
  }

  /** Returns to the last branch with a choice left, and takes that choice. Returns undefined if there is none. */
  #backtrack(): number | undefined {
    for (let branch = this.#branches.at(-1); branch !== undefined; branch = this.#branches.at(-1)) {
      while (this.#steps.length > branch.steps) this.#undo();
      if (this.#choices.length > branch.start) {
        this.#nextToReturn = branch.nextToReturn;
        return this.#choices.pop();
      }
      this.#branches.pop();
    }
    return undefined;
  }

  #linearize(choice: number): void {
    const { required, kinds, results, suffixes, pending, states } = this.#history;
    this.#steps.push({
      choice,
      state: this.#state,
      mustBeObserved: this.#mustBeObserved,
      hideLimit: this.#hideLimit,
    });
    if (choice >= 0) {
      const operation = choice % required.length;
      this.#entries.lift(operation);
      this.#linearized[operation >> 5] = (this.#linearized[operation >> 5] ?? 0) | (1 << (operation & 31));
      if (choice >= required.length) return;
    }
    const group = choice < 0 ? pending[-1 - choice] : undefined;
    if (group !== undefined) this.#used[-1 - choice] = (this.#used[-1 - choice] ?? 0) + 1;
    const kind = group?.kind ?? kinds[choice];
    const result = group?.result ?? results[choice] ?? NO_STATE;
    if (kind === WRITE) this.#hideLimit = this.#entries.returns[this.#nextToReturn] ?? 0;
    if (kind === WRITE || kind === SWAP) this.#state = result;
    if (kind === APPEND) this.#state = states.append(this.#state, group?.suffix ?? suffixes[choice] ?? '');
    // A write that did not have to come now is there to be observed. An append without a result observes nothing itself.
    if (group !== undefined) this.#mustBeObserved = true;
    else if (kind === WRITE) this.#mustBeObserved = choice !== this.#nextToReturn;
    else if (kind !== APPEND || result !== NO_STATE) this.#mustBeObserved = false;
  }

  #undo(): void {
    const step = this.#steps.pop();
    if (step === undefined) return;
    const { choice } = step;
    this.#state = step.state;
    this.#mustBeObserved = step.mustBeObserved;
    this.#hideLimit = step.hideLimit;
    if (choice < 0) {
      this.#used[-1 - choice] = (this.#used[-1 - choice] ?? 0) - 1;
      return;
    }
    const operation = choice % this.#history.required.length;
    this.#entries.unlift(operation);
    this.#linearized[operation >> 5] = (this.#linearized[operation >> 5] ?? 0) & ~(1 << (operation & 31));
  }

  /**
   * Adds the present configuration to the cache. All operations before the first remaining one are linearized, and none that is invoked
   * after the first return. So the key needs only the bits in between.
   */
  #visit(): 'added' | 'covered' | 'full' {
    const { next, isReturn, operationOf, returns, end, first } = this.#entries;
    let entry = returns[this.#nextToReturn] ?? end;
    while (entry !== end && isReturn[entry] === 1) entry = next[entry] ?? end;
    const limit = entry === end ? this.#history.required.length : (operationOf[entry] ?? 0);
    const [firstWord, lastWord] = [first >> 5, (limit - 1) >> 5];
    const maxLength = 3 + Math.max(0, lastWord - firstWord + 1) + 2 * this.#used.length;
    if (this.#key.length < maxLength) this.#key = new Uint32Array(maxLength * 2);
    const key = this.#key;
    let length = 0;
    key[length++] = first;
    key[length++] = this.#state * 2 + (this.#mustBeObserved ? 1 : 0);
    key[length++] = this.#lastHideable() + 1;
    for (let word = firstWord; word <= lastWord; word += 1) key[length++] = this.#linearized[word] ?? 0;
    const core = length;
    for (let group = 0; group < this.#used.length; group += 1) {
      const used = this.#used[group] ?? 0;
      if (used === 0) continue;
      key[length++] = group;
      key[length++] = used;
    }
    return this.#cache.add(key, core, length - core);
  }

  /** The last operation that can be hidden, or -1. It stands for the hide limit: limits with the same operations are equivalent. */
  #lastHideable(): number {
    const { next, operationOf, isReturn, end } = this.#entries;
    let last = -1;
    for (let entry = next[end] ?? end; entry !== end && entry < this.#hideLimit; entry = next[entry] ?? end) {
      const operation = operationOf[entry] ?? 0;
      if (isReturn[entry] === 0 && this.#candidates.canHide(operation, this.#hideLimit)) last = operation;
    }
    return last;
  }
}

/** The order of the steps, with hidden operations inserted before the write that was the last one at the time. */
function linearizationOf({ required, pending, kinds }: CompiledHistory, steps: readonly Step[]): HistoryOperation[] {
  const used = new Int32Array(pending.length);
  const order: HistoryOperation[] = [];
  let lastWrite = 0;
  for (const { choice } of steps) {
    const number = -1 - choice;
    const group = pending[number];
    const operation = group === undefined ? required[choice % required.length] : group.operations[used[number] ?? 0];
    if (group !== undefined) used[number] = (used[number] ?? 0) + 1;
    if (operation === undefined) continue;
    if (choice >= required.length) {
      order.splice(lastWrite, 0, operation);
      lastWrite += 1;
      continue;
    }
    if ((group?.kind ?? kinds[choice]) === WRITE) lastWrite = order.length;
    order.push(operation);
  }
  return order;
}

/** The initial size, in 32-bit words. Most histories that are checked all the time are short. */
const FIRST_WORDS = 1 << 8;

// The words before the key of an entry: the next entry in its bucket, its hash, and the lengths of both parts of the key.
const NEXT = 0;
const HASH = 1;
const CORE = 2;
const USED = 3;
const HEAD = 4;

/**
 * The configurations that a search has visited (Lowe), packed into one array of words. A key has two parts: the core (the linearized
 * operations and the state) and the counts of linearized pending operations. A configuration covers another one with the same core that
 * has used at least as many pending operations.
 */
class ConfigurationCache {
  readonly #maxWords: number;
  #words: Uint32Array;
  #end = 1; // offset 0 means "none"
  #buckets = new Uint32Array(1 << 5);
  #count = 0;

  constructor(maxWords: number) {
    this.#maxWords = maxWords;
    this.#words = new Uint32Array(Math.min(FIRST_WORDS, maxWords));
  }

  /**
   * Adds a configuration. The core is the first `core` words of the key. The next `used` words are pairs of a group and its count, by
   * group. Returns `covered` if a visited configuration covers it, and `full` if there is no room.
   */
  add(key: Uint32Array, core: number, used: number): 'added' | 'covered' | 'full' {
    const hash = hashOf(key, core);
    const bucket = hash & (this.#buckets.length - 1);
    for (let entry = this.#buckets[bucket] ?? 0; entry !== 0; entry = this.#words[entry + NEXT] ?? 0) {
      if (this.#words[entry + HASH] === hash && this.#covers(entry, key, core, used)) return 'covered';
    }
    if (!this.#reserve(HEAD + core + used)) return 'full';
    const words = this.#words;
    const entry = this.#end;
    words[entry + NEXT] = this.#buckets[bucket] ?? 0;
    words[entry + HASH] = hash;
    words[entry + CORE] = core;
    words[entry + USED] = used;
    words.set(key.subarray(0, core + used), entry + HEAD);
    this.#buckets[bucket] = entry;
    this.#end += HEAD + core + used;
    this.#count += 1;
    if (this.#count > this.#buckets.length) this.#rehash();
    return 'added';
  }

  #covers(entry: number, key: Uint32Array, core: number, used: number): boolean {
    const words = this.#words;
    if (words[entry + CORE] !== core) return false;
    const start = entry + HEAD;
    for (let word = 0; word < core; word += 1) if (words[start + word] !== key[word]) return false;
    const end = start + core + (words[entry + USED] ?? 0);
    let own = core;
    for (let pair = start + core; pair < end; pair += 2) {
      while (own < core + used && (key[own] ?? 0) < (words[pair] ?? 0)) own += 2;
      if (own >= core + used || key[own] !== words[pair] || (key[own + 1] ?? 0) < (words[pair + 1] ?? 0)) return false;
    }
    return true;
  }

  #reserve(words: number): boolean {
    const needed = this.#end + words;
    if (needed <= this.#words.length) return true;
    if (needed > this.#maxWords) return false;
    const larger = new Uint32Array(Math.min(this.#maxWords, Math.max(needed, this.#words.length * 2)));
    larger.set(this.#words);
    this.#words = larger;
    return true;
  }

  #rehash(): void {
    const buckets = new Uint32Array(this.#buckets.length * 4);
    for (let entry = 1; entry < this.#end;) {
      const bucket = (this.#words[entry + HASH] ?? 0) & (buckets.length - 1);
      this.#words[entry + NEXT] = buckets[bucket] ?? 0;
      buckets[bucket] = entry;
      entry += HEAD + (this.#words[entry + CORE] ?? 0) + (this.#words[entry + USED] ?? 0);
    }
    this.#buckets = buckets;
  }
}

function hashOf(key: Uint32Array, length: number): number {
  let hash = length;
  for (let word = 0; word < length; word += 1) {
    hash = Math.imul(hash ^ (key[word] ?? 0), 0x9e37_79b1);
    hash ^= hash >>> 15;
  }
  return hash >>> 0;
}

/** The operations that write or observe one value. The value is the state from the first return to the last invocation. */
interface Zone {
  readonly firstReturn: number;
  readonly lastInvocation: number;
}

/**
 * Returns true if the values that only one operation can have written contradict each other (Gibbons and Korach, "Testing shared
 * memories", 1997). Such a value is the state only once. In a forward zone, which ends after it begins, it is the state all the time.
 * So no two forward zones overlap, and no backward zone lies within a forward one. This finds a contradiction at once that a search
 * would find only after it has tried everything before it. For histories without appends.
 */
function hasZoneConflict(history: CompiledHistory): boolean {
  const zones = zonesOf(history);
  const isForward = ({ firstReturn, lastInvocation }: Zone): boolean => firstReturn < lastInvocation;
  const forward = zones.filter(isForward).sort((one, other) => one.firstReturn - other.firstReturn);
  if (forward.some((zone, place) => (forward[place + 1]?.firstReturn ?? Infinity) < zone.lastInvocation)) return true;
  // Forward zones do not overlap, so only the last one that begins before a backward zone can contain it.
  return zones.some((zone) => {
    const around = isForward(zone) ? undefined : forward[countBefore(forward, zone.lastInvocation) - 1];
    return around !== undefined && zone.firstReturn < around.lastInvocation;
  });
}

function zonesOf({ required, kinds, expected, results, pending, states, initial }: CompiledHistory): Zone[] {
  const writers = new Int32Array(states.size);
  const firstReturn = new Float64Array(states.size).fill(Infinity);
  const lastInvocation = new Float64Array(states.size).fill(-Infinity);
  const include = (state: number, invokedAt: number, returnedAt: number): void => {
    firstReturn[state] = Math.min(firstReturn[state] ?? 0, returnedAt);
    lastInvocation[state] = Math.max(lastInvocation[state] ?? 0, invokedAt);
  };
  for (const [operation, { invokedAt, returnedAt }] of required.entries()) {
    const kind = kinds[operation];
    const result = results[operation] ?? 0;
    if (kind === READ || kind === SWAP) include(expected[operation] ?? 0, invokedAt, returnedAt);
    if (kind !== WRITE && kind !== SWAP) continue;
    include(result, invokedAt, returnedAt);
    writers[result] = (writers[result] ?? 0) + 1;
  }
  for (const { result, operations } of pending) {
    writers[result] = (writers[result] ?? 0) + operations.length;
    for (const { invokedAt } of operations) include(result, invokedAt, Infinity);
  }
  firstReturn[initial] = -Infinity;
  writers[initial] = (writers[initial] ?? 0) + 1;
  // Without a return, a pending write may never have taken effect.
  return Array.from(writers, (count, state) => ({
    count,
    firstReturn: firstReturn[state] ?? 0,
    lastInvocation: lastInvocation[state] ?? 0,
  })).filter((zone) => zone.count === 1 && zone.firstReturn < Infinity && zone.lastInvocation > -Infinity);
}

/** The number of zones that begin before the time. */
function countBefore(zones: readonly Zone[], time: number): number {
  return firstWhere(zones.length, (place) => (zones[place]?.firstReturn ?? 0) >= time);
}
