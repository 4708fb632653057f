import { expect, it } from 'vitest';
import { encodeRecord } from '../../../src/core/kv/record.ts';
import type { Entry } from '../../../src/core/raft/types.ts';
import { decodeEntry, encodeEntry } from '../../../src/core/storage/codec.ts';

const operation = { type: 'set', key: 'x', value: 'y' };
const command = { client: 'c', sequence: 4, firstUnanswered: 3, operation, atUs: 9 };
const entry: Entry = { type: 'command', index: 7, term: 2, command };

it('a set is stored without the names of its fields, and the earlier form stays readable', () => {
  const [flat, earlier] = [encodeEntry(entry), encodeRecord(entry, 1)];
  expect(flat.length).toBeLessThan(earlier.length / 4);
  for (const record of [flat, earlier]) expect(decodeEntry(record)).toEqual({ type: 'ok', value: entry });
});

it.each([{ session: 5 }, { operation: { ...operation, type: 'append' } }])('a stored command keeps %j', (fields) => {
  const other = { ...entry, command: { ...command, ...fields } };
  expect(decodeEntry(encodeEntry(other))).toEqual({ type: 'ok', value: other });
});
