import { type Box, CLIENT_RADIUS, contains, overlaps, type Point, squareAround, type StageLayout } from './geometry.ts';
import { labelBox, termBox, topBadgeBox } from './ring.ts';

/** More open requests are only counted. */
export const MAX_ROWS = 3;
export const ROW_HEIGHT = 26;
export const LIST_WIDTH = 176;
/** A stage that is narrower is that of a phone. */
const MIN_STAGE_WIDTH = 560;
/** Room for the election timer around a node, and for a write on top of it. */
const TIMER_MARGIN = 10;
const BADGE_WIDTH = 110;

/** The box of the list, and how many requests it names. If there are more, its top line counts them. */
export interface ListPlace extends Box {
  readonly rows: number;
}

/** Finds room for the list above the client or else left of it, with as many rows as fit. Undefined if only a count fits. */
export function placeList(layout: StageLayout, client: Point, count: number): ListPlace | undefined {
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
  for (let rows = Math.min(count, MAX_ROWS); rows > 0; rows -= 1) {
    const size = { rows, width: LIST_WIDTH, height: (count > rows ? rows + 1 : rows) * ROW_HEIGHT };
    const found = [
      { ...size, x: box.x + box.width - LIST_WIDTH, y: client.y - CLIENT_RADIUS - 6 - size.height },
      { ...size, x: client.x - CLIENT_RADIUS - 6 - LIST_WIDTH, y: client.y + CLIENT_RADIUS - size.height },
    ].find((place) => contains(box, place) && !taken.some((one) => overlaps(one, place)));
    if (found !== undefined) return found;
  }
  return undefined;
}
