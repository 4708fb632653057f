/** The items that the browser has refused to store. A reload forgets them. */
const unsaved = new Map<string, string>();

let isFrozen = false;

/** Refuses all further changes, for a page whose state is outdated. */
export function freezeWebStorage(): void {
  isFrozen = true;
}

/** One key of `localStorage` or `sessionStorage`. No method throws. */
export class StoredItem {
  readonly storage: 'localStorage' | 'sessionStorage';
  readonly key: string;

  constructor(storage: StoredItem['storage'], key: string) {
    this.storage = storage;
    this.key = key;
  }

  read(): string | undefined {
    try {
      return unsaved.get(this.storage + this.key) ?? globalThis[this.storage].getItem(this.key) ?? undefined;
    } catch {
      return undefined;
    }
  }

  /** If the browser blocks the storage or it is full, the value lasts as long as the page, and this returns false. */
  write(value: string): boolean {
    const isStored = this.#change((storage) => storage.setItem(this.key, value));
    if (!isStored && !isFrozen && 'document' in globalThis) unsaved.set(this.storage + this.key, value);
    return isStored;
  }

  remove(): void {
    this.#change((storage) => storage.removeItem(this.key));
  }

  #change(change: (storage: Storage) => void): boolean {
    if (isFrozen) return false;
    unsaved.delete(this.storage + this.key);
    try {
      change(globalThis[this.storage]);
      return true;
    } catch {
      return false;
    }
  }
}
