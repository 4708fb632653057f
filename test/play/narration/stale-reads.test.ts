import { expect, it } from 'vitest';
import { RunChecker } from '../../../src/core/check/run-checker.ts';
import { defaultRunConfig } from '../../../src/core/run/run.ts';
import { ScenarioPlayer } from '../../../src/learn/stories/scenario-player.ts';
import { tellStaleReads } from '../../../src/ui/features/checks/stale-read-words.ts';
import { reportOn } from '../../support/reported.ts';

const OLD_LEADER = 'timeout 1; until leader; x=5; wait 200ms; isolate 1; timeout 2; wait 200ms';

function play(steps: string) {
  const player = new ScenarioPlayer({ seed: 1, config: { ...defaultRunConfig, manualElections: true } });
  for (const line of `${OLD_LEADER}; ${steps}; wait 200ms`.split('; ')) player.step(line);
  const { report, timeline } = reportOn(player.outcome().run);
  const checker = new RunChecker(timeline, timeline.config);
  checker.advance(Infinity, () => 0);
  checker.judge();
  return { episode: report.episodes.at(-1), checks: checker.report };
}

it('Checks and the episode name the acknowledged write that a stale read has missed', () => {
  const { episode, checks } = play('x=7 on 2; wait 200ms; get x via stale on 1');
  expect(checks).toMatchObject({ ended: 2, verdict: { type: 'linearizable' } });
  expect(tellStaleReads(checks.staleReads)).toBe('1 stale read is left out. It missed the acknowledged write x=7.');
  expect(episode?.title).toBe('get x is stale, and misses x=7');
  expect(episode?.sentences.join(' ')).toContain('it missed x=7, which was acknowledged before');
});

it.each([
  ['the node has the write', 'x=7 on 2; wait 200ms; get x via stale on 3'],
  ['the write is acknowledged only after the read began', 'x=7 on 2; get x via stale on 1'],
  ['the write left the same value', 'x=5 on 2; wait 200ms; get x via stale on 1'],
  ['the write has another key', 'y=7 on 2; wait 200ms; get x via stale on 1'],
  ['a compare-and-set has failed', 'cas x 1 7 on 2; wait 200ms; get x via stale on 1'],
])('a stale read is left out, but misses nothing, if %s', (_, steps) => {
  const { episode, checks } = play(steps);
  expect(checks.ended).toBe(2);
  expect(tellStaleReads(checks.staleReads)).toBe('1 stale read is left out.');
  expect(JSON.stringify([episode?.title, episode?.sentences])).not.toContain('miss');
});
