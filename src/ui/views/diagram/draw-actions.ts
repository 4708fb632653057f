import { toldStallsIn } from '../../../core/timeline/view/stalls.ts';
import { outagesIn } from '../../../core/timeline/view/view.ts';
import { fontOf, heightOfLine, type Label, placeNames, SPACE_PX } from './labels.ts';
import { isBroken } from './marks.ts';
import type { Pen } from './pen.ts';

/** Between nearer lines the lanes could not be seen. */
const LINE_GAP_PX = 32;
const SHORT_LINE_PX = 6;

/** A line through the lanes for each action, and a short one for each write. In a crowd most lines are short. */
export function drawActions(pen: Pen, labels: readonly Label[]): void {
  const { context, lanes, palette, targets, x } = pen;
  const top = lanes.top - SHORT_LINE_PX;
  let [longX, lastX] = [-Infinity, -Infinity];
  for (const { marks, subject } of labels) {
    for (const mark of marks) {
      const place = Math.round(x(mark.atUs));
      if (mark !== subject && place < lastX + 2) continue;
      lastX = place;
      const isLong = 'action' in mark && (mark === subject || place >= longX + LINE_GAP_PX);
      if (isLong) longX = place;
      const bottom = isLong ? lanes.bottom : lanes.top;
      context.fillStyle = isBroken(mark) ? palette.broken : palette.inkSoft;
      context.globalAlpha = isLong ? 0.3 : 0.7;
      context.fillRect(place, top, 1, bottom - top);
      targets.add(mark.index, place, top, place, bottom);
    }
  }
  context.globalAlpha = 1;
}

const DASH_PX = 4;

/** A thin rule above the lanes while no write could commit, and a dashed one during a stall. */
export function drawOutages({ context, lanes, palette, tables, window, x, endUs, drawn }: Pen): void {
  const { view, outline } = tables.whole;
  if (!outline.knowsRoles) return;
  context.fillStyle = palette.broken;
  for (const { fromUs, toUs } of outagesIn(view, endUs)) {
    // Before its first election a cluster is not broken.
    if (fromUs === 0 || toUs < window.fromUs || fromUs > window.toUs) continue;
    drawn?.add('outage');
    const fromX = x(Math.max(fromUs, window.fromUs));
    context.fillRect(fromX, lanes.top - 4, Math.max(2, x(Math.min(toUs, window.toUs)) - fromX), 2);
  }
  for (const { fromUs, toUs } of toldStallsIn(view, endUs)) {
    if (toUs < window.fromUs || fromUs > window.toUs) continue;
    drawn?.add('stall');
    const toX = x(Math.min(toUs, window.toUs));
    for (let dashX = x(Math.max(fromUs, window.fromUs)); dashX < toX; dashX += 2 * DASH_PX) {
      context.fillRect(dashX, lanes.top - 4, Math.max(2, Math.min(DASH_PX, toX - dashX)), 2);
    }
  }
}

export function drawViolations({ context, lanes, palette, tables, targets, window, x }: Pen): void {
  context.fillStyle = palette.broken;
  for (const { atUs, index } of tables.whole.outline.violations) {
    if (atUs < window.fromUs || atUs > window.toUs) continue;
    const place = x(atUs);
    context.fillRect(place - 1, lanes.top - SHORT_LINE_PX, 2, lanes.bottom - lanes.top + SHORT_LINE_PX);
    targets.add(index, place, lanes.top - 18, place, lanes.bottom);
  }
}

export function drawLabels(pen: Pen, labels: readonly Label[]): void {
  const { context, lanes, palette, targets, x } = pen;
  const y = heightOfLine(pen, 0);
  for (const { marks, subject, text, textWidth, prefix, prefixWidth, remark, fromX, width, endX } of labels) {
    const [firstX, subjectX] = [x(marks[0]?.atUs ?? 0), x(subject.atUs)];
    context.font = fontOf(pen, subject);
    context.fillStyle = marks.some(isBroken) ? palette.broken : palette.ink;
    context.fillText(text, fromX + prefixWidth, y);
    context.globalAlpha = 0.3;
    const isBeside = subjectX < fromX || subjectX > fromX + width;
    if (isBeside) context.fillRect(Math.round(subjectX), y - 6, 1, lanes.top - SHORT_LINE_PX - y + 6);
    // Brackets lead to the first and the last mark, if the words do not reach them.
    const leftX = Math.min(subjectX, fromX - SPACE_PX);
    if (firstX < leftX - 1) {
      context.fillRect(Math.round(firstX), Math.round(y), leftX - Math.round(firstX), 1);
      context.fillRect(Math.round(firstX), Math.round(y), 1, lanes.top - SHORT_LINE_PX - y);
    }
    const bracketX = Math.max(subjectX, fromX + width + SPACE_PX);
    if (endX > bracketX + 1) {
      context.fillRect(bracketX, Math.round(y), Math.round(endX) - bracketX, 1);
      context.fillRect(Math.round(endX), Math.round(y), 1, lanes.top - SHORT_LINE_PX - y);
    }
    context.globalAlpha = 1;
    context.font = palette.font;
    context.fillStyle = palette.inkSoft;
    if (prefix !== '') context.fillText(prefix, fromX, y);
    if (remark !== '') context.fillText(remark, fromX + prefixWidth + textWidth + SPACE_PX, y);
    targets.add(subject.index, fromX, y, endX, y);
  }
  if (lanes.labelLines < 2) return;
  for (const { text, fromX } of placeNames(pen, labels)) context.fillText(text, fromX, heightOfLine(pen, 1));
}
