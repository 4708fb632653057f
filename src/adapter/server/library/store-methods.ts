import { setTimeout as delay } from 'node:timers/promises';
import type { RequestOutcome } from '../../../core/kv/client-message.ts';
import { type Operation, type OperationResult, READ_MODES } from '../../../core/kv/command.ts';
import { checkOperation } from '../../../core/kv/limits.ts';
import type { HeldWrites } from '../node/async-client.ts';
import { ExtraOptions } from './extra-options.ts';
import { invalidArgument, RaftStoreError } from './store-error.ts';
import { WriteOrder } from './write-order.ts';

/** Read consistency. All modes except `stale` are linearizable, `lease` only while clocks drift by at most `leases.driftPpm`. Default: `follower` in a {@link RaftStore}, `read-index` in a {@link RaftClient}. */
export type ReadMode =
  /** The read is an entry of the log, like a write. */
  | 'log'
  /** The leader answers after a majority has confirmed that it still leads. */
  | 'read-index'
  /** The leader answers alone while it holds a lease. Without a lease it is the same as `read-index`. */
  | 'lease'
  /** The node asks the leader for its commit index, and answers when it has applied the log up to there. */
  | 'follower'
  /** The node answers alone, so the value can be out of date. */
  | 'stale';

/** @internal */
export interface CheckedRange {
  readonly prefix: string;
  readonly after: string;
  /** A whole number from 1, or Infinity. */
  readonly limit: number;
}

/** The reads and writes that {@link RaftStore} and {@link RaftClient} share. */
export abstract class StoreMethods {
  readonly #extraOptions = new ExtraOptions();
  readonly #writes = new WriteOrder(
    (operation, waitedMs) => this.execute(operation, waitedMs),
    (operation, held) => this.findOverload(operation, held),
  );

  /** Reads a key. Resolves to undefined if it is absent. `mode` is the consistency of this read. */
  async get(key: string, mode?: ReadMode): Promise<string | undefined> {
    const result = await this.#submit({ type: 'get', key, ...(mode && { mode }) });
    return result.type === 'ok' ? result.value : undefined;
  }

  /**
   * Sets a key. Resolves when a majority of the nodes has the value on disk. Keys do not expire, and every write rejects
   * conditions and expiries such as `{ ttl }`, `{ prevExist }` or `{ NX }`, and a `signal` that is already aborted. Any other option
   * is ignored, with one process warning that has the code `WHITEWATER_IGNORED_OPTION`.
   */
  async set(key: string, value: string): Promise<void> {
    await this.#submit({ type: 'set', key, value }, arguments[2]);
  }

  /** Deletes a key. Does nothing if it is absent. Rejects options for several keys, such as `{ recurse }` or `{ prefix }`. */
  async delete(key: string): Promise<void> {
    await this.#submit({ type: 'delete', key }, arguments[1]);
  }

  /**
   * Lists keys in the order of their UTF-16 code units: those that start with `prefix` and come after `after`, at most `limit`. Default:
   * all keys. The list is linearizable. Each call visits all keys, over several turns of the event loop. Set a limit if there are very many
   * keys, because sorting them blocks the node. Rejects with `WHITEWATER_UNAVAILABLE` if earlier calls delay it for more than 5 s.
   * Rejects a misspelled option, and one that would select other keys, such as `{ start }`. Any other unknown option causes one process warning.
   */
  async keys(
    range: { readonly prefix?: string; readonly after?: string; readonly limit?: number } = {},
  ): Promise<readonly string[]> {
    const given: unknown = range;
    if (typeof given !== 'object' || given === null || Array.isArray(given)) {
      const found = Array.isArray(given) ? 'a list' : describeValue(given);
      throw invalidArgument(`The range must be an object such as { prefix: 'a' }, but is ${found}.`);
    }
    this.#extraOptions.check('keys', range);
    const { prefix = '', after = '', limit = Infinity } = range;
    const invalid = [prefix, after].find((text: unknown) => typeof text !== 'string');
    if (invalid !== undefined) throw invalidArgument(`A prefix must be a string, but is ${describeValue(invalid)}.`);
    if (!(limit >= 1)) throw invalidArgument(`The limit must be a number from 1, but is ${describeValue(limit)}.`);
    this.requireOpen();
    return this.list({ prefix, after, limit: Math.floor(limit) });
  }

  /**
   * Appends to the value of the key. Returns the new value. A nearly full store does not save long results for retries, so after a change of
   * leader this can reject with `WHITEWATER_TIMEOUT` although it has appended. Read the key before you repeat it.
   */
  async append(key: string, value: string): Promise<string> {
    const result = await this.#submit({ type: 'append', key, value }, arguments[2]);
    if (result.type === 'ok' && result.value !== undefined) return result.value;
    // A store with very large sessions answers a retry without the value.
    throw new RaftStoreError(
      'WHITEWATER_TIMEOUT',
      'The text was appended, but the answer with the new value was lost.',
    );
  }

  /** Sets the key if it has the expected value, or if `expected` is undefined and the key is absent. Returns true if it did. */
  async cas(key: string, expected: string | undefined, value: string): Promise<boolean> {
    const result = await this.#submit({ type: 'compare-and-set', key, expected, value }, arguments[3]);
    return result.type === 'ok';
  }

  /** @internal Throws if no more operations are accepted. */
  protected abstract requireOpen(): void;

  /** @internal Gets only valid operations. A write that was held has `waitedMs`, the part of its deadline that has passed. */
  protected abstract execute(operation: Operation, waitedMs?: number): Promise<RequestOutcome>;

  /** @internal Says why there is no room to hold a further write. */
  protected abstract findOverload(operation: Operation, held: HeldWrites): string | undefined;

  /** @internal Resolves when all writes have an outcome, also those that still wait for an earlier one. */
  protected waitForWrites(): Promise<void> {
    return this.#writes.waitForIdle();
  }

  /** @internal */
  protected abstract list(range: CheckedRange): Promise<readonly string[]>;

  /** @internal */
  protected errorOf(outcome: Exclude<RequestOutcome, { readonly type: 'committed' }>): RaftStoreError {
    if (outcome.type === 'unknown') return new RaftStoreError('WHITEWATER_TIMEOUT', outcome.reason);
    return new RaftStoreError(
      outcome.isFull === true ? 'WHITEWATER_NO_SPACE' : 'WHITEWATER_UNAVAILABLE',
      outcome.reason,
    );
  }

  /** `extra` is an argument beyond the signature of a write, which a program in JavaScript can pass. */
  async #submit(operation: Operation, extra?: unknown): Promise<OperationResult> {
    this.requireOpen();
    const invalid = checkArguments(operation) ?? checkOperation(operation);
    if (invalid !== undefined) throw invalidArgument(invalid);
    const { type } = operation;
    if (type !== 'get') this.#extraOptions.check(type === 'compare-and-set' ? 'cas' : type, extra);
    const outcome = await (type === 'get' ? this.execute(operation) : this.#writes.submit(operation));
    if (outcome.type !== 'committed') {
      const error = this.errorOf(outcome);
      // A refusal can come at once. A caller that retries without a pause would then block the event loop.
      if (outcome.type === 'failed') await delay(0);
      throw error;
    }
    const { result } = outcome;
    if (result.type !== 'refused' && result.type !== 'expired') return result;
    throw new RaftStoreError('WHITEWATER_REFUSED', result.message);
  }
}

const readModes: ReadonlySet<unknown> = new Set<ReadMode>(READ_MODES);

/** Checks the types of the arguments, because programs in JavaScript have no compiler that does. */
function checkArguments(operation: Operation): string | undefined {
  for (const [name, value] of Object.entries<unknown>(operation)) {
    if (name === 'mode') {
      if (!readModes.has(value)) {
        return `The read mode must be one of ${[...readModes].join(', ')}, but is ${describeValue(value)}.`;
      }
    } else if (typeof value !== 'string' && !(name === 'expected' && value === undefined)) {
      return `The ${name} must be a string, but is ${describeValue(value)}.`;
    }
  }
  return undefined;
}

function describeValue(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 40));
  return typeof value === 'object' && value !== null ? 'an object' : String(value).slice(0, 40);
}
