import type { HandMessage } from '../../../core/timeline/branches/hand-messages.ts';
import { nameSoleChange } from '../../../core/timeline/describe/configuration-brief.ts';
import { DELIVERY_US } from '../../../core/run/waiting.ts';
import { thicknessOf } from './draw-lanes.ts';
import { endOfLost, fillDots, fillHeads, strokeCrosses, strokeLines } from './draw-messages.ts';
import { colorOfTerm, type Pen, widthOf } from './pen.ts';
import { spanAt } from '../../../core/timeline/view/outline.ts';
import { shapeOf } from '../stage/message-mark.ts';
import { faceOf } from '../waiting/chip-face.ts';

interface Arrow {
  readonly subject: HandMessage;
  readonly fate: keyof typeof strengths;
  readonly line: [x1: number, y1: number, x2: number, y2: number];
}

/** A lost message has changed nothing, so it stays in the background. */
const strengths = { received: 1, waiting: 0.8, lost: 0.25 } as const;
/** A message that is lost as it leaves leans this far. */
const LOST_PX = 8;
const END_PX = 3.5;
const HEAD_PX = 8;
/** Between thinner lanes an arrow ends in a dot, and has no label. */
const MIN_LANE_PX = 28;

/** Undefined if the window does not show the message, or one of its actors has no lane. */
export function placeArrow(pen: Pen, subject: HandMessage): Arrow | undefined {
  const { lanes, window, x, endUs } = pen;
  const { sent, isCopy, sinceUs } = subject;
  // A picture can end before the run does.
  const end = subject.end !== undefined && subject.end.atUs <= endUs ? subject.end : undefined;
  if (sent.atUs > window.toUs || (end?.atUs ?? endUs) < window.fromUs || (isCopy && sinceUs > endUs)) return undefined;
  const all = [...lanes.nodes, ...lanes.clients];
  const [from, to] = [subject.from, subject.to].map((actor) => all.find((lane) => lane.actor === actor));
  if (from === undefined || to === undefined) return undefined;
  const start = [x(sent.atUs), from.y] as const;
  if (end === undefined) return { subject, fate: 'waiting', line: [...start, x(endUs), to.y] };
  if (end.isReceived) {
    // The bar of a leader would cover the head.
    const isOnBar = spanAt(pen.tables.whole.outline.nodes.get(to.actor) ?? [], end.atUs)?.role === 'leader';
    const edge = isOnBar ? (Math.sign(to.y - from.y) * thicknessOf(to)) / 2 : 0;
    return { subject, fate: 'received', line: [...start, x(end.atUs), to.y - edge] };
  }
  const [lostX, lostY] = endOfLost(pen, end.atUs + DELIVERY_US, from.y, to.y);
  return { subject, fate: 'lost', line: [...start, end.index === sent.index ? start[0] + LOST_PX : lostX, lostY] };
}

/** An arrow from the sending of each message to its delivery. One that waits is dashed up to the present. Returns the arrows. */
export function drawHandMessages(pen: Pen): readonly Arrow[] {
  const { context, palette, tables, targets, isFaint } = pen;
  const arrows = tables.hand.all.flatMap((message) => placeArrow(pen, message) ?? []);
  for (const { subject, fate, line } of arrows) {
    pen.drawn?.add(fate === 'received' ? 'message' : fate);
    targets.add(subject.sent.index, ...line);
    context.globalAlpha = strengths[fate] * (isFaint ? 0.25 : 1);
    context.strokeStyle = colorOf(pen, subject);
    context.lineWidth = (fate === 'received' ? 1.25 : 1) * palette.lineScale;
    context.setLineDash(fate === 'waiting' ? [2, 3] : []);
    strokeLines(context, line);
  }
  context.setLineDash([]);
  context.globalAlpha = 1;
  return arrows;
}

/** The ends and the labels of the arrows, which lie above the lanes. */
export function finishArrows(pen: Pen, arrows: readonly Arrow[]): void {
  const { context, lanes, palette, isFaint } = pen;
  const isRoomy = (lanes.nodes[0]?.height ?? 0) >= MIN_LANE_PX;
  if (isRoomy && !isFaint) labelArrows(pen, arrows);
  context.globalAlpha = isFaint ? 0.25 : 1;
  context.lineWidth = 1.25;
  for (const { subject, fate, line } of arrows) {
    context.strokeStyle = fate === 'lost' ? palette.broken : colorOf(pen, subject);
    context.fillStyle = fate === 'waiting' ? palette.paper : colorOf(pen, subject);
    if (fate === 'lost') strokeCrosses(context, line);
    else if (fate === 'received' && isRoomy) fillHeads(context, line, HEAD_PX);
    else fillDots(context, line.slice(2), fate === 'waiting' ? END_PX + 0.5 : END_PX - 0.5);
    if (fate === 'waiting') context.stroke();
  }
  context.globalAlpha = 1;
}

function colorOf(pen: Pen, { message }: HandMessage): string {
  return colorOfTerm(pen, shapeOf(message).term ?? 0);
}

const LABEL_PX = 14;
/** Labels claim the cells of a grid, so that none covers another. */
const CELL_PX = 5;
/** A label tries this many places along its arrow, from the end back. */
const TRIES = 24;
/** With more arrows than one in so many pixels, labels would hide them. */
const MIN_ARROW_PX = 4;

/** Delivered messages get their room first, and of them the short arrows, which have fewer places. */
function labelArrows(pen: Pen, arrows: readonly Arrow[]): void {
  if (arrows.length * MIN_ARROW_PX > pen.lanes.width) return;
  const taken = new Set<number>();
  const heightOf = ({ line }: Arrow): number => Math.abs(line[3] - line[1]);
  const sorted = arrows.toSorted((one, other) => heightOf(one) - heightOf(other));
  for (const fate of ['received', 'waiting']) {
    for (const arrow of sorted.filter((one) => one.fate === fate)) {
      for (const text of listLabels(pen, arrow.subject)) if (writeAlong(pen, arrow, text, taken)) break;
    }
  }
}

/** The longest first. */
function listLabels({ tables: { timeline } }: Pen, subject: HandMessage): readonly string[] {
  // Only a simulated run has moves by hand, so its settings tell the first voters.
  const change = nameSoleChange(subject.message, timeline.view, timeline.config.nodes);
  const { content, term } = faceOf(subject, undefined, change);
  const name = subject.isCopy ? `${content} (copy)` : content;
  return term === undefined ? [name] : [`${name} · term ${term}`, `${name} · t${term}`, name];
}

/** Writes the text on the arrow, between two lanes. Returns false if it has no room. */
function writeAlong(pen: Pen, { subject, line: [x1, y1, x2, y2] }: Arrow, text: string, taken: Set<number>): boolean {
  const { context, lanes, palette } = pen;
  const width = widthOf(context, text, palette.font) + 4;
  const length = Math.hypot(x2 - x1, y2 - y1);
  const [dx, dy] = [(x2 - x1) / length, (y2 - y1) / length];
  const [halfX, halfY] = [(dx * width) / 2, (Math.abs(dy) * width + dx * LABEL_PX) / 2];
  const marginPx = width / 2 + HEAD_PX;
  for (let along = length - marginPx; along >= marginPx; along -= Math.max(CELL_PX, length / TRIES)) {
    const [x, y] = [x1 + dx * along, y1 + dy * along];
    if (x - halfX < lanes.left || x + halfX > lanes.right) continue;
    if (lanes.nodes.some((lane) => Math.abs(lane.y - y) < halfY + thicknessOf(lane) / 2)) continue;
    const cells: number[] = [];
    for (let at = -width / 2; at <= width / 2; at += CELL_PX) {
      for (const side of [-CELL_PX, 0, CELL_PX]) {
        cells.push(
          Math.round((y + dy * at + dx * side) / CELL_PX) * lanes.width +
            Math.round((x + dx * at - dy * side) / CELL_PX),
        );
      }
    }
    if (cells.some((cell) => taken.has(cell))) continue;
    for (const cell of cells) taken.add(cell);
    context.save();
    context.translate(x, y);
    context.rotate(Math.atan2(dy, dx));
    context.fillStyle = palette.paper;
    context.fillRect(-width / 2, -LABEL_PX / 2, width, LABEL_PX);
    context.fillStyle = colorOf(pen, subject);
    context.fillText(text, 2 - width / 2, 0.5);
    context.restore();
    return true;
  }
  return false;
}
