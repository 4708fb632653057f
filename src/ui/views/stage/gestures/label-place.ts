import {
  type Box,
  CLIENT_RADIUS,
  contains,
  overlaps,
  type Point,
  squareAround,
  type StageLayout,
} from '../geometry.ts';
import { labelBox } from '../ring.ts';

export const LABEL_HEIGHT = 28;

/** The timer and the badges of a node reach this far beyond its circle, in pixels. */
const NODE_MARGIN = 14;
const STEP = 14;
const MAX_STEPS = 22;

let offsets: readonly Point[] | undefined;

/** The steps from the wanted place, the nearest first. */
function listOffsets(): readonly Point[] {
  const steps = Array.from({ length: 2 * MAX_STEPS + 1 }, (_, at) => (at - MAX_STEPS) * STEP);
  offsets ??= steps
    .flatMap((y) => steps.map((x) => ({ x, y })))
    .sort((one, other) => one.x ** 2 + one.y ** 2 - other.x ** 2 - other.y ** 2);
  return offsets;
}

/**
 * Returns the box of a gesture's label, with its centre as near to `wanted` as possible. It never covers a node. If there is room,
 * it also keeps clear of `avoided` and of all other words and controls. On a full stage it lies on those, or else on the caption.
 */
export function placeLabel(layout: StageLayout, wanted: Point, width: number, avoided: readonly Box[]): Box {
  const { box, nodes, nodeRadius, clients, covered = [], signs = [] } = layout;
  const discs = nodes.map((node) => squareAround(node, nodeRadius + NODE_MARGIN));
  const others = [
    ...avoided,
    ...covered,
    ...signs,
    ...(layout.labels === 'none' ? [] : nodes.map((node) => labelBox(node, layout))),
    ...clients.map((client) => squareAround(client, CLIENT_RADIUS + NODE_MARGIN)),
  ];
  // The pointer can be far outside the stage.
  const left = Math.max(box.x, Math.min(wanted.x - width / 2, box.x + box.width - width));
  const top = Math.max(box.y, Math.min(wanted.y - LABEL_HEIGHT / 2, box.y + box.height - LABEL_HEIGHT));
  const find = (obstacles: readonly Box[]): Box | undefined => {
    for (const { x, y } of listOffsets()) {
      const label = { x: left + x, y: top + y, width, height: LABEL_HEIGHT };
      if (contains(box, label) && !obstacles.some((obstacle) => overlaps(obstacle, label))) return label;
    }
    return undefined;
  };
  return (
    find([...discs, ...others]) ?? find(discs) ?? { x: left, y: box.y + box.height + 4, width, height: LABEL_HEIGHT }
  );
}
