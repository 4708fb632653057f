import CRC32 from 'crc-32';
import { crc32 as nativeCrc32 } from '#zlib';

/** Below this length, Node's function gains nothing. With the library alone, a write of 64 kB takes about a third more processor time. */
const MIN_NATIVE_BYTES = 300;

/** The CRC-32 of the bytes, from 0 to 2^32 - 1. */
export function crc32(bytes: Uint8Array): number {
  return bytes.length >= MIN_NATIVE_BYTES && nativeCrc32 !== undefined ? nativeCrc32(bytes) : CRC32.buf(bytes) >>> 0;
}
