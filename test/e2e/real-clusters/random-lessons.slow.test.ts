import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, it } from 'vitest';
import { whyNoFakeClocks } from '../../server/process/fake-clocks.ts';
import { whyNoNamespaces } from '../../server/process/network-namespaces.ts';
import { installPackage } from '../../support/installed-package.ts';
import { playLesson } from './random-lessons/play-lesson.ts';

/**
 * These two draw every kind of step. Both restart a node with a later clock, and hide a voter from the page that the majority needs.
 * `LESSON_SEEDS=40,41` plays other seeds.
 */
const seeds = process.env['LESSON_SEEDS']?.split(',').map(Number) ?? [83, 90];
const STEPS = 20;
const TIMEOUT_MS = 30 * 60_000;

const why = whyNoNamespaces() ?? whyNoFakeClocks;
if (why !== undefined) {
  process.stdout.write(`Random lessons are skipped: they need network namespaces and libfaketime (${why}).\n`);
}

describe.skipIf(why !== undefined)('In a random lesson between machines', { timeout: TIMEOUT_MS }, () => {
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
