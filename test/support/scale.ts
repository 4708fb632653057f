/**
 * The fraction of their full number of cases that random tests play: 1 with `npm run test:all`, otherwise 0.1.
 * TEST_SCALE=10 plays ten times the full number.
 */
const scale = Number(process.env['TEST_SCALE'] ?? 0.1);

/** Returns that fraction of the full number, at least 1. */
export function scaled(fullCount: number): number {
  return Math.max(1, Math.round(fullCount * scale));
}

/**
 * Returns the number of cases of a kind that a random test must exceed to have tested that kind. If it plays only a
 * fraction, one case is enough. The seeds are fixed, so a kind that is missing is missing in each run.
 */
export function enough(fullCount: number): number {
  return scale >= 1 ? fullCount : 0;
}
