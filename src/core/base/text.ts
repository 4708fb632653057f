import { splitGraphemes } from './graphemes.ts';
import { escapeTerminalCodes } from './escape-controls.ts';

/** The most characters of a key or value in a sentence. */
const MAX_SHOWN = 40;
/** The most characters of a text of another program. */
const MAX_LINE = 200;

/** Unicode marks that change the text direction and would reorder the words of a sentence. */
const directionMarks = /[\u200e\u200f\u202a-\u202e\u2066-\u2069]/g;

/** Formats a key or value for a sentence: quoted unless it is one plain word, and cut if it is long. */
export function shown(text: string): string {
  const cut = cutAfter(text, MAX_SHOWN);
  if (/^[\w.:/-]+…?$/u.test(cut)) return cut;
  return JSON.stringify(cut).replace(directionMarks, (mark) => `\\u${mark.charCodeAt(0).toString(16)}`);
}

/** Keeps the whole graphemes among the first `most` characters. It counts characters, because a grapheme can have any length. */
export function cutAfter(text: string, most: number): string {
  if (text.length <= most) return text;
  if (/^[ -~]*$/.test(text.slice(0, most + 1))) return `${text.slice(0, most)}…`;
  // A character takes up to two UTF-16 code units.
  const characters = Array.from(text.slice(0, 2 * (most + 1))).slice(0, most + 1);
  return characters.length > most ? `${splitGraphemes(characters.join('')).slice(0, -1).join('')}…` : text;
}

/** The whole graphemes among the first `length` UTF-16 code units, which is what `length` and the limits of schemas count. */
export function startOf(text: string, length: number): string {
  if (text.length <= length) return text;
  let start = '';
  // The next character can belong to the last grapheme.
  for (const grapheme of splitGraphemes(text.slice(0, length + 2))) {
    if (start.length + grapheme.length > length) break;
    start += grapheme;
  }
  return start;
}

/** A text of another program as a part of a sentence: without line breaks and control characters, and cut if it is very long. */
export function oneLine(text: string, maxLength = MAX_LINE): string {
  const line = text
    .slice(0, 2 * maxLength)
    .replaceAll(/[\p{Cc}\p{Zl}\p{Zp}]+/gu, ' ')
    .replace(directionMarks, '');
  return line.length > maxLength ? `${startOf(line, maxLength)}…` : line;
}

/** The whole text without control characters other than tabs, for a format in which a line break ends a record. */
export function withoutBreaks(text: string): string {
  return escapeTerminalCodes(text.replaceAll(/[\n\r\u2028\u2029]+/g, ' '));
}

/** Formats a count with thousands separators: `12,345`, `1,000.5`. Indexes, terms and seeds are names and have none. */
export function countOf(count: number): string {
  const [whole = '', ...fraction] = String(count).split('.');
  return [whole.replaceAll(/\B(?=(?:\d{3})+$)/g, ','), ...fraction].join('.');
}

/** Formats microseconds as milliseconds, to a tenth. */
export function milliseconds(us: number): string {
  return `${countOf(Number((us / 1_000).toFixed(1)))} ms`;
}

/** Formats microseconds as seconds: `12.345`. */
export function secondsOf(us: number): string {
  return (us / 1_000_000).toFixed(3);
}

/** From here on a time is told in larger units than seconds. */
export const HOUR_US = 3_600_000_000;

/** The whole days, hours and minutes, from the largest unit that is not 0. */
function listLargeUnits(us: number): readonly string[] {
  const minutes = Math.floor(us / 60_000_000);
  const days = Math.floor(minutes / 1_440);
  return [...(days > 0 ? [pluralize(days, 'day')] : []), `${Math.floor(minutes / 60) % 24} h`, `${minutes % 60} min`];
}

/** Formats microseconds as a moment, which keeps its decimals however late it is: `1.25 s` or `2 days 0 h 5 min 1.25 s`. */
export function momentOf(us: number, decimals: number): string {
  if (us < HOUR_US) return `${(us / 1_000_000).toFixed(decimals)} s`;
  // Rounded first, so that no minute has 60 seconds.
  const stepUs = 10 ** (6 - decimals);
  const roundedUs = Math.round(us / stepUs) * stepUs;
  return `${listLargeUnits(roundedUs).join(' ')} ${momentOf(roundedUs % 60_000_000, decimals)}`;
}

/** Formats microseconds as a duration: `0.4 ms`, `47 ms`, `1.25 s`, `2 h 5 min` or `299 days 23 h`. */
export function durationOf(us: number): string {
  if (us < 10_000) return `${Number((us / 1_000).toFixed(1))} ms`;
  if (us < 1_000_000) return `${Math.round(us / 1_000)} ms`;
  return us < HOUR_US ? momentOf(us, 2) : listLargeUnits(us).slice(0, 2).join(' ');
}

export function percent(probability: number): string {
  return `${Number((probability * 100).toFixed(2))} %`;
}

/** The text as the start of a sentence. The id of a node or client keeps its small letter. */
export function capitalize(text: string): string {
  return /^[cn]\d/.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1);
}

/** `1 entry`, `2 entries`. */
export function pluralize(count: number, one: string, many = `${one}s`): string {
  return `${countOf(count)} ${count === 1 ? one : many}`;
}

/** `n1`, `n1 and n2`, `n1, n2 and n3`. */
export function listed(items: readonly string[], word: 'and' | 'or' = 'and'): string {
  const last = items.at(-1) ?? '';
  return items.length < 2 ? last : `${items.slice(0, -1).join(', ')} ${word} ${last}`;
}

/** Returns the first `most` items, and the number of the others. It keeps a single other one, because “1 more” saves no room. */
export function splitFew<Item>(
  items: readonly Item[],
  most: number,
): { readonly few: readonly Item[]; readonly rest: number } {
  const few = items.length > most + 1 ? items.slice(0, most) : items;
  return { few, rest: items.length - few.length };
}

/** `a`, `b`, `3 more`. */
export function listFew(items: readonly string[], most: number): readonly string[] {
  const { few, rest } = splitFew(items, most);
  return rest === 0 ? few : [...few, `${countOf(rest)} more`];
}

/** `1 byte`, `2,048 bytes`. */
export function byteCount(bytes: number): string {
  return pluralize(bytes, 'byte');
}
