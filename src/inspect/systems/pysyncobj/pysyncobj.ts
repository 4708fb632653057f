import {
  type EvidenceFile,
  labelOf,
  type MemberDisk,
  type MemberEvidence,
  type SystemReader,
} from '../../model/evidence.ts';
import { ByteReader, damageIn } from '../../read/disks/binary.ts';
import { recoveries } from './guide.ts';
import { readPickle } from './pickle.ts';
import { crc32 } from '../../../core/base/crc32.ts';

/** Reads the data files of PySyncObj, as in Patroni. Its logs tell nothing about Raft. */
export const pysyncobj: SystemReader = {
  name: 'pysyncobj',
  title: 'PySyncObj (Patroni)',
  words: [],
  read: ({ files }) => {
    const journals = files.filter(isJournal);
    const members = journals.map((file): MemberEvidence => {
      const meta = files.find(({ path }) => path === `${file.path}.meta`);
      return { label: memberOf(file, journals), disk: readJournal(file, meta) };
    });
    const known = new Set(members.map(({ label }) => label));
    const dumps = files.filter(isDump);
    for (const file of dumps) {
      const label = memberOf(file, dumps);
      if (!known.has(label)) members.push({ label, disk: readDump(file) });
    }
    return members.length === 0 ? [] : [{ members, elections: [], events: [] }];
  },
  caution: [
    'PySyncObj begins with term 0 at every start, so a member with other entries can win the next election and replace confirmed ones.',
  ],
  recoveries,
};

/** Patroni names the files after the address of the member. Other programs have a folder for each member, or a file name. */
function memberOf({ path }: EvidenceFile, others: readonly EvidenceFile[]): string {
  const name = path.slice(path.lastIndexOf('/') + 1).replace(/\.\w+$/, '');
  const label = labelOf(path);
  const isShared = others.some((other) => other.path !== path && labelOf(other.path) === label);
  return isShared || /:\d+$/.test(name) ? name : label;
}

// The journal of PySyncObj, and the commit index in a file beside it. All numbers are little-endian. The term and the vote are not stored.

const MAGIC = 'PYSYNCOBJ';
const FORMAT_AT = 32;
const FORMAT = 1;
const FIRST_RECORD = 40;

/** Returns true for a file that starts like a journal. */
function isJournal(file: EvidenceFile): boolean {
  return new TextDecoder().decode(file.read(0, MAGIC.length)) === MAGIC;
}

/** Reads the journal of a member. `meta` is the file beside it that has the commit index. */
function readJournal(file: EvidenceFile, meta: EvidenceFile | undefined): MemberDisk {
  const terms = new Map<number, number>();
  const commands = new Map<number, string>();
  const digests = new Map<number, string>();
  let [lastIndex, lastTerm] = [0, 0];
  const damage = damageIn(file, (bytes) => {
    for (const { index, term, command } of recordsIn(bytes)) {
      if (terms.size > 0 && index !== lastIndex + 1) {
        throw new RangeError(`entry ${index} does not follow entry ${lastIndex}`);
      }
      [lastIndex, lastTerm] = [index, term];
      terms.set(index, term);
      digests.set(index, `${command.length} ${crc32(command)}`);
      const described = describeCommand(command);
      if (described !== undefined) commands.set(index, described);
    }
  });
  let commit: number | undefined;
  const metaDamage =
    meta &&
    damageIn(meta, (bytes) => {
      const stored = readPickle(bytes);
      const index = stored instanceof Map ? stored.get('raftCommitIndex') : undefined;
      if (typeof index === 'number') commit = index;
    });
  return {
    term: undefined,
    commit,
    lastIndex,
    lastTerm,
    terms,
    commandAt: (index) => commands.get(index),
    digestAt: (index) => digests.get(index),
    reusesTerms: true,
    problem: damage ?? metaDamage,
  };
}

interface JournalRecord {
  readonly index: number;
  readonly term: number;
  readonly command: Uint8Array;
}

/** Reads the records up to the end that the header names. What was cut off is still behind it. */
function* recordsIn(bytes: Uint8Array): Generator<JournalRecord, void, void> {
  const header = new ByteReader(bytes, 'little-endian');
  header.take(FORMAT_AT);
  const format = header.u32();
  if (format !== FORMAT) throw new RangeError(`it has the unknown format ${format}`);
  const end = header.u32();
  const reader = new ByteReader(bytes.subarray(0, end), 'little-endian');
  reader.take(FIRST_RECORD);
  while (reader.at < end) {
    const start = reader.at;
    const size = reader.u32();
    const record = { index: reader.u64(), term: reader.u64(), command: reader.take(size - 16) };
    if (reader.u32() !== size) throw new RangeError(`the record at byte ${start} has two sizes`);
    yield record;
  }
}

const CALL = 0;
const NO_OP = 1;

/** Names the first argument of a call, which is a key in most programs. Undefined for a no-op. */
function describeCommand(command: Uint8Array): string | undefined {
  const type = command[0];
  if (type === NO_OP) return undefined;
  if (type !== CALL) return 'membership';
  try {
    // A method without arguments has only its number.
    const call = readPickle(command.subarray(1));
    const [key] = Array.isArray(call) && Array.isArray(call[1]) ? call[1] : [];
    return typeof key === 'string' ? `change ${key}` : 'other';
  } catch (error) {
    if (error instanceof RangeError) return 'other';
    throw error;
  }
}

/** How far into a dump its first key is. */
const DUMP_START = 256;

/** Returns true for a file that starts like a dump of the state. */
function isDump(file: EvidenceFile): boolean {
  return new TextDecoder().decode(file.read(0, DUMP_START)).includes('_SyncObj__');
}

/** Reads a dump, which is all that a member without a journal has. */
function readDump(file: EvidenceFile): MemberDisk {
  let [lastIndex, lastTerm] = [0, 0];
  const problem = damageIn(file, (bytes) => {
    const dump = readPickle(bytes);
    const [, index, term] = Array.isArray(dump) && Array.isArray(dump[1]) ? dump[1] : [];
    if (typeof index !== 'number' || typeof term !== 'number') throw new RangeError('it has no last entry');
    [lastIndex, lastTerm] = [index, term];
  });
  return {
    term: undefined,
    commit: lastIndex,
    lastIndex,
    lastTerm,
    terms: new Map(),
    commandAt: () => undefined,
    // A dump has no entries, but its term says as little as that of a journal.
    reusesTerms: true,
    problem,
  };
}
