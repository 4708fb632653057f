/** Longer than an idle browser needs to open an empty database. An earlier attempt that is blocked holds up all later ones. */
const TIMEOUT_MS = 3_000;

/**
 * A lock for pages without Web Locks that ends exactly with its page, also if a phone closes that without notice. Its holder keeps an
 * empty database open, and IndexedDB upgrades a database only when no page has it open. Resolves to the function that releases
 * the lock, or to undefined if another page has it.
 */
export async function takeDatabaseLock(name: string): Promise<(() => void) | undefined> {
  const current = await open(name, undefined);
  current?.database.close();
  const next = current && (await open(name, current.database.version + 1));
  // Of two pages that ask for the same version, only the first upgrades.
  if (next?.isUpgraded === true) return () => next.database.close();
  next?.database.close();
  return undefined;
}

function open(
  name: string,
  version: number | undefined,
): Promise<{ database: IDBDatabase; isUpgraded: boolean } | undefined> {
  return new Promise((resolve) => {
    const request = indexedDB.open(name, version);
    let [isUpgraded, isGivenUp] = [false, false];
    const giveUp = (): void => {
      isGivenUp = true;
      resolve(undefined);
    };
    const timer = setTimeout(giveUp, TIMEOUT_MS);
    request.addEventListener('upgradeneeded', () => (isUpgraded = true));
    request.addEventListener('error', giveUp);
    request.addEventListener('success', () => {
      clearTimeout(timer);
      if (isGivenUp) request.result.close();
      else resolve({ database: request.result, isUpgraded });
    });
  });
}
