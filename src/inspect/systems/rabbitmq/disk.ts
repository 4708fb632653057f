import { ByteReader, damageIn, viewOf } from '../../read/disks/binary.ts';
import type { EvidenceFile, MemberDisk } from '../../model/evidence.ts';
import { readEntry, readTerm, type Term } from './terms.ts';
import { crc32 } from '../../../core/base/crc32.ts';

// The data folder of Ra, the Raft library of RabbitMQ. The newest entries of all queues are in one write-ahead log. The folder of a queue has
// its older entries in segments, and a snapshot. All numbers are big-endian.

/** The state of a node in one Raft group. */
export interface GroupDisk {
  /** The virtual host and the name of the queue: `%2F_orders`. */
  readonly group: string;
  /** The group as log lines call it. */
  readonly subject: string | undefined;
  /** The Erlang nodes that had a replica at first, such as `rabbit@host`. The own one comes first. */
  readonly nodes: readonly string[];
  readonly path: string;
  readonly disk: MemberDisk;
}

const NODE_FILE = /^(.*\/|)(?:\d+\.wal|(?:names|meta)\.dets)$/;
const GROUP_FILE = /^(.*\/|)([^/]+)\/(?:config|\d+\.segment|snapshots\/([\dA-F]{16})_([\dA-F]{16})\/snapshot\.dat)$/;

/** The files of a node that hold the state of all groups, and those of each group. */
interface NodeFolder {
  readonly files: EvidenceFile[];
  readonly groups: Map<string, EvidenceFile[]>;
}

/** Reads the data folders of all nodes. */
export function readDisks(files: readonly EvidenceFile[]): readonly GroupDisk[] {
  const folders = new Map<string, NodeFolder>();
  const folderAt = (path: string): NodeFolder => {
    const folder = folders.get(path) ?? { files: [], groups: new Map<string, EvidenceFile[]>() };
    folders.set(path, folder);
    return folder;
  };
  for (const file of files.toSorted((one, other) => (one.path < other.path ? -1 : 1))) {
    const node = NODE_FILE.exec(file.path)?.[1];
    if (node !== undefined) folderAt(node).files.push(file);
    const [, path, uid] = GROUP_FILE.exec(file.path) ?? [];
    if (path === undefined || uid === undefined) continue;
    const { groups } = folderAt(path);
    groups.set(uid, [...(groups.get(uid) ?? []), file]);
  }
  return [...folders.values()].flatMap(readNode);
}

function readNode({ files, groups }: NodeFolder): readonly GroupDisk[] {
  const logs = new Map<string, GroupLog>();
  const logOf = (uid: string): GroupLog => {
    const log = logs.get(uid) ?? new GroupLog();
    logs.set(uid, log);
    return log;
  };
  for (const [uid, own] of groups) for (const file of own) logOf(uid).addFile(file);
  const listed = new Set<string>();
  let hasList = false;
  for (const file of files) {
    const damage = damageIn(file, (bytes) => {
      if (file.path.endsWith('.wal')) {
        for (const { uid, ...entry } of walEntriesIn(bytes)) logOf(uid).append(entry);
        return;
      }
      for (const [key, ...values] of rowsIn(bytes)) {
        if (typeof key !== 'string') continue;
        if (file.path.endsWith('meta.dets')) logOf(key).setState(values);
        else if (typeof values[0] === 'string') {
          logOf(values[0]).group = key;
          listed.add(values[0]);
        }
      }
    });
    hasList ||= damage === undefined && file.path.endsWith('names.dets');
    // The file has entries of all groups.
    if (damage !== undefined) for (const log of logs.values()) log.problem ??= damage;
  }
  // The write-ahead log can still have entries of a deleted queue, which has no name.
  return [...logs].flatMap(([uid, log]) => log.finish(!hasList || listed.has(uid)) ?? []);
}

/** RabbitMQ saves the list a moment later than the first entries (scripts/upstream-quirks/rabbitmq-forgets-new-queue.sh). */
const UNLISTED = 'names.dets does not list this log, so RabbitMQ would begin with an empty one.';

interface Entry {
  readonly index: number;
  readonly term: number;
  readonly data: Uint8Array;
}

/** The log of a group after the files and entries so far. */
class GroupLog {
  group: string | undefined;
  problem: MemberDisk['problem'];
  #subject: string | undefined;
  #nodes: readonly string[] = [];
  #path = '';
  #snapshot: Omit<Entry, 'data'> = { index: 0, term: 0 };
  #term: number | undefined;
  #lastApplied = 0;
  #last: Omit<Entry, 'data'> = { index: 0, term: 0 };
  readonly #terms = new Map<number, number>();
  readonly #times = new Map<number, number | undefined>();
  readonly #commands = new Map<number, string>();

  addFile(file: EvidenceFile): void {
    this.#path = file.path;
    const damage = damageIn(file, (bytes) => {
      const [, , , term, index] = GROUP_FILE.exec(file.path) ?? [];
      if (term !== undefined && index !== undefined) this.#addSnapshot(bytes, parseInt(term, 16), parseInt(index, 16));
      else if (file.path.endsWith('.segment')) for (const entry of segmentEntriesIn(bytes)) this.append(entry);
      else this.#setConfig(new TextDecoder().decode(bytes));
    });
    this.problem ??= damage;
  }

  /** An entry replaces all that follow it. */
  append({ index, term, data }: Entry): void {
    for (let later = index; this.#terms.delete(later); later += 1) this.#commands.delete(later);
    this.#last = { index, term };
    // Each log begins with an entry 0 that says nothing.
    if (index === 0) return;
    this.#terms.set(index, term);
    const { command, takenMs } = readEntry(data);
    this.#times.set(index, takenMs);
    if (command !== undefined) this.#commands.set(index, command);
  }

  /** Takes the term, the vote and the last applied index. Ra stores the own name as the vote even when it only asks for pre-votes. */
  setState([term, , lastApplied]: readonly Term[]): void {
    // A member that has joined by a snapshot can have no term.
    if (typeof term === 'number') this.#term = term;
    if (typeof lastApplied === 'number') this.#lastApplied = lastApplied;
  }

  finish(isListed: boolean): GroupDisk | undefined {
    if (this.group === undefined) return undefined;
    const last = this.#last.index >= this.#snapshot.index ? this.#last : this.#snapshot;
    const disk: MemberDisk = {
      term: this.#term,
      commit: Math.max(this.#lastApplied, this.#snapshot.index),
      lastIndex: last.index,
      lastTerm: last.term,
      terms: this.#terms,
      commandAt: (index) => this.#commands.get(index),
      digestAt: (index) => this.#times.get(index),
      snapshotIndex: this.#snapshot.index,
      problem: this.problem,
      ...(!isListed && { danger: UNLISTED }),
    };
    return { group: this.group, subject: this.#subject, nodes: this.#nodes, path: this.#path, disk };
  }

  #addSnapshot(bytes: Uint8Array, term: number, index: number): void {
    const reader = new ByteReader(bytes, 'big-endian');
    if (reader.text(4) !== 'RASN') throw new RangeError('it is not a snapshot');
    reader.u8();
    if (reader.u32() !== crc32(bytes.subarray(reader.at))) throw new RangeError('it does not match its checksum');
    if (index > this.#snapshot.index) this.#snapshot = { index, term };
  }

  #setConfig(text: string): void {
    const group = /\bcluster_name\s*=>\s*(?:'((?:[^'\\]|\\.)+)'|(\w+))/.exec(text);
    this.group = group?.[1] ?? group?.[2];
    this.#subject = /\bfriendly_name\s*=>\s*"([^"]+)"/.exec(text)?.[1];
    const own = /\bid\s*=>\s*(\{[^}]+\})/.exec(text)?.[1];
    const members = /\binitial_members\s*=>\s*(\[[^\]]*\])/.exec(text)?.[1];
    this.#nodes = Array.from(
      `${own}${members}`.matchAll(/,\s*'?([^\s',}]+@[^\s',}]+)'?\s*\}/g),
      ([, node = '']) => node,
    );
  }
}

/** Reads a write-ahead log. Throws a RangeError at a damaged entry. */
function* walEntriesIn(bytes: Uint8Array): Generator<Entry & { readonly uid: string }, void, void> {
  const reader = new ByteReader(bytes, 'big-endian');
  if (reader.text(4) !== 'RAWA') throw new RangeError('it is not a write-ahead log');
  reader.u8();
  const uids = new Map<number, string>();
  while (reader.left > 0) {
    const head = reader.u8() * 2 ** 16 + reader.u16();
    const number = head & 0x3f_ffff;
    if ((head & 0x40_0000) === 0) {
      const length = reader.u16();
      // The rest of the file is reserved.
      if (length === 0) return;
      uids.set(number, reader.text(length));
    }
    const checksum = reader.u32();
    const length = reader.u32();
    const start = reader.at;
    const entry = { index: reader.u64(), term: reader.u64(), data: reader.take(length) };
    if (checksum !== 0 && checksum !== adler32(bytes.subarray(start, reader.at))) {
      throw new RangeError(`the entry at byte ${start} does not match its checksum`);
    }
    yield { uid: uids.get(number) ?? '', ...entry };
  }
}

/** Reads a segment, whose first part lists the entries. Throws a RangeError at a damaged entry. */
function* segmentEntriesIn(bytes: Uint8Array): Generator<Entry, void, void> {
  const reader = new ByteReader(bytes, 'big-endian');
  if (reader.text(4) !== 'RASG') throw new RangeError('it is not a segment');
  const version = reader.u16();
  for (let left = reader.u16(); left > 0; left -= 1) {
    const [index, term] = [reader.u64(), reader.u64()];
    const offset = version === 1 ? reader.u32() : reader.u64();
    const [length, checksum] = [reader.u32(), reader.u32()];
    if (offset === 0) return;
    const data = bytes.subarray(offset, offset + length);
    if (crc32(data) !== checksum) throw new RangeError(`entry ${index} does not match its checksum`);
    yield { index, term, data };
  }
}

/** The mark of rows that are in use, in a table of Erlang (DETS). Their size comes before it. Each size counts itself. */
const ROW = 0x1234_5678;

/** Reads the rows of a table, without its structure. */
function* rowsIn(bytes: Uint8Array): Generator<readonly Term[], void, void> {
  const view = viewOf(bytes);
  for (let at = bytes.indexOf(ROW >>> 24); at !== -1; at = bytes.indexOf(ROW >>> 24, at + 1)) {
    if (at < 4 || at + 4 > bytes.length || view.getUint32(at) !== ROW) continue;
    const reader = new ByteReader(bytes.subarray(at + 4, at - 4 + view.getUint32(at - 4)), 'big-endian');
    while (reader.left > 0) {
      const row = readTerm(new ByteReader(reader.take(reader.u32() - 4), 'big-endian'));
      if (Array.isArray(row)) yield row;
    }
  }
}

function adler32(bytes: Uint8Array): number {
  let [low, high] = [1, 0];
  for (const byte of bytes) {
    low = (low + byte) % 65_521;
    high = (high + low) % 65_521;
  }
  return high * 2 ** 16 + low;
}
