import { dsvFormat } from 'd3-dsv';
import { type Field, fieldOf, isFactField, readField } from './read-facts.ts';
import { isPlainName } from './read-log-line.ts';
import { COMMENT, type Row } from './read-rows.ts';
import { quote, refuse } from './reading.ts';

interface Head {
  readonly separator: string;
  readonly columns: readonly { readonly label: string; readonly field: Field }[];
}

/** Takes the columns that hold neither names nor entries out of a table. Each becomes a fact of its row, or a note. */
export function readColumns(rows: readonly Row[], notes: string[]): readonly Row[] {
  let head: Head | undefined;
  return rows.map((row, place) => {
    if (head !== undefined) {
      return row.text.includes(head.separator) && !COMMENT.test(row.text) ? readCells(row, head) : row;
    }
    head = readHead(row, rows.slice(place + 1));
    if (head === undefined) return row;
    for (const { label, field } of head.columns) {
      if (field === 'unused') notes.push(`The column ${quote(label)} was left out.`);
    }
    return { ...row, isHead: true, hasUsedLabels: true, text: keepLog(cellsOf(row.text, head.separator), head) };
  });
}

function cellsOf(text: string, separator: string): readonly string[] {
  const [cells = []] = dsvFormat(separator).parseRows(text.replaceAll(/(?<=[\t,;]) +"/g, '"'));
  return cells.map((cell) => cell.replaceAll(/[*`]/g, '').trim());
}

/** Returns undefined unless the row is the head of a table with further columns. */
function readHead({ line, text, isHead }: Row, below: readonly Row[]): Head | undefined {
  const separator = ['\t', ';', ','].find((one) => text.includes(one) && below.some((row) => row.text.includes(one)));
  const labels = separator === undefined ? text.trim().split(/ +/) : cellsOf(text, separator);
  const fields = labels.map(fieldOf);
  const hasNumbers = fields.includes('term') || fields.includes('commit');
  if (separator === undefined) {
    if (hasNumbers && fields.includes('log') && !fields.includes(undefined)) {
      refuse(line, 'spaces do not show where a column ends. Put “|” or a comma between the cells.');
    }
    return undefined;
  }
  const [first = '', ...others] = labels;
  // A lone column “State” with numbers holds the logs, and no roles.
  const hasTerms = ({ text: cells }: Row): boolean =>
    /^\W*\d/.test(cellsOf(cells, separator)[fields.indexOf('role')] ?? '');
  if (others.filter((label) => label !== '').length === 1 && below.some(hasTerms)) return undefined;
  const hasLabel = fields.slice(1).some((field) => field !== undefined && field !== 'leader' && field !== 'down');
  const isFirstLabel = fields[0] === 'name' || /^(?:(?:log )?index|#)?$/i.test(first);
  if (!isHead && !isFirstLabel && (!hasLabel || isPlainName(first) || (text.includes(', ') && !hasNumbers))) {
    return undefined;
  }
  if (first === '' && !isHead && !hasLabel) return undefined;
  if (others.filter(isPlainName).length >= 2 && !hasLabel) return undefined;
  if (hasNumbers && labels.some((label) => /^(?:log ?)?index$/i.test(label)) && fields.includes('name')) {
    refuse(line, 'this table has a row for each entry, but each node needs one line, such as “n1: 1 1 2”.');
  }
  const hasLog = fields.includes('log') || others.some((label) => /\d/.test(label));
  const columns = labels.map((label, place) => ({ label, field: columnOf(label, place, hasLog) }));
  if (columns.every(({ field, label }) => field !== 'log' || label === '') && hasLabel) {
    refuse(line, 'no column has the terms of the entries. Add a column “log”.');
  }
  return columns.every(({ field }) => field === 'name' || field === 'log') ? undefined : { separator, columns };
}

/** If no other column holds the log, then a column “term” or one with an unknown label does. */
function columnOf(label: string, place: number, hasLog: boolean): Field {
  const field = fieldOf(label);
  if (field !== undefined) return !hasLog && /^term$/i.test(label) ? 'log' : field;
  if (place === 0) return 'name';
  return hasLog && /^\D+$/.test(label) ? 'unused' : 'log';
}

function readCells(row: Row, head: Head): Row {
  const { columns, separator } = head;
  const cells = cellsOf(row.text, separator);
  const labelled = columns.filter(({ label }, place) => label !== '' || place === 0);
  const isShifted =
    cells.slice(columns.length).some((cell) => cell !== '') || (separator !== '\t' && cells.length < labelled.length);
  if (isShifted && labelled.at(-1)?.field !== 'log') {
    refuse(row.line, `the row has ${cells.length} cells, but the head has ${columns.length}. Give each row all cells.`);
  }
  const facts = columns.flatMap(({ field, label }, place) => {
    const cell = cells[place] ?? '';
    if (!isFactField(field)) return [];
    return readField(field, cell) ?? refuse(row.line, `${quote(cell)} does not fit the column ${quote(label)}.`);
  });
  const text = keepLog(cells, head);
  return { ...row, text: text.trim() === '' ? '-' : text, facts: [...row.facts, ...facts] };
}

/** The cells of the name, and then those of the entries. */
function keepLog(cells: readonly string[], { columns }: Head): string {
  const of = (field: Field): readonly string[] =>
    cells.filter((_, place) => (columns[place]?.field ?? 'log') === field);
  const names = of('name');
  return [...(names.length > 0 ? [names.join(' ').trim()] : []), ...of('log')].join('\t');
}
