import type { NodeId } from '../../../core/raft/types.ts';
import {
  type Box,
  distance,
  distanceToBox,
  type Point,
  type StageLayout,
  sharedArea,
  squareAround,
} from './geometry.ts';
import { labelBox } from './ring.ts';

// Places for the controls that float over the stage.

type Size = Pick<Box, 'width' | 'height'>;

/** A covered node is worse than a covered label. */
const NODE_WEIGHT = 4;
/** A covered chip cannot be clicked. */
const CHIP_WEIGHT = 40;
/** How far the timer and the term reach beyond a node, in pixels. */
const RIM = 8;

/** Returns the first of the boxes that cover the least of the nodes, their labels, the clients, the names of regions and `texts`. */
function findFreest(
  layout: StageLayout,
  boxes: readonly Box[],
  texts: readonly Box[] = [],
  costOf?: (box: Box) => number,
): Box | undefined {
  const discs = [...layout.nodes, ...layout.clients].map((place) => squareAround(place, layout.nodeRadius + RIM));
  const words = [
    ...texts,
    ...layout.nodes.map((place) => labelBox(place, layout)),
    ...(layout.signs ?? []),
    ...(layout.notes ? [layout.notes] : []),
  ];
  const sumOf = (parts: readonly Box[], box: Box): number =>
    parts.reduce((sum, part) => sum + sharedArea(part, box), 0);
  const costs = boxes.map((box) => NODE_WEIGHT * sumOf(discs, box) + sumOf(words, box) + (costOf?.(box) ?? 0));
  return boxes[costs.indexOf(Math.min(...costs))];
}

/** The distance of a toolbar from the rim of its node, and from the edge of the stage, in pixels. */
const GAP = 22;
const EDGE = 6;
const NEAR_STEPS = Array.from({ length: 41 }, (_, step) => 8 * (step - 20));
/** One pixel between a toolbar and its node costs as much as this many covered square pixels of a label. */
const WAY_WEIGHT = 20;

/** Returns the box of a node's toolbar: above or below the node, else beside it, else beyond all nodes. By hand it also avoids `chips`. */
export function placeToolbar(
  layout: StageLayout,
  node: NodeId,
  size: Size,
  stage: Size,
  chips?: readonly Box[],
): Box | undefined {
  const place = layout.nodes.find(({ id }) => id === node);
  if (place === undefined) return undefined;
  const { width, height } = size;
  const reach = layout.nodeRadius + GAP;
  const levels = layout.nodes.map(({ y }) => y);
  const centered = place.x - width / 2;
  const corners: readonly Point[] = [
    ...[centered, place.x - width + layout.nodeRadius, place.x - layout.nodeRadius].flatMap((x) => [
      { x, y: place.y - reach - height },
      { x, y: place.y + reach },
    ]),
    { x: place.x - reach - width, y: place.y - height / 2 },
    { x: place.x + reach, y: place.y - height / 2 },
    { x: centered, y: place.y + reach + labelBox(place, layout).height },
    ...[Math.min(...levels) - reach - height, Math.max(...levels) + reach]
      .sort((one, other) => Math.abs(one - place.y) - Math.abs(other - place.y))
      .map((y) => ({ x: centered, y })),
  ];
  const inside = (at: number, room: number, least = EDGE): number => Math.max(least, Math.min(at, room - EDGE));
  // On a narrow stage the headline is above the box.
  const top = Math.max(EDGE, layout.box.y + 2);
  const boxes = corners.map(({ x, y }) => ({
    x: inside(x, stage.width - width),
    y: inside(y, stage.height - height, top),
    ...size,
  }));
  if (chips === undefined) return findFreest(layout, boxes, layout.covered);
  // Chips take the usual places, and the only free one can be far from the node. So a near place may cover a label.
  const near = [-1, -0.75, -0.5, -0.25, 0].flatMap((share) =>
    NEAR_STEPS.map((step) => ({
      x: inside(place.x + reach + share * (width + 2 * reach), stage.width - width),
      y: inside(place.y + step - height / 2, stage.height - height, top),
      ...size,
    })),
  );
  const costOf = (box: Box): number =>
    chips.reduce((sum, chip) => sum + CHIP_WEIGHT * sharedArea(chip, box), WAY_WEIGHT * distanceToBox(place, box));
  return findFreest(layout, [...boxes, ...near], [], costOf);
}

/** Returns the box of a node's tooltip: the nearest one that covers the least. It can reach beyond the stage, within `bounds`. */
export function placeTooltip(
  layout: StageLayout,
  node: NodeId,
  size: Size,
  bounds: Box,
  texts: readonly Box[],
): Box | undefined {
  const place = layout.places.get(node);
  if (place === undefined) return undefined;
  const spread = (start: number, room: number): readonly number[] =>
    Array.from({ length: 25 }, (_, step) => start + EDGE + (Math.max(0, room - 2 * EDGE) * step) / 24);
  const wayTo = ({ x, y }: Point): number => distance(place, { x: x + size.width / 2, y: y + size.height / 2 });
  const boxes = spread(bounds.x, bounds.width - size.width).flatMap((x) =>
    spread(bounds.y, bounds.height - size.height).map((y) => ({ x, y, ...size })),
  );
  return findFreest(
    layout,
    boxes.sort((one, other) => wayTo(one) - wayTo(other)),
    texts,
  );
}
