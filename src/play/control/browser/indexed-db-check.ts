import { isQuotaError } from './storage-words.ts';
import { databaseNames } from './stored-names.ts';

const answers = new WeakMap<IDBFactory, Promise<boolean>>();

/** Resolves to false if the browser blocks IndexedDB, as it does with blocked cookies and in frames of other sites. */
export async function canUseIndexedDb(): Promise<boolean> {
  try {
    const answer = answers.get(indexedDB) ?? tryToOpen(indexedDB).catch(() => false);
    answers.set(indexedDB, answer);
    return await answer;
  } catch {
    return false;
  }
}

function tryToOpen(factory: IDBFactory): Promise<boolean> {
  return new Promise<boolean>((resolve) => {
    const opening = factory.open(databaseNames.check);
    opening.onupgradeneeded = () => {
      resolve(true);
      // So the database is never created.
      opening.transaction?.abort();
    };
    opening.onsuccess = () => {
      resolve(true);
      opening.result.close();
    };
    opening.onerror = (event) => {
      // Otherwise Firefox reports the abort as an uncaught error.
      event.preventDefault();
      // Stored data can still be read, and each write reports the full storage.
      resolve(isQuotaError(opening.error));
    };
  });
}
