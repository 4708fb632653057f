import { crc32 } from '../../../core/base/crc32.ts';
import { damageIn, type EvidenceFile, type MemberDisk } from '../../model/evidence.ts';
import { bytesIn, crc32c, fieldsOf, numberIn, viewOf } from '../../read/disks/binary.ts';

// The write-ahead log of etcd 3.4 to 3.7 and of Docker Swarm, which encrypts only the data of entries.

const METADATA = 1;
export const ENTRY = 2;
export const STATE = 3;
export const CHECKSUM = 4;
export const SNAPSHOT = 5;

export interface WalRecord {
  /** Where it begins in the file. */
  readonly at: number;
  readonly type: number;
  readonly checksum: number;
  readonly data: Uint8Array;
  /** Where the next record begins. */
  readonly end: number;
}

/** Returns true for a file that starts like a segment of the log. */
export function isWal(file: EvidenceFile): boolean {
  try {
    const first = recordsOf(file.read(0, 64)).next();
    return first.done !== true && first.value.type === CHECKSUM && first.value.data.length === 0;
  } catch {
    return false;
  }
}

/** Reads the records of a segment, up to the zeros at its end. Throws a RangeError at a record that is cut off. */
export function* recordsOf(bytes: Uint8Array): Generator<WalRecord, void, void> {
  const view = viewOf(bytes);
  for (let at = 0; at + 8 <= bytes.length;) {
    const low = view.getUint32(at, true);
    const high = view.getUint32(at + 4, true);
    const length = low + (high & 0xff_ffff) * 2 ** 32;
    if (length === 0 && high === 0) return;
    const flags = high >>> 24;
    const padding = flags >= 0x80 ? flags & 7 : 0;
    const start = at + 8;
    if (start + length > bytes.length) throw new RangeError(`the record at byte ${at} is cut off`);
    const fields = fieldsOf(bytes.subarray(start, start + length));
    yield {
      at,
      type: Number(numberIn(fields, 1)),
      checksum: Number(numberIn(fields, 2)),
      data: bytesIn(fields, 3) ?? new Uint8Array(),
      end: start + length + padding,
    };
    at = start + length + padding;
  }
}

export interface ReadWal {
  /** The Raft ID of the member, in hexadecimal digits. */
  readonly id: string;
  /** The ID of its cluster, likewise. */
  readonly cluster: string;
  readonly disk: MemberDisk;
  /** For which member it voted in each term in which a leader has written entries. */
  readonly votes: ReadonlyMap<number, string>;
}

/** Reads the segments of one member, in any order. */
export function readWal(segments: readonly EvidenceFile[]): ReadWal {
  const state = new WalState();
  let problem: MemberDisk['problem'];
  // The names begin with the number of the segment.
  const ordered = segments.toSorted((one, other) => (one.path < other.path ? -1 : 1));
  for (const file of ordered) {
    try {
      for (const record of recordsOf(file.read())) state.add(record, file);
    } catch (error) {
      // A crash can leave an incomplete record at the end. All that was confirmed comes before it.
      problem = damageIn(file.path, error);
      break;
    }
  }
  const { id, cluster, votes, term, commit, lastIndex, lastTerm, terms } = state;
  for (const voted of votes.keys()) if (!state.ledTerms.has(voted)) votes.delete(voted);
  const commandAt = (index: number): string | undefined => describeRequest(() => state.requestAt(index));
  const digestAt = (index: number): number | undefined => state.digestAt(index);
  return { id, cluster, votes, disk: { term, commit, lastIndex, lastTerm, terms, commandAt, digestAt, problem } };
}

/** Where the record of an entry begins. All requests together could fill the memory. */
interface Place {
  readonly at: number;
  readonly file: EvidenceFile;
  readonly digest: number | undefined;
}

/**
 * Each founder writes the entries of term 1 itself. Each manager of Docker Swarm encrypts with its own key, and its records begin with
 * the number of the cipher, 1 or 2.
 */
function digestOf(term: number, request: Uint8Array = new Uint8Array()): number | undefined {
  const isEncrypted = request[0] === 0x08 && (request[1] === 1 || request[1] === 2) && request[2] === 0x12;
  return term === 1 || isEncrypted ? undefined : crc32(request);
}

/** The state after the records so far. */
class WalState {
  id = '';
  cluster = '';
  term = 0;
  commit = 0;
  lastIndex = 0;
  lastTerm = 0;
  readonly terms = new Map<number, number>();
  readonly #places = new Map<number, Place>();
  readonly votes = new Map<number, string>();
  readonly ledTerms = new Set<number>();
  #checksum = 0;

  /** Throws a RangeError if the record is damaged. */
  add({ at, type, checksum, data }: WalRecord, file: EvidenceFile): void {
    if (type === CHECKSUM) {
      this.#checksum = checksum;
      return;
    }
    this.#checksum = crc32c(data, this.#checksum);
    if (this.#checksum !== checksum) throw new RangeError('a record does not match its checksum');
    const fields = fieldsOf(data);
    const valueOf = (field: number): number => Number(numberIn(fields, field));
    if (type === METADATA) {
      this.id = numberIn(fields, 1).toString(16);
      this.cluster = numberIn(fields, 2).toString(16);
    } else if (type === STATE) this.#setState(valueOf(1), numberIn(fields, 2), valueOf(3));
    else if (type === ENTRY) {
      const term = valueOf(2);
      this.#append(valueOf(3), term, { at, file, digest: digestOf(term, bytesIn(fields, 4)) });
    } else if (type === SNAPSHOT && this.#isReplacedBy(valueOf(1), valueOf(2))) {
      this.terms.clear();
      [this.lastIndex, this.lastTerm] = [valueOf(1), valueOf(2)];
    }
  }

  /** A snapshot replaces a log that lacks its last entry (§7). */
  #isReplacedBy(index: number, term: number): boolean {
    return index > this.lastIndex || (this.terms.get(index) ?? term) !== term;
  }

  #setState(term: number, vote: bigint, commit: number): void {
    [this.term, this.commit] = [term, commit];
    if (vote !== 0n) this.votes.set(term, vote.toString(16));
  }

  /** An entry replaces all that follow it. */
  #append(index: number, term: number, place: Place): void {
    for (let later = index; this.terms.delete(later);) later += 1;
    this.terms.set(index, term);
    this.#places.set(index, place);
    this.ledTerms.add(term);
    [this.lastIndex, this.lastTerm] = [index, term];
  }

  digestAt(index: number): number | undefined {
    return this.#places.get(index)?.digest;
  }

  /** Reads the request in an entry. */
  requestAt(index: number): Uint8Array | undefined {
    const place = this.#places.get(index);
    if (place === undefined || !this.terms.has(index)) return undefined;
    const { at, file } = place;
    const [record] = recordsOf(file.read(at, at + 8 + viewOf(file.read(at, at + 4)).getUint32(0, true)));
    return record && bytesIn(fieldsOf(record.data), 4);
  }
}

/** The header that every request of etcd has. Docker Swarm encrypts its entries. */
const HEADER = 100;
const PUT = 4;
const DELETE = 5;
const TRANSACTION = 6;

function describeRequest(read: () => Uint8Array | undefined): string | undefined {
  try {
    const request = read();
    if (request === undefined || request.length === 0) return undefined;
    const fields = fieldsOf(request);
    if (bytesIn(fields, HEADER) === undefined) return OTHER;
    const transaction = bytesIn(fields, TRANSACTION);
    const [put, deletion] =
      transaction === undefined
        ? [bytesIn(fields, PUT), bytesIn(fields, DELETE)]
        : // Kubernetes writes in transactions. The first request that is made if the comparisons succeed tells the key.
          [2, 3].map((kind) => bytesIn(fieldsOf(bytesIn(fieldsOf(transaction), 2) ?? new Uint8Array()), kind));
    const key = (of: Uint8Array): string => new TextDecoder().decode(bytesIn(fieldsOf(of), 1));
    if (put !== undefined) return `put ${key(put)}`;
    return deletion === undefined ? OTHER : `delete ${key(deletion)}`;
  } catch (error) {
    if (error instanceof RangeError) return OTHER;
    throw error;
  }
}

/** A membership change, a lease, or an encrypted request. */
const OTHER = 'other';
