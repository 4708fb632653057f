// The name of a test file chooses its tier: `x.test.ts` is quick, and `x.system.test.ts` and `x.slow.test.ts` name theirs.
// Its folder chooses its part of a run.
import { readdirSync } from 'node:fs';
import { root } from '../root.mjs';

/** @typedef {'quick' | 'system' | 'slow'} Tier */

/**
 * @typedef {object} TestRun
 * @property {readonly Tier[]} tiers
 * @property {readonly string[]} parts in their order: those that fail soonest come first
 * @property {{ from: number, count: number }} fuzzSeeds
 * @property {number} waitMs how long a test waits for a condition that never comes true. It is no measure of speed.
 * @property {string} rest says what the run leaves out
 */

/** What `npm test`, `npm run test:system` and `npm run test:all` run. */
const testRuns = /** @satisfies {Record<string, TestRun>} */ ({
  quick: {
    tiers: ['quick'],
    parts: ['quick', 'fuzz'],
    fuzzSeeds: { from: 1, count: 100 },
    waitMs: 60_000,
    rest: 'Not run: `npm run test:system` (more processes and browser tests), `npm run test:all` (also slow tests and the checks).',
  },
  system: {
    tiers: ['system'],
    parts: ['fuzz', 'simulations', 'exam', 'processes', 'browser'],
    fuzzSeeds: { from: 101, count: 400 },
    waitMs: 90_000,
    rest: 'Not run: `npm test`, and the slow tests and the checks of `npm run test:all`.',
  },
  all: {
    tiers: ['quick', 'system', 'slow'],
    parts: ['checks', 'quick', 'fuzz', 'simulations', 'exam', 'processes', 'browser'],
    fuzzSeeds: { from: 1, count: 1_000 },
    waitMs: 90_000,
    rest: 'Not run: `npm run test:soak` (the random tests with large counts and new seeds).',
  },
});

/**
 * Returns the run of that name. Without a name it is all, so that `npx vitest run FILE` runs a file of any tier.
 *
 * @param {string} [name]
 * @returns {TestRun}
 */
export function findTestRun(name = 'all') {
  const run = new Map(Object.entries(testRuns)).get(name);
  if (run === undefined) throw new Error(`The test run is ${name}, but must be quick, system or all.`);
  return run;
}

/** @returns {readonly string[]} paths that start with `test/` */
export function listTestFiles() {
  return readdirSync(`${root}test`, { recursive: true, encoding: 'utf8' })
    .map((path) => `test/${path.replaceAll('\\', '/')}`)
    .filter((path) => /\.test\.tsx?$/.test(path));
}

/**
 * @param {string} path of a test file
 * @returns {Tier}
 */
export function tierOf(path) {
  if (/\.slow\.test\.tsx?$/.test(path)) return 'slow';
  return /\.system\.test\.tsx?$/.test(path) ? 'system' : 'quick';
}

/**
 * @param {string} path of a test file
 * @returns {'quick' | 'browser' | 'exam' | 'processes' | 'simulations'}
 */
export function partOf(path) {
  if (tierOf(path) === 'quick') return 'quick';
  if (path.startsWith('test/e2e/')) return 'browser';
  if (path.startsWith('test/exam/')) return 'exam';
  return /^test\/(?:adapter(?!\/protocol)|cli|inspect\/etcd|guides|promises|scripts)\//.test(path)
    ? 'processes'
    : 'simulations';
}
