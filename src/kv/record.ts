import { Packr, RESERVE_START_SPACE, RESET_BUFFER_MODE } from 'msgpackr';
import * as v from 'valibot';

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
const BLOCK_BYTES = 16_384;
let block = new ArrayBuffer(BLOCK_BYTES);
let usedBytes = 0;

function allocate(length: number): Uint8Array {
  if (nodeZlib === undefined || length > MAX_SHARED_BYTES) return new Uint8Array(length);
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

/** The reflected polynomial of CRC-32 as in Ethernet, gzip and PNG. */
const POLYNOMIAL = 0xedb88320;
/** The algorithm "slicing-by-4" processes four bytes at once, each with its own table. */
const SLICE = 4;
const TABLE_SIZE = 256;

/** `tables[slice * 256 + byte]` is the remainder of the byte followed by `slice` zero bytes. */
const tables = new Uint32Array(SLICE * TABLE_SIZE);
for (let byte = 0; byte < TABLE_SIZE; byte++) {
  let remainder = byte;
  for (let bit = 0; bit < 8; bit++) {
    remainder = (remainder & 1) === 1 ? (remainder >>> 1) ^ POLYNOMIAL : remainder >>> 1;
  }
  tables[byte] = remainder;
}
for (let place = TABLE_SIZE; place < tables.length; place++) {
  const before = tables[place - TABLE_SIZE] ?? 0;
  tables[place] = (before >>> 8) ^ (tables[before & 0xff] ?? 0);
}

/** Node.js has a function that is faster for long records. */
const nodeProcess: unknown = Reflect.get(globalThis, 'process');
const nodeZlib = hasBuiltinModules(nodeProcess) ? nodeProcess.getBuiltinModule('node:zlib') : undefined;

function hasBuiltinModules(
  value: unknown,
): value is { getBuiltinModule(name: string): { crc32(bytes: Uint8Array): number } } {
  return typeof value === 'object' && value !== null && 'getBuiltinModule' in value;
}

/** From this length on, the call costs less than the loop. */
const MIN_NATIVE_BYTES = 300;

/** The CRC-32 of the bytes, from 0 to 2^32 - 1. */
export function crc32(bytes: Uint8Array): number {
  if (bytes.length >= MIN_NATIVE_BYTES && nodeZlib !== undefined) return nodeZlib.crc32(bytes);
  let remainder = -1;
  let at = 0;
  for (; at + SLICE <= bytes.length; at += SLICE) {
    const first = (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8);
    remainder ^= first | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24);
    const early = (tables[768 + (remainder & 0xff)] ?? 0) ^ (tables[512 + ((remainder >>> 8) & 0xff)] ?? 0);
    remainder = early ^ (tables[256 + ((remainder >>> 16) & 0xff)] ?? 0) ^ (tables[remainder >>> 24] ?? 0);
  }
  for (; at < bytes.length; at++) {
    remainder = (remainder >>> 8) ^ (tables[(remainder ^ (bytes[at] ?? 0)) & 0xff] ?? 0);
  }
  return ~remainder >>> 0;
}
