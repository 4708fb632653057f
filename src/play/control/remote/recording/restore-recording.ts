import type { IndexedEvent } from '../../../../core/timeline/archive/heartbeat-filter.ts';
import type { ActorId } from '../../../../core/timeline/events/event.ts';
import { LiveOutages } from '../../../../core/timeline/outages/live-outages.ts';
import type { Timeline } from '../../../../core/timeline/timeline.ts';
import { createTimeline } from '../../create-timeline.ts';
import { huesByNumber } from '../../../../core/timeline/view/term-hues.ts';
import { finishInSlices } from '../../run/time-slices.ts';
import { findHoles, markHoles, type OpenedParts } from './holes.ts';
import type { PartRange, RecordingCipher, RecordingHead } from './recording-format.ts';
import { listExpectedParts } from './stored-recording.ts';

/** The page can draw and answer its nodes after this many events. */
const EVENTS_PER_STEP = 2_000;

/** The state of a page at the end of a recording. */
export interface RestoredRecording {
  readonly timeline: Timeline;
  readonly outages: LiveOutages;
  readonly requestIds: readonly string[];
  /** The client of each request without an outcome. */
  readonly openRequests: ReadonlyMap<string, ActorId>;
  /** The parts that it should have. */
  readonly partRanges: readonly PartRange[];
  /** True if one of them is missing or damaged. */
  readonly hasHole: boolean;
}

/** `unstored` are further parts. Resolves to undefined if no event can be read. The page goes on drawing meanwhile. */
export async function readRecording(
  head: RecordingHead,
  parts: ReadonlyMap<number, Uint8Array>,
  cipher: RecordingCipher,
  unstored: OpenedParts = new Map(),
): Promise<RestoredRecording | undefined> {
  try {
    return await finishInSlices(restoreRecording(head, parts, cipher, unstored));
  } catch {
    // Its events make no timeline.
    return undefined;
  }
}

function* restoreRecording(
  head: RecordingHead,
  sealed: ReadonlyMap<number, Uint8Array>,
  cipher: RecordingCipher,
  unstored: OpenedParts,
): Generator<undefined, RestoredRecording | undefined, void> {
  const parts = new Map(unstored);
  const indexed: IndexedEvent[] = [...unstored.values()].flatMap((part) => part ?? []);
  let pausedCount = 0;
  for (const [number, bytes] of sealed) {
    const part = cipher.openPart(bytes);
    parts.set(number, part);
    for (const event of part ?? []) indexed.push(event);
    if (indexed.length - pausedCount < EVENTS_PER_STEP) continue;
    pausedCount = indexed.length;
    yield undefined;
  }
  if (indexed.length === 0) return undefined;
  indexed.sort((one, other) => one.index - other.index);
  const partRanges = listExpectedParts(head, parts);
  const holes = findHoles(partRanges, parts);
  const all = markHoles(indexed, holes, head.config, head.untilUs);

  const timeline = createTimeline(head.config, { termHues: huesByNumber, thinnedUntilUs: head.thinnedUntilUs });
  const outages = new LiveOutages(head.config);
  const requestIds = new Set<string>();
  const openRequests = new Map<string, ActorId>();
  for (let start = 0; start < all.length; start += EVENTS_PER_STEP) {
    const events = all.slice(start, start + EVENTS_PER_STEP);
    timeline.append(outages.annotate(events));
    for (const { actor, event } of events) {
      if (event.type !== 'request-submitted' && event.type !== 'request-ended') continue;
      if (event.type === 'request-ended') openRequests.delete(event.requestId);
      else openRequests.set(event.requestId, actor);
      if (actor === 'c1') requestIds.add(event.requestId);
    }
    yield undefined;
  }
  const hasHole = holes.size > 0;
  return { timeline, outages, requestIds: [...requestIds], openRequests, partRanges, hasHole };
}
