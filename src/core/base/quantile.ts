/** Fewer values have no 99th percentile. */
export const MIN_P99_VALUES = 100;

/** Returns the value below which that share of the sorted values lies; undefined without values. */
export function quantile(sorted: readonly number[], share: number): number | undefined {
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))];
}
