import type { Timeline } from '../../../core/timeline/timeline.ts';
import type { Fact } from '../facts/fact.ts';
import type { OtherWrite } from '../facts/other-writes.ts';
import { type Narrated, sourceOf } from '../narrated.ts';
import { type KeptEpisodes, LiveEpisodes } from './live-episodes.ts';

/** A caption waits for the reading of this many events at most. */
const MAX_AWAITED_EVENTS = 16_384;
/** Beyond that, it begins this many events before its moment. */
const WINDOW_EVENTS = 4_096;

const wholeRuns = new WeakMap<Timeline, LiveEpisodes>();
const windows = new WeakMap<Timeline, LiveEpisodes>();

/** Returns the one reader of a timeline that the caption and the episodes on the screen share. */
export function shareEpisodes(shown: Pick<Narrated, 'timeline' | 'clock' | 'config'>): LiveEpisodes {
  const { timeline } = shown;
  const { provenance } = sourceOf(shown);
  const known = wholeRuns.get(timeline);
  const reader = known?.provenance.origin === provenance.origin ? known : new LiveEpisodes(timeline, provenance);
  reader.provenance = provenance;
  wholeRuns.set(timeline, reader);
  return reader;
}

/**
 * Returns the facts of a run, at least up to the moment shown. After a jump in a long run, the shared reader needs many frames to
 * catch up. Until it has, the facts are those of the last events alone, so an older cause can be missing.
 */
export function readFacts(narrated: Narrated): readonly Fact[] {
  return readUpToMoment(narrated).facts;
}

/** As {@link readFacts}, for the last writes of the other clients of a real cluster. */
export function readOtherWrites(narrated: Narrated): readonly OtherWrite[] {
  return readUpToMoment(narrated).recentWrites;
}

function readUpToMoment(narrated: Narrated): LiveEpisodes {
  const { timeline, view } = narrated;
  const whole = shareEpisodes(narrated);
  const isNear = ({ firstIndex, endIndex }: LiveEpisodes): boolean =>
    firstIndex <= Math.max(timeline.first, view.eventCount - WINDOW_EVENTS / 2) &&
    view.eventCount - endIndex <= MAX_AWAITED_EVENTS;
  const reader =
    [whole, windows.get(timeline)].find((one) => one !== undefined && isNear(one)) ??
    new LiveEpisodes(timeline, whole.provenance, view.eventCount - WINDOW_EVENTS);
  if (reader === whole) windows.delete(timeline);
  else windows.set(timeline, reader);
  if (reader.endIndex < view.eventCount) reader.advance(() => reader.endIndex < view.eventCount);
  return reader;
}

/** Returns the episodes on the screen, once their reader has caught up. It works in steps, so that the page can draw. */
export function* keepEpisodes(timeline: Timeline, clock: Narrated['clock']): Generator<undefined, KeptEpisodes, void> {
  const reader = shareEpisodes({ timeline, clock, config: timeline.config });
  const { length } = timeline;
  while (reader.endIndex < length) {
    reader.advance(() => false);
    yield undefined;
  }
  return reader.keep();
}
