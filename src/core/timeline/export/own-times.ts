import { EventMerge } from '../events/event-merge.ts';
import { ContactTracker } from '../outages/contact-tracker.ts';
import { LOOK_AHEAD_US, orderByOwnTimes } from '../outages/own-order.ts';
import type { Timeline } from '../timeline.ts';

/** Returns the timeline that the page would have if its late events had arrived in time. They stay marked. */
export function restoreOwnTimes(timeline: Timeline): Timeline {
  if (!timeline.hasMovedEvents) return timeline;
  const before = timeline.viewAfter(timeline.first - 1);
  const merge = new EventMerge();
  const merged = orderByOwnTimes(timeline.slice(), before.atUs).flatMap((timed) => {
    merge.add(timed.actor, [timed]);
    return merge.take(timed.atUs - LOOK_AHEAD_US);
  });
  return timeline.withEvents(ContactTracker.after(before).annotate([...merged, ...merge.take(Infinity)]));
}
