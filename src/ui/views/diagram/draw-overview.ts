import { colorOfTerm, type Pen } from './pen.ts';
import { toSpaced } from '../../../core/timeline/view/spacing.ts';
import { isMarked } from './marks.ts';

/** The height of the overview. diagram.css has the same. */
export const OVERVIEW_PX = 6;
const BAR_PX = 2;

/** The whole run in one narrow strip, with a frame around the part that the diagram shows. */
export function drawOverview(pen: Pen): void {
  const { context, tables, window, palette, endUs, lanes } = pen;
  const { outline } = tables.whole;
  const lastUs = toSpaced(lanes.spacing, Math.max(endUs, window.toUs));
  const x = (us: number): number =>
    lanes.left + (Math.min(toSpaced(lanes.spacing, us), lastUs) / lastUs) * (lanes.right - lanes.left);
  const top = (OVERVIEW_PX - BAR_PX) / 2;
  context.clearRect(0, 0, lanes.width, OVERVIEW_PX);
  context.fillStyle = palette.lineSoft;
  context.fillRect(lanes.left, top, x(endUs) - lanes.left, BAR_PX);
  context.globalAlpha = 0.55;
  let lastX = -1;
  for (const { fromUs, toUs, term } of outline.leaders) {
    const [fromX, toX] = [x(fromUs), x(Math.min(toUs, endUs))];
    if (toX - fromX < 0.5 && fromX < lastX + 0.5) continue;
    lastX = fromX;
    context.fillStyle = colorOfTerm(pen, term);
    context.fillRect(fromX, top, Math.max(0.5, toX - fromX), BAR_PX);
  }
  context.globalAlpha = 1;
  for (const [marks, color] of [
    [outline.actions.filter(isMarked), palette.inkSoft],
    [outline.violations, palette.broken],
  ] as const) {
    context.fillStyle = color;
    for (const place of new Set(marks.map(({ atUs }) => Math.round(x(atUs))))) context.fillRect(place, top, 1, BAR_PX);
  }
  context.strokeStyle = palette.inkSoft;
  context.lineWidth = 1;
  context.beginPath();
  context.roundRect(x(window.fromUs), 0.5, Math.max(4, x(window.toUs) - x(window.fromUs)), OVERVIEW_PX - 1, 2);
  context.stroke();
}
