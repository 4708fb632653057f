// `npm run test:soak` runs each test file that imports this one, with a new SEED and a TEST_SCALE of up to 1.

/** The fraction of their full number of cases that random tests play. TEST_SCALE=10 plays ten times the full number. */
const scale = readNumber('TEST_SCALE', 0.1);

/** With NaN, loops would play no case and pass. */
function readNumber(name: string, fallback: number): number {
  const value = Number(process.env[name] ?? fallback);
  if (!Number.isFinite(value)) throw new Error(`The variable ${name} must be a number, but is ${process.env[name]}.`);
  return value;
}

/** Returns that fraction of the full number, at least 1. */
export function scaled(fullCount: number): number {
  return Math.max(1, Math.round(fullCount * scale));
}

/**
 * Returns the number of cases of a kind that a random test must exceed to have tested that kind. If it plays only a
 * fraction, or other seeds than those that were counted, one case is enough.
 */
export function enough(fullCount: number): number {
  return scale >= 1 && process.env['SEED'] === undefined ? fullCount : 0;
}

/** Returns the variable SEED. Without it the same code always gives the same result. */
export function seedOr(fixed: number): number {
  return readNumber('SEED', fixed);
}

/** Returns {@link scaled} many seeds in a row, from SEED or from `first`. */
export function listSeeds(fullCount: number, first = 1): readonly number[] {
  return Array.from({ length: scaled(fullCount) }, (_, place) => seedOr(first) + place);
}

/**
 * Returns the seeds of a test that must meet rare situations. New seeds need the number of {@link listSeeds} for that.
 * Without SEED and TEST_SCALE a few are enough: the first `count`, and the `rare` ones that have what these lack.
 * If a situation is then missing, run the test with TEST_SCALE=0.1, and add a seed that has it.
 */
export function listCoveringSeeds(fullCount: number, count: number, rare: readonly number[] = []): readonly number[] {
  const seeds = listSeeds(fullCount);
  return 'SEED' in process.env || 'TEST_SCALE' in process.env ? seeds : [...seeds.slice(0, count), ...rare];
}

/** Divides the seeds among tests, so that each ends in time. Returns the first seed and all seeds of each test. */
export function inBatches(seeds: readonly number[], size = 50): readonly (readonly [number, readonly number[]])[] {
  return seeds.flatMap((first, place) =>
    place % size === 0 ? [[first, seeds.slice(place, place + size)] as const] : [],
  );
}

/** Returns {@link scaled} many of the cases, evenly spread. Rows of a cross product pass their number, so that they get different ones. */
export function shareOf<Case>(cases: readonly Case[], row = 0): readonly Case[] {
  const stride = Math.ceil(cases.length / scaled(cases.length));
  return cases.filter((_, place) => place % stride === row % stride);
}

/** Returns the first in a run with the full numbers, for sizes that have no fraction. */
export function fullOr<Size>(full: Size, small: Size): Size {
  return scale >= 1 ? full : small;
}
