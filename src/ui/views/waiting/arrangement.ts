import type { Emphasis } from '../../state/emphasis.ts';
import { isMessagePointed } from '../pointing.ts';
import {
  type Box,
  CLIENT_RADIUS,
  type Point,
  type StageLayout,
  sharedArea,
  SMALL_RADIUS,
  squareAround,
} from '../stage/geometry.ts';
import { labelBox } from '../stage/ring.ts';
import { faceOf, measureFace } from './chip-face.ts';
import { type ChipRequest, forceStacks, groundOf, outerSideOf, placeStacks, type Stack } from './stacks.ts';
import type { Waiting } from './use-waiting.ts';

/** The number of messages that wait for one receiver. */
export interface Count {
  readonly to: string;
  readonly at: Point;
  readonly total: number;
}

/** The places of all waiting messages on a stage. */
export interface Arrangement {
  readonly layout: StageLayout;
  readonly waiting: readonly Waiting[];
  readonly stacks: readonly Stack[];
  /** The boxes of all chips by the ids of their messages. */
  readonly slots: ReadonlyMap<string, Box>;
  /** Empty if every message has a chip. */
  readonly counts: readonly Count[];
}

interface ArrangeOptions extends Partial<Pick<Emphasis, 'labels' | 'point'>> {
  readonly before?: Arrangement | undefined;
  /** True if the list is at hand. */
  readonly hasList?: boolean;
}

/** A narrower stage is that of a phone, where a finger needs the rows of the list. */
const NARROW_WIDTH = 560;

/** Gives every message a chip if all fit, and otherwise every receiver a count. A message that a story points at always has a chip. */
export function arrange(
  layout: StageLayout,
  waiting: readonly Waiting[],
  { before, labels, point = [], hasList = false }: ArrangeOptions = {},
): Arrangement {
  const requestOf = ({ sent, change }: Waiting): ChipRequest => {
    const face = faceOf(sent, labels, change);
    return { messageId: sent.messageId, to: sent.to, width: measureFace(face), isReply: face.isReply };
  };
  const drawn = waiting.filter(({ sent }) => layout.places.has(sent.to));
  const canHaveChips =
    layout.signs === undefined && layout.isGliding !== true && !(hasList && layout.box.width < NARROW_WIDTH);
  const kept = before?.layout === layout && before.counts.length === 0 ? before.stacks : [];
  const stacks =
    (canHaveChips ? placeStacks(layout, drawn.map(requestOf), kept) : undefined) ??
    forceStacks(layout, drawn.filter(({ sent }) => isMessagePointed(point, sent, 0)).map(requestOf));
  const slots = new Map(stacks.flatMap(({ chips }) => [...chips]));
  const counts = [...layout.places.keys()].flatMap((to) => {
    const all = waiting.filter(({ sent }) => sent.to === to);
    const at = placeCount(layout, to);
    return at === undefined || all.every(({ sent }) => slots.has(sent.messageId)) ? [] : { to, at, total: all.length };
  });
  return { layout, waiting, stacks, slots, counts };
}

/** The center of a receiver's count: at its outer side if that is free, below the badge of its votes and above its term. */
export function placeCount(layout: StageLayout, to: string): Point | undefined {
  const center = layout.places.get(to);
  const node = layout.nodes.find(({ id }) => id === to);
  // A client is at the edge of the stage.
  if (node === undefined) return center && { x: center.x, y: center.y - CLIENT_RADIUS - 6 };
  const radius = layout.nodeRadius;
  const ground = groundOf(layout, to);
  // In a tight ring, the count keeps away from the term of the neighbour above.
  const drop = radius >= SMALL_RADIUS ? 22 - radius : radius * (node.y > ground.y + ground.height / 2 ? 0.2 : -0.6);
  const outer = outerSideOf(layout, to, node);
  const places = [outer, -outer].map((side) => ({ x: node.x + side * (radius + 9), y: node.y + drop }));
  const parts = [
    ...(layout.covered ?? []),
    ...layout.clients.map((client) => squareAround(client, CLIENT_RADIUS)),
    ...layout.nodes.map((other) => (other === node ? labelBox(node, layout) : squareAround(other, radius))),
  ];
  const costs = places.map((place) => parts.reduce((sum, part) => sum + sharedArea(part, markAround(place)), 0));
  return places[costs.indexOf(Math.min(...costs))];
}

/** The size of a count's target, for a finger, and how far it reaches towards the receiver, which is a target too. */
const TARGET_SIZE = 44;
const TARGET_REACH = 16;

/** Returns the box in which a press chooses a count. It ends half way to a count that it would cover. */
export function findCountTarget(layout: StageLayout, { to, at }: Count, counts: readonly Count[]): Box {
  const side = Math.sign(at.x - (layout.places.get(to) ?? at).x);
  let left = at.x - (side > 0 ? TARGET_REACH : side < 0 ? TARGET_SIZE - TARGET_REACH : TARGET_SIZE / 2);
  let top = at.y - (side === 0 ? TARGET_SIZE - TARGET_REACH : TARGET_SIZE / 2);
  const whole = { x: left, y: top, width: TARGET_SIZE, height: TARGET_SIZE };
  let [right, bottom] = [left + TARGET_SIZE, top + TARGET_SIZE];
  for (const other of counts.filter((one) => one.to !== to && sharedArea(whole, markAround(one.at)) > 0)) {
    const [x, y] = [(at.x + other.at.x) / 2, (at.y + other.at.y) / 2];
    const isBeside = Math.abs(x - at.x) > Math.abs(y - at.y);
    if (isBeside && x > at.x) right = Math.min(right, x);
    else if (isBeside) left = Math.max(left, x);
    else if (y > at.y) bottom = Math.min(bottom, y);
    else top = Math.max(top, y);
  }
  return { x: left, y: top, width: right - left, height: bottom - top };
}

function markAround({ x, y }: Point): Box {
  return { x: x - 17, y: y - 11, width: 34, height: 22 };
}
