import { type Box, type NodePlace, type StageLayout, squareAround } from './geometry.ts';
import { labelBox, termBox, topBadgeBox } from './ring.ts';

const GAP = 4;

/** Returns the greatest width of the badge on top of a node that covers nothing. The layout keeps at least the room for votes. */
export function badgeRoom(layout: StageLayout, place: NodePlace): number {
  const { nodeRadius, box, islands, covered = [] } = layout;
  const { x, y, height } = topBadgeBox(place, nodeRadius, 0);
  const others = layout.nodes.filter(({ id }) => id !== place.id);
  const ground = islands.find(({ nodes }) => nodes.includes(place.id)) ?? box;
  const isLevel = (one: Box): boolean => one.width > 0 && one.y < y + height && y < one.y + one.height;
  const gaps = others
    .flatMap((other) => [squareAround(other, nodeRadius), termBox(other, nodeRadius), labelBox(other, layout)])
    .concat(covered)
    .filter(isLevel)
    .map((one) => Math.max(one.x - x, x - one.x - one.width));
  // Two badges share the room between their nodes.
  const shared = others
    .filter((other) => Math.abs(other.y - place.y) < height)
    .map((other) => Math.abs(other.x - x) / 2);
  return 2 * Math.min(x - ground.x + GAP, ground.x + ground.width + GAP - x, ...gaps, ...shared) - GAP;
}
