import { expect, it } from 'vitest';
import { reportSeeds } from '../../cluster-state/oracle/report-seeds.ts';
import { inBatches, listCoveringSeeds } from '../../../support/scale.ts';
import { checkReading, type Reading, readRun } from './check-facts.ts';
import { findFalseTitles } from './check-titles.ts';
import { drawInterruptions } from './draw-interruptions.ts';

const seeds = listCoveringSeeds(1_000, 40);
const judged: Record<string, number> = {};

function checkSeed(seed: number): readonly string[] {
  const reading = readRun(drawInterruptions(seed));
  return [...checkReading(reading, {}), ...findFalseTitles(reading, judged).map((one) => `seed ${seed}: ${one}`)];
}

it.each(inBatches(seeds))('titles and facts are true and complete in the impatient runs from seed %i', (_, batch) => {
  expect(reportSeeds(batch, checkSeed)).toBe('');
});

it('actions interrupt elections and writes in those runs', async ({ annotate }) => {
  await annotate(`Judged: ${JSON.stringify(judged)}`);
  expect(judged['interrupted election']).toBeGreaterThan(seeds.length / 5);
  expect(judged['interrupted write']).toBeGreaterThan(seeds.length / 5);
});

/** The planted mistakes need the same runs whatever SEED and TEST_SCALE are. */
const readings: Reading[] = [];

it.each([
  ['an election that is cut short and called lost', /an election begins/, 'no node wins an election'],
  ['a missing leader', /, and n\d takes over/, ''],
  ['a write that is named after a later leader', /; (x=\d+ is (?:sent|committed)); (n\d takes over)/, '; $2; $1'],
  ['a missing commit', /; x=\d+ is committed$/, ''],
  ['a missing write', /; x=\d+ is sent$/, ''],
  ['a commit that is claimed too early', /is sent/, 'is committed'],
  ['a wrong count of writes', /4 writes/, '5 writes'],
  ['a time that ends before its result', / to [\d.]+ s$/, ' s'],
])('the oracle notices %s', (_, right, wrong) => {
  const isNoticed = (seed: number): boolean => {
    const reading = readings[seed] ?? readRun(drawInterruptions(seed));
    readings[seed] = reading;
    return findFalseTitles(reading, {}, (text) => text.replace(right, wrong)).length > 0;
  };
  expect([...Array.from({ length: 40 }).keys()].some(isNoticed)).toBe(true);
});
