import { describeOperation } from '../../../timeline/describe-message.ts';
import type { NodeId } from '../../../raft/types.ts';
import { sidesOf } from '../../../timeline/links.ts';
import { type NodeSpan, spanIndexAt } from '../../../timeline/outline.ts';
import type { DrawingContext } from '../../widgets/standalone-svg.ts';
import { durationOf } from '../../../timeline/words.ts';
import { markKinds, outcomes } from './event-tables.ts';
import type { ActorLane } from './lanes.ts';
import { hueIndex, type Pen, writeWithin } from './pen.ts';

/** The tints of the sides of a partition, as on the ring. */
const SIDE_TINTS = [0.12, 0.03, 0.07];

/** The stretches of time that the window shows, with their places. Shorter ones than half a pixel are left out. */
function* visibleSpans<Span extends { readonly fromUs: number; readonly toUs: number }>(
  { window: { fromUs, toUs }, x, endUs }: Pen,
  spans: readonly Span[],
): Generator<readonly [span: Span, fromX: number, toX: number]> {
  let lastX = -Infinity;
  for (let position = spanIndexAt(spans, fromUs); position < spans.length; position += 1) {
    const span = spans[position];
    if (span === undefined || span.fromUs > toUs) return;
    const end = x(Math.min(span.toUs, endUs, toUs));
    if (end < lastX + 0.5) continue;
    lastX = end;
    yield [span, x(Math.max(span.fromUs, fromUs)), end];
  }
}

export function drawPartitions(pen: Pen): void {
  const { context, lanes, palette, tables } = pen;
  const places = new Map<NodeId, ActorLane>(lanes.nodes.map((lane) => [lane.actor, lane]));
  for (const [network, fromX, toX] of visibleSpans(pen, tables.whole.outline.networks)) {
    const sides = network.cuts.size === 0 ? [] : sidesOf(network);
    if (sides.length < 2) continue;
    context.fillStyle = palette.accent;
    for (const [side, nodes] of sides.entries()) {
      context.globalAlpha = SIDE_TINTS[side % SIDE_TINTS.length] ?? 0;
      for (const node of nodes) {
        const lane = places.get(node);
        if (lane !== undefined) context.fillRect(fromX, lane.y - lane.height / 2, toX - fromX, lane.height);
      }
    }
    context.globalAlpha = 1;
  }
}

/** Shades the times in which a node was down, paused or halted. */
export function drawStops(pen: Pen): void {
  const { context, lanes, palette, tables } = pen;
  for (const lane of lanes.nodes) {
    const height = Math.min(lane.height * 0.75, 18);
    for (const [span, fromX, toX] of visibleSpans(pen, tables.whole.outline.nodes.get(lane.actor) ?? [])) {
      if (span.status === 'up') continue;
      context.fillStyle = span.status === 'halted' ? palette.brokenWash : palette.lineSoft;
      context.fillRect(fromX, lane.y - height / 2, toX - fromX, height);
      context.fillStyle = span.status === 'halted' ? palette.broken : palette.inkSoft;
      const lasts = span.toUs === Infinity ? '' : ` for ${durationOf(span.toUs - span.fromUs)}`;
      if (lane.height < 14) continue;
      // A node that is only paused still has its line.
      const y = span.status === 'down' ? lane.y : lane.y - 7;
      writeWithin(pen, [`${span.status}${lasts}`, span.status], fromX + 5, toX - 4, y);
    }
  }
}

export function drawNodes(pen: Pen): void {
  const { context, lanes, tables } = pen;
  const { outline } = tables.whole;
  for (const lane of lanes.nodes) {
    for (const [span, fromX, toX] of visibleSpans(pen, outline.nodes.get(lane.actor) ?? [])) {
      drawNodeSpan(pen, span, lane, fromX, toX);
    }
  }
  context.setLineDash([]);
  context.globalAlpha = 1;
}

/** The thickness of a leader's line. Other roles have a part of it. */
export function thicknessOf({ height }: ActorLane): number {
  return Math.max(2, Math.min(10, height * 0.45));
}

function drawNodeSpan(pen: Pen, span: NodeSpan, lane: ActorLane, fromX: number, toX: number): void {
  const { context, palette, tables, isFaint } = pen;
  const thickness = thicknessOf(lane);
  const line = (width: number, dash: readonly number[], alpha: number): void => {
    context.lineWidth = width;
    context.setLineDash([...dash]);
    context.globalAlpha = isFaint ? alpha * 0.5 : alpha;
    context.beginPath();
    context.moveTo(fromX, lane.y);
    context.lineTo(toX, lane.y);
    context.stroke();
  };
  if (span.status === 'down') return;
  context.strokeStyle = palette.terms[hueIndex(span.term, tables.whole.view.termHues)] ?? palette.ink;
  if (span.role === 'leader') line(thickness, [], span.status === 'up' ? 1 : 0.4);
  else if (span.role === 'candidate') line(thickness * 0.6, [5, 2], 0.8);
  else if (span.role === 'pre-candidate') line(thickness * 0.4, [3, 3], 0.8);
  else if (span.status === 'up') line(Math.max(1, thickness * 0.2), [], 0.75);
}

/** A bar for each leader, and the times without one. */
export function drawLeaders(pen: Pen): void {
  const { context, lanes, palette, tables, targets, window, x, endUs } = pen;
  const { outline, view } = tables.whole;
  const { y, height } = lanes.leader;
  const bar = height - 6;
  const top = y - bar / 2;
  const { leaders } = outline;
  let leaderlessSinceUs = 0;
  let lastX = -Infinity;
  const drawGap = (untilUs: number): void => {
    const fromX = x(Math.max(leaderlessSinceUs, window.fromUs));
    const toX = x(Math.min(untilUs, window.toUs));
    if (untilUs < window.fromUs || leaderlessSinceUs > window.toUs || toX - fromX < 1) return;
    context.fillStyle = palette.brokenWash;
    context.fillRect(fromX, top, toX - fromX, bar);
    context.fillStyle = palette.broken;
    context.fillRect(fromX, top + bar - 1, toX - fromX, 1);
    const lasts = durationOf(untilUs - leaderlessSinceUs);
    writeWithin(pen, [`no leader for ${lasts}`, lasts], fromX + 4, toX - 3, y);
  };
  for (const [position, span] of leaders.entries()) {
    if (span.fromUs > leaderlessSinceUs) drawGap(span.fromUs);
    if (span.fromUs > window.toUs) return;
    leaderlessSinceUs = Math.max(leaderlessSinceUs, Math.min(span.toUs, endUs));
    if (span.toUs < window.fromUs) continue;
    const fromX = x(Math.max(span.fromUs, window.fromUs));
    const toX = x(Math.min(span.toUs, endUs, window.toUs));
    if (toX - fromX < 0.5 && fromX < lastX + 0.5) continue;
    lastX = fromX;
    // A leader that is cut off does not know of the next one. What is left of its bar is thin.
    const next = leaders.slice(position + 1, position + 4).find(({ term }) => term > span.term);
    const replacedX = next === undefined ? toX : Math.max(fromX, Math.min(toX, x(next.fromUs)));
    context.fillStyle = palette.terms[hueIndex(span.term, view.termHues)] ?? palette.ink;
    context.fillRect(fromX, top, Math.max(1, replacedX - fromX), bar);
    if (toX > replacedX) context.fillRect(replacedX, top + bar + 1, toX - replacedX, 2);
    targets.add(span.index, fromX, y, replacedX, y);
    context.fillStyle = palette.onTerm;
    const name = `${span.node}, term ${span.term}`;
    writeWithin(pen, [name, span.node, String(span.term)], fromX + 4, replacedX - 3, y);
  }
  if (leaderlessSinceUs < endUs && outline.knowsRoles) drawGap(endUs);
}

/** How many entries were committed over time, so that a pause is seen. */
export function drawCommitRate({ context, lanes, palette, tables, window, x }: Pen): void {
  const { stretchUs, counts } = tables.whole.outline.commits;
  const { y, height } = lanes.commits;
  const bottom = y + height / 2 - 2;
  const [fromX = 0, toX = 0] = x.range();
  const columnPx = 3;
  const columnUs = ((window.toUs - window.fromUs) / (toX - fromX)) * columnPx;
  // Closer than one stretch, the marks on the lanes say more.
  if (columnUs < stretchUs) return;
  const first = Math.floor(window.fromUs / columnUs);
  const last = Math.ceil(window.toUs / columnUs);
  const heights: number[] = [];
  for (let column = first; column < last; column += 1) {
    let sum = 0;
    const end = Math.min(counts.length, Math.floor(((column + 1) * columnUs) / stretchUs));
    for (let stretch = Math.floor((column * columnUs) / stretchUs); stretch < end; stretch += 1) {
      sum += counts[stretch] ?? 0;
    }
    heights.push(sum);
  }
  const most = Math.max(1, ...heights);
  context.fillStyle = palette.inkSoft;
  context.globalAlpha = 0.6;
  for (const [place, count] of heights.entries()) {
    if (count === 0) continue;
    const barHeight = Math.max(2, (count / most) * (height - 3));
    const left = Math.max(fromX, x((first + place) * columnUs));
    context.fillRect(left, bottom - barHeight, columnPx - 1, barHeight);
  }
  context.globalAlpha = 1;
}

/** Requests from the first attempt to the answer. */
export function drawRequests(pen: Pen): void {
  const { context, lanes, palette, tables, targets, window, x, endUs } = pen;
  const { requests, timeline } = tables;
  const { columns, offset } = requests;
  const first = requests.rowAt('submittedUs', window.fromUs - tables.longestRequestUs) - offset;
  const end = requests.rowAt('submittedUs', window.toUs) - offset;
  const places = new Map(lanes.clients.map((lane) => [tables.numberOf(lane.actor), lane]));
  const lastX = new Map<number, number>();
  for (let row = first; row < end; row += 1) {
    const client = columns.client[row] ?? 0;
    const lane = places.get(client);
    const endedUs = Math.min(columns.endedUs[row] ?? Infinity, endUs);
    if (lane === undefined || endedUs < window.fromUs) continue;
    const slots = tables.slotsOf(client);
    const slot = columns.slot[row] ?? 0;
    const height = (lane.height - 6) / slots - (slots > 1 ? 1 : 0);
    const top = lane.y - (lane.height - 6) / 2 + (slot * (lane.height - 6)) / slots;
    const fromX = x(Math.max(columns.submittedUs[row] ?? 0, window.fromUs));
    const toX = Math.max(fromX + 1, x(Math.min(endedUs, window.toUs)));
    const key = client * 8 + slot;
    if (toX < (lastX.get(key) ?? -Infinity) + 2) continue;
    lastX.set(key, toX);
    const outcome = columns.outcome[row];
    const isBad = outcome === outcomes.failed || outcome === outcomes.unknown;
    context.fillStyle = isBad ? palette.brokenWash : palette.line;
    context.fillRect(fromX, top, toX - fromX, height);
    if (height >= 12) {
      context.fillStyle = isBad ? palette.broken : palette.inkSoft;
      context.fillRect(fromX, top, 1.5, height);
      if (outcome !== outcomes.pending) context.fillRect(toX - 1.5, top, 1.5, height);
    }
    const submitted = columns.submitted[row] ?? 0;
    targets.add(submitted, fromX, top + height / 2, toX, top + height / 2);
    if (height < 12 || toX - fromX < 16) continue;
    const event = timeline.at(submitted)?.event;
    if (event?.type !== 'request-submitted') continue;
    context.fillStyle = palette.ink;
    const { operation } = event;
    const text = describeOperation(operation);
    const short = operation.type === 'set' ? `${operation.key}=${operation.value}` : operation.key;
    writeWithin(
      pen,
      [`${text}, ${durationOf(endedUs - (columns.submittedUs[row] ?? 0))}`, text, short],
      fromX + 5,
      toX - 4,
      lane.y,
    );
  }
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
  const [fromX = 0, toX = 0] = x.range();
  // Closer than that, the rate of the commits above the lanes says more.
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
    if (lane === undefined || lane.height < 12) continue;
    const markX = x(columns.atUs[row] ?? 0);
    const isOverwritten = columns.kind[row] === markKinds.overwritten;
    if (!isOverwritten && markX < (lastX.get(node) ?? -Infinity) + MARK_PX) continue;
    lastX.set(node, markX);
    const top = lane.y + thicknessOf(lane) / 2 + 2;
    const index = columns.index[row] ?? 0;
    (isOverwritten ? overwritten : committed).push(markX, top);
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
  fillTriangles(context, committed);
  context.fillStyle = palette.broken;
  fillTriangles(context, overwritten);
  context.globalAlpha = 1;
}

/** Draws all of them at once, which is much faster. `tops` has their upper corners: x, y, and so on. */
function fillTriangles(context: DrawingContext, tops: readonly number[]): void {
  context.beginPath();
  for (let at = 0; at < tops.length; at += 2) {
    const [x = 0, y = 0] = [tops[at], tops[at + 1]];
    context.moveTo(x, y);
    context.lineTo(x + 2.5, y + 4);
    context.lineTo(x - 2.5, y + 4);
  }
  context.fill();
}
