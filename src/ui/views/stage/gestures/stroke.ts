import { distance, type Point } from '../geometry.ts';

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
  for (const [at, to] of outline.entries()) {
    const from = outline.at(at - 1) ?? to;
    if (from.y <= y === to.y <= y) continue;
    const crossingX = from.x + ((y - from.y) / (to.y - from.y)) * (to.x - from.x);
    if (crossingX > x) winding += to.y > from.y ? 1 : -1;
  }
  return winding !== 0;
}
