import { Packr, RESERVE_START_SPACE, RESET_BUFFER_MODE } from 'msgpackr';
import * as v from 'valibot';
import { crc32 as nativeCrc32 } from '#zlib';
import { crc32 } from '../base/crc32.ts';

/** The outcome of decoding a record. `problem` continues a sentence that begins with "the record". */
export type Decoded<T> =
  | { readonly type: 'ok'; readonly value: T }
  | { readonly type: 'damaged'; readonly problem: string }
  | { readonly type: 'other-version'; readonly version: number };

const CHECKSUM_BYTES = 4;
const HEADER_BYTES = CHECKSUM_BYTES + 1;

/** The used part of `Packr`, whose own types need Node.js. */
interface Packing {
  pack(value: unknown, options: number): Uint8Array;
  unpack(data: Uint8Array): unknown;
}

// Without shared structures, so that each record can be read alone.
const packr: Packing = new Packr({ useRecords: false });

/** In Node.js, smaller records share blocks of memory. Browsers would store the whole block with each record. */
const MAX_SHARED_BYTES = 2_048;
const isNodeJs = nativeCrc32 !== undefined;
const BLOCK_BYTES = 16_384;
let block = new ArrayBuffer(BLOCK_BYTES);
let usedBytes = 0;

function allocate(length: number): Uint8Array {
  if (!isNodeJs || length > MAX_SHARED_BYTES) return new Uint8Array(length);
  if (usedBytes + length > BLOCK_BYTES) [block, usedBytes] = [new ArrayBuffer(BLOCK_BYTES), 0];
  usedBytes += length;
  return new Uint8Array(block, usedBytes - length, length);
}

/** Encodes a plain value: four bytes of checksum over the rest (big-endian), one byte of `version`, then MessagePack. */
export function encodeRecord(value: unknown, version: number): Uint8Array {
  // The encoder uses its buffer again. New ones would be as large as the largest so far, and stay until a full garbage collection.
  const packed = packr.pack(value, RESET_BUFFER_MODE + RESERVE_START_SPACE + HEADER_BYTES);
  const record = allocate(packed.length);
  record.set(packed);
  record[CHECKSUM_BYTES] = version;
  const checksum = crc32(record.subarray(CHECKSUM_BYTES));
  // A DataView would take longer, and this runs for each log entry.
  record[0] = checksum >>> 24;
  record[1] = checksum >>> 16;
  record[2] = checksum >>> 8;
  record[3] = checksum;
  return record;
}

/** Decodes a record if it is undamaged, has one of the versions, and matches the schema. It never throws. */
export function decodeRecord<T>(
  record: Uint8Array,
  schema: v.GenericSchema<unknown, T>,
  versions: readonly number[],
): Decoded<T> {
  if (record.length <= HEADER_BYTES) return { type: 'damaged', problem: `is cut off after ${record.length} bytes` };
  if (checksumField(record).getUint32(0) !== crc32(record.subarray(CHECKSUM_BYTES))) {
    return { type: 'damaged', problem: 'does not match its checksum' };
  }
  const version = record[CHECKSUM_BYTES] ?? 0;
  if (!versions.includes(version)) return { type: 'other-version', version };
  const parsed = v.safeParse(schema, unpack(record.subarray(HEADER_BYTES)));
  return parsed.success
    ? { type: 'ok', value: parsed.output }
    : { type: 'damaged', problem: 'matches its checksum, but has the wrong content' };
}

/** Undefined, which no schema accepts, if the payload is not MessagePack. */
function unpack(payload: Uint8Array): unknown {
  try {
    return packr.unpack(payload);
  } catch {
    return undefined;
  }
}

function checksumField(record: Uint8Array): DataView {
  return new DataView(record.buffer, record.byteOffset, CHECKSUM_BYTES);
}
