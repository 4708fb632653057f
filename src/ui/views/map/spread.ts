import { type Box, distance, overlaps, type Point } from '../stage/geometry.ts';

export function centerOf({ x, y, width, height }: Box): Point {
  return { x: x + width / 2, y: y + height / 2 };
}

export function boxAround({ x, y }: Point, width: number, height: number): Box {
  return { x: x - width / 2, y: y - height / 2, width, height };
}

export function grow(box: Box, sideways: number, upwards = sideways): Box {
  return boxAround(centerOf(box), box.width + 2 * sideways, box.height + 2 * upwards);
}

function keepInside(box: Box, area: Box): Box {
  return {
    ...box,
    x: Math.max(area.x, Math.min(box.x, area.x + area.width - box.width)),
    y: Math.max(area.y, Math.min(box.y, area.y + area.height - box.height)),
  };
}

/** The most boxes beside which a place is tried. The work grows with the square. */
const MAX_NEIGHBOURS = 20;

/** Returns the nearest place in the area at which the box covers none of the others; undefined if there is none. */
export function findFreeSpot(wanted: Box, taken: readonly Box[], area: Box): Box | undefined {
  const start = keepInside(wanted, area);
  // That place is the wanted one, or it touches the sides of other boxes.
  const near = taken.toSorted((one, other) => distance(one, start) - distance(other, start)).slice(0, MAX_NEIGHBOURS);
  const xs = [start.x, ...near.flatMap(({ x, width }) => [x - start.width - 1, x + width + 1])];
  const ys = [start.y, ...near.flatMap(({ y, height }) => [y - start.height - 1, y + height + 1])];
  return xs
    .flatMap((x) => ys.map((y) => keepInside({ ...start, x, y }, area)))
    .filter((box) => !taken.some((other) => overlaps(box, other)))
    .sort((one, other) => distance(one, start) - distance(other, start))[0];
}

const ROUNDS = 80;
const PUSH = 2;

/** Pushes boxes apart until they have that gap, as far as the area allows. They move as their `anchors` lie, so that north stays north. */
export function pushApart(wanted: readonly Box[], anchors: readonly Point[], gap: number, area: Box): readonly Box[] {
  let boxes = wanted;
  for (let round = 0; round < ROUNDS; round += 1) {
    boxes = boxes.map((box, at, all) => {
      let { x, y } = box;
      for (const other of all.filter((one) => one !== box && overlaps(grow(box, gap, gap / 3), one))) {
        const [here = box, there = other] = [anchors[at], anchors[all.indexOf(other)]];
        const length = distance(here, there) || 1;
        x += (PUSH * (here.x - there.x)) / length;
        y += (PUSH * (here.y - there.y)) / length;
      }
      return keepInside({ ...box, x, y }, area);
    });
  }
  return boxes;
}
