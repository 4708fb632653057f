// The steps that test.mjs and soak.mjs share.
import { mkdir, rm } from 'node:fs/promises';
import { buildSite } from '../build/build-site.mjs';
import { checkSite } from '../build/check-site.mjs';
import { ensureInstalled } from '../install/install.mjs';
import { runWithSetUpLock } from '../install/set-up-lock.mjs';
import { ensureChromium, NO_BROWSER } from '../programs/chromium.mjs';
import { ensureEtcd } from '../programs/etcd.mjs';
import { ensureFaketime } from '../programs/faketime.mjs';
import { runInstalled, runProgram } from '../programs/run-program.mjs';
import { root } from '../root.mjs';
import { makeTestHome } from './test-home.mjs';
import { countTests, readReport } from './test-report.mjs';

/** @typedef {import('./test-report.mjs').Counts} Counts */

/** One broken selector must not make each test of a part wait until its time limit. */
const MAX_FAILURES = 20;

/** @param {boolean} ok */
const once = (ok) => (ok ? { passed: 1, failed: 0 } : { passed: 0, failed: 1 });

/**
 * Provides the packages and programs that these tiers need. Exits if a required browser is missing.
 *
 * @param {readonly string[]} tiers
 * @param {boolean} isBrowserRequired
 * @returns {Promise<string | undefined>} the path of the browser
 */
export async function prepareTests(tiers, isBrowserRequired) {
  await ensureInstalled();
  const chromium = await ensureChromium();
  if (chromium === undefined && isBrowserRequired) {
    console.error(NO_BROWSER);
    process.exit(1);
  }
  if (tiers.includes('system')) await ensureEtcd();
  if (tiers.includes('slow')) {
    await ensureEtcd('etcdctl');
    await ensureFaketime();
  }
  await mkdir(`${root}test-results`, { recursive: true });
  return chromium;
}

/** @returns {Promise<Counts>} */
export async function ensureSite() {
  const nothing = { passed: 0, failed: 0 };
  // Tests call this in parallel, and need not wait for each other.
  if ((await checkSite()) === 'fresh') return nothing;
  return runWithSetUpLock(async () => {
    if ((await checkSite()) === 'fresh') return nothing;
    const failure = await buildSite();
    if (failure !== undefined) console.log(failure.message);
    return once(failure === undefined);
  });
}

/**
 * Runs vitest and counts the tests from its report. A runner that crashes is a failure too.
 *
 * @param {{ name: string, tiers: readonly string[], args: readonly string[], env: NodeJS.ProcessEnv, isQuiet?: boolean }} options
 *   `name` is that of the report in test-results. With `isQuiet`, only a failed run prints its output.
 * @returns {Promise<Counts & { files: readonly import('./test-report.mjs').FileReport[] }>}
 */
export async function runVitest({ name, tiers, args, env, isQuiet = false }) {
  const report = `test-results/${name}.json`;
  await rm(root + report, { force: true });
  const reporters = ['./scripts/test/test-progress.mjs', 'minimal', 'json'].map((one) => `--reporter=${one}`);
  const tags = tiers.includes('slow') ? [] : ['--tags-filter=!slow'];
  const { ok, output } = await runInstalled(
    'vitest/vitest.mjs',
    ['run', ...args, ...tags, ...reporters, `--bail=${MAX_FAILURES}`, `--outputFile.json=${report}`],
    { env: { ...process.env, ...makeTestHome(), ...env }, capture: isQuiet },
  );
  if (!ok) console.log(output.trimEnd());
  const files = await readReport(root + report);
  const counts = { ...countTests(files, tiers), files };
  if (counts.failed >= MAX_FAILURES) console.log(`No further tests were started after ${MAX_FAILURES} failures.`);
  if (ok || counts.failed > 0) return counts;
  console.log('vitest failed outside of a test: see above.');
  return { ...counts, failed: 1 };
}

/**
 * @param {{ from: number, count: number }} seeds
 * @returns {Promise<Counts>}
 */
export async function runFuzzer({ from, count }) {
  const args = ['--from', String(from), '--seeds', String(count)];
  console.log(`npm run fuzz "--" ${args.join(' ')}`);
  const { ok, output } = await runProgram(process.execPath, ['scripts/test/fuzz.mjs', ...args], { capture: true });
  console.log(ok ? (/^.* events checked\.$/m.exec(output)?.[0] ?? '') : output.trimEnd());
  return once(ok);
}
