// The name of a test file chooses its tier: `x.test.ts` is quick, and `x.system.test.ts` and `x.slow.test.ts` name theirs.
// Its folder chooses its part of a run.
import { globSync } from 'node:fs';
import { root } from '../root.mjs';

type Tier = 'quick' | 'system' | 'slow';

interface TestRun {
  readonly tiers: readonly Tier[];
  /** Those that fail soonest come first. */
  readonly parts: readonly string[];
  readonly fuzzSeeds: { from: number; count: number };
  /** How long a test waits for a condition that never comes true. It is no measure of speed. */
  readonly waitMs: number;
  /** Says what the run leaves out. */
  readonly rest: string;
}

/** What `npm test`, `npm run test:system` and `npm run test:all` run. */
const testRuns = {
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
} satisfies Record<string, TestRun>;

/** Returns the run of that name. Without a name it is all, so that `npx vitest run FILE` runs a file of any tier. */
export function findTestRun(name: string = 'all'): TestRun {
  const run = new Map(Object.entries(testRuns)).get(name);
  if (run === undefined) throw new Error(`The test run is ${name}, but must be quick, system or all.`);
  return run;
}

/** @returns paths that start with `test/` */
export function listTestFiles(): readonly string[] {
  return globSync('test/**/*.test.{ts,tsx}', { cwd: root }).map((path) => path.replaceAll('\\', '/'));
}

/** @param path of a test file */
export function tierOf(path: string): Tier {
  if (/\.slow\.test\.tsx?$/.test(path)) return 'slow';
  return /\.system\.test\.tsx?$/.test(path) ? 'system' : 'quick';
}

/** @param path of a test file */
export function partOf(path: string): 'quick' | 'browser' | 'exam' | 'processes' | 'simulations' {
  if (tierOf(path) === 'quick') return 'quick';
  if (path.startsWith('test/e2e/')) return 'browser';
  if (path.startsWith('test/exam/')) return 'exam';
  return /^test\/(?:adapter(?!\/protocol)|cli|inspect\/etcd|guides|promises|scripts)\//.test(path)
    ? 'processes'
    : 'simulations';
}
