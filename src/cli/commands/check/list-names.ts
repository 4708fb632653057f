import { listed, oneLine } from '../../../core/base/text.ts';
import { type ListRow, readName } from './list-cells.ts';

/** A row below the heading of a table. */
export interface TableRow {
  readonly row: ListRow;
  /** By column, with the empty ones. */
  readonly cells: readonly string[];
  /** False if its cells are not below their titles. */
  readonly fits: boolean;
  /** The columns that give its name. */
  readonly source: readonly number[] | 'all' | 'none';
  /** True if the columns of names are empty in this row. */
  readonly lacksName?: boolean;
}

/** The most titles in a note, and the most characters of each. */
const MAX_NOTED_TITLES = 12;
const MAX_TITLE_LENGTH = 80;

/**
 * Gives each row its name and its cells. A column such as “Forename” or “Partner’s name” can name the student or another person. It
 * joins the name only where the name alone would mislead: it is missing, the row has two links, or another student has it too.
 */
export function nameRows(table: readonly TableRow[], titles: readonly string[]): readonly ListRow[] {
  const withName = titles.flatMap((title, at) => (/name/i.test(title) ? at : []));
  const read = ({ cells }: TableRow, columns: readonly number[]): string =>
    readName(columns.map((at) => cells[at] ?? ''));
  const widen = (columns: readonly number[]): readonly number[] =>
    [...new Set([...columns, ...withName])].sort((one, other) => one - other);
  const widerNames = new Map<string, Set<string>>();
  for (const one of table) {
    if (typeof one.source === 'string') continue;
    const name = read(one, one.source);
    widerNames.set(name, (widerNames.get(name) ?? new Set<string>()).add(read(one, widen(one.source))));
  }
  const chooseColumns = (one: TableRow): readonly number[] => {
    const { row, cells, source } = one;
    if (typeof source === 'string') return source === 'all' ? [...cells.keys()] : [];
    const isShared = (widerNames.get(read(one, source))?.size ?? 0) > 1;
    return one.lacksName === true || row.hashes.length > 1 || isShared ? widen(source) : source;
  };
  return table.map((one) => {
    const { row, cells, fits, source } = one;
    const chosen = chooseColumns(one);
    const isChosen = new Set(chosen);
    const columns = cells.flatMap((text, at) =>
      text === ''
        ? []
        : { title: fits ? (titles[at] ?? '') : '', text, isInName: isChosen.has(at) && readName([text]) !== '' },
    );
    return { ...row, name: source === 'all' ? row.name : read(one, chosen), columns };
  });
}

/** Says which columns gave the names of a table, and if a row has two links. */
export function describeColumns(rows: readonly ListRow[]): readonly string[] {
  const cells = rows.flatMap(({ columns = [] }) => columns);
  const titles = [...new Set(cells.flatMap(({ title, isInName }) => (isInName && title !== '' ? title : [])))];
  const quoted = titles.slice(0, MAX_NOTED_TITLES).map(quoteTitle);
  if (titles.length > quoted.length) quoted.push(`${titles.length - quoted.length} more`);
  const pair = rows.find(({ columns, hashes }) => columns !== undefined && hashes.length > 1);
  return [
    titles.length > 0 && `The names are from the ${titles.length === 1 ? 'column' : 'columns'} ${listed(quoted)}.`,
    pair !== undefined && `A row with two different links, such as line ${pair.line}, can hold another student’s work.`,
  ].filter((note) => note !== false);
}

export function quoteTitle(title: string): string {
  return `“${oneLine(title, MAX_TITLE_LENGTH)}”`;
}
