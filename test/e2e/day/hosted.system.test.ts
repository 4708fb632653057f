import { it } from 'vitest';
import { whyNoFakeClocks } from '../../adapter/server/process/fake-clocks.ts';
import { whyNoNamespaces } from '../../adapter/server/process/network-namespaces.ts';
import { listCoveringSeeds } from '../../support/scale.ts';
import { Lesson } from './hosted/lesson.ts';
import { DAY_TIMEOUT_MS, playDay } from './play-day.ts';

const STEPS = 18;
/** Of these steps, at least so many happen to the machines and the network. */
const ROOM_STEPS = 3;

const why = whyNoNamespaces() ?? whyNoFakeClocks;
if (why !== undefined) {
  process.stdout.write(`Hosted days are skipped: they need network namespaces and libfaketime (${why}).\n`);
}

// The first seed reloads two tabs and closes one. The second has a Start over and the next day.
it.skipIf(why !== undefined).each(listCoveringSeeds(20, 0, [153, 51]))(
  'the page agrees with the nodes, and no write or work is lost, during a day on host with seed %i',
  async (seed) => playDay(await Lesson.begin(seed, ROOM_STEPS), seed, STEPS),
  DAY_TIMEOUT_MS,
);
