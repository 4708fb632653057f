import type { LogFile, Trouble } from './evidence.ts';
import { countOf } from '../base/text.ts';

/** Lines that show a trouble. */
export interface Sign {
  readonly trouble: Trouble;
  /** The address of a member, or the longest time. Empty if the lines have none. */
  readonly subject: string;
  /** The first of the lines, and how many there are. */
  readonly path: string;
  readonly line: number;
  readonly count: number;
}

/** Troubles of every system. */
export const commonTroubles: readonly Trouble[] = [
  { pattern: /no space left on device/i, describe: () => 'A write failed because the disk was full.' },
];

/** The parts of lines that {@link commonTroubles} need, as in `SystemReader`. */
export const commonWords: readonly string[] = ['space left on device'];

/** Finds the signs of troubles in the logs, in the order of their first lines. */
export function findSigns(troubles: readonly Trouble[], logs: readonly LogFile[]): readonly Sign[] {
  const signs = new Map<string, Sign>();
  for (const { path, lines } of logs) {
    for (const { number, text } of lines) {
      for (const [place, trouble] of troubles.entries()) {
        const match = trouble.pattern.exec(text);
        if (match === null) continue;
        const subject = match.slice(1).find(Boolean) ?? '';
        const seconds = secondsIn(subject);
        const key = seconds === undefined ? `${place} ${subject}` : `${place}`;
        const known = signs.get(key) ?? { trouble, subject, path, line: number, count: 0 };
        const isLonger = seconds !== undefined && seconds > (secondsIn(known.subject) ?? 0);
        signs.set(key, { ...known, subject: isLonger ? subject : known.subject, count: known.count + 1 });
      }
    }
  }
  return [...signs.values()];
}

export function describeSign({ trouble, subject, path, line, count }: Sign): string {
  const seconds = secondsIn(subject);
  const shown = seconds === undefined ? subject : `${Number(seconds.toPrecision(2))} s`;
  const more = count === 1 ? '' : `, and ${countOf(count - 1)} more`;
  return `${trouble.describe(shown)} (seen: ${path}:${line}${more})`;
}

const units: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1, ms: 1e-3, µs: 1e-6, ns: 1e-9 };

/** Reads a duration as Go writes it, such as `1m2.5s`. Undefined if it is something else. */
export function secondsIn(text: string): number | undefined {
  if (!/^-?(?:[\d.]+(?:h|ms|m|s|µs|ns))+$/.test(text)) return undefined;
  let seconds = 0;
  for (const [, number, unit = ''] of text.matchAll(/([\d.]+)(h|ms|m|s|µs|ns)/g)) {
    seconds += Number(number) * (units[unit] ?? 0);
  }
  return seconds;
}
