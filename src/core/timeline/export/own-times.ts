import { EventMerge } from '../events/event-merge.ts';
import type { TimelineEvent } from '../events/event.ts';
import { ContactTracker } from '../outages/contact-tracker.ts';
import { LOOK_AHEAD_US, orderByOwnTimes } from '../outages/own-order.ts';
import { Timeline } from '../timeline.ts';

const STEP_EVENTS = 2_000;

/**
 * Returns the timeline that the page would have if its late events had arrived in time. They stay marked. It works in steps, because a
 * page that is busy for seconds loses its connections to the nodes. Events that arrive meanwhile are left out.
 */
export function* restoreOwnTimes(timeline: Timeline): Generator<undefined, Timeline, void> {
  if (!timeline.hasMovedEvents) return timeline;
  const { config, maxEvents, thinnedUntilUs, first } = timeline;
  const before = timeline.viewAfter(first - 1);
  const restored = new Timeline(config, { maxEvents, thinnedUntilUs, start: { index: first, view: before } });
  const ordered = orderByOwnTimes(timeline.slice(), before.atUs);
  const merge = new EventMerge();
  const contact = ContactTracker.after(before);
  const takeAfter = (timed: TimelineEvent): readonly TimelineEvent[] => {
    merge.add(timed.actor, [timed]);
    return merge.take(timed.atUs - LOOK_AHEAD_US);
  };
  for (let from = 0; from < ordered.length; from += STEP_EVENTS) {
    yield undefined;
    restored.append(contact.annotate(ordered.slice(from, from + STEP_EVENTS).flatMap(takeAfter)));
  }
  restored.append(contact.annotate(merge.take(Infinity)));
  return restored;
}
