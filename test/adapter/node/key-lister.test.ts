import { describe, expect, it, vi } from 'vitest';
import { KeyLister, SLICE_KEYS } from '../../../src/adapter/node/key-lister.ts';

const count = 3 * SLICE_KEYS;
const ascending = Array.from({ length: count }, (_, at) => `k${String(at).padStart(6, '0')}`);
const orders = {
  ascending,
  descending: [...ascending].reverse(),
  mixed: ascending.map((_, at) => ascending[(at * 7_919) % count] ?? ''),
};

describe('A key lister', () => {
  it.each(Object.entries(orders))(
    'selects the first keys of a range if they were created in %s order',
    async (_, keys) => {
      const lister = new KeyLister({ store: { keys: () => keys } });
      expect(await lister.list({})).toEqual(ascending);
      expect(await lister.list({ limit: 3 })).toEqual(ascending.slice(0, 3));
      expect(await lister.list({ prefix: 'k01', after: 'k019997', limit: 3 })).toEqual(['k019998', 'k019999']);
    },
  );

  it('visits one slice of keys in each turn, however many lists are requested', async () => {
    const lister = new KeyLister({ store: { keys: () => ascending } });
    let turns = 0;
    const countTurn = (): void => {
      turns += 1;
      immediate = setImmediate(countTurn);
    };
    let immediate = setImmediate(countTurn);
    await Promise.all([lister.list({ limit: 1 }), lister.list({ limit: 1 })]);
    clearImmediate(immediate);
    expect(turns).toBe(6);
  });

  it('does not read the store for a caller that has gone', async () => {
    const keys = vi.fn<() => readonly string[]>(() => ascending);
    await new KeyLister({ store: { keys } }).list({}, () => true);
    expect(keys).not.toHaveBeenCalled();
  });
});
