import type { LabCase, LabSample } from './experiments.ts';
import { LIMIT_US } from './failover.ts';
import { quantile } from './load.ts';
import { listed } from '../../base/text.ts';

/** The results of a case so far. Times are virtual milliseconds. */
export type Summary =
  | {
      readonly type: 'failover';
      readonly series: string;
      /** The times until the next leader, sorted. */
      readonly tookMs: readonly number[];
      readonly withoutLeader: number;
    }
  | {
      readonly type: 'load';
      readonly series: string;
      readonly x: number;
      readonly seeds: number;
      /** The medians of all seeds. */
      readonly perSecond: number;
      readonly p50Ms: number;
      readonly p99Ms: number;
    };

export function summarize(one: LabCase, samples: readonly LabSample[]): Summary {
  const { series } = one;
  if (one.type === 'failover') {
    const tookMs = samples.flatMap((sample) => (sample.type === 'failover' ? (sample.tookMs ?? []) : []));
    return { type: 'failover', series, tookMs: sorted(tookMs), withoutLeader: samples.length - tookMs.length };
  }
  const loads = samples.filter((sample) => sample.type === 'load');
  const medianOf = (field: 'perSecond' | 'p50Ms' | 'p99Ms'): number =>
    quantile(sorted(loads.map((sample) => sample[field])), 0.5) ?? Number.NaN;
  return {
    type: 'load',
    series,
    x: one.x,
    seeds: loads.length,
    perSecond: medianOf('perSecond'),
    p50Ms: medianOf('p50Ms'),
    p99Ms: medianOf('p99Ms'),
  };
}

function sorted(values: readonly number[]): readonly number[] {
  return [...values].sort((one, other) => one - other);
}

/** Returns the results as a table, with its head first. `xTitle` is the name of the column of `x`. */
export function tableOf(summaries: readonly Summary[], xTitle = 'x'): readonly (readonly string[])[] {
  const rows = summaries.map((summary): readonly string[] => {
    if (summary.type === 'load') {
      const { series, x, perSecond, p50Ms, p99Ms } = summary;
      return [series, String(x), shown(perSecond), shown(p50Ms), shown(p99Ms)];
    }
    const { series, tookMs, withoutLeader } = summary;
    const quantiles = [0.5, 0.9, 0.99, 1].map((share) => shown(quantile(tookMs, share)));
    return [series, String(tookMs.length + withoutLeader), ...quantiles, String(withoutLeader)];
  });
  const head =
    summaries[0]?.type === 'load'
      ? ['series', xTitle, 'requests/s', 'p50 ms', 'p99 ms']
      : ['series', 'crashes', 'median ms', 'p90 ms', 'p99 ms', 'worst ms', 'no leader'];
  return [head, ...rows];
}

/** Says why rows of the table have no times. Undefined if all measured rows have them. */
export function explainDashes(summaries: readonly Summary[]): string | undefined {
  const names = summaries.flatMap((one) =>
    one.type === 'failover' && one.tookMs.length === 0 && one.withoutLeader > 0 ? one.series : [],
  );
  if (names.length === 0) return undefined;
  return (
    `With ${listed(names)} no leader was elected within ${LIMIT_US / 1_000_000} s. ` +
    'Elections fail if the timeout runs out before the votes are stored and returned (§5.6).'
  );
}

function shown(value: number | undefined): string {
  if (value === undefined || !Number.isFinite(value)) return '-';
  return String(Number(value.toPrecision(3)));
}

/** Formats a table as CSV (RFC 4180). */
export function csvOf(table: readonly (readonly string[])[]): string {
  const cell = (text: string): string => (/[",\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text);
  return table.map((row) => `${row.map(cell).join(',')}\r\n`).join('');
}
