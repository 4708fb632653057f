import type { NodeId } from '../../../core/raft/types.ts';
import {
  between,
  type Box,
  CLIENT_RADIUS,
  contains,
  distance,
  distanceToLane,
  type Lane,
  overlaps,
  type Point,
  type StageLayout,
  squareAround,
} from './geometry.ts';
import { measureWidth } from '../../widgets/text-width.ts';
import { titleBox } from './layout.ts';

export const TAG_FONT_PX = 12;
const HEIGHT = 15;
/** The crown and the term reach this far beyond a node. */
const RIM = 7;
const GAPS = [10, 18, 28, 40, 54, 70, 90, 115];
const DIRECTIONS = 24;

interface Named {
  readonly id: NodeId;
  readonly name: string;
}

interface NameTag extends Named {
  readonly box: Box;
  /** From the rim of the node to the box. */
  readonly line: Lane;
}

/**
 * Places names beside nodes that stand too close for labels. Each takes a near free spot, if possible outside the ring, where
 * no messages travel. A name without a free spot is left out.
 */
export function placeNameTags(layout: StageLayout, named: readonly Named[]): readonly NameTag[] {
  const { nodes, nodeRadius, clients, islands, covered = [] } = layout;
  const taken = [
    ...covered,
    ...nodes.map((node) => squareAround(node, nodeRadius + RIM)),
    ...clients.map((client) => squareAround(client, CLIENT_RADIUS + 18)),
    ...islands.flatMap((island) => titleBox(island) ?? []),
  ];
  const choices = named.map(({ id, name }): readonly NameTag[] => {
    const place = layout.places.get(id);
    if (place === undefined) return [];
    const ground = islands.find((island) => island.nodes.includes(id)) ?? layout.box;
    return listSpots(place, nodeRadius, measureWidth(name, 'sans', TAG_FONT_PX) + 6, ground)
      .filter(
        ({ box, line }) =>
          contains(ground, box) &&
          !taken.some((other) => overlaps(other, box)) &&
          nodes.every((node) => node.id === id || distanceToLane(node, line) > nodeRadius + 2),
      )
      .map(({ box, line }) => ({ id, name, box, line }));
  });
  return chooseTags(choices);
}

/** Takes one tag of each list. The list with the fewest goes first, and takes the best one that leaves a choice in all others. */
function chooseTags(choices: readonly (readonly NameTag[])[]): readonly NameTag[] {
  const [first = [], ...others] = choices
    .filter((tags) => tags.length > 0)
    .sort((one, other) => one.length - other.length);
  const chosen = first.find((tag) => others.every((tags) => tags.some((other) => areApart(tag, other)))) ?? first[0];
  if (chosen === undefined) return [];
  return [chosen, ...chooseTags(others.map((tags) => tags.filter((other) => areApart(chosen, other))))];
}

function areApart(one: NameTag, other: NameTag): boolean {
  return !overlaps(one.box, other.box) && !crosses(one.line, other.box) && !crosses(other.line, one.box);
}

/** The best spot comes first. */
function listSpots(node: Point, radius: number, width: number, ground: Box): readonly Pick<NameTag, 'box' | 'line'>[] {
  const outward = Math.atan2(node.y - ground.y - ground.height / 2, node.x - ground.x - ground.width / 2);
  return GAPS.flatMap((gap) =>
    Array.from({ length: DIRECTIONS }, (_, step) => {
      const angle = outward + ((-1) ** step * Math.ceil(step / 2) * 2 * Math.PI) / DIRECTIONS;
      const [x, y] = [Math.cos(angle), Math.sin(angle)];
      const reach = (length: number): Point => ({ x: node.x + x * length, y: node.y + y * length });
      const to = reach(radius + gap);
      // The line ends on the edge of the box.
      const longer = Math.max(Math.abs(x), Math.abs(y));
      const box = {
        x: to.x + ((x / longer - 1) * width) / 2,
        y: to.y + ((y / longer - 1) * HEIGHT) / 2,
        width,
        height: HEIGHT,
      };
      return { box, line: { from: reach(radius), to } };
    }),
  );
}

function crosses({ from, to }: Lane, box: Box): boolean {
  if (!overlaps(squareAround(between(from, to, 0.5), distance(from, to) / 2 + 2), box)) return false;
  const steps = Math.ceil(distance(from, to) / 4);
  return Array.from({ length: steps + 1 }, (_, step) => between(from, to, step / steps)).some((point) =>
    overlaps(squareAround(point, 2), box),
  );
}
