// The format's unit is milliseconds, but programs print whatever their clock gives. All lists of times here are sorted.

import type { TimeUnit } from './trace.ts';

export const units = {
  s: { name: 'seconds', ns: 1_000_000_000 },
  ms: { name: 'milliseconds', ns: 1_000_000 },
  us: { name: 'microseconds', ns: 1_000 },
  ns: { name: 'nanoseconds', ns: 1 },
} as const;

/** The longest trace whose times can be counted in microseconds: 142 years. */
export const MAX_SPAN_US = Number.MAX_SAFE_INTEGER / 2;

interface Guess {
  readonly unit: TimeUnit;
  /** The unit is not that of the format, or another one fits too. The user is then told how to set it. */
  readonly isDoubtful: boolean;
}

/** The size of a Unix time tells its unit, so that is tried first. Of any other clock, only the span and the gaps tell something. */
export function guessUnit(times: Float64Array, hasDates: boolean): Guess {
  return guessUnixClock(times, hasDates) ?? guessOwnClock(times);
}

const YEAR_1998_SECONDS = 9e8;
const YEAR_2103_SECONDS = 4.2e9;

/** The unit in which the number is a Unix time of our era. */
export function unixUnitOf(time: number): TimeUnit | undefined {
  return (['s', 'ms', 'us', 'ns'] as const).find((unit) => {
    const seconds = (time * units[unit].ns) / units.s.ns;
    return seconds >= YEAR_1998_SECONDS && seconds < YEAR_2103_SECONDS;
  });
}

/** 11 days. Nanoseconds since the start of a program pass through the range of Unix seconds, but cover this in a millisecond. */
const MAX_SPAN_SECONDS = 1e6;

/** Undefined if the numbers are not in the range of Unix times, or only pass through it. */
function guessUnixClock(times: Float64Array, hasDates: boolean): Guess | undefined {
  const unit = unixUnitOf(times[0] ?? 0);
  if (unit === 'ms') {
    const areWholeSeconds = times.every((time) => time % 1_000 === 0);
    return { unit, isDoubtful: looksLikeNanoseconds(times) && !areWholeSeconds };
  }
  if (unit !== 's') return unit && { unit, isDoubtful: true };
  if (spanOf(times) >= MAX_SPAN_SECONDS) return undefined;
  // A clock in milliseconds that has run for 10 to 48 days is in this range too. Numbers beside dates must be Unix times.
  return { unit: !hasDates && isTooSilentForSeconds(times) ? 'ms' : 's', isDoubtful: true };
}

/** A longer trace of whole numbers could be in microseconds. */
const MAX_USUAL_SPAN_MS = 100_000;
/** A trace with fractions that is shorter than an election could be in seconds. */
const MIN_USUAL_SPAN_MS = 30;
/** The same for fractions that are finer than microseconds, which few clocks print. */
const MIN_FINE_SPAN_MS = 1_000;
const ROUNDING_US = 0.001;

/** For a clock that starts with the program or the machine. */
function guessOwnClock(times: Float64Array): Guess {
  const isTooLargeForMs = (times[0] ?? 0) * 1_000 > MAX_SPAN_US;
  if (isTooLargeForMs || looksLikeNanoseconds(times)) return { unit: 'ns', isDoubtful: true };
  const span = spanOf(times);
  if (times.every(Number.isInteger)) return { unit: 'ms', isDoubtful: span >= MAX_USUAL_SPAN_MS };
  const isFine = times.some((time) => Math.abs(time * 1_000 - Math.round(time * 1_000)) > ROUNDING_US);
  return { unit: 'ms', isDoubtful: span > 0 && span < (isFine ? MIN_FINE_SPAN_MS : MIN_USUAL_SPAN_MS) };
}

/** Heartbeats keep a cluster from being silent for this long before this share of its steps. */
const SILENCE_SECONDS = 5;
const SILENT_SHARE = 1 / 4;

function isTooSilentForSeconds(times: Float64Array): boolean {
  const gaps = gapsOf(times);
  return gaps.length > 0 && gaps.filter((gap) => gap >= SILENCE_SECONDS).length >= gaps.length * SILENT_SHARE;
}

const MIN_SPAN_NS = 1e7;
const MIN_GAP_NS = 100;

/** As milliseconds, the trace would last hours, and no answer would follow its request closely. One gap alone can be a pause. */
export function looksLikeNanoseconds(times: Float64Array): boolean {
  if (spanOf(times) < MIN_SPAN_NS || !times.every(Number.isInteger)) return false;
  const gaps = gapsOf(times);
  return gaps.length > 1 && gaps.every((gap) => gap >= MIN_GAP_NS);
}

const spanOf = (times: Float64Array): number => (times.at(-1) ?? 0) - (times[0] ?? 0);

const gapsOf = (times: Float64Array): Float64Array =>
  times.map((time, place) => time - (times[place - 1] ?? time)).filter((gap) => gap > 0);
