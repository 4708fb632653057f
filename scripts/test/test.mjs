// `npm test`, `npm run test:system` and `npm run test:all`. They work in a fresh clone, and end with a sum. See test-tiers.mjs.
// Without a browser, the browser tests count as skipped. `--require-browser` makes that a failure.
// `--new-seeds` lets the fuzzer start at a random seed.
import '../node-version.mjs';
import { randomInt } from 'node:crypto';
import { mkdir, rm } from 'node:fs/promises';
import { parseArgs } from 'node:util';
import { checkSite } from '../build/check-site.mjs';
import { runChecks } from '../check/checks.mjs';
import { ensureChromium, NO_BROWSER } from '../programs/chromium.mjs';
import { ensureEtcd } from '../programs/etcd.mjs';
import { ensureFaketime } from '../programs/faketime.mjs';
import { ensureInstalled } from '../install/install.mjs';
import { root } from '../root.mjs';
import { runInstalled, runProgram } from '../programs/run-program.mjs';
import { makeTestHome } from './test-home.mjs';
import { countTests, formatSum, printSlowest, readReport } from './test-report.mjs';
import { findTestRun } from './test-tiers.mjs';

/** @typedef {import('./test-report.mjs').Counts} Counts */

/** Matches no title, so that vitest skips every test and its hooks. */
const SKIP_ALL = '--testNamePattern=[^\\s\\S]';

const options = readOptions();
const { tiers, scale, fuzzSeeds, rest } = findTestRun(options.run);
const isFull = tiers.includes('slow');

function readOptions() {
  const flag = /** @type {const} */ ({ type: 'boolean', default: false });
  try {
    return parseArgs({
      options: { run: { type: 'string', default: 'quick' }, 'require-browser': flag, 'new-seeds': flag },
    }).values;
  } catch {
    console.error('The options are --require-browser and --new-seeds. To run some files: npx vitest run test/raft');
    process.exit(1);
  }
}

/** @param {boolean} ok */
const once = (ok) => (ok ? { passed: 1, failed: 0 } : { passed: 0, failed: 1 });

/**
 * Runs a stage under its title and prints how long it took.
 *
 * @param {string} title
 * @param {() => Promise<Counts>} run
 * @returns {Promise<Counts>}
 */
async function stage(title, run) {
  console.log(`== ${title}`);
  const startedMs = Date.now();
  const counts = await run();
  console.log(
    `-- ${title}: ${counts.failed > 0 ? 'FAILED' : 'done'} in ${((Date.now() - startedMs) / 1000).toFixed(0)} s\n`,
  );
  return counts;
}

async function buildSite() {
  const { ok, output } = await runInstalled('vite/bin/vite.js', ['build'], { capture: true });
  if (!ok) console.log(output.trimEnd());
  return once(ok);
}

/**
 * Runs vitest and counts the tests from its report. A runner that crashes is a failure too.
 *
 * @param {string | undefined} chromium
 * @param {readonly string[]} args
 * @returns {Promise<Counts>}
 */
async function runTests(chromium, args) {
  const report = `test-results/${options.run}.json`;
  await rm(root + report, { force: true });
  const reporters = ['./scripts/test/test-progress.mjs', 'minimal', 'json'].map((name) => `--reporter=${name}`);
  const tags = isFull ? [] : ['--tags-filter=!slow'];
  const env = { ...makeTestHome(), CHROMIUM: chromium, TEST_RUN: options.run, TEST_SCALE: String(scale) };
  const { ok } = await runInstalled(
    'vitest/vitest.mjs',
    ['run', ...args, ...tags, ...reporters, `--outputFile.json=${report}`],
    {
      env: { ...process.env, ...env },
    },
  );
  const files = await readReport(root + report);
  if (isFull && !args.includes(SKIP_ALL)) printSlowest(files);
  const counts = countTests(files, tiers);
  if (ok || counts.failed > 0) return counts;
  console.log('vitest failed outside of a test: see above.');
  return { ...counts, failed: 1 };
}

async function fuzz() {
  const from = options['new-seeds'] ? randomInt(1_000_000, 2_000_000_000) : fuzzSeeds.from;
  const args = ['--from', String(from), '--seeds', String(fuzzSeeds.count)];
  console.log(`npm run fuzz "--" ${args.join(' ')}`);
  // A short run needs no progress, and of its statistics only the first line.
  const { ok, output } = await runProgram(process.execPath, ['scripts/test/fuzz.mjs', ...args], { capture: !isFull });
  if (!isFull) console.log(ok ? (/^.* events checked\.$/m.exec(output)?.[0] ?? '') : output.trimEnd());
  return once(ok);
}

await ensureInstalled();
const chromium = await ensureChromium();
if (chromium === undefined && options['require-browser']) {
  console.error(NO_BROWSER);
  process.exit(1);
}
if (tiers.includes('system')) await ensureEtcd();
if (tiers.includes('slow')) await ensureEtcd('etcdctl');
if (isFull) await ensureFaketime();
await mkdir(`${root}test-results`, { recursive: true });

/** @type {Counts[]} */
const counts = [];
if (isFull || (await checkSite()) !== 'fresh') counts.push(await stage('Build', buildSite));
const isBuilt = counts.every(({ failed }) => failed === 0);
counts.push(
  await stage('Tests', () => runTests(chromium, isBuilt && chromium !== undefined ? [] : ['--project=!e2e'])),
);
if (isBuilt && chromium === undefined) {
  counts.push(await stage('Skipped browser tests', () => runTests(chromium, ['--project=e2e', SKIP_ALL])));
}
counts.push(await stage('Fuzz', fuzz));
if (isFull) counts.push(await stage('Checks', runChecks));

if (chromium === undefined) console.log(`The browser tests were skipped. ${NO_BROWSER}`);
if (rest !== undefined) console.log(rest);
console.log(formatSum(counts));
process.exit(counts.some(({ failed }) => failed > 0) ? 1 : 0);
