import type { NodeId } from '../../../raft/types.ts';
import type { DirectedLink } from '../../../timeline/action.ts';

/** A place on the stage, in CSS pixels from the upper left corner. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** `angle` is in radians, clockwise from the top. */
export interface NodePlace extends Point {
  readonly id: NodeId;
  readonly angle: number;
}

/** The layout of the ring. */
export interface Scene {
  readonly center: Point;
  readonly ringRadius: number;
  readonly nodeRadius: number;
  /** The place of the labels: beside the nodes where there is room, else above the upper and below the lower ones. */
  readonly labels: 'beside' | 'above-below' | 'short';
  readonly nodes: readonly NodePlace[];
  readonly clients: readonly (Point & { readonly id: string })[];
  readonly places: ReadonlyMap<string, Point>;
}

const MAX_NODE_RADIUS = 34;
const MIN_NODE_RADIUS = 9;
export const CLIENT_RADIUS = 13;
/** The space that a node's timer and votes take around it. */
const NODE_MARGIN = 20;
/** The space for a line above or below a node, and for two lines beside it. */
const LINE_HEIGHT = 22;
const BESIDE_WIDTH = 112;
/** A narrower box has room only for short labels. */
const MIN_WIDTH_FOR_LONG_LABELS = 460;
/** The distance that a label above or below a node reaches sideways. */
const SHORT_LABEL_REACH = 46;
const LONG_LABEL_REACH = 108;

/** Places the nodes on a ring as large as the box allows, n1 at the top, then clockwise. Clients are right of it, in a gap. */
export function layOut(nodes: readonly NodeId[], clients: readonly string[], box: Box): Scene {
  const beside = fitRing(nodes.length, box, true);
  const ring = beside.hasRoomBeside ? beside : fitRing(nodes.length, box, false);
  const { center, ringRadius, nodeRadius } = ring;
  const places = nodes.map((id, position): NodePlace => {
    const angle = ringAngle(position, nodes.length);
    return { id, angle, x: center.x + ringRadius * Math.sin(angle), y: center.y - ringRadius * Math.cos(angle) };
  });
  const clientPlaces = placeClients(clients, places, ring, box);
  return {
    center,
    ringRadius,
    nodeRadius,
    labels: box.width < MIN_WIDTH_FOR_LONG_LABELS ? 'short' : beside.hasRoomBeside ? 'beside' : 'above-below',
    nodes: places,
    clients: clientPlaces,
    places: new Map([...places, ...clientPlaces].map((place) => [place.id, { x: place.x, y: place.y }])),
  };
}

/** Returns whether a node at this angle is far enough to a side that its label fits beside it. */
export function fitsLabelBeside(angle: number): boolean {
  return Math.abs(Math.sin(angle)) > 0.35;
}

/** Below this radius a node has room only for its term and its name. */
export const SMALL_RADIUS = 18;

interface Ring {
  readonly center: Point;
  readonly ringRadius: number;
  readonly nodeRadius: number;
  readonly hasRoomBeside: boolean;
}

function fitRing(count: number, box: Box, labelsBeside: boolean): Ring {
  const angles = Array.from({ length: Math.max(1, count) }, (_, position) => ringAngle(position, Math.max(1, count)));
  // The lowest nodes of a pentagon are above the lowest point of its circle, so the ring can be larger.
  const lowest = Math.max(...angles.map((angle) => -Math.cos(angle)));
  const widest = Math.max(...angles.map((angle) => Math.abs(Math.sin(angle))), 0.2);
  const hasLowLabels = angles.some((angle) => Math.cos(angle) < 0 && !(labelsBeside && fitsLabelBeside(angle)));
  const heightFor = (nodeRadius: number): number =>
    box.height - 2 * (nodeRadius + NODE_MARGIN) - LINE_HEIGHT * (hasLowLabels ? 2 : 1);
  const radiusFor = (nodeRadius: number): number => {
    const around = nodeRadius + NODE_MARGIN;
    const byHeight = heightFor(nodeRadius) / (count < 2 ? 1 : 1 + lowest);
    const aside = box.width < MIN_WIDTH_FOR_LONG_LABELS ? SHORT_LABEL_REACH : LONG_LABEL_REACH;
    const byWidth = (box.width / 2 - (labelsBeside ? around : Math.max(around, aside))) / widest;
    return Math.max(nodeRadius, Math.min(byHeight, byWidth));
  };
  const roomy = radiusFor(MAX_NODE_RADIUS);
  const byNeighbour = count < 3 ? Infinity : roomy * Math.sin(Math.PI / count) * 0.6;
  const nodeRadius = Math.max(MIN_NODE_RADIUS, Math.min(MAX_NODE_RADIUS, roomy * 0.24, byNeighbour));
  const ringRadius = count < 2 ? 0 : radiusFor(nodeRadius);
  const top = box.y + nodeRadius + NODE_MARGIN + LINE_HEIGHT;
  const spare = heightFor(nodeRadius) - ringRadius * (1 + lowest);
  return {
    center: { x: box.x + box.width / 2, y: top + ringRadius + Math.max(0, spare / 2) },
    ringRadius,
    nodeRadius,
    hasRoomBeside: box.width / 2 - ringRadius * widest - nodeRadius - NODE_MARGIN >= BESIDE_WIDTH,
  };
}

/** Places clients at the right, in the widest gap between nodes. */
function placeClients(clients: readonly string[], nodes: readonly NodePlace[], ring: Ring, box: Box): Scene['clients'] {
  const { center, ringRadius, nodeRadius } = ring;
  const right = nodes.filter((node) => node.x > center.x + 1).map((node) => node.y);
  const heights = [center.y - ringRadius, ...right, center.y + ringRadius];
  const gaps = heights.slice(1).map((y, position) => ({ from: heights[position] ?? y, to: y }));
  const inside = gaps.length > 2 ? gaps.slice(1, -1) : gaps;
  const widest = inside.reduce((best, gap) => (gap.to - gap.from > best.to - best.from + 1 ? gap : best));
  const middle = right.length === 1 ? center.y + Math.max(60, ringRadius / 2) : (widest.from + widest.to) / 2;
  const x = Math.min(box.x + box.width - CLIENT_RADIUS - 14, center.x + ringRadius + nodeRadius + NODE_MARGIN + 150);
  return clients.map((id, position) => ({ id, x, y: middle + (position - (clients.length - 1) / 2) * 52 }));
}

function ringAngle(position: number, count: number): number {
  return (2 * Math.PI * position) / count;
}

export interface Lane {
  readonly from: Point;
  readonly to: Point;
}

const LANE_OFFSET = 5;

/**
 * Returns the line of messages from rim to rim, a little to the right of the middle so that the two directions do not meet.
 * Undefined if one of the two is not on the stage.
 */
export function laneOf(scene: Scene, from: string, to: string): Lane | undefined {
  const start = scene.places.get(from);
  const end = scene.places.get(to);
  if (start === undefined || end === undefined) return undefined;
  const length = distance(start, end);
  if (length === 0) return undefined;
  const along = { x: (end.x - start.x) / length, y: (end.y - start.y) / length };
  const aside = { x: -along.y * LANE_OFFSET, y: along.x * LANE_OFFSET };
  const rimOf = (id: string): number =>
    (scene.clients.some((client) => client.id === id) ? CLIENT_RADIUS : scene.nodeRadius) + 8;
  const [near, far] = [rimOf(from), rimOf(to)];
  return {
    from: { x: start.x + along.x * near + aside.x, y: start.y + along.y * near + aside.y },
    to: { x: end.x - along.x * far + aside.x, y: end.y - along.y * far + aside.y },
  };
}

export function between(from: Point, to: Point, share: number): Point {
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
}

export function distance(one: Point, other: Point): number {
  return Math.hypot(one.x - other.x, one.y - other.y);
}

/** Returns the angle of a line in degrees, clockwise from the right. */
export function angleOf(from: Point, to: Point): number {
  return (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;
}

/** Returns the distance of a point from the line between two others. */
export function distanceToSegment(point: Point, from: Point, to: Point): number {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const squared = dx * dx + dy * dy;
  if (squared === 0) return distance(point, from);
  const share = Math.max(0, Math.min(1, ((point.x - from.x) * dx + (point.y - from.y) * dy) / squared));
  return distance(point, between(from, to, share));
}

/** Returns the place of a cut on its link, 0 to 1. Links through the centre are cut beside it, so that no cuts overlap. */
export function cutShare(scene: Scene, from: NodeId, to: NodeId): number {
  const start = scene.nodes.findIndex((node) => node.id === from);
  const end = scene.nodes.findIndex((node) => node.id === to);
  const isDiameter = Math.abs(start - end) * 2 === scene.nodes.length;
  if (!isDiameter || scene.nodes.length === 2) return 0.5;
  return start < end ? 0.4 : 0.6;
}

/** Returns the places of the vote dots around a candidate, each on the side of its voter; the candidate's own points away. */
export function voteDots(
  scene: Scene,
  candidate: NodePlace,
  dotDistance: number,
): readonly (Point & { readonly id: NodeId })[] {
  return scene.nodes.map((voter) => {
    const outward = { x: Math.sin(candidate.angle), y: -Math.cos(candidate.angle) };
    const far = distance(candidate, voter);
    const toward = far === 0 ? outward : { x: (voter.x - candidate.x) / far, y: (voter.y - candidate.y) / far };
    return { id: voter.id, x: candidate.x + toward.x * dotDistance, y: candidate.y + toward.y * dotDistance };
  });
}

export type Target =
  | { readonly type: 'node'; readonly node: NodeId }
  | { readonly type: 'message'; readonly messageId: string }
  | { readonly type: 'link'; readonly link: DirectedLink }
  | { readonly type: 'client'; readonly client: string }
  | undefined;

/** Targets are larger than their marks by this distance, in pixels. */
export const REACH = { mouse: 8, finger: 18 };

/** Finds the target at a point: a node, else a message, else a client, else a link, with its nodes in the order of the ring. */
export function targetAt(
  scene: Scene,
  point: Point,
  messages: Iterable<Point & { readonly messageId: string }>,
  reach: number = REACH.mouse,
): Target {
  const node = nearest(scene.nodes, (place) => distance(place, point), scene.nodeRadius + reach);
  if (node !== undefined) return { type: 'node', node: node.id };
  const message = nearest(messages, (place) => distance(place, point), 6 + reach);
  if (message !== undefined) return { type: 'message', messageId: message.messageId };
  const client = nearest(scene.clients, (place) => distance(place, point), CLIENT_RADIUS + reach);
  if (client !== undefined) return { type: 'client', client: client.id };
  const link = nearest(linksOf(scene), ({ from, to }) => distanceToSegment(point, from, to), reach);
  return link === undefined ? undefined : { type: 'link', link: { from: link.from.id, to: link.to.id } };
}

/** Returns every pair of nodes once, in the order of the ring. */
export function linksOf(scene: Scene): readonly { readonly from: NodePlace; readonly to: NodePlace }[] {
  return scene.nodes.flatMap((from, position) => scene.nodes.slice(position + 1).map((to) => ({ from, to })));
}

function nearest<Item>(items: Iterable<Item>, far: (item: Item) => number, within: number): Item | undefined {
  let best: Item | undefined;
  let bestDistance = within;
  for (const item of items) {
    const itemDistance = far(item);
    if (itemDistance <= bestDistance) {
      best = item;
      bestDistance = itemDistance;
    }
  }
  return best;
}

/** The shortest drag that counts as a line, in pixels. */
export const MIN_SPLIT_LINE = 40;

/** Returns the nodes on each side of a line; undefined if it is too short or leaves all nodes on one side. */
export function splitAlong(
  scene: Scene,
  from: Point,
  to: Point,
): readonly [readonly NodeId[], readonly NodeId[]] | undefined {
  if (distance(from, to) < MIN_SPLIT_LINE) return undefined;
  const left = scene.nodes.filter((node) => sideOf(node, from, to) < 0).map(({ id }) => id);
  const right = scene.nodes.map(({ id }) => id).filter((id) => !left.includes(id));
  return left.length === 0 || right.length === 0 ? undefined : [left, right];
}

/** A part of the ring whose nodes are on one side of a split. Angles in radians, clockwise from the top; `from` is the smaller one. */
interface Sector {
  /** The index of the side. */
  readonly side: number;
  readonly from: number;
  readonly to: number;
}

/** Divides the ring between neighbours that are on different sides. A side can have several sectors. */
export function findSectors({ nodes }: Scene, sides: readonly (readonly NodeId[])[]): readonly Sector[] {
  const half = Math.PI / nodes.length;
  const sideAt = (position: number): number => sides.findIndex((side) => side.includes(nodes.at(position)?.id ?? ''));
  const starts = nodes.flatMap((_, position) => (sideAt(position) === sideAt(position - 1) ? [] : [position]));
  return starts.map((start, place) => {
    const next = starts[place + 1] ?? (starts[0] ?? 0) + nodes.length;
    return { side: sideAt(start), from: (2 * start - 1) * half, to: (2 * next - 1) * half };
  });
}

/** Returns a number below 0 for a point left of the line, and above 0 for one right of it. */
function sideOf(point: Point, from: Point, to: Point): number {
  return (to.x - from.x) * (point.y - from.y) - (to.y - from.y) * (point.x - from.x);
}
