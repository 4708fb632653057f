import { basename } from 'node:path';
import { root } from '../root.mjs';
import { type ProgramResult, runProgram } from './run-program.ts';

/**
 * Runs npm. If npm started this process, its path is in the environment and works on every system. pnpm and Yarn put their own path
 * into the same variable, so then npm comes from the PATH.
 *
 * @param args words that need no quotes
 */
export function runNpm(
  args: readonly string[],
  { capture = true, cwd = root }: { capture?: boolean; cwd?: string } = {},
): Promise<ProgramResult> {
  // After a signal that it can catch, npm goes on writing for many seconds. That would break the next installation.
  const options = { cwd, capture, stopSignal: 'SIGKILL' } as const;
  const starter = process.env['npm_execpath'] ?? '';
  if (basename(starter) === 'npm-cli.js') return runProgram(process.execPath, [starter, ...args], options);
  // On Windows npm is a batch file, which needs a shell. Node.js warns if a shell gets separate arguments.
  return process.platform === 'win32'
    ? runProgram(['npm', ...args].join(' '), [], { ...options, shell: true })
    : runProgram('npm', args, options);
}
