import { expect, it } from 'vitest';
import { type Box, overlaps, type Scene, squareAround } from '../../../../src/ui/views/stage/geometry.ts';
import { placeToolbar } from '../../../../src/ui/views/stage/free-spot.ts';
import { layOut } from '../../../../src/ui/views/stage/layout.ts';
import { labelBox } from '../../../../src/ui/views/stage/ring.ts';
import { roomOf } from '../../../../src/ui/views/stage/room.ts';
import {
  assignSlots,
  centerOf,
  MAX_CHIPS_EACH,
  type SlotRequest,
} from '../../../../src/ui/views/waiting/chip-slots.ts';

/** The stage in a window of 1366 by 650. */
const stage = { width: 860, height: 406 };
const room = roomOf(stage.width, stage.height, { hasTools: true, isByHand: true });
const caption = { x: 0, y: stage.height - 56, width: stage.width, height: 56 };

function createScene(count: number, cutOff = 0): Scene {
  const nodes = Array.from({ length: count }, (_, at) => `n${at + 1}`);
  return layOut(nodes, cutOff === 0 ? [nodes] : [nodes.slice(0, cutOff), nodes.slice(cutOff)], ['c1'], room);
}

function send(receivers: readonly string[], each: number, width = 132): readonly SlotRequest[] {
  return Array.from({ length: each }, (_, at) =>
    receivers.map((to) => ({ messageId: `${to} ${at}`, to, width })),
  ).flat();
}

it.each([3, 5, 7, 9].flatMap((count) => [0, 1, 2].map((cutOff) => ({ count, cutOff }))))(
  'chips cover nothing with $count nodes, of which $cutOff are cut off',
  ({ count, cutOff }) => {
    const scene = createScene(count, cutOff);
    const chips = [...assignSlots(scene, send([...scene.places.keys()], 100)).values()];
    const parts: readonly Box[] = [
      caption,
      ...room.covered,
      ...chips,
      ...scene.nodes.flatMap((node) => [squareAround(node, scene.nodeRadius + 8), labelBox(node, scene)]),
    ];
    expect(chips.length).toBeGreaterThan(3);
    expect(chips.filter((chip) => parts.some((part) => part !== chip && overlaps(part, chip)))).toEqual([]);
    expect(chips.filter(({ x, y, width }) => x < 0 || y < 0 || x + width > stage.width)).toEqual([]);
  },
);

it.each([3, 5, 7, 9])('each of %i nodes has room for a request, and its toolbar leaves them all in sight', (count) => {
  const scene = createScene(count);
  const ids = scene.nodes.map(({ id }) => id);
  const chips = [...assignSlots(scene, send(ids, 1, 144)).values()];
  expect(chips).toHaveLength(count);
  const covering = ids.filter((id) => {
    const bar = placeToolbar(scene, id, { width: 380, height: 44 }, stage, chips);
    return bar === undefined || chips.some((chip) => overlaps(chip, bar));
  });
  expect(covering).toEqual([]);
});

it('each of five nodes has room for the replies of all others', () => {
  const scene = createScene(5);
  expect(scene.nodes.map(({ id }) => assignSlots(scene, send([id], 4)).size)).toEqual([4, 4, 4, 4, 4]);
});

it('the oldest messages of a receiver get its chips', () => {
  const requests = send(['n1'], 1_000);
  expect([...assignSlots(createScene(3), requests).keys()]).toEqual(
    requests.slice(0, MAX_CHIPS_EACH).map(({ messageId }) => messageId),
  );
});

it('a delivery moves no other chip, and leaves the slot under the pointer empty', () => {
  const scene = createScene(5);
  const requests = send([...scene.places.keys()], 10);
  const before = assignSlots(scene, requests);
  for (const [clicked, box] of before) {
    const pointer = centerOf(box);
    const after = assignSlots(
      scene,
      requests.filter(({ messageId }) => messageId !== clicked),
      before,
      pointer,
    );
    expect([...before.keys()].filter((id) => after.get(id) !== before.get(id))).toEqual([clicked]);
    expect([...after.values()].filter((one) => overlaps(one, squareAround(pointer, 1)))).toEqual([]);
  }
});
