/** Reads what the browser remembers for the page; undefined if there is nothing, or if the browser forbids storage. */
export function recall(key: string, storage: 'localStorage' | 'sessionStorage' = 'localStorage'): string | undefined {
  try {
    return globalThis[storage].getItem(`whitewater.${key}`) ?? undefined;
  } catch {
    return undefined;
  }
}

/** Stores a text for the next visit, or with `sessionStorage` for a reload of the same tab. Without storage it is forgotten. */
export function remember(
  key: string,
  value: string,
  storage: 'localStorage' | 'sessionStorage' = 'localStorage',
): void {
  try {
    globalThis[storage].setItem(`whitewater.${key}`, value);
  } catch {
    // The page works without it.
  }
}
