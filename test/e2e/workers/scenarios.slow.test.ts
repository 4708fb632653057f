import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it } from 'vitest';
import { playScenario, transcriptOf, scenarioFiles } from '../../support/scenario.ts';
import { getEvents, openPlayground, playInWorkers, stopClock } from '../support/playground.ts';

describe('Web workers produce the transcript of the scenario', () => {
  let page: Page;
  beforeAll(async () => {
    ({ page } = await openPlayground());
    await stopClock(page);
  });

  it.each(scenarioFiles().map((file) => [file.name, file] as const))('%s', async (_, { scenario, transcriptPath }) => {
    const played = playScenario(scenario);
    await playInWorkers(page, played.run);
    const transcript = transcriptOf(scenario, played, await getEvents(page));
    expect(transcript).toBe(readFileSync(transcriptPath, 'utf8'));
  });
});
