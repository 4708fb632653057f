import type { UseStore } from 'idb-keyval';
import { hasReleasedStorage, holdWhileShown } from './page-hold.ts';

/**
 * Does `work` in one transaction, and resolves to its result when that is complete. `work` can wait only for its own requests.
 *
 * The functions of idb-keyval reject at the event `error`, when a transaction does not have its error yet. That gives `null` for a full
 * quota in WebKit. They also leave their transaction open in a frozen page, where it blocks all other pages.
 */
export function transact<Result>(
  store: UseStore,
  mode: IDBTransactionMode,
  work: (records: IDBObjectStore) => Result | Promise<Result>,
): Promise<Result> {
  return store(mode, (records) => {
    const { transaction } = records;
    const abort = (): void => {
      try {
        transaction.abort();
      } catch {
        // It is ending already.
      }
    };
    const withdraw = holdWhileShown(abort);
    return new Promise<Result>((resolve, reject) => {
      const result = (async () => work(records))();
      result.catch(abort);
      transaction.oncomplete = () => resolve(result);
      transaction.onabort = () => {
        // A page that has been left gets no answer, so that its work goes no further.
        if (hasReleasedStorage()) return;
        if (transaction.error !== null) reject(transaction.error);
        else resolve(result.then(() => Promise.reject(new Error('The browser has given up the transaction.'))));
      };
    }).finally(withdraw);
  });
}

/** The records whose keys have that prefix, in the order of their keys, each with the rest of its key. */
export async function readRecords(store: UseStore, prefix = ''): Promise<readonly (readonly [string, unknown])[]> {
  const range = prefix === '' ? undefined : keysWith(prefix);
  const [keys, values] = await transact(
    store,
    'readonly',
    (all) => [all.getAllKeys(range), all.getAll(range)] as const,
  );
  return keys.result.flatMap((key, place) =>
    typeof key === 'string' ? [[key.slice(prefix.length), values.result[place]] as const] : [],
  );
}

export const keysWith = (prefix: string): IDBKeyRange => IDBKeyRange.bound(prefix, `${prefix}\uFFFF`);
