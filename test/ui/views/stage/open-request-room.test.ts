import { expect, it } from 'vitest';
import { overlaps, squareAround, type StageLayout } from '../../../../src/ui/views/stage/geometry.ts';
import { layOut } from '../../../../src/ui/views/stage/layout.ts';
import { type ListPlace, placeList } from '../../../../src/ui/views/stage/open-request-room.ts';
import { roomOf } from '../../../../src/ui/views/stage/room.ts';

function place(width: number, height: number, count: number, apart = 0): [StageLayout, ListPlace | undefined] {
  const nodes = Array.from({ length: count }, (_, at) => `n${at + 1}`);
  const sides = apart === 0 ? [nodes] : [nodes.slice(0, apart), nodes.slice(apart)];
  const room = roomOf(width, height, { hasTools: true });
  const layout = layOut(nodes, sides, ['c1'], room);
  return [layout, placeList(layout, room.client)];
}

it.each([0, 1, 2])('a laptop lists three open requests, with %i nodes split off', (apart) => {
  expect(place(792, 406, 5, apart)[1]?.rows).toBe(3);
});

it.each([3, 5])('the list beside %i nodes keeps a margin from the edge of the stage', (count) => {
  for (const apart of [0, 1]) {
    const { x = NaN, width = NaN } = place(792, 406, count, apart)[1] ?? {};
    expect(792 - x - width).toBeGreaterThanOrEqual(8);
  }
});

it('a phone only counts them', () => {
  expect(place(390, 300, 3)[1]).toBeUndefined();
});

it.each([3, 5, 7, 9])('the list covers none of %i nodes', (count) => {
  for (const width of [620, 760, 900, 1300]) {
    for (const apart of [0, 1, 2]) {
      const [{ nodes, nodeRadius }, list] = place(width, 420, count, apart);
      expect(nodes.filter((node) => list !== undefined && overlaps(list, squareAround(node, nodeRadius)))).toEqual([]);
    }
  }
});
