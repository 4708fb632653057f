import * as v from 'valibot';
import { crc32 } from '../../../core/base/crc32.ts';
import { ByteReader, damageIn, viewOf } from '../../read/disks/binary.ts';
import { baseOf, type EvidenceFile, labelOf, type MemberDisk } from '../../model/evidence.ts';

// The data folder of JetStream has a folder for each Raft group. All numbers are little-endian. The checksums (HighwayHash) are not compared.

const GROUP_FILE =
  /(?:^|\/)(_meta_|[SC]-R\d+[FM]-\w+)\/(?:(meta\.inf|meta\.key|tav\.idx|commit\.idx)|snapshots\/snap\.(\d+)\.(\d+)|msgs\/(\d+)\.blk)$/;

/** The state of one member in one Raft group. */
export interface GroupDisk {
  readonly group: string;
  readonly label: string;
  readonly disk: MemberDisk;
  /** The stream whose messages the group replicates, as in log lines: `ACCOUNT > STREAM`. */
  readonly stream: string | undefined;
  /** The ID of the leader of each term that has entries here. */
  readonly leaders: ReadonlyMap<number, string>;
}

/** Reads the folders of all Raft groups of all members. */
export function readDisks(files: readonly EvidenceFile[]): readonly GroupDisk[] {
  const folders = new Map<string, { readonly group: string; readonly files: EvidenceFile[] }>();
  for (const file of files) {
    const [match, group] = GROUP_FILE.exec(file.path) ?? [];
    if (match === undefined || group === undefined) continue;
    const folder = file.path.slice(0, file.path.length - match.length);
    const known = folders.get(`${folder}/${group}`) ?? { group, files: [] };
    folders.set(`${folder}/${group}`, known);
    known.files.push(file);
  }
  return [...folders.values()].flatMap(({ group, files: own }) => {
    const read = readGroup(own);
    return read === undefined ? [] : [{ group, label: labelOf(own[0]?.path ?? ''), ...read }];
  });
}

/** Returns undefined if there is neither an entry nor a snapshot, as for streams that are kept in memory. */
function readGroup(files: readonly EvidenceFile[]): Omit<GroupDisk, 'group' | 'label'> | undefined {
  const log = new GroupLog();
  const key = files.find(({ path }) => path.endsWith('/meta.key'));
  let problem: MemberDisk['problem'] = key && { path: key.path, text: 'the log is encrypted' };
  let stream: string | undefined;
  const blocks: { readonly number: number; readonly file: EvidenceFile }[] = [];
  for (const file of files) {
    const [, , name, snapshotTerm, snapshotIndex, block] = GROUP_FILE.exec(file.path) ?? [];
    if (block !== undefined) blocks.push({ number: Number(block), file });
    else if (name === 'meta.inf') stream = streamIn(file.read());
    else if (name !== 'meta.key') {
      const damage = damageIn(file, (bytes) => {
        const reader = new ByteReader(bytes, 'little-endian');
        // The file is empty before the first vote.
        if (name === 'tav.idx') log.term = reader.left === 0 ? 0 : reader.u64();
        else if (name === 'commit.idx') log.commit = Math.max(log.commit, reader.u64());
        else if (reader.u64() === Number(snapshotTerm) && reader.u64() === Number(snapshotIndex)) {
          log.addSnapshot(Number(snapshotTerm), Number(snapshotIndex));
        } else throw new RangeError('it does not hold the snapshot that its name promises');
      });
      problem ??= damage;
    }
  }
  for (const { file } of key !== undefined ? [] : blocks.sort((one, other) => one.number - other.number)) {
    const damage = damageIn(file, (bytes) => {
      for (const record of recordsOf(bytes)) log.add(record);
    });
    problem ??= damage;
  }
  const { leaders, commit, commands, ...held } = log.finish();
  if (held.lastIndex === 0 && log.deletedUpTo === 0 && problem === undefined) return undefined;
  const disk: MemberDisk = {
    ...held,
    term: Math.max(log.term, held.lastTerm),
    commit,
    commandAt: (index) => commands.get(index),
    digestAt: (index) => log.digests.get(index),
    snapshotIndex: log.snapshotIndex,
    problem,
  };
  const base = Math.max(baseOf(disk), log.deletedUpTo);
  if (base <= log.snapshotIndex) return { disk, leaders, stream };
  const missing = { path: files[0]?.path ?? '', text: `the entries up to ${base} are missing beside it` };
  return { disk: { ...disk, problem: problem ?? missing }, leaders, stream };
}

interface LogRecord {
  readonly index: number;
  /** Says that the entries up to `index` are deleted, and has no data. */
  readonly isTombstone: boolean;
  readonly data: Uint8Array;
}

/** The parts of a record without its subject and data. */
const RECORD_BYTES = 30;
const CHECKSUM_BYTES = 8;
const TOMBSTONE = 0x4000_0000;
const ERASED = 0x8000_0000;

/** Reads the records of a block of the log. Throws a RangeError at one that is cut off. */
function* recordsOf(bytes: Uint8Array): Generator<LogRecord, void, void> {
  const view = viewOf(bytes);
  for (let at = 0; at < bytes.length;) {
    // The top bit says that the record has headers.
    const length = at + RECORD_BYTES > bytes.length ? 0 : view.getUint32(at, true) & 0x7fff_ffff;
    if (length < RECORD_BYTES || at + length > bytes.length) {
      throw new RangeError(`the record at byte ${at} is cut off`);
    }
    const flags = view.getUint32(at + 8, true);
    const index = view.getUint32(at + 4, true) + (flags & 0xff_ffff) * 2 ** 32;
    const start = at + RECORD_BYTES - CHECKSUM_BYTES + view.getUint16(at + 20, true);
    const data = bytes.subarray(start, at + length - CHECKSUM_BYTES);
    if (flags < ERASED) yield { index, isTombstone: (flags & TOMBSTONE) !== 0, data };
    at += length;
  }
}

/** The log after the records so far. */
class GroupLog {
  term = 0;
  snapshotIndex = 0;
  commit = 0;
  /** A snapshot has these entries. */
  deletedUpTo = 0;
  readonly digests = new Map<number, number>();
  #snapshotTerm = 0;
  readonly #terms = new Map<number, number>();
  readonly #commands = new Map<number, string>();
  readonly #leaders = new Map<number, string>();

  addSnapshot(term: number, index: number): void {
    if (index > this.snapshotIndex) [this.#snapshotTerm, this.snapshotIndex] = [term, index];
    this.commit = Math.max(this.commit, index);
  }

  /** Throws a RangeError if the record is damaged. */
  add({ index, isTombstone, data }: LogRecord): void {
    if (isTombstone) {
      this.deletedUpTo = Math.max(this.deletedUpTo, index);
      return;
    }
    const reader = new ByteReader(data, 'little-endian');
    const leader = reader.text(PEER_LENGTH);
    const [term, commit, previousTerm, previousIndex] = [reader.u64(), reader.u64(), reader.u64(), reader.u64()];
    // The entry before can still be of another term: nats-server 2.9.10 keeps entries that it should replace
    // (scripts/upstream-quirks/nats-replica-keeps-lost-messages.sh).
    if (previousIndex !== index - 1 || term < previousTerm || commit >= index) {
      throw new RangeError(`entry ${index} is damaged`);
    }
    const start = reader.at;
    const commands = commandsIn(reader);
    // The fields around the entries can depend on who sent them.
    this.digests.set(index, crc32(data.subarray(start, reader.at)));
    this.#terms.set(index, term);
    if (commands.length > 0) this.#commands.set(index, commands.join(', '));
    this.#leaders.set(term, leader);
    this.commit = Math.max(this.commit, commit);
  }

  finish(): Pick<MemberDisk, 'lastIndex' | 'lastTerm' | 'terms'> & {
    readonly commit: number;
    readonly commands: ReadonlyMap<number, string>;
    readonly leaders: ReadonlyMap<number, string>;
  } {
    for (const index of this.#terms.keys()) if (index <= this.deletedUpTo) this.#terms.delete(index);
    let [lastIndex, lastTerm] = [this.snapshotIndex, this.#snapshotTerm];
    for (const [index, term] of this.#terms) if (index > lastIndex) [lastIndex, lastTerm] = [index, term];
    return {
      lastIndex,
      lastTerm,
      terms: this.#terms,
      commit: this.commit,
      commands: this.#commands,
      leaders: this.#leaders,
    };
  }
}

const PEER_LENGTH = 8;
const NORMAL = 0;
const ADD_PEER = 3;
const REMOVE_PEER = 4;

/** An append has one index, and can have several entries. */
function commandsIn(reader: ByteReader): readonly string[] {
  const commands: string[] = [];
  for (let left = reader.u16(); left > 0; left -= 1) {
    const entry = new ByteReader(reader.take(reader.u32()), 'little-endian');
    const type = entry.u8();
    if (type === NORMAL) commands.push(describeCommand(entry));
    else if (type === ADD_PEER || type === REMOVE_PEER) commands.push('membership');
  }
  return commands;
}

const MESSAGE = 4;
/** Operations on a stream or consumer, whose JSON follows. Only the metadata group has these. */
const assignments: Readonly<Record<number, string>> = {
  0: 'create stream',
  1: 'create consumer',
  2: 'delete stream',
  3: 'delete consumer',
  11: 'update stream',
};
/** Operations on the messages of a stream. Those over 8 KiB are compressed, with their subject. */
const changes: Readonly<Record<number, string>> = { 5: 'purge', 6: 'removal', 14: 'message' };

function describeCommand(entry: ByteReader): string {
  const operation = entry.u8();
  if (operation === MESSAGE) {
    entry.take(16);
    return `publish ${entry.text(entry.u16())}`;
  }
  const assignment = assignments[operation];
  if (assignment === undefined) return changes[operation] ?? 'other';
  const read = v.safeParse(assignmentSchema, entry.text(entry.left));
  return read.success ? `${assignment} ${read.output}` : assignment;
}

/** A consumer has a name of its own. A stream has it in its configuration. */
const assignmentSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.union([
    v.pipe(
      v.object({ name: v.string() }),
      v.transform(({ name }) => name),
    ),
    v.pipe(
      v.object({ stream: v.object({ name: v.string() }) }),
      v.transform(({ stream }) => stream.name),
    ),
  ]),
);

const groupSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ metadata: v.object({ account: v.string(), stream: v.string(), consumer: v.optional(v.string()) }) }),
);

/** Returns what a group replicates, in the words of the logs. Undefined for the metadata group. */
function streamIn(bytes: Uint8Array): string | undefined {
  const read = v.safeParse(groupSchema, new TextDecoder().decode(bytes));
  if (!read.success) return undefined;
  const { account, stream, consumer } = read.output.metadata;
  return [account, stream, consumer].filter((part) => part !== undefined).join(' > ');
}
