import { pluralize } from '../../core/base/text.ts';

/** The number of random runs. `plannedRuns` is present if fewer were completed. */
export interface RunCount {
  readonly runs?: number;
  readonly plannedRuns?: number;
  /** The runs that the time limit has left out. Their seeds count up from `nextSeed`. */
  readonly outOfTime?: { readonly runsLeft: number; readonly nextSeed: number };
}

/** `runs` of the `started` ones were judged. `seed` is that of the first. */
export function countRuns(seed: number, plannedRuns: number, started: number, runs: number): RunCount {
  const outOfTime = { runsLeft: plannedRuns - started, nextSeed: (seed + started) >>> 0 };
  return { runs, ...(runs < plannedRuns && { plannedRuns }), ...(started < plannedRuns && { outOfTime }) };
}

/** One sentence for each reason why fewer runs were completed than planned. */
export function explainMissingRuns({ runs = 0, plannedRuns = runs, outOfTime }: RunCount): readonly string[] {
  const left = outOfTime?.runsLeft ?? 0;
  const unjudged = plannedRuns - runs - left;
  return [
    ...(unjudged > 0 ? [`${pluralize(unjudged, 'run was', 'runs were')} played, but could not be judged.`] : []),
    ...(left > 0 ? [`The time limit was reached with ${pluralize(left, 'random run')} left.`] : []),
  ];
}
