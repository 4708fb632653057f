import { expect, it } from 'vitest';
import { keepOrder } from '../../../../../src/ui/views/side-order.ts';
import type { Point } from '../../../../../src/ui/views/stage/geometry.ts';
import { arrangeSides } from '../../../../../src/ui/views/stage/gestures/arrange-sides.ts';
import { arcAround, LAPTOP, stageOf } from './drawn-stage.ts';

const parse = (text: string) => text.split(' | ').map((side) => side.split(' ').map((number) => `n${number}`));
const print = (sides: readonly (readonly string[])[]) =>
  sides.map((side) => side.join(' ').replaceAll('n', '')).join(' | ');

type Stage = ReturnType<typeof stageOf>;
const dropAt =
  (node: string, x: number) =>
  ({ placeOf }: Stage) => [placeOf(node), { x, y: 200 }];
const dropOn =
  (node: string, other: string) =>
  ({ placeOf, islandOf }: Stage) => [placeOf(node), islandOf(other)];
const circle =
  (node: string) =>
  ({ placeOf, radius }: Stage) =>
    arcAround(placeOf(node), radius + 12);

it.each<[string, string, string, (stage: Stage) => readonly Point[]]>([
  ['a drop left of the ring', '1 2 3 4 5', '2 | 1 3 4 5', dropAt('n2', 20)],
  ['a drop right of the ring', '1 2 3 4 5', '1 2 3 4 | 5', dropAt('n5', 780)],
  ['a drop left of all sides', '4 5 | 1 2 3', '2 | 4 5 | 1 3', dropAt('n2', 20)],
  ['a drop right of all sides', '4 5 | 1 2 3', '4 | 1 2 3 | 5', dropAt('n5', 790)],
  ['a drop on the right side', '1 3 4 5 | 2', '1 3 4 | 2 5', dropOn('n5', 'n2')],
  ['a drop on the left side', '2 | 1 3 4 5', '2 5 | 1 3 4', dropOn('n5', 'n2')],
  ['a drop across a side', '1 3 4 | 2 | 5', '3 4 | 2 | 1 5', dropOn('n1', 'n5')],
  ['a drop that empties a side', '2 | 1 3 | 4 5', '1 3 | 2 4 5', dropOn('n2', 'n4')],
  ['a loop on the ring', '1 2 3 4 5', '1 3 4 5 | 2', circle('n2')],
  ['a loop in the left side', '1 2 3 | 4 5', '1 3 | 2 | 4 5', circle('n2')],
])('after %s, the sides %s become %s', (_, before, after, draw) => {
  const groups = parse(before);
  const stage = stageOf([{ type: 'split', groups }], 5, LAPTOP, groups);
  const plan = stage.plan(draw(stage));
  if (plan.type === 'nothing') throw new Error(plan.advice);
  expect(print(arrangeSides(plan, stage.layout, stage.world))).toBe(after);
});

it('the sides keep their order when nodes are added and removed', () => {
  expect(print(keepOrder(parse('2 3 | 1 | 4 5'), parse('7 | 4 6 | 1 | 2 3')))).toBe('2 3 | 1 | 4 6 | 7');
});
