import type { ChainedBatch, ClassicLevel } from 'classic-level';
import { statfsSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { decodeRecord, encodeRecord } from '../../../core/kv/record.ts';
import { decodeHardState, entryKey, HARD_STATE_KEY } from '../../../core/storage/codec.ts';
import type { RecordOperation } from '../../../core/storage/damage.ts';
import type { RecordDatabase, WriteOptions } from '../../../core/storage/level-storage.ts';
import { decodeOperations, JournalError, type JournalRecord, readJournal } from './journal-format.ts';
import { DatabaseFolder } from './database-folder.ts';
import { openLevel } from './open-level.ts';
import { BATCH_BYTES, JournalFile } from './journal-file.ts';
import { StorageError } from '../../../core/driver/ports.ts';
import { MAX_JOURNAL_BACKLOG_BYTES } from '../config/limits.ts';

/** The names of the journal's files, in the folder of the database. LevelDB ignores them. */
const FILES = ['journal-0', 'journal-1'] as const;
/**
 * The database no longer needs the records up to this number. {@link JournaledDatabase.iterator} leaves it out. A program without
 * a journal takes it for a log entry of a later format, and so refuses the database.
 */
const NUMBER_KEY = entryKey(0);
/** The format version of the journal. No log entry has it. */
const NUMBER_VERSION = 5;
/** Version 4 lists each compacted entry as a deletion, which needs no reader of its own. */
const OLDEST_VERSION = 4;
/** One batch deletes or copies at most this many keys. */
const BATCH_KEYS = 10_000;
/** The size of a full file. It is at most this share of the free space, but at least one batch. */
const MAX_FILE_BYTES = 16 * BATCH_BYTES;
const MAX_FILE_SHARE = 1 / 256;
/** After it has got this many bytes, the database frees the space of deleted records. LevelDB alone keeps up to a gigabyte of them. */
const COMPACT_AFTER_BYTES = 64 * 1_048_576;
/** A file keeps its space unless a burst has made it this much larger than a full one. */
const MAX_EXCESS_BYTES = 7 * BATCH_BYTES;

const SYNCED = { sync: true };

type Batch = ChainedBatch<ClassicLevel<string, Uint8Array>, string, Uint8Array>;

interface JournalOptions {
  /** A database whose journal lacks a record opens with the writes before it. No node may use it. */
  readonly isRescue?: boolean;
  /** The size at which a file of the journal is full. Default: depends on the free space. */
  readonly fileBytes?: number;
}

/**
 * A LevelDB database behind a journal. A write is durable when it is in the journal, and the database gets many of them in one batch.
 * A sync of LevelDB's own log takes several times as long, because that file grows with each write
 * (docs/internals/decisions/journal.md). Opening the database applies what the journal holds. The database never gets log entries that were
 * compacted before their checkpoint.
 */
export class JournaledDatabase implements RecordDatabase {
  readonly deletesCompactedEntries = true;
  readonly #database: ClassicLevel<string, Uint8Array>;
  readonly #folder: string;
  readonly #options: JournalOptions;
  /** Undefined until the database is opened. The target of {@link copyTo} has none. */
  #openFolder: DatabaseFolder | undefined;
  #fileBytes = BATCH_BYTES;
  /** They take turns: the first one takes new records, while the database gets those of the second. */
  #files: readonly [JournalFile, JournalFile];
  /** The number of the last record. */
  #number = 0;
  /** There is no entry up to this index after the last record. */
  #baseIndex = 0;
  #hasAppended = false;
  /** Resolves when the database has got the operations of a full file. Never rejects. */
  #checkpoint: Promise<void> | undefined;
  /** The last deleted key, by its first letter. A log and its snapshots are deleted in the order of their keys. */
  readonly #lastDeleted = new Map<string, string>();
  #bytesSinceCompaction = 0;
  /** Resolves when all requested compactions have ended, one after the other. Never rejects. */
  #compaction = Promise.resolve();
  #lastBatch = Promise.resolve();
  #failure: { readonly error: unknown } | undefined;

  constructor(database: ClassicLevel<string, Uint8Array>, folder: string, options: JournalOptions = {}) {
    this.#database = database;
    this.#options = options;
    this.#folder = folder;
    this.#files = [new JournalFile(folder, FILES[0]), new JournalFile(folder, FILES[1])];
  }

  async open(): Promise<void> {
    await openLevel(this.#database);
    try {
      this.#openFolder = new DatabaseFolder(this.#folder);
      // LevelDB has just moved its log into a table, and replaced the file CURRENT without a sync of the folder.
      await this.#openFolder.sync();
      this.#fileBytes = this.#options.fileBytes ?? chooseFileBytes(this.#folder);
      const numberRecord = await this.#database.get(NUMBER_KEY);
      this.#number = readNumber(numberRecord);
      const runs = await Promise.all(FILES.map((name) => readJournal(join(this.#folder, name))));
      // Beside a number of a later version, the database has all records of a file without a salt.
      if (numberRecord === undefined && runs.includes('unsalted')) throw oldJournalError();
      const missing = runs
        .flatMap((run) => (run === 'unsalted' ? [] : run))
        .filter(({ number }) => number > this.#number)
        .sort((one, other) => one.number - other.number);
      const gap = missing.findIndex(({ number }, at) => number !== this.#number + 1 + at);
      if (gap >= 0 && this.#options.isRescue !== true) {
        throw new JournalError(`its journal lacks record ${this.#number + 1 + gap}`);
      }
      const records = gap < 0 ? missing : missing.slice(0, gap);
      this.#number += records.length;
      if (records.length > 0) await this.#writeToDatabase(splitIntoBatches(records), findBaseIndex(records));
    } catch (error) {
      this.#openFolder?.close();
      await this.#database.close();
      throw error;
    }
  }

  async close(): Promise<void> {
    try {
      // After a failure, the next start continues from the journal.
      if (this.#failure === undefined) await this.#flush();
      await this.#compaction;
    } finally {
      // The caller of a batch gets its error.
      await this.#lastBatch.catch(() => undefined);
      this.#openFolder?.close();
      for (const file of this.#files) file.close();
      await this.#database.close();
    }
  }

  /** The inode of each open file of the journal, by its name. */
  listJournalFiles(): ReadonlyMap<string, bigint> {
    return new Map(this.#files.map(({ opened }) => opened).filter((opened) => opened !== undefined));
  }

  /** The names of the tables that LevelDB uses now. */
  listTables(): readonly string[] {
    // A line for each table: " 17:2048['first key' @ 1 : 1 .. 'last key' @ 9 : 1]", with its number and size.
    const lines = this.#database.getProperty('leveldb.sstables').matchAll(/^ (\d+):\d+\[/gm);
    return Array.from(lines, ([, number = '']) => `${number.padStart(6, '0')}.ldb`);
  }

  /**
   * Writes all records to a new database, which then needs no journal. LevelDB still reads files that have lost their names, because it
   * keeps them open. But it cannot create files in a deleted folder, so the journal goes only to the copy. No write may be in progress, and
   * none may follow. The copy survives a power failure only after the caller has synced its folder.
   */
  async copyTo(target: ClassicLevel<string, Uint8Array>): Promise<void> {
    await this.#checkpoint;
    this.#failure ??= { error: new JournalError('its database was replaced by a copy') };
    await this.#copyDatabaseTo(target);
    const copy = new JournaledDatabase(target, this.#folder);
    copy.#number = this.#number;
    // The second file has records only if its checkpoint failed.
    for (const file of [this.#files[1], this.#files[0]]) {
      await copy.#writeToDatabase(file.readBatches(), this.#baseIndex);
    }
  }

  async #copyDatabaseTo(target: ClassicLevel<string, Uint8Array>): Promise<void> {
    const iterator = this.#database.iterator({ highWaterMarkBytes: BATCH_BYTES });
    try {
      for (;;) {
        const records = await iterator.nextv(BATCH_KEYS);
        if (records.length === 0) return;
        await target.batch(
          records.map(([key, value]) => ({ type: 'put', key, value })),
          SYNCED,
        );
      }
    } finally {
      await iterator.close();
    }
  }

  iterator(options: { readonly highWaterMarkBytes?: number }): ReturnType<RecordDatabase['iterator']> {
    let iterator: ReturnType<RecordDatabase['iterator']> | undefined;
    return {
      nextv: async (size) => {
        if (iterator === undefined) {
          await this.#flush();
          iterator = this.#database.iterator(options);
        }
        for (;;) {
          const records = await iterator.nextv(size);
          const visible = records.filter(([key]) => key !== NUMBER_KEY);
          // No records would mean the end.
          if (visible.length > 0 || records.length === 0) return visible;
        }
      },
      close: async () => iterator?.close(),
    };
  }

  batch(operations: readonly RecordOperation[], options: WriteOptions): Promise<void> {
    if (options.isUnordered !== true) return this.#append(operations, options);
    for (const operation of operations) {
      // Only the pieces of an interrupted snapshot are deleted this way, and they can be large.
      this.#bytesSinceCompaction += operation.type === 'put' ? operation.value.length : COMPACT_AFTER_BYTES;
      if (operation.type === 'del') this.#lastDeleted.set(operation.key.charAt(0), operation.key);
    }
    return this.#writeBatch(() => this.#database.batch([...operations], SYNCED));
  }

  /**
   * Writes one batch after the other, and none after a failure. LevelDB would append further ones behind the torn record in its log, where
   * the next start cannot read them (scripts/upstream-quirks/classic-level-loses-writes-after-a-failed-one.sh).
   *
   * Resolves when the batch survives a power failure. Each batch gets its own sync of the folder. Otherwise the last batch of a
   * checkpoint, which declares the journal's records obsolete, could survive without an earlier one.
   */
  #writeBatch(write: () => Promise<void>): Promise<void> {
    const sync = async (): Promise<void> => this.#openFolder?.sync();
    this.#lastBatch = this.#lastBatch
      .then(write)
      .then(sync)
      .catch((error: unknown) => {
        this.#failure ??= { error };
        throw error;
      });
    return this.#lastBatch;
  }

  async #append(operations: readonly RecordOperation[], options: WriteOptions): Promise<void> {
    const { syncsInBackground = false, baseIndex = 0, freesSpace = false } = options;
    if (freesSpace || this.#files[0].usedBytes >= MAX_JOURNAL_BACKLOG_BYTES) await this.#checkpoint;
    this.#throwFailure();
    try {
      if (!this.#hasAppended) {
        // A program without journal version 5 must refuse the database before it depends on a journal that they cannot read.
        await this.#writeToDatabase([[]], 0);
        this.#hasAppended = true;
      }
      const syncing = this.#files[0].append(this.#number + 1, operations, syncsInBackground);
      if (syncing !== undefined) await syncing;
    } catch (error) {
      this.#failure = { error };
      throw error;
    }
    this.#number += 1;
    // Right after a compaction of the log, the database needs the fewest entries.
    const dueBytes = baseIndex > this.#baseIndex ? this.#fileBytes / 2 : this.#fileBytes;
    this.#baseIndex = baseIndex;
    const isDue = freesSpace || this.#files[0].usedBytes >= dueBytes || this.#isCompactionDue;
    if (isDue && this.#checkpoint === undefined) this.#startCheckpoint(freesSpace);
  }

  /**
   * Writes the records up to the latest one, without the entries up to `baseIndex`. The database can lack entries between two batches, so
   * only the last batch has the number. After a crash or a damaged record, the next start applies the records again.
   */
  async #writeToDatabase(batches: Iterable<readonly JournalRecord[]>, baseIndex: number): Promise<void> {
    const [number, baseKey] = [this.#number, entryKey(baseIndex)];
    for (const records of batches) {
      const isLast = (records.at(-1)?.number ?? number) === number;
      // Not earlier, because a rescue needs those entries if a record is damaged.
      if (isLast) await this.#deleteEntriesUpTo(baseKey);
      // A chained batch takes each operation as it is. An array of them would be copied and validated first. It must be short-lived,
      // because classic-level frees its memory only when it is garbage collected (scripts/upstream-quirks/classic-level-keeps-written-batches.sh).
      const batch = this.#database.batch();
      // Each record replaces the hard state, so the database needs only the last one.
      let hardState: RecordOperation | undefined;
      for (const { bytes } of records) {
        for (const operation of decodeOperations(bytes)) {
          if (operation.key === HARD_STATE_KEY) hardState = operation;
          else if (operation.key <= NUMBER_KEY || operation.key > baseKey) this.#addTo(batch, operation);
        }
      }
      if (hardState !== undefined) this.#addTo(batch, hardState);
      if (isLast) batch.put(NUMBER_KEY, encodeRecord(number, NUMBER_VERSION));
      await this.#writeBatch(() => batch.write(SYNCED));
    }
  }

  /** In batches, because half a million deletes in one step would block the node for a second. */
  async #deleteEntriesUpTo(lastKey: string): Promise<void> {
    for (let after = NUMBER_KEY; after < lastKey;) {
      const keys = await this.#database.keys({ gt: after, lte: lastKey, limit: BATCH_KEYS }).all();
      if (keys.length === 0) return;
      const batch = this.#database.batch();
      for (const key of keys) this.#addTo(batch, { type: 'del', key });
      await this.#writeBatch(() => batch.write(SYNCED));
      after = keys.at(-1) ?? lastKey;
    }
  }

  #addTo(batch: Batch, operation: RecordOperation): void {
    if (operation.type === 'put') {
      batch.put(operation.key, operation.value);
      this.#bytesSinceCompaction += operation.value.length;
    } else {
      batch.del(operation.key);
      this.#lastDeleted.set(operation.key.charAt(0), operation.key);
    }
  }

  /** Reads the records from their file, because keeping them in memory costs more time in the garbage collector. */
  async #emptyIntoDatabase(file: JournalFile, freesSpace: boolean): Promise<void> {
    await this.#writeToDatabase(file.readBatches(), this.#baseIndex);
    file.clear(this.#fileBytes + MAX_EXCESS_BYTES);
    if (freesSpace) this.#bytesSinceCompaction = COMPACT_AFTER_BYTES;
    if (!this.#isCompactionDue) return;
    // The count starts again only here, because a compaction cannot free records whose deletions are still in the journal.
    this.#bytesSinceCompaction = 0;
    this.#compaction = this.#compaction.then(() => this.#compactDeleted());
  }

  get #isCompactionDue(): boolean {
    return this.#bytesSinceCompaction >= COMPACT_AFTER_BYTES;
  }

  async #compactDeleted(): Promise<void> {
    const ranges = [...this.#lastDeleted];
    this.#lastDeleted.clear();
    // If the disk fails, LevelDB refuses the next write.
    for (const [first, last] of ranges) await this.#database.compactRange(first, last).catch(() => undefined);
  }

  /** The last checkpoint must have ended, so that the other file is free. */
  #startCheckpoint(freesSpace = false): void {
    const [full, free] = this.#files;
    this.#files = [free, full];
    this.#checkpoint = this.#emptyIntoDatabase(full, freesSpace).then(
      () => {
        this.#checkpoint = undefined;
      },
      (error: unknown) => {
        this.#failure ??= { error };
      },
    );
  }

  /** No write may be in progress. */
  async #flush(): Promise<void> {
    await this.#checkpoint;
    this.#throwFailure();
    if (this.#files[0].usedBytes === 0) return;
    this.#startCheckpoint();
    await this.#checkpoint;
    this.#throwFailure();
  }

  #throwFailure(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }
}

function chooseFileBytes(folder: string): number {
  try {
    const { bavail, bsize } = statfsSync(folder);
    return Math.max(BATCH_BYTES, Math.min(MAX_FILE_BYTES, bavail * bsize * MAX_FILE_SHARE));
  } catch {
    // Some file systems do not tell.
    return BATCH_BYTES;
  }
}

/** The index up to which the log is compacted after the records. 0 if they do not tell. */
function findBaseIndex(records: readonly JournalRecord[]): number {
  for (const { bytes } of records.toReversed()) {
    const operation = decodeOperations(bytes).find(({ key }) => key === HARD_STATE_KEY);
    if (operation === undefined) continue;
    const state = operation.type === 'put' ? decodeHardState(operation.value) : undefined;
    return (state?.type === 'ok' ? state.value.base?.index : undefined) ?? 0;
  }
  return 0;
}

function splitIntoBatches(records: readonly JournalRecord[]): readonly (readonly JournalRecord[])[] {
  const batches: JournalRecord[][] = [];
  let size = Infinity;
  for (const record of records) {
    if (size >= BATCH_BYTES) {
      batches.push([]);
      size = 0;
    }
    batches.at(-1)?.push(record);
    size += record.bytes.length;
  }
  return batches;
}

function oldJournalError(): StorageError {
  const remedy =
    'run the node with Whitewater 0.2.0 (see docs/operating/upgrading.md) and write one key, which converts it';
  return new StorageError('foreign', `The disk has a journal of a format before version ${OLDEST_VERSION}: ${remedy}.`);
}

function readNumber(value: Uint8Array | undefined): number {
  if (value === undefined) return 0;
  const decoded = decodeRecord(value, v.number(), [OLDEST_VERSION, NUMBER_VERSION]);
  if (decoded.type === 'ok') return decoded.value;
  if (decoded.type === 'other-version' && decoded.version < OLDEST_VERSION) throw oldJournalError();
  if (decoded.type === 'other-version') throw new DOMException(`Journal version ${decoded.version}`, 'VersionError');
  throw new JournalError('the number of its last journal record is damaged');
}
