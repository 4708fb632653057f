import { useEffect, useMemo, useReducer } from 'react';
import { usePlayground, useScheduler } from '../../state/hooks.ts';
import { type EventFilter, EventIndex, type EventSource } from './event-index.ts';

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
