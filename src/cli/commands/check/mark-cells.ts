// Decides where the table of marks shows each cell of the students' rows. A column can name a partner, so none is left out.
import type { TitledCell } from './list-cells.ts';

/** A row has a place for each column, even if its cell is empty. So this limits the size of the table. */
const MAX_COLUMNS = 100;

/** The row of one result. */
interface ShownRow {
  readonly source: string;
  readonly cells?: readonly TitledCell[] | undefined;
  /** True if the table shows the whole name, so that the cells of the name add nothing. */
  readonly isNameWhole: boolean;
}

/** The cells of one result. */
export interface RowCells {
  /** Its text in each column, up to its last one that is not empty. */
  readonly aligned: readonly string[];
  /** The cells that have no column. */
  readonly loose: readonly TitledCell[];
}

export interface SortedCells {
  /** The cells that all rows have. */
  readonly common: readonly TitledCell[];
  /** The titles of the columns that differ. */
  readonly titles: readonly string[];
  readonly rows: readonly RowCells[];
}

/** Titles can repeat, and two files can have the same column in different places. */
const columnOf = ({ place, title }: TitledCell): string => `${place?.repeat} ${title}`;
const contentOf = (cell: TitledCell): string => `${columnOf(cell)}\0${cell.text}`;

export function sortCells(rows: readonly ShownRow[]): SortedCells {
  const addsToName = ({ isInName, isGuess }: TitledCell, { isNameWhole }: ShownRow): boolean =>
    !isInName || isGuess === true || !isNameWhole;
  const needed = rows.flatMap((row) => (row.cells ?? []).filter((cell) => addsToName(cell, row)));
  const common = findCommon(rows, needed);
  const differing = needed.filter((cell) => cell.place !== undefined && !common.has(contentOf(cell)));
  const columns = [...new Map(differing.map((cell) => [columnOf(cell), cell])).values()]
    .sort((one, other) => (one.place?.index ?? 0) - (other.place?.index ?? 0))
    .slice(0, MAX_COLUMNS);
  const indexes = new Map(columns.map((cell, at) => [columnOf(cell), at]));
  const sortRow = (row: ShownRow): RowCells => {
    const aligned: (string | undefined)[] = [];
    const loose: TitledCell[] = [];
    for (const cell of row.cells ?? []) {
      const at = indexes.get(columnOf(cell));
      if (at !== undefined) aligned[at] = cell.text;
      else if (addsToName(cell, row) && !common.has(contentOf(cell))) loose.push(cell);
    }
    return { aligned: Array.from(aligned, (text = '') => text), loose };
  };
  return { common: [...common.values()], titles: columns.map(({ title }) => title), rows: rows.map(sortRow) };
}

/** The cells of a single student stay beside that student's result. */
function findCommon(rows: readonly ShownRow[], needed: readonly TitledCell[]): ReadonlyMap<string, TitledCell> {
  if (rows.every(({ source }) => source === rows[0]?.source)) return new Map();
  const common = new Map(needed.map((cell) => [contentOf(cell), cell]));
  for (const { cells = [] } of rows) {
    if (common.size === 0) break;
    const own = new Set(cells.map(contentOf));
    for (const content of common.keys()) if (!own.has(content)) common.delete(content);
  }
  return common;
}
