import type { Entry } from '../../../raft/types.ts';
import { isDuplicateEntry } from '../../../timeline/view/fold-applied.ts';
import { entryAt, lastIndexOf, termAt } from '../../../timeline/view/view.ts';
import { MAX_COMMAND_LETTERS } from '../../../narration/names/shorten.ts';
import type { Emphasis } from '../../state/emphasis.ts';
import { findLabel } from '../../../narration/names/story-terms.ts';
import { foldLogs, type LogColumn, type Opening } from './log-columns.ts';
import { entryBrief } from './log-details.tsx';
import { findLogPlaces, type LogPlaces, type ShownLog } from './log-places.ts';
import { layOutPlainLogs, type PlainLayout } from './plain-layout.ts';

// All sizes are in pixels. They follow from counts of letters, because measuring a text would lay the page out.

/** The width of a letter of the monospaced typeface at 14 px, and of a digit of a term or an index. */
export const LETTER_PX = 8.4;
export const DIGIT_PX = 7.6;
/** The borders and paddings of a cell, the space after its term, and the gap to the next cell. */
const CELL_FRAME_PX = 19;
/** The word "duplicate" after a command. */
const DUPLICATE_PX = 60;
/** The mean width of a letter on a snapshot, and the letters of "snapshot up to " and of " → n3 25 %". */
export const SNAPSHOT_LETTER_PX = 7;
const SNAPSHOT_LETTERS = 16;
const TRANSFER_LETTERS = 11;
/** Where a command does not fit, it is shortened to this length. */
const SHORT_LETTERS = 11;
/** The columns of a story have room for `no-op`, and for the commands of this many of the last entries. */
const MIN_PLAIN_LETTERS = 6;
const PLAIN_ENTRIES = 24;

interface LogContent {
  readonly logs: readonly ShownLog[];
  readonly width: number;
  /** The factor for the size of the type. */
  readonly scale: number;
  /** The height of the box in a story. All entries then have the same width, and the largest type that fits. */
  readonly plainHeight?: number | undefined;
  readonly labels: Emphasis['labels'];
  readonly firstVoters?: number | undefined;
  readonly duplicates?: readonly Entry[] | undefined;
  /** True while a leader sends its snapshot. */
  readonly hasTransfer?: boolean;
  readonly opening?: Opening | undefined;
  /** The indexes that a story points at. */
  readonly pointed?: readonly number[];
  /** The indexes that the decision shown has compared. Undefined if none is shown. */
  readonly compared?: readonly number[] | undefined;
}

export interface LogLayout {
  readonly content: LogContent;
  readonly places: LogPlaces;
  readonly columns: readonly LogColumn[];
  readonly gutterPx: number;
  /** The width of the names, with the left gutter. */
  readonly namesPx: number;
  readonly plain: PlainLayout | undefined;
}

/** Measures the commands, and folds the logs into the width. */
export function layOutLogs(content: LogContent, places: LogPlaces = findLogPlaces(content.logs)): LogLayout {
  const { logs, width, scale, plainHeight, hasTransfer = false } = content;
  const nameLetters = Math.min(12, Math.max(2, ...logs.map(({ id }) => id.length)));
  const termDigits = String(Math.max(0, ...logs.map((log) => termAt(log, lastIndexOf(log)) ?? 0))).length;
  const entries = Math.max(places.newest, places.overwritten[0] ?? 0);
  const plain =
    plainHeight === undefined
      ? undefined
      : layOutPlainLogs(width, plainHeight, {
          nodes: logs.length,
          entries,
          scale,
          nameLetters,
          termDigits,
          letters: countPlainLetters(content),
        });
  const gutterPx = plain?.gutterPx ?? (width < 400 ? 12 : 20);
  const namesPx = plain?.namesPx ?? gutterPx + Math.round((nameLetters * 9 + 26) * scale);
  const frame = { content, places, gutterPx, namesPx, plain };
  if (plain !== undefined && entries <= plain.columns) return { ...frame, columns: spreadEvenly(entries, plain) };

  const measured = new Map<number, readonly number[]>();
  const measure = (index: number): readonly number[] => {
    const widths =
      measured.get(index) ?? measureColumn(content, index, LETTER_LIMITS).map((px) => plain?.columnPx ?? px);
    measured.set(index, widths);
    return widths;
  };
  const snapshotLetters = SNAPSHOT_LETTERS + String(places.newest).length + (hasTransfer ? TRANSFER_LETTERS : 0);
  const sizes = {
    roomPx: width - namesPx - gutterPx,
    squarePx: Math.ceil(Math.max(24, 12 + termDigits * DIGIT_PX) * scale),
    digitPx: DIGIT_PX * scale,
    snapshotPx: Math.ceil(snapshotLetters * SNAPSHOT_LETTER_PX * scale),
    hasTransfer,
    measure,
    // The columns of a story have one width, and its text can speak of any no-op.
    measureLong: (index: number) => (plain === undefined ? measureColumn(content, index, LONG_LETTER_LIMITS) : []),
    isNoOp: (index: number) => plain === undefined && logs.every((log) => hasNoCommandAt(log, index)),
  };
  return { ...frame, columns: foldLogs(places, sizes, content.opening, content.pointed, content.compared) };
}

function hasNoCommandAt(log: ShownLog, index: number): boolean {
  return [entryAt(log, index), log.struck.get(index)].every((entry) => entry === undefined || entry.type === 'no-op');
}

function spreadEvenly(length: number, { columnPx: width }: PlainLayout): readonly LogColumn[] {
  return Array.from({ length }, (_, at) => ({ type: 'entry', from: at + 1, to: at + 1, left: at * width, width }));
}

/** An entry with the words of its cell. */
interface CellContent {
  readonly entry: Entry;
  readonly text: string;
  /** The text is the label of a story, and is never shortened. */
  readonly isLabel: boolean;
  readonly isStruck: boolean;
  readonly isDuplicate: boolean;
}

/** What one log has at an index: its entry, the entry that was overwritten there, both, or nothing. */
export function findCells(content: LogContent, log: ShownLog, index: number): readonly CellContent[] {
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

const LETTER_LIMITS = [MAX_COMMAND_LETTERS, SHORT_LETTERS];
const LONG_LETTER_LIMITS = [60, 40, 30];
const ALL_LETTER_LIMITS = [...LONG_LETTER_LIMITS, ...LETTER_LIMITS];

/** The most letters of a command with which the cells fit side by side into a width. */
export function fitLetters(cells: readonly CellContent[], width: number, scale: number): number {
  return ALL_LETTER_LIMITS.find((letters) => measureCells(cells, letters, scale) <= width) ?? SHORT_LETTERS;
}

export function measureCells(cells: readonly CellContent[], letters: number, scale: number): number {
  let width = 0;
  for (const cell of cells) {
    const wordsPx = countLetters(cell, letters) * LETTER_PX + (cell.isDuplicate ? DUPLICATE_PX : 0);
    width += Math.ceil((CELL_FRAME_PX + String(cell.entry.term).length * DIGIT_PX + wordsPx) * scale);
  }
  return width;
}

/** The letters of East Asian scripts are about twice as wide as others. */
function countLetters({ text, isLabel }: CellContent, most: number): number {
  return isLabel ? text.length : Math.min(most, text.length + (text.match(/[\u2600-\uDBFF]/g)?.length ?? 0));
}

/** The width for each limit on the letters of a command. None if only snapshots cover the index. */
function measureColumn(content: LogContent, index: number, limits: readonly number[]): readonly number[] {
  const rows = content.logs.map((log) => findCells(content, log, index));
  return limits
    .map((letters) => Math.max(...rows.map((cells) => measureCells(cells, letters, content.scale))))
    .filter((width) => width > 0);
}

function countPlainLetters(content: LogContent): number {
  const cells = content.logs.flatMap((log) =>
    [...Array.from({ length: PLAIN_ENTRIES }, (_, back) => lastIndexOf(log) - back), ...log.struck.keys()].flatMap(
      (index) => findCells(content, log, index),
    ),
  );
  return Math.max(MIN_PLAIN_LETTERS, ...cells.map((cell) => countLetters(cell, MAX_COMMAND_LETTERS)));
}
