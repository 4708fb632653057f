import { isError } from '../../../core/base/errors.ts';
import { loadChunk } from '../load-chunk.ts';
import { hasReleasedStorage, holdWhileShown } from './page-hold.ts';
import { databaseNames } from './stored-names.ts';

/** The page before a reload can still have its locks for a moment, milliseconds. */
export const RELEASE_WAIT_MS = 2_000;

type Release = () => void;

/**
 * Takes a lock among the pages of this origin. Resolves to the function that releases it, or to undefined if another page still has it
 * after `waitMs`. Unless released, it is held until the page is closed or left, or until the browser takes it away and `onLost` is called.
 * Rejects if the browser offers neither Web Locks nor IndexedDB.
 */
export async function takeLock(name: string, waitMs = 0, onLost?: () => void): Promise<Release | undefined> {
  if (hasReleasedStorage()) return never();
  const release = await takeWebLock(name, waitMs).catch(async () => {
    // Pages from other machines without HTTPS have no Web Locks.
    const { takeDatabaseLock } = await loadChunk(import('./database-lock.ts'));
    return takeDatabaseLock(databaseNames.lock(name), waitMs, onLost);
  });
  const withdraw = release && holdWhileShown(release);
  if (hasReleasedStorage()) return never();
  if (release === undefined) return undefined;
  return () => {
    withdraw?.();
    release();
  };
}

/** A page that has been left gets no answer, so that its work goes no further. */
function never(): Promise<never> {
  return new Promise(() => undefined);
}

async function takeWebLock(name: string, waitMs: number): Promise<Release | undefined> {
  const waiting = new AbortController();
  const stopWaiting = (): void => waiting.abort();
  const options = waitMs === 0 ? { ifAvailable: true } : { signal: waiting.signal };
  const timer = waitMs === Infinity ? undefined : setTimeout(stopWaiting, waitMs);
  // A frozen page would get the lock, and could not release it.
  const withdraw = holdWhileShown(stopWaiting);
  try {
    return await new Promise((resolve, reject) => {
      navigator.locks
        .request(name, options, (lock) => (lock === null ? resolve(undefined) : new Promise<void>(resolve)))
        .catch(reject);
    });
  } catch (error) {
    if (isError(error) && error.name === 'AbortError') return undefined;
    throw error;
  } finally {
    clearTimeout(timer);
    withdraw();
  }
}
