import { it } from 'vitest';
import { listSeeds, scaled } from '../../support/scale.ts';
import { useAtRandom } from './random-use/use-at-random.ts';

// Clicks and types at random in Play. After each step, the stage, the logs and the keys must agree with the nodes of a simulator
// that replays the run. A failure prints its seed, its steps and the run.

const STEPS = Math.max(50, scaled(100));

it.each(listSeeds(9))(
  'the screen agrees with the nodes while a person clicks and types at random, with seed %i',
  (seed) => useAtRandom(seed, STEPS),
);
