import { Archive, type ArchiveStart } from './archive/archive.ts';
import { BlockList } from './blocks/block-list.ts';
import { eventsOf } from './blocks/block.ts';
import type { GetPacker } from './blocks/packer.ts';
import { PastViews } from './blocks/past-views.ts';
import type { TimelineEvent } from './events/event.ts';
import { isOverdueNote } from './view/contact.ts';
import { initialView } from './view/fold.ts';
import { Outline } from './view/outline.ts';
import type { RequestIndex } from './requests/request-index.ts';
import type { RunConfig } from '../run/run.ts';
import type { TermHues } from './view/term-hues.ts';
import type { View } from './view/view.ts';

/** The default for the most events that a timeline holds. Beyond it the oldest move to its archive. */
export const MAX_EVENTS = 200_000;

/** The most events of a block. {@link Timeline.viewAfter} may have to fold two blocks. */
const MAX_BLOCK_EVENTS = 4_096;

export interface TimelineOptions {
  /** It counts as at least 2. */
  readonly maxEvents?: number;
  /** With 0, a dropped event is gone at once, which saves most of the time of a long replay. */
  readonly maxArchivedEvents?: number | undefined;
  /** The hues that terms keep although their first events are missing. */
  readonly termHues?: TermHues;
  /** For a timeline that continues after events which it never gets. */
  readonly start?: ArchiveStart;
  /** For a timeline whose older events come from an archive: its heartbeats are complete only after this moment. */
  readonly thinnedUntilUs?: number | undefined;
  /** Left out: no event is packed. */
  readonly getPacker?: GetPacker | undefined;
}

/** What a fork or a copy has from its original. */
interface Shared {
  readonly blocks?: BlockList | undefined;
  readonly outline?: Outline;
}

/**
 * The events of a run in order, and the view after any of them. An event's index counts from 0 since the start of the run.
 *
 * It passes each event to its parts: the blocks hold it, and the outline and the index of requests take note of it. Beyond the bound,
 * the oldest block moves to the archive. That keeps all but routine heartbeats, so that exports and episodes can still read them.
 */
export class Timeline {
  readonly config: RunConfig;
  readonly maxEvents: number;
  /** The history of the whole run, with what is known of dropped events. */
  readonly outline: Outline;
  readonly archive: Archive;
  /** See {@link TimelineOptions.thinnedUntilUs}. */
  readonly thinnedUntilUs: number | undefined;
  readonly #options: TimelineOptions;
  readonly #blocks: BlockList;
  readonly #views: PastViews;
  readonly #findViewBefore = (index: number): View => this.viewAfter(index - 1);
  #requests: { readonly index: RequestIndex; readonly create: () => RequestIndex } | undefined;
  /** In a fork: how many events of its blocks have yet to be appended again. */
  #awaited = 0;
  /** The blocks before this index move to the archive as soon as they are full. See {@link expectLength}. */
  #archivedBefore = 0;
  #revision = 0;
  #hasMovedEvents = false;

  constructor(config: RunConfig, options: TimelineOptions = {}, shared: Shared = {}) {
    const { start = { index: 0, view: initialView(config, options.termHues) }, getPacker } = options;
    this.config = config;
    this.maxEvents = Math.max(2, Math.floor(options.maxEvents ?? MAX_EVENTS));
    this.outline = shared.outline ?? new Outline(config, start.index === 0 ? undefined : start.view);
    this.archive = new Archive(start, getPacker, options.maxArchivedEvents);
    this.thinnedUntilUs = options.thinnedUntilUs;
    this.#options = options;
    // Small enough that at least half of the bound remains after a drop.
    const blockEvents = Math.min(MAX_BLOCK_EVENTS, Math.floor(this.maxEvents / 2));
    this.#blocks = shared.blocks ?? new BlockList(blockEvents, start, getPacker);
    this.#views = new PastViews(this.#blocks);
  }

  /** The index of the oldest event held; equal to `length` if there is none. */
  get first(): number {
    return this.#blocks.oldest.first;
  }

  /** How many events there have been since the start of the run. */
  get length(): number {
    return this.#blocks.end;
  }

  /** How many of the oldest events are no longer held. */
  get dropped(): number {
    return this.first;
  }

  /** Increases with each change. */
  get revision(): number {
    return this.#revision;
  }

  /** The view at the live end. */
  get view(): View {
    return this.#blocks.view;
  }

  /** For searches that skip whole blocks. */
  get blocks(): Pick<BlockList, 'all' | 'blockEvents' | 'blockOf' | 'read'> {
    return this.#blocks;
  }

  /** True if an event of a real cluster came too late to be placed at its own time, or still can. */
  get hasMovedEvents(): boolean {
    return this.#hasMovedEvents;
  }

  /** With `packs: false` it is faster. The blocks then stay unpacked until {@link packOlder} or later calls catch up. */
  append(events: readonly TimelineEvent[], { packs = true } = {}): void {
    const blocks = this.#blocks;
    let position = this.#passInherited(events);
    if (position === events.length) return;
    // The narrator reads the views of an action's effects.
    if (events[position]?.event.type === 'action') this.#views.markEnd();
    while (position < events.length) {
      const part = events.slice(position, position + blocks.room);
      position += part.length;
      let index = this.length;
      blocks.add(part, packs);
      for (const event of part) {
        this.#note(event, index++);
        if (event.happenedUs !== undefined || isOverdueNote(event)) this.#hasMovedEvents = true;
        if (event.happenedUs !== undefined) this.archive.expectLate(event);
      }
      this.#archiveOldest();
    }
    this.#revision += 1;
  }

  /**
   * Promises that the timeline will have at least that many events before anything reads it. The events that it would drop by then go
   * to the archive at once, because holding them costs a replay much time in garbage collection. The result is the
   * same: the early drops end at a block that keeps its keyframe, and before the last drop that the bound itself causes.
   */
  expectLength(length: number): void {
    const pairEvents = 2 * this.#blocks.blockEvents;
    this.#archivedBefore = Math.floor((length - this.maxEvents - 1) / pairEvents) * pairEvents;
  }

  /**
   * Returns the index of requests. The first call creates it from the events that are held, and from then on it follows the timeline.
   * The caller brings the index, because the first script of the page does without its code. See `requestsOf`.
   */
  indexRequests(create: () => RequestIndex): RequestIndex {
    if (this.#requests !== undefined) return this.#requests.index;
    const index = create();
    let position = this.first;
    const held = this.slice(position, this.length - this.#awaited);
    for (const event of held) index.add(event, position++, this.#findViewBefore);
    this.#requests = { index, create };
    return index;
  }

  /** The event at that index; undefined if it is dropped or does not exist yet. */
  at(index: number): TimelineEvent | undefined {
    const block = this.#blocks.blockOf(index);
    return block && this.#blocks.read(block, index + 1)[index - block.first];
  }

  /** The events from `from` up to but not including `to`, without dropped ones. */
  slice(from: number = this.first, to: number = this.length): readonly TimelineEvent[] {
    return this.#blocks.slice(from, to);
  }

  /** Packs a few of the blocks that {@link append} has left unpacked. Returns false if there was none, or no packer. */
  packOlder(): boolean {
    return this.#blocks.packOlder();
  }

  /** Unpacks one block after the other. While the caller keeps their events, `slice` of a long timeline takes little time. */
  *unpack(): Generator<readonly TimelineEvent[], void, void> {
    for (const block of this.#blocks.all) yield eventsOf(block);
  }

  /** The view after the event at that index. For dropped events it is the view before the oldest event held. */
  viewAfter(index: number): View {
    return this.#views.after(index);
  }

  /** The index of the last event at or before that moment; `first - 1` if there is none. */
  indexAt(atUs: number): number {
    return this.#blocks.indexAt(atUs);
  }

  /**
   * Returns the timeline of a run that has the same events before that moment. It shares their blocks, because folding and packing
   * them takes twice as long as simulating them. Append all events of that run, from its start, before you read it.
   */
  fork(config: RunConfig, sharedUntilUs: number): Timeline {
    const { maxEvents, first } = this;
    const { maxArchivedEvents, getPacker } = this.#options;
    // Otherwise both timelines would have to pack the same blocks.
    while (this.packOlder());
    const blocks = this.#blocks.copyBefore(sharedUntilUs);
    // A replay would keep more events than this timeline still has of that part.
    const isTooShort = first > 0 && (blocks?.end ?? 0) - first < maxEvents / 2;
    const fork = new Timeline(config, { maxEvents, maxArchivedEvents, getPacker }, isTooShort ? {} : { blocks });
    fork.#awaited = fork.length;
    if (this.#requests !== undefined) fork.indexRequests(this.#requests.create);
    return fork;
  }

  /** Returns the events that are held now, for a reader that pauses while this timeline drops them. Append nothing to the result. */
  copyHeld(): Timeline {
    const { config, maxEvents, thinnedUntilUs, outline } = this;
    const start = this.#start;
    const copy = new Timeline(config, { maxEvents, start, thinnedUntilUs }, { blocks: this.#blocks.copy(), outline });
    copy.#hasMovedEvents = this.#hasMovedEvents;
    return copy;
  }

  /** The state before the oldest event that is held. */
  get #start(): ArchiveStart {
    return { index: this.first, view: this.viewAfter(this.first - 1) };
  }

  /** A fork shares only the blocks, because its other parts change in place. Gives them the shared events, and returns their number. */
  #passInherited(events: readonly TimelineEvent[]): number {
    const inherited = events.slice(0, this.#awaited);
    for (const event of inherited) {
      const index = this.length - this.#awaited--;
      this.#note(event, index);
      if (index < this.first) this.archive.add(event, index);
    }
    return inherited.length;
  }

  #note(event: TimelineEvent, index: number): void {
    this.outline.add(event, index);
    this.#requests?.index.add(event, index, this.#findViewBefore);
  }

  #archiveOldest(): void {
    const blocks = this.#blocks;
    const boundIndex = this.length - this.maxEvents;
    while (this.first < Math.max(boundIndex, this.#archivedBefore)) {
      let index = this.first;
      const oldest = blocks.takeOldest();
      if (oldest.length === 0) break;
      if (this.#options.maxArchivedEvents === 0) this.archive.skipTo(this.#start);
      else for (const block of oldest) for (const event of eventsOf(block)) this.archive.add(event, index++);
      // After an early drop, a request from that block can still be open.
      this.#requests?.index.forgetBefore(this.first > this.#archivedBefore ? this.first : boundIndex);
    }
  }
}

/** An event, or the last event at or before a virtual moment in microseconds. */
export type Moment = { readonly index: number } | { readonly atUs: number };

/** Returns the index of the wanted event if the timeline holds it. A moment before the first event of a run counts as that event. */
export function findMoment(timeline: Timeline, wanted: Moment): number | undefined {
  const index = 'index' in wanted ? wanted.index : Math.max(0, timeline.indexAt(wanted.atUs));
  return index >= timeline.first && index < timeline.length ? index : undefined;
}
