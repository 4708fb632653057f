import type { Entry } from '../../../core/raft/types.ts';
import { entryAt, lastIndexOf, termAt } from '../../../core/timeline/view/view.ts';
import { measureDigits, measureWidth } from '../../widgets/text-width.ts';
import { type CellContent, type CellSource, findCells } from './cell-content.ts';
import { type CellWidths, measureCell, measureTerm } from './cell-text.ts';
import { foldLogs, type LogColumn, type Opening, rightEdgeOf } from './log-columns.ts';
import { findLogPlaces, type LogPlaces, type ShownLog } from './log-places.ts';
import { measureFrame, NOTE_FONT_PX, NUMBER_FONT_PX, type TableFrame, type TableRoom } from './table-frame.ts';

// All sizes are in pixels.

const NAME_FONT_PX = 15;
/** The room beside the words of a snapshot or a note. */
const NOTE_PADDING_PX = 16;
/** The least width of an empty place. */
const VACANT_PX = 56;
/** This many of the last overwritten entries decide how wide all of them are. */
const MEASURED_ENTRIES = 12;
/** The names of devices get one letter for so much width of the table, so that the entries keep most of it. */
const PX_PER_DEVICE_LETTER = 60;
/** A row of this height has room for two lines of text. */
const TWO_LINES_PX = 28;
/** The arrow from an overwritten entry to the entry that has replaced it. */
export const ARROW_PX = 11;

interface LogContent extends CellSource, TableRoom {
  readonly logs: readonly ShownLog[];
  /** The length of the longest name of a device, which follows the id of its node. */
  readonly deviceLetters?: number;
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
  /** True if all entries have room for the larger type. */
  readonly isRoomy: boolean;
  /**
   * An overwritten entry and an arrow take this width inside the entry that has replaced it, and the column is that much wider.
   * It is 0 where high rows lack that width. The overwritten entry then takes the upper half of the place.
   */
  readonly struckPx: number;
}

/**
 * Lays the table out. Each column is as wide as its own longest text. As the logs grow, the empty places go first. Then the type
 * gets smaller, and then long values are cut, the oldest first. Only then do entries fold.
 */
export function layOutLogs(content: LogContent, places: LogPlaces = findLogPlaces(content.logs)): LogLayout {
  const { logs, width, asidePx = 0, deviceLetters = 0, hasTransfer = false, opening } = content;
  const last = Math.max(places.newest, places.overwritten[0] ?? 0);
  const termDigits = String(Math.max(0, ...logs.map((log) => termAt(log, lastIndexOf(log)) ?? 0))).length;
  const frame = measureFrame(content, {
    nodes: logs.length,
    namePx:
      Math.max(
        ...['n1', ...logs.map(({ id }) => id.slice(0, 12))].map((id) => measureWidth(id, 'sans', NAME_FONT_PX)),
      ) + measureDigits(Math.min(deviceLetters, Math.floor(width / PX_PER_DEVICE_LETTER)), NAME_FONT_PX),
    termDigits: String(content.highestTerm ?? 0).length,
    indexDigits: String(last).length,
    hasAside: asidePx > 0,
  });
  const { scale } = frame;
  const roomPx = Math.max(0, width - frame.namesPx - frame.commitPx - frame.gutterPx - asidePx * scale);
  const isStacked = frame.rowPx >= TWO_LINES_PX * scale;

  const squarePx = Math.ceil(Math.max(24, 12 + measureDigits(termDigits, NUMBER_FONT_PX)) * scale);

  const rowsAt = remember((index) => logs.map((log) => findCells(content, log, index)));
  const countCells = (index: number): number => Math.max(0, ...rowsAt(index).map(({ length }) => length));
  const widthsAt = remember((index) =>
    rowsAt(index)
      .flat()
      .map((cell) => measureCell(cell, { scale, isStacked })),
  );
  const measureText = (index: number, form: keyof CellWidths): number =>
    Math.max(0, ...widthsAt(index).map((widths) => widths[form]));
  const canShowAll = places.bases.length === 0 && last * squarePx <= roomPx;
  const indexes = canShowAll ? Array.from({ length: last }, (_, at) => at + 1) : [];

  const replaced = places.overwritten
    .slice(0, MEASURED_ENTRIES)
    .flatMap((index) => rowsAt(index).flatMap((row) => row.slice(1)));
  const neededPx = Math.max(0, ...replaced.map((cell) => measureStruck(cell, isStacked, scale)));
  const textsPx = sum(indexes.map((index) => measureText(index, 'whole')));
  const hasRoom = canShowAll && textsPx + places.overwritten.length * neededPx <= roomPx;
  const struckPx = isStacked && !hasRoom ? 0 : neededPx;
  const measure: Measure = (index, form) => measureText(index, form) + (countCells(index) > 1 ? struckPx : 0);

  const snapshotWords = `snapshot up to ${places.newest}${hasTransfer ? ' → n3 100 %' : ''}`;
  const sizes = {
    roomPx,
    squarePx,
    digitPx: measureDigits(1, NOTE_FONT_PX * scale),
    snapshotPx: Math.ceil(measureNote(snapshotWords) * scale),
    hasTransfer,
    // A person opens entries to read them.
    measure: (index: number) =>
      Math.max(
        measure(index, 'least'),
        opening === undefined ? 0 : Math.min(measure(index, 'whole'), Math.floor(roomPx / 2)),
      ),
    hasType: (index: number, type: Entry['type']) =>
      logs.some(
        (log) => index > log.base.index && (entryAt(log, index)?.type === type || log.struck.get(index)?.type === type),
      ),
  };
  const leastWidths = indexes.map((index) => Math.max(squarePx, measure(index, 'least')));
  const narrow =
    canShowAll && sum(leastWidths) <= roomPx
      ? lineUp(1, 0, leastWidths)
      : foldLogs(places, sizes, opening, content.pointed, content.compared);
  const isFolded = narrow.some(({ type, to }) => type !== 'entry' && countCells(to) > 0);
  return {
    content,
    places,
    roomPx,
    isStacked,
    struckPx,
    ...frame,
    ...fillRow(
      narrow,
      measure,
      roomPx,
      isFolded ? Infinity : VACANT_PX * scale,
      Object.keys(content.labels).length > 0,
    ),
  };
}

type Measure = (index: number, form: keyof CellWidths) => number;

/** Gives the rest of a row to cut texts, then to the larger type, and then to empty places. */
function fillRow(
  narrow: readonly LogColumn[],
  measure: Measure,
  roomPx: number,
  vacantPx: number,
  hasLabels: boolean,
): Pick<LogLayout, 'columns' | 'vacant' | 'isRoomy'> {
  const measureSpare = (columns: readonly LogColumn[]): number => roomPx - rightEdgeOf(columns, Infinity);
  const best = widenEntries(narrow, Infinity, ({ to }) => measure(to, 'best'));
  const isRoomy = measureSpare(best) >= 0;
  const whole = widenEntries(narrow, hasLabels ? Infinity : measureSpare(narrow), ({ to }) => measure(to, 'whole'));
  // Labels lose nothing on two lines, so they share a tight row evenly.
  const columns = [best, whole].find((one) => measureSpare(one) >= 0) ?? narrow;
  const sparePx = measureSpare(columns);
  const count = isRoomy ? Math.floor(sparePx / vacantPx) : 0;
  if (count > 0) {
    const widths = Array.from({ length: count }, () => Math.floor(sparePx / count));
    return { columns, vacant: lineUp((columns.at(-1)?.to ?? 0) + 1, roomPx - sparePx, widths), isRoomy };
  }
  const morePx = sparePx / columns.filter(({ type }) => type === 'entry').length;
  return { columns: widenEntries(columns, sparePx, ({ width }) => width + morePx), vacant: [], isRoomy };
}

/** Widens the entries with a text, the newest first, as far as `sparePx` allows. */
function widenEntries(
  columns: readonly LogColumn[],
  sparePx: number,
  wish: (column: LogColumn) => number,
): readonly LogColumn[] {
  const wishes = columns.map((column) =>
    column.type === 'entry' ? Math.max(0, Math.floor(wish(column) - column.width)) : 0,
  );
  let right = 0;
  return columns.map((column, at) => {
    const leftOverPx = Math.max(0, Math.floor(sparePx) - sum(wishes.slice(at + 1)));
    const width = column.width + Math.min(wishes[at] ?? 0, leftOverPx);
    right += width;
    return { ...column, left: right - width, width };
  });
}

/** In a low row, an overwritten entry has the smallest type and leaves out its term. */
function measureStruck(cell: CellContent, isStacked: boolean, scale: number): number {
  const { least, best } = measureCell(cell, { scale, isStacked });
  return Math.ceil(isStacked ? best : least - measureTerm(cell, scale)) + Math.ceil(ARROW_PX * scale);
}

function lineUp(first: number, start: number, widths: readonly number[]): readonly LogColumn[] {
  let right = start;
  return widths.map((width, at) => {
    right += width;
    return { type: 'entry', from: first + at, to: first + at, left: right - width, width };
  });
}

function sum(widths: readonly number[]): number {
  return widths.reduce((total, width) => total + width, 0);
}

function remember<Value>(find: (index: number) => Value): (index: number) => Value {
  const found = new Map<number, Value>();
  return (index) => {
    const value = found.get(index) ?? find(index);
    found.set(index, value);
    return value;
  };
}

/** The width of a snapshot or a note with these words, at the usual size of the type. */
export function measureNote(text: string): number {
  return measureWidth(text, 'sans', NOTE_FONT_PX) + NOTE_PADDING_PX;
}
