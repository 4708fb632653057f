import { expect, it } from 'vitest';
import { KnownEntries } from '../../src/exam/core/rules/known-entries.ts';

it('keeps an entry committable if a later leader builds on an entry that it has not sent', () => {
  const entries = new KnownEntries(['n1', 'n2', 'n3']);
  const first = { type: 'no-op', index: 1, term: 1 } as const;
  const third = { type: 'no-op', index: 3, term: 2 } as const;
  entries.add({ index: 0, term: 0 }, [first]);
  entries.deliver('n2', [first], 1);
  entries.add({ index: 2, term: 1 }, [third]);
  entries.deliver('n2', [third], 2);
  expect(entries.committableAt(1)).toMatchObject({ index: 1, term: 1 });
});
