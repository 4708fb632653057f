import { expect, it } from 'vitest';
import type { HistoryOperation, Value } from '../../../../src/core/check/linearizability/compiled-history.ts';
import { findMissedWrite } from '../../../../src/core/check/linearizability/missed-write.ts';
import { append, operation, read, remove, saw, swap, unknown, write } from './history-of.ts';

const first = operation('a', write('1'), [0, 1]);
const second = operation('a', write('2'), [2, 3]);

function missedBy(value: Value, ...writes: readonly HistoryOperation[]): HistoryOperation | undefined {
  const late = operation('b', read, [10, 11], saw(value));
  return findMissedWrite([...writes, late], late);
}

it('a read of an older value, or of none, has missed the last acknowledged write', () => {
  const deletion = operation('a', remove, [4, 5]);
  expect(missedBy('1', first, second)).toBe(second);
  expect(missedBy(undefined, first, second)).toBe(second);
  expect(missedBy('2', first, second, deletion)).toBe(deletion);
});

it.each([
  ['was acknowledged after the read began', operation('a', write('3'), [4, 12])],
  ['has an unknown outcome', operation('a', write('3'), [4, Infinity], unknown)],
  ['failed', operation('a', write('3'), [4, 5], { type: 'none' })],
  ['found another value', operation('a', swap('7', '3'), [4, 5], { type: 'found', value: '2' })],
])('a write that %s is not named', (_, later) => {
  expect(missedBy('1', first, second, later)).toBe(second);
});

it('no write is named if the value can come from one that followed it', () => {
  expect(missedBy('1', operation('c', write('1'), [0, 5]), second)).toBeUndefined();
});

it('a read that shows an append twice has not missed it', () => {
  const appended = operation('a', append('a'), [2, 3], saw('1a'));
  expect(missedBy('1aa', first, appended)).toBeUndefined();
  expect(missedBy('1', first, appended)).toBe(appended);
});
