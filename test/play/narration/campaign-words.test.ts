import { expect, it } from 'vitest';
import { ScenarioPlayer } from '../../../src/learn/stories/scenario-player.ts';
import { defaultRunConfig } from '../../../src/core/run/run.ts';
import { reportOn } from '../../support/reported.ts';

it.each([
  [true, 'n2 and n3 started pre-votes without a majority in reach.'],
  [false, 'n2 and n3 campaigned without a majority in reach.'],
])('with pre-vote %s, nodes that are cut off are told as “%s”', (preVote, sentence) => {
  const player = new ScenarioPlayer({ seed: 1, config: { ...defaultRunConfig, preVote } });
  for (const line of ['timeout 1', 'wait 200ms', 'isolate 2', 'isolate 3', 'wait 2s']) player.step(line);
  expect(reportOn(player.outcome().run).report.episodes.at(-1)?.sentences).toContain(sentence);
});
