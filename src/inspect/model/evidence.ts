import type { Guide } from './guide.ts';
import type { Recovery } from './recoveries.ts';
import type { Fact, FactPattern } from './fact.ts';
import type { KnownMessage } from './known-message.ts';

/** A file that a server has left behind. It can be larger than the memory, so keep copies of what is needed, not parts of what `read` returns. */
export interface EvidenceFile {
  /** Its path, with the name of the opened folder first. */
  readonly path: string;
  readonly sizeBytes: number;
  /** Reads the bytes from `from` up to `to`, by default all. It can put them into `buffer`, which is large enough then. */
  readonly read: (from?: number, to?: number, buffer?: Uint8Array) => Uint8Array;
}

/** A line of a log. The first one has the number 1. */
export interface LogLine {
  readonly number: number;
  readonly text: string;
  /** `text` and `clock` (`11:04:02`) are as written. `ms` is only for comparing, because the line can lack the year and the zone. */
  readonly time?: { readonly text: string; readonly clock: string; readonly ms: number } | undefined;
  /** A mark or a remark shows that lines before this one are cut out. */
  readonly isAfterGap?: boolean;
  /** How many warnings of a large log it stands for, if more than one. */
  readonly weight?: number | undefined;
}

/** The log of a member. */
export interface LogFile {
  readonly path: string;
  /** The member as its folder or file is named. Prefer the name that the lines give it. */
  readonly label: string;
  /** The name of the file, if it is the only one and has one server. Only programs get it as the name of that server. */
  readonly key?: string | undefined;
  /** The label is from a prefix, a heading or the lines, not from the name of the file. */
  readonly isNamed?: boolean;
  /** The service or container that the prefixes of its lines name. */
  readonly program?: string | undefined;
  /** Its lines tell of the deaths of programs that are no servers. */
  readonly isOfOtherPrograms?: boolean;
  /** Of a large file only the first and the last lines, and those with a word that is searched for. */
  readonly lines: readonly LogLine[];
}

/** What the tables of a system find in a line. */
export interface LineFacts {
  facts: readonly Fact[];
  message: KnownMessage | undefined;
  /** Only this system writes such a line. */
  isTypical: boolean;
}

export interface EvidenceFiles {
  /** All files, those of `logs` too. */
  readonly files: readonly EvidenceFile[];
  readonly logs: readonly LogFile[];
  readonly facts: ReadonlyMap<LogLine, LineFacts>;
}

/** The durable Raft state of a member. */
export interface MemberDisk {
  /** Undefined if the system does not store it. */
  readonly term: number | undefined;
  /** Stored with the last write, so it can be behind. Undefined if the system does not store it. */
  readonly commit: number | undefined;
  /** The data has all entries up to this one, so they are committed. Undefined if the files do not tell. */
  readonly applied?: number;
  /** The last entry, or that of the snapshot if the log is empty. */
  readonly lastIndex: number;
  /** 0 if the files do not tell. */
  readonly lastTerm: number;
  /** The terms of the entries by index, without those that were overwritten. */
  readonly terms: ReadonlyMap<number, number>;
  /** How many entries that lost against others are still in the files. Undefined if that does no harm. */
  readonly discarded?: number;
  /** Returns the request in an entry, such as `put a`, or `message` for one without a name. Undefined for a no-op. */
  readonly commandAt: (index: number) => string | undefined;
  /** Returns a value that is equal for all copies of an entry. Undefined if healthy members can store this entry differently. */
  readonly digestAt?: (index: number) => string | number | undefined;
  /** The system can use a term again, so terms do not tell which entry is newer. */
  readonly reusesTerms?: boolean;
  /** Entries up to this one can be left from before the member installed a snapshot. */
  readonly snapshotIndex?: number;
  /** The log can go on after `lastIndex`. By default that is so if there is a `problem`. */
  readonly isEndUnknown?: boolean;
  /** Why the member must not start with these files. */
  readonly danger?: string;
  /** No recovery may start from these files, however new their log is. `danger` says why. */
  readonly isDamaged?: boolean;
  /** Which file is damaged, and how. What comes before the damage is read. */
  readonly problem: { readonly path: string; readonly text: string } | undefined;
}

export interface MemberEvidence {
  /** The member's own name, or that of the folder or file that it came from, or its ID. */
  readonly label: string;
  /** Its name for programs, where `label` is another. */
  readonly key?: string | undefined;
  readonly disk: MemberDisk | undefined;
}

/** A member became the leader. */
export interface Election {
  /** Undefined if the log does not tell it. */
  readonly term: number | undefined;
  readonly label: string;
  /** Its name for programs, where `label` is another: the whole ID, or the name of its file. */
  readonly key?: string | undefined;
  /** Another member says so, not the leader itself. A summary leaves it out. */
  readonly isHeard?: boolean;
  /** The line that says so. Undefined: inferred from votes and entries on the disks. */
  readonly seen: SourceLine | undefined;
  /** The time in the line, as it is written there. Members can have different clocks and time zones. */
  readonly time: string | undefined;
}

/** An event of a member, read from a line of its log. `change` has the fields of a Raft trace (docs/reference/trace-format.md). */
export interface LogEvent {
  readonly path: string;
  readonly line: number;
  readonly member: string;
  /** The time in the line, Unix milliseconds by the clock of the member. Without a time zone it counts as UTC. */
  readonly writtenMs: number;
  /** The smallest step of that time. */
  readonly precisionMs: number;
  readonly change: {
    readonly running?: boolean;
    readonly term?: number;
    readonly role?: 'follower' | 'candidate' | 'leader';
    readonly vote?: string;
    readonly send?: { readonly id: string; readonly to: string; readonly type: string } & Readonly<
      Record<string, unknown>
    >;
    readonly receive?: string;
    /** It no longer knows the leader of this term. This field and the next one are not in a trace. */
    readonly lostLeaderOf?: number;
    /** It follows the leader of this term again. */
    readonly regainedLeaderOf?: number;
  };
}

/** A line of a log. */
export interface SourceLine {
  readonly path: string;
  readonly line: number;
}

/** A member that began again with another ID, because it had lost its data. */
export interface Identities {
  readonly label: string;
  /** At least two, in the order in which it had them, each with the line of its first start. */
  readonly ids: readonly { readonly id: string; readonly seen: SourceLine }[];
  /** The first of them that the cluster removed, and the line that says so. */
  readonly removed: { readonly id: string; readonly seen: SourceLine } | undefined;
}

export interface StoredMember extends MemberEvidence {
  readonly disk: MemberDisk;
}

export function storedMembers(members: readonly MemberEvidence[]): readonly StoredMember[] {
  return members.flatMap(({ label, disk }) => (disk === undefined ? [] : { label, disk }));
}

export const hasUnknownEnd = ({ isEndUnknown, problem }: MemberDisk): boolean => isEndUnknown ?? problem !== undefined;

/** The facts about one Raft group. */
export interface Evidence {
  /** The name of the group. Undefined in systems with one group. */
  readonly group?: string;
  /** The name of the replicated object, such as a queue. */
  readonly subject?: string;
  readonly members: readonly MemberEvidence[];
  /** The names that the disks or the lines of other groups tell. */
  readonly namesById?: ReadonlyMap<string, string> | undefined;
  /** The voters that the lines name, also those without a log or a disk. */
  readonly peers?: readonly string[] | undefined;
  /** The oldest first. */
  readonly elections: readonly Election[];
  readonly identities?: readonly Identities[];
  /** File by file, in the order of the lines. Lines without a time are left out. */
  readonly events: readonly LogEvent[];
  /** The newest log does not show which member to recover from. See `markUndecided`. */
  readonly isUndecided?: boolean;
  /** The disks hold different histories. See `findContradiction`. */
  readonly isContradictory?: boolean;
  /** One of the products of the guide, if the data files show which. */
  readonly product?: string | undefined;
}

/** Reads the logs and data files of one system. `systems.ts` lists all readers. */
export interface SystemReader {
  /** The key of the system in a summary: `etcd`. */
  readonly name: string;
  /** Replaces `title` if the input shows one of the products of the guide. */
  readonly titlesByProduct?: Readonly<Record<string, string>>;
  /** The name for people: `etcd or Docker Swarm`. */
  readonly title: string;
  /**
   * Parts of the lines that the history needs, so that a large log keeps all of them. Each has at least 7 ASCII characters,
   * and is rare in lines that are not about Raft.
   */
  readonly words: readonly string[];
  /** Returns the facts of each Raft group. Returns an empty array if no file is of this system. Ignores the files of others. */
  readonly read: (files: EvidenceFiles) => readonly Evidence[];
  /** Returns true for a data file that `read` uses without reading it whole. The answer lists other such files as left out. */
  readonly isReadInParts?: (file: EvidenceFile) => boolean;
  /** A line about a new leader that ends before its term, so that `read` cannot use it. */
  readonly cutElection?: RegExp;
  /** How a process can end without a line that says so. By default `a crash or SIGKILL`. */
  readonly silentEnds?: string;
  /** The lines with the words of these two tables are kept, too. */
  readonly facts?: readonly FactPattern[];
  readonly messages?: readonly KnownMessage[];
  readonly guide?: Guide;
  /** Returns the Raft group that a line is about. Needed if a log has several. Undefined: all groups. */
  readonly groupOf?: (line: string) => string | undefined;
  /** Says what a group is for, if it could be taken for the whole system. It follows the state of that group. */
  readonly scope?: { readonly group: string; readonly text: string };
  /** A warning for every recovery, whatever the files say. Lines after the first one are indented. */
  readonly caution?: readonly string[];
  /** Shown for data files, if the diagnosis has no repair. */
  readonly recoveries?: readonly Recovery[];
  /** Warns about the usual rescue command, if it would drop entries of `member`, which has the best log. */
  readonly describeRescue?: (member: string, disk: MemberDisk) => string | undefined;
}

/** A command that names something of users. The first part says what is done with it. No other command holds anything of users. */
export const NAMED_COMMAND = /^(put|delete|change|publish|(?:create|update|delete) (?:stream|consumer)) (.*)$/s;

/** The index before the entries that are held without a gap up to the last one. A snapshot covers those up to it. */
export function baseOf({ lastIndex, terms }: MemberDisk): number {
  // A damaged index can be so large that subtracting 1 leaves it as it is, so the entries are counted.
  let count = 0;
  while (count < terms.size && terms.has(lastIndex - count)) count += 1;
  return lastIndex - count;
}

/** Folders that every member of a system has. Their names say nothing about the member. */
const structural = new Set([
  'var',
  'database',
  'global',
  'openvswitch',
  'ovn',
  'member',
  'wal',
  'snap',
  'raft',
  'server',
  'snapshots',
  'wal-v3-encrypted',
  'snap-v3-encrypted',
  'jetstream',
  '$SYS',
]);

/** Names a member after its folder or log file. */
export function labelOf(path: string): string {
  const parts = path.split('/');
  const file = parts.pop() ?? path;
  const place = parts.findIndex((part, at) => at > 0 && structural.has(part));
  const folder = parts[place === -1 ? parts.length - 1 : place - 1];
  const isLog = /\.(?:log|txt|json)$/.test(file) && place === -1;
  return isLog || folder === undefined ? file.replace(/\.(?:log|txt|json)$/, '') : folder;
}

/**
 * Names the members whose disks are at `paths` by {@link labelOf}. Where servers have folders of the same name, the first folder above that
 * differs names them.
 */
export function labelsOf(paths: readonly string[]): (path: string) => string {
  const labels = new Map(paths.map((path) => [path, labelOf(path)]));
  return (path) => {
    const label = labelOf(path);
    return (
      folderThatDiffers(
        path,
        paths.filter((other) => labels.get(other) === label),
      ) ?? label
    );
  };
}

/** Returns the first folder in `path` that one of the others does not have at this place. */
function folderThatDiffers(path: string, others: readonly string[]): string | undefined {
  const folders = path.split('/').slice(0, -1);
  return folders.find((name, at) => others.some((other) => other.split('/')[at] !== name));
}

/** Returns the path of the folder that a file is in, with its last slash. */
export function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/') + 1);
}

export function groupByFolder(files: readonly EvidenceFile[]): readonly (readonly EvidenceFile[])[] {
  const folders = new Map<string, EvidenceFile[]>();
  for (const file of files) {
    const folder = folderOf(file.path);
    const own = folders.get(folder) ?? [];
    folders.set(folder, own);
    own.push(file);
  }
  return [...folders.values()];
}

/** Replaces the IDs of the members in an event by their names. */
export function renameMembers(event: LogEvent, nameOf: (id: string) => string): LogEvent {
  const { path, line, member, writtenMs, precisionMs, change } = event;
  const { vote, send } = change;
  return {
    path,
    line,
    writtenMs,
    precisionMs,
    member: nameOf(member),
    change: {
      ...change,
      ...(vote !== undefined && { vote: nameOf(vote) }),
      ...(send !== undefined && { send: { ...send, to: nameOf(send.to) } }),
    },
  };
}

/** Says what is wrong with a file. The readers throw a RangeError with a sentence for people, the libraries anything. */
export function damageIn(path: string, error: unknown): NonNullable<MemberDisk['problem']> {
  const isSentence = error instanceof RangeError && !error.message.includes('DataView');
  return { path, text: isSentence ? error.message : 'a record is damaged' };
}

/** A file that is already in memory. */
export function memoryFile(path: string, bytes: Uint8Array): EvidenceFile {
  return { path, sizeBytes: bytes.length, read: (from, to) => bytes.subarray(from, to) };
}

/** The time in a log line, in the first of the usual forms. */
export function timeIn(line: string): string | undefined {
  return /\d{4}[-/.]?\d\d[-/.]?\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+|,\d{3}(?:\d{3})?(?!\d))?(?:Z|[+-]\d\d:?\d\d)?/.exec(
    line,
  )?.[0];
}

/** Reads the result of {@link timeIn}. Undefined if there is none. */
export function parseTime(time: string | undefined): Pick<LogEvent, 'writtenMs' | 'precisionMs'> | undefined {
  const [, year, month, day, clock, fraction = '', zone = ''] =
    /^(\d{4})\D?(\d\d)\D?(\d\d).(.{8})([.,]\d+)?(Z|[+-]\d\d:?\d\d)?$/.exec(time ?? '') ?? [];
  if (year === undefined) return undefined;
  const hours = zone === '' ? 'Z' : zone.replace(/(\d\d):?(\d\d)$/, '$1:$2');
  const secondMs = Date.parse(`${year}-${month}-${day}T${clock}${hours}`);
  if (Number.isNaN(secondMs)) return undefined;
  return {
    writtenMs: secondMs + Number(`0.${fraction.slice(1)}`) * 1000,
    precisionMs: 1000 / 10 ** Math.max(0, fraction.length - 1),
  };
}
