import { createStore, promisifyRequest, type UseStore } from 'idb-keyval';
import { describeStorageFailure } from '../browser/storage-words.ts';
import { readRecords, transact } from '../browser/transaction.ts';
import { databaseNames, webStorage } from '../browser/stored-names.ts';
import type { StoredItem } from '../browser/web-storage.ts';
import { loadChunk } from '../load-chunk.ts';
import type { RecordedAction } from '../run/action-log.ts';
import { keyOf, RECORDING_KEY, RUN_KEY, type RunJournal, type RunStart } from '../run/journal.ts';
import { slotsOfPage } from './node-database.ts';

/** The most actions that one write stores before the page can draw again. */
const ACTIONS_PER_WRITE = 500;

/** False for a visitor who has only opened links so far. */
export function hasOwnCluster(): boolean {
  return slotsOfPage.has('slot') || webStorage.clock('slot-1').read() !== undefined;
}

/**
 * The journal of one slot, in its own IndexedDB database. The clock is in localStorage, which is written synchronously,
 * so that a page can still store it while it is being closed. No transaction covers both, so the clock names its cluster.
 */
export class BrowserJournal implements RunJournal {
  #opened: Promise<UseStore | undefined>;
  #clock: StoredItem | undefined;

  /** Without a slot it stores nothing. */
  constructor(slot: Promise<string | undefined>) {
    this.#opened = slot.then((name) => {
      if (name === undefined) return undefined;
      this.#clock = webStorage.clock(name);
      return createStore(databaseNames.journal(name), 'journal');
    });
    // Each method rejects with the error. Until one is called, that is no unhandled rejection.
    this.#opened.catch(() => undefined);
  }

  async load(): ReturnType<RunJournal['load']> {
    let records: ReadonlyMap<string, unknown>;
    const store = await this.#opened;
    try {
      records = new Map(store && (await readRecords(store)));
    } catch (error) {
      // The next page may be able to read it.
      this.stop();
      const problem = `${describeStorageFailure(error)} So this page restores no cluster, and does not store the new one.`;
      return { saved: undefined, problem };
    }
    if (!records.has(RUN_KEY)) return { saved: undefined, problem: undefined };
    const { readJournal } = await loadChunk(import('./read-journal.ts'));
    return readJournal(records, this.#clock?.read());
  }

  /** Leaves the stored run as it is from now on. */
  stop(): void {
    this.#opened = Promise.resolve(undefined);
    this.#clock = undefined;
  }

  async clear(): Promise<void> {
    await this.#change((records) => void records.clear());
  }

  async begin({ cluster, hasNoDatabases, run, recording, actions = [] }: RunStart): Promise<void> {
    // In one transaction, so that a page that is closed meanwhile leaves the old run or the new one.
    await this.#change(async (records) => {
      records.clear();
      records.put({ cluster, run: { ...run, actions: [] }, ...(hasNoDatabases && { hasNoDatabases }) }, RUN_KEY);
      for (let first = 0; first < actions.length; first += ACTIONS_PER_WRITE) {
        const part = actions.slice(first, first + ACTIONS_PER_WRITE);
        const requests = part.map((action, offset) => records.put(action, keyOf(first + offset)));
        const last = requests.at(-1);
        // The page can draw while it waits. The transaction stays open, because more requests follow each answer.
        if (last !== undefined) await promisifyRequest(last);
      }
      if (recording !== undefined) records.put(recording, RECORDING_KEY);
    });
  }

  async write(position: number, actions: readonly RecordedAction[]): Promise<void> {
    await this.#change((records) => {
      for (const [offset, action] of actions.entries()) records.put(action, keyOf(position + offset));
    });
  }

  async forgetRecording(): Promise<void> {
    await this.#change((records) => void records.delete(RECORDING_KEY));
  }

  reached(nowUs: number, cluster: string): void {
    this.#clock?.write(`${nowUs} ${cluster}`);
  }

  async #change(work: (records: IDBObjectStore) => void | Promise<void>): Promise<void> {
    const store = await this.#opened;
    if (store !== undefined) await transact(store, 'readwrite', work);
  }
}
