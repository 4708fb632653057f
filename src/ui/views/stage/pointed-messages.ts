import type { AnyMessage } from '../../../core/timeline/events/event.ts';
import type { TermHues } from '../../../core/timeline/view/term-hues.ts';
import type { MessageView } from '../../../core/timeline/view/view.ts';
import type { Ink } from '../../widgets/ink.ts';
import type { DrawingContext } from '../../widgets/svg-context.ts';
import type { Emphasis } from '../../state/emphasis.ts';
import { POINTER_OUTLINE } from '../pointing.ts';
import {
  angleOf,
  angleOn,
  partOf,
  piecesOf,
  pointOn,
  type Box,
  cutShare,
  distance,
  type Lane,
  laneOf,
  overlaps,
  type Point,
  type StageLayout,
  sharedArea,
  squareAround,
} from './geometry.ts';
import { type Chip, chipOf, drawChip, measureChip } from './message-chip.ts';
import { drawBurst, drawMessage, shapeOf } from './message-mark.ts';

/** Names a message in a beginner's words. */
export function nameMessage(message: AnyMessage, labels: Emphasis['labels']): string {
  const { crossed, form } = shapeOf(message);
  const names: Record<AnyMessage['type'], string> = {
    'request-vote': 'Vote?',
    'request-vote-reply': 'No',
    'pre-vote': 'Would you vote?',
    'pre-vote-reply': crossed ? 'I would not' : 'I would',
    'timeout-now': 'Take over',
    'append-entries': form === 'heartbeat' ? 'Heartbeat' : 'Store this',
    'append-entries-reply': crossed ? 'Refused' : form === 'heartbeat' ? 'OK' : 'Stored',
    'install-snapshot': 'Snapshot',
    'install-snapshot-reply': 'Received',
    'read-index': 'Can I read?',
    'read-index-reply': crossed ? 'Refused' : 'Read',
    named: 'Message',
    'client-request': 'Write',
    'client-read': 'Read',
    'client-reply': crossed ? 'Refused' : 'Done',
  };
  return chipOf(message, labels)?.label ?? names[message.type];
}

/** The places on an arrow that are tried for its name, the best one first. */
const SHARES = [0.5, 0.6, 0.4, 0.7, 0.3];
/** How far a name moves away from an arrow in the opposite direction, in pixels. */
const SIDE_STEP = 16;
/** The free space around a name, and the size of its pointer, in pixels. */
const NAME_GAP = 4;
const POINTER_SIZE = 16;

interface Pen {
  readonly layout: StageLayout;
  readonly ink: Ink;
  readonly hues: TermHues;
  readonly labels: Emphasis['labels'];
}

/**
 * Draws each message as an arrow with a name and a pointer, and returns the places of the names. A name is near the middle of its arrow,
 * because messages that have just left a node lie on each other. A name that finds no room gives way to the message's mark.
 */
export function drawPointedMessages(
  context: DrawingContext,
  messages: readonly MessageView[],
  { layout, ink, hues, labels }: Pen,
): readonly (Point & { readonly messageId: string })[] {
  const arrows = messages.flatMap((sent) => {
    const lane = laneOf(layout, sent.from, sent.to);
    if (lane === undefined) return [];
    const reach = sent.delivery === 'cut' ? cutShare(layout, sent.from, sent.to) : 1;
    return { ...sent, lane: partOf(lane, 0, reach) };
  });
  for (const { lane, delivery } of arrows) drawArrow(context, lane, delivery === 'sent', ink);
  const discs = layout.nodes.map((node) => squareAround(node, layout.nodeRadius * 0.9));
  const taken: Box[] = [];
  const lengthOf = ({ lane }: { readonly lane: Lane }): number => distance(lane.from, lane.to);
  // The longest arrow has the most room, so it always gets its name.
  return arrows
    .sort((one, other) => lengthOf(other) - lengthOf(one))
    .map(({ messageId, message, lane, from, to }) => {
      const shape = shapeOf(message);
      const chip: Chip = chipOf(message, labels) ?? {
        label: nameMessage(message, labels),
        term: shape.term,
        kind: 'question',
      };
      const size = measureChip(context, chip);
      const [width, height] = [size.width + 2 * NAME_GAP, size.height + 2 * NAME_GAP];
      const boxAt = ({ x, y }: Point): Box => ({ x: x - width / 2, y: y - height / 2, width, height });
      const coveredAt = (at: Point): number => discs.reduce((sum, disc) => sum + sharedArea(disc, boxAt(at)), 0);
      const opposite = arrows.find((other) => other.from === to && other.to === from);
      const free = listPlaces(lane, opposite?.lane)
        .filter((at) => !taken.some((box) => overlaps(box, boxAt(at))))
        .sort((one, other) => coveredAt(one) - coveredAt(other))
        .find((at) => taken.length === 0 || coveredAt(at) === 0);
      const at = free ?? pointOn(lane, 0.5);
      context.save();
      context.translate(at.x, at.y);
      if (free !== undefined) {
        taken.push(boxAt(at));
        drawChip(context, chip, ink, hues);
        drawPointer(context, { x: size.width / 2 - 5, y: size.height / 2 - 5 }, ink);
      } else if (!taken.some((box) => overlaps(box, squareAround(at, 8)))) {
        drawPointer(context, { x: 6, y: 6 }, ink);
        drawMessage(context, shape, ink, hues, angleOf(lane.from, lane.to));
      }
      context.restore();
      return { messageId, ...at };
    });
}

/** Two opposite arrows lie close together, so each has its name on its outer side, and nearer to its sender. */
function listPlaces(lane: Lane, opposite: Lane | undefined): readonly Point[] {
  if (opposite === undefined) return SHARES.map((share) => pointOn(lane, share));
  const [own, other] = [pointOn(lane, 0.5), pointOn(opposite, 0.5)];
  const scale = SIDE_STEP / Math.max(1, distance(own, other));
  return [0.3, ...SHARES]
    .map((share) => pointOn(lane, share))
    .map(({ x, y }) => ({ x: x + (own.x - other.x) * scale, y: y + (own.y - other.y) * scale }));
}

function drawPointer(context: DrawingContext, tip: Point, ink: Ink): void {
  context.beginPath();
  context.moveTo(tip.x, tip.y);
  for (const [x, y] of POINTER_OUTLINE) context.lineTo(tip.x + x * POINTER_SIZE, tip.y + y * POINTER_SIZE);
  context.closePath();
  context.fillStyle = ink('var(--highlight)');
  context.fill();
  context.strokeStyle = ink('var(--highlight-edge)');
  context.lineWidth = 1.5;
  context.stroke();
}

/** The arrow of a message that does not arrive ends in a cross. */
export function drawArrow(context: DrawingContext, lane: Lane, isDelivered: boolean, ink: Ink): void {
  const { from, to } = lane;
  context.save();
  context.strokeStyle = ink('var(--ink-soft)');
  context.lineWidth = 2;
  context.beginPath();
  context.moveTo(from.x, from.y);
  for (const piece of piecesOf(lane)) context.lineTo(piece.to.x, piece.to.y);
  context.stroke();
  context.translate(to.x, to.y);
  context.rotate((angleOn(lane, 1) * Math.PI) / 180);
  if (isDelivered) {
    context.beginPath();
    context.moveTo(-8, -5);
    context.lineTo(0, 0);
    context.lineTo(-8, 5);
    context.stroke();
  } else drawBurst(context, 0, ink);
  context.restore();
}
