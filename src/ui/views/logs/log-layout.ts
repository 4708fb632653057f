import type { Entry } from '../../../core/raft/types.ts';
import { lastIndexOf, termAt } from '../../../core/timeline/view/view.ts';
import {
  type CellContent,
  type CellSource,
  findCells,
  LEAST_TEXT_PX,
  measureCell,
  measureTerm,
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
/** The arrow from an overwritten entry to the entry that has replaced it. */
export const ARROW_PX = 11;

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
  /** True if a row has room for two lines. */
  readonly isStacked: boolean;
  /**
   * An overwritten entry and an arrow take this width inside the entry that has replaced it, and the column is that much wider.
   * It is 0 where high rows lack that width. The overwritten entry then takes the upper half of the place.
   */
  readonly struckPx: number;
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

  const found = new Map<number, readonly (readonly CellContent[])[]>();
  const rowsAt = (index: number): readonly (readonly CellContent[])[] => {
    const rows = found.get(index) ?? logs.map((log) => findCells(content, log, index));
    found.set(index, rows);
    return rows;
  };
  const countCells = (index: number): number => Math.max(0, ...rowsAt(index).map(({ length }) => length));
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

  const replaced = places.overwritten
    .slice(0, MEASURED_ENTRIES)
    .flatMap((index) => rowsAt(index).flatMap((row) => row.slice(1)));
  const neededPx = Math.max(0, ...replaced.map((cell) => measureStruck(cell, isStacked, scale)));
  const hasRoom = last * wholePx + places.overwritten.length * neededPx <= roomPx;
  const struckPx = isStacked && !hasRoom ? 0 : neededPx;
  const measureExtra = (index: number): number => (countCells(index) > 1 ? struckPx : 0);
  const layout = { ...frame, content, places, roomPx, isStacked, struckPx };

  if (places.bases.length === 0 && last * leastPx <= roomPx) {
    const extras = Array.from({ length: last }, (_, at) => measureExtra(at + 1));
    const sharedPx = extras.reduce((rest, extraPx) => rest - extraPx, roomPx);
    if (last * leastPx <= sharedPx) {
      const bestPx = measure((cell) =>
        measureCell(cell, LONG_LETTERS, cell.entry.type === 'no-op' ? LEAST_TEXT_PX : TEXT_PX, scale),
      );
      const fitting = Math.floor(sharedPx / Math.max(USUAL_ENTRY_PX * scale, bestPx));
      // The place of the next entry stays, unless that would shorten a text.
      const count = Math.max(1, fitting, (last + 1) * wholePx <= sharedPx ? last + 1 : last);
      const entryPx = Math.floor(sharedPx / count);
      const columns = lineUp(
        1,
        0,
        extras.map((extraPx) => entryPx + extraPx),
      );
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
    measure: (index: number) => (countCells(index) === 0 ? 0 : entryPx + measureExtra(index)),
    hasType: (index: number, type: Entry['type']) =>
      rowsAt(index).some((row) => row.some(({ entry }) => entry.type === type)),
  };
  const columns = foldLogs(places, sizes, opening, content.pointed, content.compared);
  const vacant = columns.every(({ type, to }) => type === 'entry' || countCells(to) === 0)
    ? listVacant(columns, entryPx, roomPx)
    : [];
  return { ...layout, columns: vacant.length > 0 ? columns : widenEntries(columns, roomPx), vacant };
}

/** In a low row, an overwritten entry has the smallest type and leaves out its term. */
function measureStruck(cell: CellContent, isHigh: boolean, scale: number): number {
  const cellPx = isHigh
    ? measureCell(cell, SHORT_LETTERS, TEXT_PX + 2, scale)
    : measureCell(cell, SHORT_LETTERS, LEAST_TEXT_PX, scale) - measureTerm(cell, scale);
  return cellPx + Math.ceil(ARROW_PX * scale);
}

function lineUp(first: number, start: number, widths: readonly number[]): readonly LogColumn[] {
  let right = start;
  return widths.map((width, at) => {
    right += width;
    return { type: 'entry', from: first + at, to: first + at, left: right - width, width };
  });
}

function listVacant(columns: readonly LogColumn[], entryPx: number, roomPx: number): readonly LogColumn[] {
  const last = columns.at(-1)?.to ?? 0;
  const left = rightEdgeOf(columns, last);
  const widths = Array.from({ length: entryPx > 0 ? Math.floor((roomPx - left) / entryPx) : 0 }, () => entryPx);
  return lineUp(last + 1, left, widths);
}

/** Shares the rest of a full row among the entries with a text. */
function widenEntries(columns: readonly LogColumn[], roomPx: number): readonly LogColumn[] {
  const entries = columns.filter(({ type }) => type === 'entry').length;
  const morePx = Math.floor((roomPx - rightEdgeOf(columns, Infinity)) / Math.max(1, entries));
  let right = 0;
  return columns.map((column) => {
    const width = column.width + (column.type === 'entry' ? morePx : 0);
    right += width;
    return { ...column, left: right - width, width };
  });
}
