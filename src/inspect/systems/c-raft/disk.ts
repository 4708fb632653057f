import { crc32 as digestOf } from '../../../core/base/crc32.ts';
import { entryRange } from '../../../core/timeline/describe/words.ts';
import { viewOf } from '../../read/disks/binary.ts';
import { damageIn, type EvidenceFile, groupByFolder, type MemberDisk } from '../../model/evidence.ts';

// The data folder of canonical/raft (cowsql/raft in Incus). All numbers are little-endian. The indexes of the entries are only in the names
// of the files.

const METADATA = /^metadata[12]$/;
const CLOSED = /^(\d{16})-(\d{16})$/;
const OPEN = /^open-(\d+)$/;
const SNAPSHOT = /^snapshot-(\d+)-(\d+)-\d+\.meta$/;
/** dqlite writes its own ID to it. */
const INFO = /^info\.yaml$/;

const COMMAND = 1;
const BARRIER = 2;
const MEMBERSHIP = 3;
const VOTER = 1;
/** The version of the format of every file. */
const FORMAT = 1n;

export interface Server {
  /** An ID of dqlite uses all 64 bits, so it is a text. */
  readonly id: string;
  readonly address: string;
  readonly isVoter: boolean;
}

export interface ReadFolder {
  /** Its own ID. Undefined if the files do not show it. */
  readonly id: string | undefined;
  readonly disk: MemberDisk;
  /** The ID of the server that got its vote in its term. */
  readonly vote: string | undefined;
  /** The members as of its last entry. */
  readonly servers: readonly Server[];
  /** The server that started the cluster alone. It leads in term 1 without an election. */
  readonly founder: string | undefined;
}

const nameOf = ({ path }: EvidenceFile): string => path.slice(path.lastIndexOf('/') + 1);

/** Returns the files of each data folder of this library. */
export function dataFolders(files: readonly EvidenceFile[]): readonly (readonly EvidenceFile[])[] {
  const names = [METADATA, CLOSED, OPEN, SNAPSHOT, INFO];
  const known = files.filter((file) => names.some((pattern) => pattern.test(nameOf(file))));
  return groupByFolder(known).filter((folder) => folder.some(isInFormat));
}

/** The text files have no version of the format, and files in reserve have only zeros. */
function isInFormat(file: EvidenceFile): boolean {
  const start = file.read(0, 8);
  return start.length === 8 && viewOf(start).getBigUint64(0, true) === FORMAT;
}

/** Reads the data folder of one member. */
export function readFolder(files: readonly EvidenceFile[]): ReadFolder {
  const state = new FolderState();
  for (const file of files) state.addSnapshot(file);
  const { lastIndex: snapshotIndex } = state;
  for (const segment of segmentsIn(files)) {
    // Entries after the damage would get wrong indexes.
    if (!state.addSegment(segment, snapshotIndex)) break;
  }
  const { term, vote } = newestMetadata(files);
  if (term === undefined) state.note(files[0], 'the files with its term and vote are missing');
  const { lastIndex, lastTerm, terms, types, digests, problem, servers, founder } = state;
  const commandAt = (index: number): string | undefined => typeNames[types.get(index) ?? 0];
  // A snapshot has only committed entries. The commit index itself is not stored.
  const commit = snapshotIndex || undefined;
  const info = files.find((file) => INFO.test(nameOf(file)));
  return {
    id: info && /^ID: (\d+)$/m.exec(new TextDecoder().decode(info.read()))?.[1],
    disk: {
      term: term ?? lastTerm,
      commit,
      lastIndex,
      lastTerm,
      terms,
      commandAt,
      digestAt: (index) => digests.get(index),
      problem,
    },
    vote,
    servers,
    founder: terms.get(2) === 1 ? founder : undefined,
  };
}

/** The state after the files so far. */
class FolderState {
  lastIndex = 0;
  lastTerm = 0;
  servers: readonly Server[] = [];
  founder: string | undefined;
  problem: MemberDisk['problem'];
  readonly terms = new Map<number, number>();
  readonly types = new Map<number, number>();
  /** Only of commands, because other entries can end with remains of other data. */
  readonly digests = new Map<number, number>();
  /** The index of the next entry. Undefined before the first segment. */
  #next: number | undefined;

  /** Keeps the first problem. */
  note(file: EvidenceFile | undefined, text: string): void {
    this.problem ??= { path: file?.path ?? '', text };
  }

  /** Ignores other files, and older snapshots. */
  addSnapshot(file: EvidenceFile): void {
    const [, term, index] = SNAPSHOT.exec(nameOf(file)) ?? [];
    if (index === undefined || Number(index) <= this.lastIndex) return;
    [this.lastIndex, this.lastTerm] = [Number(index), Number(term)];
    try {
      this.servers = serversInSnapshot(file.read());
    } catch (error) {
      this.#noteDamage(file, error);
    }
  }

  /** Returns false if the segment is damaged. */
  addSegment({ file, first, last }: Segment, snapshotIndex: number): boolean {
    const expected = Math.max(this.#next ?? 1, snapshotIndex + 1);
    if (first !== undefined && first > expected) {
      this.note(file, `${entryRange(expected, first - 1)} before it are missing, so the server refuses to start`);
    }
    let index = first ?? this.#next ?? expected;
    try {
      for (const entry of entriesIn(file.read())) {
        this.#append(index, entry);
        index += 1;
      }
      if (last !== undefined && index <= last) throw new RangeError(`it ends before entry ${last}`);
      this.#next = index;
      return true;
    } catch (error) {
      this.#noteDamage(file, error);
      return false;
    }
  }

  #append(index: number, { term, type, data }: Entry): void {
    this.terms.set(index, term);
    this.types.set(index, type);
    if (type === COMMAND) this.digests.set(index, digestOf(data));
    if (index > this.lastIndex) {
      this.lastIndex = index;
      // The recovery of a lost quorum ends the log with a list of members of term 1 (seen with 0.15.0), and that is the newest entry.
      this.lastTerm = Math.max(this.lastTerm, term);
    }
    if (type !== MEMBERSHIP) return;
    const servers = serversIn(data);
    if (index === 1 && servers.length === 1) this.founder = servers[0]?.id;
    if (index === this.lastIndex) this.servers = servers;
  }

  #noteDamage(file: EvidenceFile, error: unknown): void {
    this.note(file, damageIn(file.path, error).text);
  }
}

const typeNames: Readonly<Record<number, string>> = {
  [COMMAND]: 'command',
  [BARRIER]: 'barrier',
  [MEMBERSHIP]: 'membership',
};

interface Segment {
  readonly file: EvidenceFile;
  /** Undefined in an open segment, which continues where the one before it ends. */
  readonly first: number | undefined;
  readonly last: number | undefined;
}

/** Returns the closed segments, and after them the open ones. */
function segmentsIn(files: readonly EvidenceFile[]): readonly Segment[] {
  const closed: (Segment & { readonly first: number })[] = [];
  const open: (Segment & { readonly number: number })[] = [];
  for (const file of files) {
    const [, first, last] = CLOSED.exec(nameOf(file)) ?? [];
    const number = OPEN.exec(nameOf(file))?.[1];
    if (first !== undefined) closed.push({ file, first: Number(first), last: Number(last) });
    if (number !== undefined) open.push({ file, first: undefined, last: undefined, number: Number(number) });
  }
  closed.sort((one, other) => one.first - other.first);
  open.sort((one, other) => one.number - other.number);
  return [...closed, ...open];
}

interface Entry {
  readonly term: number;
  readonly type: number;
  readonly data: Uint8Array;
}

/** Reads the entries of a segment, up to the zeros at its end. Throws a RangeError at a damaged batch. */
function* entriesIn(bytes: Uint8Array): Generator<Entry, void, void> {
  const view = viewOf(bytes);
  if (bytes.length < 8) throw new RangeError('it is cut off');
  const format = view.getBigUint64(0, true);
  // Open segments in reserve have only zeros.
  if (format === 0n) return;
  if (format !== FORMAT) throw new RangeError(`its format has the unknown version ${format}`);
  for (let at = 8; at + 16 <= bytes.length;) {
    const count = Number(view.getBigUint64(at + 8, true));
    if (count === 0 && view.getBigUint64(at, true) === 0n) return;
    const dataStart = at + 16 + count * 16;
    const damaged = new RangeError(`the batch at byte ${at} is cut off or does not match its checksum`);
    if (dataStart > bytes.length) throw damaged;
    if (crc32(bytes.subarray(at + 8, dataStart)) !== view.getUint32(at, true)) throw damaged;
    let end = dataStart;
    const entries: Entry[] = [];
    for (let header = at + 16; header < dataStart; header += 16) {
      const start = end;
      end += view.getUint32(header + 12, true);
      const term = Number(view.getBigUint64(header, true));
      entries.push({ term, type: view.getUint8(header + 8), data: bytes.subarray(start, end) });
    }
    if (end > bytes.length || crc32(bytes.subarray(dataStart, end)) !== view.getUint32(at + 4, true)) throw damaged;
    yield* entries;
    at = end;
  }
}

/** Two files hold the term and the vote, and are written in turn. */
function newestMetadata(files: readonly EvidenceFile[]): { readonly term?: number; readonly vote?: string } {
  let newest = 0n;
  let found: { readonly term?: number; readonly vote?: string } = {};
  for (const file of files) {
    if (!METADATA.test(nameOf(file)) || file.sizeBytes < 32 || !isInFormat(file)) continue;
    const view = viewOf(file.read());
    const version = view.getBigUint64(8, true);
    if (version <= newest) continue;
    newest = version;
    const vote = view.getBigUint64(24, true);
    found = { term: Number(view.getBigUint64(16, true)), ...(vote !== 0n && { vote: vote.toString() }) };
  }
  return found;
}

/** Reads the members in the description of a snapshot. */
function serversInSnapshot(bytes: Uint8Array): readonly Server[] {
  const isWhole = bytes.length >= 32 && BigInt(crc32(bytes.subarray(16))) === viewOf(bytes).getBigUint64(8, true);
  if (!isWhole) throw new RangeError('it does not match its checksum');
  return serversIn(bytes.subarray(32));
}

/** Reads a list of members. After it can be remains of other data. */
function serversIn(bytes: Uint8Array): readonly Server[] {
  const view = viewOf(bytes);
  const count = Number(view.getBigUint64(1, true));
  const servers: Server[] = [];
  for (let at = 9; servers.length < count;) {
    const end = bytes.indexOf(0, at + 8);
    if (end === -1) throw new RangeError('a list of members is cut off');
    servers.push({
      id: view.getBigUint64(at, true).toString(),
      address: new TextDecoder().decode(bytes.subarray(at + 8, end)),
      isVoter: view.getUint8(end + 1) === VOTER,
    });
    at = end + 2;
  }
  return servers;
}

const table = Uint32Array.from({ length: 256 }, (_, byte) => {
  let value = byte << 24;
  for (let bit = 0; bit < 8; bit += 1) value = (value << 1) ^ (value < 0 ? 0x04c1_1db7 : 0);
  return value;
});

/** CRC-32 with the most significant bit first, and without any inversion. zlib and npm packages have the reflected one. */
function crc32(bytes: Uint8Array): number {
  let value = 0;
  const { length } = bytes;
  for (let at = 0; at < length; at += 1) value = (value << 8) ^ (table[(value >>> 24) ^ (bytes[at] ?? 0)] ?? 0);
  return value >>> 0;
}
