import { availableParallelism } from 'node:os';
import { existsSync } from 'node:fs';
import { findAdvisories } from './advisories.ts';
import { root } from '../root.mjs';
import { runProgram } from '../programs/run-program.ts';

const folders = ['src', 'workers', 'test', 'bench'].filter((folder) => existsSync(root + folder));

const AT_ONCE = 2;

/** The slowest checks come first, because several can run at a time. */
const checks = [
  { name: 'types', program: 'node_modules/@typescript/native/bin/tsc', args: ['-b'] },
  { name: 'lint', program: 'node_modules/oxlint/bin/oxlint', args: [] },
  { name: 'browsers', program: 'scripts/browsers/check-browsers.ts', args: [] },
  { name: 'dead code', program: 'node_modules/knip/bin/knip.js', args: ['--no-progress', '--no-config-hints'] },
  {
    name: 'format',
    program: 'node_modules/prettier/bin/prettier.cjs',
    args: ['--check', '--log-level', 'warn', '--cache', '--cache-strategy', 'content', '.'],
  },
  {
    name: 'layering',
    program: 'node_modules/dependency-cruiser/bin/dependency-cruiser.mjs',
    args: ['--output-type', 'err-long', ...folders],
  },
];

/**
 * Runs all checks and prints a line for each, with the output of the tool if it fails. A security advisory is only a warning,
 * because a commit that has passed must keep passing.
 */
export async function runChecks(): Promise<{ passed: number; failed: number }> {
  const waiting = [...checks];
  let passed = 0;
  const runWaiting = async () => {
    for (let check = waiting.shift(); check !== undefined; check = waiting.shift()) {
      const startedMs = Date.now();
      const { ok, output } = await runProgram(process.execPath, [check.program, ...check.args], { capture: true });
      if (ok) passed += 1;
      const seconds = ((Date.now() - startedMs) / 1000).toFixed(1);
      console.log(`${check.name.padEnd(10)} ${ok ? 'passed' : 'FAILED'}  ${seconds} s`);
      if (!ok) console.log(output.trimEnd());
    }
  };
  const pendingAudit = findAdvisories();
  await Promise.all(Array.from({ length: Math.min(AT_ONCE, availableParallelism()) }, runWaiting));
  const audit = await pendingAudit;
  if (!audit.answered) console.log('advisories unknown: the registry does not answer.');
  else if (audit.advisories.length === 0) console.log('advisories none');
  else console.log(`advisories WARNING\n${audit.advisories.join('\n')}`);
  return { passed, failed: checks.length - passed };
}
