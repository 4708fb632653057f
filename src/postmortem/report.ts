import {
  type Evidence,
  type EvidenceFile,
  type EvidenceFiles,
  type LogFile,
  type SystemReader,
  timeIn,
} from './evidence.ts';
import { splitByGroup } from './group-logs.ts';
import { findLeaderEnds, type LeaderEnd } from './leader-ends.ts';
import { plain } from './plain.ts';
import { BYTE_LIST_WORD, nameByFolder, scanLog, WordSearch } from './scan-log.ts';
import { splitLog } from './split-log.ts';
import { systems } from './systems/systems.ts';
import { commonTroubles, commonWords, findOmissions, findSigns, type Sign } from './troubles.ts';

/** The facts about a Raft group with their explanation. `ends` says how each leadership ended, in the order of the elections. */
export interface GroupReport extends Evidence {
  readonly ends: readonly (LeaderEnd | undefined)[];
}

export interface Report {
  readonly system: SystemReader;
  /** At least one. */
  readonly groups: readonly GroupReport[];
  /** Systems whose data files are here, too. They are not explained. */
  readonly otherSystems?: readonly SystemReader[];
  readonly signs: readonly Sign[];
  /** Logs in which no line was understood, with their first line. */
  readonly unread: readonly UnreadLog[];
  /** Returns a line that the report cites. Undefined if it is hidden. */
  readonly textAt: (path: string, line: number) => string | undefined;
}

export interface UnreadLog {
  readonly path: string;
  readonly firstLine: string;
}

/**
 * Finds out which system the files are from, by their content, and reads them. Undefined if they tell nothing about Raft. `onProgress` gets
 * the share that is done, from 0 to 1.
 */
export function readEvidence(
  files: readonly EvidenceFile[],
  onProgress: (share: number) => void = () => undefined,
): Report | undefined {
  const totalBytes = files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  let passedBytes = 0;
  const scan = (words: readonly string[]): EvidenceFiles => {
    const search = new WordSearch([BYTE_LIST_WORD, ...commonWords, ...words]);
    const logs = files.flatMap((file) => {
      // Files of no known system are read twice.
      const log = scanLog(file, search, (bytes) => onProgress((passedBytes + bytes) / (2 * totalBytes)));
      passedBytes += file.sizeBytes;
      return log ?? [];
    });
    return { files, logs: nameByFolder(logs).flatMap(splitLog) };
  };
  const found = scan(systems.flatMap(({ words }) => words));
  const [best, ...rest] = systems
    .flatMap((system) => readSystem(system, found) ?? [])
    .sort((one, other) => weightOf(other) - weightOf(one));
  const { logs } = best === undefined ? scan(plain.words) : found;
  const report = best ?? readSystem(plain, { files, logs });
  if (report === undefined) return undefined;
  const signs = [...report.signs, ...findSigns(commonTroubles, logs), ...findOmissions(logs)];
  const otherSystems = rest.filter(({ groups }) => groups.some(hasDisk)).map(({ system }) => system);
  return { ...report, otherSystems, signs, unread: findUnread(report.groups, signs, logs) };
}

export const hasDisk = ({ members }: Evidence): boolean => members.some(({ disk }) => disk !== undefined);

/** Returns undefined if no file is of this system. */
function readSystem(system: SystemReader, files: EvidenceFiles): Report | undefined {
  const signs = findSigns(system.troubles ?? [], files.logs);
  const read = system.read(files);
  // A few pasted lines can tell nothing but a trouble.
  const found = read.length === 0 && signs.length > 0 ? [{ members: [], elections: [], events: [] }] : read;
  if (found.length === 0) return undefined;
  const logsOf = system.groupOf === undefined ? () => files.logs : splitByGroup(files.logs, system.groupOf);
  const groups = found.map((group) => {
    const logs = logsOf(group.group);
    const elections = [...group.elections].sort((one, other) => (one.term ?? 0) - (other.term ?? 0));
    const ends = findLeaderEnds(
      system,
      elections.filter(({ isHeard }) => isHeard !== true),
      logs,
    );
    return { ...group, elections, ends: elections.map((election) => ends.get(election)) };
  });
  const textAt = (path: string, line: number): string | undefined => {
    const logs = files.logs.filter((log) => log.path === path);
    return logs.flatMap(({ lines }) => lines.find(({ number }) => number === line) ?? [])[0]?.text;
  };
  return { system, groups, signs, unread: [], textAt };
}

/** Data files can be text with times, too. */
const LOG_NAME = /\.(?:log|txt|out)\b[^/]*$|(?:^|\/)[^./]+$/;

function findUnread(
  groups: readonly GroupReport[],
  signs: readonly Sign[],
  logs: readonly LogFile[],
): readonly UnreadLog[] {
  const read = new Set([
    ...signs.map(({ path }) => path),
    ...groups.flatMap(({ elections, events }) => [
      ...elections.map(({ seen }) => seen?.path),
      ...events.map(({ path }) => path),
    ]),
  ]);
  const paths = new Map(logs.map((log) => [log.path, log]));
  return [...paths.values()].flatMap(({ path, lines }) => {
    const [first] = lines;
    if (first === undefined || read.has(path) || !LOG_NAME.test(path)) return [];
    if (lines.every(({ text }) => timeIn(text) === undefined)) return [];
    return [{ path, firstLine: first.text }];
  });
}

/** If lines look like those of several systems, the system with the most facts is chosen. */
function weightOf({ groups, signs }: Report): number {
  const countOfAll = (count: (group: GroupReport) => number): number =>
    groups.reduce((sum, group) => sum + count(group), 0);
  return (
    countOfAll(({ members }) => members.length) * 1e6 +
    countOfAll(({ elections }) => elections.length) * 1e3 +
    countOfAll(({ events }) => events.length) +
    signs.length
  );
}
