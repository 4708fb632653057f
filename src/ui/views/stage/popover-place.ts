import { type Box, type Point, sharedArea } from './geometry.ts';

type Side = 'top' | 'bottom' | 'right' | 'left';

export interface PopoverPlace {
  readonly side: Side;
  /** The top left corner of the popover, from the centre of its node. */
  readonly offset: Point;
}

export interface PopoverSurroundings {
  /** The square around the node, which the tip of the arrow touches. */
  readonly anchor: Box;
  /** The popover stays within it. */
  readonly frame: Box;
  /** The areas to leave in sight, in groups. Any part of an earlier group counts for more than all of a later one. */
  readonly obstacles: readonly (readonly Box[])[];
}

/** In the order of preference. */
const SIDES: readonly Side[] = ['top', 'bottom', 'right', 'left'];
/** Where the arrow is along the edge of the popover, from 0 to 1, in the order of preference. */
const ARROW_SHARES = [0.5, 0.25, 0.75, 0, 1];

/** In pixels, as in stage.css. */
const ARROW_LENGTH = 7;
/** The least distance from the tip of the arrow to an end of the popover, in pixels. */
const ARROW_INSET = 16;
/** The least distance from the edge of the frame, in pixels. */
const EDGE = 2;

/** Returns the place at a node in which a popover of this size hides the least. */
export function placePopover(
  { width, height }: Pick<Box, 'width' | 'height'>,
  { anchor, frame, obstacles }: PopoverSurroundings,
): PopoverPlace {
  const center = { x: anchor.x + anchor.width / 2, y: anchor.y + anchor.height / 2 };
  const slide = (tip: number, length: number, share: number, from: number, room: number): number => {
    const start = tip - ARROW_INSET - share * (length - 2 * ARROW_INSET);
    return Math.max(from + EDGE, Math.min(start, from + room - EDGE - length));
  };
  const findCorner = (side: Side, share: number): Point =>
    side === 'top' || side === 'bottom'
      ? {
          x: slide(center.x, width, share, frame.x, frame.width),
          y: side === 'top' ? anchor.y - ARROW_LENGTH - height : anchor.y + anchor.height + ARROW_LENGTH,
        }
      : {
          x: side === 'left' ? anchor.x - ARROW_LENGTH - width : anchor.x + anchor.width + ARROW_LENGTH,
          y: slide(center.y, height, share, frame.y, frame.height),
        };
  const places = ARROW_SHARES.flatMap((share) =>
    SIDES.map((side) => {
      const box = { ...findCorner(side, share), width, height };
      const hidden = obstacles.map((group) => group.reduce((sum, part) => sum + sharedArea(part, box), 0));
      const costs = [width * height - sharedArea(frame, box), ...hidden].map((area) => Math.round(area));
      return { side, offset: { x: box.x - center.x, y: box.y - center.y }, costs };
    }),
  );
  const { side, offset } = places.reduce((best, place) => (isCheaper(place.costs, best.costs) ? place : best));
  return { side, offset };
}

/** The first cost that differs decides. */
function isCheaper(costs: readonly number[], others: readonly number[]): boolean {
  const differences = costs.map((cost, rank) => cost - (others[rank] ?? 0));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}
