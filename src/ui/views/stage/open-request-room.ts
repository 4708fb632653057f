import { type Box, CLIENT_RADIUS, overlaps, type Point, squareAround, type StageLayout } from './geometry.ts';
import { labelBox, termBox, topBadgeBox } from './ring.ts';

/** More open requests are only counted. */
const MAX_ROWS = 3;
/** A narrow row has its node below its request. It fits between the nodes of a partition and the edge of the stage. */
export const rowSizes = { wide: { width: 156, height: 30 }, narrow: { width: 60, height: 46 } };
const COUNT_HEIGHT = 20;
/** A stage that is narrower is that of a phone. */
const MIN_STAGE_WIDTH = 560;
/** Room for the election timer around a node, and for a write on top of it. */
const TIMER_MARGIN = 10;
const BADGE_WIDTH = 120;

/** The box of the list, and how many requests it can name. A line above them counts the others. */
export interface ListPlace extends Box {
  readonly rows: number;
  readonly shape: keyof typeof rowSizes;
}

/** Finds room for the list above the client, with as many rows as fit. Undefined if only a count fits. */
export function placeList(layout: StageLayout, client: Point): ListPlace | undefined {
  const { box, nodes, nodeRadius, clients, covered = [] } = layout;
  if (box.width < MIN_STAGE_WIDTH) return undefined;
  const taken = [
    ...covered,
    ...clients.map((place) => squareAround(place, CLIENT_RADIUS + 4)),
    ...nodes.flatMap((place) => [
      squareAround(place, nodeRadius + TIMER_MARGIN),
      topBadgeBox(place, nodeRadius, BADGE_WIDTH),
      termBox(place, nodeRadius),
      labelBox(place, layout),
    ]),
  ].filter(({ width }) => width > 0);
  const bottom = client.y - CLIENT_RADIUS - 6;
  // The box of the layout keeps a margin from the edge of the stage.
  const right = Math.min(client.x + rowSizes.narrow.width / 2, box.x + box.width);
  for (let rows = MAX_ROWS; rows > 0; rows -= 1) {
    for (const shape of ['wide', 'narrow'] as const) {
      const { width, height: rowHeight } = rowSizes[shape];
      const height = rows * rowHeight + COUNT_HEIGHT;
      const place = { x: right - width, y: bottom - height, width, height };
      if (place.y >= box.y && !taken.some((one) => overlaps(one, place))) return { ...place, rows, shape };
    }
  }
  return undefined;
}
