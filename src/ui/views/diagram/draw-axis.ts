import { scaleLinear } from 'd3-scale';
import { durationOf } from '../../../base/text.ts';
import { type Pen, widthOf } from './pen.ts';
import { type Fold, unfoldedPxPerUs } from './quiet-time.ts';

const TICK_PX = 150;
const MIN_TICKS = 4;
/** The least distance between two labels. */
const GAP_PX = 12;

/** Round moments below the lanes. */
export function drawAxis(pen: Pen): void {
  const { context, lanes, palette, x } = pen;
  if (lanes.folds !== undefined && lanes.folds.length > 0) return drawFoldedAxis(pen, lanes.folds);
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
    if (place % every === 0 && x(us) + widthOf(context, text) / 2 <= width) context.fillText(text, x(us), bottom + 11);
  }
  context.textAlign = 'left';
}

/** Round moments between the folds. */
function drawFoldedAxis(pen: Pen, folds: readonly Fold[]): void {
  const { context, lanes, palette, window, x } = pen;
  const widthPx = lanes.right - lanes.left;
  const unfolded = scaleLinear().domain([0, widthPx / unfoldedPxPerUs(window, widthPx, folds)]);
  const [, stepUs = Infinity] = unfolded.ticks(Math.max(MIN_TICKS, widthPx / TICK_PX));
  let [fromUs, freeX] = [window.fromUs, 0];
  for (const fold of [...folds, undefined]) {
    const [toUs, toX] = fold === undefined ? [window.toUs, lanes.width] : [fold.fromUs, x(fold.fromUs)];
    for (let us = Math.ceil(fromUs / stepUs) * stepUs; us < toUs; us += stepUs) {
      const text = formatMoment(us, stepUs);
      const halfPx = widthOf(context, text) / 2;
      context.fillStyle = palette.line;
      context.fillRect(Math.round(x(us)), lanes.bottom, 1, 3);
      if (x(us) - halfPx < freeX || x(us) + halfPx > toX) continue;
      context.fillStyle = palette.inkSoft;
      context.fillText(text, x(us) - halfPx, lanes.bottom + 11);
      freeX = x(us) + halfPx + GAP_PX;
    }
    if (fold === undefined) return;
    drawFold(pen, fold);
    [fromUs, freeX] = [fold.toUs, x(fold.toUs)];
  }
}

const PLEAT_PX = 4;

/** A pale band with a zigzag on the axis, and its length below. */
function drawFold({ context, lanes, palette, x }: Pen, { fromUs, toUs, widthPx, isOpen }: Fold): void {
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
  if (text !== undefined) context.fillText(text, fromX + (widthPx - widthOf(context, text)) / 2, lanes.bottom + 11);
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
    context.fillText(text, fromX, lanes.bottom + 11);
    freeX = fromX + width + 2 * GAP_PX;
  }
}

/** Formats a moment in seconds, as the clock does, with the decimals that a step needs: `1.2 s`, `300 s`. */
export function formatMoment(us: number, stepUs: number): string {
  const decimals = Math.max(0, Math.min(6, Math.ceil(6 - Math.log10(Math.max(1, stepUs)) - 1e-9)));
  const seconds = (us / 1_000_000).toFixed(decimals);
  return `${decimals === 1 || us === 0 ? Number(seconds) : seconds} s`;
}
