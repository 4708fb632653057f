// One seed with its story: STORY=1 SEED=7 TEST_SCALE=0 npx vitest run test/play/control/remote/oracle/hearing
import { expect, it } from 'vitest';
import { inBatches, listCoveringSeeds } from '../../../../support/scale.ts';
import { drawSituation } from './draw-situation.ts';
import { judge } from './judge.ts';
import { tellStory } from './story.ts';
import { watch } from './watch.ts';

const seeds = listCoveringSeeds(
  1_000,
  60,
  [95, 107, 193, 230, 273, 440, 462, 20_105, 20_178, 20_346, 20_541, 20_880, 20_905, 910_489, 910_671],
);
const judged: Record<string, number> = {};

async function checkSeed(seed: number): Promise<readonly string[]> {
  const situation = drawSituation(seed);
  const watched = await watch(situation);
  if ('STORY' in process.env) process.stdout.write(`${tellStory(situation, watched)}\n`);
  return judge(situation, watched, (met) => void (judged[met] = (judged[met] ?? 0) + 1));
}

it.each(inBatches(seeds, 20))('a page says only what it has heard in the runs from seed %i', async (_, batch) => {
  const mistakes: string[] = [];
  for (const seed of batch) {
    const found = await checkSeed(seed).catch((error: unknown) => [
      String(error instanceof Error ? error.stack : error),
    ]);
    mistakes.push(...found.map((one) => `seed ${seed}: ${one}`));
  }
  expect(mistakes.join('\n')).toBe('');
});

// The judges find the claims by their words, so other words must not pass unread.
it.skipIf(seeds.length < 60)('those pages give durations, and deny leaders and quorums', async ({ annotate }) => {
  await annotate(`Judged: ${JSON.stringify(judged)}`);
  const situations = [
    'duration',
    'total',
    'lower bound',
    'longest outage',
    'outage on time, by commands',
    'outage on time, by processes',
    'outage on time, by machines',
    'opening in an outage',
    'node that never reports',
    'other outage',
    'headline No leader',
    'headline No quorum',
  ];
  expect(situations.filter((one) => judged[one] === undefined)).toEqual([]);
});
