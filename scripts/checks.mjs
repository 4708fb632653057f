import { availableParallelism } from 'node:os';
import { existsSync } from 'node:fs';
import { findAdvisories } from './advisories.mjs';
import { root } from './root.mjs';
import { runInstalled } from './run-program.mjs';

const folders = ['src', 'workers', 'test', 'bench'].filter((folder) => existsSync(root + folder));

/** The slowest checks come first, because several can run at a time. */
const checks = [
  { name: 'types', program: '@typescript/native/bin/tsc', args: ['-b'] },
  { name: 'lint', program: 'oxlint/bin/oxlint', args: [] },
  { name: 'dead code', program: 'knip/bin/knip.js', args: ['--no-progress', '--no-config-hints'] },
  {
    name: 'format',
    program: 'prettier/bin/prettier.cjs',
    args: ['--check', '--log-level', 'warn', '--cache', '--cache-strategy', 'content', '.'],
  },
  {
    name: 'layering',
    program: 'dependency-cruiser/bin/dependency-cruise.mjs',
    args: ['--output-type', 'err-long', ...folders],
  },
];

/**
 * Runs all checks and prints a line for each, with the output of the tool if it fails.
 *
 * @param {{ atOnce?: number, print?: (text: string) => void }} [options] `atOnce` checks run at the same time
 * @returns {Promise<{ passed: number, failed: number }>}
 */
export async function runChecks({ atOnce = 2, print = console.log } = {}) {
  const waiting = [...checks];
  let passed = 0;
  const runWaiting = async () => {
    for (let check = waiting.shift(); check !== undefined; check = waiting.shift()) {
      const startedMs = Date.now();
      const { ok, output } = await runInstalled(check.program, check.args, { capture: true });
      if (ok) passed += 1;
      const seconds = ((Date.now() - startedMs) / 1000).toFixed(1);
      print(`${check.name.padEnd(10)} ${ok ? 'passed' : 'FAILED'}  ${seconds} s`);
      if (!ok) print(output.trimEnd());
    }
  };
  const pendingAudit = findAdvisories();
  await Promise.all(Array.from({ length: Math.min(atOnce, availableParallelism()) }, runWaiting));
  const failed = checks.length - passed;
  const audit = await pendingAudit;
  if (!audit.answered) {
    print('advisories skipped: the registry does not answer.');
    return { passed, failed };
  }
  print(`advisories ${audit.advisories.length === 0 ? 'passed' : 'FAILED'}`);
  if (audit.advisories.length === 0) return { passed: passed + 1, failed };
  print(audit.advisories.join('\n'));
  return { passed, failed: failed + 1 };
}
