import * as v from 'valibot';
import { readBucket } from '../../read/disks/bolt.ts';
import { crc32c, viewOf } from '../../read/disks/binary.ts';
import type { EvidenceFile } from '../../model/evidence.ts';

// The log store raft-wal: a Bolt file that lists the segments, and one file for each segment.

const MAGIC = 0x58eb_6b0d;
const HEADER_BYTES = 32;

/** The types of frames. Zeros follow the last one. */
const END = 0;
const ENTRY = 1;
const COMMIT = 3;

const segmentsSchema = v.object({
  Segments: v.array(
    v.object({
      ID: v.number(),
      BaseIndex: v.number(),
      MinIndex: v.number(),
      /** 0 in the segment that is written to. */
      MaxIndex: v.number(),
    }),
  ),
});

export interface WalEntry {
  readonly index: number;
  readonly term: number;
  readonly type: number;
  readonly data: Uint8Array;
}

/**
 * Reads the entries that the list of segments in `meta` names. `readSegment` gets the name of a file. Throws a RangeError at the first
 * damage.
 */
export function* walEntries(
  meta: EvidenceFile,
  readSegment: (name: string) => Uint8Array | undefined,
): Generator<WalEntry, void, void> {
  for (const [, list] of readBucket(meta, 'wal-meta')) {
    const { Segments: segments } = v.parse(segmentsSchema, JSON.parse(new TextDecoder().decode(list)));
    for (const { ID: id, BaseIndex: base, MinIndex: min, MaxIndex: max } of segments) {
      const name = `${String(base).padStart(20, '0')}-${id.toString(16).padStart(16, '0')}.wal`;
      const bytes = readSegment(name);
      if (bytes === undefined) throw new RangeError(`the file ${name} is missing`);
      let next = base;
      for (const entry of entriesOf(bytes, name)) {
        next = entry.index + 1;
        // Entries that were cut off or compacted stay in the file.
        if (entry.index >= min && (max === 0 || entry.index <= max)) yield entry;
      }
      if (next <= max) throw new RangeError(`the file ${name} ends before entry ${max}`);
    }
  }
}

/** Reads the entries of a segment that have been written completely. Throws a RangeError at the first damage. */
export function* entriesOf(bytes: Uint8Array, name: string): Generator<WalEntry, void, void> {
  const view = viewOf(bytes);
  if (bytes.length < HEADER_BYTES || view.getUint32(0, true) !== MAGIC) {
    throw new RangeError(`the file ${name} has no valid header`);
  }
  let written: WalEntry[] = [];
  /** Where the bytes begin that the next checksum covers. */
  let from = 0;
  for (let at = HEADER_BYTES; at + 8 <= bytes.length;) {
    const type = view.getUint8(at);
    const value = view.getUint32(at + 4, true);
    const start = at + 8;
    if (type === COMMIT) {
      if (crc32c(bytes.subarray(from, at)) !== value) {
        throw new RangeError(`the file ${name} does not match its checksum at byte ${at}`);
      }
      yield* written;
      written = [];
      at = start;
      from = at;
      continue;
    }
    if (type === END) break;
    if (type === ENTRY) written.push(entryOf(bytes.subarray(start, start + value)));
    at = start + Math.ceil(value / 8) * 8;
  }
  // A crash can interrupt a write. The node has not acknowledged it.
  if (written.length > 0) throw new RangeError(`the last write in the file ${name} is incomplete`);
}

function entryOf(bytes: Uint8Array): WalEntry {
  let at = 0;
  const varint = (): number => {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = bytes[at];
      if (byte === undefined) throw new RangeError('an entry is cut off');
      at += 1;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
  };
  const [index, term, type, length] = [varint(), varint(), varint(), varint()];
  return { index, term, type, data: bytes.subarray(at, at + length) };
}
