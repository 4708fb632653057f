/**
 * Takes a lock among the pages of this origin. Resolves to the function that releases it, or to undefined if the lock is not available.
 * Unless released, it is held until the page is closed. Rejects if the browser offers neither Web Locks nor localStorage.
 */
export async function takeLock(
  name: string,
  options: LockOptions = { ifAvailable: true },
): Promise<(() => void) | undefined> {
  try {
    return await takeWebLock(name, options);
  } catch {
    // Pages from other machines without HTTPS have no Web Locks.
    const { takeLease } = await import('./leases.ts');
    return options.signal?.aborted === true ? undefined : takeLease(name, options);
  }
}

function takeWebLock(name: string, options: LockOptions): Promise<(() => void) | undefined> {
  return new Promise((resolve, reject) => {
    navigator.locks
      .request(name, options, (lock) => {
        if (lock === null) return resolve(undefined);
        return new Promise<void>((release) => resolve(release));
      })
      .catch(reject);
  });
}
