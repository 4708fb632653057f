import { expect, it } from 'vitest';
import { commonTimes, compareClocks } from '../../src/inspect/facts/clocks.ts';
import type { LogEvent } from '../../src/inspect/model/evidence.ts';

/** n1 asks n2 for its vote in term 2, and the request takes 3 ms. */
const electionAt = (ms: number, aheadMs = 0) =>
  [
    { member: 'n1', path: 'n1.log', writtenMs: ms, precisionMs: 1, change: { send: { id: '2 n1 n2' } } },
    { member: 'n2', path: 'n2.log', writtenMs: ms + 3 + aheadMs, precisionMs: 1, change: { receive: '2 n1 n2' } },
  ] as unknown as LogEvent[];

it('finds a clock that is behind', () => {
  expect(compareClocks(electionAt(10_000, -5_000))).toMatchObject([{ member: 'n2', of: 'n1', aheadMs: -4_996 }]);
});

it('blames no clock if a cluster that was founded again repeats a term', () => {
  const events = [...electionAt(1_000), ...electionAt(60_000)];
  expect(compareClocks(events)).toEqual([]);
  expect(commonTimes(events, [])).toEqual([1_000, 1_003, 60_000, 60_003]);
});
