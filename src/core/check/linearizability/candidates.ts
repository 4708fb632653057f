import { APPEND, type CompiledHistory, NO_STATE, READ, READ_OTHER, SWAP, WRITE } from './compiled-history.ts';
import type { EntryList, RequiredStates } from './entry-list.ts';

// The order in which candidates are tried.
const GIVES_NEXT_READ = 0;
const GIVES_OBSERVED = 1;
const HIDDEN = 2;
const REQUIRED = 3;
const PENDING_OBSERVED = 4;
const PENDING = 5;

/** Without appends, the next read only decides the order of the candidates. It is searched within this many entries. */
const LOOK_AHEAD = 128;

/** The part of a configuration that decides which operations can come next. */
export interface Configuration {
  readonly state: number;
  /** The remaining operation that returns first. Everything linearized now is invoked before that return. */
  readonly nextToReturn: number;
  /** True if the last write was linearized early for an observer that has not come yet. */
  readonly mustBeObserved: boolean;
  /** Operations invoked before this entry can be hidden: inserted just before the last write, which overwrites them. */
  readonly hideLimit: number;
}

/**
 * Finds the operations that can be linearized next. A write or append is a candidate only in two cases: an open operation observes
 * its result, or it returns first. Any other write is not observed before the next write. It can wait until it returns, and be hidden
 * then. ("Open" means invoked before the first return.)
 */
export class Candidates {
  readonly #history: CompiledHistory;
  readonly #entries: EntryList;
  readonly #required: RequiredStates | undefined;
  readonly #used: Int32Array;
  /** Counts the calls of {@link collect}. The arrays below hold marks, which are valid if they equal it. */
  #round = 0;
  /** By state: marks what an open operation observes, and what an operation observes that is invoked before the next read returns. */
  readonly #isObserved: Int32Array;
  readonly #isObservedSoon: Int32Array;
  readonly #observed: number[] = [];
  readonly #observedSoon: number[] = [];
  /** True if an open operation observes any state but the present one. */
  #isOtherObserved = false;
  /** The state that the remaining read which returns first observes. */
  #nextRead = NO_STATE;
  /** By transition, and whether it can be hidden: marks that there is a candidate, with its position among the candidates. */
  readonly #isFound: Int32Array;
  readonly #positions: Int32Array;
  readonly #ranks: number[] = [];
  #configuration: Configuration = { state: 0, nextToReturn: 0, mustBeObserved: false, hideLimit: -1 };

  constructor(history: CompiledHistory, entries: EntryList, required: RequiredStates | undefined, used: Int32Array) {
    this.#history = history;
    this.#entries = entries;
    this.#required = required;
    this.#used = used;
    this.#isObserved = new Int32Array(history.states.size);
    this.#isObservedSoon = new Int32Array(history.states.size);
    this.#isFound = new Int32Array(2 * history.transitionCount);
    this.#positions = new Int32Array(2 * history.transitionCount);
  }

  /**
   * Adds the candidates to `choices`, the best one last. A choice is the number of an operation, that number plus the count of
   * operations if it must be hidden, or -1 minus the number of a pending group.
   */
  collect(choices: number[], configuration: Configuration): void {
    this.#configuration = configuration;
    this.#round += 1;
    this.#findObservers();
    if (this.#history.hasAppends) this.#findNextRead();
    const start = choices.length;
    this.#addHidden(choices);
    this.#addRequired(choices);
    this.#addPending(choices);
    if (choices.length - start < 2) return;
    if (!this.#history.hasAppends) this.#findNextRead();
    this.#sort(choices, start);
  }

  /** Returns true if the operation can be inserted just before the last write. */
  canHide(operation: number, hideLimit: number): boolean {
    const { kinds, results } = this.#history;
    const isBlind = kinds[operation] === WRITE || (kinds[operation] === APPEND && results[operation] === NO_STATE);
    return isBlind && (this.#entries.invocations[operation] ?? 0) < hideLimit;
  }

  #findObservers(): void {
    const { next, operationOf, isReturn, end } = this.#entries;
    const { kinds, expected, results, pending } = this.#history;
    this.#isOtherObserved = false;
    this.#observed.length = 0;
    for (let entry = next[end] ?? end; entry !== end && isReturn[entry] === 0; entry = next[entry] ?? end) {
      const operation = operationOf[entry] ?? 0;
      const state = expected[operation] ?? 0;
      const kind = kinds[operation];
      if (kind === READ || kind === SWAP) this.#mark(state, this.#isObserved, this.#observed);
      if (kind === APPEND) this.#mark(results[operation] ?? 0, this.#isObserved, this.#observed);
      if (kind === READ_OTHER && state === this.#configuration.state) this.#isOtherObserved = true;
    }
    const returnedAt = this.#history.required[this.#configuration.nextToReturn]?.returnedAt ?? Infinity;
    for (let group = 0; group < pending.length; group += 1) {
      const step = pending[group];
      if (step?.kind !== SWAP || !this.#hasUnused(group, returnedAt)) continue;
      this.#mark(step.expected, this.#isObserved, this.#observed);
    }
  }

  #findNextRead(): void {
    const { next, operationOf, isReturn, end } = this.#entries;
    const { kinds, expected, results, required, pending, hasAppends } = this.#history;
    this.#nextRead = NO_STATE;
    this.#observedSoon.length = 0;
    let returnedAt = Infinity;
    let left = hasAppends ? Infinity : LOOK_AHEAD;
    for (let entry = next[end] ?? end; entry !== end && left > 0; entry = next[entry] ?? end) {
      left -= 1;
      const operation = operationOf[entry] ?? 0;
      const kind = kinds[operation];
      if (isReturn[entry] === 1 && kind === READ) {
        this.#nextRead = expected[operation] ?? NO_STATE;
        returnedAt = required[operation]?.returnedAt ?? Infinity;
        break;
      }
      if (isReturn[entry] === 1 || !hasAppends || kind === WRITE) continue;
      const state = (kind === APPEND ? results[operation] : expected[operation]) ?? NO_STATE;
      this.#mark(state, this.#isObservedSoon, this.#observedSoon);
    }
    if (!hasAppends) return;
    for (let group = 0; group < pending.length; group += 1) {
      const step = pending[group];
      if (step?.kind !== SWAP || !this.#hasUnused(group, returnedAt)) continue;
      this.#mark(step.expected, this.#isObservedSoon, this.#observedSoon);
    }
  }

  #mark(state: number, marks: Int32Array, list: number[]): void {
    if (state === NO_STATE || marks[state] === this.#round) return;
    marks[state] = this.#round;
    list.push(state);
  }

  /** Returns true if the pending group has an unused operation that was invoked by then. */
  #hasUnused(group: number, time: number): boolean {
    const unused = this.#history.pending[group]?.operations[this.#used[group] ?? 0];
    return unused !== undefined && unused.invokedAt <= time;
  }

  #addHidden(choices: number[]): void {
    const { nextToReturn, state, hideLimit } = this.#configuration;
    if (!this.canHide(nextToReturn, hideLimit)) return;
    const result = this.#history.results[nextToReturn] ?? NO_STATE;
    if (result !== state && this.#required?.isLost(result, this.#firstReturn, -1, nextToReturn) === true) return;
    choices.push(nextToReturn + this.#history.required.length);
  }

  #addRequired(choices: number[]): void {
    const { next, operationOf, isReturn, end } = this.#entries;
    const { kinds, expected, results, suffixes, states } = this.#history;
    const { nextToReturn, state, mustBeObserved } = this.#configuration;
    for (let entry = next[end] ?? end; entry !== end && isReturn[entry] === 0; entry = next[entry] ?? end) {
      const operation = operationOf[entry] ?? 0;
      const kind = kinds[operation];
      if (kind === READ || kind === READ_OTHER || (kind === WRITE && mustBeObserved)) continue;
      if (kind === SWAP && expected[operation] !== state) continue;
      let result = results[operation] ?? NO_STATE;
      if (kind === APPEND) {
        const text = states.append(state, suffixes[operation] ?? '');
        if (text === NO_STATE || (result !== NO_STATE && text !== result)) continue;
        result = text;
      }
      if (kind !== SWAP && operation !== nextToReturn && !this.#isNeeded(result)) continue;
      if (this.#canLeaveStateFor(result, operation)) this.#addOnce(operation, choices);
    }
  }

  #addPending(choices: number[]): void {
    const { required, pending, states } = this.#history;
    const { nextToReturn, state, mustBeObserved } = this.#configuration;
    const returnedAt = required[nextToReturn]?.returnedAt ?? Infinity;
    for (let group = 0; group < pending.length; group += 1) {
      const step = pending[group];
      if (step === undefined || !this.#hasUnused(group, returnedAt)) continue;
      const { kind, expected, result, suffix } = step;
      if ((kind === SWAP && expected !== state) || (kind === WRITE && mustBeObserved)) continue;
      const target = kind === APPEND ? states.append(state, suffix) : result;
      // A write of the present value still helps: other writes can be hidden before it.
      if (target === NO_STATE || (target === state && kind !== WRITE)) continue;
      if (this.#isNeeded(target) && this.#canLeaveStateFor(target)) choices.push(-1 - group);
    }
  }

  /** Returns true if an open operation observes the state, or a text that appends can make of it. */
  #isNeeded(state: number): boolean {
    const { kinds, states, hasAppends } = this.#history;
    const { nextToReturn, state: present } = this.#configuration;
    // With appends, the way to another state can lead through a write of the present one.
    if (this.#isOtherObserved && (hasAppends || state !== present)) return true;
    if (!hasAppends) return this.#isObserved[state] === this.#round;
    // If a write or append returns next, others may have to come before it that are observed only later.
    const isWriteDue = kinds[nextToReturn] === WRITE || kinds[nextToReturn] === APPEND;
    return (isWriteDue ? this.#observedSoon : this.#observed).some((observed) => states.isPrefix(state, observed));
  }

  /** Returns false if another operation still has to observe the present state, which no operation would restore in time. */
  #canLeaveStateFor(result: number, observer = -1): boolean {
    const { state } = this.#configuration;
    return result === state || this.#required?.isLost(state, this.#firstReturn, observer) !== true;
  }

  /** The entry of the first return: all operations that return earlier are linearized. */
  get #firstReturn(): number {
    return this.#entries.returns[this.#configuration.nextToReturn] ?? 0;
  }

  /**
   * Of the operations with one transition, adds only the one that returns first: in any order, it could swap places with another one.
   * For appends this holds only among those that can be hidden, and among those that cannot.
   */
  #addOnce(operation: number, choices: number[]): void {
    const { kinds, transitions } = this.#history;
    const { returns } = this.#entries;
    const isFixed = kinds[operation] === APPEND && !this.canHide(operation, this.#configuration.hideLimit);
    const slot = 2 * (transitions[operation] ?? 0) + (isFixed ? 1 : 0);
    const position = this.#positions[slot] ?? 0;
    if (this.#isFound[slot] !== this.#round) {
      this.#isFound[slot] = this.#round;
      this.#positions[slot] = choices.push(operation) - 1;
    } else if ((returns[operation] ?? 0) < (returns[choices[position] ?? 0] ?? 0)) choices[position] = operation;
  }

  /** Sorts the choices from `start` on by descending rank. There are only a few, so an insertion sort is fast. */
  #sort(choices: number[], start: number): void {
    const ranks = this.#ranks;
    for (let position = start; position < choices.length; position += 1) {
      const choice = choices[position] ?? 0;
      const rank = this.#rankOf(choice);
      let hole = position;
      for (; hole > start && (ranks[hole - 1 - start] ?? 0) <= rank; hole -= 1) {
        choices[hole] = choices[hole - 1] ?? 0;
        ranks[hole - start] = ranks[hole - 1 - start] ?? 0;
      }
      choices[hole] = choice;
      ranks[hole - start] = rank;
    }
  }

  /** The lowest rank is tried first. Required operations with the same rank are ordered by return. */
  #rankOf(choice: number): number {
    const { kinds, results, suffixes, required, pending, states } = this.#history;
    const { state } = this.#configuration;
    const group = choice < 0 ? pending[-1 - choice] : undefined;
    const ranks = 2 * required.length + 1;
    if (choice >= required.length) return (this.#leadsToNextRead(state) ? GIVES_NEXT_READ : HIDDEN) * ranks;
    const isAppend = (group?.kind ?? kinds[choice]) === APPEND;
    const result = isAppend
      ? states.append(state, group?.suffix ?? suffixes[choice] ?? '')
      : (group?.result ?? results[choice] ?? NO_STATE);
    const isObserved = this.#isObserved[result] === this.#round;
    if (group !== undefined) return (isObserved ? PENDING_OBSERVED : PENDING) * ranks;
    const rank = this.#leadsToNextRead(result) ? GIVES_NEXT_READ : isObserved ? GIVES_OBSERVED : REQUIRED;
    return rank * ranks + (this.#entries.returns[choice] ?? 0);
  }

  #leadsToNextRead(state: number): boolean {
    if (this.#nextRead === NO_STATE || state === this.#nextRead) return state === this.#nextRead;
    return this.#history.hasAppends && this.#history.states.isPrefix(state, this.#nextRead);
  }
}
