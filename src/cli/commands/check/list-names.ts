import { type ListRow, readName } from './list-cells.ts';

/** A row below the heading of a table. */
export interface TableRow {
  readonly row: ListRow;
  /** By column, with the empty ones. */
  readonly cells: readonly string[];
  /** False if it has another number of cells than the heading, and these are not below their titles. */
  readonly hasTitles: boolean;
  /** The columns that give its name. */
  readonly source: readonly number[] | 'all' | 'none';
  /** True if the columns of names are empty in this row. */
  readonly lacksName?: boolean;
}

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
  const counts = new Map<string, number>();
  const places = titles.map((title, index) => {
    const repeat = counts.get(title) ?? 0;
    counts.set(title, repeat + 1);
    return { index, repeat };
  });
  return table.map((one) => {
    const { row, cells, hasTitles, source } = one;
    const chosen = chooseColumns(one);
    const isChosen = new Set(chosen);
    const ownColumns = typeof source === 'string' || one.lacksName === true ? [] : source;
    const columns = cells.flatMap((text, at) => {
      if (text === '') return [];
      const isInName = isChosen.has(at) && readName([text]) !== '';
      const title = hasTitles ? (titles[at] ?? '') : '';
      const place = hasTitles ? places[at] : undefined;
      return { title, place, text, isInName, isGuess: isInName && title !== '' && !ownColumns.includes(at) };
    });
    return { ...row, name: source === 'all' ? row.name : read(one, chosen), columns };
  });
}
