import { expect, it } from 'vitest';
import { inBatches, listCoveringSeeds } from '../../../support/scale.ts';
import { reportSeeds } from '../../account/oracle/report-seeds.ts';
import { findFalseExports } from './check-exports.ts';
import { checkReading, readRun } from './check-facts.ts';
import { findFalseTitles } from './check-titles.ts';
import { drawRepairs } from './draw-repairs.ts';

const seeds = listCoveringSeeds(1_000, 30);
const judged: Record<string, number> = {};

function checkSeed(seed: number): readonly string[] {
  const reading = readRun(drawRepairs(seed));
  const mistakes = [...findFalseExports(reading, judged), ...findFalseTitles(reading)];
  return [...checkReading(reading, judged), ...mistakes.map((one) => `seed ${seed}: ${one}`)];
}

it.each(inBatches(seeds, 15))('reports of any moment are true in the repaired runs from seed %i', (_, batch) => {
  expect(reportSeeds(batch, checkSeed)).toBe('');
});

it('those reports end before answers, and after repairs during elections', async ({ annotate }) => {
  await annotate(`Judged: ${JSON.stringify(judged)}`);
  const situations = [
    'unheard after a repair',
    'heard after a repair',
    'deposed after a repair',
    'outage without a length',
    'told that the leader stayed',
    'told a majority on its side',
    'committed write without its answer',
    'uncommitted write under way',
    'write that was given up',
  ];
  expect(situations.filter((one) => judged[one] === undefined)).toEqual([]);
});
