import { countOf, listed, pluralize } from '../../core/base/text.ts';
import { quantile } from '../../core/base/quantile.ts';
import { type FailoverRow, formatFigure, type Measurement } from './measurement.ts';

const medianOf = ({ tookMs }: FailoverRow): number => quantile(tookMs, 0.5) ?? Infinity;
const formatMedian = (row: FailoverRow): string => `${formatFigure(medianOf(row))} ms`;
const describeLoad = ({ settings }: FailoverRow): string => `On ${pluralize(settings.nodes, 'idle node')}`;

export function answerTimeouts({ failovers }: Measurement): string | undefined {
  const [first] = failovers;
  if (first === undefined) return undefined;
  // A median that leaves out the crashes without a next leader would flatter its timeout.
  const [fastest, ...others] = failovers
    .filter(({ withoutLeader }) => withoutLeader === 0)
    .sort((one, other) => medianOf(one) - medianOf(other));
  if (fastest === undefined) return `${describeLoad(first)}, ${describeLeaderless(failovers)}.`;
  const times = [
    `${formatMedian(fastest)} with a timeout of ${fastest.series}`,
    ...others.slice(-1).map((row) => `${formatMedian(row)} with ${row.series}`),
  ];
  const failing = failovers.filter(({ withoutLeader }) => withoutLeader > 0);
  const names = listed(failing.map(({ series }) => series));
  const rest = failing.length === 0 ? '' : `; with ${names}, ${describeLeaderless(failing)}`;
  return `${describeLoad(first)}, the median time without a leader is ${listed(times)}${rest}.`;
}

export function answerPreVote({ failovers }: Measurement): string | undefined {
  const [before, after] = [false, true].map((is) => failovers.find(({ settings }) => settings.preVote === is));
  return before && after && compare('pre-vote', before, after);
}

export function answerDisk({ failovers }: Measurement): string | undefined {
  const [fast, ...others] = failovers.toSorted((one, other) => one.settings.syncMs - other.settings.syncMs);
  const slow = others.at(-1);
  return (
    fast && slow && compare(`a sync of ${slow.settings.syncMs} ms instead of ${fast.settings.syncMs} ms`, fast, slow)
  );
}

function describeLeaderless(rows: readonly FailoverRow[]): string {
  if (rows.every(({ settings }) => settings.nodes < 3)) return 'a crash leaves no majority to elect a leader';
  const failed = rows.reduce((sum, { withoutLeader }) => sum + withoutLeader, 0);
  const all = rows.reduce((sum, { tookMs }) => sum + tookMs.length, failed);
  return `${countOf(failed)} of ${pluralize(all, 'trial')} elected no leader in time`;
}

function compare(change: string, before: FailoverRow, after: FailoverRow): string {
  const load = describeLoad(before);
  if (before.withoutLeader + after.withoutLeader > 0) {
    return `${load}, ${describeLeaderless([before, after])}, so the times cannot be compared.`;
  }
  const [one, other] = [boundsOfMedian(before), boundsOfMedian(after)];
  if (one === undefined || other === undefined) {
    return `${load}, too few crashes were measured to show what ${change} costs.`;
  }
  const [from, to] = [formatMedian(before), formatMedian(after)];
  if (from === to || (one.lowMs <= other.highMs && other.lowMs <= one.highMs)) {
    return `${load}, any effect of ${change} on the median time without a leader is within the noise of these crashes (${to} against ${from}).`;
  }
  const verb = medianOf(after) > medianOf(before) ? 'raises' : 'lowers';
  return `${load}, ${change} ${verb} the median time without a leader from ${from} to ${to}.`;
}

/**
 * The confidence interval of the median, at about 95 %. Undefined with too few samples.
 *
 * Each of n samples is below the true median with a probability of one half, so their count has a standard deviation of √n / 2.
 * The samples that are √n places from the middle therefore enclose the median, whatever the distribution is.
 */
function boundsOfMedian({ tookMs }: FailoverRow): { readonly lowMs: number; readonly highMs: number } | undefined {
  const [middle, reach] = [(tookMs.length - 1) / 2, Math.sqrt(tookMs.length)];
  const [lowMs, highMs] = [tookMs[Math.floor(middle - reach)], tookMs[Math.ceil(middle + reach)]];
  return lowMs === undefined || highMs === undefined ? undefined : { lowMs, highMs };
}
