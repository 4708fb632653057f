import { inject, it } from 'vitest';
import { listCoveringSeeds } from '../../support/scale.ts';
import { DAY_TIMEOUT_MS, playDay } from './play-day.ts';
import type { Site } from './person.ts';

const STEPS = 50;

const playground: Site = {
  address: inject('siteUrl'),
  isServed: true,
  isAwake: true,
  isReal: false,
  listChoices: () => [],
  check: () => Promise.resolve(),
};

// In these seeds, attempts at a challenge are solved and left.
it.each(listCoveringSeeds(20, 0, [6, 10]))(
  'the screen agrees with the nodes, and no work is lost, during a day in the playground with seed %i',
  (seed) => playDay(playground, seed, STEPS),
  DAY_TIMEOUT_MS,
);
