import type { ChainedBatch, ClassicLevel } from 'classic-level';
import { Buffer } from 'node:buffer';
import { randomInt } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readSync,
  statfsSync,
  writeSync,
} from 'node:fs';
import { readFile } from 'node:fs/promises';
import { platform } from 'node:os';
import { join } from 'node:path';
import * as v from 'valibot';
import { decodeRecord, encodeRecord } from '../../kv/record.ts';
import { decodeHardState, entryKey, HARD_STATE_KEY } from '../../storage/codec.ts';
import type { RecordOperation } from '../../storage/damage.ts';
import type { RecordDatabase, WriteOptions } from '../../storage/level-storage.ts';
import { crc32 } from '../../base/crc32.ts';

/** The names of the journal's files, in the folder of the database. LevelDB ignores them. */
const FILES = ['journal-0', 'journal-1'] as const;
/**
 * The database no longer needs the records up to this number. {@link JournaledDatabase.iterator} leaves it out. Versions without
 * a journal take it for a log entry of a later format. So they refuse the database, and ask for a later version.
 */
const NUMBER_KEY = entryKey(0);
/** No entry has this version. The journals of version 2 have no salt. Up to version 4 they list each compacted entry. */
const NUMBER_VERSION = 5;
/** The database gets the records of the journal in batches of about this size. */
const BATCH_BYTES = 1_048_576;
/** One batch deletes at most this many compacted entries. */
const BATCH_DELETES = 10_000;
/** The size of a full file. It is at most this share of the free space, but at least one batch. */
const MAX_FILE_BYTES = 16 * BATCH_BYTES;
const MAX_FILE_SHARE = 1 / 256;
/** At this size, writes wait until the database has got the earlier ones, so that memory stays bounded. */
const MAX_PENDING_BYTES = 32 * BATCH_BYTES;
/** After it has got this many bytes, the database frees the space of deleted records. LevelDB alone keeps up to a gigabyte of them. */
const COMPACT_AFTER_BYTES = 64 * 1_048_576;
/** A file grows by this much more than it needs, or by this share of its size, so that most syncs write no metadata. */
const GROWTH_BYTES = 65_536;
const GROWTH_SHARE = 1 / 32;
/** A file keeps its space unless a burst has made it this much larger than a full one. */
const MAX_EXCESS_BYTES = 7 * BATCH_BYTES;

/** Larger records are synced in another thread. */
const MAX_BLOCKING_BYTES = 65_536;
/** After so many syncs in succession that took longer, all are made in another thread for a while, milliseconds. */
const SLOW_SYNC_MS = 20;
const MAX_SLOW_SYNCS = 2;
const CAUTION_MS = 10_000;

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
  /** Never rejects. */
  #compaction: Promise<void> | undefined;
  #lastBatch = Promise.resolve();
  #failure: { readonly error: unknown } | undefined;

  constructor(database: ClassicLevel<string, Uint8Array>, folder: string, options: JournalOptions = {}) {
    this.#database = database;
    this.#options = options;
    this.#folder = folder;
    this.#files = [new JournalFile(folder, FILES[0]), new JournalFile(folder, FILES[1])];
  }

  async open(): Promise<void> {
    await this.#database.open();
    try {
      this.#fileBytes = this.#options.fileBytes ?? chooseFileBytes(this.#folder);
      this.#number = readNumber(await this.#database.get(NUMBER_KEY));
      const runs = await Promise.all(FILES.map((name) => readJournal(join(this.#folder, name))));
      const missing = runs
        .flat()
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
      for (const file of this.#files) file.close();
      await this.#database.close();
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
   * the next start cannot read them (findings/classic-level-loses-writes-after-a-failed-one.sh).
   */
  #writeBatch(write: () => Promise<void>): Promise<void> {
    this.#lastBatch = this.#lastBatch.then(write).catch((error: unknown) => {
      this.#failure ??= { error };
      throw error;
    });
    return this.#lastBatch;
  }

  async #append(operations: readonly RecordOperation[], options: WriteOptions): Promise<void> {
    const { syncsInBackground = false, baseIndex = 0, freesSpace = false } = options;
    if (freesSpace || this.#files[0].usedBytes >= MAX_PENDING_BYTES) await this.#checkpoint;
    this.#throwFailure();
    try {
      if (!this.#hasAppended) {
        // Earlier versions must refuse the database before it depends on a journal that they cannot read.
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
      // because classic-level frees its memory only when it is garbage collected (findings/classic-level-keeps-written-batches.sh).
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
      const keys = await this.#database.keys({ gt: after, lte: lastKey, limit: BATCH_DELETES }).all();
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
    this.#compaction = this.#compactDeleted().then(() => {
      this.#compaction = undefined;
    });
  }

  get #isCompactionDue(): boolean {
    return this.#bytesSinceCompaction >= COMPACT_AFTER_BYTES && this.#compaction === undefined;
  }

  async #compactDeleted(): Promise<void> {
    while (this.#bytesSinceCompaction >= COMPACT_AFTER_BYTES) {
      const ranges = [...this.#lastDeleted];
      this.#lastDeleted.clear();
      this.#bytesSinceCompaction = 0;
      // If the disk fails, LevelDB refuses the next write.
      for (const [first, last] of ranges) await this.#database.compactRange(first, last).catch(() => undefined);
    }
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
  for (const { bytes } of [...records].reverse()) {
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

function readNumber(value: Uint8Array | undefined): number {
  if (value === undefined) return 0;
  const decoded = decodeRecord(value, v.number(), [2, 4, NUMBER_VERSION]);
  if (decoded.type === 'ok') return decoded.value;
  if (decoded.type === 'other-version') throw new DOMException(`Journal version ${decoded.version}`, 'VersionError');
  throw new JournalError('the number of its last journal record is damaged');
}

class JournalError extends Error {
  readonly code = 'LEVEL_CORRUPTION';
}

class JournalFile {
  readonly #folder: string;
  readonly #name: string;
  #descriptor: number | undefined;
  /** The next record starts here. */
  #offset = 0;
  #size = 0;
  #salt = 0;
  /** The records in groups of about {@link BATCH_BYTES}. */
  #batches: { readonly start: number; end: number; lastNumber: number }[] = [];
  /** The last syncs that were slow. A single one may only mean that the processor was busy. */
  #slowSyncs = 0;
  /** Until then syncs do not block this thread. */
  #cautionUntilMs = 0;

  constructor(folder: string, name: string) {
    this.#folder = folder;
    this.#name = name;
  }

  /** The size of the records since {@link clear}. */
  get usedBytes(): number {
    return this.#offset;
  }

  /** Throws if a record is damaged. */
  *readBatches(): Generator<readonly JournalRecord[]> {
    for (const { start, end, lastNumber } of this.#batches) {
      const bytes = Buffer.allocUnsafe(end - start);
      const length = readSync(this.#open(), bytes, 0, bytes.length, start);
      const records = splitRecords(bytes.subarray(0, length), this.#salt);
      if (records.at(-1)?.number !== lastNumber) throw new JournalError('its journal has changed since it was written');
      yield records;
    }
  }

  /** Throws if the disk fails. The record is durable when it returns, or when its promise resolves. */
  append(
    number: number,
    operations: readonly RecordOperation[],
    syncsInBackground: boolean,
  ): Promise<void> | undefined {
    const descriptor = this.#open();
    if (this.#offset === 0) {
      this.#salt = randomInt(2 ** 32);
      writeAll(descriptor, encodeFileHeader(this.#salt), 0);
      this.#offset = FILE_HEADER_BYTES;
    }
    const record = encodeJournalRecord(number, operations, this.#salt);
    const end = this.#offset + record.length;
    const zeros = end > this.#size ? Math.max(GROWTH_BYTES, Math.ceil(end * GROWTH_SHARE)) : 0;
    writeAll(descriptor, zeros === 0 ? record : Buffer.concat([record], record.length + zeros), this.#offset);
    this.#size = Math.max(this.#size, end + zeros);
    const batch = this.#batches.at(-1);
    if (batch !== undefined && batch.end - batch.start < BATCH_BYTES) Object.assign(batch, { end, lastNumber: number });
    else this.#batches.push({ start: this.#offset, end, lastNumber: number });
    this.#offset = end;
    const startedMs = performance.now();
    const onSynced = (): void => {
      const nowMs = performance.now();
      this.#slowSyncs = nowMs - startedMs > SLOW_SYNC_MS ? this.#slowSyncs + 1 : 0;
      if (this.#slowSyncs >= MAX_SLOW_SYNCS) this.#cautionUntilMs = nowMs + CAUTION_MS;
    };
    if (!syncsInBackground && record.length <= MAX_BLOCKING_BYTES && startedMs >= this.#cautionUntilMs) {
      // A fast disk needs less time than a change of threads.
      fdatasyncSync(descriptor);
      onSynced();
      return undefined;
    }
    return new Promise((resolve, reject) => {
      fdatasync(descriptor, (error) => {
        onSynced();
        if (error === null) resolve();
        else reject(error);
      });
    });
  }

  /** The database must have all records, because the next ones overwrite them. Frees the space of a file that is too large. */
  clear(maxBytes: number): void {
    this.#offset = 0;
    this.#batches = [];
    if (this.#size <= maxBytes) return;
    ftruncateSync(this.#open());
    this.#size = 0;
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }

  /** An existing file keeps its space. The database has all of its records. */
  #open(): number {
    if (this.#descriptor !== undefined) return this.#descriptor;
    const path = join(this.#folder, this.#name);
    const isNew = !existsSync(path);
    this.#descriptor = openSync(path, isNew ? 'wx+' : 'r+', 0o600);
    this.#size = fstatSync(this.#descriptor).size;
    if (isNew) syncFolderNow(this.#folder);
    return this.#descriptor;
  }
}

function writeAll(descriptor: number, bytes: Buffer, offset: number): void {
  for (let at = 0; at < bytes.length;) at += writeSync(descriptor, bytes, at, bytes.length - at, offset + at);
}

/** Makes new files of the folder durable. */
function syncFolderNow(folder: string): void {
  // Windows cannot open a folder, and needs no sync.
  if (platform() === 'win32') return;
  const descriptor = openSync(folder, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

// A file starts with a mark and a random salt, which changes each time the file is used again. The old content has values of clients,
// which could look like the next record if the checksums were not salted. Files of earlier versions have neither mark nor salt.

const SALT_MARK = 0xffff_ffff;
const FILE_HEADER_BYTES = 8;

function encodeFileHeader(salt: number): Buffer {
  const header = Buffer.alloc(FILE_HEADER_BYTES);
  header.writeUInt32BE(SALT_MARK, 0);
  header.writeUInt32BE(salt, 4);
  return header;
}

function checksumOf(record: Buffer, salt: number): number {
  return (crc32(record.subarray(CHECKED_FROM)) ^ salt) >>> 0;
}

// A record: its length, the checksum of what follows, its number, and the operations. All numbers are big-endian. An operation: the
// length of its key, the length of its value plus 1 (0: deletes the key), the key and the value.

const CHECKED_FROM = 8;
const HEADER_BYTES = 16;
const OPERATION_BYTES = 6;

interface JournalRecord {
  readonly number: number;
  readonly bytes: Buffer;
}

function encodeJournalRecord(number: number, operations: readonly RecordOperation[], salt: number): Buffer {
  let length = HEADER_BYTES;
  for (const operation of operations) {
    length += OPERATION_BYTES + operation.key.length + (operation.type === 'put' ? operation.value.length : 0);
  }
  const record = Buffer.allocUnsafe(length);
  record.writeUInt32BE(length, 0);
  record.writeDoubleBE(number, CHECKED_FROM);
  let at = HEADER_BYTES;
  for (const operation of operations) {
    const value = operation.type === 'put' ? operation.value : undefined;
    record.writeUInt16BE(operation.key.length, at);
    record.writeUInt32BE(value === undefined ? 0 : value.length + 1, at + 2);
    at += OPERATION_BYTES;
    at += record.write(operation.key, at, 'latin1');
    if (value === undefined) continue;
    record.set(value, at);
    at += value.length;
  }
  record.writeUInt32BE(checksumOf(record, salt), 4);
  return record;
}

async function readJournal(path: string): Promise<readonly JournalRecord[]> {
  const bytes = await readFile(path).catch((error: unknown) => {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return Buffer.alloc(0);
    throw error;
  });
  const isSalted = bytes.length >= FILE_HEADER_BYTES && bytes.readUInt32BE(0) === SALT_MARK;
  return isSalted ? splitRecords(bytes.subarray(FILE_HEADER_BYTES), bytes.readUInt32BE(4)) : splitRecords(bytes, 0);
}

/**
 * Reads the records of a file up to the first one that is torn or left from earlier. A damaged record looks like a torn one. The durability
 * marker of the node tells that writes are missing.
 */
function splitRecords(bytes: Buffer, salt: number): readonly JournalRecord[] {
  const records: JournalRecord[] = [];
  for (let at = 0; at + HEADER_BYTES <= bytes.length;) {
    const record = bytes.subarray(at, at + bytes.readUInt32BE(at));
    if (record.length < HEADER_BYTES || record.length !== bytes.readUInt32BE(at)) break;
    if (record.readUInt32BE(4) !== checksumOf(record, salt)) break;
    const number = record.readDoubleBE(CHECKED_FROM);
    const previous = records.at(-1);
    if (previous !== undefined && number !== previous.number + 1) break;
    records.push({ number, bytes: record });
    at += record.length;
  }
  return records;
}

function decodeOperations(record: Buffer): readonly RecordOperation[] {
  const operations: RecordOperation[] = [];
  for (let at = HEADER_BYTES; at < record.length;) {
    const keyEnd = at + OPERATION_BYTES + record.readUInt16BE(at);
    const key = record.toString('latin1', at + OPERATION_BYTES, keyEnd);
    const valueLength = record.readUInt32BE(at + 2);
    at = keyEnd + Math.max(0, valueLength - 1);
    operations.push(
      valueLength === 0 ? { type: 'del', key } : { type: 'put', key, value: record.subarray(keyEnd, at) },
    );
  }
  return operations;
}
