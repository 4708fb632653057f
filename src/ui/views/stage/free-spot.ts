import type { NodeId } from '../../../raft/types.ts';
import { type Box, type Point, type Scene, sharedArea, squareAround } from './geometry.ts';
import { labelBox } from './ring.ts';

// Places for the controls that float over the stage.

type Size = Pick<Box, 'width' | 'height'>;

/** A covered node is worse than a covered label. */
const NODE_WEIGHT = 4;
/** How far the timer and the term reach beyond a node, in pixels. */
const RIM = 8;

/** Returns the first of the boxes that cover the least of the nodes, their labels, the clients and the names of regions. */
function findFreest(scene: Scene, boxes: readonly Box[]): Box | undefined {
  const discs = [...scene.nodes, ...scene.clients].map((place) => squareAround(place, scene.nodeRadius + RIM));
  const words = [
    ...scene.nodes.map((place) => labelBox(place, scene)),
    ...(scene.signs ?? []),
    ...(scene.notes ? [scene.notes] : []),
  ];
  const sumOf = (parts: readonly Box[], box: Box): number =>
    parts.reduce((sum, part) => sum + sharedArea(part, box), 0);
  const costs = boxes.map((box) => NODE_WEIGHT * sumOf(discs, box) + sumOf(words, box));
  return boxes[costs.indexOf(Math.min(...costs))];
}

/** The distance of a toolbar from the rim of its node, and from the edge of the stage, in pixels. */
const GAP = 22;
const EDGE = 6;

/** Returns the box of a node's toolbar: above or below the node, else beside it, else beyond all nodes. */
export function placeToolbar(scene: Scene, node: NodeId, size: Size, stage: Size): Box | undefined {
  const place = scene.places.get(node);
  if (place === undefined) return undefined;
  const { width, height } = size;
  const reach = scene.nodeRadius + GAP;
  const levels = scene.nodes.map(({ y }) => y);
  const centered = place.x - width / 2;
  const corners: readonly Point[] = [
    ...[centered, place.x - width + scene.nodeRadius, place.x - scene.nodeRadius].flatMap((x) => [
      { x, y: place.y - reach - height },
      { x, y: place.y + reach },
    ]),
    { x: place.x - reach - width, y: place.y - height / 2 },
    { x: place.x + reach, y: place.y - height / 2 },
    ...[Math.min(...levels) - reach - height, Math.max(...levels) + reach]
      .sort((one, other) => Math.abs(one - place.y) - Math.abs(other - place.y))
      .map((y) => ({ x: centered, y })),
  ];
  const inside = (at: number, room: number): number => Math.max(EDGE, Math.min(at, room - EDGE));
  return findFreest(
    scene,
    corners.map(({ x, y }) => ({ x: inside(x, stage.width - width), y: inside(y, stage.height - height), ...size })),
  );
}

/** Returns the centre of a button that stands next to one of the marks of cut links. */
export function placeBesideCuts(scene: Scene, cuts: readonly Point[], size: Size): Point | undefined {
  const { width, height } = size;
  const { box } = scene;
  const steps = [1, 2, 3].flatMap((far) => [
    { x: 0, y: far * height },
    { x: 0, y: -far * height },
    { x: far * width * 0.7, y: 0 },
    { x: -far * width * 0.7, y: 0 },
  ]);
  const boxes = steps.flatMap((step) =>
    cuts.map(({ x, y }) => ({
      x: Math.max(box.x, Math.min(x + step.x - width / 2, box.x + box.width - width)),
      y: Math.max(box.y, Math.min(y + step.y - height / 2, box.y + box.height - height)),
      ...size,
    })),
  );
  const found = findFreest(scene, boxes);
  return found && { x: found.x + width / 2, y: found.y + height / 2 };
}
