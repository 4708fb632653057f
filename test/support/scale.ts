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

/** Returns {@link scaled} many of the cases, evenly spread. Rows of a cross product pass their number, so that they get different ones. */
export function shareOf<Case>(cases: readonly Case[], row = 0): readonly Case[] {
  const stride = Math.ceil(cases.length / scaled(cases.length));
  return cases.filter((_, place) => place % stride === row % stride);
}

/** Returns the first in a run with the full numbers, for sizes that have no fraction. */
export function fullOr<Size>(full: Size, small: Size): Size {
  return scale >= 1 ? full : small;
}
