import type { IndexedEvent } from '../../../core/timeline/archive/heartbeat-filter.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { noMessages } from '../../../core/timeline/view/fold-messages.ts';
import { findLastStall } from '../../../core/timeline/view/stalls.ts';
import { fold } from '../../../core/timeline/view/fold.ts';
import type { Row } from '../../../core/timeline/export/excerpt.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import type { Provenance } from '../../../core/timeline/export/provenance.ts';
import { ChronicleWriter } from './chronicle.ts';
import type { Cut } from './cut.ts';
import { withStalls } from './episode-stalls.ts';
import { type EpisodeWords, tellEpisode } from './episode-words.ts';
import { type Episode, episodeOf, type EpisodeEnd, FinishedEpisodes, MAX_EPISODES } from './episodes.ts';
import { addCounts, countRequests, MAX_NAMED_REQUESTS, noRequests, type RequestCounts } from './request-counts.ts';
import { LazyRow, ViewFinder } from './view-finder.ts';
import type { Fact } from '../facts/fact.ts';
import type { OtherWrite } from '../facts/other-writes.ts';
import { canShowFact } from '../facts/fact-reader.ts';

/** How many events are read between two questions for more time. */
const SLICE_EVENTS = 256;
/** After this many new facts, those of dropped events are removed. */
const SWEEP_FACTS = 10_000;

/** The episodes of a reader at one moment, with their violations. */
export interface KeptEpisodes {
  readonly episodes: readonly Episode[];
  readonly firstNumber: number;
  readonly joinsRequests: boolean;
}

/**
 * The episodes of a timeline while it grows. Its report has the same.
 *
 * The cost of an event does not depend on the length of the run. Each event is read once. When an episode ends, the chronicle
 * keeps only its facts and what is still open. The answered requests of the last episode are counted and forgotten, because a
 * load never ends it. Words are made only for the episodes that are shown.
 */
export class LiveEpisodes {
  /** Its origin must stay the same. The names of devices can change. */
  provenance: Provenance;
  readonly #timeline: Timeline;
  readonly #views: ViewFinder;
  #reading: Reading;
  #revision = 0;
  #factLimit = SWEEP_FACTS;

  constructor(timeline: Timeline, provenance: Provenance, fromIndex = 0) {
    this.#timeline = timeline;
    this.provenance = provenance;
    this.#views = new ViewFinder(timeline);
    this.#reading = this.#startReading(fromIndex === 0 ? 0 : Math.max(fromIndex, timeline.first));
  }

  /** The facts of the events from `firstIndex` up to but not including `endIndex`. Those of dropped events can be missing. */
  get facts(): readonly Fact[] {
    return this.#reading.writer.chronicle.facts;
  }

  get recentWrites(): readonly OtherWrite[] {
    return this.#reading.writer.chronicle.recentWrites;
  }

  get firstIndex(): number {
    return this.#reading.firstIndex;
  }

  get endIndex(): number {
    return this.#reading.index;
  }

  /** Rises when the episodes or their words may have changed. Heartbeats and timers do not change them, except during a stall. */
  get revision(): number {
    return this.#revision + this.#timeline.outline.violations.length;
  }

  get isBehind(): boolean {
    return this.#reading.index < this.#timeline.length;
  }

  /** The number of the first episode of {@link list}, counted from 1. */
  get firstNumber(): number {
    return this.#reading.firstNumber;
  }

  /** When the last episode that was read came to rest. */
  get settledUs(): number {
    return this.#reading.writer.chronicle.cuts.at(-1)?.settledUs ?? 0;
  }

  /** Reads new events for as long as `hasTime` allows, and at least some. */
  advance(hasTime: () => boolean): void {
    const wasBehind = this.isBehind;
    while (this.isBehind) {
      const { index, archived } = this.#reading;
      if (archived !== undefined || index < this.#timeline.first) this.#readArchived();
      else {
        const events = this.#timeline.slice(index, index + SLICE_EVENTS);
        for (const [offset, event] of events.entries()) this.#read(new LazyRow(this.#views, index + offset, event));
      }
      this.#forgetAnswered();
      this.#forgetFacts();
      if (!hasTime()) break;
    }
    // The next view is then folded from here.
    if (this.#reading.index < this.#timeline.length) return;
    const view = this.#views.findBefore(this.#reading.index);
    // A stall grows with each event, also with a heartbeat.
    if (wasBehind && findLastStall(view, view.atUs)?.isOngoing === true) this.#revision += 1;
  }

  /** The episodes that have been read. A finished one stays the same object, unless a late event corrects it, or its stalls change. */
  list(): readonly Episode[] {
    const { finished, writer, index } = this.#reading;
    const cut = writer.chronicle.cuts.at(-1);
    const before = this.#reading.archived?.view ?? this.#views.findBefore(index);
    const isEmpty = cut === undefined || cut.index === index;
    const last = isEmpty ? [] : [this.#episodeOf(cut, { index, fromUs: before.atUs, before })];
    const episodes = withStalls([...finished.all, ...last], writer.stalls.list(before));
    finished.all.splice(0, Infinity, ...episodes.slice(0, finished.all.length));
    return episodes;
  }

  /** For a report, which lacks the events of the oldest. */
  keep(): KeptEpisodes {
    const episodes = this.list().map((episode) => ({ ...episode, violations: this.findViolations(episode) }));
    return { episodes, firstNumber: this.firstNumber, joinsRequests: this.#reading.finished.joinsRequests };
  }

  /** They are not part of the episodes, because the checks can find them later. */
  findViolations({ firstIndex, endIndex }: Episode): Episode['violations'] {
    return this.#timeline.outline.violations
      .filter(({ index }) => index >= firstIndex && index < endIndex)
      .sort((one, other) => one.index - other.index);
  }

  /** `isOngoing`: more can happen in the episode. */
  tell(episode: Episode, isOngoing: boolean): EpisodeWords {
    const { config, outline, length, view } = this.#timeline;
    const violations = this.findViolations(episode);
    const { knowsRoles, moves } = outline;
    const { provenance } = this;
    const toUs = Math.max(view.atUs, provenance.examFailure?.atUs ?? 0);
    return tellEpisode(
      { ...episode, violations },
      { config, provenance, knowsRoles, endIndex: length, toUs, isOngoing, spacing: { moves, lastUs: view.atUs } },
    );
  }

  #startReading(fromIndex: number): Reading {
    const { config, archive, first } = this.#timeline;
    const isArchived = fromIndex < first && archive.start.index < first;
    const firstIndex = isArchived ? archive.start.index : Math.max(fromIndex, first);
    const before = isArchived ? archive.start.view : this.#views.findBefore(firstIndex);
    const writer = new ChronicleWriter({
      config,
      provenance: this.provenance,
      before,
      firstIndex,
      fromUs: before.atUs,
    });
    return {
      firstIndex,
      index: firstIndex,
      writer,
      finished: new FinishedEpisodes(),
      firstNumber: 1,
      forgotten: noRequests,
      archived: isArchived ? { batches: archive.read(), events: [], endIndex: first, view: before } : undefined,
    };
  }

  /** Reads the next events that the timeline had dropped before they were read, as after a reload of a long run. */
  #readArchived(): void {
    const reading = this.#reading;
    const { archived } = reading;
    if (archived === undefined) {
      // The view at the index of this reading is gone, so it starts again.
      this.#reading = this.#startReading(0);
      this.#revision += 1;
      return;
    }
    for (const { index, timed } of archived.events.splice(0, SLICE_EVENTS)) {
      const before = { ...archived.view, eventCount: index };
      archived.view = fold(before, [timed]);
      this.#read({ index, event: timed, before, after: archived.view, isExported: false });
    }
    if (archived.events.length > 0) return;
    const next = archived.batches.next();
    const { archive, first } = this.#timeline;
    if (next.done !== true) archived.events = [...next.value];
    else if (archived.endIndex === first) Object.assign(reading, { index: first, archived: undefined });
    // The timeline has dropped more events meanwhile.
    else if (archive.start.index > archived.endIndex) reading.archived = undefined;
    else Object.assign(archived, { batches: archive.read(archived.endIndex), endIndex: first });
  }

  #read(row: Row): void {
    const { writer } = this.#reading;
    const { event } = row;
    if (canShowFact(event) || writer.awaits(event)) {
      writer.see(row, false);
      this.#revision += 1;
      if (event.correction !== undefined) this.#correctFinished();
      const [cut, next] = writer.chronicle.cuts;
      if (cut !== undefined && next !== undefined) this.#finish(cut, next);
    }
    this.#reading.index = row.index + 1;
  }

  /** A late event can correct the outage of an episode that has ended. */
  #correctFinished(): void {
    const { finished, writer } = this.#reading;
    const { corrected } = writer;
    for (const [place, episode] of finished.all.entries()) {
      if (episode.outages.length === 0 || !episode.facts.some((fact) => corrected.has(fact))) continue;
      const facts = episode.facts.flatMap((fact) => (corrected.has(fact) ? (corrected.get(fact) ?? []) : fact));
      finished.all[place] = { ...episode, facts };
    }
  }

  #episodeOf(cut: Cut, end: EpisodeEnd): Episode {
    const { writer, forgotten } = this.#reading;
    return episodeOf(writer.chronicle, cut, end, [], forgotten);
  }

  #finish(cut: Cut, next: Cut): void {
    const reading = this.#reading;
    const { finished, writer } = reading;
    finished.add(withoutTraffic(this.#episodeOf(cut, next)));
    writer.forgetBefore(next.index);
    reading.forgotten = noRequests;
    // The episode that has just begun counts too.
    const dropped = finished.all.splice(0, Math.max(0, finished.all.length + 1 - MAX_EPISODES));
    reading.firstNumber += dropped.length;
    if (dropped.length > 0) writer.stalls.forgetBefore(finished.all[0]?.fromUs ?? 0);
  }

  #forgetFacts(): void {
    if (this.facts.length < this.#factLimit) return;
    const { writer } = this.#reading;
    const { first } = this.#timeline;
    writer.forgetFacts(Math.min(first, writer.chronicle.cuts[0]?.index ?? 0), first);
    this.#factLimit = this.facts.length + SWEEP_FACTS;
  }

  #forgetAnswered(): void {
    const reading = this.#reading;
    const answered = reading.writer.takeAnswered(MAX_NAMED_REQUESTS);
    if (answered.length === 0) return;
    const firstIndex = reading.writer.chronicle.cuts[0]?.index ?? 0;
    reading.forgotten = addCounts(reading.forgotten, countRequests(answered, firstIndex, Infinity));
  }
}

/** The state of a pass over events without a gap. */
interface Reading {
  readonly firstIndex: number;
  /** The next event to read. */
  index: number;
  readonly writer: ChronicleWriter;
  readonly finished: FinishedEpisodes;
  firstNumber: number;
  /** The requests of the last episode that are no longer in the chronicle. */
  forgotten: RequestCounts;
  /** Set while the events come from the archive. */
  archived: ArchivedReading | undefined;
}

interface ArchivedReading {
  /** The events before `endIndex`. */
  batches: Iterator<readonly IndexedEvent[], void, void>;
  endIndex: number;
  /** The unread rest of the last batch. */
  events: IndexedEvent[];
  /** The view after the last event that was read. */
  view: View;
}

/** Messages and requests take most of the memory of a view, and only an action on a message is told with them. */
function withoutTraffic(episode: Episode): Episode {
  const strip = (view: View): View => ({ ...view, messages: noMessages, requests: view.requests.clear() });
  const actions = episode.actions.map((one) =>
    'messageId' in one.action ? one : { ...one, before: strip(one.before) },
  );
  return { ...episode, actions, before: strip(episode.before), after: strip(episode.after) };
}
