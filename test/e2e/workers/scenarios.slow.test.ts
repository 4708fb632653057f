import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it } from 'vitest';
import { scaled } from '../../support/scale.ts';
import { playScenario, transcriptOf, scenarioFiles } from '../../support/scenario.ts';
import { getEvents, playInWorkers } from '../support/playground.ts';
import { openUndrawnWorkers } from './open-workers.ts';

/** Always played, because each asks something else of a worker: changed messages, restarts, clocks, new nodes and snapshots. */
const kinds = new Set([
  'changed-messages',
  'figure-8',
  'lease-under-drift',
  'membership-replace-two',
  'slow-follower-across-compaction',
]);
const files = scenarioFiles();
const chosen = [...files]
  .sort((one, other) => Number(kinds.has(other.name)) - Number(kinds.has(one.name)))
  .slice(0, Math.max(kinds.size, scaled(files.length)));

describe('Web workers produce the transcript of the scenario', () => {
  let page: Page;
  beforeAll(async () => {
    ({ page } = await openUndrawnWorkers());
  });

  it.each(chosen.map((file) => [file.name, file] as const))('%s', async (_, { scenario, transcriptPath }) => {
    const played = playScenario(scenario);
    await playInWorkers(page, played.run);
    const transcript = transcriptOf(scenario, played, await getEvents(page));
    expect(transcript).toBe(readFileSync(transcriptPath, 'utf8'));
  });
});
