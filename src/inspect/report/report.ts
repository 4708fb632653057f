import { fatalKindOf } from '../read/logs/alarms.ts';
import { quotesIn } from '../model/answer.ts';
import { answerLogs } from '../advice/answer-logs.ts';
import type { Diagnosis } from '../diagnosis/logs/diagnose.ts';
import type { Evidence, EvidenceFile, EvidenceFiles, LogFile, SystemReader } from '../model/evidence.ts';
import { type FactsByLine, factWordsOf, readFacts } from '../facts/read-facts.ts';
import { countByFile, findLeftOut } from '../read/find-left-out.ts';
import { splitByGroup } from '../read/logs/group-logs.ts';
import { findLeaderEnds, type LeaderEnd } from '../facts/history/leader-ends.ts';
import type { LeftOut } from '../model/left-out.ts';
import { markDamaged } from '../diagnosis/disks/mark-damaged.ts';
import { settingOf } from '../facts/setting.ts';
import { addDisks } from '../advice/add-disks.ts';
import { withFileKeys } from './file-keys.ts';
import { withOneName } from './one-name.ts';
import { addOutputs, findProduct, printedBy, systemAskedIn } from '../advice/add-outputs.ts';
import { addLastError } from '../advice/add-last-error.ts';
import { isWrittenBy } from '../systems/programs.ts';
import { plain } from '../systems/plain.ts';
import { readLogs } from '../read/read-logs.ts';
import { systems } from '../systems/systems.ts';

/** The facts about a Raft group with their explanation. `ends` says how each leadership ended, in the order of the elections. */
export interface GroupReport extends Evidence {
  readonly ends: readonly (LeaderEnd | undefined)[];
  /** Whether the diagnosis names a leader at the end of the logs. Undefined if the group has no diagnosis. */
  readonly hasLeaderAtEnd?: boolean;
}

export interface Report {
  readonly system: SystemReader;
  /** One of the products of its guide, if the input shows which. */
  readonly product?: string | undefined;
  /** At least one. */
  readonly groups: readonly GroupReport[];
  /** Systems whose data files are here, too. They are not explained. */
  readonly otherSystems?: readonly SystemReader[];
  readonly diagnosis: Diagnosis;
  /** The files and lines that the answer does not use. */
  readonly leftOut: readonly LeftOut[];
  /** Returns a line that the report cites. Undefined if it is hidden. */
  readonly textAt: (path: string, line: number) => string | undefined;
}

/**
 * Finds out which system the files are from, by their content, and reads them. Undefined if they tell nothing about Raft. `onProgress` gets
 * the share that is done, from 0 to 1. `unopened` are the files that could not be opened or unpacked.
 */
export function readEvidence(
  files: readonly EvidenceFile[],
  onProgress: (share: number) => void = () => undefined,
  unopened: readonly LeftOut[] = [],
): Report | undefined {
  const totalBytes = files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const readAs = (readers: readonly SystemReader[], passedBytes: number): Report | undefined => {
    const search = { words: readers.flatMap(({ words }) => words), frequentWords: readers.flatMap(factWordsOf) };
    // Files of no known system are read twice.
    const { scans, logs, printed, buried } = readLogs(files, search, (bytes) =>
      onProgress((passedBytes + bytes) / (2 * totalBytes)),
    );
    const [best, ...rest] = [...readFacts(readers, logs)]
      .flatMap(
        ([system, facts]) => readSystem(system, { files, logs, facts }, system.name === systemAskedIn(printed)) ?? [],
      )
      .sort((one, other) => weightOf(other) - weightOf(one));
    if (best === undefined) return undefined;
    // The elections of an unknown system tell more than the mere format of a log.
    const unknown = best.isOnlyFormat && best.system !== plain ? readAs([plain], totalBytes) : undefined;
    if (unknown?.groups.some(({ elections, events }) => elections.length + events.length > 0) === true) return unknown;
    const { system, facts, dataPaths, textAt } = best;
    const groups = markDamaged(best.groups, logs, facts);
    const own = printedBy(system, printed);
    const rows = [...own.outputs.flatMap((output) => output.rows), ...own.errors].map(({ quote }) => quote);
    // The words around an output are not the log of another server.
    const isAroundOutput = ({ path, lines }: LogFile): boolean =>
      rows.some((row) => row.path === path) &&
      !lines.some((line) => facts.has(line) || line.time !== undefined || fatalKindOf(line.text) !== undefined);
    const serverLogs = logs.filter((log) => !dataPaths.has(log.path) && !isAroundOutput(log));
    const explained = addOutputs(answerLogs(system, serverLogs, facts, groups), own, system, serverLogs, facts);
    const hasOnlyLogs = rows.length === 0 && !groups.some(hasDisk);
    const diagnosis = hasOnlyLogs ? addLastError(explained, system, best.ownLogs) : explained;
    const otherSystems = rest.filter((other) => other.groups.some(hasDisk)).map((other) => other.system);
    const understood = logs.filter(({ lines }) => lines.some((line) => facts.has(line)));
    const used = [...understood, ...quotesIn(diagnosis), ...rows, ...own.unread, ...own.foreign];
    const damagedPaths = groups.flatMap(({ members }) => members.flatMap(({ disk }) => disk?.problem?.path ?? []));
    const leftOut = findLeftOut(system, scans, new Set([...dataPaths, ...damagedPaths]), findCitedPaths(groups, used));
    const named = withOneName(groups, diagnosis, { logs, facts });
    const product = findProduct(own, system, best.isOnlyFormat ? best.ownLogs : understood);
    return {
      system,
      product,
      ...addDisks(withLeaderAtEnd(named.groups, diagnosis), named.diagnosis, system.guide, () => ({
        ...settingOf(system.guide ?? {}, understood),
        product,
      })),
      otherSystems,
      textAt,
      leftOut: [
        ...unopened,
        ...buried,
        ...countByFile('unread-rows', own.unread),
        ...countByFile('other-system', own.foreign),
        ...leftOut,
      ],
    };
  };
  return readAs(systems, 0) ?? readAs([plain], totalBytes);
}

function withLeaderAtEnd(groups: readonly GroupReport[], diagnosis: Diagnosis): readonly GroupReport[] {
  const isOnly = groups.length === 1 && diagnosis.groups.length === 1;
  return groups.map((report) => {
    const found = diagnosis.groups.find(({ group }) => isOnly || group === report.group);
    return found === undefined ? report : { ...report, hasLeaderAtEnd: found.leader !== undefined };
  });
}

/** What the reader of one system finds. `dataPaths` are the files that it has read whole, so it knows them as its data. */
interface Reading extends Omit<Report, 'leftOut' | 'diagnosis'> {
  readonly facts: FactsByLine;
  /** How many lines only this system writes. */
  readonly typicalLines: number;
  /** The logs in the format of one of its programs. */
  readonly ownLogs: readonly LogFile[];
  /** Nothing else tells the system. */
  readonly isOnlyFormat: boolean;
  readonly dataPaths: ReadonlySet<string>;
}

export const hasDisk = ({ members }: Evidence): boolean => members.some(({ disk }) => disk !== undefined);

/** Returns undefined if no file is of this system. `isAsked`: the files have what one of its commands has printed. */
function readSystem(system: SystemReader, files: EvidenceFiles, isAsked: boolean): Reading | undefined {
  const { facts } = files;
  const typicalLines = [...facts.values()].filter(({ isTypical }) => isTypical).length;
  const dataPaths = new Set<string>();
  const watch = (file: EvidenceFile): EvidenceFile => ({
    ...file,
    read: (from, to, buffer) => {
      if (to === undefined) dataPaths.add(file.path);
      return file.read(from, to, buffer);
    },
  });
  const read = system.read({ files: files.files.map(watch), logs: files.logs, facts });
  // A few pasted lines can have facts, but no election.
  const isTold = read.length > 0 || isAsked || typicalLines > 0 || isNamedCrash(system, files, facts);
  const ownLogs = files.logs.filter((log) => isWrittenBy(system, log));
  if (!isTold && ownLogs.length === 0) return undefined;
  const found = read.length === 0 ? [{ members: [], elections: [], events: [] }] : withFileKeys(read, system, files);
  const logsOf = system.groupOf === undefined ? () => files.logs : splitByGroup(files.logs, system.groupOf);
  const groups = found.map((group) => {
    const ends = findLeaderEnds(system, group.elections, logsOf(group.group), facts);
    return { ...group, ends: group.elections.map((election) => ends.get(election)) };
  });
  const textAt = (path: string, line: number): string | undefined => {
    const logs = files.logs.filter((log) => log.path === path);
    return logs.flatMap(({ lines }) => lines.find(({ number }) => number === line) ?? [])[0]?.text;
  };
  return { system, groups, facts, typicalLines, ownLogs, isOnlyFormat: !isTold, dataPaths, textAt };
}

/** Other programs can end with the same message, so another line must name the system. The path of bbolt names etcd in any program. */
function isNamedCrash(system: SystemReader, { logs }: EvidenceFiles, facts: FactsByLine): boolean {
  const { name } = system;
  return logs.some((log) => {
    const { lines, program } = log;
    if (!lines.some((line) => facts.get(line)?.message?.isFatal === true)) return false;
    if (isWrittenBy(system, log)) return true;
    const canBeOther =
      (program !== undefined && !program.includes(name)) || lines.some(({ text }) => /github\.com\/|==> /.test(text));
    return lines.some(({ text }) => text.includes(name) && !(canBeOther && text.includes('/bbolt')));
  });
}

function findCitedPaths(
  groups: readonly GroupReport[],
  used: readonly { readonly path: string }[],
): ReadonlySet<string | undefined> {
  return new Set([
    ...used.map(({ path }) => path),
    ...groups.flatMap(({ elections, events }) => [
      ...elections.map(({ seen }) => seen?.path),
      ...events.map(({ path }) => path),
    ]),
  ]);
}

/** If lines look like those of several systems, the system with the most facts is chosen. */
function weightOf({ groups, typicalLines, ownLogs, isOnlyFormat }: Reading): number {
  const countOfAll = (count: (group: GroupReport) => number): number =>
    groups.reduce((sum, group) => sum + count(group), 0);
  return (
    countOfAll(({ members }) => members.length) * 1e6 +
    countOfAll(({ elections }) => elections.length) * 1e3 +
    countOfAll(({ events }) => events.length) +
    typicalLines +
    // These only break a tie.
    (isOnlyFormat ? 0 : 0.5) +
    (ownLogs.length > 0 ? 0.25 : 0)
  );
}
