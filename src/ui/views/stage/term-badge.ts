import { measureWidth } from '../../widgets/text-width.ts';
import { type Box, distance, type Point, SMALL_RADIUS, type StageLayout } from './geometry.ts';

type Size = Pick<Box, 'width' | 'height'>;

const FONT_PX = 12;

/** On a smaller node, a badge with the word "term" is wider than the node, and covers its timer. */
const MIN_WORD_RADIUS = 27;

/** True if the badges say "term 2", and not only "2". A story keeps the word longer, because it introduces it. */
export function hasTermWord({ nodeRadius, isGuided }: StageLayout): boolean {
  return nodeRadius >= (isGuided ? SMALL_RADIUS : MIN_WORD_RADIUS);
}

/** Returns the size of the badge with a node's term, and how far its middle is below that of the node. By default it is the largest. */
export function measureTermBadge(
  term: number,
  radius: number,
  hasWord = radius >= SMALL_RADIUS,
): Size & { readonly y: number } {
  return {
    y: radius + (hasWord ? 1 : 2),
    width: measureWidth(hasWord ? `term ${term}` : String(term), 'sans', FONT_PX) + (hasWord ? 16 : 10),
    height: hasWord ? 22 : 16,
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
