import { type ScaleLinear, scaleLinear } from 'd3-scale';
import { type PointerEvent, useMemo, useRef, useState } from 'react';
import { countOf, durationOf, secondsOf } from '../../../core/base/text.ts';
import { termColor } from '../../../core/timeline/view/term-hues.ts';
import { outagesIn, type View } from '../../../core/timeline/view/view.ts';
import { usePlayground, usePlaygroundStore, useThrottledSelector } from '../../state/hooks.ts';
import { useBoxSize } from '../../widgets/use-box-size.ts';
import { RequestHistory, type RequestSpan } from '../requests/request-history.ts';
import './load-plot.css';

/** The virtual time of one column, microseconds, and the number of columns. */
const SPAN_US = 100_000;
const SPANS = 50;
const WINDOW_US = SPANS * SPAN_US;
/** Real time between two drawings. */
const DRAW_EVERY_MS = 250;
/** In pixels: the room for the ticks and for the title of a panel, and the size below which the plot is cut. */
const LEFT = 40;
const RIGHT = 12;
const TITLE_HEIGHT = 24;
const AXIS_HEIGHT = 20;
const MIN_WIDTH = 240;
const MIN_HEIGHT = 140;

type Scale = ScaleLinear<number, number>;

/** The latency and the outcomes of all requests over virtual time, so that a fault shows its cost. Appears with the first load. */
export function LoadPlot() {
  const timeline = usePlayground((playground) => playground.timeline);
  useThrottledSelector(({ clock, shownUs }) => clock.nowUs + shownUs, DRAW_EVERY_MS);
  const { shownUs, clock, cursor, liveTimeline } = usePlaygroundStore().getState();
  const history = useMemo(() => new RequestHistory(timeline), [timeline]);
  history.advance();
  const [pointed, setPointed] = useState<number>();
  if (!history.hasLoad) return null;
  // Time without its events would look like an outage, so the plot ends with an older stretch, and begins with the known requests.
  const nowUs = Math.max(timeline === liveTimeline ? clock.nowUs : 0, timeline.view.atUs);
  // The end of the run, or a past moment in the middle.
  const lastUs = shownUs >= nowUs - WINDOW_US ? nowUs : shownUs + WINDOW_US / 2;
  const fromUs = Math.max(Math.ceil(history.knownFromUs / SPAN_US), Math.floor(lastUs / SPAN_US) + 1 - SPANS) * SPAN_US;
  const spans = history.spans(fromUs, SPAN_US, SPANS, nowUs).filter((span) => span.fromUs <= nowUs);
  const column = pointed === undefined ? undefined : spans[pointed];
  const shown = column ?? history.spans(fromUs, WINDOW_US, 1, nowUs)[0];
  const worstUs = column?.worstUs ?? Math.max(0, ...spans.map((span) => span.worstUs));
  const untilUs = Math.min(nowUs, column === undefined ? fromUs + WINDOW_US : column.fromUs + SPAN_US);
  return (
    <figure className="load-plot">
      <figcaption>
        <p className="load-figures">
          <Figure
            kind="median"
            name="median"
            value={shown?.medianUs === undefined ? '–' : durationOf(shown.medianUs)}
          />
          <Figure kind="worst" name="longest wait" value={worstUs === 0 ? '–' : durationOf(worstUs)} />
          <Figure kind="answered" name="answered" value={countOf(shown?.answered ?? 0)} />
          <Figure kind="failed" name="failed or unknown" value={countOf(shown?.failed ?? 0)} />
        </p>
        <p className="load-span">
          <span>{`From ${secondsOf(column?.fromUs ?? fromUs)} to ${secondsOf(untilUs)} s`}</span>
          <span data-kind="no-commits">no leader can commit</span>
        </p>
      </figcaption>
      <Drawing
        spans={spans}
        view={timeline.view}
        fromUs={fromUs}
        nowUs={nowUs}
        shownUs={cursor === undefined ? undefined : shownUs}
        column={column}
        onPoint={setPointed}
      />
    </figure>
  );
}

/** An entry of the legend, with its value. */
function Figure({ kind, name, value }: Readonly<Record<'kind' | 'name' | 'value', string>>) {
  return (
    <span>
      <span data-kind={kind}>{name}</span> <b>{value}</b>
    </span>
  );
}

interface DrawingProps {
  readonly spans: readonly RequestSpan[];
  readonly view: View;
  readonly fromUs: number;
  readonly nowUs: number;
  /** The past moment on the screen. */
  readonly shownUs: number | undefined;
  /** The span under the pointer. */
  readonly column: RequestSpan | undefined;
  readonly onPoint: (column: number | undefined) => void;
}

function Drawing({ spans, view, fromUs, nowUs, shownUs, column, onPoint }: DrawingProps) {
  const box = useRef<HTMLDivElement>(null);
  const size = useBoxSize(box);
  const [width, height] = [Math.max(MIN_WIDTH, size.width), Math.max(MIN_HEIGHT, size.height)];
  const bottom = height - AXIS_HEIGHT;
  const middle = Math.round(bottom * 0.58);
  const x = scaleLinear([fromUs, fromUs + WINDOW_US], [LEFT, width - RIGHT]).clamp(true);
  const scaleFor = (values: readonly number[], top: number, base: number): Scale =>
    scaleLinear([0, Math.max(2, ...values)], [base, top + TITLE_HEIGHT]).nice(2);
  const latency = scaleFor(
    spans.map(({ worstUs }) => worstUs / 1_000),
    0,
    middle,
  );
  const count = scaleFor(
    spans.map(({ answered, failed }) => answered + failed),
    middle + 8,
    bottom,
  );
  const step = (width - RIGHT - LEFT) / SPANS;
  const bars = (scale: Scale, gap: number, rangeOf: (span: RequestSpan) => readonly [number, number]): string =>
    spans
      .map((span) => {
        const [low, high] = rangeOf(span);
        // A single failure stays visible among many answers.
        const top = Math.min(scale(high), scale(low) - 2);
        return high === low ? '' : `M${x(span.fromUs)} ${scale(low)}V${top}h${step - gap}V${scale(low)}z`;
      })
      .join('');
  const medians = spans.map(({ fromUs: atUs, medianUs }, at) =>
    medianUs === undefined
      ? ''
      : `${spans[at - 1]?.medianUs === undefined ? 'M' : 'L'}${x(atUs) + step / 2} ${latency(medianUs / 1_000)}h0`,
  );
  const point = ({ currentTarget, clientX }: PointerEvent): void => {
    const { left, width: drawn } = currentTarget.getBoundingClientRect();
    onPoint(Math.floor((((clientX - left) * width) / drawn - LEFT) / step));
  };
  const bands = [latency, count].map((scale) => scale.range());
  const isInWindow = (us: number): boolean => us >= fromUs && us <= fromUs + WINDOW_US;
  const lineAt = (us: number): string => bands.map(([base, top]) => `M${x(us)} ${base}V${top}`).join('');
  const area = (startUs: number, endUs: number): string =>
    bands.map(([base, top]) => `M${x(startUs)} ${base}V${top}H${x(endUs)}V${base}z`).join('');
  return (
    <div ref={box} className="load-drawing">
      <svg
        viewBox={`0 0 ${width} ${height}`}
        role="img"
        aria-label="Latency and outcomes of requests over virtual time"
        onPointerMove={point}
        onPointerDown={point}
        // A finger leaves when it is lifted, and would have hidden the numbers until then.
        onPointerLeave={({ pointerType }) => pointerType !== 'touch' && onPoint(undefined)}
      >
        {outagesIn(view, nowUs).map(({ fromUs: startUs, toUs }) => (
          <path key={startUs} className="no-commits" d={area(startUs, toUs)} />
        ))}
        <Axis title="Latency in ms" scale={latency} right={width - RIGHT} />
        <Axis title={`Requests that end in ${SPAN_US / 1_000} ms`} scale={count} right={width - RIGHT} />
        {x.ticks(5).map((us) => (
          <text key={us} x={x(us)} y={height - 4} textAnchor={x(us) > width - 2 * RIGHT ? 'end' : 'middle'}>
            {`${countOf(us / 1e6)} s`}
          </text>
        ))}
        <path className="worst" d={bars(latency, 0, ({ worstUs }) => [0, worstUs / 1_000])} />
        <path className="median" d={medians.join('')} />
        <path className="answered" d={bars(count, 1, ({ answered }) => [0, answered])} />
        <path className="failed" d={bars(count, 1, ({ answered, failed }) => [answered, answered + failed])} />
        {view.leaderChanges
          .filter(({ electedUs }) => isInWindow(electedUs))
          .map(({ term, electedUs }) => (
            <path key={term} className="elected" d={lineAt(electedUs)} stroke={termColor(term, view.termHues)}>
              <title>{`The leader of term ${term} is elected.`}</title>
            </path>
          ))}
        {shownUs !== undefined && <path className="shown" d={lineAt(shownUs)} />}
        {column && <path className="pointed" d={area(column.fromUs, column.fromUs + SPAN_US)} />}
      </svg>
    </div>
  );
}

function Axis({ title, scale, right }: { readonly title: string; readonly scale: Scale; readonly right: number }) {
  const [base = 0, top = 0] = scale.range();
  const ticks = base - top < 56 ? scale.domain() : scale.ticks(base - top < 140 ? 2 : 4).filter(Number.isInteger);
  return (
    <>
      <text className="load-title" y={top - 12}>
        {title}
      </text>
      {ticks.map((tick) => (
        <g key={tick} transform={`translate(0 ${scale(tick)})`}>
          <line x1={LEFT} x2={right} />
          <text x={LEFT - 6} dy="0.35em" textAnchor="end">
            {countOf(tick)}
          </text>
        </g>
      ))}
    </>
  );
}
