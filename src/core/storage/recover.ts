import { type Recovered, StorageError } from '../driver/ports.ts';
import type { Decoded } from '../kv/record.ts';
import type { Entry, LogPlace, Snapshot } from '../raft/types.ts';
import {
  decodeEntry,
  decodeHardState,
  decodeIdentity,
  decodeSnapshotPart,
  encodeHardState,
  entryKey,
  HARD_STATE_KEY,
  type HardState,
  type Identity,
  IDENTITY_KEY,
  indexOfKey,
  partKey,
  partOfKey,
  type SnapshotPart,
  type SnapshotRecord,
} from './codec.ts';
import { corruptError } from './storage-failure.ts';

/** Restores the state of a node from the records of its disk; see {@link Recovery}. */
export function recover(owner: Identity, records: Iterable<readonly [key: string, record: Uint8Array]>): Recovered {
  const recovery = new Recovery(owner);
  for (const [key, record] of records) recovery.add(key, record);
  return recovery.finish();
}

/**
 * Restores a disk up to its first damaged log entry, for a cluster that has no better one. No node may start with that state, because it
 * may lack votes and entries that the node has acknowledged. Throws a StorageError if another record is damaged.
 */
export function recoverIntactPart(owner: Identity, records: ReadonlyMap<string, Uint8Array>): Recovered {
  const record = records.get(HARD_STATE_KEY);
  const decoded = record && decodeHardState(record);
  if (decoded?.type !== 'ok') return recover(owner, records);
  const state = decoded.value;
  // The entries that the snapshot contains are not needed.
  const base = state.snapshot ? { index: state.snapshot.index, term: state.snapshot.term } : state.base;
  const isIntact = (index: number): boolean => {
    const entry = records.get(entryKey(index));
    return entry !== undefined && decodeEntry(entry).type === 'ok';
  };
  const first = base?.index ?? 0;
  let lastIndex = first;
  while (lastIndex < state.lastIndex && isIntact(lastIndex + 1)) lastIndex += 1;
  const intact = [...records].filter(([key]) => {
    const index = indexOfKey(key);
    return key !== HARD_STATE_KEY && (index === undefined || (index > first && index <= lastIndex));
  });
  return recover(owner, [...intact, [HARD_STATE_KEY, encodeHardState({ ...state, base, lastIndex })]]);
}

/**
 * Restores the state of a node from the records of its disk, which are added in order of their keys. It repairs nothing: a node that
 * forgets an acknowledged vote or entry can undo committed entries, so it must not start. Only a torn write, which was never
 * acknowledged, is dropped. Throws a StorageError if a record is damaged, missing, misplaced or another node's.
 */
export class Recovery {
  readonly #owner: Identity;
  readonly #entries: Entry[] = [];
  readonly #parts = new Map<string, Uint8Array>();
  #strayParts: readonly string[] = [];
  #identity: Identity | undefined;
  #state: HardState | undefined;
  /** A damaged entry, which may be a torn write. The hard state, which comes after the log, tells. */
  #damaged: { readonly index: number; readonly error: StorageError } | undefined;
  #records = 0;

  constructor(owner: Identity) {
    this.#owner = owner;
  }

  /** The identity on the disk. Undefined before it was read. */
  get identity(): Identity | undefined {
    return this.#identity;
  }

  /** The keys of snapshot parts that no snapshot needs. The node stopped while it was writing them. */
  get strayParts(): readonly string[] {
    return this.#strayParts;
  }

  get isEmpty(): boolean {
    return this.#records === 0;
  }

  add(key: string, record: Uint8Array): void {
    this.#records += 1;
    const index = indexOfKey(key);
    const part = partOfKey(key);
    if (index !== undefined) this.#addEntry(index, record);
    else if (part !== undefined) this.#addPart(part, record);
    else if (key === IDENTITY_KEY) {
      this.#identity = this.#accept('the record of its identity', decodeIdentity(record));
      const { cluster, node } = this.#identity;
      if (cluster !== this.#owner.cluster || node !== this.#owner.node) throw foreignError(this.#owner, this.#identity);
    } else if (key === HARD_STATE_KEY) {
      this.#state = this.#accept('the record of its term and vote', decodeHardState(record));
    } else throw this.#corrupt(`it holds an unknown record ${JSON.stringify(key)}`);
  }

  finish(): Recovered {
    const entries = this.#entries;
    // The hard state is the last record of a write. An entry after its end is from a write that was not completed.
    const isTorn = this.#state !== undefined && this.#damaged?.index === this.#state.lastIndex + 1;
    if (this.#damaged !== undefined && !isTorn) throw this.#damaged.error;
    if (this.#identity === undefined) throw this.#corrupt('the record of its identity is missing');
    if (this.#state === undefined) throw this.#corrupt('the record of its term and vote is missing');
    const { term, votedFor, votedForDisk, atUs, base } = this.#state;
    this.#checkLog(this.#state);
    const snapshot = this.#joinSnapshot(this.#state.snapshot);
    const recovered = {
      term,
      votedFor,
      ...(votedForDisk !== undefined && { votedForDisk }),
      entries,
      atUs,
      ...(base && { base }),
      ...(snapshot && { snapshot }),
    };
    return this.#damaged === undefined ? recovered : { ...recovered, torn: this.#damaged.index };
  }

  #addEntry(index: number, record: Uint8Array): void {
    if (this.#damaged !== undefined) throw this.#damaged.error;
    const previous = this.#entries.at(-1);
    if (previous !== undefined && index !== previous.index + 1) throw this.#missing(previous.index + 1, index - 1);
    const decoded = decodeEntry(record);
    if (decoded.type === 'damaged') {
      this.#damaged = { index, error: this.#corrupt(`log entry ${index} ${decoded.problem}`) };
      return;
    }
    const entry = this.#accept(`log entry ${index}`, decoded);
    if (entry.index !== index) throw this.#corrupt(`log entry ${entry.index} is stored as entry ${index}`);
    if (previous !== undefined) this.#checkTerm(entry, previous);
    this.#entries.push(entry);
  }

  #addPart({ index, part }: Omit<SnapshotPart, 'data'>, record: Uint8Array): void {
    const name = `part ${part + 1} of its snapshot up to entry ${index}`;
    const found = this.#accept(name, decodeSnapshotPart(record));
    if (found.index !== index || found.part !== part) {
      throw this.#corrupt(`part ${found.part + 1} of the snapshot up to entry ${found.index} is stored as ${name}`);
    }
    this.#parts.set(partKey(index, part), found.data);
  }

  #checkLog({ lastIndex, term, base = { index: 0, term: 0 } }: HardState): void {
    const [first, last] = [this.#entries[0], this.#entries.at(-1)];
    if (first !== undefined) {
      if (first.index > base.index + 1) throw this.#missing(base.index + 1, first.index - 1);
      if (first.index <= base.index) {
        throw this.#corrupt(`its log starts at entry ${first.index}, but should start after entry ${base.index}`);
      }
      this.#checkTerm(first, base);
    }
    const end = last?.index ?? base.index;
    if (end !== lastIndex) throw this.#corrupt(`its log ends at entry ${end}, but should end at entry ${lastIndex}`);
    if (last !== undefined && last.term > term) {
      throw this.#corrupt(`log entry ${end} has term ${last.term}, but the node is only in term ${term}`);
    }
  }

  /** §5.3: terms never decrease along the log. */
  #checkTerm({ index, term }: Entry, previous: LogPlace): void {
    if (term >= previous.term) return;
    throw this.#corrupt(`log entry ${index} has term ${term}, but the entry before it has term ${previous.term}`);
  }

  #joinSnapshot(record: SnapshotRecord | undefined): Snapshot | undefined {
    const isNeeded = (key: string): boolean => partOfKey(key)?.index === record?.index;
    this.#strayParts = [...this.#parts.keys()].filter((key) => !isNeeded(key));
    for (const key of this.#strayParts) this.#parts.delete(key);
    if (record === undefined) return undefined;
    const { index, term, configuration, bytes, parts } = record;
    const found = Array.from({ length: parts }, (_, part) => this.#parts.get(partKey(index, part)));
    const missing = found.indexOf(undefined);
    if (missing >= 0) throw this.#corrupt(`part ${missing + 1} of its snapshot up to entry ${index} is missing`);
    const size = found.reduce((sum, part) => sum + (part?.length ?? 0), 0);
    if (size !== bytes || this.#parts.size !== parts) {
      const expected = `${bytes} bytes in ${parts} parts`;
      throw this.#corrupt(
        `its snapshot up to entry ${index} has ${size} bytes in ${this.#parts.size} parts, not ${expected}`,
      );
    }
    const data = new Uint8Array(bytes);
    let offset = 0;
    for (const part of found) {
      data.set(part ?? [], offset);
      offset += part?.length ?? 0;
    }
    return { index, term, configuration, data };
  }

  #accept<T>(name: string, decoded: Decoded<T>): T {
    if (decoded.type === 'ok') return decoded.value;
    if (decoded.type === 'damaged') throw this.#corrupt(`${name} ${decoded.problem}`);
    const { node } = this.#owner;
    const problem = `${name} has format ${decoded.version}, which this version does not read`;
    const message = `${node}'s disk was written by another version of Whitewater: ${problem}.`;
    throw new StorageError('foreign', message, { advice: `Start ${node} with that version.` });
  }

  #missing(first: number, last: number): StorageError {
    return this.#corrupt(
      first === last ? `log entry ${first} is missing` : `log entries ${first} to ${last} are missing`,
    );
  }

  #corrupt(problem: string): StorageError {
    return corruptError(this.#owner.node, problem);
  }
}

/** The error for a disk that belongs to another node. */
export function foreignError(owner: Identity, found: Identity): StorageError {
  const belongs =
    found.cluster === owner.cluster
      ? `${owner.node}'s disk belongs to ${found.node}`
      : `${owner.node}'s disk belongs to ${found.node} of cluster ${JSON.stringify(found.cluster)}, not to cluster ${JSON.stringify(owner.cluster)}`;
  return new StorageError('foreign', `${belongs}.`, { advice: 'Give each node its own disk.' });
}
