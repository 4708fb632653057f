import type { Action } from '../../../timeline/action.ts';
import type { EventTrace } from '../../../timeline/causes.ts';
import { describeAction } from '../../../timeline/describe-action.ts';
import { capitalize } from '../../../timeline/words.ts';
import type { EventIndex } from '../events/event-index.ts';
import { drawFound, drawSteps, drawTrace } from './draw-events.ts';
import {
  drawCommitRate,
  drawLeaders,
  drawMarks,
  drawNodes,
  drawPartitions,
  drawRequests,
  drawStops,
} from './draw-lanes.ts';
import { drawMessages } from './draw-messages.ts';
import { ACTION_PX } from './lanes.ts';
import { type Pen, widthOf } from './pen.ts';

/** The marks above the events of the run. */
export interface DiagramMarks {
  /** The moment that the rest of the screen shows. Undefined at the live end. */
  readonly shownUs: number | undefined;
  /** The chosen event. */
  readonly trace: EventTrace | undefined;
  /** The events that a search found. */
  readonly found: EventIndex | undefined;
}

/** Draws the whole diagram, from the back to the front. */
export function drawDiagram(pen: Pen, { shownUs, trace, found }: DiagramMarks): void {
  const { context, lanes, palette, targets } = pen;
  targets.clear();
  context.clearRect(0, 0, lanes.width, lanes.height);
  context.font = palette.font;
  context.textBaseline = 'middle';
  context.textAlign = 'left';
  drawLaneNames(pen);
  context.save();
  context.beginPath();
  context.rect(lanes.left, 0, lanes.width - lanes.left, lanes.height);
  context.clip();
  drawPartitions(pen);
  drawStops(pen);
  drawAxis(pen);
  drawDropped(pen);
  drawCommitRate(pen);
  drawActions(pen);
  drawMessages(pen);
  drawNodes(pen);
  drawSteps(pen);
  drawMarks(pen);
  drawLeaders(pen);
  drawRequests(pen);
  drawViolations(pen);
  if (found !== undefined) drawFound(pen, found);
  if (trace !== undefined) drawTrace(pen, trace);
  if (shownUs !== undefined) drawMoment(pen, shownUs);
  context.restore();
}

function drawLaneNames({ context, lanes, palette }: Pen): void {
  context.textAlign = 'right';
  const { leader, commits, clients, nodes } = lanes;
  let lastY = -Infinity;
  for (const lane of [leader, commits, ...clients, ...nodes]) {
    const { label, y } = lane;
    const isNode = nodes.some((node) => node === lane);
    context.fillStyle = isNode ? palette.ink : palette.inkSoft;
    context.font = isNode ? palette.boldFont : palette.font;
    // With many nodes some names have no room.
    if (label === '' || y < lastY + 11) continue;
    lastY = y;
    context.fillText(label, lanes.left - 8, y);
  }
  context.textAlign = 'left';
  context.font = palette.font;
}

const TICK_PX = 110;

const MINUTE_US = 60_000_000;

function drawAxis({ context, lanes, palette, window, x }: Pen): void {
  const { axisHeight, actions, width, left } = lanes;
  // Round numbers of seconds are no round numbers of minutes.
  const unitUs = window.toUs - window.fromUs > 10 * MINUTE_US ? MINUTE_US : 1;
  const inUnits = x.copy().domain([window.fromUs / unitUs, window.toUs / unitUs]);
  const ticks = inUnits.ticks(Math.max(2, Math.floor((width - left) / TICK_PX))).map((value) => value * unitUs);
  const stepUs = (ticks[1] ?? 0) - (ticks[0] ?? 0);
  const bottom = actions.y - actions.height / 2;
  context.textAlign = 'center';
  for (const us of ticks) {
    const place = Math.round(x(us));
    context.fillStyle = palette.lineSoft;
    context.fillRect(place, axisHeight, 1, bottom - axisHeight);
    context.fillStyle = palette.inkSoft;
    const text = formatMoment(us, stepUs);
    const half = widthOf(context, text) / 2;
    context.fillText(text, Math.max(left + half, Math.min(width - half - 2, place)), axisHeight / 2);
  }
  context.textAlign = 'left';
}

/** Formats a moment with the decimals that a step needs: `1.2 s`, `12:03 min`, `25 min`. */
function formatMoment(us: number, stepUs: number): string {
  if (stepUs >= MINUTE_US) return `${Math.round(us / MINUTE_US)} min`;
  const decimals = Math.max(0, Math.min(6, Math.ceil(6 - Math.log10(Math.max(1, stepUs)) - 1e-9)));
  const minutes = Math.floor(us / MINUTE_US);
  const seconds = (us / 1_000_000 - minutes * 60).toFixed(decimals);
  return minutes === 0 ? `${seconds} s` : `${minutes}:${seconds.padStart(decimals === 0 ? 2 : decimals + 3, '0')} min`;
}

/** Says from when on the timeline still holds all events. Of earlier ones only the outline is left. */
function drawDropped(pen: Pen): void {
  const { context, lanes, palette, tables, window, x } = pen;
  const { timeline, whole } = tables;
  const heldUs = timeline.first === 0 ? 0 : (timeline.at(timeline.first)?.atUs ?? 0);
  const lane = lanes.nodes[0];
  if (heldUs <= window.fromUs || lane === undefined || timeline !== whole) return;
  const place = Math.min(x(heldUs), lanes.width);
  const top = lane.y - lane.height / 2;
  context.fillStyle = palette.line;
  context.fillRect(place - 1, top, 1, lanes.actions.y - lanes.actions.height / 2 - top);
  context.fillStyle = palette.inkSoft;
  // The lane of the clients is empty there. Those of the nodes are not.
  const [client] = lanes.clients;
  if (client === undefined) return;
  const text = `Messages are kept from ${formatMoment(heldUs, 100_000)} on.`;
  const width = widthOf(context, text);
  if (width + 12 < place - lanes.left) context.fillText(text, place - width - 6, client.y);
}

/** Actions that break something. */
const faults: ReadonlySet<Action['type']> = new Set([
  'kill',
  'crash',
  'restart',
  'pause',
  'cut',
  'isolate',
  'split',
  'clog',
  'flap',
  'damage-disk',
  'empty-disk',
  'power-failure',
]);

/** Between nearer lines the lanes could not be seen. */
const LINE_GAP_PX = 24;
const SHORT_LINE_PX = 6;

/** A dotted line for each action of a person, with its name below the lanes if there is room. In a crowd most lines are short. */
function drawActions({ context, lanes, palette, tables, targets, window, x }: Pen): void {
  const { actions } = tables.whole.outline;
  const top = lanes.leader.y - lanes.leader.height / 2;
  const bottom = lanes.actions.y - lanes.actions.height / 2;
  /** Where the last name of each line ends. */
  const ends = Array.from({ length: Math.floor(lanes.actions.height / ACTION_PX) }, () => -Infinity);
  let lineX = -Infinity;
  let longX = -Infinity;
  context.lineWidth = 1;
  context.setLineDash([2, 3]);
  for (const mark of actions) {
    if (mark.atUs < window.fromUs) continue;
    if (mark.atUs > window.toUs) break;
    const place = Math.round(x(mark.atUs)) + 0.5;
    if (place < lineX + 2) continue;
    lineX = place;
    const text = capitalize(describeAction(mark.action));
    const line = ends.findIndex((end) => place >= end);
    const y = bottom + (Math.max(0, line) + 0.5) * ACTION_PX;
    const color = faults.has(mark.action.type) ? palette.broken : palette.inkSoft;
    const isLong = line >= 0 || place >= longX + LINE_GAP_PX;
    if (isLong) longX = place;
    const start = isLong ? top : bottom - SHORT_LINE_PX;
    context.strokeStyle = color;
    context.beginPath();
    context.moveTo(place, start);
    context.lineTo(place, line < 0 ? bottom : y + 5);
    context.stroke();
    targets.add(mark.index, place, start, place, y);
    if (line < 0) continue;
    context.fillStyle = color;
    context.fillText(text, place + 4, y);
    ends[line] = place + widthOf(context, text) + 12;
  }
  context.setLineDash([]);
}

function drawViolations({ context, lanes, palette, tables, targets, window, x }: Pen): void {
  const bottom = lanes.actions.y - lanes.actions.height / 2;
  for (const { atUs, index } of tables.whole.outline.violations) {
    if (atUs < window.fromUs || atUs > window.toUs) continue;
    const place = x(atUs);
    context.fillStyle = palette.broken;
    context.fillRect(place - 1, lanes.axisHeight, 2, bottom - lanes.axisHeight);
    context.beginPath();
    context.arc(place, lanes.axisHeight, 7, 0, 2 * Math.PI);
    context.fill();
    context.fillStyle = palette.paper;
    context.textAlign = 'center';
    context.fillText('!', place, lanes.axisHeight + 0.5);
    context.textAlign = 'left';
    targets.add(index, place, lanes.axisHeight, place, bottom);
  }
}

/** The moment that the rest of the screen shows. */
function drawMoment({ context, lanes, palette, x }: Pen, shownUs: number): void {
  const place = x(shownUs);
  context.fillStyle = palette.accent;
  context.fillRect(place - 0.75, lanes.axisHeight - 4, 1.5, lanes.height);
  context.beginPath();
  context.moveTo(place - 5, lanes.axisHeight - 8);
  context.lineTo(place + 5, lanes.axisHeight - 8);
  context.lineTo(place, lanes.axisHeight);
  context.fill();
}
