import type { RequestOutcome } from '../../kv/client-message.ts';
import type { Operation } from '../../kv/command.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import {
  type Call,
  compileHistory,
  type HistoryOperation,
  isPending,
  isRequired,
  type Outcome,
  type Value,
} from './compiled-history.ts';
import { explain, type Explanation } from './explain.ts';
import { canLeave, findMissedWrite, isAcknowledgedWrite } from './missed-write.ts';
import { search, type SearchLimits } from './search.ts';

/** The default limits per key: some seconds, and some hundred megabytes at most. */
export const DEFAULT_SEARCH_LIMITS: SearchLimits = {
  maxConfigurations: 2_000_000,
  maxCacheWords: 1 << 25,
  maxStates: 500_000,
};

interface CheckOptions {
  /** The value of every key at first. */
  readonly initial: Value;
  readonly limits: SearchLimits;
}

/** `configurations` is the number that the searches visited. */
export type LinearizabilityVerdict =
  | { readonly type: 'linearizable'; readonly configurations: number }
  /** The operations on `key` are not linearizable. */
  | { readonly type: 'not-linearizable'; readonly key: string; readonly configurations: number }
  /** The search of `key` reached a limit, and no other key is known to be wrong. */
  | { readonly type: 'unknown'; readonly key: string; readonly configurations: number };

/**
 * Checks whether a history is linearizable (Herlihy and Wing, 1990): whether it is explained by one order in which each operation takes
 * effect at one moment between its invocation and its return. A history is linearizable if that of each key is.
 */
export function checkHistory(
  history: readonly HistoryOperation[],
  { initial, limits }: CheckOptions,
): LinearizabilityVerdict {
  let configurations = 0;
  let unknownKey: string | undefined;
  for (const [key, operations] of groupByKey(history)) {
    const result = search(compileHistory(operations, initial), limits);
    configurations += result.configurations;
    if (result.type === 'not-linearizable') return { type: 'not-linearizable', key, configurations };
    if (result.type === 'unknown') unknownKey ??= key;
  }
  return unknownKey === undefined
    ? { type: 'linearizable', configurations }
    : { type: 'unknown', key: unknownKey, configurations };
}

export function groupByKey(history: readonly HistoryOperation[]): ReadonlyMap<string, readonly HistoryOperation[]> {
  const groups = new Map<string, HistoryOperation[]>();
  for (const operation of history) {
    const group = groups.get(operation.key);
    if (group === undefined) groups.set(operation.key, [operation]);
    else group.push(operation);
  }
  return groups;
}

/**
 * Finds the last quiescent point in the first `limit` operations on a key: a moment without open operations, at which the value is
 * known. The history is linearizable if the `count` operations before that point are, and the rest is from `value` on. Operations must
 * be in order of invocation.
 */
export function findQuiescentPoint(
  operations: readonly HistoryOperation[],
  limit: number = operations.length,
): { readonly count: number; readonly value: Value } | undefined {
  let point: { readonly count: number; readonly value: Value } | undefined;
  let openUntil = -1;
  for (const [position, operation] of operations.slice(0, limit).entries()) {
    const { invokedAt, outcome } = operation;
    if (!isRequired(operation) && !isPending(operation)) continue;
    // A pending operation can take effect at any later time, so no point follows it.
    if (!isRequired(operation)) return point;
    const isAlone = openUntil < invokedAt && operation.returnedAt < (operations[position + 1]?.invokedAt ?? Infinity);
    openUntil = Math.max(openUntil, operation.returnedAt);
    const isValueKnown = outcome.type === 'saw' || outcome.type === 'found';
    if (isAlone && isValueKnown) point = { count: position + 1, value: outcome.value };
  }
  return point;
}

/**
 * Checks whether the client history of a growing timeline is linearizable. It forgets the operations before the last quiescent point of
 * each key, so that a verdict costs only what is new.
 */
export class LinearizabilityChecker {
  readonly history: TimelineHistory;
  readonly #limits: SearchLimits;
  /** The keys with new events since the last verdict. */
  readonly #changed = new Set<string>();
  /** The keys whose last search reached a limit. */
  readonly #unknown = new Set<string>();
  /** The value of each key at the start of its remembered history. */
  readonly #initial = new Map<string, Value>();
  /** The forgotten write that left that value, because a later read can still miss it. */
  readonly #initialWrite = new Map<string, HistoryOperation | undefined>();
  #violatedKey: string | undefined;
  #configurations = 0;

  /** `includes` selects the operations to check. Default: all. */
  constructor(limits: SearchLimits = DEFAULT_SEARCH_LIMITS, includes?: (operation: Operation) => boolean) {
    this.history = new TimelineHistory(includes);
    this.#limits = limits;
  }

  see(event: TimelineEvent): void {
    const key = this.history.see(event);
    if (key !== undefined) this.#changed.add(key);
  }

  /** The verdict on all events so far. A violation is final. */
  verdict(): LinearizabilityVerdict {
    for (const key of this.#changed) {
      if (this.#violatedKey !== undefined) break;
      this.#changed.delete(key);
      this.#check(key);
    }
    const configurations = this.#configurations;
    const [unknownKey] = this.#unknown;
    if (this.#violatedKey !== undefined) return { type: 'not-linearizable', key: this.#violatedKey, configurations };
    return unknownKey === undefined
      ? { type: 'linearizable', configurations }
      : { type: 'unknown', key: unknownKey, configurations };
  }

  #check(key: string): void {
    const operations = this.history.operationsOn(key);
    const { type, configurations } = search(compileHistory(operations, this.#initial.get(key)), this.#limits);
    this.#configurations += configurations;
    if (type === 'not-linearizable') this.#violatedKey = key;
    if (type === 'unknown') this.#unknown.add(key);
    else this.#unknown.delete(key);
    const point = type === 'linearizable' ? findQuiescentPoint(operations, this.history.endedCount(key)) : undefined;
    if (point === undefined) return;
    this.#initial.set(key, point.value);
    const write = this.#withInitialWrite(key, operations.slice(0, point.count)).findLast(
      (one) => isAcknowledgedWrite(one) && canLeave(one, point.value),
    );
    this.#initialWrite.set(key, write);
    this.history.forget(key, point.count);
  }

  /** Explains the violation, if there is one, from the last quiescent point on. */
  explain(): Explanation | undefined {
    if (this.#violatedKey === undefined) return undefined;
    return explain(this.history.operationsOn(this.#violatedKey), this.#initial.get(this.#violatedKey));
  }

  /** The acknowledged write that the culprit of {@link explain} has missed, if it is a read. */
  findMissedWrite(culprit: HistoryOperation): Operation | undefined {
    const { key } = culprit;
    const write = findMissedWrite(this.#withInitialWrite(key, this.history.operationsOn(key)), culprit);
    return write && operationOf(write);
  }

  #withInitialWrite(key: string, operations: readonly HistoryOperation[]): readonly HistoryOperation[] {
    const write = this.#initialWrite.get(key);
    return write === undefined ? operations : [write, ...operations];
  }
}

/** The requests that are remembered at a time. Further ones are not checked. */
export const MAX_WATCHED_REQUESTS = 100_000;

interface Request {
  readonly requestId: string;
  readonly client: string;
  readonly operation: Operation;
  readonly invokedAt: number;
  hasEnded: boolean;
  outcome: Outcome;
  returnedAt: number;
}

/** The client history of a timeline, by key. Times are indexes of the events. A request that has not ended is pending. */
export class TimelineHistory {
  readonly #requests = new Map<string, Request>();
  readonly #byKey = new Map<string, Request[]>();
  readonly #includes: (operation: Operation) => boolean;
  #events = 0;
  #missed = 0;
  #ended = 0;

  /** `includes` selects the operations to record: stale reads, for example, need not be linearizable. */
  constructor(includes: (operation: Operation) => boolean = () => true) {
    this.#includes = includes;
  }

  /** The number of requests that were not recorded because there were too many. */
  get missed(): number {
    return this.#missed;
  }

  /** The number of recorded requests that have ended, with those that are forgotten. */
  get ended(): number {
    return this.#ended;
  }

  /** The number of requests that are remembered. */
  get size(): number {
    return this.#requests.size;
  }

  get keys(): Iterable<string> {
    return this.#byKey.keys();
  }

  /** Records the next event. Returns the key whose history changed, if any. */
  see({ actor, event }: TimelineEvent): string | undefined {
    const time = this.#events;
    this.#events += 1;
    if (event.type === 'request-submitted') return this.#submit(event.requestId, actor, event.operation, time);
    if (event.type !== 'request-ended') return undefined;
    const request = this.#requests.get(event.requestId);
    if (request === undefined) return undefined;
    request.hasEnded = true;
    this.#ended += 1;
    request.outcome = outcomeOf(request.operation, event.outcome);
    if (request.outcome.type !== 'unknown') request.returnedAt = time;
    return request.operation.key;
  }

  #submit(requestId: string, client: string, operation: Operation, time: number): string | undefined {
    if (!this.#includes(operation)) return undefined;
    if (this.#requests.size >= MAX_WATCHED_REQUESTS) {
      this.#missed += 1;
      return undefined;
    }
    const request: Request = {
      requestId,
      client,
      operation,
      invokedAt: time,
      hasEnded: false,
      outcome: { type: 'unknown' },
      returnedAt: Infinity,
    };
    this.#requests.set(requestId, request);
    const { key } = operation;
    const requests = this.#byKey.get(key);
    if (requests === undefined) this.#byKey.set(key, [request]);
    else requests.push(request);
    return key;
  }

  /** The number of remembered requests on a key before the first one that has not ended. */
  endedCount(key: string): number {
    const requests = this.#byKey.get(key) ?? [];
    const open = requests.findIndex(({ hasEnded }) => !hasEnded);
    return open < 0 ? requests.length : open;
  }

  /** Forgets the first `count` remembered requests on a key. */
  forget(key: string, count: number): void {
    const forgotten = this.#byKey.get(key)?.splice(0, count) ?? [];
    for (const { requestId } of forgotten) this.#requests.delete(requestId);
  }

  /** The remembered operations on a key, by invocation. */
  operationsOn(key: string): HistoryOperation[] {
    return (this.#byKey.get(key) ?? []).map(({ client, operation, outcome, invokedAt, returnedAt }) => ({
      client,
      key,
      call: callOf(operation),
      outcome,
      invokedAt,
      returnedAt,
    }));
  }
}

function callOf(operation: Operation): Call {
  switch (operation.type) {
    case 'get':
      return { type: 'read' };
    case 'set':
      return { type: 'write', value: operation.value };
    case 'append':
      return { type: 'append', value: operation.value };
    case 'delete':
      return { type: 'delete' };
    case 'compare-and-set':
      return { type: 'compare-and-set', expected: operation.expected, value: operation.value };
  }
}

/** The reverse of {@link callOf}. All values of a timeline are strings. */
function operationOf({ key, call }: HistoryOperation): Operation {
  if (call.type === 'read' || call.type === 'delete') return { type: call.type === 'read' ? 'get' : 'delete', key };
  const value = textOf(call.value) ?? '';
  if (call.type === 'compare-and-set') return { type: call.type, key, expected: textOf(call.expected), value };
  return { type: call.type === 'write' ? 'set' : 'append', key, value };
}

function textOf(value: Value): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

function outcomeOf(operation: Operation, outcome: RequestOutcome): Outcome {
  if (outcome.type === 'unknown') return { type: 'unknown' };
  if (outcome.type === 'failed') return { type: 'none' };
  const { result } = outcome;
  switch (result.type) {
    case 'ok':
      // The repeat of an append has no value if the session had no room for it. An append never leaves its key absent.
      if (operation.type === 'append' && result.value === undefined) return { type: 'ok' };
      return { type: 'saw', value: result.value };
    case 'mismatch':
      // Only a compare-and-set can have this result. For other operations, nothing explains it.
      return operation.type === 'compare-and-set'
        ? { type: 'found', value: result.actual }
        : { type: 'saw', value: undefined };
    case 'refused':
      return { type: 'none' };
    case 'expired':
      // This attempt had no effect, but an earlier one may have had, before the session expired.
      return { type: 'unknown' };
  }
}
