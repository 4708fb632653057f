import { expect, it } from 'vitest';
import { defaultRunConfig } from '../../../src/core/run/run.ts';
import { ScenarioPlayer } from '../../../src/learn/stories/scenario-player.ts';
import { describeCause } from '../../../src/ui/views/events/leader-change.tsx';
import { narrateSteps } from '../../support/narrated.ts';
import { reportOn } from '../../support/reported.ts';

/** n1 has won, and its no-op is under way. */
const ELECTED = 'timeout 1; wait 55ms';

function tellOutages(steps: string): string | undefined {
  const player = new ScenarioPlayer({ seed: 1, config: { ...defaultRunConfig, nodes: 3, manualElections: true } });
  for (const line of steps.split('; ')) player.step(line);
  return reportOn(player.run).report.facts.find(({ subject }) => subject === 'Outages')?.text;
}

it.each([
  ['the first leader is killed', `${ELECTED}; kill 1; wait 200ms; timeout 2`],
  ['the first leader is cut off for a time', `${ELECTED}; isolate 1; wait 200ms; heal`],
  ['no majority runs', 'kill 2; kill 3; wait 200ms; revive 2; timeout 1'],
])('a report has an outage if %s before the first commit', (_, steps) => {
  expect(tellOutages(`${steps}; wait 300ms`)).toMatch(
    /^Writes stopped once, for \d+ ms\. The outage began before any leader was ready\.$/,
  );
});

it('that outage counts beside a later one', () => {
  expect(
    tellOutages(`${ELECTED}; kill 1; wait 200ms; timeout 2; wait 300ms; isolate 2; wait 200ms; heal; wait 200ms`),
  ).toMatch(/^Writes stopped twice, .* The first one began before any leader was ready\./);
});

it.each(['kill 3', 'isolate 1; heal'])('“%s” before the first commit is not an outage', (steps) => {
  expect(tellOutages(`${ELECTED}; ${steps}; wait 300ms`)).toMatch(
    /^The first leader .* After that, there was no outage\.$/,
  );
});

it('the election that replaces such a leader is not listed as the first', () => {
  const steps = `${ELECTED}; kill 1; wait 200ms; timeout 2; wait 300ms`;
  const { timeline, view } = narrateSteps(steps, { nodes: 3, manualElections: true });
  expect(view.leaderChanges.map((change) => describeCause(timeline, change))).toEqual(['First election', undefined]);
});
