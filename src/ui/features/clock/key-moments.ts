import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';

/** A moment at which a presenter pauses. `index` is the last event to show. */
export interface KeyMoment {
  readonly index: number;
  readonly atUs: number;
}

function isKeyEvent({ event }: TimelineEvent): boolean {
  if (event.type === 'action') return event.action.type !== 'request';
  // Followers learn of a commit later.
  if (event.type === 'commit-advanced') return event.rule === 'commit-majority';
  return event.type === 'became-candidate' || event.type === 'became-leader';
}

/** The nearest start of an election, new leader, commit or fault after or before the event at `from`. */
export function findKeyMoment(timeline: Timeline, from: number, direction: 1 | -1): KeyMoment | undefined {
  for (let place = from + direction; place >= timeline.first && place < timeline.length; place += direction) {
    const event = timeline.at(place);
    if (event === undefined || !isKeyEvent(event)) continue;
    const index = timeline.indexAt(event.atUs);
    if (direction === 1 || index < from) return { index, atUs: event.atUs };
  }
  return undefined;
}
