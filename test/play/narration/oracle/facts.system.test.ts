import { describe, expect, it } from 'vitest';
import type { Fact } from '../../../../src/play/narration/facts/fact.ts';
import { factTypes } from '../../../../src/play/narration/words/fact-words.ts';
import { createRandom } from '../../../../src/core/raft/random.ts';
import { listSeeds } from '../../../support/scale.ts';
import {
  checks,
  checkSeed,
  findBrokenWords,
  findFalseFacts,
  findMissingFacts,
  type Reading,
  readSeed,
} from './check-facts.ts';

const readings = new Map<number, Reading>();

/** Changes or removes the facts of a kind in staged runs, and returns the first mistakes that are then found. */
function plant(type: Fact['type'], change: object | undefined, find: (reading: Reading) => readonly string[]): string {
  for (let seed = 1; seed < 200; seed += 2) {
    const reading = readings.get(seed) ?? readSeed(seed);
    readings.set(seed, reading);
    const facts = reading.facts.flatMap((fact) =>
      fact.type === type ? (change === undefined ? [] : { ...fact, ...change }) : fact,
    );
    const mistakes = find({ ...reading, facts });
    if (mistakes.length > 0) return mistakes.join('\n');
  }
  return 'none';
}

it('each kind of fact that has words has a check', () => {
  expect(Object.keys(checks).sort()).toEqual([...factTypes].sort());
});

it('no fact is false or missing in a sample of runs', () => {
  expect(listSeeds(240).flatMap((seed) => checkSeed(seed))).toEqual([]);
});

it.each([
  ['a new leader drops the entry that added one of its voters', 1_862_970_065],
  ['a new leader drops the entry that removed a voter', 1_014_974_231],
  ['a new leader drops the entry that added it', 1_014_972_257],
  ['such a leader checks its quorum', 1_014_972_863],
  ['a joint configuration needs only one majority', 1_014_973_522],
  ['late votes elect a node in an old term', 1_014_972_896],
  ['a leader leaves out its no-op, and commits nothing between two outages', 892_898_019],
  ['a node answers a read between two entries that it applies in one step', 1_219_731_720],
  ['the reading starts between an election and its no-op', 1_463_545_862],
  ['the only voter drops the tail of its log at its election', 1_463_545_187],
])('no fact is false or missing when %s', (_, seed) => {
  expect(checkSeed(seed)).toEqual([]);
});

describe('The oracle notices', () => {
  it.each([
    ['action', 'harm', { harm: undefined }],
    ['campaign', 'cause', { cause: 'timeout' }],
    ['split-vote', 'needed', { needed: [1] }],
    ['election', 'voters', { voters: ['n1', 'n2', 'n3'] }],
    ['step-down', 'cause', { cause: { type: 'own-removal', isLearner: true } }],
    ['outage', 'start', { lengthUs: 100_000 }],
    ['truncation', 'wasCommitted', { wasCommitted: true }],
    ['catch-up', 'missed', { missed: 1 }],
    ['configuration', 'leader', { leader: 'n1' }],
    ['retry', 'cause', { cause: 'no-answer' }],
    ['append', 'rank', { rank: undefined }],
    ['late-commit', 'commit', { author: 'n1' }],
    ['outcome', 'isOverwritten', { isOverwritten: true }],
    ['snapshot', 'evidenceTypes', { evidence: [0] }],
  ] as const)('a false %s.%s', (type, claim, change) => {
    expect(plant(type, change, findFalseFacts)).toContain(`${type}.${claim} is false`);
  });

  it.each([
    'election',
    'split-vote',
    'step-down',
    'outage',
    'truncation',
    'catch-up',
    'overwrite',
    'late-commit',
    'outcome',
  ] as const)('a missing %s', (type) => {
    expect(plant(type, undefined, findMissingFacts)).toContain(`${type} is missing`);
  });

  it('a kind without a check', () => {
    expect(plant('election', { type: 'coronation' }, findFalseFacts)).toContain('coronation has no check');
  });

  it('a sentence with a gap', () => {
    expect(
      plant('election', { term: undefined }, (reading) => findBrokenWords(reading, createRandom(1, 'moments'))),
    ).toContain('undefined');
  });
});
