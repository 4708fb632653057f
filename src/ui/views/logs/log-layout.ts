import { entryAt, lastIndexOf, type View } from '../../../timeline/view/view.ts';
import { entryBrief } from './log-details.tsx';
import { type Emphasis, findLabel } from '../../state/emphasis.ts';

// All sizes are in pixels. They follow from counts of letters, because measuring a text would lay the page out.

/** The width of a letter of the monospaced typeface at 14 px. */
export const LETTER_PX = 8.4;
/** The indexes above the rows, the line below them, and the room of a scroll bar. */
const HEADS_PX = 24;
const FOOT_PX = 32;
const SCROLL_BAR_PX = 12;
const FRAME_PX = HEADS_PX + FOOT_PX + SCROLL_BAR_PX;
const MIN_ROW_PX = 22;
const MAX_ROW_PX = 44;
/** In a lower row the term is beside the command, not above it. */
const TALL_ROW_PX = 36;
/** The borders and paddings of a cell with the gap to the next one, and a digit of a term beside the command. */
const CELL_FRAME_PX = 16;
const DIGIT_PX = 8;
/** A column has room for `no-op` at least. Longer commands than the maximum are shortened. */
const MIN_LETTERS = 6;
const MAX_LETTERS = 18;
/** A long command is shortened to keep this many columns visible, but not to fewer letters than these. */
const MIN_COLUMNS = 3;
const READABLE_LETTERS = 11;
/** The widths follow this many of the last entries of each log. */
const RECENT_ENTRIES = 24;

export interface LogLayout {
  readonly rowPx: number;
  readonly isLow: boolean;
  readonly gutterPx: number;
  /** The width of the names, with the left gutter. */
  readonly namesPx: number;
  readonly columnPx: number;
  /** The number of visible columns. */
  readonly columns: number;
  /** The letters of a command that fit into a cell. */
  readonly letters: number;
  readonly fontPx: number;
}

/** The least and the most height that the logs of that many nodes can use. */
export function findLogHeights(nodes: number, scale: number): { readonly minPx: number; readonly maxPx: number } {
  return { minPx: FRAME_PX + nodes * MIN_ROW_PX * scale, maxPx: FRAME_PX + nodes * MAX_ROW_PX * scale };
}

/** The length of the longest recent command up to index `last`, within the limits of a column. A label has no limit. */
export function countLetters(
  { nodes }: View,
  last: number,
  labels: Emphasis['labels'],
  firstVoters: number | undefined,
): number {
  let letters = MIN_LETTERS;
  const lengthOf = (brief: string): number => findLabel(labels, brief)?.length ?? Math.min(brief.length, MAX_LETTERS);
  for (const node of Object.values(nodes)) {
    const end = Math.min(last, lastIndexOf(node));
    const source = { base: node.base, log: node.log, firstVoters };
    for (let index = end; index > Math.max(node.base.index, end - RECENT_ENTRIES); index -= 1) {
      const entry = entryAt(node, index);
      if (entry !== undefined) letters = Math.max(letters, lengthOf(entryBrief(entry, source)));
    }
    // The columns must not shrink at the moment when an entry is struck out.
    for (const { entry } of node.overwritten.takeLast(RECENT_ENTRIES)) {
      if (entry.index > end - RECENT_ENTRIES) letters = Math.max(letters, lengthOf(entryBrief(entry)));
    }
  }
  return letters;
}

export interface LogContent {
  readonly nodes: number;
  /** The length of the longest log. */
  readonly entries: number;
  /** The factor for the size of the type. */
  readonly scale: number;
  /** The lengths of the longest name of a node, of the longest command, and of the highest term. */
  readonly nameLetters: number;
  readonly letters: number;
  readonly termDigits: number;
  /** True if the term and the marks of replication are drawn below the names. */
  readonly showsProgress: boolean;
}

/** Fits the rows into a box. A whole number of columns fills its width, so that no cell is cut at the end of the logs. */
export function layOutLogs(width: number, height: number, content: LogContent): LogLayout {
  const { scale } = content;
  const letterPx = LETTER_PX * scale;
  const rowPx = Math.floor(
    Math.max(MIN_ROW_PX * scale, Math.min(MAX_ROW_PX * scale, (height - FRAME_PX) / content.nodes)),
  );
  const isLow = rowPx < TALL_ROW_PX * scale;
  const gutterPx = width < 400 ? 16 : 20;
  const leastNamesPx =
    gutterPx + Math.min(12, content.nameLetters) * Math.round(10 * scale) + (content.showsProgress && !isLow ? 50 : 34);
  const framePx = CELL_FRAME_PX + (isLow ? content.termDigits * DIGIT_PX * scale + 4 : 0);
  const wantedPx = Math.ceil(framePx + content.letters * letterPx);
  const roomPx = Math.max(framePx + MIN_LETTERS * letterPx, width - leastNamesPx - gutterPx);
  const leastColumns = Math.min(MIN_COLUMNS, Math.floor(roomPx / (framePx + READABLE_LETTERS * letterPx)));
  const columns = Math.max(1, leastColumns, Math.floor(roomPx / wantedPx));
  const columnPx = Math.floor(roomPx / columns);
  const namesPx = Math.max(leastNamesPx, width - gutterPx - columns * columnPx);
  return {
    rowPx,
    isLow,
    gutterPx,
    namesPx,
    columnPx,
    columns,
    letters: Math.floor((columnPx - framePx) / letterPx),
    fontPx: 14 * scale,
  };
}

/** The distance of a column from the left edge. */
export function columnLeft({ namesPx, columnPx }: LogLayout, index: number): number {
  return namesPx + (index - 1) * columnPx;
}
