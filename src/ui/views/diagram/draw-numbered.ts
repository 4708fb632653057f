import { causeOf } from '../../../core/timeline/causes/causes.ts';
import type { EventBody } from '../../../core/timeline/events/event.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { EventPlaces } from './draw-events.ts';
import { fillDots, fillHeads, strokeLines } from './draw-messages.ts';
import { type Pen, widthOf } from './pen.ts';

/** The steps in which a run is told. */
export interface NumberedSteps {
  readonly steps: readonly { readonly atUs: number; readonly node?: string; readonly text: string }[];
  /** The last step breaks a rule. */
  readonly isFailure: boolean;
  /** The id of the message that breaks it, if one does. */
  readonly wrongMessage?: string | undefined;
}

interface Disc {
  readonly number: number;
  readonly text: string;
  /** The place of the step, and that of its number. */
  readonly at: readonly [x: number, y: number];
  x: number;
  readonly y: number;
  readonly isBroken: boolean;
}

const RADIUS_PX = 8.5;
const PITCH_PX = 2 * RADIUS_PX + 2;
/** The middle of the row above all lanes. */
const TOP_ROW_Y = RADIUS_PX + 1;
/** Lower lanes have no room for a number between them. */
const MIN_LANE_PX = 2 * PITCH_PX - 6;

/** A number for each step, with a line to its place, and with its words where they fit. */
export function drawNumbered(pen: Pen, numbered: NumberedSteps): void {
  if (numbered.isFailure) drawBlamedMessage(pen, numbered.wrongMessage);
  const rows = placeDiscs(pen, numbered);
  for (const disc of rows.flat()) drawPointer(pen, disc);
  for (const row of rows) {
    for (const [place, disc] of row.entries()) {
      drawDisc(pen, disc, (row[place + 1]?.x ?? pen.lanes.right + RADIUS_PX) - RADIUS_PX);
    }
  }
}

/** Returns the numbers in rows. Each stands above the lane of its node. Those of the network, and of low lanes, are above all lanes. */
export function placeDiscs(
  { lanes, window, x, endUs }: Pick<Pen, 'lanes' | 'window' | 'x' | 'endUs'>,
  { steps, isFailure }: NumberedSteps,
): readonly (readonly Disc[])[] {
  const rows = new Map<number, Disc[]>();
  for (const [place, { atUs, node, text }] of steps.entries()) {
    if (atUs < window.fromUs || atUs > window.toUs) continue;
    const lane = lanes.nodes.find(({ actor }) => actor === node);
    const hasOwnRow = lane !== undefined && lane.height >= MIN_LANE_PX;
    const y = hasOwnRow ? Math.max(TOP_ROW_Y + PITCH_PX - 1, lane.y - RADIUS_PX - 7) : TOP_ROW_Y;
    const isBroken = isFailure && place === steps.length - 1;
    const disc = { number: place + 1, text, at: [x(atUs), lane?.y ?? lanes.top] as const, x: x(atUs), y, isBroken };
    rows.set(y, [...(rows.get(y) ?? []), disc]);
  }
  // The playhead rests at the end.
  const right = Math.max(lanes.left + PITCH_PX, Math.min(lanes.right, x(endUs))) - RADIUS_PX - 6;
  // With room to spare, the numbers stay near their steps. Several rows need more, because their lines cross each other.
  const room = Math.max(1, Math.floor((right - lanes.left) / ((rows.size > 1 ? 2.5 : 1.5) * PITCH_PX)));
  return [...rows.values()].map((all) => {
    // In a crowded row, the last steps say most.
    const row = all.slice(-room);
    spread(row, lanes.left, right);
    return row;
  });
}

/** Moves discs apart, within the borders. */
function spread(row: readonly Disc[], left: number, right: number): void {
  let free = left;
  for (const disc of row) {
    disc.x = Math.max(disc.x, free);
    free = disc.x + PITCH_PX;
  }
  free = right;
  for (const disc of row.toReversed()) {
    disc.x = Math.min(disc.x, free);
    free = disc.x - PITCH_PX;
  }
}

function drawPointer({ context, palette }: Pen, { at, x, y, isBroken }: Disc): void {
  context.strokeStyle = isBroken ? palette.broken : palette.inkSoft;
  context.lineWidth = 1;
  strokeLines(context, [...at, x, y]);
  context.fillStyle = isBroken ? palette.broken : palette.ink;
  fillDots(context, [...at], 2);
}

function drawDisc({ context, palette }: Pen, { number, text, x, y, isBroken }: Disc, untilX: number): void {
  context.fillStyle = isBroken ? palette.broken : palette.ink;
  fillDots(context, [x, y], RADIUS_PX);
  context.font = palette.boldFont;
  context.fillStyle = palette.paper;
  context.fillText(String(number), x - widthOf(context, String(number)) / 2, y + 0.5);
  context.font = palette.font;
  const words = text.replace(/\.$/, '');
  const [fromX, width] = [x + RADIUS_PX + 3, widthOf(context, words)];
  if (fromX + width + 8 > untilX) return;
  context.fillRect(fromX, y - 7, width + 4, 14);
  context.fillStyle = palette.ink;
  context.fillText(words, fromX + 2, y + 0.5);
}

/** The moments between which time is stretched: a run waits long for timers, and then does everything within a few messages. */
export function momentsOf(timeline: Timeline, { steps, isFailure }: NumberedSteps): readonly number[] {
  const sent = timeline.at((isFailure ? findLastMessage(timeline) : undefined) ?? 0);
  return [...steps.map(({ atUs }) => atUs), sent?.atUs ?? 0, timeline.view.atUs].sort((one, other) => one - other);
}

/** The event that sent the message at which a node breaks the rule, if it does so at a message. */
function findLastMessage(timeline: Timeline): number | undefined {
  const last = timeline.at(timeline.length - 1);
  for (let index = timeline.length - 1; index >= timeline.first; index -= 1) {
    const timed = timeline.at(index);
    if (timed === undefined || timed.atUs !== last?.atUs) break;
    if (timed.event.type === 'message-received' && timed.actor === last.actor) return causeOf(timeline, index);
  }
  return undefined;
}

interface BlamedMessage {
  /** The event that sent it. */
  readonly sent: number;
  readonly from: string;
  readonly event: Extract<EventBody, { readonly type: 'message-sent' }>;
  /** False if the node only handles it wrongly. */
  readonly isWrong: boolean;
}

/** The wrong message, or else the one that the node was handling. */
export function findBlamedMessage(timeline: Timeline, wrongMessage: string | undefined): BlamedMessage | undefined {
  const place = timeline
    .slice()
    .findIndex(({ event }) => event.type === 'message-sent' && event.messageId === wrongMessage);
  const sent = place < 0 ? findLastMessage(timeline) : timeline.first + place;
  if (sent === undefined) return undefined;
  const timed = timeline.at(sent);
  return timed?.event.type === 'message-sent'
    ? { sent, from: timed.actor, event: timed.event, isWrong: place >= 0 }
    : undefined;
}

/** A run ends as its wrong message leaves. So its arrow points this far beyond the end. */
const AHEAD_PX = 18;

function drawBlamedMessage(pen: Pen, wrongMessage: string | undefined): void {
  const { context, palette, tables, lanes } = pen;
  const blamed = findBlamedMessage(tables.timeline, wrongMessage);
  if (blamed === undefined) return;
  const flown = new EventPlaces(pen).findMessage(blamed.sent);
  const receiver = lanes.nodes.find(({ actor }) => actor === blamed.event.to);
  if (flown === undefined || receiver === undefined || flown[0] < lanes.left) return;
  const [x1, y1, x2] = flown;
  const line = x2 > x1 ? flown : [x1, y1, x1 + AHEAD_PX, receiver.y];
  context.strokeStyle = blamed.isWrong ? palette.broken : palette.ink;
  context.fillStyle = context.strokeStyle;
  context.lineWidth = 2.25;
  strokeLines(context, [...line]);
  fillHeads(context, [...line]);
}
