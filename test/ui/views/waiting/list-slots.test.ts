import { expect, it } from 'vitest';
import { arrangeRows } from '../../../../src/ui/views/waiting/list-slots.ts';

const aimAt = (row: number) => ({ row, first: 0, last: 2 });

it('keeps the rows in sight, and leaves the row under the pointer empty', () => {
  expect(arrangeRows(['a', 'b', 'c'], ['b', 'c', 'd'], aimAt(0))).toEqual([undefined, 'b', 'c', 'd']);
});

it('fills an earlier gap with a message that was out of sight', () => {
  expect(arrangeRows([undefined, 'b', 'c', 'd'], ['c', 'd', 'e'], aimAt(1))).toEqual(['d', undefined, 'c', 'e']);
});

it('adds no message under a pointer that rests below the last row', () => {
  expect(arrangeRows(['a'], ['a', 'b'], aimAt(1))).toEqual(['a', undefined, 'b']);
});

it('closes the gaps and restores the order when the pointer has left', () => {
  expect(arrangeRows(['d', undefined, 'c'], ['c', 'd'], undefined)).toEqual(['c', 'd']);
});
