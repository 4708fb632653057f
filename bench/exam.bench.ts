import type { Program } from '../src/exam/core/program/protocol.ts';
import { OwnNodes } from '../test/exam/own-nodes.ts';
import { aimed, example, listOf, outcomesOf, programOf } from '../test/exam/subjects.ts';
import { measureCommand, reportWithLimit, type Usage } from './exam-command.ts';
import { median, type Report } from './report.ts';

const EXAMPLE = 'examples/raft.ts';
const ROUNDS = 3;
const MAX_SECONDS = 5;
const MAX_FIRST_VERDICT_SECONDS = 1;
const MAX_MB = 500;

/** Measures the aimed scenarios of `whitewater test examples/raft.ts` against their limits, and beside those on our own nodes. */
export async function run(report: Report): Promise<void> {
  // Builds the command if it is older than its sources.
  await measureCommand(EXAMPLE, aimed.slice(0, 1));
  const usages: Usage[] = [];
  for (let round = 0; round < ROUNDS; round += 1) usages.push(await measureCommand(EXAMPLE, aimed));
  reportWithLimit(report, 'all aimed scenarios', median(usages.map(({ seconds }) => seconds)), MAX_SECONDS, 's');
  const firstSeconds = median(usages.map(({ firstVerdictSeconds }) => firstVerdictSeconds));
  reportWithLimit(report, 'first verdict', firstSeconds, MAX_FIRST_VERDICT_SECONDS, 's');
  reportWithLimit(report, 'peak memory', Math.max(...usages.map(({ peakMb }) => peakMb)), MAX_MB, 'MB');
  compareWithOwnNodes(report);
}

/** The command cannot load our nodes, so both run in this process. Scenarios that ours do not reach are left out. */
function compareWithOwnNodes(report: Report): void {
  const reached = listOf(outcomesOf(new OwnNodes()), 'passed');
  const measure = (program: Program): number => {
    const startedMs = performance.now();
    outcomesOf(program, { checks: reached });
    return (performance.now() - startedMs) / 1000;
  };
  measure(programOf(example));
  const rounds = Array.from({ length: ROUNDS }, () => ({
    example: measure(programOf(example)),
    own: measure(new OwnNodes()),
  }));
  const exampleSeconds = median(rounds.map((round) => round.example));
  const ownSeconds = median(rounds.map((round) => round.own));
  report('scenarios that our own nodes reach', reached.length, `of ${aimed.length}`);
  report('those in a warm process, on the example', exampleSeconds, 's');
  report('those in a warm process, on our own nodes', ownSeconds, 's');
  report('the example, of the time of our own nodes', exampleSeconds / ownSeconds, 'ratio');
}
