/** A page that is closing gets this long to release the lock. */
const GRACE_MS = 3_000;
/** A busy browser can take many seconds to open an empty database. */
const TIMEOUT_MS = 20_000;

/** The locks for which an earlier request of this page still waits, because another page has the database open. */
const blocked = new Set<string>();

interface Opened {
  readonly database: IDBDatabase;
  readonly isUpgraded: boolean;
}

/**
 * A lock for pages without Web Locks that ends exactly with its page, also if a phone closes that without notice. Its holder keeps an
 * empty database open, and IndexedDB upgrades a database only when no page has it open. Resolves to the function that releases
 * the lock, to undefined if another page has it, or to `unanswered` if that is unknown. Rejects if the storage fails.
 */
export async function takeDatabaseLock(name: string): Promise<(() => void) | 'unanswered' | undefined> {
  const current = await open(name, undefined);
  if (typeof current !== 'object') return current;
  current.database.close();
  const next = await open(name, current.database.version + 1);
  if (typeof next !== 'object') return next;
  // Of two pages that ask for the same version, only the first upgrades.
  if (next.isUpgraded) return hold(name, next.database);
  next.database.close();
  return undefined;
}

/** A blocked request holds up all later ones without any event. So the holder also answers the pages that ask. */
function hold(name: string, database: IDBDatabase): () => void {
  const channel = new BroadcastChannel(name);
  channel.addEventListener('message', ({ data }) => {
    if (data === 'ask') channel.postMessage('held');
  });
  return () => {
    channel.close();
    database.close();
  };
}

/** Resolves to undefined only with proof of another page: a blocked request, an answer of the holder, or a later version. */
function open(name: string, version: number | undefined): Promise<Opened | 'unanswered' | undefined> {
  return new Promise((resolve, reject) => {
    const request = indexedDB.open(name, version);
    const channel = new BroadcastChannel(name);
    let [isUpgraded, isSettled] = [false, false];
    const stopWaiting = (): void => {
      isSettled = true;
      clearInterval(askTimer);
      clearTimeout(limitTimer);
      channel.close();
    };
    const settle = (result: Opened | 'unanswered' | undefined): void => {
      stopWaiting();
      resolve(result);
    };
    const askTimer = setInterval(() => (blocked.has(name) ? settle(undefined) : channel.postMessage('ask')), GRACE_MS);
    const limitTimer = setTimeout(() => settle('unanswered'), TIMEOUT_MS);
    channel.addEventListener('message', ({ data }) => {
      if (data === 'held') settle(undefined);
    });
    request.addEventListener('blocked', () => blocked.add(name));
    request.addEventListener('upgradeneeded', () => {
      blocked.delete(name);
      isUpgraded = true;
    });
    request.addEventListener('error', () => {
      blocked.delete(name);
      stopWaiting();
      if (request.error?.name === 'VersionError') resolve(undefined);
      else reject(request.error ?? new Error(`The database ${name} did not open.`));
    });
    request.addEventListener('success', () => {
      if (isSettled) request.result.close();
      else settle({ database: request.result, isUpgraded });
    });
  });
}
