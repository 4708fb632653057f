import type { DrawingContext } from '../../widgets/svg-context.ts';
import { thicknessOf } from './draw-lanes.ts';
import { markKinds } from './event-tables.ts';
import { type Pen, writeWithin } from './pen.ts';
import { unfoldedPxPerUs } from './quiet-time.ts';
import { listColumns } from '../../../core/timeline/view/move-columns.ts';

const COLUMN_PX = 8;
/** A summary shows fewer commits than that as single writes. */
const MIN_RATED_COMMITS = 40;

/** How many entries were committed over time, so that a pause is seen. */
export function drawCommitRate({ context, lanes, palette, tables, window, x, drawn }: Pen): void {
  const { stretchUs, counts } = tables.whole.outline.commits;
  const { y, height } = lanes.commits;
  const stretches = Math.round(COLUMN_PX / unfoldedPxPerUs(window, lanes.right - lanes.left, lanes.folds) / stretchUs);
  // Closer than one stretch, the marks on the lanes say more.
  if (stretches < 1) return;
  const columnUs = stretches * stretchUs;
  const first = Math.floor(window.fromUs / columnUs);
  const lastUs = Math.min(window.toUs, counts.length * stretchUs);
  const sums = Array.from({ length: Math.ceil(lastUs / columnUs) - first }, (_, place) => {
    const start = (first + place) * stretches;
    // The counts end with the last commit, and a trace can go on for years.
    const end = Math.min(start + stretches, counts.length);
    let sum = 0;
    for (let stretch = start; stretch < end; stretch += 1) sum += counts[stretch] ?? 0;
    return sum;
  });
  if (tables.isSummary && sums.reduce((all, sum) => all + sum, 0) < MIN_RATED_COMMITS) return;
  // After an outage all waiting writes commit at once. That peak would flatten the rest.
  const filled = sums.filter((sum) => sum > 0).sort((one, other) => one - other);
  const most = filled[Math.floor(filled.length * 0.9)] ?? 1;
  context.fillStyle = palette.line;
  context.beginPath();
  for (const [place, sum] of sums.entries()) {
    const column = { fromUs: (first + place) * columnUs, toUs: (first + place + 1) * columnUs };
    // Moves have no rate.
    if (sum === 0 || listColumns(lanes.spacing, column).length > 0) continue;
    drawn?.add('rate');
    const barHeight = Math.max(2, Math.min(1, sum / most) * (height - 2));
    const fromX = x(column.fromUs);
    context.rect(fromX, y + height / 2 - barHeight, x(column.toUs) - fromX, barHeight);
  }
  context.fill();
}

/** The least distance of two marks on a lane, and of two with their index. */
const MARK_PX = 5;
const MIN_MARK_PX = 2;
const NUMBERED_PX = 34;

/** Triangles for commits, and red ones for entries that were overwritten. */
export function drawMarks(pen: Pen): void {
  const { context, lanes, palette, tables, targets, window, x, isFaint } = pen;
  const { marks, timeline } = tables;
  const { columns, offset } = marks;
  const first = marks.rowAt('atUs', window.fromUs) - offset;
  const end = marks.rowAt('atUs', window.toUs) - offset;
  const places = new Map(lanes.nodes.map((lane) => [tables.numberOf(lane.actor), lane]));
  const { left: fromX, right: toX } = lanes;
  // Closer than that, the rate of the commits below the lanes says more.
  if ((end - first) * MIN_MARK_PX > (toX - fromX) * lanes.nodes.length) return;
  const hasRoom = (lanes.nodes[0]?.height ?? 0) >= 30;
  const isNumbered = hasRoom && ((end - first) * NUMBERED_PX) / lanes.nodes.length < toX - fromX;
  const lastX = new Map<number, number>();
  const textX = new Map<number, number>();
  const committed: number[] = [];
  const overwritten: number[] = [];
  context.globalAlpha = isFaint ? 0.3 : 1;
  for (let row = first; row < end; row += 1) {
    const node = columns.node[row] ?? 0;
    const lane = places.get(node);
    const isOverwritten = columns.kind[row] === markKinds.overwritten;
    if (lane === undefined || (lane.height < 12 && !isOverwritten)) continue;
    const markX = x(columns.atUs[row] ?? 0);
    if (!isOverwritten && markX < (lastX.get(node) ?? -Infinity) + MARK_PX) continue;
    lastX.set(node, markX);
    // Below a thin lane, the mark would touch the next one. A node that overwrites entries has no leader's bar to avoid.
    const isOnLine = isOverwritten && !hasRoom;
    const top = isOnLine ? lane.y - 4 : lane.y + thicknessOf(lane) / 2 + 2;
    const index = columns.index[row] ?? 0;
    (isOverwritten ? overwritten : committed).push(markX, top);
    pen.drawn?.add(isOverwritten ? 'overwritten' : 'commit');
    targets.add(index, markX, top + 2);
    if ((!isNumbered && !isOverwritten) || markX < (textX.get(node) ?? -Infinity)) continue;
    textX.set(node, markX + NUMBERED_PX);
    context.fillStyle = isOverwritten ? palette.broken : palette.inkSoft;
    const event = timeline.at(index)?.event;
    if (event?.type === 'commit-advanced') context.fillText(String(event.commitIndex), markX + 5, top + 4);
    else if (event?.type === 'entries-truncated') {
      const { fromIndex, lastIndex } = event;
      const entries = fromIndex === lastIndex ? `entry ${fromIndex}` : `entries ${fromIndex}–${lastIndex}`;
      if (hasRoom) writeWithin(pen, [`${entries} overwritten`, 'overwritten'], markX + 5, toX - 4, top + 4);
    }
  }
  context.fillStyle = palette.inkSoft;
  fillTriangles(context, committed, 4);
  context.fillStyle = palette.broken;
  fillTriangles(context, overwritten, 7);
  context.globalAlpha = 1;
}

/** Draws all of them at once, which is much faster. `tops` has their upper corners: x, y, and so on. */
function fillTriangles(context: DrawingContext, tops: readonly number[], height: number): void {
  context.beginPath();
  for (let at = 0; at < tops.length; at += 2) {
    const [x = 0, y = 0] = [tops[at], tops[at + 1]];
    context.moveTo(x, y);
    context.lineTo(x + 0.625 * height, y + height);
    context.lineTo(x - 0.625 * height, y + height);
  }
  context.fill();
}
