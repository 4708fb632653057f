import { scaleLinear, type ScaleLinear } from 'd3-scale';
import { hueOf, TERM_HUES, type TermHues } from '../../../core/timeline/view/term-hues.ts';
import type { DrawingContext } from '../../widgets/svg-context.ts';
import type { EventTables } from './event-tables.ts';
import type { Lanes } from './lanes.ts';
import { unfoldedPxPerUs } from './quiet-time.ts';
import { isPartial, type TimeWindow } from './time-window.ts';
import { findPosition, listKnots, toVirtual } from '../../../core/timeline/view/spacing.ts';
import { listColumns, toSpacedStretch } from '../../../core/timeline/view/move-columns.ts';

/** The colours of the page for a canvas, which knows no CSS variables. */
export interface Palette {
  readonly ink: string;
  readonly inkSoft: string;
  readonly paper: string;
  readonly line: string;
  readonly lineSoft: string;
  readonly accent: string;
  readonly broken: string;
  readonly brokenWash: string;
  readonly onTerm: string;
  /** By hue, and the last one for term 0, before any election. */
  readonly terms: readonly string[];
  readonly font: string;
  readonly boldFont: string;
  /** Multiplies the width of the lines of nodes and messages. */
  readonly lineScale: number;
}

export function readPalette(element: Element, isPresenting = false): Palette {
  // A line of labels has no room for more.
  const fontPx = isPresenting ? 15 : 12;
  const style = getComputedStyle(element);
  const read = (name: string): string => style.getPropertyValue(`--${name}`).trim();
  const terms = Array.from({ length: TERM_HUES }, (_, hue) => read(`term-${hue}`));
  return {
    ink: read('ink'),
    inkSoft: read('ink-soft'),
    paper: read('paper'),
    line: read('line'),
    lineSoft: read('line-soft'),
    accent: read('accent'),
    broken: read('broken'),
    brokenWash: read('broken-wash'),
    onTerm: read('on-term'),
    terms: [...terms, read('ink-soft')],
    lineScale: isPresenting ? 2 : 1,
    font: `${fontPx}px ${style.fontFamily}`,
    boldFont: `600 ${fontPx}px ${style.fontFamily}`,
  };
}

/** The kinds of marks that the key explains. */
export type KeyMark =
  | 'leader'
  | 'replaced'
  | 'candidate'
  | 'follower'
  | 'crash'
  | 'paused'
  | 'split'
  | 'away'
  | 'outage'
  | 'stall'
  | 'rate'
  | 'message'
  | 'reply'
  | 'waiting'
  | 'lost'
  | 'commit'
  | 'overwritten'
  | 'request'
  | 'failed'
  | 'fold';

/** The tools that all parts of a drawing share. */
export interface Pen {
  readonly context: DrawingContext;
  readonly tables: EventTables;
  /** In virtual time. */
  readonly window: TimeWindow;
  readonly lanes: Lanes;
  readonly palette: Palette;
  readonly targets: Targets;
  /** The end of the run so far. */
  readonly endUs: number;
  /** True if the present states of the nodes go on to the border, where the screen uncovers them as time passes. */
  readonly isAhead?: boolean;
  /** From a moment to its place. */
  readonly x: ScaleLinear<number, number>;
  /** Other marks are faint while the causes of an event are shown. */
  readonly isFaint: boolean;
  /** Collects the kinds of marks that are drawn, for the key of a picture. */
  readonly drawn?: Set<KeyMark>;
}

/** A stretch of this share of the window gets one unit of room, and each doubling one more. */
const STRETCH_SHARE = 1 / 200;

export function scaleOf(window: TimeWindow, lanes: Lanes): ScaleLinear<number, number> {
  const { left, right, moments } = lanes;
  const { fromUs, toUs } = window;
  if (listColumns(lanes.spacing, window).length > 0) return spacedScaleOf(window, lanes);
  if (moments === undefined || isPartial(window)) return foldedScaleOf(window, lanes);
  const domain = [...new Set([fromUs, ...moments.filter((atUs) => atUs < toUs), toUs])];
  let sum = 0;
  const rooms = domain.map(
    (atUs, place) => (sum += Math.log2(1 + (atUs - (domain[place - 1] ?? fromUs)) / (toUs * STRETCH_SHARE))),
  );
  return scaleLinear(
    domain,
    rooms.map((room) => left + (room / sum) * (right - left)),
  );
}

/** The scale is exact for this many moves beside the window, because arrows come from there. */
const MOVES_BESIDE = 200;

function spacedScaleOf(window: TimeWindow, lanes: Lanes): ScaleLinear<number, number> {
  const { spacing } = lanes;
  const folds = (lanes.folds ?? []).map((fold) => ({ ...fold, ...toSpacedStretch(spacing, fold) }));
  const spaced = foldedScaleOf({ ...window, ...toSpacedStretch(spacing, window) }, { ...lanes, folds });
  const places = new Map([0, ...spaced.domain()].map((us) => [toVirtual(spacing, us), spaced(us)]));
  const last = Math.min(spacing.moves.length - 1, findPosition(spacing, window.toUs) + MOVES_BESIDE);
  for (
    let position = Math.max(0, findPosition(spacing, window.fromUs) - MOVES_BESIDE);
    position <= last;
    position += 1
  ) {
    for (const { atUs, spacedUs } of listKnots(spacing, position)) places.set(atUs, spaced(spacedUs));
  }
  const sorted = [...places].sort(([one], [other]) => one - other);
  return scaleLinear(
    sorted.map(([atUs]) => atUs),
    sorted.map(([, x]) => x),
  );
}

function foldedScaleOf(window: TimeWindow, { left, right, folds = [] }: Lanes): ScaleLinear<number, number> {
  if (folds.length === 0) return scaleLinear([window.fromUs, window.toUs], [left, right]);
  const pxPerUs = unfoldedPxPerUs(window, right - left, folds);
  const places = new Map([[window.fromUs, left]]);
  let [lastUs, lastX] = [window.fromUs, left];
  for (const { fromUs, toUs, widthPx } of folds) {
    const fromX = lastX + (fromUs - lastUs) * pxPerUs;
    [lastUs, lastX] = [toUs, fromX + widthPx];
    places.set(fromUs, fromX).set(toUs, lastX);
  }
  places.set(window.toUs, right);
  return scaleLinear([...places.keys()], [...places.values()]);
}

/** Returns the lanes with the quiet time of that window folded. */
export function foldLanes(lanes: Lanes, tables: EventTables, window: TimeWindow, endUs: number): Lanes {
  const reachesEnd = tables.timeline.view.atUs >= Math.min(endUs, tables.whole.view.atUs);
  const seenUs = tables.isComplete && reachesEnd ? endUs : 0;
  return {
    ...lanes,
    folds: tables.quietTime.fold(window, lanes.right - lanes.left, seenUs, toSpacedStretch(lanes.spacing, window)),
  };
}

export function colorOfTerm({ palette, tables }: Pen, term: number): string {
  return palette.terms[hueIndex(term, tables.whole.view.termHues)] ?? palette.ink;
}

/** The position of a term's colour in {@link Palette.terms}. */
export function hueIndex(term: number, hues: TermHues): number {
  return hueOf(term, hues) ?? TERM_HUES;
}

/** By font and text. */
const widths = new Map<string, Map<string, number>>();
const MAX_WIDTHS = 4_096;

/** The widths change when a typeface has loaded. */
export function forgetWidths(): void {
  widths.clear();
}

/**
 * Measuring a text takes longer than drawing it, so its width is kept. Reading or setting the font of a canvas is slow too. So a
 * caller that tries many texts names the font, and the canvas is not touched for a known width.
 */
export function widthOf(context: DrawingContext, text: string, font = context.font): number {
  const ofFont = widths.get(font) ?? new Map<string, number>();
  const known = ofFont.get(text);
  if (known !== undefined) return known;
  if (ofFont.size > MAX_WIDTHS) ofFont.clear();
  const before = context.font;
  context.font = font;
  const { width } = context.measureText(text);
  context.font = before;
  widths.set(font, ofFont.set(text, width));
  return width;
}

/** Writes the first of the texts that fits between two places. */
export function writeWithin(
  { context }: Pick<Pen, 'context'>,
  texts: readonly string[],
  fromX: number,
  toX: number,
  y: number,
): void {
  const text = texts.find((one) => widthOf(context, one) <= toX - fromX);
  if (text !== undefined) context.fillText(text, fromX, y);
}

const FIELDS = 5;

/** Where the marks of the last drawing are, so that the pointer finds what it points at. */
export class Targets {
  #places = new Float64Array(FIELDS * 1_024);
  #count = 0;

  clear(): void {
    this.#count = 0;
  }

  /** Adds a line, or a point without `x2` and `y2`. `index` is the event that it stands for. */
  add(index: number, x1: number, y1: number, x2 = x1, y2 = y1): void {
    if (index < 0) return;
    const at = this.#count * FIELDS;
    if (at === this.#places.length) {
      const larger = new Float64Array(2 * at);
      larger.set(this.#places);
      this.#places = larger;
    }
    const places = this.#places;
    places[at] = index;
    places[at + 1] = x1;
    places[at + 2] = y1;
    places[at + 3] = x2;
    places[at + 4] = y2;
    this.#count += 1;
  }

  /** The event of the nearest mark within `reach` pixels. Of marks at the same distance the last one wins: it is on top. */
  find(x: number, y: number, reach: number): number | undefined {
    let nearest = reach;
    let found: number | undefined;
    for (let at = 0; at < this.#count * FIELDS; at += FIELDS) {
      const [index, x1 = 0, y1 = 0, x2 = 0, y2 = 0] = this.#places.subarray(at, at + FIELDS);
      const distance = distanceTo(x, y, x1, y1, x2, y2);
      if (distance > nearest) continue;
      nearest = distance;
      found = index;
    }
    return found;
  }
}

function distanceTo(x: number, y: number, x1: number, y1: number, x2: number, y2: number): number {
  const [dx, dy] = [x2 - x1, y2 - y1];
  const square = dx * dx + dy * dy;
  const share = square === 0 ? 0 : Math.max(0, Math.min(1, ((x - x1) * dx + (y - y1) * dy) / square));
  return Math.hypot(x - x1 - share * dx, y - y1 - share * dy);
}
