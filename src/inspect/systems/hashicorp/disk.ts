import { Packr } from 'msgpackr';
import * as v from 'valibot';
import { crc32 } from '../../../core/base/crc32.ts';
import { damageIn, type EvidenceFile, folderOf, type MemberDisk, memoryFile } from '../../model/evidence.ts';
import { ByteReader, fieldsOf, numberIn, viewOf } from '../../read/disks/binary.ts';
import { bigEndian, bucketsIn, checkLength, readBucket, UNREADABLE } from '../../read/disks/bolt.ts';
import { walEntries, type WalEntry } from './raft-wal.ts';

// The data folder of a server: a raft.db, or the segments that a wal-meta.db lists, and snapshots. Vault adds a vault.db.

const LOG_FILE = /(?:^|\/)(?:raft|wal-meta)\.db$/;
const DAMAGED_LOG = { isDamaged: true, danger: 'the Bolt file of its Raft log is damaged.' } as const;
const DAMAGED_DATA = { isDamaged: true, danger: 'its vault.db, which holds the secrets, is damaged.' } as const;

export const isVaultData = (file: EvidenceFile): boolean =>
  /(?:^|\/)vault\.db$/.test(file.path) && bucketsIn(file).includes('config');

const vaultDataOf = (logPath: string): string => `${logPath.replace(/(?:raft\/(?:wal\/)?)?[^/]*$/, '')}vault.db`;

const isLog = (file: EvidenceFile): boolean => bucketsIn(file).some((name) => name === 'conf' || name === 'stable');

type Log = Omit<MemberDisk, 'commit' | 'lastIndex' | 'lastTerm'>;

/** Returns the disk whose log is in this file, or that of a vault.db without a log. Undefined for other files. */
export function readDisk(file: EvidenceFile, files: readonly EvidenceFile[]): MemberDisk | undefined {
  const log = isLog(file) ? readLog(file, files) : findUnreadLog(file, files);
  if (log === undefined) return undefined;
  const snapshot = newestSnapshot(file, files);
  let [lastIndex, lastTerm] = snapshot;
  // Entries below the snapshot can be left from before it was installed.
  for (const [index, term] of log.terms) if (index > lastIndex) [lastIndex, lastTerm] = [index, term];
  const dataPath = vaultDataOf(file.path);
  const applied = readApplied(files.find(({ path }) => path === dataPath));
  return {
    ...log,
    lastIndex,
    lastTerm,
    // Only committed entries are applied, and only applied ones are in snapshots. The commit index itself is not stored.
    commit: Math.max(snapshot[0], applied.index) || undefined,
    // Vault installs a snapshot as its vault.db.
    snapshotIndex: Math.max(snapshot[0], log.terms.get(applied.index) === applied.term ? 0 : applied.index),
    isEndUnknown: log.problem !== undefined,
    problem: log.problem ?? applied.problem,
    ...(applied.problem !== undefined && DAMAGED_DATA),
  };
}

function findUnreadLog(file: EvidenceFile, files: readonly EvidenceFile[]): Log | undefined {
  const { path } = file;
  const empty = { term: undefined, terms: new Map<number, number>(), commandAt: () => undefined };
  if (LOG_FILE.test(path) && bucketsIn(file).length === 0) {
    return { ...empty, ...DAMAGED_LOG, problem: { path, text: UNREADABLE } };
  }
  if (!isVaultData(file) || path.includes('/snapshots/')) return undefined;
  const hasLog = files.some((other) => vaultDataOf(other.path) === path && (LOG_FILE.test(other.path) || isLog(other)));
  return hasLog
    ? undefined
    : { ...empty, problem: { path, text: 'the folder raft with its log is missing beside it' } };
}

function readLog(file: EvidenceFile, files: readonly EvidenceFile[]): Log {
  // Reading page by page would take longer.
  const bolt = memoryFile(file.path, file.read());
  const terms = new Map<number, number>();
  /** The checksum of a command, or minus the type of another entry. Founders write their member lists themselves, in any order. */
  const digests = new Map<number, number>();
  const add = ({ index, term, type, data }: WalEntry): void => {
    terms.set(index, term);
    digests.set(index, type === 0 ? crc32(data) >>> 1 : -type);
  };
  const log = {
    term: 0,
    terms,
    commandAt: (index: number) => entryTypes[Math.max(0, -(digests.get(index) ?? 0))],
    digestAt: (index: number) => (index === 1 ? undefined : digests.get(index)),
  };
  try {
    log.term = currentTermIn(bolt);
    for (const [key, value] of readBucket(bolt, 'logs')) {
      const { Term: term, Type: type } = v.parse(entrySchema, packr.unpack(value));
      add({ index: bigEndian(key), term, type, data: dataIn(value) });
    }
    checkLength(bolt);
  } catch (error) {
    return { ...log, ...DAMAGED_LOG, problem: damageIn(file.path, error) };
  }
  try {
    const folder = folderOf(file.path);
    for (const entry of walEntries(bolt, (name) => files.find(({ path }) => path === folder + name)?.read())) {
      add(entry);
    }
    return { ...log, problem: undefined };
  } catch (error) {
    // A server starts after an interrupted write to a segment.
    return { ...log, problem: damageIn(file.path, error) };
  }
}

function currentTermIn(bolt: EvidenceFile): number {
  for (const [key, value] of readBucket(bolt, 'stable')) {
    if (new TextDecoder().decode(key) === 'CurrentTerm') return Number(viewOf(value).getBigUint64(0, true));
  }
  for (const [key, value] of readBucket(bolt, 'conf')) {
    if (new TextDecoder().decode(key) === 'CurrentTerm') return bigEndian(value);
  }
  return 0;
}

const DATA_KEY = [0xa4, ...new TextEncoder().encode('Data')];

/** The field `Data` of an entry, which `Packr` would decode as text. The other fields depend on the version of the server. */
function dataIn(entry: Uint8Array): Uint8Array {
  const start = entry.findIndex((_, at) => DATA_KEY.every((byte, place) => entry[at + place] === byte));
  if (start === -1) return new Uint8Array();
  const reader = new ByteReader(entry, 'big-endian');
  reader.at = start + DATA_KEY.length;
  const form = reader.u8();
  if (form === 0xc4 || form === 0xd9) return reader.take(reader.u8());
  if (form === 0xc5 || form === 0xda) return reader.take(reader.u16());
  // A short text has its length in the low bits, where nil has zeros.
  return reader.take(form === 0xc6 || form === 0xdb ? reader.u32() : form & 0x1f);
}

/** The last entry that a vault.db has applied. */
function readApplied(data: EvidenceFile | undefined): {
  index: number;
  term?: number;
  problem?: MemberDisk['problem'];
} {
  if (data === undefined) return { index: 0 };
  try {
    checkLength(data);
    for (const [key, value] of readBucket(data, 'config')) {
      if (new TextDecoder().decode(key) !== 'latest_indexes') continue;
      const fields = fieldsOf(value);
      return { index: Number(numberIn(fields, 2)), term: Number(numberIn(fields, 1)) };
    }
    return { index: 0 };
  } catch (error) {
    return { index: 0, problem: damageIn(data.path, error) };
  }
}

const snapshotSchema = v.object({ Index: v.number(), Term: v.number() });

function newestSnapshot(
  { path }: EvidenceFile,
  files: readonly EvidenceFile[],
): readonly [index: number, term: number] {
  const folder = `${path.replace(/(?:wal\/)?[^/]*$/, '')}snapshots/`;
  let newest: readonly [number, number] = [0, 0];
  for (const file of files) {
    // A folder that ends with .tmp is an unfinished snapshot.
    if (!file.path.startsWith(folder) || !/^\d+-\d+-\d+\/meta\.json$/.test(file.path.slice(folder.length))) continue;
    const read = v.safeParse(v.pipe(v.string(), v.parseJson(), snapshotSchema), new TextDecoder().decode(file.read()));
    if (read.success && read.output.Index > newest[0]) newest = [read.output.Index, read.output.Term];
  }
  return newest;
}

/** The used part of `Packr`, whose own types need Node.js. */
const packr: { unpack(data: Uint8Array): unknown } = new Packr({ useRecords: false, int64AsType: 'number' });
/** Bytes and texts have one type in these records, so only the numbers are reliable. */
const entrySchema = v.object({ Term: v.number(), Type: v.number() });
/** The names of the types by number. The second one is a no-op. */
const entryTypes = ['command', undefined, 'add peer', 'remove peer', 'barrier', 'membership'];
