import { ArrowDown } from 'lucide-react';
import { type KeyboardEvent, type PointerEvent, useCallback, useEffect, useMemo, useRef, useState } from 'react';
import { hasRun } from '../../../play/control/clock-status.ts';
import type { Breakpoint } from '../../../play/control/breakpoint.ts';
import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import { termColor } from '../../../core/timeline/view/term-hues.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { leaderChangeAt } from '../../../core/timeline/view/view.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { Button } from '../../widgets/button.tsx';
import { Tip, type TipContent } from '../../widgets/explained-text.tsx';
import { BreakMenu } from '../actions/action-menu.tsx';
import type { EventIndex } from './event-index.ts';
import { findOperation } from '../../../play/narration/names/event-words.ts';
import { EventRow, eventRowId } from './event-row.tsx';
import { contextOf } from '../../../play/narration/narrated.ts';
import { explainEvent } from './explain-event.tsx';
import { ROW_PX, useWrappedRows } from './use-wrapped-rows.ts';
import { countOf, secondsOf } from '../../../core/base/text.ts';

/** The events that match the filter. Selecting one shows the cluster just after it. */
export function EventList({ index }: { readonly index: EventIndex }) {
  const timeline = usePlayground((playground) => playground.timeline);
  const cursor = usePlayground((playground) => playground.cursor);
  const scroller = useRef<HTMLDivElement>(null);
  const { from, to, isFollowing, onScroll, follow } = useWrappedRows(scroller, index, cursor);
  const pointing = useEventTips();
  const onKeyDown = useEventKeys(index);
  const actions = useActions();
  /** The event under the pointer when the button went down. New events can move the list before it goes up. */
  const pressed = useRef<number>(undefined);
  const startsLater = index.complete && index.coveredFrom > timeline.first;
  const cursorRow = cursor !== undefined && index.lists(cursor) ? index.rowOf(cursor) : -1;

  return (
    <div className="events-box">
      {timeline.dropped > 0 && from === 0 && !startsLater && <Dropped timeline={timeline} />}
      {index.count === 0 && <p className="empty">{emptyWords(timeline, index)}</p>}
      <BreakMenu
        offersFor={(target) => eventBreakpoints(timeline.at(positionUnder(target) ?? cursor ?? -1))}
        eventAt={(target) => positionUnder(target) ?? cursor}
      >
        <div
          ref={scroller}
          className="events"
          role="listbox"
          aria-label="Events. Arrow keys show the cluster just after each event."
          aria-activedescendant={
            cursor !== undefined && cursorRow >= from && cursorRow < to ? eventRowId(cursor) : undefined
          }
          tabIndex={0}
          onScroll={onScroll}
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
          <div className="events-spacer" style={{ height: from * ROW_PX }} />
          <EventRows index={index} from={from} to={to} />
          <div className="events-spacer" style={{ height: (index.count - to) * ROW_PX }} />
        </div>
      </BreakMenu>
      {!isFollowing && cursor === undefined && index.count > 0 && (
        <Button className="events-latest" icon={ArrowDown} onClick={follow}>
          Latest event
        </Button>
      )}
      <Tip tip={pointing.tip} />
    </div>
  );
}

interface EventRowsProps {
  readonly index: EventIndex;
  readonly from: number;
  readonly to: number;
}

function EventRows({ index, from, to }: EventRowsProps) {
  const timeline = usePlayground((playground) => playground.timeline);
  const cursor = usePlayground((playground) => playground.cursor);
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  const isReal = usePlayground(({ clock }) => clock.real !== undefined);
  const rows = Array.from({ length: Math.max(0, to - from) }, (_, place) => {
    const position = index.at(from + place);
    const event = position === undefined ? undefined : timeline.at(position);
    if (position === undefined || event === undefined) return null;
    return (
      <EventRow
        // If rows took over the elements of others, React would move those in the document, and a click on one could be lost.
        key={position}
        event={event}
        leaderChange={leaderChangeAt(timeline.view, event)}
        operation={findOperation(event, timeline.view)}
        position={position}
        row={from + place}
        color={colorOf(event, timeline)}
        isShown={position === cursor}
        isFile={isFile}
        isReal={isReal}
      />
    );
  });
  // A line marks the place of a selected event that is folded or filtered out.
  const gapRow = cursor === undefined || index.lists(cursor) ? -1 : index.rowOf(cursor) + 1;
  if (gapRow >= from && gapRow <= to) rows.splice(gapRow - from, 0, <div key="gap" className="event-gap" />);
  return rows;
}

/** The simulator can play a run again. The oldest events of a real cluster or an opened file are only in the archive, for exports. */
function Dropped({ timeline }: { readonly timeline: Timeline }) {
  const actions = useActions();
  const canReplay = usePlayground(({ clock }) => hasRun(clock));
  const count = countOf(timeline.dropped);
  if (!canReplay) return <p className="dropped">{`The oldest ${count} events are not listed.`}</p>;
  return (
    <p className="dropped">
      <Button look="link" onClick={() => actions.rewind(timeline.first - 1)}>
        {`Go back to the ${count} events before`}
      </Button>
    </p>
  );
}

function emptyWords(timeline: Timeline, { complete, foldedDetails }: EventIndex): string {
  if (timeline.length === 0) return 'Events appear here as they happen. Press play.';
  if (!complete) return 'Searching…';
  if (foldedDetails > 0) return 'No election, fault, request or commit. Turn on Details to see the rest.';
  const since = timeline.dropped === 0 ? '' : ` from ${secondsOf(timeline.at(timeline.first)?.atUs ?? 0)} s on`;
  return `No event${since} matches the filter.`;
}

/** The next such event, on the same node or on any. */
export function eventBreakpoints(timed: TimelineEvent | undefined): readonly Breakpoint[] {
  if (timed === undefined || timed.event.type === 'action') return [];
  const { actor, event } = timed;
  return [{ event: event.type, actor }, { event: event.type }];
}

function positionUnder(target: EventTarget): number | undefined {
  const row = target instanceof Element ? target.closest('[data-position]') : null;
  return row === null ? undefined : Number(row.getAttribute('data-position'));
}

/** With the hues of the live end, because the list also shows events after the cursor. */
function colorOf({ event }: TimelineEvent, { view }: Timeline): string | undefined {
  return 'term' in event ? termColor(event.term, view.termHues) : undefined;
}

const PAGE_ROWS = 10;

/** Arrow keys select the next or previous event. */
function useEventKeys(index: EventIndex) {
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
    const position = index.at(Math.max(0, next));
    if (position !== undefined) actions.rewind(position);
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
          const { timeline, clock } = store.getState();
          const { origin } = contextOf(store.getState());
          const content = explainEvent(timeline, Number(position), origin, clock.file !== undefined);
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
