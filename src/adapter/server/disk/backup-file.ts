import { createReadStream } from 'node:fs';
import * as v from 'valibot';
import { MAX_VALUE_BYTES } from '../../../core/kv/command.ts';
import { SESSION_WINDOW } from '../../../core/kv/limits.ts';
import { decodeRecord, encodeRecord } from '../../../core/kv/record.ts';
import type { StoreState } from '../../../core/kv/state-machine.ts';
import { SLICE_ITEMS, SnapshotReader } from '../../../core/kv/store-snapshot.ts';
import { countOf } from '../../../core/base/text.ts';
import { describeReadError, isSystemError } from '../system/system-errors.ts';

// A backup starts with a line of text. Then come slices like those of a snapshot: a header, and the snapshot of the store. Each is a
// record with its own checksum, preceded by its length (four bytes, big-endian).

const FIRST_LINE = Buffer.from('Whitewater backup\n');
const VERSION = 1;
const LENGTH_BYTES = 4;

/**
 * No checksum covers a length, and a damaged one would make the reader collect up to 4 GiB. The largest slice is one of sessions: it is
 * almost full, and then takes a whole session. Each of their results can hold a value, and needs far less than 1 KiB besides.
 */
const MAX_SLICE_BYTES = (SLICE_ITEMS + SESSION_WINDOW) * (MAX_VALUE_BYTES + 1_024);

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const headerSchema = v.strictObject({
  cluster: v.string(),
  clusterId: v.string(),
  node: v.string(),
  index: count,
  term: count,
  createdMs: count,
});

/** The origin of a backup. It contains the effects of all log entries up to `index`, whose entry has this term. */
export type BackupHeader = v.InferOutput<typeof headerSchema>;

/** The bytes before the snapshot. */
export function encodeBackupStart(header: BackupHeader): Uint8Array {
  const record = encodeRecord(header, VERSION);
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32BE(record.length);
  return Buffer.concat([FIRST_LINE, length, record]);
}

/** Checks and decodes a backup while its bytes arrive. Errors are clauses that say what is wrong with it, and where. */
export class BackupReader {
  header: BackupHeader | undefined;
  readonly #snapshot = new SnapshotReader();
  readonly #onPair: (() => void) | undefined;
  #chunks: Uint8Array[] = [];
  /** The bytes in `#chunks`, and all bytes before them. */
  #waiting = 0;
  #offset = 0;
  /** The type and the size of the next part. */
  #next: 'first-line' | 'length' | 'slice' = 'first-line';
  #needed = FIRST_LINE.length;

  /** Without `shouldKeepKeys` it only checks the backup, and the store of {@link finish} has no keys. */
  constructor({ shouldKeepKeys = true } = {}) {
    this.#onPair = shouldKeepKeys ? undefined : () => undefined;
  }

  get keyCount(): number {
    return this.#snapshot.keyCount;
  }

  get keyTotal(): number {
    return this.#snapshot.header?.keys ?? 0;
  }

  /** Returns an error if the bytes are damaged. */
  add(bytes: Uint8Array): string | undefined {
    this.#chunks.push(bytes);
    this.#waiting += bytes.length;
    while (this.#waiting >= this.#needed) {
      const error = this.#handle(this.#take(this.#needed));
      if (error !== undefined) return error;
    }
    return undefined;
  }

  finish(): { readonly header: BackupHeader; readonly store: StoreState } | { readonly error: string } {
    const { header } = this;
    const read = this.#snapshot.finish();
    const isCut = header === undefined || this.#next !== 'length' || this.#waiting > 0 || 'error' in read;
    if (isCut) return { error: `it ends too early, after ${countOf(this.#offset + this.#waiting)} bytes` };
    return { header, store: read.state };
  }

  #take(length: number): Uint8Array {
    const [first] = this.#chunks;
    const all = this.#chunks.length === 1 && first !== undefined ? first : Buffer.concat(this.#chunks);
    this.#chunks = [all.subarray(length)];
    this.#waiting -= length;
    this.#offset += length;
    return all.subarray(0, length);
  }

  #handle(part: Uint8Array): string | undefined {
    if (this.#next === 'length') {
      this.#needed = new DataView(part.buffer, part.byteOffset, part.length).getUint32(0);
      this.#next = 'slice';
      return this.#needed > MAX_SLICE_BYTES ? this.#locate('the length of a slice is damaged', part) : undefined;
    }
    const error = this.#next === 'slice' ? this.#addSlice(part) : checkFirstLine(part);
    this.#next = 'length';
    this.#needed = LENGTH_BYTES;
    return error;
  }

  #addSlice(slice: Uint8Array): string | undefined {
    const error = this.header === undefined ? this.#addHeader(slice) : this.#snapshot.add(slice, this.#onPair);
    return error && this.#locate(error, slice);
  }

  /** `part` is the last one that was taken. */
  #locate(error: string, part: Uint8Array): string {
    return `${error}, from byte ${countOf(this.#offset - part.length + 1)} on`;
  }

  #addHeader(slice: Uint8Array): string | undefined {
    const decoded = decodeRecord(slice, headerSchema, [VERSION]);
    if (decoded.type === 'other-version') return 'it was written by a newer version of Whitewater';
    if (decoded.type === 'damaged') return `its header ${decoded.problem}`;
    this.header = decoded.value;
    return undefined;
  }
}

function checkFirstLine(part: Uint8Array): string | undefined {
  return FIRST_LINE.equals(part) ? undefined : 'it is not a backup of Whitewater';
}

/** Reads a backup. `error` is a sentence. `isMissing`: the file could not be read at all. */
export async function readBackup(
  path: string,
  onProgress: (keys: number) => void,
): Promise<
  | { readonly header: BackupHeader; readonly store: StoreState }
  | { readonly error: string; readonly isMissing: boolean }
> {
  const reader = new BackupReader();
  const refuse = (problem: string): { readonly error: string; readonly isMissing: boolean } => ({
    error: `${path} cannot be restored: ${problem}.`,
    isMissing: false,
  });
  try {
    for await (const chunk of createReadStream(path) as AsyncIterable<Buffer>) {
      const problem = reader.add(chunk);
      if (problem !== undefined) return refuse(problem);
      onProgress(reader.keyCount);
    }
  } catch (error) {
    if (isSystemError(error)) return { error: describeReadError(path, error), isMissing: true };
    throw error;
  }
  const backup = reader.finish();
  return 'error' in backup ? refuse(backup.error) : backup;
}
