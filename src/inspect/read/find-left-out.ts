import { type EvidenceFile, type LogFile, type SourceLine, type SystemReader, timeIn } from '../model/evidence.ts';
import type { LeftOut } from '../model/left-out.ts';
import type { ScannedLog } from './logs/scan-log.ts';

/** What became of a file when it was read as a log. */
export interface Scan {
  readonly file: EvidenceFile;
  readonly log: ScannedLog | 'empty' | 'binary';
}

/** Data files can be text with times, too. */
const LOG_NAME = /\.(?:log|txt|out)\b[^/]*$|(?:^|\/)[^./]+$/;

/**
 * Finds the files that the answer does not use, and the lines that could not be read. `dataPaths` are the files that the reader of the
 * system took as data, `citedPaths` the logs with a line that it understood.
 */
export function findLeftOut(
  system: SystemReader,
  scans: readonly Scan[],
  dataPaths: ReadonlySet<string>,
  citedPaths: ReadonlySet<string | undefined>,
): readonly LeftOut[] {
  const leftOut = scans.flatMap(({ file, log }): readonly LeftOut[] => {
    const { path } = file;
    if (dataPaths.has(path) || system.isReadInParts?.(file) === true) return [];
    if (typeof log === 'string') return [{ path, reason: log }];
    const counts = [
      ['too-many-lines', log.omittedLines],
      ['cut-lines', log.lines.filter(({ text }) => system.cutElection?.test(text) === true).length],
      ['long-lines', log.longLines],
    ] as const;
    const lost: LeftOut[] = counts.flatMap(([reason, lines]) => (lines === 0 ? [] : [{ path, reason, lines }]));
    if (log.isSampled) lost.push({ path, reason: 'repeated-lines' });
    return citedPaths.has(path) ? lost : [...lost, describeUnusedText(log)];
  });
  // Only the first files are named, and a missing log matters more than the files of a data folder.
  const isLog = ({ path }: LeftOut): boolean => /\.(?:log|txt|out)\b/.test(path.slice(path.lastIndexOf('/') + 1));
  return [...leftOut.filter(isLog), ...leftOut.filter((file) => !isLog(file))];
}

export function countByFile(reason: LeftOut['reason'], lines: readonly SourceLine[]): readonly LeftOut[] {
  return [...new Set(lines.map(({ path }) => path))].map((path) => ({
    path,
    reason,
    lines: lines.filter((line) => line.path === path).length,
  }));
}

function describeUnusedText({ path, lines }: LogFile): LeftOut {
  const first = lines.find(({ text }) => text.trim() !== '');
  if (first === undefined && lines.length <= 1) return { path, reason: 'empty' };
  const isLog = first !== undefined && LOG_NAME.test(path) && lines.some(({ text }) => timeIn(text) !== undefined);
  return { path, reason: 'no-raft-line', ...(isLog && { detail: first.text }) };
}
