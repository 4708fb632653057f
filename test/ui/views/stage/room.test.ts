import { expect, it } from 'vitest';
import { nodeIds } from '../../../../src/core/timeline/run/world.ts';
import { overlaps } from '../../../../src/ui/views/stage/geometry.ts';
import { layOut } from '../../../../src/ui/views/stage/layout.ts';
import { topBadgeBox } from '../../../../src/ui/views/stage/ring.ts';
import { roomOf } from '../../../../src/ui/views/stage/room.ts';

/** Where stage.css puts the button in a window of 1366 by 650 pixels. */
const REVIVE_ALL = { x: 422, y: 16, width: 114, height: 40 };

it.each([2, 3, 4, 5, 6, 7])('in a hosted cluster of %i nodes, Revive all covers no count of votes', (count) => {
  const ids = nodeIds(count);
  const { nodes, nodeRadius } = layOut(ids, [ids], ['c1'], roomOf(792, 406, { hasTools: true, hasDevices: true }));
  expect(nodes.filter((node) => overlaps(topBadgeBox(node, nodeRadius, 90), REVIVE_ALL))).toEqual([]);
});
