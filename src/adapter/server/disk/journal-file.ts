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
  writeSync,
} from 'node:fs';
import { platform } from 'node:os';
import { join } from 'node:path';
import {
  encodeFileHeader,
  encodeJournalRecord,
  FILE_HEADER_BYTES,
  JournalError,
  type JournalRecord,
  splitRecords,
} from './journal-format.ts';
import type { RecordOperation } from '../../../core/storage/damage.ts';

/** The database gets the records of the journal in batches of about this size. */
export const BATCH_BYTES = 1_048_576;
/** A file grows by this much more than it needs, or by this share of its size, so that most syncs write no metadata. */
const GROWTH_BYTES = 65_536;
const GROWTH_SHARE = 1 / 32;

/** Larger records are synced in another thread. */
const MAX_BLOCKING_BYTES = 65_536;
/** After so many syncs in succession that took longer, all are made in another thread for a while, milliseconds. */
const SLOW_SYNC_MS = 20;
const MAX_SLOW_SYNCS = 2;
const CAUTION_MS = 10_000;

/** One of the two files of a journal. It is written from its start again when the database has all of its records. */
export class JournalFile {
  readonly #folder: string;
  readonly #name: string;
  #descriptor: number | undefined;
  #inode = 0n;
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

  /** Undefined while the file is not open. The database then has all of its records. */
  get opened(): readonly [name: string, inode: bigint] | undefined {
    return this.#descriptor === undefined ? undefined : [this.#name, this.#inode];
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
    const { size, ino } = fstatSync(this.#descriptor, { bigint: true });
    this.#size = Number(size);
    this.#inode = ino;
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
