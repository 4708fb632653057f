import { countOf, listed, pluralize } from '../core/base/text.ts';
import { type FailoverRow, formatFigure, type Measurement } from './answers/measurement.ts';
import type { FailoverSettings } from './failover.ts';
import { broadcastMs, type LabMachines } from './machines.ts';
import { quantileOfAll } from './summary.ts';

/** A broadcast time of 15 ms on gigabit Ethernet. docs/lab/figure-16.md gives the sources. */
export const paperMachines: LabMachines = { nodes: 5, latencyMs: 0.1, syncMs: 7.4 };

/** A figure in the text of §9.3. */
export interface PublishedTime {
  readonly statistic: 'median' | 'mean' | 'worst';
  readonly ms: number;
}

interface PaperRange {
  readonly min: number;
  readonly max: number;
  /** Fewer than usual, because most of these trials last the whole 10 s. */
  readonly seeds?: number;
  readonly published?: readonly PublishedTime[];
}

/** The timeouts of both graphs, in the order of the cases. */
const ranges: readonly PaperRange[] = [
  { min: 150, max: 150, seeds: 100 },
  { min: 150, max: 151, seeds: 100 },
  { min: 150, max: 155, published: [{ statistic: 'median', ms: 287 }] },
  { min: 150, max: 175 },
  { min: 150, max: 200, published: [{ statistic: 'worst', ms: 513 }] },
  { min: 150, max: 300 },
  {
    min: 12,
    max: 24,
    published: [
      { statistic: 'mean', ms: 35 },
      { statistic: 'worst', ms: 152 },
    ],
  },
  { min: 25, max: 50 },
  { min: 50, max: 100 },
  { min: 100, max: 200 },
];

/** The positions of the cases in each graph. 150–300 ms is in both. */
export const paperGraphs = [
  { title: 'Randomness:', places: [0, 1, 2, 3, 4, 5] },
  { title: 'Length:', places: [6, 7, 8, 9, 5] },
] as const;

/** The factor for the paper's timeouts. They stay up to twice its broadcast time, and then grow in proportion. */
function stretchOf(machines: LabMachines): number {
  const slowness = broadcastMs(machines) / broadcastMs(paperMachines);
  return slowness <= 2 ? 1 : Math.round(slowness);
}

export function paperRanges(
  machines: LabMachines,
): readonly { readonly range: FailoverSettings['electionTimeoutMs']; readonly seeds: number | undefined }[] {
  const stretch = stretchOf(machines);
  return ranges.map(({ min, max, seeds }) => ({ range: { min: min * stretch, max: max * stretch }, seeds }));
}

/** The paper's figures for a case. Stretched timeouts have none, nor have clusters that a crash leaves without a majority. */
export function publishedTimesOf(settings: FailoverSettings): readonly PublishedTime[] {
  if (settings.isWorstCase !== true || settings.nodes < 3 || stretchOf(settings) > 1) return [];
  const { min, max } = settings.electionTimeoutMs;
  return ranges.find((range) => range.min === min && range.max === max)?.published ?? [];
}

export function describeWorstCase(machines: LabMachines): string {
  const stretch = stretchOf(machines);
  const broadcast = `broadcast time ${formatFigure(broadcastMs(machines))} ms`;
  return `${broadcast}${stretch > 1 ? `, so ${stretch} times the paper's timeouts` : ''}${machines.nodes > 2 ? ', unequal logs' : ''}`;
}

export function answerRandomness({ failovers }: Measurement): string | undefined {
  const [none, little, much] = [150, 155, 200].map((max) =>
    failovers.find(({ settings }) => {
      const [range, stretch] = [settings.electionTimeoutMs, stretchOf(settings)];
      return range.min === 150 * stretch && range.max === max * stretch;
    }),
  );
  if (none === undefined || little === undefined || much === undefined) return undefined;
  const load = `On ${pluralize(none.settings.nodes, 'idle node')}`;
  if (none.settings.nodes < 3) return `${load}, a crash leaves no majority to elect a leader.`;
  const medians = [none, little, much].map((row) => {
    const { min, max } = row.settings.electionTimeoutMs;
    const ms = quantileOfAll(row, 0.5);
    const time = ms === undefined ? `over ${formatFigure(row.limitMs / 1_000)} s` : `${formatFigure(ms)} ms`;
    return `${time} if ${min === max ? 'all timeouts are equal' : `they vary by ${countOf(max - min)} ms`}`;
  });
  return `${load}, the median time without a leader is ${listed(medians)}.`;
}

/** Undefined if it depends on a trial that was cut off. */
function measureStatistic(row: FailoverRow, { statistic }: PublishedTime): number | undefined {
  if (statistic !== 'mean') return quantileOfAll(row, statistic === 'median' ? 0.5 : 1);
  return row.withoutLeader > 0 ? undefined : row.tookMs.reduce((sum, ms) => sum + ms, 0) / row.tookMs.length;
}

/** Gives the ratio to each figure of the paper. Undefined if no row has one. */
export function compareWithPaper({ failovers }: Measurement): string | undefined {
  const sentences = failovers.flatMap((row) =>
    publishedTimesOf(row.settings).map((published) => {
      const ms = measureStatistic(row, published);
      const ours =
        ms === undefined ? 'cut off, against' : `${formatFigure(ms)} ms, ${(ms / published.ms).toFixed(1)} times`;
      return `${row.series}, ${published.statistic}: ${ours} the paper's ${published.ms} ms.`;
    }),
  );
  if (sentences.length === 0) return undefined;
  return (
    `${sentences.join(' ')} A vote splits if others time out while a candidate stores its vote and sends its requests. ` +
    'The paper does not say how much of its broadcast time of 15 ms that took.'
  );
}
