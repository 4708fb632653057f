import type { EventTrace } from '../../../core/timeline/causes/causes.ts';
import type { EventIndex } from '../events/event-index.ts';
import { drawActions, drawLabels, drawOutages, drawViolations } from './draw-actions.ts';
import { drawAxis, formatMoment } from './draw-axis.ts';
import { drawCommitRate, drawMarks } from './draw-commits.ts';
import { drawFound, drawSteps, drawTrace } from './draw-events.ts';
import {
  drawAbsences,
  drawLeaders,
  drawNodes,
  drawPartitions,
  drawStops,
  MIN_NAMED_LANE_PX,
  nameLeaders,
} from './draw-lanes.ts';
import { drawMessages, fillDots } from './draw-messages.ts';
import { drawNumbered, type NumberedSteps } from './draw-numbered.ts';
import { drawRequests } from './draw-requests.ts';
import { drawKeyMessages } from './draw-summary.ts';
import { type Label, placeLabels } from './labels.ts';
import { type Pen, widthOf } from './pen.ts';
import { drawHandMessages, finishArrows } from './draw-hand-messages.ts';

/** The marks above the events of the run. */
interface DiagramMarks {
  /** The moment of a playhead that is part of the drawing, as in a picture. */
  readonly shownUs: number | undefined;
  /** The chosen event. */
  readonly trace: EventTrace | undefined;
  /** The events that a search found. */
  readonly found: EventIndex | undefined;
  /** They replace the marks of actions. */
  readonly numbered?: NumberedSteps | undefined;
}

/** Draws the whole diagram, from the back to the front. The tables decide whether it is a summary. Returns its labels. */
export function drawDiagram(pen: Pen, { shownUs, trace, found, numbered }: DiagramMarks): readonly Label[] {
  const { context, lanes, palette, tables, targets } = pen;
  targets.clear();
  context.clearRect(0, 0, lanes.width, lanes.height);
  context.textBaseline = 'middle';
  context.textAlign = 'left';
  const labels = numbered === undefined ? placeLabels(pen) : [];
  drawLaneNames(pen);
  context.font = palette.font;
  drawAxis(pen);
  context.save();
  context.beginPath();
  // The cross of a crash at the very end needs the margin.
  context.rect(lanes.left - 1, 0, (pen.window.follows ? lanes.width : lanes.right) - lanes.left + 1, lanes.height);
  context.clip();
  drawPartitions(pen);
  drawAbsences(pen);
  drawCommitRate(pen);
  if (numbered === undefined) {
    drawOutages(pen);
    drawActions(pen, labels);
  }
  drawNodes(pen);
  if (tables.isSummary) drawKeyMessages(pen);
  else {
    drawDropped(pen);
    drawMessages(pen);
    drawRequests(pen);
  }
  const arrows = drawHandMessages(pen);
  const bars = drawLeaders(pen);
  if (!tables.isSummary) drawSteps(pen, bars);
  nameLeaders(pen, bars);
  finishArrows(pen, arrows);
  drawStops(pen);
  drawMarks(pen);
  drawViolations(pen);
  if (found !== undefined) drawFound(pen, found);
  if (trace !== undefined) drawTrace(pen, trace);
  if (shownUs !== undefined) drawPlayhead(pen, shownUs);
  context.restore();
  drawLabels(pen, labels);
  if (numbered !== undefined) drawNumbered(pen, numbered);
  return labels;
}

const NAME_COLUMN_PX = 24;

function drawLaneNames({ context, lanes, palette }: Pen): void {
  const { commits, clients, nodes, left } = lanes;
  const nameX = left > 64 ? 20 : 12;
  context.font = palette.font;
  context.fillStyle = palette.inkSoft;
  for (const { label, y } of [...clients, commits]) if (label !== '') context.fillText(label, nameX, y);
  context.font = palette.boldFont;
  context.fillStyle = palette.ink;
  // The names of thin lanes stand in two columns. With even more nodes some names have no room.
  const height = nodes[0]?.height ?? MIN_NAMED_LANE_PX;
  const isThin = height < MIN_NAMED_LANE_PX;
  const hasColumns = isThin && 2 * height >= MIN_NAMED_LANE_PX && left >= nameX + 2 * NAME_COLUMN_PX;
  const every = isThin && !hasColumns ? Math.ceil((MIN_NAMED_LANE_PX + 3) / height) : 1;
  for (const [place, { label, y }] of nodes.entries()) {
    if (place % every === 0) context.fillText(label, nameX + (hasColumns ? (place % 2) * NAME_COLUMN_PX : 0), y + 0.5);
  }
}

/** Says from when on the timeline still holds all events. Of earlier ones only the outline is left. */
function drawDropped({ context, lanes, palette, tables, window, x }: Pen): void {
  const { timeline, whole, heldFromUs } = tables;
  if (heldFromUs <= window.fromUs || timeline !== whole) return;
  const place = Math.min(x(heldFromUs), lanes.right);
  context.fillStyle = palette.line;
  context.fillRect(place - 1, lanes.top, 1, lanes.bottom - lanes.top);
  context.fillStyle = palette.inkSoft;
  // The lane of the clients is empty there. Those of the nodes are not.
  const [client] = lanes.clients;
  if (client === undefined) return;
  const text = `Messages are kept from ${formatMoment(heldFromUs, 100_000)} on.`;
  const width = widthOf(context, text);
  if (width + 12 < place - lanes.left) context.fillText(text, place - width - 6, client.y);
}

function drawPlayhead({ context, lanes, palette, x }: Pen, shownUs: number): void {
  context.fillStyle = palette.ink;
  context.fillRect(x(shownUs) - 1, lanes.top, 2, lanes.bottom - lanes.top);
  fillDots(context, [x(shownUs), lanes.top - 2], 6);
}
