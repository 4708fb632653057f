import { createStore } from 'idb-keyval';
import * as v from 'valibot';
import { RELEASE_WAIT_MS, takeLock } from '../../browser/locks.ts';
import { keysWith, readRecords, transact } from '../../browser/transaction.ts';
import { databaseNames, lockNames, webStorage } from '../../browser/stored-names.ts';
import { deleteExpired } from './expiry.ts';
import { type StoredHead, storedHeadSchema } from './recording-format.ts';
import type { PartChanges, RecordingStore } from './recording-store.ts';
import { storeTails } from './tail.ts';

/** No event says that a navigation was cancelled, so the page counts as leaving for this long. */
const LEAVING_MS = 5_000;

const bytesSchema = v.instance(Uint8Array);

/** The recordings in IndexedDB, under the keys `head/ID` and `part/ID/NUMBER`. */
class IndexedDbStore implements RecordingStore {
  readonly #store = createStore(databaseNames.recordings, 'recordings');
  /** The recordings whose lock the browser has taken away. Another page may write them now. */
  readonly #lost = new Set<string>();
  readonly #claimed = new Set<string>();
  /** The questions of `isClaimed` that have no answer yet. Two at once would each find the lock of the other. */
  readonly #questions = new Map<string, Promise<boolean>>();
  readonly #listeners = new Set<() => void>();
  #leavingUntilMs = -Infinity;

  get isLeaving(): boolean {
    return performance.now() < this.#leavingUntilMs;
  }

  get ownId(): string | undefined {
    return webStorage.recording.read();
  }

  set ownId(id: string | undefined) {
    webStorage.recording.write(id ?? '');
  }

  readTail(): string | undefined {
    return webStorage.recordingTail.read();
  }

  writeTail(text: string): boolean {
    return webStorage.recordingTail.write(text);
  }

  removeTail(): void {
    webStorage.recordingTail.remove();
  }

  onLeave(listener: () => void): () => void {
    const noteLeaving = (): void => void (this.#leavingUntilMs = performance.now() + LEAVING_MS);
    addEventListener('beforeunload', noteLeaving);
    // Only once, because a page that returns from the back-forward cache is outdated, and is left again to reload.
    addEventListener('pagehide', listener, { once: true });
    return () => {
      removeEventListener('beforeunload', noteLeaving);
      removeEventListener('pagehide', listener);
    };
  }

  /** Calls the listener whenever this page has given up its claim to a recording. */
  onRelease(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  async readHeads(): Promise<ReadonlyMap<string, StoredHead>> {
    const records = await readRecords(this.#store, 'head/');
    return new Map(records.flatMap(([id, head]) => (v.is(storedHeadSchema, head) ? [[id, head] as const] : [])));
  }

  async readParts(id: string): Promise<ReadonlyMap<number, Uint8Array>> {
    const records = await readRecords(this.#store, `part/${id}/`);
    // No cipher opens an empty part, so a record of another type counts as damaged.
    return new Map(
      records.map(([number, part]) => [Number(number), v.is(bytesSchema, part) ? part : new Uint8Array()]),
    );
  }

  async write(id: string, head: StoredHead, parts: PartChanges): Promise<{ readonly hadHead: boolean }> {
    if (this.#lost.has(id)) throw new Error('The browser has closed it');
    const { result } = await transact(this.#store, 'readwrite', (all) => {
      const heads = all.count(`head/${id}`);
      all.put(head, `head/${id}`);
      for (const [number, sealed] of parts) {
        if (sealed === undefined) all.delete(`part/${id}/${number}`);
        else all.put(sealed, `part/${id}/${number}`);
      }
      return heads;
    });
    return { hadHead: result > 0 };
  }

  delete(id: string): Promise<void> {
    return transact(this.#store, 'readwrite', (all) => {
      all.delete(`head/${id}`);
      all.delete(keysWith(`part/${id}/`));
    });
  }

  async claim(id: string): Promise<(() => void) | undefined> {
    await Promise.allSettled([this.#questions.get(id)]);
    const release = await takeLock(lockNames.recording(id), id === this.ownId ? RELEASE_WAIT_MS : 0, () =>
      this.#lost.add(id),
    );
    if (release === undefined) return undefined;
    this.#lost.delete(id);
    this.#claimed.add(id);
    return () => {
      release();
      this.#claimed.delete(id);
      for (const listener of this.#listeners) listener();
    };
  }

  async isClaimed(id: string): Promise<boolean> {
    if (this.#claimed.has(id)) return true;
    const answer =
      this.#questions.get(id) ?? isLocked(lockNames.recording(id)).finally(() => this.#questions.delete(id));
    this.#questions.set(id, answer);
    return answer;
  }
}

/** Takes the lock only where it cannot ask, because a page that attaches at that moment would pass over the recording. */
async function isLocked(name: string): Promise<boolean> {
  try {
    return (await navigator.locks.query()).held?.some((lock) => lock.name === name) === true;
  } catch {
    // Pages from other machines without HTTPS have no Web Locks.
    const release = await takeLock(name);
    release?.();
    return release === undefined;
  }
}

export const indexedDbStore = new IndexedDbStore();

/** Deletes the expired recordings, which makes room, and stores the tab's tails. */
export function maintainRecordings(): Promise<void> {
  return deleteExpired(indexedDbStore).finally(() => storeTails(indexedDbStore));
}
