import { useMemo, useRef, useState } from 'react';
import { defaultLoad, type Load, MAX_LOAD_CLIENTS, MAX_LOAD_INTERVAL_MS } from '../../../timeline/load.ts';
import { numbersOf } from '../../widgets/number-field.tsx';
import { useActions, usePlayground, usePlaygroundStore, useThrottledSelector } from '../../shell/hooks.ts';
import { outagesIn, type View } from '../../../timeline/view.ts';
import { isSameData } from '../../../timeline/world.ts';
import { countOf, durationOf, secondsOf } from '../../../timeline/words.ts';
import { termColor } from '../../../timeline/term-hues.ts';
import { medianOf, RequestHistory, type RequestSpan } from '../../views/requests/request-list.tsx';

/** Starts and stops a steady load, and changes its numbers. */
export function LoadControl() {
  const actions = useActions();
  const load = usePlayground(({ view }) => view.world.load);
  const unsupported = usePlayground(({ clock }) => clock.real?.unsupported.others?.['set-load']);
  const form = useRef<HTMLFormElement>(null);
  const { clients, intervalMs, readShare } = load ?? defaultLoad;
  const apply = (): void => {
    if (form.current?.reportValidity() !== true) return;
    const wanted = loadIn(form.current);
    if (!isSameData(load, wanted)) actions.act({ type: 'set-load', load: wanted });
  };
  const applyIfRunning = (): void => {
    if (load !== undefined) apply();
  };
  return (
    <form
      ref={form}
      className="load"
      aria-label="Load"
      onSubmit={(event) => {
        event.preventDefault();
        applyIfRunning();
      }}
    >
      <button
        type="button"
        role="switch"
        aria-checked={load !== undefined}
        aria-disabled={unsupported !== undefined}
        title={unsupported ?? 'Clients send requests steadily, so that faults show what they cost'}
        onClick={() => (load === undefined ? apply() : actions.act({ type: 'set-load' }))}
      >
        Load
      </button>
      {/* New fields when the load changes, so that they follow commands and undo. */}
      <p key={`${clients} ${intervalMs} ${readShare}`}>
        <LoadField
          name="clients"
          label="Clients"
          initial={clients}
          min={1}
          max={MAX_LOAD_CLIENTS}
          onBlur={applyIfRunning}
        />
        clients every
        <LoadField
          name="interval"
          label="Milliseconds between two requests of a client"
          initial={intervalMs}
          min={1}
          max={MAX_LOAD_INTERVAL_MS}
          onBlur={applyIfRunning}
        />
        ms
        <LoadField
          name="reads"
          label="Reads in percent"
          initial={Math.round(readShare * 100)}
          min={0}
          max={100}
          onBlur={applyIfRunning}
        />
        % reads
      </p>
    </form>
  );
}

interface LoadFieldProps {
  readonly name: string;
  readonly label: string;
  readonly initial: number;
  readonly min: number;
  readonly max: number;
  readonly onBlur: () => void;
}

function LoadField({ name, label, initial, min, max, onBlur }: LoadFieldProps) {
  return (
    <input
      type="number"
      name={name}
      aria-label={label}
      title={label}
      inputMode="numeric"
      required
      min={min}
      max={max}
      step="any"
      defaultValue={initial}
      onBlur={onBlur}
    />
  );
}

function loadIn(form: HTMLFormElement): Load {
  const number = numbersOf(form);
  return {
    clients: number('clients') ?? defaultLoad.clients,
    intervalMs: number('interval') ?? defaultLoad.intervalMs,
    readShare: (number('reads') ?? 0) / 100,
  };
}

/** The virtual time of one column, microseconds, and the number of columns. */
const SPAN_US = 50_000;
const SPANS = 100;
const WINDOW_US = SPANS * SPAN_US;
const HEIGHT = 44;
/** Real time between two drawings. */
const DRAW_EVERY_MS = 250;

/** The latency of all requests over virtual time, so that a fault shows its cost. Appears with the first load. */
export function LoadStrip() {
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

/** The time of the column under the pointer, or what the strip shows. `fromUs` is its start if that is a past moment. */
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
