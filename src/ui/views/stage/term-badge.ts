import { type Box, distance, type Point, SMALL_RADIUS } from './geometry.ts';

type Size = Pick<Box, 'width' | 'height'>;

/** The width of a digit in a badge, in pixels. */
const DIGIT_WIDTH = 7.8;

/** Returns the size of the badge with a node's term, and how far its middle is below that of the node. */
export function measureTermBadge(term: number, radius: number): Size & { readonly y: number } {
  const isLarge = radius >= SMALL_RADIUS;
  return {
    y: radius + (isLarge ? 1 : 2),
    width: String(term).length * DIGIT_WIDTH + (isLarge ? 46 : 10),
    height: isLarge ? 22 : 16,
  };
}

/** Moves a label straight away from a node until the node's badge does not cover it. */
export function moveOffTermBadge(at: Point, size: Size, node: Point, term: number, radius: number): Point {
  const badge = measureTermBadge(term, radius);
  const [across, down] = [at.x - node.x, at.y - node.y];
  const [reachX, reachY] = [(badge.width + size.width) / 2, (badge.height + size.height) / 2];
  if (distance(at, node) === 0 || Math.abs(across) >= reachX || Math.abs(down - badge.y) >= reachY) return at;
  const factor = Math.min(reachX / Math.abs(across), (badge.y + reachY) / Math.abs(down));
  return { x: node.x + across * factor, y: node.y + down * factor };
}
