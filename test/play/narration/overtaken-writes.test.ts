import { expect, it } from 'vitest';
import { defaultRunConfig } from '../../../src/core/run/run.ts';
import { ScenarioPlayer } from '../../../src/learn/stories/scenario-player.ts';
import { captionOf, isStillTrue } from '../../../src/play/narration/moment/caption.ts';
import type { ToldEpisode } from '../../../src/play/reports/report-episodes.ts';
import { narrateSteps } from '../../support/narrated.ts';
import { reportOn } from '../../support/reported.ts';
import { checkReading, findFalseFacts, readRun } from './oracle/check-facts.ts';

const settings = { nodes: 3, manualElections: true };

/** The first write waits for the dead n1, and the second goes straight to the new leader. */
function race(first: string, second: string): string {
  return `timeout 1; wait 300ms; x=1; wait 200ms; kill 1; timeout 2; wait 200ms; x=2; wait 300ms; ${first}; wait 250ms; ${second}; wait 500ms`;
}

function play(steps: string): ScenarioPlayer['run'] {
  const player = new ScenarioPlayer({ seed: 1, config: { ...defaultRunConfig, ...settings } });
  for (const line of steps.split('; ')) player.step(line);
  return player.run;
}

function tellLast(steps: string): ToldEpisode | undefined {
  return reportOn(play(steps)).report.episodes.at(-1);
}

it.each([
  ['x=3', 'x=4', 'x=4 reached the log before x=3, so x is 3. They overlapped, so either order is correct.'],
  [
    'append x a',
    'append x b',
    'x+=b reached the log before x+=a, so x is 2ba. They overlapped, so either order is correct.',
  ],
  ['delete x', 'x=4', 'x=4 reached the log before del x, so x is unset. They overlapped, so either order is correct.'],
])('the caption says which value stays if %s is overtaken by %s', (first, second, text) => {
  expect(captionOf(narrateSteps(race(first, second), settings)).text).toBe(text);
});

it('the caption does not outlast the value', () => {
  const caption = captionOf(narrateSteps(race('x=3', 'x=4'), settings));
  expect(isStillTrue(caption, narrateSteps(`${race('x=3', 'x=4')}; x=5; wait 200ms`, settings))).toBe(false);
});

it('the episode lists the writes in the order of the log, and explains it', () => {
  const episode = tellLast(race('x=3', 'x=4'));
  expect(episode?.title).toContain('x=2, x=4 and x=3 are committed');
  expect(episode?.sentences).toContain(
    'x=4 reached the log before x=3, so x became 3. Either order is correct, because x=3 had no answer when x=4 was sent.',
  );
});

it('an episode that only counts its writes explains it too', () => {
  expect(tellLast(race('x=3', 'x=4; y=1; z=1'))?.sentences.join(' ')).toContain('x=4 reached the log before x=3');
});

it.each([
  ['has another key', 'y=4'],
  ['writes the same value', 'x=3'],
  ['changes nothing', 'cas x 7 8'],
  ['is a read', 'get x'],
])('nothing is overtaken if the later request %s', (_, second) => {
  expect(tellLast(race('x=3', second))?.sentences.join(' ')).not.toContain('reached the log before');
});

it('the oracle confirms the fact, and notices a false value', () => {
  const reading = readRun(play(race('x=3', 'x=4')));
  const judged: Record<string, number> = {};
  expect(checkReading(reading, judged)).toEqual([]);
  expect(judged['overtaking']).toBe(1);
  const facts = reading.facts.map((fact) => (fact.type === 'overtaking' ? { ...fact, value: '4' } : fact));
  expect(findFalseFacts({ ...reading, facts }).join()).toContain('overtaking.value is false');
});
