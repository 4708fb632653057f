import { HeartbeatFilter, type IndexedEvent } from '../../core/timeline/archive/heartbeat-filter.ts';
import { type TimelineEvent, withoutRecord } from '../../core/timeline/events/event.ts';
import type { Excerpt } from '../../core/timeline/export/excerpt.ts';
import type { HiddenTexts } from '../../core/timeline/export/hidden-texts.ts';
import { headerOf, lineOf } from '../../core/timeline/export/ndjson.ts';
import { MAX_REPORT_TIMELINE_BYTES, writeTimelineComment } from '../../core/run-input/report-run.ts';

// A real cluster cannot be replayed from a seed, so its report opens again only if it holds the events.

const EMBEDDED = 'The file holds all recorded events of this time, so Whitewater can open and check it.';
const UNFILTERED = 'The file also holds the events that the filter hides, so Whitewater can open and check it.';
const HIDDEN = 'Keys and values that the report does not list in full are replaced by placeholders such as <hidden 1>.';
const THINNED = 'Only routine heartbeats are left out.';
const TOO_LARGE = `The events exceed the ${MAX_REPORT_TIMELINE_BYTES / 1_000_000} MB that a report holds, so Whitewater cannot open or check this file. For that, save Timeline (NDJSON), or choose a shorter time.`;
const ONLY_TEXT =
  'This Markdown report holds only text, so Whitewater cannot open or check it. For that, save the HTML report or Timeline (NDJSON).';

/** The page can draw between two pieces. */
const PIECE_EVENTS = 500;

interface EmbeddedTimeline {
  /** Empty if the events are too large. */
  readonly comment: string;
  /** Says whether the file opens again. */
  readonly remark: string;
}

/** Only the time range of the filter applies, because the checks need all events. */
export function* embedTimeline(excerpt: Excerpt, texts: HiddenTexts): Generator<string, EmbeddedTimeline, void> {
  const header = texts.hide(headerOf({ ...excerpt, filter: { heartbeats: true }, thinnedUntilUs: undefined }));
  // A long recording fits only without the heartbeats that its episodes and checks do not need.
  const isThinned = excerpt.thinnedUntilUs !== undefined;
  const events = isThinned ? yield* withoutIdleHeartbeats(excerpt.events) : excerpt.events;
  const pieces: (readonly TimelineEvent[])[] = [];
  for (let from = 0; from < events.length; from += PIECE_EVENTS) {
    pieces.push(events.slice(from, from + PIECE_EVENTS).map((event) => texts.hide(withoutRecord(event))));
    yield '';
  }
  const gaps = [...(isThinned ? [THINNED] : []), ...(texts.hasHidden ? [HIDDEN] : [])];
  const lines = function* (): Generator<string, void, void> {
    yield `${JSON.stringify({ ...header, ...(gaps.length > 0 && { remark: gaps.join(' ') }) })}\n`;
    for (const piece of pieces) yield piece.map(lineOf).join('');
  };
  const comment = yield* writeTimelineComment(lines());
  if (comment === undefined) return { comment: '', remark: TOO_LARGE };
  const { actors, kinds, key } = excerpt.filter;
  const content = (actors ?? kinds ?? key) === undefined ? EMBEDDED : UNFILTERED;
  return { comment, remark: [content, ...gaps].join(' ') };
}

function* withoutIdleHeartbeats(events: readonly TimelineEvent[]): Generator<string, readonly TimelineEvent[], void> {
  const isKept = new Uint8Array(events.length);
  const keep = ({ index }: IndexedEvent): void => void (isKept[index] = 1);
  const filter = new HeartbeatFilter(keep);
  for (const [index, timed] of events.entries()) {
    filter.add(timed, index);
    if (index % PIECE_EVENTS === 0) yield '';
  }
  for (const last of filter.listUndecided()) keep(last);
  return events.filter((_, index) => isKept[index] === 1);
}

/** Markdown has to fit into an issue, which leaves no room for a timeline. */
export function describeMissingTimeline({ provenance }: Excerpt): string | undefined {
  return provenance.origin === 'real' ? ONLY_TEXT : undefined;
}
