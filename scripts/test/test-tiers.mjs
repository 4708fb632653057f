// The name of a test file chooses its tier: `x.test.ts` is quick, and `x.system.test.ts` and `x.slow.test.ts` name theirs.

/** @typedef {'quick' | 'system' | 'slow'} Tier */

/**
 * @typedef {object} TestRun
 * @property {readonly Tier[]} tiers
 * @property {number} scale the part of their full counts that random tests play, see test/support/scale.ts
 * @property {{ from: number, count: number }} fuzzSeeds
 * @property {number} waitMs how long a test waits for a condition that never comes true. It is no measure of speed.
 * @property {string} [rest] says what the run leaves out
 */

/** What `npm test`, `npm run test:system` and `npm run test:all` run. */
const testRuns = /** @satisfies {Record<string, TestRun>} */ ({
  quick: {
    tiers: ['quick'],
    scale: 0.1,
    fuzzSeeds: { from: 1, count: 100 },
    waitMs: 60_000,
    rest: 'Not run: `npm run test:system` (more processes and browser tests), `npm run test:all` (also slow tests, the long fuzz and the checks).',
  },
  system: { tiers: ['system'], scale: 0.1, fuzzSeeds: { from: 101, count: 400 }, waitMs: 180_000 },
  all: { tiers: ['quick', 'system', 'slow'], scale: 1, fuzzSeeds: { from: 1, count: 15_000 }, waitMs: 180_000 },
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

/**
 * @param {string} path of a test file
 * @returns {Tier}
 */
export function tierOf(path) {
  if (/\.slow\.test\.tsx?$/.test(path)) return 'slow';
  return /\.system\.test\.tsx?$/.test(path) ? 'system' : 'quick';
}
