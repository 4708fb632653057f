import { sidesOf } from '../../../timeline/links.ts';
import { type LeaderSpan, type NodeSpan, spanIndexAt } from '../../../timeline/outline.ts';
import { durationOf } from '../../../timeline/words.ts';
import type { ActorLane } from './lanes.ts';
import { colorOfTerm, type Pen, writeWithin } from './pen.ts';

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
    const sides = [...sidesOf(network)].sort((one, other) => other.length - one.length);
    if (sides.length < 2) continue;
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

/** The thickness of a leader's bar. */
export function thicknessOf({ height }: { readonly height: number }): number {
  return Math.max(4, Math.min(16, Math.round(height * 0.8)));
}

/** The least thickness of a bar that holds the number of its term. */
export const MIN_NAMED_BAR_PX = 13;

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
  const thin = lane.height >= 10 ? 2 : 1;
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
  if (span.status === 'halted') line(palette.broken, thin, [2, 4]);
  else if (span.status === 'paused') line(palette.line, thicknessOf(lane) * 0.75, [2, 2]);
  else if (span.role === 'candidate') line(color, thin * 3, [4, 2]);
  else if (span.role === 'pre-candidate') line(color, thin * 2, [2, 3]);
  else {
    if (thin === 1) context.globalAlpha *= 0.6;
    line(color, thin, []);
  }
}

/** A click on this much of a leader's bar selects its election. The rest of the bar is only a moment. */
const ELECTION_PX = 52;
/** How many later leaders are searched for one with a higher term. */
const MAX_RIVALS = 3;

/** A thick bar for each leader. A leader that is cut off does not know of the next one: from then on its bar is pale. */
export function drawLeaders(pen: Pen): void {
  const { context, lanes, tables, window } = pen;
  const { leaders } = tables.whole.outline;
  const places = new Map(lanes.nodes.map((lane) => [lane.actor, lane]));
  const lastX = new Map<ActorLane, number>();
  for (const [position, span] of leaders.entries()) {
    if (span.fromUs > window.toUs) break;
    const lane = places.get(span.node);
    if (lane === undefined || span.toUs < window.fromUs) continue;
    const toX = endOf(pen, span.toUs);
    if (toX < (lastX.get(lane) ?? -Infinity) + 1) continue;
    lastX.set(lane, toX);
    const next = leaders.slice(position + 1, position + 1 + MAX_RIVALS).find(({ term }) => term > span.term);
    drawLeader(pen, span, lane, next?.fromUs ?? Infinity);
  }
  context.globalAlpha = 1;
}

function drawLeader(pen: Pen, span: LeaderSpan, lane: ActorLane, replacedUs: number): void {
  const { context, lanes, palette, tables, targets, x, isFaint } = pen;
  const thickness = thicknessOf(lane);
  // The round end of a bar that began before the window is out of sight.
  const fromX = Math.max(x(span.fromUs), lanes.left - thickness);
  const top = Math.round(lane.y - thickness / 2);
  const bar = (toX: number, alpha: number): void => {
    const width = Math.max(2, toX - fromX);
    context.beginPath();
    context.roundRect(fromX, top, width, thickness, Math.min(width, thickness) / 2);
    context.globalAlpha = 1;
    if (alpha < 1) {
      // The line of the lane must not shine through a pale bar.
      context.fillStyle = palette.paper;
      context.fill();
    }
    context.globalAlpha = alpha;
    context.fillStyle = colorOfTerm(pen, span.term);
    context.fill();
  };
  const replacedX = endOf(pen, Math.min(span.toUs, replacedUs));
  if (replacedUs < span.toUs) bar(endOf(pen, span.toUs), isFaint ? 0.15 : 0.3);
  if (replacedX >= fromX) bar(replacedX, isFaint ? 0.3 : 1);
  const textX = Math.max(fromX, lanes.left) + 8;
  targets.add(span.index, textX - 8, lane.y, Math.max(textX - 8, Math.min(replacedX, textX + ELECTION_PX)), lane.y);
  drawPauses(pen, span, tables.whole.outline.nodes.get(span.node) ?? [], top, thickness);
  if (thickness < MIN_NAMED_BAR_PX) return;
  context.globalAlpha = 1;
  context.fillStyle = isFaint ? palette.inkSoft : palette.onTerm;
  context.font = palette.boldFont;
  writeWithin(pen, [`term ${span.term}`, String(span.term)], textX, replacedX - 6, top + thickness / 2 + 0.5);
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
      if (span.status === 'up') continue;
      if (!tables.isSummary && lane.height >= 14) {
        const lasts = span.toUs === Infinity ? '' : ` for ${durationOf(span.toUs - span.fromUs)}`;
        const y = span.status === 'down' ? lane.y : lane.y - thicknessOf(lane) / 2 - 7;
        const hasRoom = span.status === 'down' || lane.height >= 36;
        if (hasRoom) writeWithin(pen, [`${span.status}${lasts}`, span.status], fromX + 20, toX - 4, y);
      }
      const isCrash = span.status !== 'paused' && before !== undefined && span.fromUs >= window.fromUs;
      if (!isCrash || fromX < lastX + 3 * arm) continue;
      lastX = fromX;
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
