import { expect, it } from 'vitest';
import { ScenarioPlayer } from '../../../src/learn/stories/scenario-player.ts';
import { defaultRunConfig } from '../../../src/core/run/run.ts';
import { reportOn } from '../../support/reported.ts';

function summaryAfter(steps: string): Record<string, string> {
  const player = new ScenarioPlayer({ seed: 1, config: defaultRunConfig });
  for (const line of `timeout 1; wait 200ms; ${steps}; wait 50ms`.split('; ')) player.step(line);
  const { title, facts } = reportOn(player.outcome().run).report;
  return { title, ...Object.fromEntries(facts.map(({ subject, text }) => [subject, text])) };
}

it.each([
  ['disk 20000 on 2', 'A disk was slowed down', 'Set the disk latency'],
  ['disk 20000 on 2 3', '2 disks were slowed down', 'Set the disk latency'],
  ['disk 100 on 2; disk 200 on 2', 'A disk was slowed down twice', 'Set the disk latency'],
  ['disk 900 on 2; disk 100', '5 disks were slowed down', 'Set the disk latency'],
  ['by-hand on; heartbeat 1; drop all', '4 messages were dropped', 'Drop all'],
  ['jump 5 on 2 3', '2 clocks jumped', 'Move the clock'],
  ['disk 20000; wait 10ms; disk 5', '5 disks were slowed down', 'Set the disk latency'],
  ['slow 2000 on 1', 'A node was slowed down', 'Delay each message on n1'],
  ['jump 5000 on 2', 'A clock jumped', 'Move the clock of n2'],
  ['latency 900', 'Links were slowed down', 'latency'],
  ['loss 50', 'Links lost messages', 'loss'],
  ['kill 2; kill 3', '2 nodes were killed', 'n2 and n3 were down'],
  [
    'kill 2; wait 100ms; revive 2; kill 3; wait 100ms; revive 3',
    '2 nodes were killed',
    'n2 and n3 were each down for 100 ms.',
  ],
])('the summary names the only fault of “%s”', (steps, title, fault) => {
  const summary = summaryAfter(steps);
  expect(summary['title']).toBe(title);
  expect(summary['Faults']).toContain(fault);
});

it.each(['disk 1', 'slow 0', 'loss 0', 'latency 1'])('“%s” is not a fault', (steps) => {
  expect(summaryAfter(steps)['title']).toBe('No node failed');
});

it('a compare-and-set that found another value is not a write that the cluster has', () => {
  expect(summaryAfter('append x 1; until answered; cas x 5 6; until answered')['Writes']).toBe(
    'x+=1 was acknowledged, and the cluster still has it. cas x changed nothing, and the client was told so.',
  );
});
