import { promisifyRequest } from 'idb-keyval';
import { databaseNames } from './stored-names.ts';

/** How often a waiting page looks for signs of a holder, in milliseconds. */
const ASK_EVERY_MS = 1_000;
/** A request waits for another page if the browser has answered so many later ones, one in each of these intervals. */
const MAX_OVERTAKES = 3;

/**
 * A lock for pages without Web Locks that ends exactly with its page, also if a phone closes that without notice. Resolves to the function
 * that releases the lock, or to undefined if another page still has it after `waitMs`. Rejects if the storage fails. `onLost`
 * is called if the browser closes the database, as phones do in the background.
 *
 * The holder is the page that has created the empty database of that name, and it keeps that database open. To take the lock, a page
 * deletes the database and opens it. IndexedDB deletes a database only when no page has it open, and tells only one page that it has
 * created it. So there are never two holders, whatever the timing. A deletion that a page has given up waits harmlessly until the
 * holder has gone.
 */
export async function takeDatabaseLock(
  name: string,
  waitMs: number,
  onLost?: () => void,
): Promise<(() => void) | undefined> {
  const endMs = performance.now() + waitMs;
  if (!(await isAnswered(indexedDB.deleteDatabase(name), name, waitMs))) return undefined;
  const opening = indexedDB.open(name);
  const creation = { hasHappened: false };
  opening.addEventListener('upgradeneeded', () => (creation.hasHappened = true));
  if (!(await isAnswered(opening, name, waitMs))) {
    opening.addEventListener('success', () => opening.result.close());
    return undefined;
  }
  if (creation.hasHappened) return hold(name, opening.result, onLost);
  opening.result.close();
  // Another page was faster, but may only look whether the lock is free.
  const leftMs = endMs - performance.now();
  return leftMs > 0 ? takeDatabaseLock(name, leftMs, onLost) : undefined;
}

function hold(name: string, database: IDBDatabase, onLost?: () => void): () => void {
  const channel = new BroadcastChannel(name);
  channel.addEventListener('message', ({ data }) => {
    if (data === 'ask') channel.postMessage('held');
  });
  database.addEventListener('close', () => {
    channel.close();
    onLost?.();
  });
  return () => {
    channel.close();
    database.close();
    indexedDB.deleteDatabase(name);
  };
}

/**
 * Resolves to true when the request succeeds, and to false if it waits for another page after `waitMs`.
 *
 * The event `blocked` proves that. But a blocked request holds up all later ones without any event, so the holder also answers the pages
 * that ask. A frozen holder does neither. Then the sign is that the browser answers later requests, which a slow browser would not do.
 */
function isAnswered(request: IDBOpenDBRequest, name: string, waitMs: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const channel = new BroadcastChannel(name);
    const signs = { isBlocked: false, isDue: waitMs === 0, overtakes: 0, isProbing: false };
    const end = (settle: () => void): void => {
      clearInterval(ticker);
      channel.close();
      settle();
    };
    const giveUpIfHeld = (): void => {
      if (signs.isDue && (signs.isBlocked || signs.overtakes >= MAX_OVERTAKES)) end(() => resolve(false));
    };
    const probe = async (): Promise<void> => {
      signs.isProbing = true;
      await Promise.allSettled([promisifyRequest(indexedDB.deleteDatabase(databaseNames.probe(name)))]);
      signs.overtakes += 1;
      signs.isProbing = false;
    };
    let waitedMs = 0;
    const ticker = setInterval(() => {
      waitedMs += ASK_EVERY_MS;
      signs.isDue = waitedMs >= waitMs;
      if (signs.isDue) channel.postMessage('ask');
      if (!signs.isProbing) void probe();
      giveUpIfHeld();
    }, ASK_EVERY_MS);
    const noteHolder = (): void => {
      signs.isBlocked = true;
      giveUpIfHeld();
    };
    channel.addEventListener('message', ({ data }) => data === 'held' && noteHolder());
    request.addEventListener('blocked', noteHolder);
    request.addEventListener('success', () => end(() => resolve(true)));
    request.addEventListener('error', () => end(() => reject(request.error ?? new Error(`${name} did not open.`))));
    if (signs.isDue) channel.postMessage('ask');
  });
}
