import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, it } from 'vitest';
import { whyNoFakeClocks } from '../../adapter/server/process/fake-clocks.ts';
import { whyNoNamespaces } from '../../adapter/server/process/network-namespaces.ts';
import { installPackage } from '../../support/installed-package.ts';
import { playLesson } from './random-lessons/play-lesson.ts';
import { listSeeds, scaled } from '../../support/scale.ts';

// Plays lessons with `host`, `join` and `leave` in network namespaces. Machines stop, sleep and change their address, and clocks
// jump, while a client writes. After each step a page must agree with the nodes, and every acknowledged write must be there.
// A seed fixes the steps, but not their timing or who leads.

/** The first steps of this seed restart a node with a later clock, and hide a voter from the page that the majority needs. */
const seeds = listSeeds(2, 65);
const STEPS = Math.min(20, scaled(70));

const why = whyNoNamespaces() ?? whyNoFakeClocks;
if (why !== undefined) {
  process.stdout.write(`Random lessons are skipped: they need network namespaces and libfaketime (${why}).\n`);
}

describe.skipIf(why !== undefined)('In a random lesson between machines', () => {
  let program = '';

  beforeAll(async () => {
    const folder = await mkdtemp(join(tmpdir(), 'whitewater-lessons-'));
    program = await installPackage(folder);
    return () => rm(folder, { recursive: true });
  });

  it.each(seeds)('the page agrees with the nodes, and no acknowledged write is lost, with seed %i', (seed) =>
    playLesson(program, seed, STEPS),
  );
});
