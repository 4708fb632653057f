let answer: Promise<boolean> | undefined;

/** Resolves to false if the browser blocks IndexedDB, as it does with blocked cookies and in frames of other sites. */
export function canUseIndexedDb(): Promise<boolean> {
  answer ??= new Promise<boolean>((resolve) => {
    const opening = indexedDB.open('whitewater/check');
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
      resolve(false);
    };
  }).catch(() => false);
  return answer;
}
