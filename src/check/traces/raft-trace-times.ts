import { milliseconds } from '../../base/text.ts';
import { type TimeUnit, TraceError } from './trace.ts';

/** A number in an unknown unit, or a date. A whole number above 2^53 is a `bigint`. */
export type PrintedTime = number | bigint | { readonly unixNs: bigint };

interface Timed {
  readonly number: number;
  readonly time: PrintedTime;
}

const units = {
  s: { name: 'seconds', ns: 1_000_000_000 },
  ms: { name: 'milliseconds', ns: 1_000_000 },
  us: { name: 'microseconds', ns: 1_000 },
  ns: { name: 'nanoseconds', ns: 1 },
} as const;

/** The longest trace whose times can be counted in microseconds: 142 years. */
const MAX_SPAN_US = Number.MAX_SAFE_INTEGER / 2;
const MAX_TIME = 1e30;

/** ISO 8601, and what `String()` of a Go time and `str()` of a Python `datetime` print. */
const datePattern =
  /^(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d):(\d\d):(\d\d)(?:[.,](\d+))? ?(?:Z|UTC|([+-])(\d\d)(?::?(\d\d))?(?: [\w+-]+)?)?(?: m=\S+)?$/i;

export function parseTime(value: unknown): PrintedTime | undefined {
  if (typeof value === 'number') return value >= 0 && value < MAX_TIME ? value : undefined;
  if (typeof value !== 'string') return undefined;
  if (/^\d{16,30}$/.test(value)) return BigInt(value);
  return /^\d+(?:\.\d+)?$/.test(value) ? parseTime(Number(value)) : parseDate(value);
}

/** A date without a time zone counts as UTC. */
function parseDate(text: string): PrintedTime | undefined {
  const match = datePattern.exec(text);
  if (match === null) return undefined;
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = match.slice(1, 7).map(Number);
  const [fraction = '', sign, zoneHours = '0', zoneMinutes = '0'] = match.slice(7);
  if (month < 1 || month > 12 || day < 1 || hour > 23 || minute > 59 || second > 60) return undefined;
  const days = daysUntil(year, month) + day - 1;
  if (days >= daysUntil(year, month + 1)) return undefined;
  const zone = (sign === '-' ? -1 : 1) * (Number(zoneHours) * 60 + Number(zoneMinutes));
  const seconds = ((days * 24 + hour) * 60 + minute - zone) * 60 + second;
  return { unixNs: BigInt(seconds) * 1_000_000_000n + BigInt(fraction.slice(0, 9).padEnd(9, '0')) };
}

/** The days from 1970 to the first of a month. Years are counted from March, so that the leap day comes last. */
function daysUntil(year: number, month: number): number {
  const years = month > 2 ? year : year - 1;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  return years * 365 + leapDays + Math.floor((153 * ((month + 9) % 12) + 2) / 5) - 719_468;
}

/**
 * Sorts lines by their times, and gives each the microseconds since the first. Lines with the same time keep their order.
 * `note` names the unit that was assumed, unless the times are Unix milliseconds.
 */
export function orderByTime<Line extends Timed>(
  lines: readonly Line[],
  chosenUnit: TimeUnit | undefined,
): { readonly lines: (Line & { readonly atUs: number })[]; readonly note: string | undefined } {
  const numbered = lines.filter(({ time }) => typeof time !== 'object');
  const times = Float64Array.from(numbered, ({ time }) => Number(time)).sort();
  const date = lines.find(({ time }) => typeof time === 'object');
  const { unit, isPlain } =
    chosenUnit === undefined ? guessUnit(times, date !== undefined) : { unit: chosenUnit, isPlain: true };
  const { name, ns } = units[unit];
  const relative = date && numbered.find(({ time }) => unixUnitOf(Number(time)) !== unit);
  if (date !== undefined && relative !== undefined) {
    throw new TraceError(
      relative.number,
      `: time is a number, but line ${date.number} has a date. Use one clock for all lines.`,
    );
  }
  if (chosenUnit === undefined && !looksLikeNanoseconds(times)) checkOneUnit(numbered);
  const isExact = lines.some(({ time }) => typeof time !== 'number');
  const sorted = lines
    .map((line) => ({ line, at: isExact ? nanosecondsOf(line.time, ns) : Number(line.time) }))
    .sort((one, other) => (one.at < other.at ? -1 : Number(one.at > other.at)));
  const start = sorted[0]?.at ?? 0;
  const timed = sorted.map(({ line, at }) => {
    const us = typeof at === 'bigint' ? Number(at - BigInt(start)) / 1_000 : (at - Number(start)) * (ns / 1_000);
    if (us > MAX_SPAN_US) {
      throw new TraceError(
        line.number,
        `: time is more than 140 years after that of line ${sorted[0]?.line.number ?? 1}.`,
      );
    }
    return Object.assign(line, { atUs: Math.round(us) });
  });
  const span = milliseconds(timed.at(-1)?.atUs ?? 0);
  const note = `Times were read as ${name}, so the trace lasts ${span}. If that is wrong, set the time unit (--time-unit).`;
  if (!isPlain) return { lines: timed, note };
  const isAssumed = chosenUnit === undefined && times[0] !== undefined && unixUnitOf(times[0]) !== unit;
  return { lines: timed, note: isAssumed ? `Times were read as ${name}.` : undefined };
}

function nanosecondsOf(time: PrintedTime, unitNs: number): bigint {
  if (typeof time === 'object') return time.unixNs;
  if (typeof time === 'bigint') return time * BigInt(unitNs);
  return BigInt(Math.floor(time)) * BigInt(unitNs) + BigInt(Math.round((time % 1) * unitNs));
}

/** The unit in which the number is a Unix time between 1998 and 2103. */
function unixUnitOf(time: number): TimeUnit | undefined {
  return (['s', 'ms', 'us', 'ns'] as const).find((unit) => {
    const seconds = (time * units[unit].ns) / units.s.ns;
    return seconds >= 9e8 && seconds < 4.2e9;
  });
}

/** Nodes in different languages can print Unix times in different units. */
function checkOneUnit(lines: readonly Timed[]): void {
  const [first] = lines;
  const unit = unixUnitOf(Number(first?.time));
  if (first === undefined || unit === undefined) return;
  for (const { number, time } of lines) {
    const own: TimeUnit = unixUnitOf(Number(time)) ?? unit;
    if (own === unit) continue;
    const other = `line ${first.number} has ${units[unit].name}`;
    throw new TraceError(number, `: time is in ${units[own].name}, but ${other}. Use one unit for all lines.`);
  }
}

/** `times` are sorted. The format's unit is milliseconds, so another is taken only if milliseconds make no sense. */
function guessUnit(times: Float64Array, hasDates: boolean): { readonly unit: TimeUnit; readonly isPlain: boolean } {
  const [first = 0, last = 0] = [times[0], times.at(-1)];
  const span = last - first;
  const unix = unixUnitOf(first);
  const isNanoseconds = looksLikeNanoseconds(times);
  if (unix === 'ms') return { unit: 'ms', isPlain: !isNanoseconds || times.every((time) => time % 1_000 === 0) };
  if (unix === 's' && span < 1e6 && !hasDates && hasGapsOfMilliseconds(times)) return { unit: 'ms', isPlain: false };
  // Nanoseconds since the start of a program pass through the range of Unix seconds, but much faster.
  if (unix !== undefined && (unix !== 's' || span < 1e6)) return { unit: unix, isPlain: false };
  if (isNanoseconds || first * 1_000 > MAX_SPAN_US) return { unit: 'ns', isPlain: false };
  if (times.every(Number.isInteger)) return { unit: 'ms', isPlain: span < 100_000 };
  // Fractions could be those of seconds if the trace is shorter than an election, or if they are finer than microseconds.
  const isFine = times.some((time) => Math.abs(time * 1_000 - Math.round(time * 1_000)) > 0.001);
  return { unit: 'ms', isPlain: span === 0 || span >= (isFine ? 1_000 : 30) };
}

/**
 * A clock in milliseconds that has run for 10 to 48 days is in the range of Unix seconds. As seconds, the cluster would be silent for 5 s
 * or more before a quarter of its steps.
 */
function hasGapsOfMilliseconds(times: Float64Array): boolean {
  const gaps = times.map((time, place) => time - (times[place - 1] ?? time)).filter((gap) => gap > 0);
  return gaps.length > 0 && gaps.filter((gap) => gap >= 5).length * 4 >= gaps.length;
}

/** As milliseconds, the trace would last hours, and no two steps would be within 100 ms of each other. */
function looksLikeNanoseconds(times: Float64Array): boolean {
  let steps = 0;
  for (const [place, time] of times.entries()) {
    const gap = time - (times[place - 1] ?? time);
    if (!Number.isInteger(time) || (gap > 0 && gap < 100)) return false;
    if (gap > 0) steps += 1;
  }
  return steps >= 2 && (times.at(-1) ?? 0) - (times[0] ?? 0) >= 1e7;
}
