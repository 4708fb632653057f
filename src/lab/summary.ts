import type { LabCase, LabSample } from './lab-case.ts';
import { electionSettings, leaderLimitUs } from './failover.ts';
import { type ElectionRate, rateOf } from './needless-elections.ts';
import { quantile } from '../core/base/quantile.ts';
import { INTERVAL_MS, type LeaderWork } from './load.ts';
import { csvCellOf } from '../core/base/csv-cell.ts';
import { listed } from '../core/base/text.ts';
import { escapeTerminalCodes } from '../core/base/escape-controls.ts';

/** The results of a case so far. Times are virtual milliseconds. */
export type Summary =
  | {
      readonly type: 'failover';
      readonly series: string;
      /** The times until the next leader, sorted. */
      readonly tookMs: readonly number[];
      readonly withoutLeader: number;
      /** How long the lab waited for a leader. */
      readonly limitMs: number;
      /** The percentiles include the crashes without a next leader: see {@link quantileOfAll}. */
      readonly ranksAll?: boolean | undefined;
      readonly hasStalls?: boolean | undefined;
      readonly needless?: ElectionRate | undefined;
    }
  | {
      readonly type: 'load';
      readonly series: string;
      readonly x: number;
      readonly seeds: number;
      /** The sums of all seeds. */
      readonly requests: number;
      readonly failed: number;
      readonly leaseMisses: number;
      /** The medians of all seeds. */
      readonly perSecond: number;
      readonly p50Ms: number;
      readonly p99Ms: number;
      /** The figures of each seed. */
      readonly bySeed: readonly { readonly perSecond: number; readonly p50Ms: number }[];
      readonly slowFollowers: number;
      /** In the seed with the median throughput. */
      readonly leaderWork: LeaderWork | undefined;
      readonly entriesPerAppend: number | undefined;
      /** In any seed. */
      readonly hasLostLeader: boolean;
    };

export function summarize(one: LabCase, samples: readonly LabSample[]): Summary {
  const { series } = one;
  if (one.type === 'failover') {
    const tookMs = samples.flatMap((sample) => (sample.type === 'failover' ? (sample.tookMs ?? []) : []));
    return {
      type: 'failover',
      series,
      tookMs: sorted(tookMs),
      withoutLeader: samples.length - tookMs.length,
      limitMs: leaderLimitUs(electionSettings(one.settings)) / 1_000,
      ranksAll: one.settings.isWorstCase,
      hasStalls: one.hasStalls,
      needless: rateOf(samples.flatMap((sample) => (sample.type === 'failover' ? (sample.tenure ?? []) : []))),
    };
  }
  const loads = samples.filter((sample) => sample.type === 'load');
  const medianOf = (field: 'perSecond' | 'p50Ms' | 'p99Ms'): number =>
    quantile(sorted(loads.map((sample) => sample[field])), 0.5) ?? Number.NaN;
  const perSecond = medianOf('perSecond');
  const typical = loads.find((load) => load.perSecond === perSecond);
  return {
    type: 'load',
    series,
    x: one.x,
    seeds: loads.length,
    requests: loads.reduce((sum, { requests }) => sum + requests, 0),
    failed: loads.reduce((sum, { failed }) => sum + failed, 0),
    leaseMisses: loads.reduce((sum, { leaseMisses = 0 }) => sum + leaseMisses, 0),
    perSecond,
    p50Ms: medianOf('p50Ms'),
    p99Ms: medianOf('p99Ms'),
    bySeed: loads,
    slowFollowers: one.settings.stragglers,
    leaderWork: typical?.leaderWork,
    entriesPerAppend: typical?.entriesPerAppend,
    hasLostLeader: loads.some(({ hasLostLeader }) => hasLostLeader === true),
  };
}

function sorted(values: readonly number[]): readonly number[] {
  return values.toSorted((one, other) => one - other);
}

/** Ranks the trials that were cut off as the longest. Undefined if the quantile is one of them, because its time is unknown. */
export function quantileOfAll(
  { tookMs, withoutLeader }: Extract<Summary, { readonly type: 'failover' }>,
  share: number,
): number | undefined {
  const trials = tookMs.length + withoutLeader;
  return tookMs[Math.min(trials - 1, Math.floor(share * trials))];
}

/** A p99 of fewer values is only their maximum. */
const MIN_VALUES = 100;
/** A rate from fewer events can be off by more than a factor of two. */
const MIN_ELECTIONS = 10;

/** Says why the figures of a row are uncertain. Empty if they are not. */
export function noteOf(summary: Summary): string {
  const notes: string[] = [];
  if (summary.type === 'load') {
    const { seeds, requests, failed, p99Ms } = summary;
    if (seeds === 0) return 'not measured';
    if (requests < MIN_VALUES * seeds) notes.push(`too few requests (${Math.floor(requests / seeds)} a cluster)`);
    if (p99Ms < INTERVAL_MS) notes.push('the clients limit the throughput');
    if (summary.hasLostLeader) notes.push('the leader lost its role under the load');
    if (failed > 0) notes.push(`times leave out failed requests (${failed})`);
  } else {
    const {
      tookMs: { length },
      withoutLeader,
      limitMs,
      needless,
    } = summary;
    if (length === 0) notes.push(withoutLeader === 0 ? 'not measured' : `no leader within ${shown(limitMs / 1_000)} s`);
    else if (length + (summary.ranksAll === true ? withoutLeader : 0) < MIN_VALUES) {
      notes.push(`too few crashes with a next leader (${length})`);
    }
    if (length > 0 && withoutLeader > 0) {
      notes.push(
        summary.ranksAll === true
          ? `${withoutLeader} cut off after ${shown(limitMs / 1_000)} s`
          : 'times leave out crashes without a next leader',
      );
    }
    const seen = needless?.seen ?? 0;
    if (seen > 0 && seen < MIN_ELECTIONS) {
      notes.push(`the rate of needless elections needs more samples (${seen} seen)`);
    }
  }
  return notes.join('; ');
}

type Table = readonly (readonly string[])[];

/** Returns the times and the throughput as a table, with its head first. `xTitle` is the name of the column of `x`. */
export function figuresOf(summaries: readonly Summary[], xTitle = 'x'): Table {
  const rows = summaries.map((summary): readonly string[] => {
    if (summary.type === 'load') {
      const { series, x, perSecond, p50Ms, p99Ms, requests } = summary;
      return [series, String(x), shown(perSecond), shown(p50Ms), shown(p99Ms), String(requests)];
    }
    const { series, tookMs, withoutLeader } = summary;
    const quantiles = [0.5, 0.9, 0.99, 1].map((share) =>
      shown(summary.ranksAll === true ? quantileOfAll(summary, share) : quantile(tookMs, share)),
    );
    return [series, String(tookMs.length + withoutLeader), ...quantiles, String(withoutLeader)];
  });
  const head =
    summaries[0]?.type === 'load'
      ? ['series', xTitle, 'requests/s', 'p50 ms', 'p99 ms', 'requests']
      : ['series', 'crashes', 'median ms', 'p90 ms', 'p99 ms', 'worst ms', 'no leader'];
  return [head, ...rows];
}

export function hasStalls(summaries: readonly Summary[]): boolean {
  return summaries.some((one) => one.type === 'failover' && one.hasStalls === true);
}

/** Returns {@link figuresOf} with the needless elections and the notes. */
export function tableOf(summaries: readonly Summary[], xTitle?: string): Table {
  const rates = hasStalls(summaries)
    ? [['needless elections/h', 'upper bound/h', 'hours watched'], ...summaries.map(rateCells)]
    : [];
  const notes = ['note', ...summaries.map(noteOf)];
  return figuresOf(summaries, xTitle).map((row, place) => row.concat(rates[place] ?? [], notes[place] ?? ''));
}

function rateCells(summary: Summary): readonly string[] {
  const { seen, perHour, hours } = (summary.type === 'failover' ? summary.needless : undefined) ?? {};
  return (seen === 0 ? [undefined, perHour, hours] : [perHour, undefined, hours]).map(shown);
}

/** Says why rows of the table have no times. Undefined if all measured rows have them. */
export function explainDashes(summaries: readonly Summary[], nodes: number): string | undefined {
  if (
    nodes >= 3 &&
    summaries.some((one) => one.type === 'failover' && one.ranksAll === true && one.withoutLeader > 0)
  ) {
    return 'A dash stands for a trial that was cut off without a leader, so its time is unknown.';
  }
  const names = summaries.flatMap((one) =>
    one.type === 'failover' && one.tookMs.length === 0 && one.withoutLeader > 0 ? one.series : [],
  );
  if (names.length === 0) return undefined;
  if (nodes < 3) return 'A cluster of fewer than 3 nodes has no majority after a crash.';
  return (
    `With ${listed(names)} no leader was elected. ` +
    'Elections fail if the timeout runs out before the votes are stored and returned (§5.6).'
  );
}

/** A leader that is busy for this share of the time limits the throughput. */
const BUSY_SHARE = 0.8;
/** Seeds alone change the throughput by less than this factor. */
export const MIN_GAIN = 1.05;

/**
 * Says why a row with slow followers is faster than the first row of its size, which has none. Undefined unless the leader's work shows it.
 *
 * A write costs the leader one message from the client and one reply from each follower. A slow follower falls behind and replies seldom.
 * If the leader's time is the limit and the other followers are a majority, the replies that it is spared make room for more writes.
 */
export function explainGain(summaries: readonly Summary[]): string | undefined {
  const loads = summaries.filter((one) => one.type === 'load');
  for (const { x, slowFollowers, perSecond, leaderWork } of loads) {
    const plain = loads.find((one) => one.x === x);
    if (slowFollowers === 0 || leaderWork === undefined || plain?.leaderWork === undefined) continue;
    const { messages, busyShare } = plain.leaderWork;
    const gain = Math.min(perSecond / plain.perSecond, messages / leaderWork.messages);
    if (busyShare < BUSY_SHARE || gain < MIN_GAIN) continue;
    return (
      `${x} nodes are faster with a slow follower, because the leader is the bottleneck. ` +
      `With none slow, it is busy ${Math.round(busyShare * 100)} % of the time and handles ${messages.toFixed(1)} messages for each request. ` +
      `A slow follower falls behind and replies less often, which leaves ${leaderWork.messages.toFixed(1)}.`
    );
  }
  return undefined;
}

function shown(value: number | undefined): string {
  if (value === undefined || !Number.isFinite(value)) return '-';
  return String(Number(value.toPrecision(3)));
}

/** Formats a table as CSV (RFC 4180). */
export function csvOf(table: readonly (readonly string[])[]): string {
  // A dash stands for a missing figure.
  const cell = (text: string): string => (text === '-' ? text : csvCellOf(escapeTerminalCodes(text)));
  return table.map((row) => `${row.map(cell).join(',')}\r\n`).join('');
}

/** Formats each row as a JSON object, with the head as its keys. Each object also gets the fields of `common`. */
export function jsonLinesOf([head = [], ...rows]: Table, common: Readonly<Record<string, unknown>> = {}): string {
  const valueOf = (text: string): string | number | null => {
    if (text === '-' || text === '') return null;
    return Number.isNaN(Number(text)) ? text : Number(text);
  };
  return rows
    .map((row) => Object.fromEntries(row.map((cell, place) => [head[place] ?? '', valueOf(cell)])))
    .map((fields) => `${JSON.stringify({ ...fields, ...common })}\n`)
    .join('');
}
