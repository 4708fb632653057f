import {
  type DiskDamage,
  type NodeStorage,
  type ProgressListener,
  type Recovered,
  StorageError,
  type StorageWrite,
} from '../driver/ports.ts';
import type { LogPlace, Snapshot } from '../raft/types.ts';
import {
  countParts,
  encodeEntry,
  encodeHardState,
  encodeIdentity,
  entryKey,
  HARD_STATE_KEY,
  type Identity,
  IDENTITY_KEY,
  partKey,
  putPart,
  snapshotRecord,
  type SnapshotRecord,
} from './codec.ts';
import { damageOperations, type RecordOperation } from './damage.ts';
import { Recovery } from './recover.ts';
import { corruptError, type DiskTask, toStorageError } from './storage-failure.ts';
import { TaskQueue } from '../base/task-queue.ts';

export interface WriteOptions {
  /** No write before deletes one of the keys, so this one may overtake the others. */
  readonly isUnordered?: true;
  /** Syncs in another thread, so that this one goes on. The write still resolves only when it is durable. */
  readonly syncsInBackground?: boolean;
  /** The space of deleted records is needed now. */
  readonly freesSpace?: boolean;
  /** After this write the disk has no entry up to this index. */
  readonly baseIndex?: number;
}

/** The log on a disk: entries after `base`, up to `lastIndex`. */
interface LogExtent {
  readonly base: LogPlace;
  readonly lastIndex: number;
}

interface DiskState extends LogExtent {
  readonly snapshot: SnapshotRecord | undefined;
  /** The key of a torn entry, which the next write deletes. */
  readonly torn?: string;
}

/** Records are read in batches of at most this size. */
const MAX_BATCH_RECORDS = 4_096;
const MAX_BATCH_BYTES = 1_048_576;

/** Larger snapshots are written in pieces, before the write that refers to them. A piece has this many parts. */
const MAX_ATOMIC_SNAPSHOT_BYTES = 1_048_576;
const PIECE_PARTS = 16;

const emptyLog: LogPlace = { index: 0, term: 0 };

/**
 * The part of an `AbstractLevel` with `valueEncoding: 'view'` that is used here. The classes for LevelDB, IndexedDB and memory have no
 * common type.
 */
export interface RecordDatabase {
  /** It deletes the entries up to {@link WriteOptions.baseIndex} by itself, so a write need not list them. */
  readonly deletesCompactedEntries?: true;
  open(): Promise<void>;
  close(): Promise<void>;
  iterator(options: { readonly highWaterMarkBytes?: number }): {
    /** The next records by key, at most `size`; none at the end. */
    nextv(size: number): Promise<[key: string, record: Uint8Array][]>;
    close(): Promise<void>;
  };
  /** An atomic write. It resolves when it is durable. */
  batch(operations: RecordOperation[], options: WriteOptions): Promise<void>;
}

/**
 * A node's disk in a database, with records for its identity, its term and vote, each log entry and the parts of the snapshot. Every write
 * is one atomic batch. Writes are done in order. After a failed write all others are refused, because the content of the disk is unknown.
 */
export class LevelStorage implements NodeStorage {
  readonly #database: RecordDatabase;
  #identity: Identity;
  /** Undefined until {@link load}. */
  #state: DiskState | undefined;
  #failure: StorageError | undefined;
  /** The snapshot whose data is on the disk already. */
  #staged: StagedSnapshot | undefined;
  /** The number of parts of each staged snapshot that no write refers to yet, by its index. */
  readonly #stagedParts = new Map<number, number>();
  readonly #writes = new TaskQueue();

  /** The database must be open, and used by no one else. */
  constructor(database: RecordDatabase, identity: Identity) {
    this.#database = database;
    this.#identity = identity;
  }

  /** The identity on the disk, once it is loaded. */
  get identity(): Identity {
    return this.#identity;
  }

  /** Call it after {@link load}, and not during a write. Resolves when the new identity is durable. */
  async setIdentity(identity: Identity): Promise<void> {
    await this.#commit(() => [{ type: 'put', key: IDENTITY_KEY, value: encodeIdentity(identity) }]);
    this.#identity = identity;
  }

  /** Rejects with a StorageError if the database cannot be opened. */
  static async open(database: RecordDatabase, identity: Identity): Promise<LevelStorage> {
    try {
      await database.open();
    } catch (error) {
      throw toStorageError(identity.node, 'open', error);
    }
    return new LevelStorage(database, identity);
  }

  /**
   * Reads the state of the node. An empty disk is initialized for this node. But if the node `hasStarted` before, it has lost its state, so
   * this rejects with a StorageError.
   */
  async load(hasStarted = false): Promise<Recovered> {
    const recovery = new Recovery(this.#identity);
    await this.#try('read', () => this.#readAll((key, record) => recovery.add(key, record)));
    if (recovery.isEmpty) {
      const { node } = this.#identity;
      if (hasStarted) {
        throw corruptError(node, `it is empty, but ${node} has run before`);
      }
      await this.#commit(() => [
        { type: 'put', key: IDENTITY_KEY, value: encodeIdentity(this.#identity) },
        {
          type: 'put',
          key: HARD_STATE_KEY,
          value: encodeHardState({ term: 0, votedFor: undefined, atUs: -1, lastIndex: 0 }),
        },
      ]);
      this.#state = { base: emptyLog, lastIndex: 0, snapshot: undefined };
      return { term: 0, votedFor: undefined, entries: [], atUs: -1 };
    }
    const recovered = recovery.finish();
    this.#identity = recovery.identity ?? this.#identity;
    const { base = emptyLog, entries, snapshot, torn } = recovered;
    const { strayParts } = recovery;
    if (strayParts.length > 0) await this.#commit(() => strayParts.map((key) => ({ type: 'del', key })), UNORDERED);
    this.#state = {
      base,
      lastIndex: base.index + entries.length,
      snapshot: snapshot && snapshotRecord(snapshot),
      ...(torn !== undefined && { torn: entryKey(torn) }),
    };
    return recovered;
  }

  async write(write: StorageWrite, options?: WriteOptions): Promise<void> {
    // The caller gets the failure, and the next write finds it in #failure.
    return this.#writes.run(() => this.#writeNow(write, options));
  }

  /**
   * Writes the data of a snapshot before the write that refers to it, in pieces, while other writes go on. A snapshot that is not newer
   * than the one on the disk is ignored.
   */
  async stageSnapshot(snapshot: StagedSnapshot, onProgress?: ProgressListener): Promise<void> {
    const { index, data } = snapshot;
    if (index <= (this.#state?.snapshot?.index ?? 0)) return;
    const parts = countParts(data);
    for (let from = 0; from < parts; from += PIECE_PARTS) {
      const piece = Array.from({ length: Math.min(PIECE_PARTS, parts - from) }, (_, at) =>
        putPart(snapshot, from + at),
      );
      await this.#commit(() => piece, UNORDERED);
      onProgress?.((from + piece.length) / parts);
    }
    this.#staged = snapshot;
    this.#stagedParts.set(index, parts);
  }

  /** Damages the disk as a hardware fault would. No node may use it meanwhile. */
  async damage(damage: DiskDamage): Promise<void> {
    const records = await this.readRecords();
    const operations = damageOperations(records, damage);
    if (operations.length > 0) await this.#commit(() => operations);
  }

  /** Writes records to an empty disk, atomically. Call {@link load} before the next write. */
  async fill(records: ReadonlyMap<string, Uint8Array>): Promise<void> {
    await this.#commit(() => [...records].map(([key, value]) => ({ type: 'put', key, value })), UNORDERED);
  }

  /**
   * Replaces all records with those of another disk, atomically. Rejects with a StorageError if the other disk is empty. No node may use the
   * disk meanwhile. Call {@link load} before the next write.
   */
  async copyFrom(other: LevelStorage): Promise<void> {
    const { node } = this.#identity;
    const records = await this.#try('read', () => other.readRecords());
    if (records.size === 0) {
      throw new StorageError('corrupt', `${node}'s disk is unchanged, because the disk to copy is empty.`);
    }
    const own = await this.readRecords();
    this.#state = undefined;
    await this.#commit(() => [
      ...[...own.keys()].filter((key) => !records.has(key)).map((key) => ({ type: 'del', key }) as const),
      ...[...records].map(([key, value]) => ({ type: 'put', key, value }) as const),
    ]);
  }

  /** Resolves when the writes in flight have ended. */
  async whenIdle(): Promise<void> {
    await this.#writes.idle;
  }

  /** Waits for the writes in flight, and closes the database. */
  async close(): Promise<void> {
    await this.#writes.idle;
    await this.#try('close', () => this.#database.close());
  }

  /** All records by key. */
  async readRecords(): Promise<ReadonlyMap<string, Uint8Array>> {
    const records = new Map<string, Uint8Array>();
    await this.#try('read', () => this.#readAll((key, record) => records.set(key, record)));
    return records;
  }

  /** Visits all records by key, in batches, so that a long log is not in memory twice. */
  async #readAll(visit: (key: string, record: Uint8Array) => void): Promise<void> {
    const iterator = this.#database.iterator({ highWaterMarkBytes: MAX_BATCH_BYTES });
    try {
      for (;;) {
        const records = await iterator.nextv(MAX_BATCH_RECORDS);
        if (records.length === 0) return;
        for (const [key, record] of records) visit(key, record);
      }
    } finally {
      await iterator.close();
    }
  }

  async #writeNow(write: StorageWrite, options?: WriteOptions): Promise<void> {
    const { node } = this.#identity;
    if (this.#failure !== undefined) {
      const message = `${node}'s disk rejected a write: an earlier write failed: ${this.#failure.message}`;
      throw new StorageError('failed', message, { cause: this.#failure });
    }
    const before = this.#state;
    const error = before === undefined ? 'it was not read before' : checkWrite(write, before);
    if (before === undefined || error !== undefined) {
      this.#failure = new StorageError('failed', `${node}'s disk rejected a write: ${error}.`);
      throw this.#failure;
    }
    const { snapshot } = write;
    if (snapshot !== undefined && snapshot.data.length > MAX_ATOMIC_SNAPSHOT_BYTES) {
      if (this.#staged?.data !== snapshot.data) await this.stageSnapshot(snapshot);
    }
    const after: DiskState = {
      base: write.compactTo ?? before.base,
      lastIndex: endOfKept(write, before) + write.entries.length,
      snapshot: snapshot === undefined ? before.snapshot : snapshotRecord(snapshot),
    };
    const operations = (): RecordOperation[] => [
      ...(before.torn === undefined ? [] : [{ type: 'del', key: before.torn } as const]),
      ...replacedParts(before.snapshot, after.snapshot),
      ...(snapshot === undefined ? [] : [...this.#dropStagedBefore(snapshot), ...this.#finishStaging(snapshot)]),
      ...(this.#database.deletesCompactedEntries
        ? []
        : deleteEntries(before.base.index + 1, Math.min(after.base.index, before.lastIndex))),
      ...logOperations(write, before, after),
    ];
    await this.#commit(operations, options, after);
    this.#state = after;
  }

  /** Returns the operations that complete the data of a snapshot on the disk. */
  #finishStaging(snapshot: Snapshot): RecordOperation[] {
    const putParts = (): RecordOperation[] =>
      Array.from({ length: countParts(snapshot.data) }, (_, part) => putPart(snapshot, part));
    const staged = this.#staged;
    // The next snapshot may be on the disk already.
    if (staged !== undefined && staged.index > snapshot.index) return putParts();
    this.#staged = undefined;
    return staged?.data === snapshot.data ? [] : putParts();
  }

  /** Returns the operations that delete older staged snapshots, such as one that a snapshot from the leader has overtaken. */
  #dropStagedBefore(snapshot: Snapshot): RecordOperation[] {
    const operations: RecordOperation[] = [];
    this.#stagedParts.delete(snapshot.index);
    for (const [index, parts] of this.#stagedParts) {
      if (index > snapshot.index) continue;
      this.#stagedParts.delete(index);
      for (let part = 0; part < parts; part += 1) operations.push({ type: 'del', key: partKey(index, part) });
    }
    return operations;
  }

  async #commit(operations: () => RecordOperation[], options: WriteOptions = {}, after = this.#state): Promise<void> {
    try {
      await this.#database.batch(operations(), { baseIndex: after?.base.index ?? 0, ...options });
    } catch (error) {
      this.#failure = toStorageError(this.#identity.node, 'write', error);
      throw this.#failure;
    }
  }

  async #try<T>(task: DiskTask, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      throw toStorageError(this.#identity.node, task, error);
    }
  }
}

/** A snapshot without the fields that only the write knows that refers to it. */
export type StagedSnapshot = Pick<Snapshot, 'index' | 'data'>;

const UNORDERED: WriteOptions = { isUnordered: true };

/** The last entry of the old log that stays after a write, or the new base if the whole log is compacted. */
function endOfKept({ truncateFrom, compactTo }: StorageWrite, { lastIndex }: LogExtent): number {
  return Math.max(Math.min(lastIndex, (truncateFrom ?? Infinity) - 1), compactTo?.index ?? 0);
}

/** Returns what is wrong with a write: the log has no gaps, and its compacted part does not change. */
export function checkWrite(write: StorageWrite, log: LogExtent): string | undefined {
  const { truncateFrom = Infinity, compactTo = log.base, entries } = write;
  if (!(truncateFrom > log.base.index && compactTo.index >= log.base.index)) {
    return `it changes the log before entry ${log.base.index + 1}, which is compacted`;
  }
  const end = endOfKept(write, log);
  const stray = entries.find((entry, position) => entry.index !== end + 1 + position);
  return stray && `entry ${stray.index} does not follow the end of the log at entry ${end}`;
}

function deleteEntries(from: number, to: number): RecordOperation[] {
  const operations: RecordOperation[] = [];
  for (let index = from; index <= to; index += 1) operations.push({ type: 'del', key: entryKey(index) });
  return operations;
}

function logOperations(
  { term, votedFor, votedForDisk, atUs, entries }: StorageWrite,
  before: LogExtent,
  after: DiskState,
): RecordOperation[] {
  const { base, lastIndex, snapshot } = after;
  const operations = deleteEntries(lastIndex + 1, before.lastIndex);
  for (const entry of entries) operations.push({ type: 'put', key: entryKey(entry.index), value: encodeEntry(entry) });
  const state = { term, votedFor, votedForDisk, atUs, lastIndex, base: base.index > 0 ? base : undefined, snapshot };
  operations.push({ type: 'put', key: HARD_STATE_KEY, value: encodeHardState(state) });
  return operations;
}

/** Deletes the parts of the previous snapshot that the new one does not overwrite. */
function replacedParts(before: SnapshotRecord | undefined, after: SnapshotRecord | undefined): RecordOperation[] {
  if (before === undefined || after === undefined || before === after) return [];
  const first = before.index === after.index ? after.parts : 0;
  return Array.from({ length: Math.max(0, before.parts - first) }, (_, position) => ({
    type: 'del',
    key: partKey(before.index, first + position),
  }));
}
