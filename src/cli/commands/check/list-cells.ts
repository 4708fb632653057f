import { unmask } from './list-entities.ts';
import { findHashes } from './wrapped-links.ts';

/** A line of a list, or a row of a CSV file. */
export interface ListRow {
  readonly line: number;
  /** The row with its separators and quotes. */
  readonly written: string;
  /** The cells that are not empty. */
  readonly cells: readonly string[];
  /** The text beside the links, without times. */
  readonly name: string;
  readonly hashes: readonly string[];
  /** Only a `text` can be the name of a `link`. Each is alone in its line, and a line with `both` needs no other. The rows of a table are `other`. */
  readonly kind: 'text' | 'link' | 'both' | 'piece' | 'other';
  /** True if it is the first row, or follows an empty line. */
  readonly startsBlock: boolean;
  /** Says what is ambiguous about the row. */
  readonly note?: string;
  /** Set below the heading of a table: the cells that are not empty. */
  readonly columns?: readonly TitledCell[];
}

/** A cell of a table. */
export interface TitledCell {
  /** As the heading has it. Empty if the cells of its row are not below their titles. */
  readonly title: string;
  /** Undefined if the cells of its row are not below their titles. */
  readonly place?: CellPlace | undefined;
  readonly text: string;
  /** True if the name of its row has this text. */
  readonly isInName: boolean;
  /** True if it is in the name only for lack of a better column. It can then be about another person. */
  readonly isGuess?: boolean;
}

interface CellPlace {
  readonly index: number;
  /** The number of earlier columns with the same title. */
  readonly repeat: number;
}

interface Cell {
  readonly text: string;
  /** The cell with its quotes, and the separator or line break after it. */
  readonly written: string;
}

const ADDRESS = /[<(["']?(?:https?|file):\/\//i;
const TIME = /^\d{1,4}[-/.]\d\d?[-/.]\d{1,4}[ T]\d\d?:\d\d[\d:.]*(?:\s?[AP]M)?(?:Z| GMT\S*| [A-Z]{2,4}T| UTC)?$/;

/** Returns true if an argument is meant as a link, even as one that is cut off. */
export function looksLikeLink(text: string): boolean {
  return ADDRESS.test(text) || findHashes(text).length > 0;
}

/** Returns true if a row has the link of a run or a story. */
export function hasLink(row: ListRow): boolean {
  return row.hashes.length > 0;
}

/** Returns true if a row has a link, and each is that of a task. */
export function hasOnlyTasks({ hashes }: ListRow): boolean {
  return hashes.length > 0 && hashes.every((hash) => /^story=/i.test(hash));
}

/** Returns true if each link of a row is that of a task, and has other text in its cell, as in `Solve LINK and paste yours`. */
export function onlyCitesTask(row: ListRow): boolean {
  return hasOnlyTasks(row) && row.cells.every((cell) => removeRunLinks(cell) !== '');
}

/**
 * Splits lines that end with a line break. A quote counts only around a whole cell: in a CSV parser, a stray quote in a typed list
 * would swallow the students after it.
 */
export function* splitCells(lines: string, separators = ',;\t'): Generator<Cell, void, void> {
  const cell = new RegExp(`(?:"([^"]*(?:""[^"]*)*)"|([^${separators}\n]*))[${separators}\n]`, 'g');
  for (const [written, quoted, plain = ''] of lines.matchAll(cell)) {
    yield { text: unmask(quoted?.replaceAll('""', '"') ?? plain).trim(), written };
  }
}

/** Joins the text of cells, without links and times. */
export function readName(cells: readonly string[]): string {
  return cells
    .map((cell) =>
      cell
        .split(/\s+/)
        .map(removeLink)
        .filter(Boolean)
        .join(' ')
        .replace(/:$| -$/, ''),
    )
    .filter((cell) => cell !== '' && !TIME.test(cell))
    .join(', ');
}

/** The text of a cell without the links of runs and stories. A link also ends at a tag of HTML. */
export function removeRunLinks(cell: string): string {
  const rest = cell.replaceAll(/[^\s<>"]+/g, (word) => (findHashes(word).length > 0 ? removeLink(word) : word));
  return rest !== cell && /^[\s<>"]*$/.test(rest) ? '' : rest.trim();
}

/** The title of a column without the task's link, which would fill a shortened title. A title that is only the link stays. */
export function wordsOfTitle(title: string): string {
  return removeRunLinks(title).replaceAll(/ {2,}/g, ' ') || title;
}

function removeLink(word: string): string {
  return looksLikeLink(word) ? word.slice(0, Math.max(0, word.search(ADDRESS))) : word;
}
