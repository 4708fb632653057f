import { outagesIn } from '../../../timeline/view/view.ts';
import { heightOfLine, isFault, type Label, visibleMarks } from './labels.ts';
import type { Pen } from './pen.ts';

/** Between nearer lines the lanes could not be seen. */
const LINE_GAP_PX = 32;
const SHORT_LINE_PX = 6;

/** A line through the lanes for each action. In a crowd most lines are short. */
export function drawActions(pen: Pen, labels: readonly Label[]): void {
  const { context, lanes, palette, tables, targets, x } = pen;
  const lines = new Map(labels.map(({ index, line }) => [index, line]));
  let longX = -Infinity;
  for (const { atUs, index, action } of visibleMarks(pen, tables.whole.outline.actions)) {
    const place = Math.round(x(atUs));
    const line = lines.get(index);
    const isLong = line !== undefined || place >= longX + LINE_GAP_PX;
    if (isLong) longX = place;
    const top = line === undefined ? lanes.top - SHORT_LINE_PX : heightOfLine(pen, line) - 6;
    const bottom = isLong ? lanes.bottom : lanes.top;
    context.fillStyle = isFault(action) ? palette.broken : palette.inkSoft;
    context.globalAlpha = isLong ? 0.3 : 0.7;
    context.fillRect(place, top, 1, bottom - top);
    targets.add(index, place, top, place, bottom);
  }
  context.globalAlpha = 1;
}

/** A thin rule above the lanes while no write could commit. */
export function drawOutages({ context, lanes, palette, tables, window, x, endUs }: Pen): void {
  const { view, outline } = tables.whole;
  if (!outline.knowsRoles) return;
  context.fillStyle = palette.broken;
  for (const { fromUs, toUs } of outagesIn(view, endUs)) {
    // Before its first election a cluster is not broken.
    if (fromUs === 0 || toUs < window.fromUs || fromUs > window.toUs) continue;
    const fromX = x(Math.max(fromUs, window.fromUs));
    context.fillRect(fromX, lanes.top - 4, Math.max(2, x(Math.min(toUs, window.toUs)) - fromX), 2);
  }
}

export function drawViolations({ context, lanes, palette, tables, targets, window, x }: Pen): void {
  context.fillStyle = palette.broken;
  for (const { atUs, index } of tables.whole.outline.violations) {
    if (atUs < window.fromUs || atUs > window.toUs) continue;
    const place = x(atUs);
    context.fillRect(place - 1, lanes.top - 18, 2, lanes.bottom - lanes.top + 18);
    targets.add(index, place, lanes.top - 18, place, lanes.bottom);
  }
}

export function drawLabels(pen: Pen, labels: readonly Label[]): void {
  const { context, lanes, palette, targets, x } = pen;
  for (const { atUs, index, line, color, isBold, text, textWidth, remark, fromX, toX } of labels) {
    const y = heightOfLine(pen, line);
    context.font = isBold ? palette.boldFont : palette.font;
    context.fillStyle = color;
    context.fillText(text, fromX, y);
    context.globalAlpha = 0.3;
    context.fillRect(Math.round(x(atUs)), y - 6, 1, lanes.top - y + 4);
    context.globalAlpha = 1;
    context.font = palette.font;
    context.fillStyle = palette.inkSoft;
    // SVG drops a space at the start of a text.
    if (remark !== '') context.fillText(remark.trimStart(), fromX + textWidth + 4, y);
    targets.add(index, fromX, y, toX, y);
  }
}
