import { countOf } from '../../../../core/base/text.ts';
import { MAX_ARCHIVED_EVENTS } from '../../../../core/timeline/archive/archive.ts';
import { HeartbeatFilter, type IndexedEvent } from '../../../../core/timeline/archive/heartbeat-filter.ts';
import { EventMerge, targetOf } from '../../../../core/timeline/events/event-merge.ts';
import type { TimelineEvent } from '../../../../core/timeline/events/event.ts';
import { ContactTracker } from '../../../../core/timeline/outages/contact-tracker.ts';
import { describeStorageFailure } from '../../browser/storage-words.ts';
import type { PartRange, RecordingHead } from './recording-format.ts';
import type { ClaimedRecording } from './recording-opener.ts';
import { isLossOfContact, isWriteOrFault } from './write-or-fault.ts';

const WRITE_EVERY_MS = 500;
/** Events of the page itself, such as a kill that a parent reports, can be dated this much earlier than they arrive. */
const DELAY_US = 100_000;
/** A slow stream holds up the others only this long, so that a reload of a page that keeps pace loses less than two seconds. */
const MAX_DELAY_US = 1_200_000;
/** Heartbeats stay this long, because a late event can still make them matter. */
const COMPLETE_US = 30_000_000;
/** The most events that wait for a write which has not ended. */
const MAX_UNWRITTEN_EVENTS = 200_000;

export interface WriterPorts {
  /** The present moment of the timeline. */
  readonly nowUs: () => number;
  /** The time before which no more events are expected. */
  readonly findCompleteUs: () => number;
  /** True just after a sleep, a stall or a reload of the page. */
  readonly isWaking: () => boolean;
  /** A cluster gets its id only when it is created, which can be after the page has attached. */
  readonly describe: () => Pick<RecordingHead, 'identity' | 'deviceNames'> & { readonly nodeCount: number };
  /** Called at most once, if the storage has lost what was written before. The storing goes on. */
  readonly onLoss: () => void;
  /** Called at most once, with the reason as a sentence, and the error of the storage if there is one. */
  readonly onEnd: (reason: string, error: unknown) => void;
}

interface OpenRecording {
  readonly claimed: ClaimedRecording;
  readonly ports: WriterPorts;
  head: RecordingHead;
  /** The number for the next thinned part. */
  nextThinned: number;
  /** Ends the claim. Undefined while the writer is suspended. */
  release: (() => void) | undefined;
}

/**
 * Stores the events of one attachment. It orders them by itself, because a paused or hidden view takes none.
 *
 * Each write adds a part with all new events. After 30 seconds that part is replaced by what the {@link HeartbeatFilter} keeps, so a
 * recording grows as the archive of a timeline does. The heartbeats on which the filter has not decided have one part of their own. A
 * write is one transaction, so each event is stored at most once, whenever the page ends.
 *
 * Thinning leaves most parts empty. The others move up to consecutive numbers, so two ranges in the head name all parts of an
 * attachment, and a reader can tell exactly which one is missing.
 */
export class RecordingWriter {
  /** Undefined once the storing has ended. */
  #merge: EventMerge | undefined;
  readonly #contacts = new ContactTracker();
  readonly #filter = new HeartbeatFilter((kept) => this.#kept.push(kept));
  readonly #kept: IndexedEvent[] = [];
  /** The parts that still have all their heartbeats, the oldest first. */
  readonly #complete: { readonly number: number; readonly events: readonly IndexedEvent[] }[] = [];
  /** The sizes of the parts that this writer has stored. */
  readonly #partBytes = new Map<number, number>();
  #open: OpenRecording | undefined;
  #hasHead: boolean;
  #isWhole = true;
  readonly #heard = new Set<string>();
  #hasWriteOrFault = false;
  /** Never rejects. Undefined while nothing is being opened or written. */
  #work: Promise<void> | undefined;
  #writtenUs = -Infinity;
  #timer: ReturnType<typeof setInterval> | undefined;

  /** Events wait until {@link start} or {@link close}. `afterUs` is the time of the last event that is stored already. */
  constructor(afterUs: number | undefined) {
    this.#merge = new EventMerge(afterUs);
    this.#hasHead = afterUs !== undefined;
  }

  /** Undefined unless it is storing. */
  get identity(): string | undefined {
    return this.#open?.ports.describe().identity;
  }

  add(stream: string, events: readonly TimelineEvent[]): void {
    this.#merge?.add(stream, events);
    const ports = this.#open?.ports;
    for (const { actor, event } of events) {
      if (event.type === 'state-report' || event.type === 'started') this.#heard.add(actor);
    }
    // A node that was absent from the start is no fault of this lesson. Nor is it one if the page itself has been away.
    const counts = (timed: TimelineEvent): boolean =>
      !isLossOfContact(timed) || (this.#heard.has(targetOf(timed)) && ports?.isWaking() === false);
    this.#hasWriteOrFault ||= events.some((timed) => isWriteOrFault(timed) && counts(timed));
    if (ports === undefined) return;
    if (this.#work === undefined) {
      // A hidden tab can run its timers only once a minute.
      if (ports.nowUs() - this.#writtenUs > WRITE_EVERY_MS * 1_000) this.#write();
    } else if ((this.#merge?.size ?? 0) > MAX_UNWRITTEN_EVENTS) this.#fail(ports, 'The browser’s storage is too slow.');
  }

  start(claiming: Promise<ClaimedRecording>, ports: WriterPorts): void {
    this.#timer = setInterval(() => this.#write(), WRITE_EVERY_MS);
    this.#run(ports, async () => {
      const claimed = await claiming;
      const { head, release } = claimed;
      // The first number is that of the undecided heartbeats.
      this.#open = {
        claimed,
        ports,
        head: { ...head, attachments: head.attachments + 1, nextPart: head.nextPart + 1 },
        nextThinned: head.nextPart + 1,
        release,
      };
    });
  }

  /** Stores all events that have arrived, and releases the recording. Later events wait for {@link resume}. Never rejects. */
  async suspend(): Promise<void> {
    await this.#finishWork();
    this.#write(Infinity);
    await this.#finishWork();
    const open = this.#open;
    open?.release?.();
    if (open !== undefined) open.release = undefined;
  }

  async resume(reclaim: (id: string, attachments: number) => Promise<() => void>): Promise<void> {
    await this.#finishWork();
    const open = this.#open;
    if (open === undefined || open.release !== undefined) return;
    this.#run(open.ports, async () => {
      open.release = await reclaim(open.claimed.id, open.head.attachments);
    });
  }

  /** Ends the storing after all events that have arrived. Resolves to true if the storage has the whole timeline. Never rejects. */
  async close(): Promise<boolean> {
    await this.suspend();
    const isStored = this.#open !== undefined && this.#hasHead && this.#isWhole;
    this.#end();
    return isStored;
  }

  async #finishWork(): Promise<void> {
    while (this.#work !== undefined) await this.#work;
  }

  #write(givenUs?: number): void {
    const [open, merge] = [this.#open, this.#merge];
    if (open?.release === undefined || merge === undefined || this.#work !== undefined) return;
    const { ports } = open;
    this.#writtenUs = ports.nowUs();
    this.#run(ports, async () => {
      const nowUs = ports.nowUs();
      const events = merge.take(
        givenUs ?? Math.max(nowUs - MAX_DELAY_US, Math.min(nowUs - DELAY_US, ports.findCompleteUs())),
      );
      // A recording without events is not worth an entry. Otherwise the write shows that the page is still there.
      if (events.length === 0 && open.head.nextIndex === 0) return;
      const parts = new Map<number, readonly IndexedEvent[]>();
      open.head = this.#append(open.head, events, parts);
      this.#thin(open, parts);
      await this.#store(open, parts);
      if (open.head.count < MAX_ARCHIVED_EVENTS) return;
      this.#fail(ports, `The browser stores at most ${countOf(MAX_ARCHIVED_EVENTS)} events of a timeline.`);
    });
  }

  #append(
    head: RecordingHead,
    taken: readonly TimelineEvent[],
    parts: Map<number, readonly IndexedEvent[]>,
  ): RecordingHead {
    const untilUs = taken.at(-1)?.atUs;
    if (untilUs === undefined) return head;
    const { nextPart, nextIndex, count } = head;
    for (const timed of taken) this.#filter.expectLate(timed);
    const events = this.#contacts.annotate(taken).map((timed, place) => ({ index: nextIndex + place, timed }));
    this.#complete.push({ number: nextPart, events });
    parts.set(nextPart, events);
    const added = events.length;
    return { ...head, untilUs, nextPart: nextPart + 1, nextIndex: nextIndex + added, count: count + added };
  }

  #thin(open: OpenRecording, parts: Map<number, readonly IndexedEvent[]>): void {
    const { head, claimed } = open;
    let { count, thinnedUntilUs } = head;
    for (let oldest = this.#complete[0]; oldest !== undefined; oldest = this.#complete[0]) {
      const endUs = oldest.events.at(-1)?.timed.atUs ?? 0;
      if (endUs > head.untilUs - COMPLETE_US) break;
      this.#complete.shift();
      for (const { timed, index } of oldest.events) this.#filter.add(timed, index);
      count += this.#kept.length - oldest.events.length;
      thinnedUntilUs = endUs;
      parts.set(oldest.number, []);
      if (this.#kept.length === 0) continue;
      parts.set(open.nextThinned, this.#kept.splice(0));
      open.nextThinned += 1;
    }
    if (thinnedUntilUs !== head.thinnedUntilUs) parts.set(claimed.head.nextPart, this.#filter.listUndecided());
    open.head = { ...head, count, thinnedUntilUs };
  }

  async #store(open: OpenRecording, parts: ReadonlyMap<number, readonly IndexedEvent[]>): Promise<void> {
    const { claimed, ports, head } = open;
    const { id, store, cipher, head: before } = claimed;
    const sealed = new Map([...parts].map(([number, part]) => [number, part[0] && cipher.sealPart(part)]));
    let { sizeBytes = 0 } = head;
    for (const [number, part] of sealed) {
      sizeBytes += (part?.length ?? 0) - (this.#partBytes.get(number) ?? 0);
      if (part === undefined) this.#partBytes.delete(number);
      else this.#partBytes.set(number, part.length);
    }
    const { identity, deviceNames, nodeCount } = ports.describe();
    const ownRanges: readonly PartRange[] = [
      [before.nextPart + 1, open.nextThinned],
      [this.#complete[0]?.number ?? head.nextPart, head.nextPart],
    ];
    open.head = {
      ...head,
      identity,
      savedUs: ports.nowUs(),
      partRanges: [...(before.partRanges ?? []), ...ownRanges.filter(([from, until]) => from < until)],
      sizeBytes,
      nodeCount: Math.max(head.nodeCount ?? 0, nodeCount),
      deviceNames,
    };
    const isKept = claimed.isKept || (claimed.canStay && this.#hasWriteOrFault);
    if (store.ownId !== id) store.ownId = id;
    const { hadHead } = await store.write(id, cipher.sealHead(open.head, isKept), sealed);
    if (this.#hasHead && !hadHead && this.#isWhole) {
      this.#isWhole = false;
      ports.onLoss();
    }
    this.#hasHead = true;
  }

  #run(ports: WriterPorts, work: () => Promise<void>): void {
    // Later, because the work can add events.
    this.#work = Promise.resolve()
      .then(work)
      .catch((error: unknown) => this.#fail(ports, describeStorageFailure(error), error))
      .finally(() => (this.#work = undefined));
  }

  #fail({ onEnd }: WriterPorts, reason: string, error?: unknown): void {
    if (this.#merge === undefined) return;
    this.#end();
    onEnd(reason, error);
  }

  #end(): void {
    clearInterval(this.#timer);
    this.#open?.release?.();
    this.#open = undefined;
    this.#merge = undefined;
    this.#complete.length = 0;
  }
}
