import { expect, it } from 'vitest';
import type { Action } from '../../../src/core/run/action.ts';
import { defaultRunConfig, type Run } from '../../../src/core/run/run.ts';
import { nameRun } from '../../../src/play/control/run/run-name.ts';
import { printReport, reportOn } from '../../support/reported.ts';

const nodes = ['n1', 'n2', 'n3'];
const reload: readonly Action[] = [
  { type: 'power-failure', nodes, clients: true },
  { type: 'power-return', nodes },
];
const restart: Action = { type: 'restart', node: 'n1' };

/** The clock is paused, so all actions have one moment. */
function runOf(...actions: readonly Action[]): Run {
  const config = { ...defaultRunConfig, nodes: 3 };
  const timed = actions.map((action) => ({ atUs: 1_000_000, action }));
  return { format: 'whitewater-run', version: 2, seed: 1, config, actions: timed, untilUs: 1_000_000 };
}

it.each([
  ['Reload the page twice', [...reload, ...reload]],
  ['Reload the page 3 times', [...reload, ...reload, ...reload]],
  ['Restart n1 twice, and reload the page', [restart, restart, ...reload]],
])('an episode with repeated actions is called “%s”', (title, actions) => {
  const { report } = reportOn(runOf(...actions));
  expect(report.episodes.at(-1)?.title.replace(/[:;].*/, '')).toBe(title);
  expect(printReport(report)).not.toContain('The actions were');
});

it('the list of the actions of an episode counts those that repeat', () => {
  const { report } = reportOn(runOf(restart, ...reload, ...reload, { type: 'kill', node: 'n2' }));
  expect(printReport(report)).toContain('The actions were: restart n1; reload the page twice; kill n2.');
});

it('the name of a run counts an action that repeats', () => {
  expect(nameRun(runOf(restart, restart))).toBe('Restart n1 twice');
});
