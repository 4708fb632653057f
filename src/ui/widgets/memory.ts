import { readItem, removeItem, type WebStorageName, writeItem } from '../../play/control/browser/web-storage.ts';

/** Reads what the browser remembers for the page; undefined if there is nothing. */
export function recall(key: string, storage: WebStorageName = 'localStorage'): string | undefined {
  return readItem(storage, `whitewater.${key}`);
}

/** Stores a text for the next visit, or with `sessionStorage` for a reload of the same tab. Returns false if a reload will forget it. */
export function remember(key: string, value: string, storage: WebStorageName = 'localStorage'): boolean {
  return writeItem(storage, `whitewater.${key}`, value);
}

export function forget(key: string, storage: WebStorageName): void {
  removeItem(storage, `whitewater.${key}`);
}
