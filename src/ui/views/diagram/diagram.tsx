import { type KeyboardEvent, type PointerEvent, type ReactNode, useEffect, useRef, useState } from 'react';
import type { EventTrace } from '../../../timeline/causes.ts';
import type { Outline } from '../../../timeline/outline.ts';
import type { Timeline } from '../../../timeline/timeline.ts';
import { useBoxSize, useScheduler } from '../../shell/hooks.ts';
import type { EventIndex } from '../events/event-index.ts';
import { explainEvent } from '../events/event-list.tsx';
import { Tip, type TipContent } from '../../widgets/explained-text.tsx';
import { DiagramCanvas } from './diagram-canvas.ts';
import { EventTables } from './event-tables.ts';
import { AXIS_PX, summarizeWindow } from './lanes.ts';
import { latest, panWindow, type TimeWindow, type TimeWindowStore, wholeRun, zoomWindow } from './time-window.ts';
import { useTheme } from '../../widgets/theme.ts';
import './diagram.css';

export interface DiagramProps {
  readonly timeline: Timeline;
  /** The timeline of the whole run, if `timeline` is only an older stretch of it. */
  readonly whole?: Timeline;
  /** The end of the run so far, virtual microseconds. Left out: the last event. */
  readonly endUs?: () => number;
  /** The stretch of time shown. Diagrams with the same one move together. */
  readonly timeWindow: TimeWindowStore;
  /** The moment that the rest of the screen shows. Undefined at the live end. */
  readonly shownUs: number | undefined;
  /** The chosen event, whose causes and consequences are marked; see `traceEvent`. */
  readonly trace?: EventTrace | undefined;
  /** The events that a search found. Left out: there is no search. */
  readonly found?: EventIndex | undefined;
  /** Called with the index of the event that a person chose; undefined if the click was beside all marks. */
  readonly onSelect: (index: number | undefined) => void;
  /** Called before a menu opens, with the index of the event under the pointer. */
  readonly onMenu?: (index: number | undefined) => void;
  /** Called with a virtual moment when a person drags the mark on the time axis. */
  readonly onMoment?: (atUs: number) => void;
  readonly label?: string;
}

const startOfTime = (): number => 0;

/** The events of a run over time, with a lane for each node and client. */
export function Diagram(props: DiagramProps) {
  const {
    timeline,
    whole = timeline,
    endUs = startOfTime,
    timeWindow,
    shownUs,
    trace,
    found,
    onSelect,
    onMoment,
  } = props;
  const box = useRef<HTMLDivElement>(null);
  const canvas = useRef<HTMLCanvasElement>(null);
  const overview = useRef<HTMLCanvasElement>(null);
  const drawing = useRef<DiagramCanvas>(undefined);
  const scheduler = useScheduler();
  const { width, height } = useBoxSize(box);
  const isDark = useTheme().theme === 'dark';
  useEffect(() => {
    if (canvas.current === null || overview.current === null) return undefined;
    const created = new DiagramCanvas(canvas.current, overview.current, new EventTables(timeline, whole), timeWindow);
    drawing.current = created;
    const stop = scheduler.add('draw', () => created.frame());
    return () => {
      stop();
      created.dispose();
    };
  }, [timeline, whole, timeWindow, scheduler]);
  useEffect(() => {
    drawing.current?.update({ width, height, isDark, shownUs, trace, found, endUs });
  });

  const pointing = usePointing(timeline, whole.outline, drawing);
  const scrubbing = useRef(false);
  const scrub = ({ nativeEvent: { offsetX } }: PointerEvent): void => {
    if (scrubbing.current) onMoment?.(drawing.current?.momentAt(offsetX) ?? 0);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'Enter') onSelect(timeline.indexAt(shownUs ?? Infinity));
    const next = windowAfterKey(event, timeWindow.getState(), drawing.current?.endUs ?? 0);
    if (next === undefined) return;
    event.preventDefault();
    timeWindow.setState(next);
  };
  return (
    <div className="diagram">
      <div ref={box} className="diagram-lanes">
        <canvas
          ref={canvas}
          role="img"
          aria-label={`${props.label ?? 'Space-time diagram'}. The arrow keys move and zoom.`}
          tabIndex={0}
          onKeyDown={onKeyDown}
          onPointerDown={(event) => {
            pointing.hide();
            scrubbing.current = onMoment !== undefined && event.nativeEvent.offsetY < AXIS_PX;
            if (scrubbing.current) event.currentTarget.setPointerCapture(event.pointerId);
            scrub(event);
          }}
          onPointerMove={(event) => {
            pointing.onPointerMove(event);
            scrub(event);
          }}
          onPointerUp={() => {
            scrubbing.current = false;
          }}
          onPointerLeave={pointing.hide}
          onWheel={pointing.hide}
          onContextMenu={({ nativeEvent: { offsetX, offsetY } }) => {
            pointing.hide();
            props.onMenu?.(drawing.current?.find(offsetX, offsetY, CLICK_PX));
          }}
          onClick={({ nativeEvent: { offsetX, offsetY } }) => {
            if (offsetY >= AXIS_PX) onSelect(drawing.current?.find(offsetX, offsetY, CLICK_PX));
          }}
        />
      </div>
      <Overview canvas={overview} drawing={drawing} timeWindow={timeWindow} />
      <WindowSummary timeline={whole} timeWindow={timeWindow} />
      <Tip tip={pointing.tip} />
    </div>
  );
}

function windowAfterKey(
  { key, ctrlKey, metaKey, altKey }: KeyboardEvent,
  shown: TimeWindow,
  endUs: number,
): TimeWindow | undefined {
  if (ctrlKey || metaKey || altKey) return undefined;
  const lengthUs = shown.toUs - shown.fromUs;
  const middleUs = (shown.fromUs + shown.toUs) / 2;
  const next: Readonly<Record<string, TimeWindow>> = {
    ArrowLeft: panWindow(shown, -lengthUs / 5, endUs),
    ArrowRight: panWindow(shown, lengthUs / 5, endUs),
    ArrowUp: zoomWindow(shown, 2 / 3, middleUs, endUs),
    '+': zoomWindow(shown, 2 / 3, middleUs, endUs),
    ArrowDown: zoomWindow(shown, 3 / 2, middleUs, endUs),
    '-': zoomWindow(shown, 3 / 2, middleUs, endUs),
    Home: wholeRun(endUs),
    End: latest(endUs),
  };
  return next[key];
}

interface OverviewProps {
  readonly canvas: { current: HTMLCanvasElement | null };
  readonly drawing: { readonly current: DiagramCanvas | undefined };
  readonly timeWindow: TimeWindowStore;
}

/** The whole run. A drag moves the part that the diagram shows. The keys of the diagram do the same. */
function Overview({ canvas, drawing, timeWindow }: OverviewProps) {
  const move = ({ nativeEvent: { offsetX }, buttons }: PointerEvent): void => {
    if (buttons === 0 || drawing.current === undefined) return;
    const shown = timeWindow.getState();
    const middleUs = (shown.fromUs + shown.toUs) / 2;
    const byUs = drawing.current.overviewMomentAt(offsetX) - middleUs;
    timeWindow.setState(panWindow(shown, byUs, drawing.current.endUs));
  };
  return (
    <canvas
      ref={canvas}
      className="diagram-overview"
      aria-hidden="true"
      onPointerDown={(event) => {
        event.currentTarget.setPointerCapture(event.pointerId);
        move(event);
      }}
      onPointerMove={move}
    />
  );
}

interface WindowSummaryProps {
  readonly timeline: Timeline;
  readonly timeWindow: TimeWindowStore;
}

const SUMMARY_DELAY_MS = 600;

/** Describes the window to screen readers once it has stopped moving. */
function WindowSummary({ timeline, timeWindow }: WindowSummaryProps) {
  const [summary, setSummary] = useState('');
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const unsubscribe = timeWindow.subscribe((shown) => {
      clearTimeout(timer);
      const update = (): void => setSummary(summarizeWindow(timeline.outline, shown, timeline.view.atUs));
      timer = setTimeout(update, SUMMARY_DELAY_MS);
    });
    return () => {
      unsubscribe();
      clearTimeout(timer);
    };
  }, [timeline, timeWindow]);
  return (
    <p className="visually-hidden" role="status">
      {summary}
    </p>
  );
}

/** How near to a mark the pointer must be. */
const HOVER_PX = 7;
const CLICK_PX = 12;
const TIP_DELAY_MS = 120;

/** Explains the mark or the lane under the pointer. */
function usePointing(timeline: Timeline, outline: Outline, drawing: { readonly current: DiagramCanvas | undefined }) {
  const [tip, setTip] = useState<TipContent>();
  const waiting = useRef<ReturnType<typeof setTimeout>>(undefined);
  const hide = (): void => {
    clearTimeout(waiting.current);
    setTip(undefined);
  };
  useEffect(() => () => clearTimeout(waiting.current), []);
  const explain = (x: number, y: number): ReactNode => {
    const index = drawing.current?.find(x, y, HOVER_PX);
    const violation = outline.violations.find((mark) => mark.index === index);
    const event = index === undefined ? undefined : explainEvent(timeline, index);
    const place = drawing.current?.describe(x, y);
    const request = index === undefined ? undefined : drawing.current?.describeRequest(index);
    if (violation === undefined && event === undefined) {
      return place === undefined ? undefined : <span>{`${place}.`}</span>;
    }
    return (
      <>
        {violation !== undefined && <strong className="broken">{violation.description}</strong>}
        {request !== undefined && <strong>{request}</strong>}
        {event}
      </>
    );
  };
  const onPointerMove = ({ nativeEvent, buttons, pointerType, clientX, clientY }: PointerEvent): void => {
    hide();
    if (buttons > 0 || pointerType === 'touch') return;
    waiting.current = setTimeout(() => {
      const content = explain(nativeEvent.offsetX, nativeEvent.offsetY);
      if (content === undefined) return;
      setTip({ anchor: { left: clientX, width: 0, top: clientY - 4, bottom: clientY + 12 }, content });
    }, TIP_DELAY_MS);
  };
  return { tip, hide, onPointerMove };
}
