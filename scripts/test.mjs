// `npm test`: every check, all unit tests, and short forms of the rest, from a fresh clone, with a sum on the last line.
// `npm run test:all`: the same in full, with all browser tests and the full counts of all random tests.
// Without a browser, the browser tests count as skipped. `--require-browser` makes that a failure.
import './node-version.mjs';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { relative } from 'node:path';
import { parseArgs } from 'node:util';
import { runChecks } from './checks.mjs';
import { ensureChromium, NO_BROWSER } from './chromium.mjs';
import { ensureEtcd } from './etcd.mjs';
import { ensureFaketime } from './faketime.mjs';
import { ensureInstalled } from './install.mjs';
import { root } from './root.mjs';
import { runInstalled, runProgram } from './run-program.mjs';

const { values } = parseArgs({
  options: { all: { type: 'boolean', default: false }, 'require-browser': { type: 'boolean', default: false } },
});

/** The part of their full counts that random tests play, see test/support/scale.ts; and the projects of vitest.config.ts. */
const { scale, projects, browserProject } = values.all
  ? { scale: 1, projects: ['unit', 'mocking', 'slow'], browserProject: 'e2e' }
  : { scale: 0.1, projects: ['unit', 'mocking'], browserProject: 'e2e-main' };

/** How many seeds the fuzzer plays, from 1 on. */
const fuzzSeeds = values.all ? 15_000 : 500;

/** Only `--all` runs the tests with this tag of vitest.config.ts. */
const SLOW = 'slow';
/** Matches no title, so that vitest skips every test and its hooks. */
const SKIP_ALL = '--testNamePattern=[^\\s\\S]';
const SLOWEST_SHOWN = 10;

const total = { passed: 0, failed: 0, skipped: 0 };

/** @param {{ passed: number, failed: number, skipped?: number }} counted */
function add({ passed, failed, skipped = 0 }) {
  total.passed += passed;
  total.failed += failed;
  total.skipped += skipped;
}

/**
 * Runs projects of vitest side by side and counts their tests from its report. A file that cannot be loaded and a runner
 * that crashes are failures too.
 *
 * @param {readonly string[]} projects
 * @param {NodeJS.ProcessEnv} env
 * @param {readonly string[]} [args]
 */
async function runTests(projects, env, args = []) {
  const report = 'test-results/tests.json';
  await rm(root + report, { force: true });
  const named = projects.flatMap((project) => ['--project', project]);
  const tags = values.all ? [] : [`--tags-filter=!${SLOW}`];
  const { ok } = await runInstalled(
    'vitest/vitest.mjs',
    ['run', ...named, ...tags, ...args, '--reporter=default', '--reporter=json', `--outputFile.json=${report}`],
    { env: { ...process.env, ...env } },
  );
  const files = await readReport(root + report);
  if (values.all && !args.includes(SKIP_ALL)) printSlowest(files);
  const counted = countTests(files);
  if (!ok && counted.failed === 0) {
    console.log('The tests did not end well, though none of them failed: see above.');
    counted.failed = 1;
  }
  add(counted);
}

/**
 * @typedef {{ title: string, status: string, tags: string[], duration?: number }} TestReport
 * @typedef {{ name: string, status: string, assertionResults: TestReport[] }} FileReport
 * @param {string} path
 * @returns {Promise<readonly FileReport[]>}
 */
async function readReport(path) {
  const text = await readFile(path, 'utf8').catch(() => undefined);
  return text === undefined ? [] : /** @type {{ testResults: FileReport[] }} */ (JSON.parse(text)).testResults;
}

/** @param {readonly FileReport[]} files */
function printSlowest(files) {
  const tests = files.flatMap(({ name, assertionResults }) =>
    assertionResults.map(({ title, duration = 0 }) => ({ file: relative(root, name), title, duration })),
  );
  console.log('The slowest tests:');
  for (const { file, title, duration } of tests
    .sort((one, other) => other.duration - one.duration)
    .slice(0, SLOWEST_SHOWN)) {
    console.log(`${(duration / 1000).toFixed(0).padStart(5)} s  ${file}: ${title}`);
  }
}

/**
 * @param {readonly FileReport[]} files
 * @returns {{ passed: number, failed: number, skipped: number }}
 */
function countTests(files) {
  const counts = { passed: 0, failed: 0, skipped: 0 };
  for (const file of files) {
    let failedHere = 0;
    for (const { status, tags } of file.assertionResults) {
      if (status === 'passed') counts.passed += 1;
      else if (status === 'failed') failedHere += 1;
      else if (values.all || !tags.includes(SLOW)) counts.skipped += 1;
    }
    counts.failed += file.status === 'failed' ? Math.max(1, failedHere) : failedHere;
  }
  return counts;
}

/** @param {boolean} ok */
const once = (ok) => (ok ? { passed: 1, failed: 0 } : { passed: 0, failed: 1 });

/**
 * Runs a stage under its title and prints how long it took.
 *
 * @template Result
 * @param {string} title
 * @param {() => Promise<Result>} run
 * @returns {Promise<Result>}
 */
async function stage(title, run) {
  console.log(`\n== ${title}`);
  const startedMs = Date.now();
  const result = await run();
  console.log(`-- ${title}: ${((Date.now() - startedMs) / 1000).toFixed(0)} s`);
  return result;
}

await ensureInstalled();
const chromium = await ensureChromium();
if (chromium === undefined && values['require-browser']) {
  console.error(NO_BROWSER);
  process.exit(1);
}
await ensureEtcd();
// Only the slow tests change clocks.
if (values.all) await ensureFaketime();
await mkdir(`${root}test-results`, { recursive: true });

const isBuilt = await stage('Build', async () => {
  const { ok, output } = await runInstalled('vite/bin/vite.js', ['build'], { capture: true });
  console.log(ok ? 'site       passed' : `site       FAILED\n${output.trimEnd()}`);
  add(once(ok));
  return ok;
});

// The checks use the processor while tests wait for timers and disks. Their lines are printed at the end.
/** @type {string[]} */
const checkLines = [];
const checked = runChecks({ atOnce: 1, print: (text) => checkLines.push(text) });

const hasBrowserTests = isBuilt && chromium !== undefined;
const env = { CHROMIUM: chromium, TEST_SCALE: String(scale) };
await stage('Tests', () => runTests(hasBrowserTests ? [...projects, browserProject] : projects, env));
if (isBuilt && !hasBrowserTests) {
  await stage('Skipped browser tests', () => runTests([browserProject], env, [SKIP_ALL]));
}

await stage('Fuzz', async () => {
  const { ok } = await runProgram(process.execPath, ['scripts/fuzz.mjs', '--seeds', String(fuzzSeeds)]);
  add(once(ok));
});

await stage('Checks', async () => {
  add(await checked);
  console.log(checkLines.join('\n'));
});

if (chromium === undefined) console.log(`\n${NO_BROWSER} The browser tests were skipped.`);
const skipped = total.skipped > 0 ? `, ${total.skipped} skipped` : '';
console.log(`\n${total.passed} passed, ${total.failed} failed${skipped}`);
process.exit(total.failed > 0 ? 1 : 0);
