import type { NodeId } from '../../../core/raft/types.ts';
import {
  type Box,
  contains,
  distance,
  distanceToBox,
  type NodePlace,
  overlaps,
  type Point,
  type StageLayout,
  SMALL_RADIUS,
  squareAround,
} from './geometry.ts';
import { measureTermBadge } from './term-badge.ts';

export interface NodeSize extends Pick<StageLayout, 'nodeRadius' | 'labels'> {
  /** The width that is kept free for the badge on top of a large node. */
  readonly badgeWidth?: number;
  /** True if every label must be below its node. */
  readonly hasLabelsBelow?: boolean;
}

/** Above and below a node, a role is one line. The longest one is "Pre-candidate". */
const labelSizes = {
  role: { width: 96, height: 18 },
  'small-role': { width: 82, height: 15 },
  none: { width: 0, height: 0 },
  // The longest state is "Unreachable, 88 min".
  device: { width: 144, height: 36 },
  'small-device': { width: 92, height: 31 },
  'device-name': { width: 72, height: 15 },
};

/** Beside a node there is room for two short lines. */
const sideLabelSizes = { ...labelSizes, role: { width: 78, height: 34 }, 'small-role': { width: 66, height: 30 } };

/** The room that the timer and the badges need around a node: a write at its top, and its term at its bottom. */
function marginsOf({ nodeRadius }: NodeSize): { readonly top: number; readonly side: number; readonly bottom: number } {
  return nodeRadius < SMALL_RADIUS ? { top: 8, side: 7, bottom: 10 } : { top: 19, side: 14, bottom: 14 };
}

/** Returns the box of a node's label. */
export function labelBox({ x, y, labelAt }: NodePlace, size: NodeSize): Box {
  const isBeside = labelAt === 'left' || labelAt === 'right';
  const { width, height } = (isBeside ? sideLabelSizes : labelSizes)[size.labels];
  const { top, side, bottom } = marginsOf(size);
  const radius = size.nodeRadius;
  if (isBeside) {
    return {
      x: labelAt === 'left' ? x - radius - side - 2 - width : x + radius + side + 2,
      y: y - height / 2,
      width,
      height,
    };
  }
  return { x: x - width / 2, y: labelAt === 'above' ? y - radius - top - height : y + radius + bottom, width, height };
}

/** Returns the box of the badge on top of a large node, which shows its votes, a request or its lease. */
export function topBadgeBox({ x, y }: Point, nodeRadius: number, width: number): Box {
  return { x: x - width / 2, y: y - nodeRadius - 17, width, height: 24 };
}

/** Returns the box of a node's term, if that has two digits. */
export function termBox(place: Point, nodeRadius: number): Box {
  const { y, width, height } = measureTermBadge(10, nodeRadius);
  return { x: place.x - width / 2, y: place.y + y - height / 2, width, height };
}

/** Below this radius a node has no room for its term. */
export const MIN_TERM_RADIUS = 13;

/** Returns the boxes of the texts that a node can show outside of its disc. */
function listTexts(place: NodePlace, size: NodeSize): readonly Box[] {
  const { nodeRadius, labels, badgeWidth = 0 } = size;
  return [
    ...(labels === 'none' ? [] : [labelBox(place, size)]),
    ...(nodeRadius < MIN_TERM_RADIUS ? [] : [termBox(place, nodeRadius)]),
    ...(nodeRadius < SMALL_RADIUS ? [] : [topBadgeBox(place, nodeRadius, badgeWidth)]),
  ];
}

/**
 * Returns true if nothing that one node can show touches another node, the texts of that node, or a covered part. Every node keeps
 * the room for every text, so the layout holds for all roles, and does not move when they change.
 */
function isClear(places: readonly NodePlace[], box: Box, covered: readonly Box[], size: NodeSize): boolean {
  const texts = places.map((place) => listTexts(place, size));
  const timerRadius = size.nodeRadius + (size.nodeRadius < SMALL_RADIUS ? 4 : 9);
  return places.every((place, at) => {
    const parts = [squareAround(place, size.nodeRadius + 4), ...(texts[at] ?? [])];
    if (parts.some((part) => !contains(box, part) || covered.some((one) => overlaps(one, part)))) return false;
    const others = texts.filter((_, other) => other !== at).flat();
    return others.every(
      (other) => distanceToBox(place, other) >= timerRadius && !texts[at]?.some((text) => overlaps(text, other)),
    );
  });
}

/** Returns the largest ring in the box on which nodes and their texts cover nothing; undefined if there is none. */
export function fitRing(
  ids: readonly NodeId[],
  box: Box,
  covered: readonly Box[],
  turns: readonly number[],
  size: NodeSize,
): readonly NodePlace[] | undefined {
  // Messages need a way to travel.
  const apart =
    size.nodeRadius * 2 +
    (size.nodeRadius >= SMALL_RADIUS ? Math.max(36, size.nodeRadius * 1.5) : size.nodeRadius * 0.7);
  // Most sizes fail here, which takes much less time than placing the nodes.
  if (ids.length > 3 && ids.length * apart > 1.65 * (box.width + box.height - 4 * size.nodeRadius)) return undefined;
  const labellings: readonly Labelling[] =
    size.labels === 'none'
      ? ['outward']
      : ids.length < MANY
        ? ['beside', 'top-beside', 'flanks', 'outward']
        : ['flanks', 'outward'];
  const stretches = ids.length < MANY ? [size.labels === 'device' ? 1.6 : 1.3, 1.8] : [1.9, 2.5];
  for (const turn of turns) {
    for (const labelling of size.hasLabelsBelow === true ? ['below' as const] : labellings) {
      for (const stretch of stretches) {
        const places = placeOnRing(ids, box, turn, size, labelling, stretch);
        const isTight =
          ids.length > 1 && places.some((place, at) => distance(place, places.at(at - 1) ?? place) < apart);
        if (!isTight && isClear(places, box, covered, size)) return places;
      }
    }
  }
  return undefined;
}

/** From this many nodes on a ring can be a long ellipse, and the labels at its top and bottom have no room beside their nodes. */
const MANY = 7;

/** Labels are above the upper and below the lower nodes. The name says which ones are beside their nodes: all, the top, the flanks or none. `below` has all labels below. */
type Labelling = 'beside' | 'top-beside' | 'flanks' | 'outward' | 'below';

/** `turn` is the place of the first node, as a share of the ring from its top. The ring is at most `maxStretch` times as wide as high. */
export function placeOnRing(
  ids: readonly NodeId[],
  box: Box,
  turn: number,
  size: NodeSize,
  labelling: Labelling = 'outward',
  maxStretch = 1.9,
): readonly NodePlace[] {
  const count = ids.length;
  const center = { x: box.x + box.width / 2, y: box.y + box.height / 2 };
  if (count === 1) {
    return ids.map((id) => ({ id, ...center, y: center.y - labelSizes[size.labels].height / 3, labelAt: 'below' }));
  }
  const labelAt = ({ x, y }: Point, stretch: number): NodePlace['labelAt'] => {
    if (labelling === 'beside' || (labelling === 'flanks' && Math.abs(x) > 0.5 * stretch * Math.abs(y))) {
      return x < -0.01 ? 'left' : 'right';
    }
    if (labelling === 'top-beside' && y < -0.99) return 'right';
    return y < -0.01 && labelling !== 'below' ? 'above' : 'below';
  };
  const units = (stretch: number): readonly NodePlace[] =>
    anglesOf(count, turn, stretch).map((angle, at) => {
      const unit = { x: Math.sin(angle), y: -Math.cos(angle) };
      return { id: ids[at] ?? '', x: unit.x, y: unit.y, labelAt: labelAt(unit, stretch) };
    });
  const rough = radiiOf(units(1), box, size, maxStretch);
  const ring = units(count < MANY ? 1 : rough.x / rough.y);
  const radii = radiiOf(ring, box, size, maxStretch);
  const places = ring.map(({ id, x, y, labelAt: at }) => ({ id, x: x * radii.x, y: y * radii.y, labelAt: at }));
  const reaches = places.map((place) => reachOf(place, size));
  const top = Math.min(...reaches.map(({ y }) => y));
  const bottom = Math.max(...reaches.map(({ y, height }) => y + height));
  return places.map((place) => ({ ...place, x: place.x + center.x, y: place.y + center.y - (top + bottom) / 2 }));
}

/** The box of a node with its badges and its label. */
function reachOf(place: NodePlace, size: NodeSize): Box {
  const { top, side, bottom } = marginsOf(size);
  const label = labelBox(place, size);
  const radius = size.nodeRadius;
  const half = Math.max(radius + side, radius < SMALL_RADIUS ? 0 : (size.badgeWidth ?? 0) / 2);
  const [x, y] = [Math.min(label.x, place.x - half), Math.min(label.y, place.y - radius - top)];
  const right = Math.max(label.x + label.width, place.x + half);
  return { x, y, width: right - x, height: Math.max(label.y + label.height, place.y + radius + bottom) - y };
}

/** Returns the largest half axes with which a ring of these unit places fits into the box. */
function radiiOf(units: readonly NodePlace[], box: Box, size: NodeSize, stretch: number): Point {
  const reaches = units.map((unit) => ({
    unit,
    reach: reachOf({ id: unit.id, x: 0, y: 0, labelAt: unit.labelAt }, size),
  }));
  // More nodes need a longer ring. A small ring in a large box would look lost if its nodes were far apart.
  const most = size.nodeRadius * (units.length < 3 ? 2.6 : 3 + units.length * 0.8);
  let [x, y] = [most, most];
  for (const { unit, reach } of reaches) {
    const outward = unit.x < 0 ? -reach.x : reach.x + reach.width;
    if (Math.abs(unit.x) > 0.01) x = Math.min(x, (box.width / 2 - outward - 1) / Math.abs(unit.x));
    for (const upper of reaches) {
      const room = box.height - (reach.y + reach.height - upper.reach.y) - 1;
      if (unit.y - upper.unit.y > 0.01) y = Math.min(y, room / (unit.y - upper.unit.y));
    }
  }
  return {
    x: Math.max(1, Math.min(x, y * stretch)),
    y: Math.max(1, Math.min(y, units.length === 2 ? y : x * stretch)),
  };
}

const ARC_STEPS = 72;

/** Returns the angles of places at equal distances along an ellipse that is `stretch` times as wide as high. */
function anglesOf(count: number, turn: number, stretch: number): readonly number[] {
  if (stretch === 1) return Array.from({ length: count }, (_, at) => 2 * Math.PI * (turn + at / count));
  const angleAt = (step: number): number => 2 * Math.PI * (turn + step / ARC_STEPS);
  const lengths = [0];
  for (let step = 0; step < ARC_STEPS; step += 1) {
    const angle = angleAt(step + 0.5);
    lengths.push((lengths[step] ?? 0) + Math.hypot(stretch * Math.cos(angle), Math.sin(angle)));
  }
  const total = lengths.at(-1) ?? 0;
  return Array.from({ length: count }, (_, at) => {
    const wanted = (total * at) / count;
    const step = lengths.findIndex((length) => length > wanted) - 1;
    const [before = 0, after = 1] = [lengths[step], lengths[step + 1]];
    return angleAt(step + (wanted - before) / (after - before));
  });
}
