import type { DrawingContext } from '../../widgets/svg-context.ts';
import { fates, messageRanks } from './event-tables.ts';
import { thicknessOf } from './draw-lanes.ts';
import { hueIndex, type Pen } from './pen.ts';

/**
 * When a kind of message is drawn: fully if there is one in `full` pixels, and not at all if there is more than one in `none`.
 * Two arrows between the same actors are at least `apart` pixels from each other.
 */
const details: readonly { readonly full: number; readonly none: number; readonly apart: number }[] = [
  { full: 0, none: 0, apart: 3 },
  { full: 8, none: 4, apart: 4 },
  { full: 12, none: 6, apart: 5 },
  { full: 14, none: 7, apart: 6 },
  { full: 0, none: 0, apart: 24 },
];

/** How strongly each kind is drawn. */
const strengths = [0.9, 0.75, 0.5, 0.28, 0.75];

/** How visible each kind of message is, from 0 to 1, if so many of them are in a window of that width. */
export function detailOf(counts: readonly number[], width: number): readonly number[] {
  return details.map(({ full, none }, rank) => {
    const pxEach = width / Math.max(1, counts[rank] ?? 0);
    return full === 0 ? 1 : Math.max(0, Math.min(1, (pxEach - none) / (full - none)));
  });
}

const HEAD_PX = 5;
/** Zoomed out further, a message is almost upright. Then an answer would only repeat its request. */
const MIN_FLIGHT_PX = 6;
/** Arrows get heads only if the lanes are so far apart. */
const MIN_HEADED_PX = 14;

/** Lines of one style: x1, y1, x2, y2, and so on. */
type Lines = number[];

const CROSS_GAP_PX = 12;

/** A lost message ends just before the lane of its receiver. Anywhere else its cross would seem to belong to another node. */
export function endOfLost({ lanes, x, endUs }: Pen, dueUs: number, fromY: number, toY: number): [x: number, y: number] {
  const gapPx = Math.min(CROSS_GAP_PX, (lanes.nodes[0]?.height ?? 0) / 4);
  return [x(Math.min(dueUs, endUs)), toY - Math.sign(toY - fromY) * gapPx];
}

/** An arrow for each message, with a cross if it was lost. */
export function drawMessages(pen: Pen): void {
  const { context, lanes, palette, tables, targets, window, x, endUs, isFaint } = pen;
  const { termHues } = tables.whole.view;
  const rows = tables.messages.map((table) => ({
    first: table.rowAt('sentUs', window.fromUs - tables.longestFlightUs) - table.offset,
    end: table.rowAt('sentUs', window.toUs) - table.offset,
  }));
  const counts = rows.map(({ first, end }) => end - first);
  const detail = detailOf(counts, lanes.right - lanes.left);
  const actors = tables.actors.length;
  const places = new Float64Array(actors).fill(NaN);
  for (const lane of [...lanes.clients, ...lanes.nodes]) places[tables.numberOf(lane.actor)] = lane.y;
  const edge = Math.min(thicknessOf(lanes.nodes[0] ?? lanes.commits) / 2, 3);
  const hues = palette.terms.length;
  const lines = new Map<number, Lines>();
  const heads = new Map<number, Lines>();
  const lost: Lines = [];

  for (const [rank, { columns }] of tables.messages.entries()) {
    if ((detail[rank] ?? 0) === 0) continue;
    const { first, end } = rows[rank] ?? { first: 0, end: 0 };
    const apart = details[rank]?.apart ?? 0;
    /** The last arrow between two actors, for each direction. */
    const lastX = new Float64Array(actors * actors * 2).fill(-Infinity);
    for (let row = first; row < end; row += 1) {
      const sentUs = columns.sentUs[row] ?? 0;
      const x1 = x(sentUs);
      const [from, to] = [columns.from[row] ?? 0, columns.to[row] ?? 0];
      const isReply = columns.isReply[row] ?? 0;
      const pair = (from * actors + to) * 2 + isReply;
      if (x1 < (lastX[pair] ?? 0) + apart) continue;
      const fate = columns.fate[row] ?? 0;
      if (fate === fates.taken) continue;
      const dueUs = columns.dueUs[row] ?? 0;
      const endedUs = Math.min(columns.endUs[row] ?? 0, fate === fates.open ? Math.min(dueUs, endUs) : Infinity);
      const [fromY = NaN, toY = NaN] = [places[from], places[to]];
      if ((fate === fates.lost ? dueUs : endedUs) < window.fromUs || Number.isNaN(fromY + toY)) continue;
      lastX[pair] = x1;
      const down = Math.sign(toY - fromY);
      const y1 = fromY + down * edge;
      if (fate === fates.lost) {
        // A cross is loud, so it waits until the messages that arrive can be seen, too.
        if ((detail[rank] ?? 0) < 0.5) continue;
        const cross = endOfLost(pen, dueUs, fromY, toY);
        targets.add(columns.sent[row] ?? 0, x1, y1, ...cross);
        pen.drawn?.add('lost');
        lost.push(x1, y1, ...cross);
        continue;
      }
      // A message that has just left is drawn a little way, so that it is seen.
      const share = fate === fates.received ? 1 : Math.max(0.2, (endedUs - sentUs) / Math.max(1, dueUs - sentUs));
      const x2 = x(fate === fates.received ? endedUs : sentUs + share * (dueUs - sentUs));
      const y2 = y1 + share * (toY - down * edge - y1);
      const isUpright = x2 - x1 < MIN_FLIGHT_PX;
      if (isUpright && isReply === 1) continue;
      targets.add(columns.sent[row] ?? 0, x1, y1, x2, y2);
      pen.drawn?.add(isReply === 1 ? 'reply' : 'message');
      const hue = hueIndex(columns.term[row] ?? 0, termHues);
      linesOf(lines, (rank * 2 + isReply) * hues + hue).push(x1, y1, x2, y2);
      if (fate === fates.received && !isUpright && Math.abs(toY - fromY) >= MIN_HEADED_PX) {
        linesOf(heads, rank * hues + hue).push(x1, y1, x2, y2);
      }
    }
  }

  const faint = isFaint ? 0.25 : 1;
  for (const [style, group] of lines) {
    const rank = Math.floor(style / hues / 2);
    const isReply = Math.floor(style / hues) % 2 === 1;
    context.globalAlpha = (detail[rank] ?? 0) * (strengths[rank] ?? 0) * faint;
    context.strokeStyle = palette.terms[style % hues] ?? palette.ink;
    context.lineWidth = (rank === messageRanks.vote ? 1.25 : 1) * palette.lineScale;
    context.setLineDash(isReply ? [4, 3] : []);
    strokeLines(context, group);
  }
  context.setLineDash([]);
  for (const [style, group] of heads) {
    const rank = Math.floor(style / hues);
    context.globalAlpha = (detail[rank] ?? 0) * (strengths[rank] ?? 0) * faint;
    context.fillStyle = palette.terms[style % hues] ?? palette.ink;
    fillHeads(context, group);
  }
  context.globalAlpha = 0.4 * faint;
  context.strokeStyle = palette.broken;
  context.lineWidth = 1;
  strokeLines(context, lost);
  context.globalAlpha = faint;
  context.lineWidth = 1.5;
  strokeCrosses(context, lost);
  context.globalAlpha = 1;
}

export function linesOf(groups: Map<number, Lines>, style: number): Lines {
  const lines = groups.get(style) ?? [];
  if (lines.length === 0) groups.set(style, lines);
  return lines;
}

export function strokeLines(context: DrawingContext, lines: Lines): void {
  context.beginPath();
  for (let at = 0; at < lines.length; at += 4) {
    context.moveTo(lines[at] ?? 0, lines[at + 1] ?? 0);
    context.lineTo(lines[at + 2] ?? 0, lines[at + 3] ?? 0);
  }
  context.stroke();
}

/** Draws the heads of arrows. */
export function fillHeads(context: DrawingContext, lines: Lines, headPx = HEAD_PX): void {
  context.beginPath();
  for (let at = 0; at < lines.length; at += 4) {
    const [x1 = 0, y1 = 0, x2 = 0, y2 = 0] = [lines[at], lines[at + 1], lines[at + 2], lines[at + 3]];
    const length = Math.hypot(x2 - x1, y2 - y1);
    const [dx, dy] = [((x2 - x1) / length) * headPx, ((y2 - y1) / length) * headPx];
    context.moveTo(x2, y2);
    context.lineTo(x2 - dx - dy * 0.45, y2 - dy + dx * 0.45);
    context.lineTo(x2 - dx + dy * 0.45, y2 - dy - dx * 0.45);
  }
  context.fill();
}

/** Draws a cross at the end of each line. */
export function strokeCrosses(context: DrawingContext, lines: Lines): void {
  context.beginPath();
  for (let at = 0; at < lines.length; at += 4) {
    const [x = 0, y = 0] = [lines[at + 2], lines[at + 3]];
    context.moveTo(x - 3, y - 3);
    context.lineTo(x + 3, y + 3);
    context.moveTo(x + 3, y - 3);
    context.lineTo(x - 3, y + 3);
  }
  context.stroke();
}

export function fillDots(context: DrawingContext, places: readonly number[], radius: number): void {
  context.beginPath();
  for (let at = 0; at < places.length; at += 2) {
    const [x = 0, y = 0] = [places[at], places[at + 1]];
    context.moveTo(x + radius, y);
    context.arc(x, y, radius, 0, 2 * Math.PI);
  }
  context.fill();
}
