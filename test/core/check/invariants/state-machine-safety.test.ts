import { describe, expect, it } from 'vitest';
import { MAX_KEPT_CHANGES, ReferenceStore } from '../../../../src/core/check/invariants/state-machine-safety.ts';

describe('ReferenceStore', () => {
  it('follows the first report of each index and keeps keys in order of insertion', () => {
    const store = new ReferenceStore(false);
    store.apply(1, { key: 'y', value: '1' });
    store.apply(2, undefined);
    store.apply(2, { key: 'z', value: 'a later report' });
    store.apply(3, { key: 'x', value: '2' });
    store.apply(4, { key: 'y', value: undefined });
    expect([0, 2, 3, 4, 5].map((index) => store.at(index))).toEqual([
      [],
      [['y', '1']],
      [
        ['y', '1'],
        ['x', '2'],
      ],
      [['x', '2']],
      undefined,
    ]);
  });

  it('is unknown until a reset if the first events are missing', () => {
    const store = new ReferenceStore(true);
    store.apply(7, { key: 'x', value: '7' });
    expect(store.at(0)).toBeUndefined();
    store.reset(8, [['x', '8']]);
    store.apply(9, { key: 'x', value: '9' });
    expect([store.at(7), store.at(8), store.at(9)]).toEqual([undefined, [['x', '8']], [['x', '9']]]);
  });

  it('forgets the store at early indexes', () => {
    const store = new ReferenceStore(false);
    const last = 2 * MAX_KEPT_CHANGES + 1;
    for (let index = 1; index <= last; index += 1) store.apply(index, { key: 'x', value: String(index) });
    expect(store.at(MAX_KEPT_CHANGES - 1)).toBeUndefined();
    expect(store.at(MAX_KEPT_CHANGES)).toEqual([['x', String(MAX_KEPT_CHANGES)]]);
    expect(store.at(last)).toEqual([['x', String(last)]]);
  });
});
