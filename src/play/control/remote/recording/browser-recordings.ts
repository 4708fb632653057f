import { createStore } from 'idb-keyval';
import * as v from 'valibot';
import { takeLock } from '../../browser/locks.ts';
import { transact } from '../../browser/transaction.ts';
import { readItem, writeItem } from '../../browser/web-storage.ts';
import type { StoredHead } from './recording-format.ts';
import { deleteExpired, type PartChanges, type RecordingStore } from './recording-store.ts';

const DATABASE = 'whitewater/recordings';
const OWN_KEY = 'whitewater.recording';
/** The page before a reload can still have its lock for a moment, milliseconds. */
const RELEASE_WAIT_MS = 2_000;

const bytesSchema = v.instance(Uint8Array);
const storedHeadSchema = v.object({ version: v.number(), savedMs: v.number(), sealed: bytesSchema });

const startingWith = (prefix: string): IDBKeyRange => IDBKeyRange.bound(prefix, `${prefix}\uFFFF`);

/** The recordings in IndexedDB, under the keys `head/ID` and `part/ID/NUMBER`. */
class BrowserRecordings implements RecordingStore {
  readonly #store = createStore(DATABASE, 'recordings');
  /** The recordings whose lock the browser has taken away. Another page may write them now. */
  readonly #lost = new Set<string>();

  get ownId(): string | undefined {
    return readItem('sessionStorage', OWN_KEY);
  }

  async readHeads(): Promise<ReadonlyMap<string, StoredHead>> {
    const range = startingWith('head/');
    const [keys, values] = await transact(
      this.#store,
      'readonly',
      (all) => [all.getAllKeys(range), all.getAll(range)] as const,
    );
    const heads = new Map<string, StoredHead>();
    for (const [place, key] of keys.result.entries()) {
      const head: unknown = values.result[place];
      if (typeof key === 'string' && v.is(storedHeadSchema, head)) heads.set(key.slice('head/'.length), head);
    }
    return heads;
  }

  async readParts(id: string): Promise<readonly Uint8Array[]> {
    const { result } = await transact(this.#store, 'readonly', (all) => all.getAll(startingWith(`part/${id}/`)));
    return v.parse(v.array(bytesSchema), result);
  }

  async write(id: string, head: StoredHead, parts: PartChanges): Promise<void> {
    if (this.#lost.has(id)) throw new Error('The browser has closed it');
    if (this.ownId !== id) writeItem('sessionStorage', OWN_KEY, id);
    await transact(this.#store, 'readwrite', (all) => {
      all.put(head, `head/${id}`);
      for (const [number, sealed] of parts) {
        if (sealed === undefined) all.delete(`part/${id}/${number}`);
        else all.put(sealed, `part/${id}/${number}`);
      }
    });
  }

  delete(id: string): Promise<void> {
    return transact(this.#store, 'readwrite', (all) => {
      all.delete(`head/${id}`);
      all.delete(startingWith(`part/${id}/`));
    });
  }

  claim(id: string): Promise<(() => void) | undefined> {
    return takeLock(`${DATABASE}/${id}`, id === this.ownId ? RELEASE_WAIT_MS : 0, () => this.#lost.add(id));
  }
}

export const browserRecordings: RecordingStore = new BrowserRecordings();

export async function deleteExpiredRecordings(): Promise<void> {
  await deleteExpired(browserRecordings);
}
