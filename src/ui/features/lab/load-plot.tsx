import { scaleLinear, scaleLog } from 'd3-scale';
import type { Summary } from '../../../lab/summary.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import { AXIS_HEIGHT, layOutLegend, LEFT, Legend, seriesColor, TOP, WIDE_PLOT_WIDTH } from './plot-frame.tsx';

/** Keeps 0.5, 1, 2, 5, 10 and so on. */
function roundTicks(ticks: readonly number[]): readonly number[] {
  return ticks.filter((tick) => /^(0\.0*)?[125]0*$/.test(String(tick)));
}

/** Keeps only the powers of ten if the ticks of a vertical axis would touch. */
function thinOut(ticks: readonly number[], scale: (tick: number) => number): readonly number[] {
  return scale(1) - scale(2) >= 16 ? ticks : ticks.filter((tick) => Number.isInteger(Math.log10(tick)));
}

interface LoadPlotProps {
  readonly width: number;
  /** With the legend. */
  readonly height: number;
  readonly summaries: readonly Summary[];
  readonly xTitle: string;
  /** By case: true if it has a run to open. */
  readonly playable: readonly boolean[];
  readonly onOpen: (place: number) => void;
}

type Loads = Extract<Summary, { readonly type: 'load' }>;

/** Shows throughput and latency. A click on a point opens its run, if it has one. */
export function LoadPlot({ width, height, summaries, xTitle, playable, onOpen }: LoadPlotProps) {
  const all = summaries.filter((summary): summary is Loads => summary.type === 'load');
  const measured = all.filter(({ seeds }) => seeds > 0);
  const latencies = measured.flatMap(({ p50Ms, p99Ms }) => [p50Ms, p99Ms]).filter(Number.isFinite);
  const isStacked = width < WIDE_PLOT_WIDTH;
  const panelWidth = isStacked ? width : width / 2;
  const legend = layOutLegend(
    [...new Set(all.map(({ series }) => series))].map((name, place) => ({ name, place })),
    width,
  );
  const plotHeight = height - legend.height;
  const bottom = plotHeight - AXIS_HEIGHT;
  const xs = [...new Set(all.map(({ x }) => x))];
  const throughput = scaleLinear([0, Math.max(1, ...measured.map(({ perSecond }) => perSecond))], [bottom, TOP]).nice(
    5,
  );
  const latency = scaleLog(
    latencies.length === 0 ? [1, 10] : [Math.min(...latencies) / 2.5, Math.max(...latencies) * 1.5],
    [bottom, TOP],
  );
  const panels = [
    {
      title: 'requests per virtual second',
      left: LEFT,
      top: legend.height,
      scale: throughput,
      ticks: throughput.ticks(5),
      lines: ['perSecond'],
    },
    {
      title: 'latency in virtual ms (log scale): p50, p99 dashed',
      left: isStacked ? LEFT : panelWidth + LEFT,
      top: legend.height + (isStacked ? plotHeight : 0),
      scale: latency,
      ticks: thinOut(roundTicks(latency.ticks()), latency),
      lines: ['p50Ms', 'p99Ms'],
    },
  ] as const;
  return (
    <figure className="lab-plot">
      <svg
        viewBox={`0 0 ${width} ${legend.height + (isStacked ? 2 : 1) * plotHeight}`}
        aria-label="Throughput and latency. The table below has the numbers."
      >
        <Legend items={legend.items} />
        {panels.map(({ title, left, top, scale, ticks, lines }) => {
          const right = left + panelWidth - LEFT - 16;
          const x = scaleLinear([Math.min(...xs), Math.max(...xs)], [left + 12, right - 12]);
          return (
            <g key={title} transform={`translate(0 ${top})`}>
              <text className="lab-tick" x={left - LEFT} y={TOP - 11}>
                {title}
              </text>
              {ticks.map((tick) => (
                <g key={tick} transform={`translate(0 ${scale(tick)})`}>
                  <line className="lab-grid" x1={left} x2={right} />
                  <text className="lab-tick" x={left - 6} dy="0.35em" textAnchor="end">
                    {tick.toLocaleString('en-US')}
                  </text>
                </g>
              ))}
              {xs.map((one) => (
                <text key={one} className="lab-tick" x={x(one)} y={bottom + 16} textAnchor="middle">
                  {one}
                </text>
              ))}
              <text className="lab-tick" x={(left + right) / 2} y={plotHeight - 8} textAnchor="middle">
                {xTitle}
              </text>
              {lines.map((field) => (
                <LoadLines
                  key={field}
                  all={all}
                  field={field}
                  placeOf={(load) => [x(load.x), Math.min(bottom, scale(load[field]))]}
                  canOpen={(load) => playable[summaries.indexOf(load)] === true}
                  onOpen={(load) => onOpen(summaries.indexOf(load))}
                />
              ))}
            </g>
          );
        })}
      </svg>
      {playable.includes(true) && (
        <figcaption>
          <Translatable>Click a point with one client to watch its cluster.</Translatable>
        </figcaption>
      )}
    </figure>
  );
}

interface LoadLinesProps {
  readonly all: readonly Loads[];
  readonly field: 'perSecond' | 'p50Ms' | 'p99Ms';
  readonly placeOf: (load: Loads) => readonly [x: number, y: number];
  readonly canOpen: (load: Loads) => boolean;
  readonly onOpen: (load: Loads) => void;
}

function LoadLines({ all, field, placeOf, canOpen, onOpen }: LoadLinesProps) {
  const names = [...new Set(all.map(({ series }) => series))];
  return names.map((name, place) => {
    const points = all.filter((load) => load.series === name && load.seeds > 0 && Number.isFinite(load[field]));
    const color = seriesColor(place);
    // Later series have smaller points, so that equal figures do not hide each other.
    const radius = 6.5 - (3 * place) / Math.max(1, names.length - 1);
    return (
      <g key={name}>
        <path
          className="lab-line"
          data-dashed={field === 'p99Ms' ? '' : undefined}
          stroke={color}
          d={points.map((load, at) => `${at === 0 ? 'M' : 'L'}${placeOf(load).join(' ')}`).join('')}
        />
        {points.map((load) => {
          const [x, y] = placeOf(load);
          return (
            // The table has a button for each point that opens a run.
            <circle
              key={load.x}
              className={canOpen(load) ? 'lab-point' : undefined}
              cx={x}
              cy={y}
              r={radius}
              fill={color}
              onClick={canOpen(load) ? () => onOpen(load) : undefined}
            >
              <title>{`${name}, ${load.x}: ${Number(load[field].toPrecision(3)).toLocaleString('en-US')}`}</title>
            </circle>
          );
        })}
      </g>
    );
  });
}
