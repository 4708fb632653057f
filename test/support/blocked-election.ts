import type { Run, RunConfig } from '../../src/core/timeline/run/run.ts';
import { playScenario, scenarioFiles } from './scenario.ts';

/**
 * Plays the scenario in which the learner n4 blocks each election, up to the start of the timers. Each key of `changes` is a line of the
 * scenario, and its value has the lines that replace it.
 */
export function playBlockedElection(
  changes: Readonly<Record<string, readonly string[]>> = {},
  config: Partial<RunConfig> = {},
): Run {
  const scenario = scenarioFiles().find(({ name }) => name === 'membership-learner-blocks-election')?.scenario;
  if (scenario === undefined) throw new Error('The scenario is missing.');
  const lines = scenario.steps.slice(0, scenario.steps.indexOf('by-hand off') + 1);
  const unknown = Object.keys(changes).find((line) => !lines.includes(line));
  if (unknown !== undefined) throw new Error(`The scenario has no line “${unknown}”.`);
  const steps = lines.flatMap((line) => changes[line] ?? line);
  return playScenario({ ...scenario, config: { ...scenario.config, ...config }, steps }).run;
}
