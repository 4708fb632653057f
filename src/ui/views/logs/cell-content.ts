import { shortenCommand } from '../../../play/narration/names/shorten.ts';
import { findLabel } from '../../../play/narration/names/story-terms.ts';
import type { Entry } from '../../../core/raft/types.ts';
import { isDuplicateEntry } from '../../../core/timeline/view/fold-applied.ts';
import { entryAt } from '../../../core/timeline/view/view.ts';
import type { Emphasis } from '../../state/emphasis.ts';
import { entryBrief } from './log-details.tsx';
import type { ShownLog } from './log-places.ts';
import { DIGIT_PX } from './table-frame.ts';

// All sizes are in pixels. They follow from counts of letters, because measuring a text would lay the page out.

/** The usual size of an entry's text, and the size to which it shrinks before it is shortened. */
export const TEXT_PX = 14;
export const LEAST_TEXT_PX = 12;
/** The width of a letter as a share of its size: in the monospaced typeface of commands, and the mean in a label. */
const COMMAND_SHARE = 0.6;
const LABEL_SHARE = 0.54;
/** The gap to the next cell, and the borders. */
const EDGES_PX = 6;
/** The paddings, and the space after the term. */
const SPACES_PX = 8;
/** The space after a text, unless it has the smallest size. */
const AIR_PX = 4;
/** The word "duplicate" after a command. */
const DUPLICATE_PX = 60;

export interface CellSource {
  readonly labels: Emphasis['labels'];
  readonly firstVoters?: number | undefined;
  readonly duplicates?: readonly Entry[] | undefined;
}

/** An entry with the words of its cell. */
export interface CellContent {
  readonly entry: Entry;
  readonly text: string;
  /** The text is the label of a story. It takes two lines where a command would be shortened. */
  readonly isLabel: boolean;
  readonly isStruck: boolean;
  readonly isDuplicate: boolean;
}

/** The cells of one log at an index: its entry, the entry that was overwritten there, both, or none. */
export function findCells(content: CellSource, log: ShownLog, index: number): readonly CellContent[] {
  if (index <= log.base.index) return [];
  const [present, struck] = [entryAt(log, index), log.struck.get(index)];
  const source = { base: log.base, log: log.log, firstVoters: content.firstVoters };
  return [present, struck?.term === present?.term ? undefined : struck].flatMap((entry) => {
    if (entry === undefined) return [];
    const isStruck = entry !== present;
    const brief = entryBrief(entry, isStruck ? undefined : source);
    const label = findLabel(content.labels, brief);
    const isDuplicate = isDuplicateEntry(content.duplicates, entry);
    return { entry, text: label ?? brief, isLabel: label !== undefined, isStruck, isDuplicate };
  });
}

/** The width of a cell whose text has one line, the size `textPx` and at most `most` letters. */
export function measureCell(cell: CellContent, most: number, textPx: number, scale: number): number {
  const letters = cell.isLabel ? cell.text.length : Math.min(most, countLetters(cell.text));
  const wordsPx = letters * shareOf(cell) * textPx + (cell.isDuplicate ? DUPLICATE_PX : 0);
  return Math.ceil(measureAround(cell, scale) + wordsPx * scale);
}

/** The width of a label on two lines. It breaks between words, so one line has more than half of it. */
export function measureWrapped({ text }: CellContent, scale: number): number {
  return Math.ceil(EDGES_PX + Math.ceil(text.length * 0.6) * LABEL_SHARE * LEAST_TEXT_PX * scale) - 2;
}

/** The width of an entry's term with the space after it. */
export function measureTerm({ entry }: CellContent, scale: number): number {
  return Math.floor((String(entry.term).length * DIGIT_PX + 3) * scale);
}

interface FittedText {
  readonly text: string;
  readonly textPx: number;
  readonly isWrapped: boolean;
  /** The word "duplicate" has room. */
  readonly isNoted: boolean;
}

/** Fits a text into a cell. It gets smaller first. Then a label takes two lines, and a command is shortened. */
export function fitText(cell: CellContent, width: number, scale: number): FittedText {
  const isNoted = cell.isDuplicate && measureCell(cell, Infinity, LEAST_TEXT_PX, scale) <= width;
  const roomPx = (width - measureAround(cell, scale) - (isNoted ? DUPLICATE_PX * scale : 0)) / shareOf(cell);
  const leastPx = LEAST_TEXT_PX * scale;
  const fittingPx = roomPx / countLetters(cell.text);
  const airyPx = fittingPx - (AIR_PX * scale) / shareOf(cell) / countLetters(cell.text);
  const letters = Math.max(3, Math.floor(roomPx / leastPx + 0.01));
  return {
    text: cell.isLabel ? cell.text : shortenCommand(cell.text, letters),
    textPx: Math.floor(2 * Math.max(leastPx, Math.min(TEXT_PX * scale, airyPx))) / 2,
    isWrapped: cell.isLabel && fittingPx < leastPx,
    isNoted,
  };
}

function shareOf({ isLabel }: CellContent): number {
  return isLabel ? LABEL_SHARE : COMMAND_SHARE;
}

function measureAround({ entry }: CellContent, scale: number): number {
  return EDGES_PX + (SPACES_PX + String(entry.term).length * DIGIT_PX) * scale;
}

/** The letters of East Asian scripts are about twice as wide as others. */
function countLetters(text: string): number {
  return text.length + (text.match(/[\u2600-\uDBFF]/g)?.length ?? 0);
}
