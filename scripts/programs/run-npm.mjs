import { basename } from 'node:path';
import { root } from '../root.mjs';
import { runProgram } from './run-program.mjs';

/**
 * Runs npm. If npm started this process, its path is in the environment and works on every system. pnpm and Yarn put their own path
 * into the same variable, so then npm comes from the PATH.
 *
 * @param {readonly string[]} args words that need no quotes
 * @param {{ capture?: boolean, cwd?: string }} [options]
 */
export function runNpm(args, { capture = true, cwd = root } = {}) {
  const starter = process.env['npm_execpath'] ?? '';
  if (basename(starter) === 'npm-cli.js') return runProgram(process.execPath, [starter, ...args], { cwd, capture });
  // On Windows npm is a batch file, which needs a shell. Node.js 24 warns if a shell gets separate arguments.
  return process.platform === 'win32'
    ? runProgram(['npm', ...args].join(' '), [], { cwd, capture, shell: true })
    : runProgram('npm', args, { cwd, capture });
}
