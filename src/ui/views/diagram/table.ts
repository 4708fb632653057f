import { firstWhere } from '../../../core/base/first-where.ts';

/** The first size of the columns. */
const FIRST_ROWS = 256;

/**
 * Rows of numbers in columns, ordered by the first column. Reading a hundred thousand rows takes less than a millisecond, so a
 * drawing can look at all of them in each frame. A row keeps its number when older rows are dropped.
 */
export class Table<Column extends string> {
  readonly #names: readonly [Column, ...Column[]];
  #columns: Partial<Record<Column, Float64Array>> = {};
  #capacity = FIRST_ROWS;
  #dropped = 0;
  #first = 0;
  #end = 0;

  constructor(names: readonly [Column, ...Column[]]) {
    this.#names = names;
    this.#columns = this.#copy();
  }

  /** The first row held, and the one after the last. */
  get first(): number {
    return this.#first;
  }

  get end(): number {
    return this.#end;
  }

  /** The columns, in which row r is at r - {@link offset}. Valid until rows are added or dropped. */
  get columns(): Readonly<Record<Column, Float64Array>> {
    return this.#columns as Record<Column, Float64Array>;
  }

  get offset(): number {
    return this.#dropped;
  }

  /** Returns the number of the new row. */
  add(row: Readonly<Record<Column, number>>): number {
    const position = this.#end - this.#dropped;
    if (position === this.#capacity) {
      // If half of the rows are dropped, their space is enough.
      if (this.#first - this.#dropped < this.#capacity / 2) this.#capacity *= 2;
      this.#columns = this.#copy();
      this.#dropped = this.#first;
    }
    for (const name of this.#names) this.columns[name][this.#end - this.#dropped] = row[name];
    this.#end += 1;
    return this.#end - 1;
  }

  /** NaN if there is no such row. */
  get(row: number, name: Column): number {
    return this.columns[name][row - this.#dropped] ?? NaN;
  }

  set(row: number, name: Column, value: number): void {
    if (row >= this.#first) this.columns[name][row - this.#dropped] = value;
  }

  /** Drops the rows before the first one whose value in that ordered column is at least `least`. */
  dropBelow(name: Column, least: number): void {
    this.#first = this.rowAt(name, least);
  }

  /** The first row whose value in that ordered column is at least `least`. */
  rowAt(name: Column, least: number): number {
    const column = this.columns[name];
    const start = this.#first - this.#dropped;
    return this.#first + firstWhere(this.#end - this.#first, (place) => (column[start + place] ?? Infinity) >= least);
  }

  #copy(): Partial<Record<Column, Float64Array>> {
    const columns: Partial<Record<Column, Float64Array>> = {};
    for (const name of this.#names) {
      const column = new Float64Array(this.#capacity);
      const before = this.#columns[name];
      if (before !== undefined) column.set(before.subarray(this.#first - this.#dropped, this.#end - this.#dropped));
      columns[name] = column;
    }
    return columns;
  }
}
