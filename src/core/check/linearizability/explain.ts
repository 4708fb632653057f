import { firstWhere } from '../../base/first-where.ts';
import { compileHistory, type HistoryOperation, isRequired, type Value } from './compiled-history.ts';
import { search, type SearchLimits, type SearchResult } from './search.ts';

/** The limits of each search. An explanation takes dozens of them. */
const EXPLAIN_LIMITS: SearchLimits = { maxConfigurations: 200_000, maxCacheWords: 1 << 22, maxStates: 100_000 };

/** A stretch with more operations than this is reported as a whole, because each one needs a search to find out if it matters. */
export const MAX_SIFTED = 200;

/** Why the operations on a key are not linearizable. */
export interface Explanation {
  /** The operation at whose return the history stops being linearizable. */
  readonly culprit: HistoryOperation;
  /** A linearization of the longest prefix that has one: everything before the return of the culprit. */
  readonly prefix: readonly HistoryOperation[];
  readonly stretch: Stretch;
}

/** The smallest stretch that is not linearizable, whatever comes before and after it. */
export interface Stretch {
  /** The times of its first invocation and its last return. */
  readonly from: number;
  readonly to: number;
  /** The operations that contradict each other, by invocation. Without any one of them, the others are linearizable. */
  readonly operations: readonly HistoryOperation[];
  /** True if the contradiction includes the initial value of the key. */
  readonly needsInitial: boolean;
}

/** Explains why a history of one key is not linearizable. Returns undefined if that would take too long. */
export function explain(operations: readonly HistoryOperation[], initial: Value): Explanation | undefined {
  const returns = operations
    .filter(({ outcome, returnedAt }) => outcome.type !== 'unknown' && returnedAt !== Infinity)
    .map(({ returnedAt }) => returnedAt)
    .sort((one, other) => one - other);
  // If a prefix is not linearizable, no longer one is, so a binary search finds the longest one that is.
  /** The latest comes first. */
  const results: SearchResult[] = [];
  const isTooHard = (): boolean => results[0]?.type === 'unknown';
  const spare = firstWhere(returns.length - 1, (cut) => {
    if (!isTooHard()) results.unshift(linearize(prefixUntil(operations, returns.at(-2 - cut) ?? 0), initial));
    return results[0]?.type === 'linearizable';
  });
  if (isTooHard()) return undefined;
  const prefix = results.find((result) => result.type === 'linearizable')?.linearization ?? [];
  const to = returns.at(-1 - spare) ?? 0;
  const culprit = operations.find(({ returnedAt }) => returnedAt === to);
  if (culprit === undefined) return undefined;
  return { culprit, prefix, stretch: findStretch(prefixUntil(operations, to), initial, culprit) };
}

/**
 * Guesses the initial value of the key: a value that the culprit observed before any client wrote it, and that makes the history
 * linearizable up to the return of the culprit. Returns undefined if there is none.
 */
export function guessInitialValue(operations: readonly HistoryOperation[], culprit: HistoryOperation): Value {
  const { call, outcome, returnedAt } = culprit;
  const seen = outcome.type === 'saw' ? outcome.value : call.type === 'compare-and-set' ? call.expected : undefined;
  if (seen === undefined) return undefined;
  const known = prefixUntil(operations, returnedAt);
  // A write that failed may have taken effect. Then the value is not the initial one, and the history shows a bug.
  if (known.some(({ call: other }) => other.type === 'write' && other.value === seen)) return undefined;
  return linearize(known, seen).type === 'linearizable' ? seen : undefined;
}

function linearize(operations: readonly HistoryOperation[], initial: Value): SearchResult {
  return search(compileHistory(operations, initial), EXPLAIN_LIMITS);
}

/** The history as it was known at that time: operations that had not returned are pending. */
function prefixUntil(operations: readonly HistoryOperation[], time: number): HistoryOperation[] {
  return operations
    .filter(({ invokedAt }) => invokedAt <= time)
    .map((operation) => (operation.returnedAt > time ? toPending(operation) : operation));
}

/**
 * The history from that time on. Operations that had returned before are left out. Those that were open may have taken effect before, so
 * they are pending.
 */
function suffixFrom(operations: readonly HistoryOperation[], time: number): HistoryOperation[] {
  return operations
    .filter(({ returnedAt }) => returnedAt >= time)
    .map((operation) => (operation.invokedAt < time ? toPending(operation) : operation));
}

function toPending(operation: HistoryOperation): HistoryOperation {
  return { ...operation, outcome: { type: 'unknown' }, returnedAt: Infinity };
}

/** Finds the shortest suffix of the prefix that is not linearizable from any value, first by doubling its length. */
function findStretch(prefix: readonly HistoryOperation[], initial: Value, culprit: HistoryOperation): Stretch {
  const starts = prefix
    .map(({ invokedAt }) => invokedAt)
    .filter((time) => time <= culprit.invokedAt)
    .sort((one, other) => other - one);
  const isBad = (length: number): boolean => isNeverLinearizable(suffixFrom(prefix, starts[length - 1] ?? 0));
  let good = 0;
  let bad = 1;
  while (bad < starts.length && !isBad(bad)) {
    good = bad;
    bad = Math.min(starts.length, bad * 2);
  }
  const needsInitial = bad === starts.length && !isBad(bad);
  const spare = needsInitial ? 0 : firstWhere(bad - 1 - good, (cut) => !isBad(bad - 1 - cut));
  const from = starts[bad - 1 - spare] ?? 0;
  const operations = needsInitial
    ? sift(prefix, culprit, (some) => linearize(some, initial).type === 'not-linearizable')
    : sift(suffixFrom(prefix, from), culprit, isNeverLinearizable);
  return { from, to: culprit.returnedAt, operations, needsInitial };
}

/** Returns true if the operations are not linearizable from any initial value. */
function isNeverLinearizable(operations: readonly HistoryOperation[]): boolean {
  const values = initialValuesFor(operations);
  return values?.every((value) => linearize(operations, value).type === 'not-linearizable') ?? false;
}

/** Leaves out each operation without which the others still contradict each other. */
function sift(
  operations: readonly HistoryOperation[],
  culprit: HistoryOperation,
  isContradiction: (some: readonly HistoryOperation[]) => boolean,
): readonly HistoryOperation[] {
  const required = operations.filter(isRequired);
  if (required.length > MAX_SIFTED) return required;
  let all = operations;
  for (const operation of required) {
    if (operation === culprit) continue;
    const without = all.map((other) => (other === operation ? toPending(other) : other));
    if (isContradiction(without)) all = without;
  }
  return all.filter((operation) => isRequired(operation) || operation === culprit);
}

/** A stretch with more possible initial values than this is not searched. */
export const MAX_INITIAL_VALUES = 500;

/** A text that no client can have written or read. */
const OTHER = '\u0000other';

/**
 * Returns the initial values that make a difference: those that an operation observes, what remains of them without texts that may have
 * been appended, and one that is none of them. Undefined if there are too many.
 */
export function initialValuesFor(operations: readonly HistoryOperation[]): readonly Value[] | undefined {
  const suffixes = new Set<string>();
  const queue: Value[] = [];
  for (const operation of operations) {
    const { call, outcome } = operation;
    if (call.type === 'append' && call.value !== '') suffixes.add(call.value);
    if (!isRequired(operation)) continue;
    if (outcome.type === 'saw' || outcome.type === 'found') queue.push(outcome.value);
    if (call.type === 'compare-and-set') queue.push(call.expected);
  }
  const values = new Set<Value>([OTHER, undefined]);
  while (queue.length > 0) {
    const value = queue.pop();
    if (values.has(value)) continue;
    values.add(value);
    if (values.size > MAX_INITIAL_VALUES) return undefined;
    if (typeof value !== 'string') continue;
    for (const suffix of suffixes) {
      if (value.endsWith(suffix)) queue.push(value.slice(0, value.length - suffix.length));
    }
  }
  return [...values];
}
