import { type ListRow, readName } from './list-cells.ts';

/** A row below the heading of a table. */
export interface TableRow {
  readonly row: ListRow;
  /** By column, with the empty ones. */
  readonly cells: readonly string[];
  /** False if it has another number of cells than the heading, and these are not below their titles. */
  readonly hasTitles: boolean;
  /** The columns that give its name. */
  readonly source: readonly number[] | 'all';
  /** True if the columns of names are empty in this row. */
  readonly lacksName?: boolean;
}

/** Gives each row its name and its cells. */
export function nameRows(table: readonly TableRow[], titles: readonly string[]): readonly ListRow[] {
  const counts = new Map<string, number>();
  const places = titles.map((title, index) => {
    const repeat = counts.get(title) ?? 0;
    counts.set(title, repeat + 1);
    return { index, repeat };
  });
  return table.map((one) => {
    const { row, cells, hasTitles, source } = one;
    const chosen = source === 'all' ? [...cells.keys()] : source;
    const isChosen = new Set(chosen);
    const ownColumns = source === 'all' || one.lacksName === true ? [] : source;
    const columns = cells.flatMap((text, at) => {
      if (text === '') return [];
      const isInName = isChosen.has(at) && readName([text]) !== '';
      const title = hasTitles ? (titles[at] ?? '') : '';
      const place = hasTitles ? places[at] : undefined;
      return { title, place, text, isInName, isGuess: isInName && title !== '' && !ownColumns.includes(at) };
    });
    return { ...row, name: source === 'all' ? row.name : readName(chosen.map((at) => cells[at] ?? '')), columns };
  });
}
