import type { IndexedEvent } from '../../../../core/timeline/archive/heartbeat-filter.ts';
import type { ActorId } from '../../../../core/timeline/events/event.ts';
import { LiveOutages } from '../../../../core/timeline/outages/live-outages.ts';
import { Timeline } from '../../../../core/timeline/timeline.ts';
import { huesByNumber } from '../../../../core/timeline/view/term-hues.ts';
import type { RecordingCipher, RecordingHead } from './recording-format.ts';

/** The page can draw and answer its nodes after this many events. */
const EVENTS_PER_STEP = 2_000;

/** The state of a page at the end of a recording. */
export interface RestoredRecording {
  readonly timeline: Timeline;
  readonly outages: LiveOutages;
  readonly requestIds: readonly string[];
  /** The client of each request without an outcome. */
  readonly openRequests: ReadonlyMap<string, ActorId>;
}

/** Works in steps. Throws if a part is damaged. */
export function* restoreRecording(
  head: RecordingHead,
  parts: readonly Uint8Array[],
  cipher: RecordingCipher,
): Generator<undefined, RestoredRecording, void> {
  const indexed: IndexedEvent[] = [];
  let pausedCount = 0;
  for (const part of parts) {
    for (const event of cipher.openPart(part)) indexed.push(event);
    if (indexed.length - pausedCount < EVENTS_PER_STEP) continue;
    pausedCount = indexed.length;
    yield undefined;
  }
  indexed.sort((one, other) => one.index - other.index);

  const timeline = new Timeline(head.config, { termHues: huesByNumber });
  timeline.thinnedUntilUs = head.thinnedUntilUs;
  const outages = new LiveOutages(head.config);
  const requestIds: string[] = [];
  const openRequests = new Map<string, ActorId>();
  for (let start = 0; start < indexed.length; start += EVENTS_PER_STEP) {
    const events = indexed.slice(start, start + EVENTS_PER_STEP).map(({ timed }) => timed);
    timeline.append(outages.annotate(events));
    for (const { actor, event } of events) {
      if (event.type === 'request-ended') openRequests.delete(event.requestId);
      if (event.type !== 'request-submitted') continue;
      openRequests.set(event.requestId, actor);
      if (actor === 'c1') requestIds.push(event.requestId);
    }
    yield undefined;
  }
  return { timeline, outages, requestIds, openRequests };
}
