import { shortenEnd, shortenMiddle } from '../../../play/narration/names/shorten.ts';
import { fitWidth, measureWidth } from '../../widgets/text-width.ts';
import type { CellContent } from './cell-content.ts';

// All sizes are in pixels. logs.css has the same spaces.

/** The size of an entry's text, and its size on two lines or in a full row. */
const TEXT_PX = 14;
const LEAST_TEXT_PX = 12;
const LETTER_PX = measureWidth('0', 'mono', LEAST_TEXT_PX);
/** The gap to the next cell, and the borders. */
const EDGES_PX = 6;
/** The second line of a label may touch the borders. */
const BORDERS_PX = 2;
/** The spaces on both sides of a text, and what they have more while the row has room. */
const SPACES_PX = 6;
const AIR_PX = 6;
/** The word "duplicate" after a command. */
const DUPLICATE_PX = 60;
/** A longer command has its key above its value, if the row is high enough. */
const ONE_LINE_PX = 8.5 * LETTER_PX;
/** The limit for a key and for a value. */
const MAX_PART_PX = 24 * LETTER_PX;
/** Entries fold before a key is cut to less than this, or a value that has its own line. */
const LEAST_KEY_PX = 11 * LETTER_PX;
const LEAST_VALUE_PX = 7 * LETTER_PX;
/** A value beside its key can shrink to an ellipsis, unless it is as short as this. */
const SHORT_VALUE_PX = 4.5 * LETTER_PX;

interface RowType {
  readonly scale: number;
  /** True if a row has room for two lines. */
  readonly isStacked: boolean;
}

/** The widths of a cell: with its text cut, with its text whole up to the limit, and with larger type and spaces too. */
export interface CellWidths {
  readonly least: number;
  readonly whole: number;
  readonly best: number;
}

export function measureCell(cell: CellContent, row: RowType): CellWidths {
  const [keyPx, valuePx] = [measurePart(cell, cell.key), measurePart(cell, cell.value)];
  const isSplit = hasTwoLines(cell, row);
  const join = (mostKeyPx: number, mostValuePx: number): number => {
    const [first, second] = [Math.min(keyPx, mostKeyPx), Math.min(valuePx, mostValuePx)];
    return isSplit ? Math.max(first, second) : first + second;
  };
  const surround = (textPx: number): number => Math.ceil(measureAround(cell, row.scale) + textPx * row.scale);
  const wholePx = cell.isLabel ? keyPx : join(MAX_PART_PX, MAX_PART_PX);
  const leastPx = cell.isLabel
    ? keyPx
    : join(LEAST_KEY_PX, isSplit || valuePx <= SHORT_VALUE_PX ? LEAST_VALUE_PX : LETTER_PX);
  const notePx = cell.isDuplicate ? DUPLICATE_PX : 0;
  return {
    least: cell.isLabel && row.isStacked ? measureWrapped(cell, row.scale) : surround(leastPx),
    whole: surround(wholePx + notePx),
    best: surround(wholePx * (staysSmall(cell, row) ? 1 : TEXT_PX / LEAST_TEXT_PX) + notePx + AIR_PX),
  };
}

/** The width of the band with an entry's term. */
export function measureTerm({ entry }: CellContent, scale: number): number {
  return (Math.ceil(measureWidth(String(entry.term), 'sans', LEAST_TEXT_PX)) + 4) * scale;
}

interface FittedText {
  /** The upper one of two lines. */
  readonly above: string | undefined;
  readonly text: string;
  readonly isLarge: boolean;
  /** A label goes on below its term. */
  readonly isWrapped: boolean;
  /** The word "duplicate" has room. */
  readonly isNoted: boolean;
}

/** Fits a text into a cell. A label takes two lines. A command loses the end of its value, and then the middle of its key. */
export function fitText(cell: CellContent, width: number, row: RowType & { readonly isRoomy: boolean }): FittedText {
  const { whole, best } = measureCell(cell, row);
  const isNoted = cell.isDuplicate && whole <= width;
  const isLarge = row.isRoomy && best <= width && !staysSmall(cell, row);
  const fontPx = isLarge ? TEXT_PX : LEAST_TEXT_PX;
  const roomPx = (width - measureAround(cell, row.scale)) / row.scale - (isNoted ? DUPLICATE_PX : 0);
  if (cell.isLabel) {
    return {
      above: undefined,
      text: cell.key,
      isLarge,
      isWrapped: measurePart(cell, cell.key) > roomPx + 0.01,
      isNoted,
    };
  }
  const isSplit = hasTwoLines(cell, row);
  const shortValue = measurePart(cell, cell.value) <= SHORT_VALUE_PX ? cell.value : '…';
  const measureRest = (beside: string): number => roomPx - (isSplit ? 0 : measureWidth(beside, 'mono', fontPx));
  const key = fitWidth(cell.key, 'mono', fontPx, measureRest(shortValue), shortenMiddle);
  const value = fitWidth(cell.value, 'mono', fontPx, measureRest(key), shortenEnd);
  return { above: isSplit ? key : undefined, text: isSplit ? value : key + value, isLarge, isWrapped: false, isNoted };
}

function measurePart({ isLabel }: CellContent, text: string): number {
  return measureWidth(text, isLabel ? 'sans' : 'mono', LEAST_TEXT_PX);
}

function hasTwoLines(cell: CellContent, { isStacked }: RowType): boolean {
  return isStacked && !cell.isShared && cell.value !== '' && measurePart(cell, cell.key + cell.value) > ONE_LINE_PX;
}

function staysSmall(cell: CellContent, row: RowType): boolean {
  return (cell.entry.type === 'no-op' && !cell.isLabel) || hasTwoLines(cell, row);
}

function measureAround(cell: CellContent, scale: number): number {
  return EDGES_PX + measureTerm(cell, scale) + SPACES_PX * scale;
}

/** The width of a term and a label on two lines, with the best break between words. */
function measureWrapped(cell: CellContent, scale: number): number {
  const words = cell.key.split(' ');
  const measureLine = (from: number, to?: number): number => measurePart(cell, words.slice(from, to).join(' ')) * scale;
  const widths = words.map((_, at) =>
    Math.max(measureTerm(cell, scale) + measureLine(0, at), measureLine(at) - BORDERS_PX),
  );
  return Math.ceil(EDGES_PX + Math.min(...widths));
}
