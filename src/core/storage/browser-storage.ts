import { BrowserLevel } from 'browser-level';
import type { Identity } from './codec.ts';
import { LevelStorage } from './level-storage.ts';

/** With `strict`, a transaction completes only when the disk has it. With `default`, most browsers do not wait for the disk. */
type Durability = 'default' | 'strict';

/** The used part of IndexedDB's types. This folder compiles without the types of a browser. */
interface Connection {
  transaction(store: string, mode: 'readwrite', options: { readonly durability: Durability }): Transaction;
}

interface Transaction {
  readonly error: Error | null;
  oncomplete: (() => void) | null;
  onabort: (() => void) | null;
  objectStore(name: string): { put(value: Uint8Array, key: Uint8Array): unknown; delete(key: Uint8Array): unknown };
  abort(): void;
}

/** One operation of a batch, as abstract-level hands it on. */
type EncodedOperation =
  | { readonly type: 'put'; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: Uint8Array };

/**
 * browser-level waits for each operation of a batch before it asks for the next, which is a round trip to another process:
 * for sixty entries that takes longer than the writing. Here all are asked for at once; the transaction is as atomic.
 *
 * The transaction commits by itself. In WebKit, a worker that ends soon after `commit()` can leave its database blocked for the next page.
 */
class BatchingBrowserLevel extends BrowserLevel<string, Uint8Array> {
  declare readonly db: Connection;
  readonly #durability: Durability;

  constructor(databaseName: string, durability: Durability) {
    super(databaseName, { prefix: '', valueEncoding: 'view' });
    this.#durability = durability;
  }

  /** abstract-level calls this to write a batch. It writes all operations, or rejects and writes none. */
  _batch(operations: readonly EncodedOperation[]): Promise<void> {
    return new Promise((resolve, reject) => {
      const transaction = this.db.transaction(this.location, 'readwrite', { durability: this.#durability });
      transaction.oncomplete = () => resolve();
      transaction.onabort = () => reject(transaction.error ?? new Error('The browser gave the write up.'));
      const store = transaction.objectStore(this.location);
      try {
        for (const operation of operations) {
          if (operation.type === 'del') store.delete(operation.key);
          else store.put(operation.value, operation.key);
        }
      } catch (error) {
        reject(error instanceof Error ? error : new Error(String(error), { cause: error }));
        transaction.abort();
      }
    });
  }
}

/**
 * A node's disk in an IndexedDB database. Writes survive the worker and the page. They survive a power failure only with `strict`,
 * which is slower. IndexedDB lets several pages write to one database, so the caller must make sure that only one opens it. Rejects with a
 * StorageError if it cannot be opened.
 */
export function openBrowserStorage(
  databaseName: string,
  identity: Identity,
  durability: Durability = 'default',
): Promise<LevelStorage> {
  return LevelStorage.open(new BatchingBrowserLevel(databaseName, durability), identity);
}
