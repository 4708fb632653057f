// All sizes are in pixels. plain.css has the same.

const HEADS_PX = 20;
/** The borders of a cell, with the gap to the next one. */
const FRAME_PX = 10;
const MIN_ROW_PX = 22;
const MAX_ROW_PX = 60;
/** From this height on the term has a line of its own. */
const TALL_ROW_PX = 48;
const MIN_FONT_PX = 12;
const MAX_FONT_PX = 19;
/** The mean width of a letter of the proportional typeface, as a share of its size. */
const LETTER_SHARE = 0.56;
/** Short logs leave room for this many entries, so that the next one moves nothing. */
const MIN_COLUMNS = 3;
/** Longer logs than fit leave room for a fold. */
const FOLD_PX = 40;

interface PlainContent {
  readonly nodes: number;
  /** The length of the longest log. */
  readonly entries: number;
  /** The factor for the size of the type. */
  readonly scale: number;
  /** The lengths of the longest name of a node, of the longest command, and of the highest term. */
  readonly nameLetters: number;
  readonly letters: number;
  readonly termDigits: number;
}

export interface PlainLayout {
  readonly rowPx: number;
  /** True if the term is beside the command, not above it. */
  readonly isLow: boolean;
  readonly gutterPx: number;
  readonly namesPx: number;
  readonly columnPx: number;
  /** The number of columns that fit. */
  readonly columns: number;
  readonly letters: number;
  readonly fontPx: number;
}

/** Fits whole logs into a box, in the largest type possible. A text takes two lines before the logs have to fold. */
export function layOutPlainLogs(width: number, height: number, content: PlainContent): PlainLayout {
  const { nodes, letters, entries, scale } = content;
  const rowPx = Math.floor(Math.max(MIN_ROW_PX, Math.min(MAX_ROW_PX * scale, (height - HEADS_PX - 2) / nodes)));
  const isLow = rowPx < TALL_ROW_PX;
  const isNarrow = width < 480;
  const gutterPx = isNarrow ? 6 : 16;
  const namesPx = gutterPx + Math.round((content.nameLetters * 10 + (isNarrow ? 26 : 44)) * scale);
  const roomPx = width - namesPx - gutterPx;
  const textHeightPx = rowPx - (isLow ? 4 : 22);
  // Widths are multiples of the size of the type. In a low row the term stands before the first line.
  const lineWidth = (letters + (isLow ? content.termDigits + 0.5 : 0)) * LETTER_SHARE;
  // A text breaks between words, so one of its two lines has more than half of it.
  const wrappedWidth = Math.max(6, Math.ceil(letters * 0.6)) * LETTER_SHARE;
  const leastPx = Math.ceil(FRAME_PX + (textHeightPx >= 2 * MIN_FONT_PX ? wrappedWidth : lineWidth) * MIN_FONT_PX);
  const mostPx = FRAME_PX + (Math.max(10, letters) + 3) * LETTER_SHARE * MAX_FONT_PX * scale;
  const wanted = Math.max(MIN_COLUMNS, entries, Math.round(roomPx / mostPx));
  const columns = Math.max(1, Math.min(wanted, Math.floor(roomPx / leastPx)));
  const columnPx = Math.floor(Math.max(leastPx, (roomPx - (entries > columns ? FOLD_PX * scale : 0)) / columns));
  const fitFont = (textWidth: number, lines: number): number =>
    Math.floor(Math.min(MAX_FONT_PX * scale, (columnPx - FRAME_PX) / textWidth, textHeightPx / lines / 1.15));
  const linePx = fitFont(lineWidth, 1);
  const fontPx = linePx >= 14 ? linePx : Math.max(MIN_FONT_PX, linePx, fitFont(wrappedWidth, 2));
  return { rowPx, isLow, gutterPx, namesPx, columnPx, columns, letters, fontPx };
}
