import { sidesOf } from '../../../core/run/links.ts';
import { nameStatus, type LeaderSpan, type NodeSpan, spanIndexAt } from '../../../core/timeline/view/outline.ts';
import type { ActorLane } from './lanes.ts';
import { colorOfTerm, type Pen, widthOf, writeWithin } from './pen.ts';
import { durationOf } from '../../../core/base/text.ts';
import { findMoveNumber } from '../../../core/timeline/view/move-columns.ts';

/** The place where a state ends. A state that still holds ends with the run. */
function endOf({ window, x, endUs, isAhead = false }: Pen, toUs: number): number {
  return x(Math.min(toUs, isAhead ? Infinity : endUs, window.toUs));
}

/** The stretches of time that the window shows, with their places. Shorter ones than half a pixel are left out. */
function* visibleSpans<Span extends { readonly fromUs: number; readonly toUs: number }>(
  pen: Pen,
  spans: readonly Span[],
): Generator<readonly [span: Span, fromX: number, toX: number, before: Span | undefined]> {
  const { window, x } = pen;
  let lastX = -Infinity;
  for (let position = spanIndexAt(spans, window.fromUs); position < spans.length; position += 1) {
    const span = spans[position];
    if (span === undefined || span.fromUs > window.toUs) return;
    const toX = endOf(pen, span.toUs);
    // A state that began just now has no length yet.
    if (toX < lastX + 0.5 && span.toUs !== Infinity) continue;
    lastX = toX;
    yield [span, x(Math.max(span.fromUs, window.fromUs)), toX, spans[position - 1]];
  }
}

/** Between thinner lanes a border would hide them. */
const MIN_BORDERED_PX = 8;

/** A pale band while the network is split. The smaller sides are darker, because their lanes need not be neighbours. */
export function drawPartitions(pen: Pen): void {
  const { context, lanes, palette, tables } = pen;
  context.fillStyle = palette.broken;
  context.strokeStyle = palette.broken;
  context.lineWidth = 1.5;
  context.setLineDash([1.5, 4.5]);
  for (const [network, fromX, toX] of visibleSpans(pen, tables.whole.outline.networks)) {
    const sides = sidesOf(network).toSorted((one, other) => other.length - one.length);
    if (sides.length < 2) continue;
    pen.drawn?.add('split');
    const laneSides = lanes.nodes.map(({ actor }) => sides.findIndex((side) => side.includes(actor)));
    const borders = lanes.nodes.filter((_, place) => place > 0 && laneSides[place] !== laneSides[place - 1]);
    for (const [place, { y, height }] of lanes.nodes.entries()) {
      const top = Math.round(y - height / 2);
      context.globalAlpha = (laneSides[place] ?? 0) > 0 ? 0.085 : 0.04;
      context.fillRect(fromX, top, toX - fromX, Math.round(y + height / 2) - top);
    }
    context.globalAlpha = 0.85;
    context.beginPath();
    for (const { y, height } of borders) {
      if (height < MIN_BORDERED_PX && borders.length > 2) break;
      context.moveTo(fromX, Math.round(y - height / 2));
      context.lineTo(toX, Math.round(y - height / 2));
    }
    context.stroke();
  }
  context.setLineDash([]);
  context.globalAlpha = 1;
}

/** One grey band over all lanes while the page was away. */
export function drawAbsences(pen: Pen): void {
  const { context, lanes, palette, tables } = pen;
  const [first, last] = [lanes.nodes[0], lanes.nodes.at(-1)];
  if (first === undefined || last === undefined) return;
  const [top, bottom] = [Math.round(first.y - first.height / 2), Math.round(last.y + last.height / 2)];
  context.fillStyle = palette.inkSoft;
  for (const [{ fromUs }, fromX, toX] of visibleSpans(pen, tables.whole.outline.absences)) {
    pen.drawn?.add('away');
    context.globalAlpha = 0.12;
    context.fillRect(fromX, top, Math.max(2, toX - fromX), bottom - top);
    context.globalAlpha = 1;
    // Its start has a label.
    if (fromUs < pen.window.fromUs) writeWithin(pen, ['The page was away'], fromX + 8, toX - 8, (top + bottom) / 2);
  }
}

/** The thickness of a leader's bar. */
export function thicknessOf({ height }: { readonly height: number }): number {
  return height >= 13
    ? Math.min(16, Math.max(HEAD_PX, 2 * Math.round(height * 0.4)))
    : Math.max(4, 2 * Math.round(height * 0.4));
}

/** A line for each node in the hue of its term, with a gap while it is down. */
export function drawNodes(pen: Pen): void {
  const { context, lanes, tables } = pen;
  for (const lane of lanes.nodes) {
    for (const [span, fromX, toX] of visibleSpans(pen, tables.whole.outline.nodes.get(lane.actor) ?? [])) {
      if (span.status !== 'down') drawNodeSpan(pen, span, lane, fromX, toX);
    }
  }
  context.setLineDash([]);
  context.globalAlpha = 1;
}

function drawNodeSpan(pen: Pen, span: NodeSpan, lane: ActorLane, fromX: number, toX: number): void {
  const { context, palette, tables, isFaint } = pen;
  const thin = lane.height >= 10 ? 2 * palette.lineScale : 1;
  // Whole pixels keep thin lines sharp.
  const y = Math.round(lane.y - thin / 2) + thin / 2;
  const line = (color: string, width: number, dash: number[]): void => {
    context.strokeStyle = color;
    context.lineWidth = width;
    context.setLineDash(dash);
    context.beginPath();
    context.moveTo(fromX, y);
    context.lineTo(toX, y);
    context.stroke();
  };
  context.globalAlpha = isFaint ? 0.4 : 1;
  const color = span.term === 0 && tables.whole.outline.knowsRoles ? palette.line : colorOfTerm(pen, span.term);
  if (span.status === 'paused') pen.drawn?.add('paused');
  else if (span.status === 'up' && span.role !== 'leader') {
    pen.drawn?.add(span.role === 'candidate' || span.role === 'pre-candidate' ? 'candidate' : 'follower');
  }
  if (span.status === 'halted') line(palette.broken, thin, [2, 4]);
  else if (span.status === 'paused') line(palette.line, thicknessOf(lane) * 0.75, [2, 2]);
  else if (span.role === 'candidate') line(color, thin * 3, [4, 2]);
  else if (span.role === 'pre-candidate') line(color, thin * 2, [2, 3]);
  else {
    // Many lanes at full strength would merge into one block.
    context.globalAlpha *= Math.min(1, lane.height / 12);
    line(color, thin, []);
  }
}

/** How many later leaders are searched for one with a higher term. */
const MAX_RIVALS = 3;

/** The part of a leader's bar that is in sight and not pale. */
export interface Bar {
  readonly span: LeaderSpan;
  readonly lane: ActorLane;
  readonly fromX: number;
  readonly toX: number;
}

/** A thick bar for each leader. A leader that is cut off does not know of the next one: from then on its bar is pale. */
export function drawLeaders(pen: Pen): readonly Bar[] {
  const { context, lanes, tables, window } = pen;
  const { leaders } = tables.whole.outline;
  const places = new Map(lanes.nodes.map((lane) => [lane.actor, lane]));
  const lastX = new Map<ActorLane, number>();
  const bars: Bar[] = [];
  for (const [position, span] of leaders.entries()) {
    if (span.fromUs > window.toUs) break;
    const lane = places.get(span.node);
    if (lane === undefined || span.toUs < window.fromUs) continue;
    const toX = endOf(pen, span.toUs);
    if (toX < (lastX.get(lane) ?? -Infinity) + 1) continue;
    lastX.set(lane, toX);
    const next = leaders.slice(position + 1, position + 1 + MAX_RIVALS).find(({ term }) => term > span.term);
    bars.push(drawLeader(pen, span, lane, next?.fromUs ?? Infinity));
  }
  context.globalAlpha = 1;
  return bars;
}

function drawLeader(pen: Pen, span: LeaderSpan, lane: ActorLane, replacedUs: number): Bar {
  const { lanes, tables, x, isFaint } = pen;
  const thickness = thicknessOf(lane);
  // The round end of a bar that began before the window is out of sight.
  const fromX = Math.max(x(span.fromUs), lanes.left - thickness);
  const top = Math.round(lane.y - thickness / 2);
  const toX = endOf(pen, Math.min(span.toUs, replacedUs));
  pen.drawn?.add('leader');
  if (replacedUs < span.toUs) {
    if (replacedUs < pen.window.toUs) pen.drawn?.add('replaced');
    fillBar(pen, span.term, [fromX, top, endOf(pen, span.toUs) - fromX, thickness], isFaint ? 0.15 : PALE);
  }
  if (toX >= fromX) fillBar(pen, span.term, [fromX, top, toX - fromX, thickness], isFaint ? PALE : 1);
  drawPauses(pen, span, tables.whole.outline.nodes.get(span.node) ?? [], top, thickness);
  return { span, lane, fromX, toX };
}

const PALE = 0.3;

function fillBar(
  pen: Pen,
  term: number,
  [left, top, length, height]: readonly [left: number, top: number, length: number, height: number],
  alpha: number,
): void {
  const { context, palette } = pen;
  const width = Math.max(2, length);
  context.beginPath();
  context.roundRect(left, top, width, height, Math.min(width, height) / 2);
  context.globalAlpha = 1;
  if (alpha < 1) {
    // The line of the lane must not shine through a pale bar.
    context.fillStyle = palette.paper;
    context.fill();
  }
  context.globalAlpha = alpha;
  context.fillStyle = colorOfTerm(pen, term);
  context.fill();
}

/** The least height of the head of a bar, and its room beside the text. */
const HEAD_PX = 14;
const PADDING_PX = 7;
/** Thinner lanes have no room for their names in one column. */
export const MIN_NAMED_LANE_PX = 11;

/** Writes the term on the head of each bar. A click there selects the election; the rest of the bar is only a moment. */
export function nameLeaders(pen: Pen, bars: readonly Bar[]): void {
  const { context, lanes, palette, targets, isFaint } = pen;
  context.font = palette.boldFont;
  for (const { span, lane, fromX, toX } of bars) {
    const { node, term, index } = span;
    const textX = Math.max(fromX, lanes.left) + PADDING_PX;
    const names = lane.height < MIN_NAMED_LANE_PX ? [`${node}, term ${term}`, node] : [`term ${term}`, String(term)];
    const name = names.find((one) => textX + widthOf(context, one) + PADDING_PX <= toX);
    const endX = name === undefined ? toX : textX + widthOf(context, name) + PADDING_PX;
    if (endX >= lanes.left) targets.add(index, textX - PADDING_PX, lane.y, endX, lane.y);
    if (name === undefined) continue;
    const height = Math.max(HEAD_PX, thicknessOf(lane));
    const top = Math.min(Math.max(Math.round(lane.y - height / 2), lanes.top - 2), lanes.bottom - height);
    fillBar(pen, term, [fromX, top, endX - fromX, height], isFaint ? PALE : 1);
    context.globalAlpha = 1;
    context.fillStyle = isFaint ? palette.ink : palette.onTerm;
    context.fillText(name, textX, top + height / 2 + 0.5);
  }
  context.font = palette.font;
}

/** Hatches the bar of a leader while it is paused. */
function drawPauses(pen: Pen, leader: LeaderSpan, spans: readonly NodeSpan[], top: number, thickness: number): void {
  const { context, palette, window, x } = pen;
  context.strokeStyle = palette.paper;
  context.lineWidth = thickness;
  context.globalAlpha = 0.75;
  context.setLineDash([2, 2]);
  for (let position = spanIndexAt(spans, Math.max(leader.fromUs, window.fromUs)); ; position += 1) {
    const span = spans[position];
    if (span === undefined || span.fromUs >= Math.min(leader.toUs, window.toUs)) break;
    if (span.status === 'up') continue;
    context.beginPath();
    context.moveTo(x(Math.max(span.fromUs, window.fromUs)), top + thickness / 2);
    context.lineTo(endOf(pen, span.toUs), top + thickness / 2);
    context.stroke();
  }
  context.setLineDash([]);
}

/** A red cross where a node stopped. The detail also says for how long. */
export function drawStops(pen: Pen): void {
  const { context, lanes, palette, tables, window } = pen;
  context.strokeStyle = palette.broken;
  context.fillStyle = palette.inkSoft;
  context.lineWidth = 1.75;
  for (const lane of lanes.nodes) {
    const arm = Math.max(2.5, Math.min(4, lane.height / 3));
    let lastX = -Infinity;
    for (const [span, fromX, toX, before] of visibleSpans(pen, tables.whole.outline.nodes.get(lane.actor) ?? [])) {
      if (span.status === 'up' || span.isAwaited === true) continue;
      if (!tables.isSummary && lane.height >= 14) {
        const isMeasured = [span.fromUs, span.toUs].every((atUs) => tables.whole.outline.isOwnTime(atUs));
        const lasts =
          span.toUs === Infinity || !isMeasured || findMoveNumber(lanes.spacing, span.toUs) !== undefined
            ? ''
            : ` for ${durationOf(span.toUs - span.fromUs)}`;
        const y = span.status === 'down' ? lane.y : lane.y - thicknessOf(lane) / 2 - 7;
        const hasRoom = span.status === 'down' || lane.height >= 36;
        if (hasRoom) writeWithin(pen, [`${nameStatus(span)}${lasts}`, nameStatus(span)], fromX + 20, toX - 4, y);
      }
      const hasStopped = span.status !== 'paused' && span.isUnreachable !== true;
      const isCrash = hasStopped && before !== undefined && span.fromUs >= window.fromUs;
      if (!isCrash || fromX < lastX + 3 * arm) continue;
      lastX = fromX;
      pen.drawn?.add('crash');
      const middle = span.toUs === Infinity ? fromX + arm + 5 : Math.min(fromX + arm + 5, (fromX + toX) / 2);
      context.beginPath();
      context.moveTo(middle - arm, lane.y - arm);
      context.lineTo(middle + arm, lane.y + arm);
      context.moveTo(middle + arm, lane.y - arm);
      context.lineTo(middle - arm, lane.y + arm);
      context.stroke();
    }
  }
}
