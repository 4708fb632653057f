import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import type { Moment, Timeline } from '../../../core/timeline/timeline.ts';
import { createTimeline } from '../create-timeline.ts';
import { fold } from '../../../core/timeline/view/fold.ts';
import type { IndexedEvent } from '../../../core/timeline/archive/heartbeat-filter.ts';

/** How many indexes a stretch covers before and after the wanted event, so that a person can look back and go on. */
const INDEXES_BEHIND = 10_000;
const INDEXES_AHEAD = 50_000;

/**
 * Returns a timeline with the archived events around a moment, in steps that yield the share done. It starts later than that moment
 * only if the archive does.
 *
 * The screen names an event by its index in the live timeline, in episodes, marks and checks. So each heartbeat that the archive lacks
 * gets a `heartbeat-omitted` in its place, at the time of the event before it.
 */
export function* readArchivedStretch(live: Timeline, wanted: Moment): Generator<number, Timeline, void> {
  const { start } = live.archive;
  const [searched, read] = [listBatches(live), listBatches(live)];
  const wantedIndex = 'index' in wanted ? wanted.index : yield* findIndex(searched, wanted.atUs, live.first);
  const from = Math.max(start.index, wantedIndex - INDEXES_BEHIND);
  const to = Math.max(start.index, wantedIndex) + INDEXES_AHEAD;

  let { view } = start;
  let stretch: Timeline | undefined;
  for (const batch of read) {
    const earlier = batch.filter(({ index }) => index < from).map(({ timed }) => timed);
    view = fold(view, earlier);
    if (earlier.length < batch.length) {
      stretch ??= createTimeline(live.config, { start: { index: from, view: { ...view, eventCount: from } } });
      stretch.append(fillGaps(stretch, batch.slice(earlier.length), to));
      if (stretch.length >= to) break;
    }
    yield Math.min(1, (batch.at(-1)?.index ?? 0) / to);
  }
  return stretch ?? live;
}

/** The archived events as they are now, and then the first one that is held, at which the live timeline takes over. */
function listBatches(live: Timeline): Iterable<readonly IndexedEvent[]> {
  const archived = live.archive.read();
  const held = live.slice(live.first, live.first + 1).map((timed) => ({ index: live.first, timed }));
  return (function* () {
    yield* archived;
    yield held;
  })();
}

/** The index before the first event that is later than that moment. */
function* findIndex(
  batches: Iterable<readonly IndexedEvent[]>,
  atUs: number,
  lastIndex: number,
): Generator<number, number, void> {
  for (const batch of batches) {
    const later = batch.find(({ timed }) => timed.atUs > atUs);
    if (later !== undefined) return later.index - 1;
    yield 0;
  }
  return lastIndex;
}

/** The next events of the stretch, one for each index before `to`. */
function fillGaps({ length, view }: Timeline, kept: readonly IndexedEvent[], to: number): readonly TimelineEvent[] {
  const events: TimelineEvent[] = [];
  for (const { index, timed } of kept) {
    const atUs = events.at(-1)?.atUs ?? view.atUs;
    const omitted = { atUs, actor: 'cluster', event: { type: 'heartbeat-omitted' } } as const;
    while (length + events.length < Math.min(index, to)) events.push(omitted);
    if (index >= to) break;
    events.push(timed);
  }
  return events;
}
