import { scaleLinear } from 'd3-scale';
import { durationOf } from '../../../core/base/text.ts';
import { type Pen, widthOf } from './pen.ts';
import { type Fold, unfoldedPxPerUs } from './quiet-time.ts';
import { type Column, findMoveNumber, listMoves, toSpacedStretch } from '../../../core/timeline/view/move-columns.ts';

const TICK_PX = 150;
const MIN_TICKS = 4;
/** The least distance between two labels. */
const GAP_PX = 12;
/** The middle of the labels is this far below the lanes. */
const LABEL_PX = 9;

/** Round moments below the lanes. */
export function drawAxis(pen: Pen): void {
  const { context, lanes, palette, x } = pen;
  const moves = listMoves(lanes.spacing, pen.window);
  if (moves.length > 0 || (lanes.folds ?? []).length > 0) return drawBrokenAxis(pen, lanes.folds ?? [], moves);
  if (x.domain().length > 2) return drawUnevenAxis(pen);
  const { left, right, width, bottom } = lanes;
  const ticks = x.ticks(Math.max(MIN_TICKS, (right - left) / TICK_PX));
  const stepUs = (ticks[1] ?? 0) - (ticks[0] ?? 0);
  const texts = ticks.map((us) => formatMoment(us, stepUs));
  const widest = Math.max(...texts.map((text) => widthOf(context, text)));
  const every = Math.max(1, Math.ceil((widest + GAP_PX) / Math.max(1, x(stepUs) - x(0))));
  context.textAlign = 'center';
  for (const [place, us] of ticks.entries()) {
    const text = texts[place] ?? '';
    context.fillStyle = palette.line;
    context.fillRect(Math.round(x(us)), bottom, 1, 3);
    context.fillStyle = palette.inkSoft;
    if (place % every === 0 && x(us) + widthOf(context, text) / 2 <= width) {
      context.fillText(text, x(us), bottom + LABEL_PX);
    }
  }
  context.textAlign = 'left';
}

/** Round moments between the folds and the moves. */
function drawBrokenAxis(pen: Pen, folds: readonly Fold[], moves: readonly Column[]): void {
  const { context, lanes, palette, window, x } = pen;
  const widthPx = lanes.right - lanes.left;
  const unfolded = scaleLinear().domain([
    0,
    widthPx / unfoldedPxPerUs(toSpacedStretch(lanes.spacing, window), widthPx, folds),
  ]);
  const [, stepUs = Infinity] = unfolded.ticks(Math.max(MIN_TICKS, widthPx / TICK_PX));
  let [fromUs, freeX] = [window.fromUs, 0];
  const breaks = [...folds, ...moves].sort((one, other) => one.fromUs - other.fromUs);
  // No time lies ahead of a run that ends by hand.
  const endUs = findMoveNumber(lanes.spacing, window.toUs) === undefined ? window.toUs : 0;
  drawMoveNumbers(pen, moves);
  for (const next of [...breaks, undefined]) {
    const [toUs, toX] =
      next === undefined ? [endUs, lanes.width] : [next.fromUs, x(next.fromUs) - ('number' in next ? GAP_PX : 0)];
    for (let us = Math.ceil(fromUs / stepUs) * stepUs; us < toUs; us += stepUs) {
      const text = formatMoment(us, stepUs);
      const halfPx = widthOf(context, text) / 2;
      context.fillStyle = palette.line;
      context.fillRect(Math.round(x(us)), lanes.bottom, 1, 3);
      if (x(us) - halfPx < freeX || x(us) + halfPx > toX) continue;
      context.fillStyle = palette.inkSoft;
      context.fillText(text, x(us) - halfPx, lanes.bottom + LABEL_PX);
      freeX = x(us) + halfPx + GAP_PX;
    }
    if (next === undefined) return;
    if ('widthPx' in next) drawFold(pen, next);
    [fromUs, freeX] = [next.toUs, x(next.toUs) + ('number' in next ? GAP_PX : 0)];
  }
}

const MIN_TICKED_PX = 4;

/** A tick between two moves, and the number of each move that has room. The first number of a row says that it is one. */
function drawMoveNumbers({ context, lanes, palette, x }: Pen, moves: readonly Column[]): void {
  let [freeX, isNamed] = [-Infinity, false];
  for (const [place, { number, fromUs, toUs }] of moves.entries()) {
    const [fromX, toX] = [Math.max(lanes.left, x(fromUs)), Math.min(lanes.right, x(toUs))];
    context.fillStyle = palette.line;
    if (toX - fromX >= MIN_TICKED_PX) context.fillRect(Math.round(toX), lanes.bottom, 1, 6);
    if (moves[place - 1]?.toUs !== fromUs) {
      isNamed = false;
      if (fromX > lanes.left + 1) freeX = Math.max(freeX, fromX);
    }
    const text = isNamed ? String(number) : `move ${number}`;
    const endX = (fromX + toX + widthOf(context, String(number))) / 2;
    if (number === 0 || endX - widthOf(context, text) < freeX) continue;
    context.fillStyle = palette.inkSoft;
    context.fillText(text, endX - widthOf(context, text), lanes.bottom + LABEL_PX);
    [freeX, isNamed] = [endX + GAP_PX / 2, true];
  }
}

const PLEAT_PX = 4;

/** A pale band with a zigzag on the axis, and its length below. */
function drawFold({ context, lanes, palette, x, drawn }: Pen, { fromUs, toUs, widthPx, isOpen }: Fold): void {
  drawn?.add('fold');
  const fromX = x(fromUs);
  context.fillStyle = palette.lineSoft;
  context.globalAlpha = 0.45;
  context.fillRect(fromX, lanes.top, widthPx, lanes.bottom - lanes.top);
  context.globalAlpha = 1;
  context.strokeStyle = palette.inkSoft;
  context.lineWidth = 1;
  context.beginPath();
  context.moveTo(fromX, lanes.bottom - 1);
  for (let pleat = 1; pleat * PLEAT_PX <= widthPx; pleat += 1) {
    context.lineTo(fromX + pleat * PLEAT_PX, lanes.bottom - 1 - (pleat % 2) * PLEAT_PX);
  }
  context.stroke();
  const texts = isOpen ? ['folded'] : [`${durationOf(toUs - fromUs)} folded`, 'folded'];
  const text = texts.find((one) => widthOf(context, one) + 2 * PLEAT_PX <= widthPx);
  context.fillStyle = palette.inkSoft;
  if (text !== undefined) {
    context.fillText(text, fromX + (widthPx - widthOf(context, text)) / 2, lanes.bottom + LABEL_PX);
  }
}

/** Time is stretched between some moments, so the axis names those. */
function drawUnevenAxis({ context, lanes, palette, x }: Pen): void {
  let freeX = 0;
  for (const us of x.domain().slice(0, -1)) {
    const text = formatMoment(us, 1_000);
    const width = widthOf(context, text);
    const fromX = Math.min(x(us) - width / 2, lanes.width - width - 2);
    context.fillStyle = palette.line;
    context.fillRect(Math.round(x(us)), lanes.bottom, 1, 3);
    if (fromX < freeX) continue;
    context.fillStyle = palette.inkSoft;
    context.fillText(text, fromX, lanes.bottom + LABEL_PX);
    freeX = fromX + width + 2 * GAP_PX;
  }
}

/** Formats a moment in seconds, as the clock does, with the decimals that a step needs: `1.2 s`, `300 s`. */
export function formatMoment(us: number, stepUs: number): string {
  const decimals = Math.max(0, Math.min(6, Math.ceil(6 - Math.log10(Math.max(1, stepUs)) - 1e-9)));
  const seconds = (us / 1_000_000).toFixed(decimals);
  return `${decimals === 1 || us === 0 ? Number(seconds) : seconds} s`;
}
