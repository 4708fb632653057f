import { it } from 'vitest';
import { listSeeds, scaled } from '../../support/scale.ts';
import { useAtRandom } from './random-use/use-at-random.ts';

const STEPS = Math.max(50, scaled(100));

it.each(listSeeds(9))(
  'the screen agrees with the nodes while a person clicks and types at random, with seed %i',
  (seed) => useAtRandom(seed, STEPS),
);
