import { closeSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs';
import { bytesIn, fieldsOf, numberIn, viewOf } from '../read/disks/binary.ts';
import { bigEndian, lastTransactionIn, readBucket } from '../read/disks/bolt.ts';
import { type EvidenceFile, memoryFile } from '../model/evidence.ts';
import { isMissingFile } from '../../adapter/server/system/system-errors.ts';
import { KeyStore, type StoredKey } from './key-store.ts';

/** A larger database is not read, because the process does nothing else meanwhile. */
const MAX_DATABASE_BYTES = 256 * 1_048_576;
/** After a read, the next one waits this many times as long as it took. */
const PAUSE_FACTOR = 10;
/** The length of a revision. A mark follows it if the revision deletes its key. */
const REVISION_BYTES = 17;

/** The content of the database of a member at one moment. */
export interface DatabaseContent {
  /** It has the result of all entries up to this index. */
  readonly index: number;
  readonly store: KeyStore;
  /** Authentication is on or an alarm is raised, so etcd can refuse entries that are committed. */
  readonly canRefuse: boolean;
}

/** Reads the database file of a running member. Unlike a range request, that needs no password, and tells the index of the keys. */
export class MemberDatabase {
  readonly #path: string;
  /** The file and its transaction that were read last. */
  #version = '';
  #nextReadMs = 0;

  constructor(path: string) {
    this.#path = path;
  }

  /** Returns undefined if the database is unchanged, or if the member is writing it just now. */
  readIfChanged(): DatabaseContent | 'too-large' | undefined {
    const startMs = performance.now();
    if (startMs < this.#nextReadMs) return undefined;
    let file: number | undefined;
    try {
      file = openSync(this.#path, 'r');
      return this.#read(file);
    } catch (error) {
      if (isMissingFile(error) || error instanceof RangeError) return undefined;
      throw error;
    } finally {
      if (file !== undefined) closeSync(file);
      this.#nextReadMs = startMs + (performance.now() - startMs) * PAUSE_FACTOR;
    }
  }

  #read(file: number): DatabaseContent | 'too-large' | undefined {
    const { ino, size } = fstatSync(file);
    if (size > MAX_DATABASE_BYTES) return 'too-large';
    const read = (from = 0, to = size): Uint8Array => {
      const bytes = new Uint8Array(to - from);
      return bytes.subarray(0, readSync(file, bytes, 0, bytes.length, from));
    };
    const readVersion = (): string => `${ino} ${lastTransactionIn({ read, sizeBytes: size })}`;
    const version = readVersion();
    if (version === this.#version) return undefined;
    const copy = memoryFile(this.#path, readFileSync(file));
    // Later transactions use the pages of this one again.
    if (readVersion() !== version) return undefined;
    const content = parseDatabase(copy);
    this.#version = version;
    return content;
  }
}

function parseDatabase(file: EvidenceFile): DatabaseContent {
  const findValue = (bucket: string, name: string): Uint8Array | undefined =>
    [...readBucket(file, bucket)].find(([key]) => Buffer.from(key).toString() === name)?.[1];
  const findNumber = (name: string): number => bigEndian(findValue('meta', name) ?? new Uint8Array(8));
  // A compaction can remove the last revision.
  let revision = Math.max(1, findNumber('finishedCompactRev'));
  const keys = new Map<string, StoredKey>();
  for (const [place, change] of readBucket(file, 'key')) {
    revision = Math.max(revision, bigEndian(place));
    const fields = fieldsOf(change);
    const key = Buffer.from(bytesIn(fields, 1) ?? []).toString('latin1');
    if (place.length > REVISION_BYTES) {
      keys.delete(key);
      continue;
    }
    keys.set(key, {
      created: Number(numberIn(fields, 2)),
      modified: Number(numberIn(fields, 3)),
      version: Number(numberIn(fields, 4)),
      value: Buffer.from(bytesIn(fields, 5) ?? []),
      lease: numberIn(fields, 6),
    });
  }
  const leases = [...readBucket(file, 'lease')].map(([id]) => viewOf(id).getBigUint64(0));
  // Reports have only the first keys, so all members need the same order.
  const oldestFirst = [...keys].sort(([, one], [, other]) => one.created - other.created);
  return {
    index: findNumber('consistent_index'),
    store: new KeyStore(oldestFirst, leases, revision),
    canRefuse: findValue('auth', 'authEnabled')?.[0] === 1 || [...readBucket(file, 'alarm')].length > 0,
  };
}
