import { spawn } from 'node:child_process';
import type { Report } from './report.ts';

export interface Usage {
  readonly seconds: number;
  readonly firstVerdictSeconds: number;
  readonly peakMb: number;
}

export function reportWithLimit(report: Report, name: string, value: number, limit: number, unit: string): void {
  report(name, value, unit);
  report(`${name}, of the limit of ${limit} ${unit}`, value / limit, 'ratio');
}

/**
 * Measures `whitewater test`, with the start of Node.js. A script or a Go lab runs in threads of the command, so the memory of that
 * process is all, apart from the compiler of Go. All scenarios must pass, except for those that do not apply to the program.
 */
export async function measureCommand(program: string, scenarios: readonly string[]): Promise<Usage> {
  // Prints the peak memory in kilobytes as the last line. `resourceUsage` has that of this process, if it was larger before the start.
  const probe = `import { readFileSync } from 'node:fs';
    import { isMainThread } from 'node:worker_threads';
    if (isMainThread) process.on('exit', () => console.log(/VmHWM:\\s+(\\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))[1]));`;
  const command = ['bin/whitewater.mjs', 'test', program, '--json', '--only', scenarios.join()];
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
  const notApplicable = output.split('"why":"not-applicable"').length - 1;
  if (code !== 0 || firstVerdictMs === undefined || !output.includes(`"passed":${scenarios.length - notApplicable},`)) {
    throw new Error(`${program} did not pass all scenarios: ${output}`);
  }
  return {
    seconds: (performance.now() - startedMs) / 1000,
    firstVerdictSeconds: (firstVerdictMs - startedMs) / 1000,
    peakMb: Number(output.trimEnd().split('\n').at(-1)) / 1000,
  };
}
