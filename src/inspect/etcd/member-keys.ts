import { changesRefusals, type KeyChange, KeyStore } from './key-store.ts';
import type { MemberDatabase } from './member-database.ts';

/** The most bytes of requests that wait for the database. */
const MAX_WAITING_BYTES = 64 * 1_048_576;

/** The time in which the log does not tell the keys. */
interface Gap {
  /** The gap can end once the database has the entry with this index. */
  readonly index: number;
  /** The later requests. */
  readonly waiting: { readonly index: number; readonly request: Uint8Array }[];
  waitingBytes: number;
}

/**
 * The keys of a member. They follow from the requests in its log, except after a snapshot and while etcd can refuse committed requests.
 * Then they come from its database, which etcd writes about 0.1 s later.
 */
export class MemberKeys {
  readonly #database: MemberDatabase | undefined;
  #store = new KeyStore();
  /** The store has the result of all entries up to this index already. */
  #baseIndex = 0;
  #gap: Gap | undefined;

  /** `database` is undefined if the disk of the member cannot be read from here. */
  constructor(database: MemberDatabase | undefined) {
    this.#database = database;
  }

  get size(): number {
    return this.#store.size;
  }

  /** The oldest keys. */
  list(count: number): readonly (readonly [key: string, value: string])[] {
    return this.#store.list(count);
  }

  /** Takes the request in an entry that the member has applied. Returns the keys that it is known to change. */
  apply(index: number, request: Uint8Array): readonly KeyChange[] {
    if (index <= this.#baseIndex) return [];
    const gap = this.#gap;
    if (changesRefusals(request) || (gap !== undefined && gap.waitingBytes > MAX_WAITING_BYTES)) {
      this.#openGap(index);
      return [];
    }
    if (gap === undefined) return this.#store.apply(request);
    gap.waiting.push({ index, request });
    gap.waitingBytes += request.length;
    return [];
  }

  /** Forgets the keys, because a snapshot up to that index replaces them. */
  skipTo(index: number): void {
    this.#store = new KeyStore();
    this.#baseIndex = index;
    this.#openGap(index);
  }

  /** Reads the database if the log does not tell the keys. Returns true if they have changed. */
  refresh(): boolean {
    const [gap, before] = [this.#gap, this.#store];
    const content = gap && this.#database?.readIfChanged();
    if (gap === undefined || content === undefined) return false;
    if (content === 'too-large') {
      this.#store = new KeyStore();
      return before.size > 0;
    }
    // The member logs a snapshot before it replaces its database.
    if (content.index < this.#baseIndex) return false;
    this.#store = content.store;
    this.#baseIndex = content.index;
    if (!content.canRefuse && content.index >= gap.index) {
      this.#gap = undefined;
      for (const { index, request } of gap.waiting) this.apply(index, request);
    }
    return !this.#store.hasSameValues(before);
  }

  #openGap(index: number): void {
    this.#gap = { index, waiting: [], waitingBytes: 0 };
  }
}
