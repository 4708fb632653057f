import { TransientMap } from '../../../core/base/transient-map.ts';
import { classifyOperation, type RequestSize } from '../../../core/driver/admission/request-windows.ts';
import type { RequestOutcome } from '../../../core/kv/client-message.ts';
import type { Operation } from '../../../core/kv/command.ts';
import type { HeldWrites } from '../node/async-client.ts';
import { countOperationCharacters } from '../node/text-size.ts';

/** A write that was held has `waitedMs`, the part of its deadline that has passed. */
type Execute = (operation: Operation, waitedMs?: number) => Promise<RequestOutcome>;

/** Says why there is no room to hold a further write. */
type FindOverload = (operation: Operation, held: HeldWrites) => string | undefined;

interface HeldWrite {
  readonly operation: Operation;
  readonly calledMs: number;
  readonly resolve: (outcome: Promise<RequestOutcome>) => void;
  next?: HeldWrite;
}

/** The writes behind the one that is in progress. A linked list, because `shift` is slow for long arrays. */
interface KeyQueue {
  first?: HeldWrite | undefined;
  last?: HeldWrite;
  count: number;
  characters: number;
  succeededMs: number;
}

/**
 * Starts a write only when the one before it to the same key has an outcome.
 *
 * Writes in flight can overtake each other: by their size, by a retry, or at a change of leader. A write that has succeeded is in the
 * log, and one that has failed never will be, so the next one takes effect after both. Only an unknown outcome leaves the order open.
 *
 * A deadline counts from the call or from the last success on the key, so a long queue does not time out while it advances. Held writes
 * need no timers, because the write in progress has the earliest deadline.
 */
export class WriteOrder {
  #characters = 0;
  readonly #counts: Record<RequestSize, number> = { tiny: 0, medium: 0, long: 0, 'long-result': 0 };
  readonly #execute: Execute;
  readonly #findOverload: FindOverload;
  /** By the key of each write in progress. */
  readonly #queues = new TransientMap<string, KeyQueue>();
  #endIdleWait: (() => void) | undefined;

  constructor(execute: Execute, findOverload: FindOverload) {
    this.#execute = execute;
    this.#findOverload = findOverload;
  }

  submit(operation: Operation): Promise<RequestOutcome> {
    const queue = this.#queues.get(operation.key);
    if (queue === undefined) {
      const own = { count: 0, characters: 0, succeededMs: 0 };
      this.#queues.set(operation.key, own);
      return this.#start(own, operation);
    }
    const countOfSize = this.#counts[sizeOf(operation)];
    const reason = this.#findOverload(operation, { countOfSize, characters: this.#characters, ofKey: queue });
    if (reason !== undefined) return Promise.resolve({ type: 'failed', reason });
    return new Promise((resolve) => {
      const held = { operation, calledMs: performance.now(), resolve };
      if (queue.first === undefined || queue.last === undefined) queue.first = held;
      else queue.last.next = held;
      queue.last = held;
      this.#count(queue, operation, 1);
    });
  }

  /** Resolves when all writes have an outcome. Only one caller may wait. */
  async waitForIdle(): Promise<void> {
    if (this.#queues.size > 0) await new Promise<void>((resolve) => (this.#endIdleWait = resolve));
  }

  #count(queue: KeyQueue, operation: Operation, change: 1 | -1): void {
    const characters = change * countOperationCharacters(operation);
    this.#counts[sizeOf(operation)] += change;
    this.#characters += characters;
    queue.count += change;
    queue.characters += characters;
  }

  #start(queue: KeyQueue, operation: Operation, waitedMs?: number): Promise<RequestOutcome> {
    const outcome = this.#execute(operation, waitedMs);
    outcome.then(
      ({ type }) => this.#startNext(queue, operation.key, type === 'committed'),
      () => this.#startNext(queue, operation.key, false),
    );
    return outcome;
  }

  #startNext(queue: KeyQueue, key: string, hasSucceeded: boolean): void {
    const held = queue.first;
    if (held === undefined) {
      this.#queues.delete(key);
      if (this.#queues.size === 0) this.#endIdleWait?.();
      return;
    }
    const nowMs = performance.now();
    if (hasSucceeded) queue.succeededMs = nowMs;
    queue.first = held.next;
    this.#count(queue, held.operation, -1);
    held.resolve(this.#start(queue, held.operation, nowMs - Math.max(held.calledMs, queue.succeededMs)));
  }
}

/** The stored value is left out, because it changes while a write waits. */
function sizeOf(operation: Operation): RequestSize {
  return classifyOperation(operation, () => 0);
}
