import { type LogLine, timeIn } from '../../model/evidence.ts';
import { openEnvelopes, openExport } from './envelopes.ts';
import { type CollectedLine, removePrefixes } from './prefixes.ts';
import { attachReasons } from './reasons.ts';
import { joinRecords, splitRecords } from './records.ts';
import { readRemark } from './remarks.ts';

export interface UnwrappedLine extends CollectedLine {
  /** The server that a heading or a shell prompt just before the line names. */
  readonly heading?: string | undefined;
  /** How many marked gaps are before it in the file. */
  readonly gaps: number;
}

/** Writes about the processes of its host, and is no server. */
export const isSupervisor = (unit: string | undefined): boolean =>
  /^(?:systemd(?:-coredump|-oomd)?|init\.scope|kernel)$/.test(unit ?? '');

/** A copy from a log viewer has its column of times on lines of their own, often in another zone. */
const NO_MESSAGE = /^(?:(?:\d{4}-\d\d-\d\d|[A-Z][a-z]{2} +\d\d?)[T ]\d\d:\d\d:[\d.]+Z?)?$/;

/** Returns what the servers wrote, a record a line, without what tools and people have put around and between. */
export function unwrap(raw: readonly LogLine[]): readonly UnwrappedLine[] {
  const bare = raw.map((line) => removePrefixes(openExport(line)));
  const lines: UnwrappedLine[] = [];
  let gaps = 0;
  let heading: string | undefined;
  for (const record of joinRecords(bare, raw).flatMap(splitRecords)) {
    const remark = (record.stamp ?? record.unit) === undefined ? readRemark(record.text) : undefined;
    if (remark !== undefined) {
      gaps += 1;
      heading = remark.server ?? heading;
    } else if (!NO_MESSAGE.test(record.text.trim())) {
      lines.push({ ...openEnvelopes(record), heading, gaps });
      heading = undefined;
    }
  }
  return attachReasons(lines).map((line) => {
    const text = textOf(line);
    return text === line.text ? line : { ...line, text };
  });
}

function textOf({ text, stamp, unit }: CollectedLine): string {
  const trimmed = text.trimEnd();
  // A pager marks where it has cut a line. A number before the mark can lack digits.
  const whole = /[$>]/.test(trimmed.slice(-1)) ? trimmed.replace(/(?<=[ =:])\d+[$>]$/, '…') : trimmed;
  const message = isSupervisor(unit) ? `${unit === 'kernel' ? unit : 'systemd[1]'}: ${whole}` : whole;
  if (stamp === undefined || timeIn(stamp) === undefined) return message;
  const hasZone = /(?:Z|[+-]\d\d:?\d\d)$/.test(timeIn(message) ?? '');
  return hasZone ? message : `${stamp} ${message}`;
}
