import { expect, it } from 'vitest';
import {
  type AppliedEntries,
  foldApplied,
  MAX_CHANGED_KEYS,
  MAX_DUPLICATES,
} from '../../../../src/core/timeline/view/fold-applied.ts';

/** Applies the entries at these indexes. Those at even ones are duplicates. */
function apply(indexes: readonly number[]): AppliedEntries | undefined {
  let applied: AppliedEntries | undefined;
  for (const index of indexes) {
    const isDuplicate = index % 2 === 0;
    const entry = { type: 'command', index, term: 1, command: undefined } as const;
    const change = isDuplicate ? undefined : { key: `k${index}`, value: '' };
    applied = foldApplied(applied, { type: 'applied', entry, result: undefined, change, isDuplicate });
  }
  return applied;
}

it('a node that applies its log again changes neither the order of the keys nor the duplicates', () => {
  expect(apply([1, 2, 3, 1, 2])).toMatchObject({ changedKeys: ['k3', 'k1'], duplicates: [{ index: 2 }] });
});

it('the view keeps only the latest keys and duplicates', () => {
  const applied = apply(Array.from({ length: 1_000 }, (_, at) => at + 1));
  expect([applied?.changedKeys.length, applied?.changedKeys[0]]).toEqual([MAX_CHANGED_KEYS, 'k999']);
  expect([applied?.duplicates.length, applied?.duplicates.at(-1)?.index]).toEqual([MAX_DUPLICATES, 1_000]);
});
