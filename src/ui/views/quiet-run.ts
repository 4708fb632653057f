import { shallow } from 'zustand/shallow';
import type { Timeline } from '../../core/timeline/timeline.ts';
import { isHeartbeat, isNoise } from '../../core/timeline/view/step.ts';
import { findLastingStall } from '../../core/timeline/view/stalls.ts';
import type { View } from '../../core/timeline/view/view.ts';
import { isWaiting } from '../../core/run/waiting.ts';
import type { Playground } from '../state/store.ts';

/** To look at more events would cost as much as a drawing. */
const MAX_EVENTS = 1_024;

/** True if there is no outage, and only heartbeats are in flight. */
function isQuiet({ leadership, leaderChanges, messages }: View): boolean {
  return (
    leadership.lostUs === undefined &&
    leaderChanges.at(-1)?.committedUs !== undefined &&
    messages.find((one) => !isHeartbeat(one.message) || isWaiting(one)) === undefined
  );
}

/** True if nothing but heartbeats has happened since `before`, an earlier view of the timeline. */
export function hasStayedQuiet(timeline: Timeline, before: View): boolean {
  const { view, first, length } = timeline;
  if (before.eventCount < Math.max(first, length - MAX_EVENTS) || before.interruptions !== view.interruptions) {
    return false;
  }
  return (
    isQuiet(before) && isQuiet(view) && timeline.slice(before.eventCount).every(({ event }) => isNoise(event, before))
  );
}

/**
 * True if the two differ only because a simulated cluster has gone on sending heartbeats. That is most of a lesson. A heartbeat is
 * news while a request waits, because it can confirm a read.
 */
export function hasOnlyIdled(next: Playground, before: Playground): boolean {
  const { clock, view, shownUs, revision } = before;
  return (
    clock.playing &&
    clock.real === undefined &&
    before.cursor === undefined &&
    view.traffic.pending === 0 &&
    findLastingStall(view, shownUs) === undefined &&
    shallow({ ...next, clock, view, shownUs, revision }, before) &&
    shallow({ ...next.clock, nowUs: clock.nowUs, pace: clock.pace }, clock) &&
    hasStayedQuiet(next.timeline, view)
  );
}
