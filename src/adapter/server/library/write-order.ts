import { TransientMap } from '../../../core/base/transient-map.ts';
import { classifyOperation, type RequestSize } from '../../../core/driver/admission/request-windows.ts';
import type { RequestOutcome } from '../../../core/kv/client-message.ts';
import type { Operation } from '../../../core/kv/command.ts';
import type { HeldWrites } from '../node/async-client.ts';
import { countOperationCharacters } from '../node/text-size.ts';

/** `waitedMs` is the part of the write's deadline that has passed already. */
type Execute = (operation: Operation, waitedMs: number) => Promise<RequestOutcome>;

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
export class WriteOrder implements HeldWrites {
  characters = 0;
  readonly #counts: Record<RequestSize, number> = { tiny: 0, medium: 0, long: 0, 'long-result': 0 };
  readonly #execute: Execute;
  /** By the key of each write in progress. */
  readonly #queues = new TransientMap<string, KeyQueue>();
  #endIdleWait: (() => void) | undefined;

  constructor(execute: Execute) {
    this.#execute = execute;
  }

  countLike(operation: Operation): number {
    return this.#counts[sizeOf(operation)];
  }

  /** Returns true if a write to that key would wait. */
  isBusy(key: string): boolean {
    return this.#queues.has(key);
  }

  submit(operation: Operation): Promise<RequestOutcome> {
    const queue = this.#queues.get(operation.key);
    if (queue === undefined) {
      const own = { succeededMs: 0 };
      this.#queues.set(operation.key, own);
      return this.#start(own, operation, 0);
    }
    return new Promise((resolve) => {
      const held = { operation, calledMs: performance.now(), resolve };
      if (queue.first === undefined || queue.last === undefined) queue.first = held;
      else queue.last.next = held;
      queue.last = held;
      this.#counts[sizeOf(operation)] += 1;
      this.characters += countOperationCharacters(operation);
    });
  }

  /** Resolves when all writes have an outcome. Only one caller may wait. */
  async waitForIdle(): Promise<void> {
    if (this.#queues.size > 0) await new Promise<void>((resolve) => (this.#endIdleWait = resolve));
  }

  #start(queue: KeyQueue, operation: Operation, waitedMs: number): Promise<RequestOutcome> {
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
    this.#counts[sizeOf(held.operation)] -= 1;
    this.characters -= countOperationCharacters(held.operation);
    held.resolve(this.#start(queue, held.operation, nowMs - Math.max(held.calledMs, queue.succeededMs)));
  }
}

/** The stored value is left out, because it changes while a write waits. */
function sizeOf(operation: Operation): RequestSize {
  return classifyOperation(operation, () => 0);
}
