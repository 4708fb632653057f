import { describe, expect, it } from 'vitest';
import { BoundedList, BoundedMap, isSameEntry } from '../../../../src/core/check/invariants/tracked-cluster.ts';
import { configurationOf, type Entry } from '../../../../src/core/raft/types.ts';
import { noOp, put } from '../../timeline/samples.ts';

describe('isSameEntry', () => {
  it('accepts a copy of an entry', () => {
    expect(isSameEntry(put(3, 2), structuredClone(put(3, 2)))).toBe(true);
    const configuration = configurationOf(['n1', 'n2']);
    const one: Entry = { type: 'configuration', index: 1, term: 1, configuration };
    expect(isSameEntry(one, structuredClone(one))).toBe(true);
    expect(isSameEntry(one, { ...one, configuration: configurationOf(['n2', 'n1']) })).toBe(false);
  });

  it('rejects an entry with a different or missing part, unless the part is undefined', () => {
    expect(isSameEntry(put(3, 2), put(3, 2, 'x', 'other'))).toBe(false);
    expect(isSameEntry(put(3, 2), noOp(3, 2))).toBe(false);
    const command = (value: unknown): Entry => ({ type: 'command', index: 1, term: 1, command: value });
    expect(isSameEntry(command({ a: 1 }), command({ a: 1, b: undefined }))).toBe(true);
    expect(isSameEntry(command({ a: 1 }), command({ a: 1, b: 2 }))).toBe(false);
    expect(isSameEntry(command([1]), command({ 0: 1 }))).toBe(false);
  });
});

describe('BoundedMap', () => {
  it('forgets the key that was inserted first', () => {
    const map = new BoundedMap<string, number>(2);
    map.set('a', 1);
    map.set('b', 2);
    map.set('a', 3);
    map.set('c', 4);
    expect([...map.entries()]).toEqual([
      ['b', 2],
      ['c', 4],
    ]);
    expect([map.get('a'), map.get('b')]).toEqual([undefined, 2]);
  });
});

describe('BoundedList', () => {
  it('keeps at least the last numbers up to its limit, and at most twice as many', () => {
    const list = new BoundedList<string>(3);
    for (let number = 10; number <= 16; number += 1) list.set(number, `v${number}`);
    expect([13, 14, 15, 16, 17].map((number) => list.get(number))).toEqual([undefined, 'v14', 'v15', 'v16', undefined]);
  });

  it('takes numbers out of order, but none that is too old', () => {
    const list = new BoundedList<string>(3);
    for (const number of [10, 12, 8, 6]) list.set(number, `v${number}`);
    expect([6, 8, 9, 10, 11, 12].map((number) => list.get(number))).toEqual([
      undefined,
      'v8',
      undefined,
      'v10',
      undefined,
      'v12',
    ]);
  });
});
