import {
  type KeyboardEvent,
  memo,
  type PointerEvent,
  type ReactNode,
  useCallback,
  useEffect,
  useEffectEvent,
  useLayoutEffect,
  useMemo,
  useReducer,
  useRef,
  useState,
} from 'react';
import { hasRun } from '../../../cluster/cluster-control.ts';
import { causeOf } from '../../../timeline/causes.ts';
import { describe, describeLeaderChange } from '../../../timeline/describe.ts';
import type { TimelineEvent } from '../../../timeline/event.ts';
import { useActions, usePlayground, usePlaygroundStore, useScheduler } from '../../shell/hooks.ts';
import { describeElectionRow, type EventFilter, EventIndex, type EventSource } from './event-index.ts';
import { countOf, secondsOf } from '../../../timeline/words.ts';
import { BreakMenu } from '../actions/action-menu.tsx';
import { WhatIfButton } from '../actions/branch-items.tsx';
import type { Breakpoint } from '../../../timeline/breakpoint.ts';
import { ExplainedText, SectionLinks, Tip, type TipContent } from '../../widgets/explained-text.tsx';
import { useScrolledSpan } from './scrolling.ts';
import { termColor } from '../../../timeline/term-hues.ts';
import { isRemoved } from '../stage/node-mark.tsx';
import { AffectedRequests } from './affected-requests.tsx';
import { LeaderChangeCost, WatchAgain } from './leader-change.tsx';
import type { Timeline } from '../../../timeline/timeline.ts';
import { type LeaderChange, leaderChangeAt } from '../../../timeline/view.ts';

const OVERSCAN = 3;

/** The events that match the filter. Selecting one shows the cluster just after it. */
export function EventList({ index }: { readonly index: EventIndex }) {
  const timeline = usePlayground((playground) => playground.timeline);
  const cursor = usePlayground((playground) => playground.cursor);
  const scroller = useRef<HTMLDivElement>(null);
  const { count } = index;
  const live = cursor === undefined;
  const rows = useRows(scroller, index, cursor);
  const isListed = (position: number): boolean => index.at(index.rowOf(position)) === position;
  const shownPosition = !live && isListed(cursor) ? cursor : undefined;
  const pointing = useEventTips();
  const onKeyDown = useEventKeys(index, rows.reveal);
  const actions = useActions();
  /** The event under the pointer when the button went down. New events can move the list before it goes up. */
  const pressed = useRef<number>(undefined);

  return (
    <div className="events-box">
      <BreakMenu
        offersFor={(target) => eventBreakpoints(timeline.at(positionUnder(target) ?? cursor ?? -1))}
        eventAt={(target) => positionUnder(target) ?? cursor}
      >
        <div
          ref={scroller}
          className="events"
          role="listbox"
          aria-label="Events. Arrow keys show the cluster just after each event."
          aria-activedescendant={shownPosition === undefined ? undefined : eventRowId(shownPosition)}
          tabIndex={0}
          onScroll={rows.onScroll}
          onKeyDown={onKeyDown}
          onMouseDown={({ target }) => {
            pressed.current = positionUnder(target);
          }}
          onClick={({ target, detail }) => {
            // A click without a mouse or finger, as screen readers make it, has no detail.
            const position = detail === 0 ? positionUnder(target) : pressed.current;
            if (position !== undefined) actions.rewind(position);
          }}
          {...pointing.handlers}
        >
          {timeline.dropped > 0 && <Dropped timeline={timeline} />}
          {count === 0 && <p className="empty">{emptyWords(timeline, index.complete)}</p>}
          <div className="events-body" style={{ height: count * EVENT_PX }} role="presentation">
            <EventRows index={index} from={rows.from} to={rows.to} shownPosition={shownPosition} />
            {!live && shownPosition === undefined && (
              <div className="event-gap" style={{ top: (index.rowOf(cursor) + 1) * EVENT_PX }} />
            )}
          </div>
        </div>
      </BreakMenu>
      <button type="button" className="to-end" onClick={rows.follow} hidden={rows.isFollowing || !live || count === 0}>
        Latest event
      </button>
      <SelectedEvent timeline={timeline} isListed={isListed} />
      <Tip tip={pointing.tip} />
    </div>
  );
}

interface EventRowsProps {
  readonly index: EventIndex;
  readonly from: number;
  readonly to: number;
  readonly shownPosition: number | undefined;
}

function EventRows({ index, from, to, shownPosition }: EventRowsProps) {
  const timeline = usePlayground((playground) => playground.timeline);
  const rows = Array.from({ length: Math.max(0, to - from) }, (_, place) => from + place);
  return rows.map((row) => {
    const position = index.at(row);
    const event = position === undefined ? undefined : timeline.at(position);
    if (position === undefined || event === undefined) return null;
    return (
      <EventRow
        // If rows took over the elements of others, React would move those in the document, and a click on one could be lost.
        key={row}
        event={event}
        leaderChange={leaderChangeAt(timeline.view, event)}
        position={position}
        row={row}
        top={row * EVENT_PX}
        color={colorOf(event, timeline)}
        shown={position === shownPosition}
      />
    );
  });
}

/** The simulator can play a run again. The oldest events of a real cluster or an opened file are gone. */
function Dropped({ timeline }: { readonly timeline: Timeline }) {
  const actions = useActions();
  const canReplay = usePlayground(({ clock }) => hasRun(clock));
  const count = countOf(timeline.dropped);
  if (!canReplay) return <p className="dropped">{`The oldest ${count} events are gone.`}</p>;
  return (
    <p className="dropped">
      <button type="button" onClick={() => actions.rewind(timeline.first - 1)}>
        {`Go back to the ${count} events before`}
      </button>
    </p>
  );
}

function emptyWords(timeline: Timeline, isComplete: boolean): string {
  if (timeline.length === 0) return 'Events appear here as they happen. Press play.';
  if (!isComplete) return 'Searching…';
  const since = timeline.dropped === 0 ? '' : ` from ${secondsOf(timeline.at(timeline.first)?.atUs ?? 0)} s on`;
  return `No event${since} matches the filter.`;
}

interface SelectedEventProps {
  readonly timeline: Timeline;
  readonly isListed: (position: number) => boolean;
}

/** The selected event in full, with its cause and its reason. While the clock is paused, the last event, so that each step is explained. */
function SelectedEvent({ timeline, isListed }: SelectedEventProps) {
  const actions = useActions();
  const cursor = usePlayground((playground) => playground.cursor);
  const isPaused = usePlayground(({ clock }) => !clock.playing);
  const [pause, setPause] = useState({ isPaused, length: timeline.length });
  if (pause.isPaused !== isPaused) setPause({ isPaused, length: timeline.length });
  const position = cursor ?? (isPaused ? timeline.length - 1 : undefined);
  const event = position === undefined ? undefined : timeline.at(position);
  if (position === undefined || event === undefined) return null;
  // A pause falls after any event. Only a step or a selection asks for a hidden one.
  if (cursor === undefined && timeline.length === pause.length && !isListed(position)) {
    return (
      <p className="explained" role="status">
        Click an event, or step to the next one, to see why it happens.
      </p>
    );
  }
  const { text, why, section } = describe(event);
  const change = leaderChangeAt(timeline.view, event);
  const cause = causeOf(timeline, position);
  const causing = cause === undefined ? undefined : timeline.at(cause);
  return (
    <p className="explained" role="status">
      {change !== undefined && <WatchAgain change={change} />} <WhatIfButton index={position} />{' '}
      {change !== undefined && (
        <>
          <AffectedRequests change={change} />{' '}
        </>
      )}
      {!isListed(position) && 'Not in the list: '}
      <strong>{text}.</strong> {change !== undefined && `${describeLeaderChange(change)}. `}
      {cause !== undefined && causing !== undefined && (
        <>
          {'Cause: '}
          <button type="button" className="cause" title="Show this event" onClick={() => actions.rewind(cause)}>
            {describe(causing).text}
          </button>
          {'. '}
        </>
      )}
      <ExplainedText
        text={
          explainRemovedCandidate(timeline, position) ?? (section === undefined ? (why ?? '') : `${section}: ${why}`)
        }
      />
    </p>
  );
}

/** Says why a removed node asks for votes; undefined for all other events. */
function explainRemovedCandidate(timeline: Timeline, position: number): string | undefined {
  const { actor = '', event } = timeline.at(position) ?? {};
  const type = event?.type === 'message-sent' ? event.message.type : event?.type;
  if (type !== 'became-candidate' && type !== 'request-vote') return undefined;
  if (!isRemoved(timeline.viewAfter(position), actor)) return undefined;
  return (
    `${actor} was removed, but does not know that this is committed: it was not told, or forgot it in a restart. ` +
    'Without pre-vote or leader stickiness, its higher term makes a working leader step down (thesis §4.2.3).'
  );
}

/** The next such event, on the same node or on any. */
export function eventBreakpoints(timed: TimelineEvent | undefined): readonly Breakpoint[] {
  if (timed === undefined || timed.event.type === 'action') return [];
  const { actor, event } = timed;
  return [{ event: event.type, actor }, { event: event.type }];
}

function positionUnder(target: EventTarget): number | undefined {
  // A link to the paper or a button does not select its event.
  const row =
    target instanceof Element && target.closest('a, button') === null ? target.closest('[data-position]') : null;
  return row === null ? undefined : Number(row.getAttribute('data-position'));
}

/** Chooses the rows to draw: the newest while live, or those around the cursor after it moves. */
function useRows(scroller: { readonly current: HTMLDivElement | null }, index: EventIndex, cursor: number | undefined) {
  const live = cursor === undefined;
  const span = useScrolledSpan(scroller, {
    direction: 'vertical',
    count: index.count,
    itemPx: EVENT_PX,
    overscan: OVERSCAN,
    canFollow: live,
  });
  const { isFollowing, follow, reveal } = span;
  useKeptPlace(scroller, index, isFollowing);
  useEffect(() => {
    if (live) follow();
  }, [live, follow]);
  const revealCursor = useEffectEvent((position: number) => reveal(Math.max(0, index.rowOf(position))));
  const isCursorFound = cursor !== undefined && index.covers(cursor);
  const { coveredFrom } = index;
  useEffect(() => {
    // New events do not scroll the list. Only the cursor does, and a search that has passed it, because that adds rows above.
    if (cursor !== undefined && isCursorFound) revealCursor(cursor);
  }, [cursor, index, isCursorFound, coveredFrom]);
  return span;
}

/** Keeps the visible rows in place when rows above them are added or dropped. */
function useKeptPlace(
  scroller: { readonly current: HTMLDivElement | null },
  index: EventIndex,
  following: boolean,
): void {
  const kept = useRef({ index, shift: index.shift });
  /** Where the box was before the list became shorter. The browser then moves it at once. */
  const offset = useRef(0);
  useEffect(() => {
    const element = scroller.current;
    const note = (): void => {
      offset.current = element?.scrollTop ?? 0;
    };
    element?.addEventListener('scroll', note, { passive: true });
    return () => element?.removeEventListener('scroll', note);
  }, [scroller]);
  useLayoutEffect(() => {
    const { shift } = index;
    const element = scroller.current;
    if (kept.current.index === index && !following && element !== null && shift !== kept.current.shift) {
      offset.current += (shift - kept.current.shift) * EVENT_PX;
      element.scrollTo({ top: offset.current, behavior: 'instant' });
    }
    kept.current = { index, shift };
  });
}

/** The height of a row, in pixels. */
const EVENT_PX = 24;

export interface EventRowProps {
  readonly event: TimelineEvent;
  /** For an election: how long no write could be committed. */
  readonly leaderChange: LeaderChange | undefined;
  readonly position: number;
  readonly row: number;
  readonly top: number;
  /** The colour of its term, if it has one. */
  readonly color: string | undefined;
  /** True if the screen shows the cluster just after this event. */
  readonly shown: boolean;
}

const EventRow = memo(function EventRow({ event, leaderChange, position, row, top, color, shown }: EventRowProps) {
  const { text, section } = describe(event);
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  return (
    <div
      id={eventRowId(position)}
      className={`event${shown ? ' shown' : ''}${isBroken(event) ? ' broken' : ''}`}
      style={{ top }}
      role="option"
      aria-selected={shown}
      aria-posinset={row + 1}
      data-position={position}
    >
      <span className="event-time">{secondsOf(event.atUs)}</span>
      <span className="event-actor" style={color === undefined ? undefined : { color }}>
        {actorOf(event, isFile)}
      </span>
      <span className="event-text one-line">
        {leaderChange === undefined ? text : describeElectionRow(leaderChange)}
      </span>
      <span className="event-section">
        {leaderChange !== undefined && <WatchAgain change={leaderChange} isShort />}
        {section !== undefined && <SectionLinks text={section} />}
      </span>
    </div>
  );
});

/** Actions are the person's, except crashes and all that an opened file tells. */
function actorOf({ actor, event }: TimelineEvent, isFile: boolean): string {
  if (actor !== 'cluster') return actor;
  if (event.type !== 'action' || (event.action.type !== 'crash' && !isFile)) return isFile ? actor : 'you';
  return 'node' in event.action ? event.action.node : actor;
}

/** With the hues of the live end, because the list also shows events after the cursor. */
function colorOf({ event }: TimelineEvent, { view }: Timeline): string | undefined {
  return 'term' in event ? termColor(event.term, view.termHues) : undefined;
}

function isBroken({ event }: TimelineEvent): boolean {
  return event.type === 'halted' || (event.type === 'message-sent' && event.delivery !== 'sent');
}

function eventRowId(position: number): string {
  return `event-${position}`;
}

const PAGE_ROWS = 10;

/** Arrow keys select the next or previous event. */
function useEventKeys(index: EventIndex, reveal: (row: number) => void) {
  const store = usePlaygroundStore();
  const actions = useActions();
  return (event: KeyboardEvent): void => {
    const { cursor, timeline } = store.getState();
    const last = index.count - 1;
    const row = cursor === undefined ? last + 1 : index.rowOf(cursor);
    const next = {
      ArrowUp: cursor === undefined ? last : index.rowOf(cursor - 1),
      ArrowDown: row + 1,
      PageUp: row - PAGE_ROWS,
      PageDown: Math.min(last, row + PAGE_ROWS),
      Home: 0,
      End: last + 1,
      Escape: last + 1,
    }[event.key];
    if (next === undefined || last < 0) return;
    event.preventDefault();
    if (next > last) {
      // The last step to the live end leaves the clock paused, as the steps before it did.
      actions.rewind(event.key === 'ArrowDown' ? timeline.length : undefined);
      return;
    }
    const wanted = Math.max(0, next);
    const position = index.at(wanted);
    if (position === undefined) return;
    actions.rewind(position);
    reveal(wanted);
  };
}

const TIP_DELAY_MS = 300;

/** Shows the full event under the pointer, with its reason. */
function useEventTips() {
  const store = usePlaygroundStore();
  const [tip, setTip] = useState<TipContent>();
  const waiting = useRef<ReturnType<typeof setTimeout>>(undefined);
  /** The position of the event under the pointer. It gets no second tip until the pointer has left it. */
  const near = useRef<string | null>(null);
  const hide = useCallback(() => {
    clearTimeout(waiting.current);
    setTip(undefined);
  }, []);
  useEffect(() => hide, [hide]);
  const handlers = useMemo(
    () => ({
      // Not when a row comes to lie under a resting pointer.
      onPointerMove: (pointer: PointerEvent) => {
        const row = pointer.target instanceof Element ? pointer.target.closest('[data-position]') : null;
        const position = row?.getAttribute('data-position') ?? null;
        if (position === near.current) return;
        near.current = position;
        hide();
        if (row === null || pointer.pointerType === 'touch') return;
        waiting.current = setTimeout(() => {
          // The row may have left, or show another event.
          if (!row.isConnected || row.getAttribute('data-position') !== position) return;
          const content = explainEvent(store.getState().timeline, Number(position));
          if (content !== undefined) setTip({ anchor: row.getBoundingClientRect(), content });
        }, TIP_DELAY_MS);
      },
      onPointerLeave: () => {
        near.current = null;
        hide();
      },
      onPointerDown: hide,
      onWheel: hide,
    }),
    [hide, store],
  );
  return { tip, handlers };
}

/** The full text of an event, with its reason. Undefined if the timeline dropped it. */
export function explainEvent(timeline: Timeline, position: number): ReactNode {
  const event = timeline.at(position);
  if (event === undefined) return undefined;
  const context = position > timeline.first ? timeline.viewAfter(position - 1) : undefined;
  const { text, why, section } = describe(event, context);
  const change = leaderChangeAt(timeline.view, event);
  return (
    <>
      <strong>{text}.</strong>
      {change !== undefined && <LeaderChangeCost timeline={timeline} change={change} />}
      {why !== undefined && (
        <span>
          {explainRemovedCandidate(timeline, position) ?? (section === undefined ? why : `${section}: ${why}`)}
        </span>
      )}
      <span className="note">{`At ${secondsOf(event.atUs)} s. Click to show the cluster just after this event.`}</span>
    </>
  );
}

/** Time per frame for searching events. */
const BUDGET_MS = 3;

const wallMs = (): number => performance.now();

/** Searches the timeline in the background, a part in each frame. New events are drawn with the other panels. */
export function useEventIndex(filter: EventFilter): EventIndex;
export function useEventIndex(filter: EventFilter | undefined): EventIndex | undefined;
export function useEventIndex(filter: EventFilter | undefined): EventIndex | undefined {
  const timeline = usePlayground((playground) => playground.timeline);
  usePlayground(({ revision }) => filter && revision);
  const scheduler = useScheduler();
  const [, drawAgain] = useReducer((count: number) => count + 1, 0);
  const index = useMemo(() => filter && startIndex(timeline, filter), [timeline, filter]);
  useEffect(() => {
    if (index === undefined) return undefined;
    let isBehind = !index.complete;
    return scheduler.add('read', () => {
      index.advance(BUDGET_MS, wallMs);
      if (isBehind) drawAgain();
      isBehind = !index.complete;
    });
  }, [index, scheduler]);
  return index;
}

/** Searches one budget at once, so that a new filter shows its first results immediately. */
function startIndex(timeline: EventSource, filter: EventFilter): EventIndex {
  const index = new EventIndex(timeline, filter);
  index.advance(BUDGET_MS, wallMs);
  return index;
}
