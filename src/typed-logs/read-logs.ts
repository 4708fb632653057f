import { countOf, listed, shown } from '../base/text.ts';
import { findLimit, MAX_ENTRIES, MAX_NODES, MAX_TERM, type Position, type PositionNode } from './position.ts';
import { type LogLine, PLAIN_NAME, readLogLine } from './read-log-line.ts';

/** `notes` say how the text was read, where it could mean something else. */
export type ReadLogs = { readonly position: Position; readonly notes: readonly string[] } | { readonly error: string };

/** A longer text is no position. */
const MAX_TEXT_LENGTH = 20_000;

interface Row {
  /** The number of its line, from 1. */
  readonly line: number;
  readonly text: string;
  /** It stands above the rule of a Markdown table. */
  readonly isHead: boolean;
}

type NumberedLine = LogLine & Pick<Row, 'line'>;

const INDEX_ROW = /^(?:(?:log )?(?:index(?:es)?|indices|idx|entry|entries|slot|position)|#)[\s\d:=,;]*$/i;
/** The head of a table, whose first cell is empty or names the column of the nodes. */
const INDEX_CELLS = /^[ "]*(?:nodes?|servers?|names?|logs?|replicas?)?[ "]*[\t,;]/i;
/** Below such a head, a number in the first cell names a node. */
const NODE_COLUMN = /^[ "*]*(?:nodes?|servers?|names?|replicas?|id)[ "*]*[\t,;]/i;
const LONG_RULE = /^[\s|+:]*[-=]{3}[\s|+:=-]*$/;
const SHORT_RULE = /^\s*\|(?:\s*:?-+:?\s*\|)+\s*$/;

/** Reads logs as people write them: docs/reference/typed-logs.md lists the forms. With `nodes`, the logs of further nodes are unknown. */
export function readLogs(text: string, { nodes: count }: { readonly nodes?: number | undefined } = {}): ReadLogs {
  if (text.length > MAX_TEXT_LENGTH) {
    return { error: `The text has ${countOf(text.length)} characters, and the limit is ${countOf(MAX_TEXT_LENGTH)}.` };
  }
  const notes: string[] = [];
  const lines = readLines(rowsOf(text), notes);
  if ('error' in lines) return lines;
  noteIndexLikeLog(lines, notes);
  const isPacked = arePacked(lines, notes);
  const nodes: PositionNode[] = [];
  for (const { line, name = `n${nodes.length + 1}`, numbers, isDown } of lines) {
    const log = (isPacked ? numbers?.flatMap((digits) => Array.from(digits)) : numbers)?.map(Number);
    const wrong = log?.find((term) => term < 1 || term > MAX_TERM);
    const refuse = (message: string): ReadLogs => ({ error: `Line ${line}: ${message}` });
    if (wrong !== undefined) return refuse(`${wrong} is not a term here, because terms go from 1 to ${MAX_TERM}.`);
    if (log !== undefined && log.length > MAX_ENTRIES) {
      return refuse(`the log has ${log.length} entries, and the limit is ${MAX_ENTRIES}.`);
    }
    if (nodes.some((node) => node.name === name)) {
      return refuse(`an earlier line already has a node named ${shown(name)}.`);
    }
    if (nodes.length === MAX_NODES) return refuse(`there are ${lines.length} nodes, and the limit is ${MAX_NODES}.`);
    nodes.push({ name, log, isDown });
  }
  if (count !== undefined && count < nodes.length) {
    return { error: `There are ${nodes.length} logs, but only ${count} nodes.` };
  }
  for (let number = nodes.length + 1; nodes.length > 0 && nodes.length < (count ?? 0); number += 1) {
    if (nodes.every(({ name }) => name !== `n${number}`)) {
      nodes.push({ name: `n${number}`, log: undefined, isDown: false });
    }
  }
  const limit = findLimit({ nodes });
  return limit === undefined ? { position: { nodes }, notes } : { error: limit };
}

/** One row for each node, title or head. The cells of a table are separated by tabs. */
function rowsOf(text: string): readonly Row[] {
  const all = text
    .replaceAll(/[\u200b\ufeff]/g, '')
    .replaceAll(/[^\S\t\r\n]/g, ' ')
    .split(/\r\n?|\n/)
    .map((content, place) => ({ line: place + 1, text: content }))
    .filter((row) => /[^\s,;]/.test(row.text) && !/^\s*(?:```\w*|[[\]],?)\s*$/.test(row.text));
  // Only the first rule of a table can look like a row of empty logs, `|-|-|`.
  const rule = all.findIndex((row, place) => LONG_RULE.test(row.text) || (place <= 2 && SHORT_RULE.test(row.text)));
  const rows = all.flatMap((row, place) =>
    place === rule || LONG_RULE.test(row.text)
      ? []
      : [{ ...row, isHead: place === rule - 1 && row.text.includes('|') }],
  );
  const isTable = rows.some(({ isHead }) => isHead) || rows.filter((row) => row.text.includes('|')).length > 1;
  if (isTable) return rows.map((row) => ({ ...row, text: row.text.replace(/^\s*\|/, '').replaceAll(/ *\| */g, '\t') }));
  return rows.flatMap((row) => {
    // `[[1, 2], [1]]` is a list of logs.
    const joined = /^\s*\[\s*\[/.test(row.text) ? row.text.replaceAll(/\]\s*,\s*\[/g, '] | [') : row.text;
    const parts = joined.replaceAll(/^\s*\||\|\s*$/g, '').split('|');
    return parts.map((part) => ({ ...row, text: parts.length > 1 && part.trim() === '' ? '-' : part }));
  });
}

/** Leaves out the titles and the row of indexes above the logs, and notes that. */
function readLines(rows: readonly Row[], notes: string[]): readonly NumberedLine[] | { readonly error: string } {
  const lines: NumberedLine[] = [];
  let hasNodeColumn = false;
  for (const [place, { line, text, isHead }] of rows.entries()) {
    const read = readLogLine(hasNodeColumn ? text.replace(/^[ "]*(\d+)[ "]*(?=[\t,;]|$)/, 'n$1') : text);
    const others = rows.slice(place + 1);
    if (lines.length === 0 && others.some((row) => row.line > line)) {
      if (namesColumns(text)) {
        return {
          error: `Line ${line}: the nodes are the columns here, but each node needs a line, such as “n1: 1 1 2”.`,
        };
      }
      hasNodeColumn ||= NODE_COLUMN.test(text);
      const hasNamedLogs = others
        .map((row) => readLogLine(row.text))
        .every((one) => 'error' in one || one.name !== undefined);
      const isUnnamed = !('error' in read) && read.name === undefined;
      const first = firstIndexOf(text);
      if (
        first !== undefined &&
        (isHead || INDEX_ROW.test(text.trim()) || INDEX_CELLS.test(text) || (isUnnamed && hasNamedLogs))
      ) {
        notes.push(
          `Line ${line} was read as a row of indexes.${first === 1 ? '' : ` Its index ${first} is entry 1 here.`}`,
        );
        continue;
      }
      if (isHead || isTitle(text, read)) {
        notes.push(`Line ${line} was read as a title.`);
        continue;
      }
    }
    if ('error' in read) return { error: `Line ${line}: ${read.error}` };
    lines.push({ ...read, line });
  }
  return lines;
}

/** Returns true for a head such as `index n1 n2 n3`, but not for `Logs of n1 and n2`. */
function namesColumns(text: string): boolean {
  const cells = text
    .replaceAll(/["*]/g, '')
    .split(text.includes('\t') ? '\t' : /[ ,;]/)
    .map((cell) => cell.trim())
    .filter((cell) => cell !== '');
  const isName = (cell: string): boolean => PLAIN_NAME.exec(cell)?.[0] === cell;
  return cells.filter(isName).length >= 2 && cells.slice(1).every(isName);
}

/** A row of indexes with an unknown label, or without one, looks like a log. */
function noteIndexLikeLog([first, ...others]: readonly NumberedLine[], notes: string[]): void {
  const { numbers = [], name } = first ?? {};
  const isLongest =
    others.some(({ line }) => line !== first?.line) &&
    others.every((one) => (one.numbers?.length ?? 0) <= numbers.length);
  const isNamedAsNode = name !== undefined && PLAIN_NAME.test(name);
  if (isLongest && !isNamedAsNode && numbers.length >= 3 && firstIndexOf(numbers.join(' ')) === 1) {
    notes.push(`Line ${first?.line} was read as a log. If it is a row of indexes, start it with “index”.`);
  }
}

/** Returns the first of the numbers of a row if they count up. */
function firstIndexOf(text: string): number | undefined {
  const numbers = text.match(/\d+/g)?.map(Number) ?? [];
  const [first] = numbers;
  return first !== undefined && numbers.every((number, place) => number === first + place) ? first : undefined;
}

/** A log with a typing error is no title, so that no node is dropped. */
function isTitle(text: string, read: ReturnType<typeof readLogLine>): boolean {
  if (/^\s*(?:#|\/\/)/.test(text)) return true;
  if (!('error' in read)) return read.isBare && read.name !== undefined && !PLAIN_NAME.test(read.name);
  const hasTerms = /\d[\s,]+\d|[:=][\s[]*\d/.test(text);
  return !hasTerms && /^[\s"*]*\p{L}/u.test(text) && !/^\s*[a-z]\d+\b/i.test(text);
}

/** Returns true if each digit is a term, as in `124`. That needs every log to be one word. */
function arePacked(lines: readonly NumberedLine[], notes: string[]): boolean {
  const lone = lines.filter(
    ({ numbers = [], isList }) => !isList && numbers.length === 1 && numbers.join('').length > 1,
  );
  const digits = lone[0]?.numbers?.join('');
  if (digits === undefined) return false;
  const isPacked = lines.every(
    ({ numbers = [], isList }) =>
      numbers.length === 0 || (numbers.length === 1 && !isList && !numbers.join('').includes('0')),
  );
  notes.push(
    isPacked
      ? `${digits} was read as the terms ${listed(Array.from(digits))}, and so was each other log. For one term, write [${digits}].`
      : `${digits} was read as one term. For several entries, put spaces between their terms.`,
  );
  return isPacked;
}
