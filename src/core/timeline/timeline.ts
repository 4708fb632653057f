import { Archive, type ArchiveStart, type Pack } from './archive/archive.ts';
import type { TimelineEvent } from './events/event.ts';
import { isOverdueNote } from './view/contact.ts';
import { isIdle } from './events/idle.ts';
import { fold, initialView } from './view/fold.ts';
import { firstWhere } from '../base/first-where.ts';
import { Outline } from './view/outline.ts';
import type * as Packer from './events/packed-events.ts';
import type { RequestIndex } from './requests/request-index.ts';
import type { RunConfig } from '../run/run.ts';
import type { TermHues } from './view/term-hues.ts';
import type { View } from './view/view.ts';

/** The default for the most events that a timeline holds. Beyond it the oldest move to its archive. */
export const MAX_EVENTS = 200_000;

/** The most events of a part. {@link Timeline.viewAfter} may have to fold two parts. */
const MAX_BLOCK_EVENTS = 4_096;

/**
 * Packed events need a twentieth of the memory. The parts of a short timeline stay as they are, because packing takes
 * longer than folding.
 */
const MAX_UNPACKED_BLOCKS = 8;

/** The last parts also stay as they are, because the page still reads their events. */
const MAX_RECENT_BLOCKS = 2;

/** The most parts that one call packs, so that it stays short. */
const PACKED_PER_CALL = 2;

/**
 * A part of the timeline, with the view before it as a keyframe. Views share structure, so keyframes are cheap. In a long timeline all
 * parts but the last ones are packed. Their events are unpacked when they are read, and stay until the garbage collector takes them.
 */
interface Block {
  readonly first: number;
  /** The time of the view before it. */
  readonly beforeUs: number;
  /** Undefined in every second packed part, because it can be folded from the part before. */
  before: View | undefined;
  events: TimelineEvent[] | WeakRef<TimelineEvent[]>;
  packed?: Packer.PackedEvents;
  busyActors?: ReadonlySet<string>;
}

/** The view after the event at that index. */
interface IndexedView {
  readonly index: number;
  readonly view: View;
}

/** Loads after the page has started. Parts that are complete before that stay as they are. */
let packer: typeof Packer | undefined;

async function loadPacker(): Promise<void> {
  try {
    packer ??= await import('./events/packed-events.ts');
  } catch {
    // Events then take more memory.
  }
}

const packIfLoaded: Pack = (events) => {
  const { packEvents, unpackEvents } = packer ?? {};
  if (packEvents === undefined || unpackEvents === undefined) return () => events;
  return unpackEvents.bind(undefined, packEvents(events));
};

interface TimelineOptions {
  /** It counts as at least 2. */
  readonly maxEvents?: number;
  readonly maxArchivedEvents?: number | undefined;
  /** The hues that terms keep although their first events are missing. */
  readonly termHues?: TermHues;
  /** For a timeline that continues after events which it never gets. */
  readonly start?: ArchiveStart;
  /** For the copies that an export reads. It holds all their events at once, so packing would save no memory. */
  readonly staysUnpacked?: true;
  /** For a copy that shares it with its original. */
  readonly outline?: Outline | undefined;
}

function eventsOf(block: Block): TimelineEvent[] {
  if (Array.isArray(block.events)) return block.events;
  const known = block.events.deref();
  if (known !== undefined || block.packed === undefined || packer === undefined) return known ?? [];
  const events = packer.unpackEvents(block.packed);
  block.events = new WeakRef(events);
  return events;
}

/**
 * The events of a run in order, and the view after any of them. Beyond its bound it drops the oldest events in blocks but keeps
 * the view after them. An event's index counts from 0 since the start of the run, dropped events included. The archive keeps
 * all dropped events but routine heartbeats, so that exports and episodes still have the whole run.
 */
export class Timeline {
  /** Set once the code of the index has loaded. */
  static createRequestIndex: (() => RequestIndex) | undefined;
  readonly config: RunConfig;
  readonly maxEvents: number;
  /** The history of the whole run, with what is known of dropped events. */
  readonly outline: Outline;
  readonly archive: Archive;
  /** Set for the result of {@link readWhole}, and for a restored recording: heartbeats are complete only after this moment. */
  thinnedUntilUs: number | undefined;
  /** Read it with `requestsOf`. */
  requests = Timeline.createRequestIndex?.();
  readonly findViewBefore = (index: number): View => this.viewAfter(index - 1);
  readonly #options: TimelineOptions;
  readonly #blockEvents: number;
  #blocks: readonly [Block, ...Block[]];
  #view: View;
  #length = 0;
  /** The parts before this index move to the archive as soon as they are full. See {@link expectLength}. */
  #archivedBefore = 0;
  #revision = 0;
  #hasMovedEvents = false;
  /** The number of first events that a fork has from its parent, and how many of them have been appended again. */
  readonly #inherited = { count: 0, appended: 0 };
  /** The last result of `viewAfter`, because users step from one event to the next. */
  #recent: IndexedView | undefined;
  /** The view before the latest action, because the narrator reads the views of its effects. */
  #beforeAction: IndexedView | undefined;
  /** The last packed part in which something happened, without its idle end. A resting cluster has its latest decisions there. */
  #lastBusy: { readonly first: number; readonly events: readonly TimelineEvent[] } | undefined;

  constructor(config: RunConfig, options: TimelineOptions = {}) {
    this.config = config;
    this.#options = options;
    this.maxEvents = Math.max(2, Math.floor(options.maxEvents ?? MAX_EVENTS));
    // Small enough that at least half of the bound remains after a drop.
    this.#blockEvents = Math.min(MAX_BLOCK_EVENTS, Math.floor(this.maxEvents / 2));
    const { start = { index: 0, view: initialView(config, options.termHues) } } = options;
    this.#view = start.view;
    this.#length = start.index;
    this.outline = options.outline ?? new Outline(config, start.index === 0 ? undefined : start.view);
    this.archive = new Archive(start, packIfLoaded, options.maxArchivedEvents);
    this.#blocks = [{ first: start.index, beforeUs: start.view.atUs, before: start.view, events: [] }];
    void loadPacker();
  }

  /** The index of the oldest event held; equal to `length` if there is none. */
  get first(): number {
    return this.#blocks[0].first;
  }

  /** How many events there have been since the start of the run. */
  get length(): number {
    return this.#length;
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
    return this.#view;
  }

  /**
   * Returns the timeline of a run that has the same events before that moment. It shares their parts, because folding and packing
   * them takes twice as long as simulating them. Append all events of that run, from its start, before you read it.
   */
  fork(config: RunConfig, sharedUntilUs: number): Timeline {
    const fork = new Timeline(config, {
      maxEvents: this.maxEvents,
      maxArchivedEvents: this.#options.maxArchivedEvents,
    });
    const shared = this.#blocks.filter(({ beforeUs }) => beforeUs < sharedUntilUs);
    while (shared.length > 0 && shared.at(-1)?.before === undefined) shared.pop();
    const open = shared.pop();
    const [oldest, ...others] = shared.map((block) => ({ ...block }));
    if (open?.before === undefined || oldest === undefined) return fork;
    // A replay would keep more events than this timeline still has of that part.
    if (this.first > 0 && open.first - this.first < this.maxEvents / 2) return fork;
    const { first, beforeUs, before } = open;
    fork.#blocks = [oldest, ...others, { first, beforeUs, before, events: [] }];
    fork.#view = before;
    fork.#length = first;
    fork.#inherited.count = first;
    return fork;
  }

  /** True if an event of a real cluster came too late to be placed at its own time, or still can. */
  get hasMovedEvents(): boolean {
    return this.#hasMovedEvents;
  }

  /** Returns a timeline that goes on where the events that are held begin. A new outline knows nothing of dropped events. */
  withoutEvents(outline?: Outline): Timeline {
    const start = { index: this.first, view: this.#viewBefore(0) };
    const copy = new Timeline(this.config, { maxEvents: this.maxEvents, start, staysUnpacked: true, outline });
    copy.requests = undefined;
    copy.thinnedUntilUs = this.thinnedUntilUs;
    return copy;
  }

  /** Returns the events that are held now, for a reader that pauses while this timeline drops them. Append nothing to the result. */
  copyHeld(): Timeline {
    const copy = this.withoutEvents(this.outline);
    const [oldest, ...others] = this.#blocks;
    // Only the events of the last part change in place.
    const copyBlock = (block: Block): Block => ({
      ...block,
      ...(block === this.#blocks.at(-1) && { events: [...eventsOf(block)] }),
    });
    copy.#blocks = [copyBlock(oldest), ...others.map(copyBlock)];
    copy.#view = this.#view;
    copy.#length = this.#length;
    copy.#hasMovedEvents = this.#hasMovedEvents;
    return copy;
  }

  /**
   * Returns a timeline with the archived events before those that are held, in steps. Its indexes are its own, and count no heartbeat
   * that is missing. Events that arrive meanwhile are left out.
   */
  *readWhole(): Generator<undefined, Timeline, void> {
    if (this.first === this.archive.start.index) return this.copyHeld();
    const { start } = this.archive;
    const whole = new Timeline(this.config, { maxEvents: Number.MAX_SAFE_INTEGER, start, staysUnpacked: true });
    whole.requests = undefined;
    whole.thinnedUntilUs = Math.max(this.#blocks[0].beforeUs, this.thinnedUntilUs ?? 0);
    // The checks of the result cannot find these again.
    for (const violation of this.outline.violations) {
      if (violation.index < start.index) whole.outline.addViolation(violation);
    }
    const [archived, blocks, length] = [this.archive.read(), this.#blocks, this.#length];
    for (const batch of archived) {
      whole.append(batch.map(({ timed }) => timed));
      yield undefined;
    }
    for (const block of blocks) {
      whole.append(eventsOf(block).slice(0, length - block.first));
      yield undefined;
    }
    return whole;
  }

  /**
   * Promises that the timeline will have at least that many events before anything reads it. The events that it would drop by then go
   * to the archive at once, because packing and unpacking them takes longer than the rest of a replay. The result is the
   * same: the early drops end at a part that keeps its view, and before the last drop that the bound itself causes.
   */
  expectLength(length: number): void {
    const pairEvents = 2 * this.#blockEvents;
    this.#archivedBefore = Math.floor((length - this.maxEvents - 1) / pairEvents) * pairEvents;
  }

  append(given: readonly TimelineEvent[]): void {
    const events = this.#inherited.appended < this.#inherited.count ? this.#skipInherited(given) : given;
    if (events.length === 0) return;
    if (events[0]?.event.type === 'action') this.#beforeAction = { index: this.#length - 1, view: this.#view };
    for (let position = 0; position < events.length;) {
      const block = this.#openBlock();
      const held = eventsOf(block);
      const room = this.#blockEvents - held.length;
      const part = position === 0 && events.length <= room ? events : events.slice(position, position + room);
      for (const event of part) {
        this.outline.add(event, block.first + held.length);
        held.push(event);
        if (event.happenedUs !== undefined || isOverdueNote(event)) this.#hasMovedEvents = true;
        if (event.happenedUs !== undefined) this.archive.expectLate(event);
      }
      this.#view = fold(this.#view, part);
      this.#length += part.length;
      let index = this.#length - part.length;
      for (const event of part) this.requests?.add(event, index++, this.findViewBefore);
      position += part.length;
      this.#dropOldest();
    }
    this.#revision += 1;
  }

  /** The event at that index; undefined if it is dropped or does not exist yet. */
  at(index: number): TimelineEvent | undefined {
    const block = this.#blockOf(index);
    return block && this.#read(block, index + 1)[index - block.first];
  }

  /** The index of the actor's nearest event that is not of an idle heartbeat, from `start` on towards earlier (-1) or later (1) events. */
  findBusy(actor: string, start: number, direction: -1 | 1): number | undefined {
    for (const block of direction < 0 ? this.#blocks.toReversed() : this.#blocks) {
      const offset = start - block.first;
      const isBehind = direction < 0 ? offset < 0 : offset >= this.#blockEvents;
      if (isBehind || block.busyActors?.has(actor) === false) continue;
      const events = this.#lastBusy?.first === block.first ? this.#lastBusy.events : eventsOf(block);
      let place = direction < 0 ? Math.min(offset, events.length - 1) : Math.max(offset, 0);
      for (; place >= 0 && place < events.length; place += direction) {
        const timed = events[place];
        if (timed?.actor === actor && !isIdle(timed.event)) return block.first + place;
      }
    }
    return undefined;
  }

  /** The packed part with that index, if the actor has only idle heartbeats in it. */
  findIdlePart(index: number, actor: string): { readonly first: number; readonly last: number } | undefined {
    const block = this.#blockOf(index);
    if (block?.busyActors?.has(actor) !== false) return undefined;
    return { first: block.first, last: block.first + this.#blockEvents - 1 };
  }

  /** The events from `from` up to but not including `to`, without dropped ones. */
  slice(from: number = this.first, to: number = this.#length): readonly TimelineEvent[] {
    const start = Math.max(from, this.first);
    const end = Math.min(to, this.#length);
    const events: TimelineEvent[] = [];
    for (let index = start; index < end;) {
      const block = this.#blockOf(index);
      if (block === undefined) break;
      const part = this.#read(block, end).slice(index - block.first, end - block.first);
      for (const event of part) events.push(event);
      index += part.length;
    }
    return events;
  }

  /** Unpacks one part after the other. While the caller keeps the parts, `slice` of a long timeline takes little time. */
  *unpack(): Generator<readonly TimelineEvent[], void, void> {
    for (const block of this.#blocks) yield eventsOf(block);
  }

  /** The view after the event at that index. For dropped events it is the view before the oldest event held. */
  viewAfter(index: number): View {
    if (index >= this.#length - 1) return this.#view;
    const block = this.#blockOf(index);
    if (block === undefined) return this.#viewBefore(0);
    let near: IndexedView | undefined;
    for (const known of [this.#recent, this.#beforeAction]) {
      if (known !== undefined && known.index >= (near?.index ?? block.first) && known.index <= index) near = known;
    }
    const from = near === undefined ? 0 : near.index + 1 - block.first;
    const before = near?.view ?? this.#viewBefore((block.first - this.first) / this.#blockEvents);
    const view = fold(before, this.#read(block, index + 1).slice(from, index + 1 - block.first));
    this.#recent = { index, view };
    return view;
  }

  /** The index of the last event at or before that moment; `first - 1` if there is none. */
  indexAt(atUs: number): number {
    const blocks = this.#blocks;
    const later = firstWhere(blocks.length, (place) => (blocks[place]?.beforeUs ?? 0) > atUs);
    const block = blocks[Math.max(0, later - 1)] ?? blocks[0];
    const events = eventsOf(block);
    return block.first + firstWhere(events.length, (place) => (events[place]?.atUs ?? 0) > atUs) - 1;
  }

  /** The outline, the archive and the requests are not shared, because they change in place. Returns the events that the parent did not have. */
  #skipInherited(events: readonly TimelineEvent[]): readonly TimelineEvent[] {
    const inherited = this.#inherited;
    const known = events.slice(0, inherited.count - inherited.appended);
    for (const event of known) {
      this.outline.add(event, inherited.appended);
      this.requests?.add(event, inherited.appended, this.findViewBefore);
      if (inherited.appended < this.first) this.archive.add(event, inherited.appended);
      inherited.appended += 1;
    }
    return events.slice(known.length);
  }

  #openBlock(): Block {
    const last = this.#blocks.at(-1) ?? this.#blocks[0];
    if (eventsOf(last).length < this.#blockEvents) return last;
    if (this.#blocks.length >= MAX_UNPACKED_BLOCKS && this.#options.staysUnpacked !== true) {
      const unpacked = this.#blocks.slice(0, -MAX_RECENT_BLOCKS).filter(({ packed }) => packed === undefined);
      for (const full of unpacked.slice(0, PACKED_PER_CALL)) {
        this.#pack(full);
        if (Math.floor(full.first / this.#blockEvents) % 2 === 1 && full !== this.#blocks[0]) full.before = undefined;
      }
    }
    const block: Block = { first: this.#length, beforeUs: this.#view.atUs, before: this.#view, events: [] };
    this.#blocks = [...this.#blocks, block];
    return block;
  }

  #pack(block: Block): void {
    if (packer === undefined) return;
    const events = eventsOf(block);
    block.packed = packer.packEvents(events);
    block.busyActors = packer.listBusyActors(events);
    block.events = new WeakRef(events);
    if (block.busyActors.size > 0) this.#lastBusy = { first: block.first, events: packer.dropIdleEnd(events) };
  }

  /** The events of a part from its start, and at least those before the index `to`. */
  #read(block: Block, to: number): readonly TimelineEvent[] {
    const kept = this.#lastBusy;
    return kept?.first === block.first && to <= kept.first + kept.events.length ? kept.events : eventsOf(block);
  }

  #dropOldest(): void {
    // The first part needs its view.
    while (
      this.first < Math.max(this.#length - this.maxEvents, this.#archivedBefore) ||
      this.#blocks[0].before === undefined
    ) {
      const [oldest, next, ...rest] = this.#blocks;
      if (next === undefined) break;
      let index = oldest.first;
      for (const event of eventsOf(oldest)) this.archive.add(event, index++);
      this.#blocks = [next, ...rest];
      // After an early drop, a request from that part can still be open.
      this.requests?.forgetBefore(next.first > this.#archivedBefore ? next.first : this.#length - this.maxEvents);
    }
    if (this.#recent !== undefined && this.#recent.index < this.first) this.#recent = undefined;
  }

  /** The view before the part at that place. */
  #viewBefore(place: number): View {
    const before = this.#blocks[place]?.before;
    const earlier = this.#blocks[place - 1];
    if (before !== undefined || earlier === undefined) return before ?? this.#view;
    return fold(this.#viewBefore(place - 1), eventsOf(earlier));
  }

  /** All blocks but the last are full, so the index gives the block. */
  #blockOf(index: number): Block | undefined {
    if (index < this.first || index >= this.#length) return undefined;
    return this.#blocks[Math.floor((index - this.first) / this.#blockEvents)];
  }
}

/** An event, or the last event at or before a virtual moment in microseconds. */
export type Moment = { readonly index: number } | { readonly atUs: number };

/** Returns the index of the wanted event if the timeline holds it. A moment before the first event of a run counts as that event. */
export function findMoment(timeline: Timeline, wanted: Moment): number | undefined {
  const index = 'index' in wanted ? wanted.index : Math.max(0, timeline.indexAt(wanted.atUs));
  return index >= timeline.first && index < timeline.length ? index : undefined;
}
