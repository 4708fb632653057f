import type { NodeId } from '../../../../core/raft/types.ts';
import { distance, type Point, type StageLayout } from '../geometry.ts';

/** A stroke keeps no points closer than this, in pixels, because a trembling hand would otherwise make a line long enough for a loop. */
const MIN_STEP = 6;

/** A longer stroke drops every second point. */
export const MAX_STROKE_POINTS = 1_000;

/** Adds the place of the pointer. It is always the last point. */
export function extendStroke(points: readonly Point[], to: Point): readonly Point[] {
  const [before, last] = [points.at(-2), points.at(-1)];
  const kept =
    before !== undefined && last !== undefined && distance(before, last) < MIN_STEP ? points.slice(0, -1) : points;
  return [...(kept.length < MAX_STROKE_POINTS ? kept : kept.filter((_, at) => at % 2 === 0)), to];
}

/** A stroke is a loop if its ends are closer than half its length. So it need not close, and a U is one too. */
export function isLoop(points: readonly Point[]): boolean {
  const [first, last] = [points[0], points.at(-1)];
  const length = points.reduce((sum, point, at) => sum + distance(points[at - 1] ?? point, point), 0);
  return first !== undefined && last !== undefined && distance(first, last) < length / 2;
}

/** Returns true if the outline, closed by a straight line, winds around the point. A loop that is drawn twice holds it too. */
export function encloses(outline: readonly Point[], { x, y }: Point): boolean {
  let winding = 0;
  let from = outline.at(-1) ?? { x, y };
  for (const to of outline) {
    const isRight = from.y <= y !== to.y <= y && from.x + ((y - from.y) / (to.y - from.y)) * (to.x - from.x) > x;
    if (isRight) winding += to.y > from.y ? 1 : -1;
    from = to;
  }
  return winding !== 0;
}

/** A stroke cuts as a line only if its ends are this far apart, in pixels. */
export const MIN_SPLIT_LINE = 40;

/**
 * Returns the nodes left and right of a stroke that goes on beyond its ends, along the straight line through them. Undefined if it
 * is too short, or leaves all nodes on one side.
 *
 * The plane is turned so that both ends lie on the x axis. The extensions are then the rest of that axis, and a place far enough
 * down is right of the stroke. A ray from a node to that place changes sides at each crossing, so an odd number of crossings
 * means left. The straight line between the ends plays no part.
 */
export function splitAlong(
  { nodes }: StageLayout,
  stroke: readonly Point[],
): readonly [readonly NodeId[], readonly NodeId[]] | undefined {
  const [first, last] = [stroke[0], stroke.at(-1)];
  if (first === undefined || last === undefined || distance(first, last) < MIN_SPLIT_LINE) return undefined;
  const [dx, dy] = [last.x - first.x, last.y - first.y];
  const turn = ({ x, y }: Point): Point => ({
    x: dx * (x - first.x) + dy * (y - first.y),
    y: dx * (y - first.y) - dy * (x - first.x),
  });
  const [path, end] = [stroke.map(turn), turn(last)];
  const isLeft = ({ x, y }: Point): boolean => {
    const crossesExtension = y < 0 && (x < 0 || x >= end.x);
    let crossings = Number(crossesExtension);
    let from = turn(first);
    for (const to of path) {
      const isBelow = from.x <= x !== to.x <= x && from.y + ((x - from.x) / (to.x - from.x)) * (to.y - from.y) > y;
      if (isBelow) crossings += 1;
      from = to;
    }
    return crossings % 2 === 1;
  };
  const left = nodes.filter((node) => isLeft(turn(node))).map(({ id }) => id);
  const right = nodes.map(({ id }) => id).filter((id) => !left.includes(id));
  return left.length === 0 || right.length === 0 ? undefined : [left, right];
}
