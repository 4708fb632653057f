import { expect, it } from 'vitest';
import { listCandidates } from '../../../src/adapter/hosted/local-port.ts';

it('the local page gets no port that browsers block, or that a local cluster expects', () => {
  expect([6_000, 6_665, 10_080, 4_301].map((first) => listCandidates(first)[0])).toEqual([6_001, 6_670, 10_081, 4_301]);
  expect(listCandidates(4_100)).not.toContain(4_101);
});
