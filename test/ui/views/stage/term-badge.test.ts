import { expect, it } from 'vitest';
import { type Box, overlaps, type Point } from '../../../../src/ui/views/stage/geometry.ts';
import { measureTermBadge, moveOffTermBadge } from '../../../../src/ui/views/stage/term-badge.ts';

const node = { x: 100, y: 100 };
const chip = { width: 44, height: 24 };
const boxAround = ({ x, y }: Point, width: number, height: number): Box => ({
  x: x - width / 2,
  y: y - height / 2,
  width,
  height,
});

it.each([15, 24, 36])('a chip that reaches a node of radius %i from any side is clear of its term', (radius) => {
  const { y, width, height } = measureTermBadge(12, radius);
  const badge = boxAround({ x: node.x, y: node.y + y }, width - 1, height - 1);
  for (let angle = 0.01; angle < 2 * Math.PI; angle += 0.1) {
    const at = { x: node.x + (radius + 8) * Math.cos(angle), y: node.y + (radius + 8) * Math.sin(angle) };

    expect(overlaps(boxAround(moveOffTermBadge(at, chip, node, 12, radius), chip.width, chip.height), badge)).toBe(
      false,
    );
  }
});
