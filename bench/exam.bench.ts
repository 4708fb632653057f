import { spawn } from 'node:child_process';
import type { Program } from '../src/exam/program/protocol.ts';
import { OwnNodes } from '../test/exam/own-nodes.ts';
import { aimed, example, listOf, outcomesOf, programOf } from '../test/exam/subjects.ts';
import { measureBuildPage } from './exam-page.ts';
import { median, type Report } from './report.ts';

const ROUNDS = 3;
const MAX_SECONDS = 5;
const MAX_FIRST_VERDICT_SECONDS = 1;
const MAX_MB = 500;

/** Measures the aimed scenarios of `whitewater test examples/raft.ts` against their limits, and beside those on our own nodes. */
export async function run(report: Report): Promise<void> {
  const reportWithLimit = (name: string, value: number, limit: number, unit: string): void => {
    report(name, value, unit);
    report(`${name}, of the limit of ${limit} ${unit}`, value / limit, 'ratio');
  };
  // Builds the command if it is older than its sources.
  await measureCommand(aimed.slice(0, 1));
  const usages: Usage[] = [];
  for (let round = 0; round < ROUNDS; round += 1) usages.push(await measureCommand(aimed));
  reportWithLimit('all aimed scenarios', median(usages.map(({ seconds }) => seconds)), MAX_SECONDS, 's');
  const firstSeconds = median(usages.map(({ firstVerdictSeconds }) => firstVerdictSeconds));
  reportWithLimit('first verdict', firstSeconds, MAX_FIRST_VERDICT_SECONDS, 's');
  reportWithLimit('peak memory', Math.max(...usages.map(({ peakMb }) => peakMb)), MAX_MB, 'MB');
  compareWithOwnNodes(report);
  await measureBuildPage(report);
}

interface Usage {
  readonly seconds: number;
  readonly firstVerdictSeconds: number;
  readonly peakMb: number;
}

/** Includes the start of Node.js. A script runs in a thread of the command, so the memory of that process is all. */
async function measureCommand(scenarios: readonly string[]): Promise<Usage> {
  // Prints the peak memory in kilobytes as the last line. `resourceUsage` has that of this process, if it was larger before the start.
  const probe = `import { readFileSync } from 'node:fs';
    import { isMainThread } from 'node:worker_threads';
    if (isMainThread) process.on('exit', () => console.log(/VmHWM:\\s+(\\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))[1]));`;
  const command = ['bin/whitewater.mjs', 'test', 'examples/raft.ts', '--json', '--only', scenarios.join()];
  const startedMs = performance.now();
  const child = spawn(process.execPath, [`--import=data:text/javascript,${encodeURIComponent(probe)}`, ...command], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  let firstVerdictMs: number | undefined;
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    firstVerdictMs ??= performance.now();
    output += text;
  });
  const code = await new Promise((resolve) => child.on('close', resolve));
  if (code !== 0 || firstVerdictMs === undefined || !output.includes(`"passed":${scenarios.length},`)) {
    throw new Error(`The example did not pass all scenarios: ${output}`);
  }
  return {
    seconds: (performance.now() - startedMs) / 1000,
    firstVerdictSeconds: (firstVerdictMs - startedMs) / 1000,
    peakMb: Number(output.trimEnd().split('\n').at(-1)) / 1000,
  };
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
