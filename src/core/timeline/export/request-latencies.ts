import type { TimelineEvent } from '../events/event.ts';
import type { Timeline } from '../timeline.ts';
import type { Excerpt } from './excerpt.ts';

/** Two clients can use the same id. */
function keyOf({ actor }: TimelineEvent, { requestId }: { readonly requestId: string }): string {
  return `${actor} ${requestId}`;
}

/**
 * Returns a function that takes each event of the excerpt in order. For the end of a request it returns the time since its submission,
 * unless the timeline lacks that.
 */
export function createLatencyMeter({ readEarlier }: Excerpt): (timed: TimelineEvent) => number | undefined {
  const submittedUs = new Map<string, number>();
  const earlierUs = new Map<string, number>();
  const earlier = readEarlier();
  /** Goes on where the last search stopped, so that no event is read twice. */
  const findEarlierUs = (wanted: string): number | undefined => {
    while (!earlierUs.has(wanted)) {
      const { done, value: timed } = earlier.next();
      if (done === true) break;
      if (timed.event.type !== 'request-submitted') continue;
      const key = keyOf(timed, timed.event);
      if (!earlierUs.has(key)) earlierUs.set(key, timed.atUs);
    }
    return earlierUs.get(wanted);
  };
  return (timed) => {
    const { atUs, event } = timed;
    if (event.type === 'request-submitted') submittedUs.set(keyOf(timed, event), atUs);
    if (event.type !== 'request-ended') return undefined;
    const key = keyOf(timed, event);
    const sinceUs = submittedUs.get(key) ?? findEarlierUs(key);
    submittedUs.delete(key);
    return sinceUs === undefined ? undefined : atUs - sinceUs;
  };
}

/** Returns true if a request that was submitted before the held events has not ended before that moment. */
export function hasOlderRequest(timeline: Timeline, momentUs: number): boolean {
  let older = timeline.viewAfter(timeline.first - 1).traffic.pending;
  const newer = new Set<string>();
  for (let index = timeline.first; older > 0; index += 1) {
    const timed = timeline.at(index);
    if (timed === undefined || timed.atUs >= momentUs) return true;
    const { event } = timed;
    if (event.type === 'request-submitted') newer.add(keyOf(timed, event));
    if (event.type === 'request-ended' && !newer.delete(keyOf(timed, event))) older -= 1;
  }
  return false;
}
