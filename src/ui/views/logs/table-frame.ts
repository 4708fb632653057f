import type { Detail } from '../../../play/narration/names/story-terms.ts';
import { measureDigits } from '../../widgets/text-width.ts';

// All sizes are in pixels. logs.css has the same heights.

/** The usual sizes of the type: of terms and commit indexes, and of heads and notes. */
export const NUMBER_FONT_PX = 14;
export const NOTE_FONT_PX = 12;
const HEADS_PX = 24;
const MAX_ROW_PX = 52;
/** The type grows in a table whose rows are higher and longer than this. */
const USUAL_ROW_PX = 30;
const USUAL_WIDTH_PX = 580;
const MAX_GROWTH = 1.4;
const NARROW_PX = 440;

export interface TableRoom {
  readonly width: number;
  readonly height: number;
  /** The least factor for the size of the type. */
  readonly scale: number;
  readonly hide?: readonly Detail[];
}

interface TableContent {
  readonly nodes: number;
  /** The width of the longest name, at the usual size of the type. */
  readonly namePx: number;
  /** The digits of the highest term of a node, and of the highest index. */
  readonly termDigits: number;
  readonly indexDigits: number;
  /** Other columns stand before the commit indexes, so the word "commit" cannot be wider than its column. */
  readonly hasAside: boolean;
}

/** The parts of a row around its entries. */
export interface TableFrame {
  /** The factor for the size of the type. */
  readonly scale: number;
  readonly rowPx: number;
  readonly gutterPx: number;
  /** The width of all that is left of the entries: the gutter, the name and the term. */
  readonly namesPx: number;
  /** The widths of the two columns of numbers. A hidden column has 0. */
  readonly termPx: number;
  readonly commitPx: number;
}

export function measureFrame({ width, height, scale: least, hide = [] }: TableRoom, content: TableContent): TableFrame {
  const sharePx = (height - HEADS_PX * least) / Math.max(1, content.nodes);
  const scale = Math.max(least, Math.min(MAX_GROWTH, sharePx / USUAL_ROW_PX, width / USUAL_WIDTH_PX));
  const rowPx = Math.min(MAX_ROW_PX * scale, sharePx);
  const isNarrow = width < NARROW_PX * least;
  const gutterPx = isNarrow ? 8 : 20;
  const measure = (detail: Detail, digits: number, leastPx: number): number =>
    hide.includes(detail) ? 0 : Math.round(Math.max(leastPx, measureDigits(digits, NUMBER_FONT_PX) + 12) * scale);
  const termPx = measure('terms', content.termDigits, isNarrow ? 26 : 38);
  const commitPx = measure('commits', content.indexDigits, isNarrow && !content.hasAside ? 26 : 48);
  const namesPx = gutterPx + Math.round((content.namePx + (isNarrow ? 20 : 26)) * scale) + termPx;
  return { scale, rowPx, gutterPx, namesPx, termPx, commitPx };
}
