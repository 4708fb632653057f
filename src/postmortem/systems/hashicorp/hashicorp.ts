import { Packr } from 'msgpackr';
import * as v from 'valibot';
import { bigEndian, bucketsIn, readBucket } from '../../read/disks/bolt.ts';
import {
  damageIn,
  type Evidence,
  type EvidenceFile,
  type EvidenceFiles,
  folderOf,
  labelsOf,
  memoryFile,
  type MemberDisk,
  type SystemReader,
} from '../../model/evidence.ts';
import { ownNamesIn } from '../../facts/facts-in.ts';
import { listLeaders } from '../../facts/history/list-leaders.ts';
import { readHistory } from '../../facts/history/read-history.ts';
import { fieldsOf, numberIn, viewOf } from '../../read/disks/binary.ts';
import { facts as factRows } from './facts.ts';
import { guide } from './guide.ts';
import { messages } from './messages.ts';
import { walEntries } from './raft-wal.ts';

/** Reads hashicorp/raft, as in Consul, Nomad and Vault: logs, and data folders with a raft.db. */
export const hashicorp: SystemReader = {
  name: 'hashicorp',
  title: 'hashicorp/raft (Consul, Nomad or Vault)',
  words: [
    'andidate state',
    'eader state',
    'ollower state',
    'lection won',
    'nitial configuration',
    'Node name:',
    'pdating configuration',
    'leadership transfer',
    'emoved ourself',
    'racefully shutting',
    'equesting shutdown',
    'ailed to contact',
  ],
  read,
  facts: factRows,
  messages,
  guide,
  isReadInParts: (file) => /(?:^|\/)vault\.db$/.test(file.path) && bucketsIn(file).includes('config'),
  // The snapshot ends at the last entry of the log, committed or not.
  describeRescue: () =>
    'Copy the raft folders of all servers before you use peers.json. That recovery replaces the log by a snapshot, so a wrong choice of the server could not be undone.',
};

function read({ files, logs, facts }: EvidenceFiles): readonly Evidence[] {
  const names = new Map<string, string | undefined>();
  for (const log of logs) names.set(log.label, ownNamesIn(log, facts).name ?? names.get(log.label));
  const nameOf = (label: string): string => names.get(label) ?? label;
  const { elections, events } = readHistory(logs, facts, { writerOf: ({ label }) => nameOf(label) });
  const disks = files.flatMap((file) => {
    const disk = readDisk(file, files);
    return disk === undefined ? [] : [{ path: file.path, disk }];
  });
  const labelFor = labelsOf(disks.map(({ path }) => path));
  if (elections.length + events.length + disks.length === 0) return [];
  const members = disks.map(({ path, disk }) => ({ label: nameOf(labelFor(path)), disk }));
  return [{ members, elections: listLeaders(elections), events }];
}

/** Reads a raft.db, or the segments that a wal-meta.db lists, together with the newest snapshot. Returns undefined for other files. */
function readDisk(file: EvidenceFile, files: readonly EvidenceFile[]): MemberDisk | undefined {
  if (!bucketsIn(file).some((name) => name === 'conf' || name === 'stable')) return undefined;
  // Reading page by page would take longer.
  const bolt = memoryFile(file.path, file.read());
  const terms = new Map<number, number>();
  const types = new Map<number, number>();
  let term = 0;
  let problem: MemberDisk['problem'];
  let [lastIndex, lastTerm] = newestSnapshot(file, files);
  // Only committed entries are applied, and only applied ones are in snapshots. The commit index itself is not stored.
  const commit = Math.max(lastIndex, appliedByVault(file, files)) || undefined;
  try {
    for (const [key, value] of readBucket(bolt, 'conf')) {
      if (new TextDecoder().decode(key) === 'CurrentTerm') term = bigEndian(value);
    }
    for (const [key, value] of readBucket(bolt, 'stable')) {
      if (new TextDecoder().decode(key) === 'CurrentTerm') term = Number(viewOf(value).getBigUint64(0, true));
    }
    for (const [key, value] of readBucket(bolt, 'logs')) {
      const entry = v.parse(entrySchema, packr.unpack(value));
      terms.set(bigEndian(key), entry.Term);
      types.set(bigEndian(key), entry.Type);
    }
    const folder = folderOf(file.path);
    const readSegment = (name: string): Uint8Array | undefined =>
      files.find(({ path }) => path === folder + name)?.read();
    for (const { index, term: entryTerm, type } of walEntries(bolt, readSegment)) {
      terms.set(index, entryTerm);
      types.set(index, type);
    }
  } catch (error) {
    problem = damageIn(file.path, error);
  }
  // Entries below the snapshot can be left from before it was installed.
  for (const [index, entryTerm] of terms) if (index > lastIndex) [lastIndex, lastTerm] = [index, entryTerm];
  const commandAt = (index: number): string | undefined => entryTypes[types.get(index) ?? 0];
  return { term, commit, lastIndex, lastTerm, terms, commandAt, problem };
}

/** Vault keeps its data beside the folder of the log, with the index of the last entry that it has applied. */
function appliedByVault({ path }: EvidenceFile, files: readonly EvidenceFile[]): number {
  const data = files.find((file) => file.path === `${path.replace(/raft\/(?:wal\/)?[^/]*$/, '')}vault.db`);
  try {
    for (const [key, value] of data === undefined ? [] : readBucket(data, 'config')) {
      if (new TextDecoder().decode(key) === 'latest_indexes') return Number(numberIn(fieldsOf(value), 2));
    }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  return 0;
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
