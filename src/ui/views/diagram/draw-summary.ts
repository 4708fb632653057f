import { endOfLost, fillDots, linesOf, strokeCrosses, strokeLines } from './draw-messages.ts';
import { fates, messageRanks, type MessageTable } from './event-tables.ts';
import { hueIndex, type Pen } from './pen.ts';

/** Two messages on the same link are at least this far apart. */
const APART_PX = 10;
/** A steeper reply would only repeat its request. */
const MIN_FLIGHT_PX = 3;
/** With more rounds of messages than one in so many pixels, they are a smear, and the lanes say more. */
const MIN_ROUND_PX = 24;
/** Between thinner lanes there is no room for dots and replies. */
const MIN_LANE_PX = 8;

/** The messages of elections and writes: a thin line for each, and a dot where a request arrives. */
export function drawKeyMessages(pen: Pen): void {
  const { lanes, tables, window } = pen;
  const rounds = (lanes.right - lanes.left) / MIN_ROUND_PX;
  for (const [rank, table] of tables.messages.entries()) {
    const first = table.rowAt('sentUs', window.fromUs - tables.longestFlightUs) - table.offset;
    const end = table.rowAt('sentUs', window.toUs) - table.offset;
    const perRound = Math.max(1, lanes.nodes.length - 1) * (rank === messageRanks.vote ? 2 : 1);
    // A trace without roles has nothing else to show.
    if (rank === messageRanks.other || end - first <= rounds * perRound) drawRows(pen, table, first, end);
  }
}

function drawRows(pen: Pen, { columns }: MessageTable, first: number, end: number): void {
  const { context, lanes, palette, tables, targets, x, endUs, isFaint } = pen;
  const actors = tables.actors.length;
  const places = tables.actors.map((actor) => lanes.nodes.find((lane) => lane.actor === actor)?.y ?? NaN);
  const isRoomy = (lanes.nodes[0]?.height ?? 0) >= MIN_LANE_PX;
  const lastX = new Float64Array(actors * actors).fill(-Infinity);
  const [requests, replies, dots] = [
    new Map<number, number[]>(),
    new Map<number, number[]>(),
    new Map<number, number[]>(),
  ];
  const lost: number[] = [];
  for (let row = first; row < end; row += 1) {
    const [from, to] = [columns.from[row] ?? 0, columns.to[row] ?? 0];
    const [sentUs, dueUs] = [columns.sentUs[row] ?? 0, columns.dueUs[row] ?? 0];
    const x1 = x(sentUs);
    const [y1 = NaN, toY = NaN] = [places[from], places[to]];
    if (x1 < (lastX[from * actors + to] ?? 0) + APART_PX || Number.isNaN(y1 + toY)) continue;
    const [fate, isReply] = [columns.fate[row], columns.isReply[row] === 1];
    if (fate === fates.taken) continue;
    // Of the lost messages only a vote can decide something.
    if (isReply ? !isRoomy || x(dueUs) - x1 < MIN_FLIGHT_PX : fate === fates.lost) continue;
    lastX[from * actors + to] = x1;
    const flown = Math.min(1, (endUs - sentUs) / Math.max(1, dueUs - sentUs));
    const share = fate === fates.received ? 1 : flown;
    const reachedUs = fate === fates.received ? (columns.endUs[row] ?? 0) : sentUs + share * (dueUs - sentUs);
    const [x2, y2] = fate === fates.lost ? endOfLost(pen, dueUs, y1, toY) : [x(reachedUs), y1 + share * (toY - y1)];
    targets.add(columns.sent[row] ?? 0, x1, y1, x2, y2);
    pen.drawn?.add(fate === fates.lost ? 'lost' : isReply ? 'reply' : 'message');
    const hue = hueIndex(columns.term[row] ?? 0, tables.whole.view.termHues);
    (fate === fates.lost ? lost : linesOf(isReply ? replies : requests, hue)).push(x1, y1, x2, y2);
    if (fate === fates.received && !isReply && isRoomy) linesOf(dots, hue).push(x2, y2);
  }
  const strength = (isFaint ? 0.3 : 1) * (isRoomy ? 1 : 0.28);
  const paint = (groups: Map<number, number[]>, alpha: number, draw: (group: number[]) => void): void => {
    context.globalAlpha = alpha * strength;
    for (const [hue, group] of groups) {
      context.strokeStyle = palette.terms[hue] ?? palette.ink;
      context.fillStyle = context.strokeStyle;
      draw(group);
    }
  };
  context.lineWidth = 1;
  paint(requests, 0.65, (group) => strokeLines(context, group));
  context.setLineDash([3, 2]);
  paint(replies, 0.55, (group) => strokeLines(context, group));
  context.setLineDash([]);
  paint(dots, 1, (group) => fillDots(context, group, 2.75));
  context.strokeStyle = palette.broken;
  strokeLines(context, lost);
  strokeCrosses(context, lost);
  context.globalAlpha = 1;
}
