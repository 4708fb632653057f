import { writeSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { crc32 } from '../../../core/base/crc32.ts';
import { replaceFile } from '../system/durable-writes.ts';

/** Two slots are written in turn, one disk sector apart, so that a torn write leaves the other one intact. */
const SLOT_BYTES = 512;
const SLOTS = 2;
const FILE_BYTES = SLOTS * SLOT_BYTES;
/** A slot holds a sequence number and its checksum, big-endian. */
const CHECKSUM_OFFSET = 8;
const USED_BYTES = 12;

/**
 * A file beside a node's database with the sequence number of the last durable write. LevelDB takes a truncated log for an
 * interrupted write and silently opens without it. A node that forgets a vote or an entry in this way can undo what was committed, so
 * it compares its database with this file. Written after the database and not synced, so it may lag behind the database but is never
 * ahead of it (docs/internals/decisions/durability-marker.md).
 */
export class DurabilityMarker {
  readonly #file: FileHandle;
  /** The content of the file when it was opened: `new` if it was never initialized, undefined if it is damaged. */
  readonly recovered: number | 'new' | undefined;
  #slot = 0;

  private constructor(file: FileHandle, recovered: number | 'new' | undefined) {
    this.#file = file;
    this.recovered = recovered;
  }

  /** Creates the file if it does not exist. */
  static async open(path: string): Promise<DurabilityMarker> {
    // 'r+' does not create the file, and 'a+' cannot write at a position.
    await (await open(path, 'a')).close();
    const file = await open(path, 'r+');
    const bytes = Buffer.alloc(FILE_BYTES);
    const { bytesRead } = await file.read(bytes, 0, FILE_BYTES, 0);
    if (bytesRead < FILE_BYTES || bytes.every((byte) => byte === 0)) return new DurabilityMarker(file, 'new');
    const sequences = Array.from({ length: SLOTS }, (_, slot) => readSlot(bytes, slot)).filter(
      (sequence) => sequence !== undefined,
    );
    return new DurabilityMarker(file, sequences.length === 0 ? undefined : Math.max(...sequences));
  }

  /** Writes a new file with that sequence number in the place of a lost one. */
  static async replace(path: string, sequence: number): Promise<void> {
    await replaceFile(path, Buffer.concat([encodeSlot(sequence)], FILE_BYTES));
  }

  /** Reserves the space of a new file, and syncs it with the number -1. A power failure can lose all later numbers. */
  async initialize(): Promise<void> {
    await this.#file.write(Buffer.concat([encodeSlot(-1)], FILE_BYTES), 0, FILE_BYTES, 0);
    await this.#file.sync();
  }

  /**
   * Records that the database holds all writes up to that sequence number. Synchronous, because a few bytes into the system's cache
   * take about two microseconds, and an asynchronous write costs a change of threads.
   */
  record(sequence: number): void {
    this.#slot = (this.#slot + 1) % SLOTS;
    writeSync(this.#file.fd, encodeSlot(sequence), 0, USED_BYTES, this.#slot * SLOT_BYTES);
  }

  async close(): Promise<void> {
    await this.#file.close();
  }
}

function encodeSlot(sequence: number): Buffer {
  const slot = Buffer.alloc(USED_BYTES);
  slot.writeDoubleBE(sequence, 0);
  slot.writeUInt32BE(crc32(slot.subarray(0, CHECKSUM_OFFSET)), CHECKSUM_OFFSET);
  return slot;
}

function readSlot(bytes: Buffer, slot: number): number | undefined {
  const used = bytes.subarray(slot * SLOT_BYTES, slot * SLOT_BYTES + USED_BYTES);
  const sequence = used.readDoubleBE(0);
  const isIntact = used.readUInt32BE(CHECKSUM_OFFSET) === crc32(used.subarray(0, CHECKSUM_OFFSET));
  return isIntact && Number.isSafeInteger(sequence) ? sequence : undefined;
}
