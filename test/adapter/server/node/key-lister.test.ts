import { afterEach, describe, expect, it, vi } from 'vitest';
import { KeyLister, SLICE_KEYS } from '../../../../src/adapter/server/node/key-lister.ts';

const count = 3 * SLICE_KEYS;
const ascending = Array.from({ length: count }, (_, at) => `k${String(at).padStart(6, '0')}`);
const orders = {
  ascending,
  descending: [...ascending].reverse(),
  mixed: ascending.map((_, at) => ascending[(at * 7_919) % count] ?? ''),
};

afterEach(() => {
  vi.restoreAllMocks();
});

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

  it.each([
    ['one slice in each turn if slices are slow', 10, 6],
    ['all slices of one list in each turn if slices are fast', 0, 2],
  ])('visits %s', async (_, sliceMs, expectedTurns) => {
    let nowMs = 0;
    vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += sliceMs));
    const lister = new KeyLister({ store: { keys: () => ascending } });
    let turns = 0;
    const countTurn = (): void => {
      turns += 1;
      immediate = setImmediate(countTurn);
    };
    let immediate = setImmediate(countTurn);
    await Promise.all([lister.list({ limit: 1 }), lister.list({ limit: 1 })]);
    clearImmediate(immediate);
    expect(turns).toBe(expectedTurns);
  });

  it('copies the keys once for all waiting lists, and again for a list that is requested later', async () => {
    const keys = vi.fn<() => readonly string[]>().mockReturnValueOnce(['a', 'b']).mockReturnValue(['c']);
    const lister = new KeyLister({ store: { keys } });
    const lists = [lister.list({ limit: 1 }), lister.list({ after: 'a' }), lister.list({})];
    await lists[0];
    expect(await Promise.all([...lists, lister.list({})])).toEqual([['a'], ['b'], ['a', 'b'], ['c']]);
  });

  it('finishes a list that has started, and refuses one that has waited for too long', async () => {
    const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
    const keys = (): readonly string[] => {
      clock.mockReturnValue(60_000);
      return ['a'];
    };
    const lister = new KeyLister({ store: { keys } });
    expect(await Promise.all([lister.list({}), lister.list({})])).toEqual([['a'], undefined]);
    expect(await lister.list({})).toEqual(['a']);
  });

  it('does not read the store for a caller that has gone', async () => {
    const keys = vi.fn<() => readonly string[]>(() => ascending);
    await new KeyLister({ store: { keys } }).list({}, () => true);
    expect(keys).not.toHaveBeenCalled();
  });
});
