import { scaleLinear, type ScaleLinear, scaleLog, type ScaleLogarithmic } from 'd3-scale';
import { type MouseEvent, useState } from 'react';
import { formatFigure } from '../../../lab/answers/measurement.ts';
import { type PublishedTime, publishedTimesOf } from '../../../lab/figure-16.ts';
import type { LabCase, LabSample } from '../../../lab/lab-case.ts';
import type { Summary } from '../../../lab/summary.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import { type Failovers, findCrashAt, shareAt, timeTicksOf } from './failover-geometry.ts';
import {
  AXIS_HEIGHT,
  DIAMOND,
  layOutLegend,
  LEFT,
  Legend,
  LEGEND_LINE_HEIGHT,
  seriesColor,
  TOP,
  WIDE_PLOT_WIDTH,
} from './plot-frame.tsx';

interface FailoverPlotProps {
  readonly width: number;
  /** With the legend. Graphs below each other have this height each. */
  readonly height: number;
  readonly cases: readonly LabCase[];
  readonly summaries: readonly Summary[];
  readonly samples: readonly (readonly LabSample[])[];
  /** `places`: the positions of its cases. */
  readonly graphs: readonly { readonly title: string | undefined; readonly places: readonly number[] }[];
  readonly onOpen: (place: number, sample: LabSample | undefined) => void;
}

/** The space for the bars of the crashes without a next leader. */
const BARS_WIDTH = 80;
const GRAPH_GAP = 16;
/** A long legend leaves at least this height to its graph, pixels. */
const MIN_GRAPH_HEIGHT = 150;

interface GraphRow {
  readonly place: number;
  readonly summary: Failovers;
  readonly published: readonly PublishedTime[];
}

function scaleTimes(rows: readonly GraphRow[], width: number): ScaleLogarithmic<number, number> {
  const times = rows.flatMap(({ summary: { tookMs }, published }) =>
    [tookMs[0] ?? [], tookMs.at(-1) ?? [], published.map(({ ms }) => ms)].flat(),
  );
  const shortestMs = times.length === 0 ? 100 : Math.max(0.1, Math.min(...times));
  return scaleLog([shortestMs, Math.max(5 * shortestMs, ...times)], [LEFT, width - BARS_WIDTH - 12]);
}

function scaleShares(height: number): ScaleLinear<number, number> {
  return scaleLinear([0, 1], [height - AXIS_HEIGHT, TOP]);
}

/** Shows the share of crashed leaders that have a successor, over the time since the crash. */
export function FailoverPlot({ width, height, cases, summaries, samples, graphs, onOpen }: FailoverPlotProps) {
  const [pointed, setPointed] = useState<{ readonly graph: number; readonly ms: number; readonly share: number }>();
  const isStacked = width < WIDE_PLOT_WIDTH;
  const panelWidth = isStacked ? width : (width + GRAPH_GAP) / graphs.length - GRAPH_GAP;
  const panels = graphs.map(({ title, places }, graph) => {
    const rows = places.flatMap((place): readonly GraphRow[] => {
      const [one, summary] = [cases[place], summaries[place]];
      if (one?.type !== 'failover' || summary?.type !== 'failover') return [];
      return [{ place, summary, published: publishedTimesOf(one.settings) }];
    });
    const entries = [
      ...rows.map(({ place, summary }) => ({ name: summary.series, place })),
      ...rows.flatMap(({ place, published }) =>
        published.map(({ statistic, ms }) => ({ name: `paper: ${statistic} ${ms}`, place, isMark: true })),
      ),
    ];
    const left = isStacked ? 0 : graph * (panelWidth + GRAPH_GAP);
    return { title, rows, left, x: scaleTimes(rows, panelWidth), legend: layOutLegend(entries, panelWidth, title) };
  });
  const legendHeight = Math.max(...panels.map(({ legend }) => legend.height));
  const panelHeight = Math.max(height, legendHeight + MIN_GRAPH_HEIGHT);
  const hasCurves = panels.some(({ rows }) => rows.some(({ summary }) => summary.tookMs.length > 0));
  const pointAt = ({ clientX, clientY, currentTarget }: MouseEvent<SVGSVGElement>): typeof pointed => {
    const box = currentTarget.getBoundingClientRect();
    const [across, down] = [(clientX - box.left) / box.width, (clientY - box.top) / box.height];
    const graph = Math.floor((isStacked ? down : across) * panels.length);
    const panel = panels[graph];
    if (panel === undefined) return undefined;
    const at = across * width - panel.left;
    if (!hasCurves || at < LEFT || at > panelWidth - BARS_WIDTH - 12) return undefined;
    const downInGraph = (isStacked ? down * panels.length - graph : down) * panelHeight - legendHeight;
    return { graph, ms: panel.x.invert(at), share: scaleShares(panelHeight - legendHeight).invert(downInGraph) };
  };
  const pointedRows = (pointed && panels[pointed.graph]?.rows) ?? [];
  return (
    <figure className="lab-plot">
      {/* The table has buttons that do the same. */}
      {/* oxlint-disable-next-line jsx-a11y/click-events-have-key-events, jsx-a11y/no-noninteractive-element-interactions */}
      <svg
        viewBox={`0 0 ${width} ${(isStacked ? panels.length : 1) * panelHeight}`}
        role="img"
        aria-label="Share of crashes with a next leader, over the time since the crash. The table below has the numbers."
        onPointerMove={(event) => setPointed(pointAt(event))}
        onPointerLeave={() => setPointed(undefined)}
        onClick={(event) => {
          const clicked = pointAt(event);
          const crash = clicked && findCrashAt(panels[clicked.graph]?.rows ?? [], clicked);
          if (crash === undefined) return;
          const { place, ms } = crash;
          onOpen(
            place,
            samples[place]?.find((sample) => sample.type === 'failover' && sample.tookMs === ms),
          );
        }}
      >
        {panels.map(({ title, rows, left, x, legend }, graph) => (
          <g key={title ?? ''} transform={`translate(${left} ${isStacked ? graph * panelHeight : 0})`}>
            <Legend items={legend.items} />
            <text className="lab-name" y={LEGEND_LINE_HEIGHT / 2} dy="0.35em">
              {title}
            </text>
            <g transform={`translate(0 ${legendHeight})`}>
              <FailoverGraph
                width={panelWidth}
                height={panelHeight - legendHeight}
                rows={rows}
                x={x}
                pointedMs={pointed?.graph === graph ? pointed.ms : undefined}
              />
            </g>
          </g>
        ))}
      </svg>
      <figcaption>
        {pointed === undefined
          ? hasCurves && (
              <Translatable>Point at the plot for numbers. Click a line to watch a crash of that length.</Translatable>
            )
          : `Next leader within ${formatFigure(pointed.ms)} ms: ${pointedRows
              .map(({ summary }) => `${summary.series} ${Math.round(shareAt(summary, pointed.ms) * 100)} %`)
              .join(', ')}`}
      </figcaption>
    </figure>
  );
}

interface FailoverGraphProps {
  readonly width: number;
  readonly height: number;
  readonly rows: readonly GraphRow[];
  readonly x: ScaleLogarithmic<number, number>;
  readonly pointedMs: number | undefined;
}

/** A mean belongs to no share, so its mark is on the time axis. */
const markShares = { mean: 0, median: 0.5, worst: 1 };

function FailoverGraph({ width, height, rows, x, pointedMs }: FailoverGraphProps) {
  const barsLeft = width - BARS_WIDTH;
  const barWidth = 64 / Math.max(1, rows.length);
  const bottom = height - AXIS_HEIGHT;
  const y = scaleShares(height);
  const [limitMs, ...otherLimitsMs] = new Set(
    rows.flatMap(({ summary }) => (summary.withoutLeader > 0 ? summary.limitMs : [])),
  );
  return (
    <>
      <text className="lab-tick" x={LEFT} y={TOP - 9}>
        share of crashes with a next leader
      </text>
      {[0, 0.25, 0.5, 0.75, 1].map((share) => (
        <g key={share} transform={`translate(0 ${y(share)})`}>
          <line className="lab-grid" x1={LEFT} x2={barsLeft - 12} />
          <text className="lab-tick" x={LEFT - 8} dy="0.35em" textAnchor="end">{`${share * 100} %`}</text>
        </g>
      ))}
      {timeTicksOf(x).map((ms) => (
        <g key={ms} transform={`translate(${x(ms)} 0)`}>
          <line className="lab-grid" y1={TOP} y2={bottom} />
          <text className="lab-tick" y={bottom + 16} textAnchor="middle">
            {ms}
          </text>
        </g>
      ))}
      <text className="lab-tick" x={Math.max(160, (LEFT + barsLeft) / 2)} y={height - 8} textAnchor="middle">
        virtual ms from the crash to the next leader (log scale)
      </text>
      {rows.map(({ summary, place }) => (
        <path
          key={summary.series}
          className="lab-line"
          stroke={seriesColor(place)}
          d={stepsOf(
            summary,
            (ms) => x(ms),
            (share) => y(share),
          )}
        />
      ))}
      {rows.map(({ summary, place }, bar) => {
        const share = summary.withoutLeader / Math.max(1, summary.withoutLeader + summary.tookMs.length);
        return (
          <rect
            key={summary.series}
            x={barsLeft + 12 + bar * barWidth}
            y={y(share)}
            width={barWidth - 2}
            height={bottom - y(share)}
            fill={seriesColor(place)}
          >
            <title>{`${summary.series}: no leader within ${summary.limitMs / 1_000} s after ${(share * 100).toFixed(1)} % of the crashes`}</title>
          </rect>
        );
      })}
      <line className="lab-axis" x1={barsLeft + 8} x2={width} y1={bottom} y2={bottom} />
      <text className="lab-tick" x={barsLeft + 44} y={bottom + 16} textAnchor="middle">
        no leader
      </text>
      {limitMs === undefined && rows.some(({ summary }) => summary.tookMs.length > 0) && (
        <text className="lab-tick" x={barsLeft + 44} y={bottom - 6} textAnchor="middle">
          0 %
        </text>
      )}
      {limitMs !== undefined && otherLimitsMs.length === 0 && width >= 345 && (
        <text
          className="lab-tick"
          x={width}
          y={TOP - 9}
          textAnchor="end"
        >{`cut off at ${formatFigure(limitMs / 1_000)} s`}</text>
      )}
      {rows.flatMap(({ place, summary, published }) =>
        published.map(({ statistic, ms }) => (
          <path
            key={`${place} ${statistic}`}
            className="lab-published"
            stroke={seriesColor(place)}
            transform={`translate(${x(ms)} ${y(markShares[statistic])})`}
            d={DIAMOND}
          >
            <title>{`${summary.series} in the paper: ${statistic} ${ms} ms`}</title>
          </path>
        )),
      )}
      {pointedMs !== undefined && (
        <line className="lab-pointed" x1={x(pointedMs)} x2={x(pointedMs)} y1={TOP} y2={bottom} />
      )}
    </>
  );
}

/** The most steps of a line: more are narrower than a pixel. */
const MAX_STEPS = 300;

function stepsOf(
  { tookMs, withoutLeader }: Failovers,
  x: (ms: number) => number,
  y: (share: number) => number,
): string {
  const every = Math.ceil(tookMs.length / MAX_STEPS);
  const total = tookMs.length + withoutLeader;
  return tookMs
    .flatMap((ms, place) => {
      if (place % every !== 0 && place !== tookMs.length - 1) return [];
      const from = place === 0 ? `M${x(ms).toFixed(1)} ${y(0)}` : `H${x(ms).toFixed(1)}`;
      return `${from}V${y((place + 1) / total).toFixed(1)}`;
    })
    .join('');
}
