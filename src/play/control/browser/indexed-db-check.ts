import { isQuotaError } from './storage-words.ts';
import { databaseNames } from './stored-names.ts';

const answers = new WeakMap<IDBFactory, Promise<boolean>>();

/** Resolves to false if the browser blocks IndexedDB, as it does with blocked cookies and in frames of other sites. */
export async function canUseIndexedDb(): Promise<boolean> {
  try {
    // With a full storage, stored data can still be read, and each write reports the failure.
    const answer = answers.get(indexedDB) ?? hasDatabase(databaseNames.check).then(() => true, isQuotaError);
    answers.set(indexedDB, answer);
    return await answer;
  } catch {
    return false;
  }
}

/** Never creates the database. */
export function hasDatabase(name: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const opening = indexedDB.open(name);
    opening.onupgradeneeded = () => {
      resolve(false);
      opening.transaction?.abort();
    };
    opening.onsuccess = () => {
      resolve(true);
      opening.result.close();
    };
    opening.onerror = (event) => {
      // Otherwise Firefox reports the abort as an uncaught error.
      event.preventDefault();
      reject(opening.error ?? new Error(`${name} did not open.`));
    };
  });
}
