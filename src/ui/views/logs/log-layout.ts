import type { Entry } from '../../../raft/types.ts';
import { lastIndexOf, termAt } from '../../../timeline/view/view.ts';
import {
  type CellContent,
  type CellSource,
  findCells,
  LEAST_TEXT_PX,
  measureCell,
  measureWrapped,
  TEXT_PX,
} from './cell-content.ts';
import { foldLogs, type LogColumn, type Opening, rightEdgeOf } from './log-columns.ts';
import { findLogPlaces, type LogPlaces, type ShownLog } from './log-places.ts';
import { DIGIT_PX, measureFrame, type TableFrame, type TableRoom } from './table-frame.ts';

// All sizes are in pixels.

/** The mean width of a letter on a snapshot, and the letters of "snapshot up to " and of " → n3 25 %". */
export const SNAPSHOT_LETTER_PX = 7;
const SNAPSHOT_LETTERS = 16;
const TRANSFER_LETTERS = 11;
/** A digit of an index above the columns. */
export const INDEX_DIGIT_PX = 7.6;
/** Commands are shortened to this length before entries fold. With room to spare, they have up to the longer one. */
const SHORT_LETTERS = 11;
const LONG_LETTERS = 60;
/** The width of an entry, unless texts need more or the row has less. */
const USUAL_ENTRY_PX = 62;
/** The texts at this many of the last indexes decide how wide all entries are. */
const MEASURED_ENTRIES = 12;
/** A row of this height has room for two lines of text. */
const TWO_LINES_PX = 28;

interface LogContent extends CellSource, TableRoom {
  readonly logs: readonly ShownLog[];
  /** The highest term of a node. It can be higher than that of any entry. */
  readonly highestTerm?: number;
  /** The width that marks take between the entries and the commit indexes. */
  readonly asidePx?: number;
  /** True while a leader sends its snapshot. */
  readonly hasTransfer?: boolean;
  readonly opening?: Opening | undefined;
  /** The indexes that a story points at. */
  readonly pointed?: readonly number[];
  /** The indexes that the decision shown has compared. Undefined if none is shown. */
  readonly compared?: readonly number[] | undefined;
}

export interface LogLayout extends TableFrame {
  readonly content: LogContent;
  readonly places: LogPlaces;
  /** The width for the columns. */
  readonly roomPx: number;
  readonly columns: readonly LogColumn[];
  /** The empty columns after the longest log. */
  readonly vacant: readonly LogColumn[];
  /** True if an overwritten entry is above the entry that has replaced it. In a low row it is left of it. */
  readonly isStacked: boolean;
}

/**
 * Lays the table out. All entries with a text have one width, which the longest of the last texts decides. As the logs grow,
 * the empty places go first. Then the entries get narrower, down to the smallest type. Only then do they fold.
 */
export function layOutLogs(content: LogContent, places: LogPlaces = findLogPlaces(content.logs)): LogLayout {
  const { logs, width, asidePx = 0, hasTransfer = false, opening } = content;
  const last = Math.max(places.newest, places.overwritten[0] ?? 0);
  const termDigits = String(Math.max(0, ...logs.map((log) => termAt(log, lastIndexOf(log)) ?? 0))).length;
  const frame = measureFrame(content, {
    nodes: logs.length,
    nameLetters: Math.min(12, Math.max(2, ...logs.map(({ id }) => id.length))),
    termDigits: String(content.highestTerm ?? 0).length,
    indexDigits: String(last).length,
    hasAside: asidePx > 0,
  });
  const { scale } = frame;
  const roomPx = Math.max(0, width - frame.namesPx - frame.commitPx - frame.gutterPx - asidePx * scale);
  const isStacked = frame.rowPx >= TWO_LINES_PX * scale;
  const layout = { ...frame, content, places, roomPx, isStacked };

  const found = new Map<number, readonly (readonly CellContent[])[]>();
  const rowsAt = (index: number): readonly (readonly CellContent[])[] => {
    const rows = found.get(index) ?? logs.map((log) => findCells(content, log, index));
    found.set(index, rows);
    return rows;
  };
  const countSlots = (index: number): number =>
    Math.min(isStacked ? 1 : 2, Math.max(0, ...rowsAt(index).map(({ length }) => length)));
  const measured = [
    ...Array.from({ length: Math.min(last, MEASURED_ENTRIES) }, (_, back) => last - back),
    ...(content.pointed ?? []),
    ...places.partings,
    ...(opening === undefined ? [] : [opening.index]),
  ].flatMap((index) => rowsAt(index).flat());
  const measure = (one: (cell: CellContent) => number): number => Math.max(1, ...measured.map(one));
  const wholePx = measure((cell) => measureCell(cell, LONG_LETTERS, LEAST_TEXT_PX, scale));
  const leastPx = measure((cell) =>
    cell.isLabel && isStacked
      ? measureWrapped(cell, scale)
      : measureCell({ ...cell, isDuplicate: false }, SHORT_LETTERS, LEAST_TEXT_PX, scale),
  );

  if (places.bases.length === 0 && last * leastPx <= roomPx) {
    const slots = Array.from({ length: last }, (_, at) => countSlots(at + 1));
    const used = slots.reduce((sum, count) => sum + count, 0);
    if (used * leastPx <= roomPx) {
      const bestPx = measure((cell) =>
        measureCell(cell, LONG_LETTERS, cell.entry.type === 'no-op' ? LEAST_TEXT_PX : TEXT_PX, scale),
      );
      const fitting = Math.floor(roomPx / Math.max(USUAL_ENTRY_PX * scale, bestPx));
      // The place of the next entry stays, unless that would shorten a text.
      const count = Math.max(1, fitting, (used + 1) * wholePx <= roomPx ? used + 1 : used);
      const entryPx = Math.floor(roomPx / count);
      const columns = lineUp(1, 0, slots, entryPx);
      return { ...layout, columns, vacant: listVacant(columns, entryPx, roomPx) };
    }
  }

  const entryPx = Math.max(
    Math.ceil((USUAL_ENTRY_PX - 3) * scale),
    opening === undefined ? leastPx : Math.min(wholePx, Math.max(leastPx, Math.floor(roomPx / 2))),
  );
  const snapshotLetters = SNAPSHOT_LETTERS + String(places.newest).length + (hasTransfer ? TRANSFER_LETTERS : 0);
  const sizes = {
    roomPx,
    squarePx: Math.ceil(Math.max(24, 12 + termDigits * DIGIT_PX) * scale),
    digitPx: INDEX_DIGIT_PX * scale,
    snapshotPx: Math.ceil(snapshotLetters * SNAPSHOT_LETTER_PX * scale),
    hasTransfer,
    measure: (index: number) => countSlots(index) * entryPx,
    hasType: (index: number, type: Entry['type']) =>
      rowsAt(index).some((row) => row.some(({ entry }) => entry.type === type)),
  };
  const columns = foldLogs(places, sizes, opening, content.pointed, content.compared);
  const vacant = columns.every(({ type, to }) => type === 'entry' || countSlots(to) === 0)
    ? listVacant(columns, entryPx, roomPx)
    : [];
  return { ...layout, columns: vacant.length > 0 ? columns : widenEntries(columns, entryPx, roomPx), vacant };
}

function lineUp(first: number, start: number, slots: readonly number[], entryPx: number): readonly LogColumn[] {
  let right = start;
  return slots.map((count, at) => {
    const width = count * entryPx;
    right += width;
    return { type: 'entry', from: first + at, to: first + at, left: right - width, width };
  });
}

function listVacant(columns: readonly LogColumn[], entryPx: number, roomPx: number): readonly LogColumn[] {
  const last = columns.at(-1)?.to ?? 0;
  const left = rightEdgeOf(columns, last);
  const slots = Array.from({ length: entryPx > 0 ? Math.floor((roomPx - left) / entryPx) : 0 }, () => 1);
  return lineUp(last + 1, left, slots, entryPx);
}

/** Shares the rest of a full row among the entries with a text. */
function widenEntries(columns: readonly LogColumn[], entryPx: number, roomPx: number): readonly LogColumn[] {
  const slotsOf = ({ type, width }: LogColumn): number => (type === 'entry' ? Math.round(width / entryPx) : 0);
  const slots = columns.reduce((sum, column) => sum + slotsOf(column), 0);
  const morePx = Math.floor((roomPx - rightEdgeOf(columns, Infinity)) / Math.max(1, slots));
  let right = 0;
  return columns.map((column) => {
    const width = column.width + slotsOf(column) * morePx;
    right += width;
    return { ...column, left: right - width, width };
  });
}
