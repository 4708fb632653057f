import { describeRow, type Excerpt, type Row } from './excerpt.ts';

const HEADER = ['index', 'time_us', 'actor', 'kind', 'type', 'text'];

/** A table with a row per event (RFC 4180). */
export function* writeCsv(_: Excerpt, pieces: Iterable<readonly Row[]>): Generator<string, void, void> {
  yield `${HEADER.join(',')}\r\n`;
  for (const rows of pieces) {
    yield rows.map((row) => (row.isExported ? lineOf(row) : '')).join('');
  }
}

function lineOf(row: Row): string {
  const { index, event } = row;
  const { text, kind } = describeRow(row);
  return `${[index, event.atUs, event.actor, kind, event.event.type, text].map(cellOf).join(',')}\r\n`;
}

/**
 * The places where a spreadsheet can start a cell that it executes as a formula. With another separator than the comma, such as the
 * semicolon in much of Europe, our quotes are in the middle of a cell and protect nothing. It may drop spaces and quotes first.
 */
const FORMULA_START = /^(?=[\t\r])|(?:^|[;|\t\r\n])(?=[ "]*[=+\-@])/g;

/** Quotes keep a cell whole if a spreadsheet splits at commas and at further separators. */
const NEEDS_QUOTES = /[",;|\t\r\n]| [=+\-@]/;

function cellOf(value: string | number): string {
  if (typeof value === 'number') return String(value);
  const text = value.replaceAll(FORMULA_START, (start) => `${start}'`);
  return NEEDS_QUOTES.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
