import { type LogLine, parseTime, timeIn } from '../../model/evidence.ts';
import type { CollectedLine } from './prefixes.ts';

type LineTime = NonNullable<LogLine['time']>;

const MONTHS = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');
/** syslog, glog */
const YEARLESS = new RegExp(
  `(?:(${MONTHS.join('|')}) +|(?<=\\b[IWEF])(\\d\\d))(\\d\\d?) (\\d\\d:\\d\\d:\\d\\d(?:\\.\\d+)?)`,
);
const UNIX_TIME = /(?:"ts":|^LIB[A-Z]+ +)(\d{10})\.?(\d{0,3})/;
/** Stands in if no line has a year. It has a 29 February. */
const SOME_DAY_MS = Date.UTC(2000, 6);
const HALF_YEAR_MS = 183 * 86_400_000;
/** Time zones differ by multiples of this. */
const ZONE_MS = 15 * 60_000;

/**
 * Gives the lines of one server their times. A time without a year gets the year that brings it closest to the line before. Lines that
 * have a second, complete time tell its zone.
 */
export function timesOf(lines: readonly CollectedLine[]): readonly (LineTime | undefined)[] {
  const complete = lines.map(({ text }) => completeTimeIn(text));
  let nearMs = complete.find((time) => time !== undefined)?.ms;
  const both = lines.findIndex(({ stamp = '' }, at) => complete[at] !== undefined && YEARLESS.test(stamp));
  const trueMs = complete[both]?.ms ?? 0;
  const localMs = yearlessTimeIn(lines[both]?.stamp ?? '', trueMs)?.ms ?? 0;
  const zoneMs = Math.round((localMs - trueMs) / ZONE_MS) * ZONE_MS;
  return lines.map(({ text, stamp }, at) => {
    const local = complete[at] === undefined ? yearlessTimeIn(stamp ?? text.slice(0, 40), nearMs) : undefined;
    const time = local === undefined ? complete[at] : { ...local, ms: local.ms - zoneMs };
    nearMs = time?.ms ?? nearMs;
    return time;
  });
}

function completeTimeIn(line: string): LineTime | undefined {
  // A later time is a part of the message, such as the end of a certificate.
  if (/^[IWEF]\d{4} /.test(line)) return undefined;
  const [, seconds, fraction = ''] = UNIX_TIME.exec(line) ?? [];
  const text = seconds === undefined ? timeIn(line) : new Date(Number(seconds + fraction.padEnd(3, '0'))).toISOString();
  const ms = parseTime(text)?.writtenMs;
  if (text === undefined || ms === undefined) return undefined;
  const colon = text.indexOf(':');
  return { text, ms, clock: text.slice(colon - 2, colon + 6) };
}

function yearlessTimeIn(line: string, nearMs: number | undefined): LineTime | undefined {
  const [text, name = '', number, day = '', clock = ''] = YEARLESS.exec(line) ?? [];
  if (text === undefined) return undefined;
  const month = number ?? String(MONTHS.indexOf(name) + 1).padStart(2, '0');
  const year = new Date(nearMs ?? SOME_DAY_MS).getUTCFullYear();
  for (const tried of [year, year + 1, year - 1]) {
    const ms = parseTime(`${tried}-${month}-${day.padStart(2, '0')} ${clock}`)?.writtenMs;
    if (ms !== undefined && Math.abs(ms - (nearMs ?? ms)) <= HALF_YEAR_MS) {
      return { text, ms, clock: clock.slice(0, 8) };
    }
  }
  return undefined;
}
