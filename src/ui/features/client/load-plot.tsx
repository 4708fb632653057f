import { useMemo, useState } from 'react';
import { termColor } from '../../../timeline/view/term-hues.ts';
import { outagesIn, type View } from '../../../timeline/view/view.ts';
import { usePlayground, usePlaygroundStore, useThrottledSelector } from '../../state/hooks.ts';
import { medianOf, RequestHistory, type RequestSpan } from '../../views/requests/request-history.ts';
import { countOf, durationOf, secondsOf } from '../../../base/text.ts';
import './load-plot.css';

/** The virtual time of one column, microseconds, and the number of columns. */
const SPAN_US = 50_000;
const SPANS = 100;
const WINDOW_US = SPANS * SPAN_US;
const HEIGHT = 44;
/** Real time between two drawings. */
const DRAW_EVERY_MS = 250;

/** The latency of all requests over virtual time, so that a fault shows its cost. Appears with the first load. */
export function LoadPlot() {
  const timeline = usePlayground((playground) => playground.timeline);
  useThrottledSelector(({ clock, shownUs }) => clock.nowUs + shownUs, DRAW_EVERY_MS);
  const { shownUs, clock, cursor } = usePlaygroundStore().getState();
  const history = useMemo(() => new RequestHistory(timeline), [timeline]);
  history.advance();
  const [pointed, setPointed] = useState<number>();
  if (!history.hasLoad) return null;
  const nowUs = Math.max(clock.nowUs, timeline.view.atUs);
  // The end of the run, or a past moment in the middle.
  const lastUs = shownUs >= nowUs - WINDOW_US ? nowUs : shownUs + WINDOW_US / 2;
  const fromUs = (Math.floor(lastUs / SPAN_US) + 1 - SPANS) * SPAN_US;
  const spans = history.spans(fromUs, SPAN_US, SPANS, nowUs);
  const column = pointed === undefined ? undefined : spans[pointed];
  const topUs = roundUp(Math.max(...spans.map(({ worstUs }) => worstUs)));
  return (
    <figure className="load-strip">
      <p className="load-top">
        <span>{`Latency ${timeOf(column, cursor === undefined ? undefined : fromUs)}`}</span>
        <span>{`scale 0–${countOf(topUs / 1_000)} ms`}</span>
      </p>
      <svg
        viewBox={`0 0 ${SPANS} ${HEIGHT}`}
        preserveAspectRatio="none"
        role="img"
        aria-label="Latency of requests over virtual time"
        onPointerMove={({ currentTarget, clientX }) => {
          const { left, width } = currentTarget.getBoundingClientRect();
          setPointed(Math.floor(((clientX - left) / width) * SPANS));
        }}
        onPointerLeave={() => setPointed(undefined)}
      >
        <Latencies spans={spans} topUs={topUs} />
        <LeaderChanges view={timeline.view} fromUs={fromUs} nowUs={nowUs} />
        {cursor !== undefined && <path className="shown" d={`M${(shownUs - fromUs) / SPAN_US} 0V${HEIGHT}`} />}
      </svg>
      <Caption spans={column === undefined ? spans : [column]} />
    </figure>
  );
}

/** The time of the column under the pointer, or what the plot shows. `fromUs` is its start if that is a past moment. */
function timeOf(column: RequestSpan | undefined, fromUs: number | undefined): string {
  if (column !== undefined) return `at ${secondsOf(column.fromUs)} s`;
  return fromUs === undefined ? 'in the last 5 s' : `from ${secondsOf(Math.max(0, fromUs))} s`;
}

function Latencies({ spans, topUs }: { readonly spans: readonly RequestSpan[]; readonly topUs: number }) {
  const heightOf = (us: number): number => (HEIGHT * us) / topUs;
  return (
    <>
      <path
        className="worst"
        d={spans.map(({ worstUs }, x) => `M${x} ${HEIGHT}v-${heightOf(worstUs)}h1V${HEIGHT}`).join('')}
      />
      <path
        className="median"
        d={spans
          .map(({ medianUs }, x) => (medianUs === undefined ? '' : `M${x} ${HEIGHT - heightOf(medianUs)}h1`))
          .join('')}
      />
      <path
        className="failed"
        d={spans.map(({ failed }, x) => (failed === 0 ? '' : `M${x} ${HEIGHT}v-8h1v8`)).join('')}
      />
    </>
  );
}

interface LeaderChangesProps {
  readonly view: View;
  readonly fromUs: number;
  readonly nowUs: number;
}

/** The times in which no write could be committed, and the elections in the colours of their terms. */
function LeaderChanges({ view, fromUs, nowUs }: LeaderChangesProps) {
  const x = (us: number): number => Math.max(0, (us - fromUs) / SPAN_US);
  return (
    <>
      {outagesIn(view, nowUs).map((outage) => (
        <rect
          key={outage.fromUs}
          className="no-commits"
          x={x(outage.fromUs)}
          width={x(outage.toUs) - x(outage.fromUs)}
          height={HEIGHT}
        />
      ))}
      {view.leaderChanges.map(({ term, electedUs }) =>
        electedUs < fromUs ? null : (
          <path
            key={term}
            className="elected"
            d={`M${x(electedUs)} 0V${HEIGHT}`}
            stroke={termColor(term, view.termHues)}
          />
        ),
      )}
    </>
  );
}

/** The legend, with the values of these spans. */
function Caption({ spans }: { readonly spans: readonly RequestSpan[] }) {
  const failed = spans.reduce((sum, span) => sum + span.failed, 0);
  const medianUs = medianOf(spans.flatMap((span) => span.medianUs ?? []));
  const worstUs = Math.max(...spans.map((span) => span.worstUs));
  return (
    <figcaption>
      <span className="median">{`median ${medianUs === undefined ? '–' : durationOf(medianUs)}`}</span>
      <span className="worst">{`worst ${worstUs === 0 ? '–' : durationOf(worstUs)}`}</span>
      <span className="failed">{`${countOf(failed)} failed or unknown`}</span>
    </figcaption>
  );
}

/** The next of 100, 200, 500, 1,000 ms and so on. */
function roundUp(us: number): number {
  const unit = 10 ** Math.max(5, Math.floor(Math.log10(us)));
  return unit * ([1, 2, 5].find((factor) => us <= factor * unit) ?? 10);
}
