/** A value that is no string, number or boolean, as its system wrote it. Literals are compared by identity. */
export interface Literal {
  readonly literal: string;
}

/** The value of a key. Undefined means absent, which some systems call nil. */
export type Value = string | number | boolean | Literal | undefined;

export type Call =
  | { readonly type: 'read' }
  | { readonly type: 'write'; readonly value: Value }
  | { readonly type: 'compare-and-set'; readonly expected: Value; readonly value: Value }
  /** Appends text to the value. An absent key counts as the empty text. */
  | { readonly type: 'append'; readonly value: string }
  | { readonly type: 'delete' };

/** The client's knowledge about the outcome of its call. */
export type Outcome =
  /** It took effect. A read with this outcome may have returned anything. */
  | { readonly type: 'ok' }
  /** It took effect, and the key held this value afterwards. A read returned it. */
  | { readonly type: 'saw'; readonly value: Value }
  /** The compare-and-set found a different value than it expected, and changed nothing. */
  | { readonly type: 'mismatch' }
  /** The same, with the value that it found. */
  | { readonly type: 'found'; readonly value: Value }
  /** It had no effect, and the client learned nothing. */
  | { readonly type: 'none' }
  /** It may take effect at any time after its invocation, or never. */
  | { readonly type: 'unknown' };

/**
 * One operation of a history. Times are positions in one order of all invocations and returns, such as lines of a file or events of
 * a timeline. An operation precedes another if it returns before the other is invoked.
 */
export interface HistoryOperation {
  readonly client: string;
  /** Each key is a separate register. The empty text if there is only one. */
  readonly key: string;
  readonly call: Call;
  readonly outcome: Outcome;
  readonly invokedAt: number;
  /** Infinity if the client got no reply. Has no meaning if the outcome is unknown. */
  readonly returnedAt: number;
}

/** Returns true if every linearization contains the operation, because it completed and its result constrains the order. */
export function isRequired({ call, outcome, returnedAt }: HistoryOperation): boolean {
  if (outcome.type === 'unknown' || outcome.type === 'none' || returnedAt === Infinity) return false;
  return !(call.type === 'read' && outcome.type === 'ok');
}

/** Returns true if the operation is pending: it may take effect at any later time, or never. Pending reads do not matter. */
export function isPending({ call, outcome, returnedAt }: HistoryOperation): boolean {
  if (call.type === 'read' || ['none', 'mismatch', 'found'].includes(outcome.type)) return false;
  return outcome.type === 'unknown' || returnedAt === Infinity;
}

/** Stands for a state that does not exist. */
export const NO_STATE = -1;

// The kinds of transitions. They are numbers because a search compares them millions of times.

/** Requires the state `expected`, and keeps it. */
export const READ = 0;
/** Requires any state but `expected`, and keeps it: a failed compare-and-set. */
export const READ_OTHER = 1;
/** Changes any state to `result`. */
export const WRITE = 2;
/** Changes the state `expected` to `result`. */
export const SWAP = 3;
/** Appends `suffix` to the state, which must give `result` unless that is {@link NO_STATE}. */
export const APPEND = 4;
/** Is possible in no state. */
export const IMPOSSIBLE = 5;

interface Transition {
  readonly kind: number;
  readonly expected: number;
  readonly result: number;
  readonly suffix: string;
}

/** Pending operations with the same transition, by invocation. They are interchangeable. */
interface PendingGroup extends Transition {
  readonly operations: HistoryOperation[];
}

/** The operations on one key, with states as numbers and one column per field. */
export interface CompiledHistory {
  /** By invocation. An operation's position here is its number in the search. */
  readonly required: readonly HistoryOperation[];
  readonly kinds: Uint8Array;
  readonly expected: Int32Array;
  readonly results: Int32Array;
  readonly suffixes: readonly string[];
  /** Operations with the same transition have the same number here. */
  readonly transitions: Int32Array;
  readonly transitionCount: number;
  readonly pending: readonly PendingGroup[];
  readonly states: StateTable;
  readonly initial: number;
  /** True if operations append to unknown values, so that the search meets states that the history does not name. */
  readonly hasAppends: boolean;
}

export function compileHistory(operations: readonly HistoryOperation[], initial: Value): CompiledHistory {
  const byInvocation = (one: HistoryOperation, other: HistoryOperation): number => one.invokedAt - other.invokedAt;
  const required = operations.filter(isRequired).sort(byInvocation);
  const pending = operations.filter(isPending).sort(byInvocation);
  const compiler = new Compiler(initial, [...required, ...pending]);
  const columns = {
    kinds: new Uint8Array(required.length),
    expected: new Int32Array(required.length),
    results: new Int32Array(required.length),
    transitions: new Int32Array(required.length),
    suffixes: [] as string[],
  };
  let hasAppends = false;
  for (const [operation, { call, outcome }] of required.entries()) {
    const step = compiler.transitionOf(call, outcome);
    columns.kinds[operation] = step.kind;
    columns.expected[operation] = step.expected;
    columns.results[operation] = step.result;
    columns.transitions[operation] = compiler.numberOf(step);
    columns.suffixes.push(step.suffix);
    hasAppends ||= step.kind === APPEND;
  }
  const groups = new Map<number, PendingGroup>();
  for (const operation of pending) {
    const step = compiler.effectOf(operation.call);
    // An operation that changes nothing can be left out.
    if (step.kind === READ) continue;
    const number = compiler.numberOf(step);
    const group = groups.get(number);
    if (group === undefined) groups.set(number, { operations: [operation], ...step });
    else group.operations.push(operation);
    hasAppends ||= step.kind === APPEND;
  }
  return {
    required,
    transitionCount: compiler.transitionCount,
    pending: [...groups.values()],
    states: compiler.states,
    initial: compiler.states.intern(initial),
    hasAppends,
    ...columns,
  };
}

/** Translates operations into transitions over one table of states. */
class Compiler {
  readonly states = new StateTable();
  readonly #numbers = new Map<string, number>();
  /** The value before an append that gave just its suffix. Undefined if it can be both absent and the empty text. */
  readonly #empty: { readonly value: Value } | undefined;

  constructor(initial: Value, operations: readonly HistoryOperation[]) {
    const values = new Set([initial]);
    let appendsNothing = false;
    for (const { call, outcome } of operations) {
      if (call.type === 'append') appendsNothing ||= call.value === '';
      else if ('value' in call) values.add(call.value);
      if (call.type === 'delete') values.add(undefined);
      if (call.type === 'compare-and-set') values.add(call.expected);
      if (outcome.type === 'saw' || outcome.type === 'found') values.add(outcome.value);
    }
    for (const value of values) this.states.intern(value);
    const canBeEmptyText = values.has('') || appendsNothing;
    if (!canBeEmptyText) this.#empty = { value: undefined };
    else if (!values.has(undefined)) this.#empty = { value: '' };
  }

  get transitionCount(): number {
    return this.#numbers.size;
  }

  numberOf({ kind, expected, result, suffix }: Transition): number {
    const name = `${kind} ${expected} ${result} ${suffix}`;
    const number = this.#numbers.get(name) ?? this.#numbers.size;
    this.#numbers.set(name, number);
    return number;
  }

  /** The transition of a required operation, according to its outcome. */
  transitionOf(call: Call, outcome: Outcome): Transition {
    if (call.type === 'compare-and-set' && outcome.type === 'mismatch') return this.#read(READ_OTHER, call.expected);
    if (call.type === 'compare-and-set' && outcome.type === 'found') {
      return outcome.value === call.expected ? impossible : this.#read(READ, outcome.value);
    }
    if (outcome.type !== 'saw') return this.effectOf(call);
    const { value } = outcome;
    if (call.type === 'read') return this.#read(READ, value);
    if (call.type === 'append') return this.#appendTo(call.value, value);
    const written = call.type === 'delete' ? undefined : call.value;
    return value === written ? this.effectOf(call) : impossible;
  }

  /** The transition of a call that takes effect with an unknown result. */
  effectOf(call: Call): Transition {
    switch (call.type) {
      case 'read':
        throw new Error('A read without a result has no transition.');
      case 'write':
        return transition(WRITE, NO_STATE, this.states.intern(call.value));
      case 'delete':
        return transition(WRITE, NO_STATE, this.states.intern(undefined));
      case 'compare-and-set':
        return call.expected === call.value
          ? this.#read(READ, call.expected)
          : transition(SWAP, this.states.intern(call.expected), this.states.intern(call.value));
      case 'append':
        return transition(APPEND, NO_STATE, NO_STATE, call.value);
    }
  }

  #read(kind: typeof READ | typeof READ_OTHER, value: Value): Transition {
    return transition(kind, this.states.intern(value), NO_STATE);
  }

  /** An append that returned the new value. That tells the old value too, unless it is absent or the empty text. */
  #appendTo(suffix: string, value: Value): Transition {
    if (typeof value !== 'string' || !value.endsWith(suffix)) return impossible;
    const before = value.slice(0, value.length - suffix.length);
    if (before === '' && this.#empty === undefined) {
      return transition(APPEND, NO_STATE, this.states.intern(value), suffix);
    }
    const expected = before === '' ? this.#empty?.value : before;
    return this.effectOf({ type: 'compare-and-set', expected, value });
  }
}

function transition(kind: number, expected: number, result: number, suffix = ''): Transition {
  return { kind, expected, result, suffix };
}

const impossible = transition(IMPOSSIBLE, NO_STATE, NO_STATE);

/** The prefix answers that are remembered at most. */
const MAX_ANSWERS = 2 ** 20;

/** More than the number of states that a search can reach, so that two states fit in one map key. */
const MAX_STATE = 2 ** 26;

/**
 * The states of one key as numbers. The values that the history names are interned first. Appends add further texts; equal texts get
 * the same number if the history names them. Long texts are not copied, and compared only with named texts.
 */
class StateTable {
  readonly #values: Value[] = [];
  readonly #numbers = new Map<Value, number>();
  /** The named texts, by length. */
  readonly #named = new Map<number, number[]>();
  /** The results of appending to each state, by suffix. */
  readonly #appended: (Map<string, number> | undefined)[] = [];
  /** For a text made by an append, the previous state and the suffix. */
  readonly #parents: number[] = [];
  readonly #suffixes: string[] = [];
  readonly #prefixAnswers = new Map<number, boolean>();

  get size(): number {
    return this.#values.length;
  }

  /** The number of states that appends added. */
  get addedCount(): number {
    return this.#values.length - this.#numbers.size;
  }

  /** Returns the number of a named value. New values must be named before the first {@link append}. */
  intern(value: Value): number {
    const known = this.#numbers.get(value);
    if (known !== undefined) return known;
    const number = this.#add(value, NO_STATE, '');
    this.#numbers.set(value, number);
    if (typeof value === 'string') this.#named.set(value.length, [...(this.#named.get(value.length) ?? []), number]);
    return number;
  }

  /** Returns {@link NO_STATE} if the state is no text. */
  append(state: number, suffix: string): number {
    const text = this.#values[state] ?? '';
    if (typeof text !== 'string') return NO_STATE;
    const results = this.#appended[state] ?? new Map<string, number>();
    this.#appended[state] = results;
    const known = results.get(suffix);
    if (known !== undefined) return known;
    const named = this.#named.get(text.length + suffix.length)?.find((other) => {
      const value = this.#values[other];
      return typeof value === 'string' && value.endsWith(suffix) && this.isPrefix(state, other);
    });
    const result = named ?? this.#add(text + suffix, state, suffix);
    results.set(suffix, result);
    return result;
  }

  /** Returns true if the states are equal, or if both are texts and `whole`, a named one, starts with `state`. */
  isPrefix(state: number, whole: number): boolean {
    const text = this.#values[whole];
    if (state === whole || typeof text !== 'string') return state === whole;
    // Walks back to a state with a known answer, and then forward again by one suffix at a time.
    const path: number[] = [];
    let at = state;
    let answer = this.#prefixAnswers.get(at * MAX_STATE + whole);
    while (answer === undefined) {
      const value = this.#values[at] ?? '';
      const parent = this.#parents[at] ?? NO_STATE;
      if (typeof value !== 'string' || value.length > text.length) answer = false;
      else if (parent === NO_STATE) {
        answer = text.startsWith(value);
        this.#rememberPrefix(at, whole, answer);
      } else {
        path.push(at);
        at = parent;
        answer = this.#prefixAnswers.get(at * MAX_STATE + whole);
      }
    }
    for (let next = path.pop(); next !== undefined; next = path.pop()) {
      const value = this.#values[at];
      answer &&= text.startsWith(this.#suffixes[next] ?? '', typeof value === 'string' ? value.length : 0);
      this.#rememberPrefix(next, whole, answer);
      at = next;
    }
    return answer;
  }

  #rememberPrefix(state: number, whole: number, answer: boolean): void {
    if (this.#prefixAnswers.size >= MAX_ANSWERS) this.#prefixAnswers.clear();
    this.#prefixAnswers.set(state * MAX_STATE + whole, answer);
  }

  #add(value: Value, parent: number, suffix: string): number {
    this.#parents.push(parent);
    this.#suffixes.push(suffix);
    return this.#values.push(value) - 1;
  }
}
