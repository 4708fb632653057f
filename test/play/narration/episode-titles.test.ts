import { expect, it } from 'vitest';
import { defaultRunConfig } from '../../../src/core/run/run.ts';
import { ScenarioPlayer } from '../../../src/learn/stories/scenario-player.ts';
import type { ToldEpisode } from '../../../src/play/reports/report-episodes.ts';
import { reportOn } from '../../support/reported.ts';

/** The steps begin at the moment of n5's election. */
function tell(steps: string): readonly ToldEpisode[] {
  const player = new ScenarioPlayer({ seed: 1, config: { ...defaultRunConfig, manualElections: true } });
  for (const line of `timeout 5; until leader; ${steps}`.split('; ')) player.step(line);
  return reportOn(player.outcome().run).report.episodes;
}

it.each([
  [
    'an action interrupts an election',
    'kill 5; wait 50ms; timeout 1; wait 10ms; revive 5',
    ['n5 is killed', 'n1 times out, and an election begins', 'n5 returns, and n1 takes over'],
  ],
  ['an action interrupts a write', 'x=1; wait 10ms; kill 2', ['x=1 is sent', 'n2 is killed; x=1 is committed']],
  [
    'writes are sent during an election',
    'timeout 1; wait 30ms; a=1; b=2; c=3; d=4',
    ['n1 times out and takes over; 4 writes are committed'],
  ],
  [
    'only one of two writes succeeds',
    'kill 1; wait 10ms; x=1 on 1; y=2 on 5',
    ['n1 is killed', 'x=1 is sent, and y=2 is committed'],
  ],
  [
    'a write is sent between a timeout and its election',
    'kill 5; wait 50ms; timeout 1; x=1 on 5',
    ['n5 is killed', 'n1 times out; x=1 is sent; n1 takes over'],
  ],
  ['a write is sent under a load', 'load 2 every 50; wait 200ms; x=1', ['A steady load starts; x=1 is committed']],
])('the titles name each leader and each write when %s', (_, steps, titles) => {
  const [, ...episodes] = tell(`wait 200ms; ${steps}; wait 400ms`);
  expect(episodes.map(({ title }) => title)).toEqual(titles);
});

it('a write right after an election is in its title', () => {
  expect(tell('x=5; wait 300ms')).toMatchObject([{ title: 'n5 wins the first election; x=5 is committed' }]);
});

it('the time of a write does not grow while a node that is cut off campaigns', () => {
  const steps = 'wait 200ms; elections auto; isolate 1; wait 400ms; x=1 on 5; wait 300ms';
  expect(tell(`${steps}; wait 900ms`).at(-1)?.time).toBe(tell(steps).at(-1)?.time);
});

it.each([
  [
    'has more nodes, but fewer voters',
    'demote 1; wait 300ms; demote 2; wait 300ms; split 1 2 5 | 3 4',
    /^n1, n2 and n5 are split off/,
  ],
  ['has half of the voters', 'demote 1; wait 300ms; split 2 3 | 1 4 5', /^n1, n4 and n5 are split off/],
])('the side of the leader is split off if it %s', (_, steps, title) => {
  expect(tell(`wait 200ms; ${steps}; wait 100ms`).at(-1)?.title).toMatch(title);
});
