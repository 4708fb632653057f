import { countOf } from '../../../../core/base/text.ts';
import { MAX_ARCHIVED_EVENTS } from '../../../../core/timeline/archive/archive.ts';
import { EventMerge, targetOf } from '../../../../core/timeline/events/event-merge.ts';
import type { TimelineEvent } from '../../../../core/timeline/events/event.ts';
import { ContactTracker } from '../../../../core/timeline/outages/contact-tracker.ts';
import { describeStorageFailure, isQuotaError } from '../../browser/storage-words.ts';
import { PartLayout } from './part-layout.ts';
import type { RecordingHead, StoredHead } from './recording-format.ts';
import { keepKey } from './recording-keys.ts';
import type { WritableRecording } from './recording-opener.ts';
import { appendTail, dropTail, keepTail, markOf, reduceTail, storeTails, type Tail, type TailBase } from './tail.ts';
import { isLossOfContact, isWriteOrFault } from './write-or-fault.ts';

const WRITE_EVERY_MS = 500;
/** Each attempt at a full storage carries all that waits, so they are rarer. */
const RETRY_EVERY_US = 2_000_000;
/** Events of the page itself, such as a kill that a parent reports, can be dated this much earlier than they arrive. */
const DELAY_US = 100_000;
/** A slow stream holds up the others only this long, so that a crash of a page that keeps pace loses less than two seconds. */
const MAX_DELAY_US = 1_200_000;
/** The most events that wait for a write which has not ended, or for room in the storage. */
export const MAX_UNWRITTEN_EVENTS = 200_000;

export interface WriterPorts {
  /** The present moment of the timeline. */
  readonly nowUs: () => number;
  /** The time before which no more events are expected. */
  readonly findCompleteUs: () => number;
  /** True just after a sleep, a stall or a reload of the page. */
  readonly isWaking: () => boolean;
  /** A cluster gets its id only when it is created, which can be after the page has attached. */
  readonly describe: () => Pick<RecordingHead, 'identity' | 'deviceNames'> & { readonly nodeCount: number };
  /** Asks each node for its whole state, which ends a blind spot. */
  readonly requestReports: () => void;
  /** Called at most once, if the storage has lost what was written before. The storing goes on. */
  readonly onLoss: () => void;
  /** Called with the error each time that the storage becomes full. */
  readonly onFull: (error: unknown) => void;
  /** Called when a full storage has taken a write again. `isWhole` is false if events were dropped meanwhile. */
  readonly onRoom: (isWhole: boolean) => void;
  /** Called at most once, with the reason as a sentence. */
  readonly onEnd: (reason: string) => void;
}

interface OpenRecording {
  readonly recording: WritableRecording;
  readonly ports: WriterPorts;
  layout: PartLayout;
  /** The state of the storage after the last write that has ended, and after the one that is under way. */
  stored: TailBase;
  pending: TailBase | undefined;
  /** Ends the claim. Undefined until the next write claims the recording. */
  release: (() => void) | undefined;
}

/**
 * Stores the events of one attachment. It orders them by itself, because a paused or hidden view takes none.
 *
 * A write is one transaction with all that the storage lacks, so each event is stored at most once, whenever the page ends. While the
 * storage is full, the events wait in memory. If they become too many, only the person's own stay, and the rest is a blind spot. When
 * the page is left, its tab keeps what waits: see `tail.ts`.
 */
export class RecordingWriter {
  /** Undefined once the storing has ended. */
  #merge: EventMerge | undefined;
  readonly #contacts = new ContactTracker();
  #open: OpenRecording | undefined;
  #isWhole = true;
  #isFull = false;
  #isSuspended = false;
  #mayHaveTail = true;
  /** The earliest moment for the next attempt to store the tails of other recordings. */
  #otherTailsDueUs = -Infinity;
  readonly #heard = new Set<string>();
  /** The nodes whose events were dropped, until they report their whole state. */
  #unreported = new Set<string>();
  #hasWriteOrFault = false;
  /** Never rejects. Undefined while nothing is being opened or written. */
  #work: Promise<void> | undefined;
  #writtenUs = -Infinity;
  #timer: ReturnType<typeof setInterval> | undefined;
  #stopListening: (() => void) | undefined;

  /** Events wait until {@link start} or {@link close}. `afterUs` is the time of the last event that is recorded already. */
  constructor(afterUs: number | undefined) {
    this.#merge = new EventMerge(afterUs);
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
    if (this.#work === undefined && !this.#isSuspended) {
      // A hidden tab can run its timers only once a minute.
      if (ports.nowUs() - this.#writtenUs > WRITE_EVERY_MS * 1_000) this.#tick();
    } else if ((this.#merge?.size ?? 0) > MAX_UNWRITTEN_EVENTS) this.#fail(ports, 'The browser’s storage is too slow.');
  }

  start(recording: WritableRecording, ports: WriterPorts): void {
    const { head, unstored, base, store, release } = recording;
    const layout = new PartLayout({ ...unstored, head: { ...head, attachments: head.attachments + 1 } });
    this.#open = { recording, ports, layout, stored: base, pending: undefined, release };
    this.#timer = setInterval(() => this.#tick(), WRITE_EVERY_MS);
    this.#stopListening = store.onLeave(() => this.#keepTail(true));
    this.#storeOtherTails(this.#open);
    // The attachment can have waited seconds for a silent node, and those events are not stored yet.
    this.#tick();
  }

  /** Stores all events that have arrived, and releases the recording. Later events wait for {@link resume}. Never rejects. */
  async suspend(): Promise<void> {
    await this.#finishWork();
    const wasFull = this.#isFull;
    this.#write(Infinity);
    await this.#finishWork();
    if (this.#isFull) this.#keepTail(false);
    this.#isSuspended = true;
    const open = this.#open;
    if (open === undefined) return;
    // The key of a replaced invitation counts as unused while its lesson is only in memory.
    if (wasFull && open.recording.canStay) keepKey(open.recording.cipher);
    open.release?.();
    open.release = undefined;
  }

  async resume(): Promise<void> {
    await this.#finishWork();
    this.#isSuspended = false;
    this.#write();
  }

  /** Ends the storing after all events that have arrived. Resolves to true if the storage has the whole timeline. Never rejects. */
  async close(): Promise<boolean> {
    await this.suspend();
    const open = this.#open;
    const isStored = open !== undefined && open.stored.mark !== '' && open.layout.partialUntilIndex === 0;
    this.#end();
    return isStored && this.#isWhole && !this.#isFull;
  }

  async #finishWork(): Promise<void> {
    while (this.#work !== undefined) await this.#work;
  }

  #tick(): void {
    const open = this.#open;
    // Firefox closes the sockets when a navigation starts. A write would store that as a fault: see `withoutLastLosses`.
    if (open === undefined || open.recording.store.isLeaving) return;
    if (!this.#isFull || open.ports.nowUs() - this.#writtenUs >= RETRY_EVERY_US) this.#write();
  }

  #write(givenUs?: number): void {
    const open = this.#open;
    if (open === undefined || this.#isSuspended || this.#work !== undefined) return;
    const { ports } = open;
    this.#writtenUs = ports.nowUs();
    this.#run(ports, async () => {
      const nowUs = ports.nowUs();
      this.#take(open, givenUs ?? Math.max(nowUs - MAX_DELAY_US, Math.min(nowUs - DELAY_US, ports.findCompleteUs())));
      // A recording without events is not worth an entry. Otherwise the write shows that the page is still there.
      if (open.layout.head.nextIndex === 0) return;
      try {
        // Without Web Locks, a full storage refuses the claim too.
        open.release ??= await open.recording.claim(open.stored.mark);
        if (this.#open !== open) return void open.release();
        await this.#store(open);
      } catch (error) {
        if (isQuotaError(error) && open.layout.changedCount > MAX_UNWRITTEN_EVENTS) this.#shed(open);
        throw error;
      }
      if (open.layout.head.count < MAX_ARCHIVED_EVENTS) return;
      this.#fail(ports, `The browser stores at most ${countOf(MAX_ARCHIVED_EVENTS)} events of a timeline.`);
    });
  }

  #take({ layout }: OpenRecording, untilUs: number, isLeft = false): void {
    const events = (this.#merge?.take(untilUs) ?? []).filter(({ actor, event }) => {
      if (event.type === 'state-report' || event.type === 'started') this.#unreported.delete(actor);
      // A reader counts the missed writes at the first applied entry after them, and needs the report's log for that.
      return event.type !== 'applied' || !this.#unreported.has(actor);
    });
    layout.append(this.#contacts.annotate(isLeft ? withoutLastLosses(events) : events));
  }

  async #store(open: OpenRecording): Promise<void> {
    const { recording, ports, layout, stored: before } = open;
    const { id, store, cipher } = recording;
    const { parts, confirm } = layout.sealChanges(cipher);
    const head = describeHead(open);
    const sealed = this.#sealHead(recording, head);
    const after = { mark: markOf(sealed), head };
    open.pending = after;
    if (store.ownId !== id) store.ownId = id;
    const { hadHead } = await store.write(id, sealed, parts).finally(() => (open.pending = undefined));
    open.stored = after;
    confirm();
    // A tail that was made during this write has later events.
    if (this.#mayHaveTail && layout.head.nextIndex === head.nextIndex) {
      dropTail(store, id);
      this.#mayHaveTail = false;
    }
    if (before.mark !== '' && !hadHead && this.#isWhole) {
      this.#isWhole = false;
      ports.onLoss();
    }
    if (this.#isFull) ports.onRoom(before.head.nextIndex >= layout.partialUntilIndex);
    this.#isFull = false;
    this.#storeOtherTails(open);
  }

  /** The writes do not wait for it. If the storage fails, the tab keeps those tails for the next attempt. */
  #storeOtherTails({ recording: { store, id }, ports }: OpenRecording): void {
    if (store.readTail() === undefined || ports.nowUs() < this.#otherTailsDueUs) return;
    this.#otherTailsDueUs = Infinity;
    void storeTails(store, id)
      .catch(() => undefined)
      .finally(() => (this.#otherTailsDueUs = ports.nowUs() + RETRY_EVERY_US));
  }

  #sealHead(recording: WritableRecording, head: RecordingHead): StoredHead {
    return recording.cipher.sealHead(head, recording.isKept || (recording.canStay && this.#hasWriteOrFault));
  }

  /** Goes on from what the storage has, with only the person's own events of the time since. */
  #shed(open: OpenRecording): void {
    open.layout = new PartLayout(appendTail(open.stored.head, reduceTail(tailOf(open))));
    this.#unreported = new Set(this.#heard);
    open.ports.requestReports();
  }

  /** It does not wait, because the page can end at once. */
  #keepTail(isLeft: boolean): void {
    const open = this.#open;
    if (open === undefined || this.#isSuspended) return;
    this.#take(open, Infinity, isLeft);
    const { recording, layout, stored, pending } = open;
    if (layout.head.nextIndex === stored.head.nextIndex) return;
    recording.store.ownId = recording.id;
    this.#mayHaveTail = true;
    const sealHead = (head: RecordingHead): StoredHead => this.#sealHead(recording, head);
    keepTail({ ...recording, sealHead }, pending === undefined ? [stored] : [stored, pending], tailOf(open));
  }

  #run(ports: WriterPorts, work: () => Promise<void>): void {
    // Later, because the work can add events.
    this.#work = Promise.resolve()
      .then(work)
      .catch((error: unknown) => {
        if (!isQuotaError(error)) return this.#fail(ports, describeStorageFailure(error));
        if (!this.#isFull) ports.onFull(error);
        this.#isFull = true;
      })
      .finally(() => (this.#work = undefined));
  }

  #fail({ onEnd }: WriterPorts, reason: string): void {
    if (this.#merge === undefined) return;
    this.#end();
    onEnd(reason);
  }

  #end(): void {
    clearInterval(this.#timer);
    this.#stopListening?.();
    this.#open?.release?.();
    this.#open = undefined;
    this.#merge = undefined;
  }
}

/**
 * A browser can close the sockets of a page just before it leaves that page, which is no fault of the nodes. So a loss of contact that
 * nothing follows is left out. The next page marks that node as out of sight during its absence.
 */
function withoutLastLosses(events: readonly TimelineEvent[]): readonly TimelineEvent[] {
  const last = new Map(events.filter(({ event }) => event.type === 'action').map((timed) => [targetOf(timed), timed]));
  return events.filter((timed) => !isLossOfContact(timed) || last.get(targetOf(timed)) !== timed);
}

function describeHead({ layout: { head }, stored, ports }: OpenRecording): RecordingHead {
  const { identity, deviceNames, nodeCount } = ports.describe();
  const mostNodes = Math.max(head.nodeCount ?? 0, stored.head.nodeCount ?? 0, nodeCount);
  return { ...head, identity, savedUs: ports.nowUs(), nodeCount: mostNodes, deviceNames };
}

function tailOf(open: OpenRecording): Tail {
  const { layout, stored } = open;
  const { partialUntilIndex } = layout;
  return { head: describeHead(open), events: layout.listChanged(stored.head.nextIndex), partialUntilIndex };
}
