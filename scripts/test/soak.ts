// `npm run test:soak -- [--minutes 45] [--require-browser] [part of a path…]`: the fuzzer and the random tests, with new seeds and
// as many cases as the time allows. A test file takes part if it imports fast-check or test/support/scale.ts.
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { NO_BROWSER } from '../programs/chromium.ts';
import { root } from '../root.mjs';
import { ensureSite, prepareTests, runFuzzer, runVitest } from './run-tests.ts';
import { runRounds } from './soak-rounds.ts';
import { formatSum } from './test-report.ts';
import { findTestRun, listTestFiles } from './test-tiers.ts';

const FUZZ = 'fuzz';
/** The fuzzer's seeds in a round at the scale 1, and the number of jobs that share them. */
const FUZZ_SEEDS = 15_000;
const FUZZ_JOBS = 10;

function readArguments() {
  try {
    const { values, positionals } = parseArgs({
      options: { minutes: { type: 'string', default: '45' }, 'require-browser': { type: 'boolean', default: false } },
      allowPositionals: true,
    });
    const minutes = Number(values.minutes);
    if (minutes > 0) return { minutes, isBrowserRequired: values['require-browser'], filters: positionals };
    console.error(`--minutes must be a number above 0, but is ${values.minutes}.`);
  } catch {
    console.error('The options are --minutes NUMBER and --require-browser.');
  }
  return process.exit(1);
}

/** Spreads the fuzzer evenly between the files. */
function listJobs() {
  const files = listTestFiles().filter((path) =>
    /(?:\/scale\.ts|'fast-check)';$/m.test(readFileSync(root + path, 'utf8')),
  );
  return files.flatMap((path, place) => ((place * FUZZ_JOBS) % files.length < FUZZ_JOBS ? [FUZZ, path] : [path]));
}

const { minutes, isBrowserRequired, filters } = readArguments();
const { tiers } = findTestRun('all');
const chromium = await prepareTests(tiers, isBrowserRequired);
if (chromium === undefined) console.log(`The browser tests are left out. ${NO_BROWSER}`);
const jobs = listJobs()
  .filter((job) => chromium !== undefined || !job.startsWith('test/e2e/'))
  .filter((job) => filters.length === 0 || filters.some((filter) => job.includes(filter.replaceAll('\\', '/'))));
if (jobs.length === 0) console.error(`No random test has ${filters.join(' or ')} in its path.`);
if (jobs.length === 0 || (await ensureSite()).failed > 0) process.exit(1);

console.log(
  `Each of ${jobs.length} jobs runs once. Further rounds with more cases fill the rest of ${minutes} minutes.`,
);
const endMs = Date.now() + minutes * 60_000;
const results = await runRounds(jobs, {
  lanes: availableParallelism(),
  leftMs: () => endMs - Date.now(),
  async run(job, seed, scale) {
    const variables =
      process.platform === 'win32'
        ? `$env:SEED=${seed}; $env:TEST_SCALE=${scale};`
        : `SEED=${seed} TEST_SCALE=${scale}`;
    const name = job === FUZZ ? `the fuzzer from seed ${seed}` : `${variables} npx vitest run ${job}`;
    const env = { CHROMIUM: chromium, SEED: String(seed), TEST_SCALE: String(scale) };
    const startedMs = Date.now();
    if (job !== FUZZ) console.log(name);
    const counts = await (job === FUZZ
      ? runFuzzer({ from: seed, count: Math.round((scale * FUZZ_SEEDS) / FUZZ_JOBS) })
      : runVitest({ name: `soak-${seed}`, tiers, args: [job], env, isQuiet: true }));
    console.log(
      `-- ${job}: ${formatSum([counts])} at scale ${scale} in ${Math.round((Date.now() - startedMs) / 1_000)} s`,
    );
    return { ...counts, name };
  },
});

const failures = results.filter(({ failed }) => failed > 0);
for (const { name } of failures) console.log(`FAILED: ${name}`);
console.log(formatSum(results));
process.exit(failures.length > 0 || results.every(({ passed }) => passed === 0) ? 1 : 0);
