import { expect, it } from 'vitest';
import { factTypes } from '../../../../src/play/narration/words/fact-words.ts';
import { listSeeds } from '../../../support/scale.ts';
import { reportSeeds } from '../../../core/timeline/account/oracle/report-seeds.ts';
import { checkSeed } from './check-facts.ts';

// Without TEST_SCALE these are 500.
const seeds = listSeeds(5_000);
const BATCH = 50;

const causes = {
  'step-down': [
    'return',
    'new-leader',
    'transfer',
    'removed-node',
    'candidate',
    'higher-term',
    'own-removal',
    'quorum-lost',
    'lease-lost',
  ],
  campaign: ['timeout', 'action', 'transfer', 'pre-vote'],
  outage: ['new-leader', 'same-leader', 'no-quorum', 'leader-stayed', 'failed-transfer'],
  'part of an outage': ['no-quorum', 'election', 'lease', 'transfer'],
  retry: ['no-answer', 'no-leader', 'leadership-lost', 'refused'],
};

const judged: Record<string, number> = {};

it.each(seeds.filter((_, place) => place % BATCH === 0))(
  `no fact is false or missing in the ${BATCH} runs from seed %i`,
  (first) => {
    const batch = seeds.filter((seed) => seed >= first && seed < first + BATCH);
    expect(reportSeeds(batch, (seed) => checkSeed(seed, judged))).toBe('');
  },
);

it('those runs have each kind of fact, and each cause', async ({ annotate }) => {
  await annotate(`Judged: ${JSON.stringify(judged)}`);
  const kinds = [
    // moves.slow.test.ts has these two.
    ...factTypes.filter((type) => type !== 'arrival' && type !== 'message-loss'),
    ...Object.entries(causes).flatMap(([type, all]) => all.map((cause) => `${type}: ${cause}`)),
  ];
  expect(kinds.filter((kind) => judged[kind] === undefined)).toEqual([]);
});
