// `npm test`, `npm run test:system` and `npm run test:all`. They work in a fresh clone, and end with a sum. See test-tiers.ts.
// Arguments name the parts to run. Without a browser, the browser tests count as skipped. `--require-browser` makes that a failure.
// `--new-seeds` lets the fuzzer start at a random seed.
import { parseArgs } from 'node:util';
import { runChecks } from '../check/checks.ts';
import { NO_BROWSER } from '../programs/chromium.ts';
import { describeMissingBrowsers } from '../programs/other-browsers.ts';
import { ensureSite, prepareTests, runFuzzer, runVitest } from './run-tests.ts';
import { drawSeed } from './soak-rounds.ts';
import { formatSum, formatTimes, printSlowest, type Counts, type TimedCounts } from './test-report.ts';
import { findTestRun } from './test-tiers.ts';

/** Matches no title, so that vitest skips every test and its hooks. */
const SKIP_ALL = '--testNamePattern=[^\\s\\S]';

const { values: options, positionals: named } = readArguments();
const { tiers, parts, fuzzSeeds, rest } = findTestRun(options.run);
const unknown = named.find((part) => !parts.includes(part));
if (unknown !== undefined) refuse(`There is no part ${unknown}, only ${parts.join(', ')}.`);

function refuse(message: string): never {
  console.error(`${message} To run some files: npx vitest run test/core/raft`);
  process.exit(1);
}

function readArguments() {
  const flag = { type: 'boolean', default: false } as const;
  try {
    return parseArgs({
      options: { run: { type: 'string', default: 'quick' }, 'require-browser': flag, 'new-seeds': flag },
      allowPositionals: true,
    });
  } catch {
    return refuse('The options are --require-browser and --new-seeds.');
  }
}

async function runPart(part: string, chromium: string | undefined): Promise<Counts> {
  if (part === 'build') return ensureSite();
  if (part === 'checks') return runChecks();
  if (part === 'fuzz') return runFuzzer(options['new-seeds'] ? { ...fuzzSeeds, from: drawSeed() } : fuzzSeeds);
  const run = { name: part, tiers, env: { CHROMIUM: chromium, TEST_RUN: options.run, TEST_PART: part } };
  if (chromium !== undefined) {
    const counts = await runVitest({ ...run, args: [] });
    if (tiers.includes('slow')) printSlowest(counts.files);
    return counts;
  }
  const { failed, skipped = 0 } = await runVitest({
    ...run,
    args: ['--project=e2e', '--passWithNoTests', SKIP_ALL],
    isQuiet: true,
  });
  const counts = await runVitest({ ...run, args: ['--project=!e2e', '--passWithNoTests'] });
  return { ...counts, failed: failed + counts.failed, skipped: skipped + (counts.skipped ?? 0) };
}

const browser = await prepareTests(tiers, options['require-browser'] || named.includes('browser'));
for (const name of ['SEED', 'TEST_SCALE']) {
  if (name in process.env) console.log(`The variable ${name} is ${process.env[name]}, which changes the random tests.`);
}
const results: TimedCounts[] = [];
for (const name of ['build', ...parts.filter((part) => named.length === 0 || named.includes(part))]) {
  console.log(`== ${name}`);
  const startedMs = Date.now();
  const result = { ...(await runPart(name, browser)), name, tookMs: Date.now() - startedMs };
  results.push(result);
  console.log(`-- ${name}: ${result.failed > 0 ? 'FAILED' : 'done'} in ${Math.round(result.tookMs / 1_000)} s\n`);
  // Tests of an earlier build would say nothing about these sources.
  if (name === 'build' && result.failed > 0) break;
}

console.log(formatTimes(results));
if (browser === undefined) console.log(`The browser tests were skipped. ${NO_BROWSER}`);
if (tiers.includes('system')) for (const sentence of describeMissingBrowsers()) console.log(sentence);
if (!process.env['TEST_SAMPLES']) {
  console.log('Tests that need samples from outside the repository are skipped, because TEST_SAMPLES is not set.');
}
const leftOut = parts.filter((part) => !results.some(({ name }) => name === part));
console.log(leftOut.length > 0 ? `Parts that did not run: ${leftOut.join(', ')}.` : rest);
console.log(formatSum(results));
process.exit(results.some(({ failed }) => failed > 0) ? 1 : 0);
