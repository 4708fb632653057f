import { expect, it } from 'vitest';
import { listSeeds } from '../../support/scale.ts';
import { Coverage } from '../../timeline/account/oracle/coverage.ts';
import { drawMembersRun } from '../../timeline/account/oracle/draw-members-run.ts';
import { checkReading, readRun } from './check-facts.ts';
import { findFalseCaptions } from './check-moves.ts';

// Without TEST_SCALE these are 100.
const seeds = listSeeds(1_000);
const BATCH = 50;
const coverage = new Coverage();
const judged: Record<string, number> = {};

function checkSeed(seed: number): readonly string[] {
  const reading = readRun(drawMembersRun(seed));
  coverage.add(reading.recording.events);
  return [...checkReading(reading, judged), ...findFalseCaptions(reading, judged).map((one) => `seed ${seed}: ${one}`)];
}

it.each(seeds.filter((_, place) => place % BATCH === 0))(
  `the words about members, reads and leases are true in the ${BATCH} runs from seed %i`,
  (first) => {
    const batch = seeds.filter((seed) => seed >= first && seed < first + BATCH);
    expect(batch.flatMap(checkSeed).join('\n')).toBe('');
  },
);

it('those runs have each situation, on the running clock and by hand', () => {
  expect(coverage.listMissing()).toEqual([]);
});
