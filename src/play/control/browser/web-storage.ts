import { isOutdatedPage } from './page-hold.ts';

export type WebStorageName = 'localStorage' | 'sessionStorage';

/** The items that the browser has refused to store. A reload forgets them. */
const unsaved = new Map<string, string>();

/** Returns undefined if there is no such item. Never throws. */
export function readItem(storage: WebStorageName, key: string): string | undefined {
  try {
    return unsaved.get(`${storage}/${key}`) ?? globalThis[storage].getItem(key) ?? undefined;
  } catch {
    return undefined;
  }
}

/** Stores an item. If the browser blocks the storage or it is full, the item lasts as long as the page, and this returns false. */
export function writeItem(storage: WebStorageName, key: string, value: string): boolean {
  if (isOutdatedPage()) return false;
  try {
    globalThis[storage].setItem(key, value);
    unsaved.delete(`${storage}/${key}`);
    return true;
  } catch {
    if ('document' in globalThis) unsaved.set(`${storage}/${key}`, value);
    return false;
  }
}

/** Never throws. */
export function removeItem(storage: WebStorageName, key: string): void {
  if (isOutdatedPage()) return;
  unsaved.delete(`${storage}/${key}`);
  try {
    globalThis[storage].removeItem(key);
  } catch {
    // A storage that is blocked gives no item to a later page either.
  }
}
