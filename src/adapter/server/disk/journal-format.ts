import { Buffer } from 'node:buffer';
import { readFile } from 'node:fs/promises';
import { crc32 } from '../../../core/base/crc32.ts';
import type { RecordOperation } from '../../../core/storage/damage.ts';
import { isError } from '../../../core/base/errors.ts';

export class JournalError extends Error {
  readonly code = 'LEVEL_CORRUPTION';
}

// A file starts with a mark and a random salt, which changes each time the file is used again. The old content has values of clients,
// which could look like the next record if the checksums were not salted.

const SALT_MARK = 0xffff_ffff;
export const FILE_HEADER_BYTES = 8;

export function encodeFileHeader(salt: number): Buffer {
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

export interface JournalRecord {
  readonly number: number;
  readonly bytes: Buffer;
}

export function encodeJournalRecord(number: number, operations: readonly RecordOperation[], salt: number): Buffer {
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

/** `unsalted`: the file starts with something else than the mark, as those before version 4 can. */
export async function readJournal(path: string): Promise<readonly JournalRecord[] | 'unsalted'> {
  const bytes = await readFile(path).catch((error: unknown) => {
    if (isError(error) && 'code' in error && error.code === 'ENOENT') return Buffer.alloc(0);
    throw error;
  });
  if (bytes.length < FILE_HEADER_BYTES || bytes.readUInt32BE(0) === 0) return [];
  if (bytes.readUInt32BE(0) !== SALT_MARK) return 'unsalted';
  return splitRecords(bytes.subarray(FILE_HEADER_BYTES), bytes.readUInt32BE(4));
}

/**
 * Reads the records of a file up to the first one that is torn or left from earlier. A damaged record looks like a torn one. The durability
 * marker of the node tells that writes are missing.
 */
export function splitRecords(bytes: Buffer, salt: number): readonly JournalRecord[] {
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

export function decodeOperations(record: Buffer): readonly RecordOperation[] {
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
