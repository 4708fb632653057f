import { type Box, sharedArea } from '../stage/geometry.ts';

type Size = Pick<Box, 'width' | 'height'>;

/** A part of the page, and the cost of covering one square pixel of it. */
export type Weighted = readonly [box: Box, weight: number];

const GAP = 6;
const SHIFTS = [0, 28, 56, 84, 112];
/** The cost of one pixel between a chip and its card. */
const DISTANCE_WEIGHT = 150;

/** Returns the box near a chip in which its card hides the least. */
export function placeCard(chip: Box, { width, height }: Size, bounds: Size, parts: readonly Weighted[]): Box {
  const [right, bottom] = [chip.x + chip.width, chip.y + chip.height];
  const xs = [chip.x, right - width, ...SHIFTS.flatMap((by) => [right + GAP + by, chip.x - GAP - width - by])];
  const ys = [chip.y, bottom - height, ...SHIFTS.flatMap((by) => [bottom + GAP + by, chip.y - GAP - height - by])];
  const inside = (at: number, room: number): number => Math.round(Math.max(GAP, Math.min(at, room - GAP)));
  const boxes = xs.flatMap((x) =>
    ys.map((y) => ({ x: inside(x, bounds.width - width), y: inside(y, bounds.height - height), width, height })),
  );
  const costs = boxes.map((box) => {
    const way =
      Math.max(0, box.x - right, chip.x - box.x - width) + Math.max(0, box.y - bottom, chip.y - box.y - height);
    if (sharedArea(box, chip) > 0) return Infinity;
    return parts.reduce((sum, [part, weight]) => sum + weight * sharedArea(part, box), DISTANCE_WEIGHT * way);
  });
  return boxes[costs.indexOf(Math.min(...costs))] ?? chip;
}
