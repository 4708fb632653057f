import { countOf } from '../../../../core/base/text.ts';
import { MAX_ARCHIVED_EVENTS } from '../../../../core/timeline/archive/archive.ts';
import { HeartbeatFilter, type IndexedEvent } from '../../../../core/timeline/archive/heartbeat-filter.ts';
import { EventMerge } from '../../../../core/timeline/events/event-merge.ts';
import type { TimelineEvent } from '../../../../core/timeline/events/event.ts';
import { ContactTracker } from '../../../../core/timeline/outages/contact-tracker.ts';
import { describeStorageFailure } from '../../browser/storage-words.ts';
import type { RecordingHead } from './recording-format.ts';
import type { ClaimedRecording } from './recordings.ts';

const WRITE_EVERY_MS = 500;
/** Events of the page itself, such as a kill that a parent reports, can be dated this much earlier than they arrive. */
const DELAY_US = 100_000;
/** A slow stream holds up the others only this long, so that a reload loses less than two seconds. */
const MAX_DELAY_US = 1_200_000;
/** Heartbeats stay this long, because a late event can still make them matter. */
const COMPLETE_US = 30_000_000;
/** The most events that wait for a write which has not ended. */
const MAX_UNWRITTEN_EVENTS = 200_000;

export interface RecorderPorts {
  /** The present moment of the timeline. */
  readonly nowUs: () => number;
  /** The time before which no more events are expected. */
  readonly findCompleteUs: () => number;
  /** A cluster gets its id only when it is created, which can be after the page has attached. */
  readonly identify: () => string;
  /** Called at most once, with the reason as a sentence. */
  readonly onEnd: (reason: string) => void;
}

/**
 * Stores the events of one attachment. It orders them by itself, because a paused or hidden view takes none.
 *
 * Each write adds a part with all new events. After 30 seconds that part is replaced by what the {@link HeartbeatFilter} keeps, so a
 * recording grows as the archive of a timeline does. The heartbeats on which the filter has not decided have one part of their own. A
 * write is one transaction, so each event is stored at most once, whenever the page ends.
 */
export class Recorder {
  /** Undefined once the storing has ended. */
  #merge: EventMerge | undefined;
  readonly #contacts = new ContactTracker();
  readonly #filter = new HeartbeatFilter((kept) => this.#kept.push(kept));
  readonly #kept: IndexedEvent[] = [];
  /** The parts that still have all their heartbeats, the oldest first. */
  readonly #complete: { readonly number: number; readonly events: readonly IndexedEvent[] }[] = [];
  #open: { readonly claimed: ClaimedRecording; readonly ports: RecorderPorts; head: RecordingHead } | undefined;
  /** Never rejects. Undefined while nothing is being opened or written. */
  #work: Promise<void> | undefined;
  #writtenUs = -Infinity;
  #timer: ReturnType<typeof setInterval> | undefined;

  /** Events wait until {@link start} or {@link close}. `afterUs` is the time of the last event that is stored already. */
  constructor(afterUs: number | undefined) {
    this.#merge = new EventMerge(afterUs);
  }

  /** Undefined unless it is storing. */
  get identity(): string | undefined {
    return this.#open?.ports.identify();
  }

  add(stream: string, events: readonly TimelineEvent[]): void {
    this.#merge?.add(stream, events);
    const ports = this.#open?.ports;
    if (ports === undefined) return;
    if (this.#work === undefined) {
      // A hidden tab can run its timers only once a minute.
      if (ports.nowUs() - this.#writtenUs > WRITE_EVERY_MS * 1_000) this.#write();
    } else if ((this.#merge?.size ?? 0) > MAX_UNWRITTEN_EVENTS) this.#fail(ports, 'The browser’s storage is too slow.');
  }

  start(claiming: Promise<ClaimedRecording>, ports: RecorderPorts): void {
    this.#timer = setInterval(() => this.#write(), WRITE_EVERY_MS);
    this.#run(ports, async () => {
      const claimed = await claiming;
      const { head } = claimed;
      // The first number is that of the undecided heartbeats.
      this.#open = {
        claimed,
        ports,
        head: { ...head, attachments: head.attachments + 1, nextPart: head.nextPart + 1 },
      };
    });
  }

  /** Stores all events that have arrived, and releases the recording. Never rejects. */
  async close(): Promise<void> {
    await this.#finishWork();
    this.#write(Infinity);
    await this.#finishWork();
    this.#end();
  }

  async #finishWork(): Promise<void> {
    while (this.#work !== undefined) await this.#work;
  }

  #write(givenUs?: number): void {
    const [open, merge] = [this.#open, this.#merge];
    if (open === undefined || merge === undefined || this.#work !== undefined) return;
    const { claimed, ports } = open;
    this.#writtenUs = ports.nowUs();
    this.#run(ports, async () => {
      const nowUs = ports.nowUs();
      const events = merge.take(
        givenUs ?? Math.max(nowUs - MAX_DELAY_US, Math.min(nowUs - DELAY_US, ports.findCompleteUs())),
      );
      // A recording without events is not worth an offer. Otherwise the write shows that the page is still there.
      if (events.length === 0 && open.head.nextIndex === 0) return;
      const parts = new Map<number, readonly IndexedEvent[]>();
      open.head = this.#thin(this.#append(open.head, events, parts), parts, claimed.head.nextPart);
      const { id, store, cipher } = claimed;
      const sealed = [...parts].map(([number, part]) => [number, part[0] && cipher.sealPart(part)] as const);
      await store.write(id, cipher.sealHead({ ...open.head, identity: ports.identify() }), new Map(sealed));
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

  #thin(head: RecordingHead, parts: Map<number, readonly IndexedEvent[]>, undecidedPart: number): RecordingHead {
    let { count, thinnedUntilUs } = head;
    for (let oldest = this.#complete[0]; oldest !== undefined; oldest = this.#complete[0]) {
      const endUs = oldest.events.at(-1)?.timed.atUs ?? 0;
      if (endUs > head.untilUs - COMPLETE_US) break;
      this.#complete.shift();
      for (const { timed, index } of oldest.events) this.#filter.add(timed, index);
      count += this.#kept.length - oldest.events.length;
      thinnedUntilUs = endUs;
      parts.set(oldest.number, this.#kept.splice(0));
    }
    if (thinnedUntilUs !== head.thinnedUntilUs) parts.set(undecidedPart, this.#filter.listUndecided());
    return { ...head, count, thinnedUntilUs };
  }

  #run(ports: RecorderPorts, work: () => Promise<void>): void {
    // Later, because the work can add events.
    this.#work = Promise.resolve()
      .then(work)
      .catch((error: unknown) => this.#fail(ports, describeStorageFailure(error)))
      .finally(() => (this.#work = undefined));
  }

  #fail({ onEnd }: RecorderPorts, reason: string): void {
    if (this.#merge === undefined) return;
    this.#end();
    onEnd(reason);
  }

  #end(): void {
    clearInterval(this.#timer);
    this.#open?.claimed.release();
    this.#open = undefined;
    this.#merge = undefined;
    this.#complete.length = 0;
  }
}
