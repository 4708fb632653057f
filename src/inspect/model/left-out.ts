import { listed, listFew, oneLine, pluralize } from '../../core/base/text.ts';

/** The most important first. The names are those in the JSON of `whitewater open`. */
const reasons = [
  'unreadable',
  'damaged-archive',
  'too-many-lines',
  'repeated-lines',
  'cut-lines',
  'long-lines',
  'buried-output',
  'unread-rows',
  'other-system',
  'not-a-log',
  'no-raft-line',
  'binary',
  'empty',
] as const;

type Reason = (typeof reasons)[number];

/** A file that the answer does not use, or only in part. */
export interface LeftOut {
  readonly path: string;
  readonly reason: Reason;
  /** How many lines, if the rest of the file is used. */
  readonly lines?: number;
  /** The error, the place of the damage, what the file is, or the first line of a log. It can have names of users. */
  readonly detail?: string;
}

/** The files that are left out for one reason, for programs. */
export interface LeftOutGroup {
  readonly reason: Reason;
  readonly fileCount: number;
  readonly lineCount?: number;
  readonly files: readonly string[];
}

/** The most files of one reason that have a sentence of their own, that share a sentence, and that programs get. */
const MAX_DETAILED = 5;
const MAX_NAMED = 3;
const MAX_LISTED = 100;

/** Returns the field for the JSON of a report. It is absent if everything was read. */
export function leftOutField(leftOut: readonly LeftOut[]): { readonly leftOut?: readonly LeftOutGroup[] } {
  const groups = groupByReason(leftOut).map(([reason, files]) => ({
    reason,
    fileCount: files.length,
    ...(countLines(files) > 0 && { lineCount: countLines(files) }),
    files: files.slice(0, MAX_LISTED).map(({ path }) => path),
  }));
  return groups.length === 0 ? {} : { leftOut: groups };
}

/** Says in a few sentences which files and lines are left out, and why, however many they are. */
export function describeLeftOut(leftOut: readonly LeftOut[]): readonly string[] {
  return groupByReason(leftOut).flatMap(([reason, files]) => {
    const detailed = files.filter(({ detail }) => detail !== undefined).slice(0, MAX_DETAILED);
    const others = files.filter((file) => !detailed.includes(file));
    return [...detailed.map(describeFile), ...(others.length === 0 ? [] : [describeFiles(reason, others)])];
  });
}

function groupByReason(leftOut: readonly LeftOut[]): readonly (readonly [Reason, readonly LeftOut[]])[] {
  return reasons
    .map((reason) => [reason, leftOut.filter((file) => file.reason === reason)] as const)
    .filter(([, files]) => files.length > 0);
}

const countLines = (files: readonly LeftOut[]): number => files.reduce((sum, { lines = 0 }) => sum + lines, 0);

function describeFile({ path, reason, detail = '' }: LeftOut): string {
  if (reason === 'unreadable') return `${path} is left out: it cannot be read (${detail.replace(/\.$/, '')}).`;
  if (reason === 'not-a-log') return `${path} is ${detail}`;
  if (reason === 'damaged-archive') return `${path} is damaged or cut off: it could be unpacked only up to ${detail}.`;
  return `No line about Raft was understood in ${path}. It begins with: ${oneLine(detail)}`;
}

function describeFiles(reason: Reason, files: readonly LeftOut[]): string {
  const paths = files.map(({ path }) => path);
  const names = listed(listFew(paths, MAX_NAMED));
  const lines = pluralize(countLines(files), 'line');
  switch (reason) {
    case 'unreadable':
      return `Could not be read: ${names}.`;
    case 'damaged-archive':
      return `Damaged or cut off, and unpacked only in part: ${names}.`;
    case 'too-many-lines':
      return `Too many lines about Raft: ${names}. The first ${lines} are left out, so leaders can be missing.`;
    case 'repeated-lines':
      return `Some messages are repeated very often in ${names}. Only a sample of them was read, so their counts are too low.`;
    case 'cut-lines':
      return `${lines} about a new leader could not be read, because the term is cut off: ${names}. Leaders can be missing.`;
    case 'long-lines':
      return `${lines} could not be read to the end, because the limit is 64 KiB a line: ${names}. Leaders can be missing.`;
    case 'buried-output':
      return `The output of a command in the middle of a large log is not read: ${names}. Add it as a separate file or paste.`;
    case 'unread-rows':
      return `The output of a command is cut off, masked or of an unknown form in ${lines}: ${names}. Members can be missing.`;
    case 'other-system':
      return `A command of another system has printed ${lines}: ${names}. Open that output alone.`;
    case 'not-a-log':
      return `Pictures or files of Whitewater, not logs of servers: ${names}.`;
    case 'no-raft-line':
      return `No line about Raft was understood in ${names}.`;
    case 'binary':
      return `Neither text nor a data file that the answer uses: ${names}.`;
    case 'empty':
      return `Empty, or only NUL bytes: ${names}.`;
  }
}
