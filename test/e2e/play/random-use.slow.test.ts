import { it } from 'vitest';
import { useAtRandom } from './random-use/use-at-random.ts';

/** `USE_SEEDS=40,41` plays other seeds. */
const seeds = process.env['USE_SEEDS']?.split(',').map(Number) ?? [2, 3, 4, 5, 6, 7, 8, 9];

it.each(seeds)('the screen agrees with the nodes while a person clicks and types at random, with seed %i', (seed) =>
  useAtRandom(seed, 100),
);
