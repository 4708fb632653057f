import { basename } from 'node:path';
import { root } from '../root.mjs';
import { runProgram } from './run-program.mjs';

/**
 * Runs npm. If npm started this process, its path is in the environment and works on every system. pnpm and Yarn put their own path
 * into the same variable, so then npm comes from the PATH.
 *
 * @param {readonly string[]} args
 * @param {{ capture?: boolean, cwd?: string }} [options]
 */
export function runNpm(args, { capture = true, cwd = root } = {}) {
  const starter = process.env['npm_execpath'] ?? '';
  return basename(starter) === 'npm-cli.js'
    ? runProgram(process.execPath, [starter, ...args], { cwd, capture })
    : runProgram('npm', args, { cwd, capture, shell: process.platform === 'win32' });
}
