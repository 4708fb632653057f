import { useCallback, useEffect, useMemo, useRef, useState } from 'react';
import type { ClockStatus } from '../../../cluster/cluster-control.ts';
import { type EventTrace, traceEvent } from '../../../timeline/causes.ts';
import { describe, kindOf } from '../../../timeline/describe.ts';
import type { Timeline } from '../../../timeline/timeline.ts';
import { leaderChangeAt } from '../../../timeline/view.ts';
import { countOf, durationOf, pluralize } from '../../../timeline/words.ts';
import { BreakMenu } from '../actions/action-menu.tsx';
import { ExplainedText } from '../../widgets/explained-text.tsx';
import { keepMovedFocus, useActions, usePlayground, usePlaygroundStore } from '../../shell/hooks.ts';
import { type EventFilter, type EventIndex, everything } from '../events/event-index.ts';
import { eventBreakpoints, useEventIndex } from '../events/event-list.tsx';
import { WatchAgain } from '../events/leader-change.tsx';
import { EventFilters } from '../events/event-filters.tsx';
import { WhatIfButton } from '../actions/branch-items.tsx';
import { Diagram } from './diagram.tsx';
import { createTimeWindow, latest, reveal, type TimeWindowStore, wholeRun, windowAround } from './time-window.ts';
import '../events/events.css';
import { Popover } from 'radix-ui';

/** The diagram of the run on the screen. */
export function DiagramPanel() {
  const store = usePlaygroundStore();
  const actions = useActions();
  const timeline = usePlayground((playground) => playground.timeline);
  const whole = usePlayground((playground) => playground.liveTimeline);
  const cursor = usePlayground((playground) => playground.cursor);
  const shownUs = usePlayground((playground) => (playground.cursor === undefined ? undefined : playground.shownUs));
  const nodes = usePlayground((playground) => playground.view.world.nodes);
  const timeWindow = windowOf(whole, store.getState().clock);
  const [chosen, setChosen] = useState<number>();
  /** The event that the menu is for. */
  const pointed = useRef<number>(undefined);
  const [filter, setFilter] = useState(everything);
  const found = useEventIndex(isSearch(filter) ? filter : undefined);
  const endUs = useCallback(() => store.getState().clock.nowUs, [store]);
  useEffect(() => {
    if (shownUs !== undefined) timeWindow.setState(reveal(timeWindow.getState(), shownUs, endUs()));
  }, [timeWindow, shownUs, endUs]);
  const actors = useMemo(() => [...nodes, 'c1', 'cluster'], [nodes]);
  // Another moment on the screen ends the choice.
  const selected = chosen === cursor ? chosen : undefined;
  const trace = useMemo(
    () => (selected === undefined ? undefined : traceEvent(timeline, selected)),
    [timeline, selected],
  );
  const select = (event: number | undefined): void => {
    setChosen(event);
    if (event !== undefined) actions.rewind(event);
  };
  return (
    <section className="panel diagram-panel" aria-label="Diagram">
      <div className="diagram-tools">
        <button type="button" onClick={() => timeWindow.setState(wholeRun(endUs()))}>
          Whole run
        </button>
        <button
          type="button"
          onClick={() => {
            actions.rewind(undefined);
            timeWindow.setState(latest(endUs()));
          }}
        >
          Live
        </button>
        <DiagramKey />
        {found !== undefined && <FoundEvents found={found} cursor={cursor} onSelect={select} />}
        <EventFilters filter={filter} actors={actors} setFilter={setFilter} />
      </div>
      <BreakMenu offersFor={() => eventBreakpoints(timeline.at(pointed.current ?? -1))} eventAt={() => pointed.current}>
        <div className="diagram-frame">
          <Diagram
            timeline={timeline}
            whole={whole}
            endUs={endUs}
            timeWindow={timeWindow}
            shownUs={shownUs}
            trace={trace}
            found={found}
            onSelect={select}
            onMenu={(event) => {
              pointed.current = event;
            }}
            onMoment={actions.playback.goTo}
          />
        </div>
      </BreakMenu>
      {trace !== undefined && (
        <SelectedEvent timeline={timeline} trace={trace} timeWindow={timeWindow} onSelect={select} />
      )}
    </section>
  );
}

/** The window of each run, which stays the same when the panel is closed and opened again. */
const windows = new WeakMap<Timeline, TimeWindowStore>();

function windowOf(timeline: Timeline, { nowUs }: ClockStatus): TimeWindowStore {
  const known = windows.get(timeline) ?? createTimeWindow(wholeRun(Math.max(nowUs, timeline.view.atUs)));
  windows.set(timeline, known);
  return known;
}

function isSearch({ text, kinds, actors }: EventFilter): boolean {
  return text !== '' || kinds.size > 0 || actors.size > 0;
}

interface FoundEventsProps {
  readonly found: EventIndex;
  readonly cursor: number | undefined;
  readonly onSelect: (index: number) => void;
}

/** How many events a search found, and buttons to go from one to the next. */
function FoundEvents({ found, cursor = Infinity, onSelect }: FoundEventsProps) {
  const row = found.rowOf(cursor);
  const steps = [
    { label: 'Previous found event', sign: '‹', index: found.at(found.at(row) === cursor ? row - 1 : row) },
    { label: 'Next found event', sign: '›', index: found.at(row + 1) },
  ];
  return (
    <>
      {steps.map(({ label, sign, index }) => (
        <button
          key={label}
          type="button"
          aria-label={label}
          title={label}
          disabled={index === undefined}
          onClick={() => index !== undefined && onSelect(index)}
        >
          {sign}
        </button>
      ))}
      <span className="diagram-counts" role="status">
        {`${countOf(found.count)} found`}
      </span>
    </>
  );
}

interface SelectedEventProps {
  readonly timeline: Timeline;
  readonly trace: EventTrace;
  readonly timeWindow: TimeWindowStore;
  readonly onSelect: (index: number) => void;
}

/** Types of events that show how one step led to the next, but not why. */
const transport: ReadonlySet<string> = new Set(['message', 'disk', 'timer']);

/** The selected event with its reason, and the steps that led to it. */
function SelectedEvent({ timeline, trace, timeWindow, onSelect }: SelectedEventProps) {
  const { index: selected, causes, consequences } = trace;
  const event = timeline.at(selected);
  if (event === undefined) return null;
  const { text, why = '', section } = describe(event);
  const change = leaderChangeAt(timeline.view, event);
  const steps = causes.flatMap((index) => {
    const cause = timeline.at(index);
    return cause === undefined || transport.has(kindOf(cause.event)) ? [] : [{ index, cause }];
  });
  const moments = [causes[0], selected, consequences.at(-1)].flatMap((index) => timeline.at(index ?? -1)?.atUs ?? []);
  return (
    <div className="diagram-selected" role="status">
      <p>
        {change !== undefined && <WatchAgain change={change} />} <WhatIfButton index={selected} />{' '}
        <strong>{text}.</strong> <ExplainedText text={section === undefined ? why : `${section}: ${why}`} />
      </p>
      <p className="diagram-counts">
        {`${pluralize(causes.length, 'event')} led to it, ${pluralize(consequences.length, 'event')} followed from it. `}
        <button type="button" onClick={() => timeWindow.setState(windowAround(moments, timeline.view.atUs))}>
          Zoom to them
        </button>
      </p>
      <ol>
        {steps.map(({ index, cause }) => (
          <li key={index}>
            <button type="button" onClick={() => onSelect(index)}>
              <span>{`${durationOf(event.atUs - cause.atUs)} earlier`}</span>
              {describe(cause).text}
            </button>
          </li>
        ))}
      </ol>
    </div>
  );
}

/** Samples of the marks, 28 by 14 pixels. */
const marks = [
  { name: 'leader', meaning: 'Thick: the leader of a term.', path: 'M0 7H28' },
  { name: 'candidate', meaning: 'Dashed: a candidate.', path: 'M0 7H28' },
  { name: 'follower', meaning: 'Thin: a follower.', path: 'M0 7H28' },
  {
    name: 'message',
    meaning: 'Arrow: a message, from its sender to its receiver.',
    path: 'M2 1L24 12M24 12l-6 0M24 12l-3 -5',
  },
  { name: 'reply', meaning: 'Dashed arrow: a reply.', path: 'M2 12L24 2M24 2l-6 0M24 2l-3 5' },
  { name: 'lost', meaning: 'Cross: a lost message.', path: 'M2 2L16 8M13 5l6 6M19 5l-6 6' },
  { name: 'commit', meaning: 'Triangle: the node commits up to this index.', path: 'M14 4l4 7h-8z' },
  { name: 'stopped', meaning: 'Grey: the node is down or paused.', path: 'M0 7H28' },
  { name: 'side', meaning: 'Tinted lanes: the sides of a split network.', path: 'M0 7H28' },
] as const;

/** A button that shows the meaning of the marks. */
function DiagramKey() {
  return (
    <Popover.Root>
      <Popover.Trigger className="key-button">Key</Popover.Trigger>
      <Popover.Portal>
        <Popover.Content
          className="popover key diagram-key"
          onCloseAutoFocus={keepMovedFocus}
          side="top"
          align="start"
          sideOffset={4}
        >
          <ul>
            {marks.map(({ name, meaning, path }) => (
              <li key={name}>
                <svg viewBox="0 0 28 14" width="28" height="14" aria-hidden="true" data-mark={name}>
                  <path d={path} />
                </svg>
                {meaning}
              </li>
            ))}
            <li>
              <span aria-hidden="true" />
              Colour: the term. Zoom in to see more.
            </li>
          </ul>
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}
