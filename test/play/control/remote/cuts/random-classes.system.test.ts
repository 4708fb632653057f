// One seed with its steps: STORY=1 SEED=7 TEST_SCALE=0 npx vitest run test/play/control/remote/cuts/random
import { afterEach, expect, it, vi } from 'vitest';
import { inBatches, listSeeds } from '../../../../support/scale.ts';
import { playClass } from './play-class.ts';

const seeds = listSeeds(400);
const met: Record<string, number> = {};

afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
  vi.useRealTimers();
});

it.each(inBatches(seeds, 10))(
  'pages show the cuts that nodes hold, and bring no healed one back, from seed %i',
  async (_, batch) => {
    const found: string[] = [];
    for (const seed of batch) {
      const { mistakes, story } = await playClass(seed, met);
      if ('STORY' in process.env) process.stdout.write(`${story.join('\n')}\n`);
      found.push(...mistakes.map((mistake) => `seed ${seed}: ${mistake}`));
    }
    expect(found.join('\n')).toBe('');
  },
);

it.each([
  ['a tab reports a link as open that a page has wished to be cut', 349],
  ['a returning page knows that a node runs before it reaches it', 373],
])('the cuts are right if %s', async (_, seed) => {
  expect((await playClass(seed, {})).mistakes).toEqual([]);
});

it.skipIf(seeds.length < 40)(
  'those classes restore cuts, and keep heals for nodes that are away',
  async ({ annotate }) => {
    await annotate(`Met: ${JSON.stringify(met)}`);
    expect(Object.keys(met)).toEqual(
      expect.arrayContaining([
        'a process gets a cut again',
        'a tab gets a cut again',
        'a heal waits',
        'a heal while a node with cuts is down',
        'a page sleeps through a heal',
        'a laptop misses a heal',
        'a cut lasts',
      ]),
    );
  },
);
