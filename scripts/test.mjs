// `npm test`: every check, all unit tests, and short forms of the rest, from a fresh clone, with a sum on the last line.
// `npm run test:all`: the same in full, with all browser tests and the full counts of all random tests.
import './node-version.mjs';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { parseArgs } from 'node:util';
import { runChecks } from './checks.mjs';
import { ensureChromium } from './chromium.mjs';
import { ensureEtcd } from './etcd.mjs';
import { ensureFaketime } from './faketime.mjs';
import { ensureInstalled } from './install.mjs';
import { root } from './root.mjs';
import { runInstalled, runProgram } from './run-program.mjs';

const { values } = parseArgs({ options: { all: { type: 'boolean', default: false } } });

/** The part of their full counts that random tests play, see test/support/scale.ts; and the projects of vitest.config.ts. */
const { scale, projects, browserProject } = values.all
  ? { scale: 1, projects: ['unit', 'slow'], browserProject: 'e2e' }
  : { scale: 0.1, projects: ['unit'], browserProject: 'e2e-main' };

/** How many seeds the fuzzer plays, from 1 on. */
const fuzzSeeds = 15_000 * scale;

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
 */
async function runTests(projects, env) {
  const report = 'test-results/tests.json';
  await rm(root + report, { force: true });
  const named = projects.flatMap((project) => ['--project', project]);
  const { ok } = await runInstalled(
    'vitest/vitest.mjs',
    ['run', ...named, '--reporter=default', '--reporter=json', `--outputFile.json=${report}`],
    { env: { ...process.env, ...env } },
  );
  const counted = await readReport(root + report);
  if (!ok && counted.failed === 0) {
    console.log('The tests did not end well, though none of them failed: see above.');
    counted.failed = 1;
  }
  add(counted);
}

/**
 * @typedef {{ status: string, assertionResults: { status: string }[] }} FileReport
 * @param {string} path
 * @returns {Promise<{ passed: number, failed: number, skipped: number }>}
 */
async function readReport(path) {
  const counts = { passed: 0, failed: 0, skipped: 0 };
  const text = await readFile(path, 'utf8').catch(() => undefined);
  if (text === undefined) return counts;
  const { testResults } = /** @type {{ testResults: FileReport[] }} */ (JSON.parse(text));
  for (const file of testResults) {
    let failedHere = 0;
    for (const { status } of file.assertionResults) {
      if (status === 'passed') counts.passed += 1;
      else if (status === 'failed') failedHere += 1;
      else counts.skipped += 1;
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
 * @param {string} title
 * @param {() => Promise<void>} run
 */
async function stage(title, run) {
  console.log(`\n== ${title}`);
  const startedMs = Date.now();
  await run();
  console.log(`-- ${title}: ${((Date.now() - startedMs) / 1000).toFixed(0)} s`);
}

await ensureInstalled();
const chromium = await ensureChromium();
await ensureEtcd();
// Only the slow tests change clocks.
if (values.all) await ensureFaketime();
await mkdir(`${root}test-results`, { recursive: true });

await stage('Checks', async () => add(await runChecks()));

let isBuilt = false;
await stage('Build', async () => {
  const { ok, output } = await runInstalled('vite/bin/vite.js', ['build'], { capture: true });
  isBuilt = ok;
  console.log(ok ? 'site       passed' : `site       FAILED\n${output.trimEnd()}`);
  add(once(ok));
});

await stage('Tests', () =>
  runTests(isBuilt ? [...projects, browserProject] : projects, { CHROMIUM: chromium, TEST_SCALE: String(scale) }),
);

await stage('Fuzz', async () => {
  const { ok } = await runProgram(process.execPath, ['scripts/fuzz.mjs', '--seeds', String(fuzzSeeds)]);
  add(once(ok));
});

const skipped = total.skipped > 0 ? `, ${total.skipped} skipped` : '';
console.log(`\n${total.passed} passed, ${total.failed} failed${skipped}`);
process.exit(total.failed > 0 ? 1 : 0);
