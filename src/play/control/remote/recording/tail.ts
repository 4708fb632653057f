// The tail of a recording is what its page has taken and the storage lacks. A page that is left cannot wait for IndexedDB, so it keeps
// its tail in the tab's `sessionStorage`, and the tab's next page adds it to the recording. While the storage is full, a tab can
// collect the tails of several recordings. Each is one line of the text, and they share its limit.
//
// No event appears twice. The page cannot know whether its last write will end, so the tail names both states in which the storage can
// be: its bases. Each has the index of the first event that it lacks, and the tail is added from there. Each write gives the head a new
// nonce, which marks the state. So once any page has written the recording again, no copy of the tail fits, in this tab or in a duplicate.
import { bytesToHex } from '@noble/hashes/utils.js';
import { strFromU8, strToU8 } from 'fflate';
import * as v from 'valibot';
import { isLoadClient } from '../../../../core/run/load.ts';
import { isClientActor } from '../../../../core/run/client-actor.ts';
import type { IndexedEvent } from '../../../../core/timeline/archive/heartbeat-filter.ts';
import type { TimelineEvent } from '../../../../core/timeline/events/event.ts';
import { type RecordingCipher, type RecordingHead, type StoredHead, storedHeadSchema } from './recording-format.ts';
import { listCiphers } from './recording-keys.ts';
import type { RecordingStore } from './recording-store.ts';
import { isLossOfContact } from './write-or-fault.ts';

/** The text is ASCII, so this is 1 MB. */
export const MAX_TAIL_LENGTH = 1_000_000;
/** More events hardly ever fit, and the attempt would delay the reload. */
const MAX_TAIL_EVENTS = 50_000;
const NONCE_BYTES = 24;

/** A state of a recording in the storage. */
export interface TailBase {
  /** See {@link markOf}. */
  readonly mark: string;
  readonly head: RecordingHead;
}

export interface Tail {
  /** The head of the recording with these events. */
  readonly head: RecordingHead;
  readonly events: readonly IndexedEvent[];
  /** Before this index, it has only the person's requests and actions. */
  readonly partialUntilIndex: number;
}

/** A head, and those of its parts that the storage lacks. */
export interface UnstoredParts {
  readonly head: RecordingHead;
  readonly parts: ReadonlyMap<number, readonly IndexedEvent[]>;
  /** Before this index, the parts have only the person's requests and actions. */
  readonly partialUntilIndex: number;
}

/** A recording with the tail of this tab. */
export interface ExtendedRecording extends UnstoredParts {
  readonly base: TailBase;
}

/** Tells a stored head from each other one. Empty for a recording that is not stored. */
export function markOf(stored: StoredHead | undefined): string {
  return stored === undefined ? '' : bytesToHex(stored.sealed.subarray(0, NONCE_BYTES));
}

/**
 * Keeps only the person's requests and actions, and of those the latest `maxCount` events. Without `maxCount`, the tail of a recording
 * that was never stored also keeps its start, because only the first report tells which writes are older than the recording.
 */
export function reduceTail({ head, events }: Tail, maxCount?: number): Tail {
  const startCount = maxCount === undefined ? countStart(events, head.nextIndex) : 0;
  const own = events.slice(startCount).filter(({ timed }) => isOfPerson(timed));
  const latest = own.slice(Math.max(0, own.length - (maxCount ?? MAX_TAIL_EVENTS)));
  return { head, events: [...events.slice(0, startCount), ...latest], partialUntilIndex: head.nextIndex };
}

function isOfPerson(timed: TimelineEvent): boolean {
  const { actor, event } = timed;
  // The whole time is a blind spot, so a change of contact would claim too much.
  if (event.type === 'action') return !isLossOfContact(timed) && event.isContact !== true && event.isPageAway !== true;
  return event.type === 'node-left' || (isClientActor(actor) && !isLoadClient(actor));
}

/** Returns the number of events from the start of the recording to its first report, or 0 if one of them is missing. */
function countStart(events: readonly IndexedEvent[], untilIndex: number): number {
  const place = events.findIndex(({ timed }) => timed.event.type === 'state-report');
  return events[place]?.index === place && place < untilIndex ? place + 1 : 0;
}

/** Adds the events that `base` lacks. If some were left out, a part among them is missing, which makes a blind spot. */
export function appendTail(base: RecordingHead, tail: Tail): UnstoredParts {
  const { partialUntilIndex } = tail;
  const events = tail.events.filter(({ index }) => index >= base.nextIndex);
  const startCount = countStart(events, partialUntilIndex);
  const isPartial = base.nextIndex < partialUntilIndex;
  const pieces = isPartial ? [events.slice(0, startCount), undefined, events.slice(startCount)] : [events];
  const parts = new Map<number, readonly IndexedEvent[]>();
  let { nextPart } = base;
  for (const piece of pieces.filter((one) => one?.length !== 0)) {
    if (piece !== undefined) parts.set(nextPart, piece);
    nextPart += 1;
  }
  const added = nextPart > base.nextPart ? [[base.nextPart, nextPart] as const] : [];
  const partRanges = [...(base.partRanges ?? []), ...added];
  const head = { ...tail.head, nextPart, partRanges, count: base.count + events.length, sizeBytes: base.sizeBytes };
  return { head, parts, partialUntilIndex };
}

const encode = (bytes: Uint8Array): string => btoa(strFromU8(bytes, true));
const bytesSchema: v.GenericSchema<string, Uint8Array> = v.pipe(
  v.string(),
  v.base64(),
  v.transform((text) => strToU8(atob(text), true)),
);
const headSchema = v.object({ ...storedHeadSchema.entries, sealed: bytesSchema });
const keptTailSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    id: v.string(),
    bases: v.array(v.object({ mark: v.string(), head: headSchema })),
    head: headSchema,
    events: bytesSchema,
    partialUntilIndex: v.number(),
  }),
);

/** A tail as the tab keeps it. Its heads and its events are sealed as in the storage. */
interface KeptTail {
  readonly id: string;
  readonly bases: readonly { readonly mark: string; readonly head: StoredHead }[];
  readonly head: StoredHead;
  readonly events: Uint8Array;
  readonly partialUntilIndex: number;
}

interface TailOwner {
  readonly id: string;
  readonly store: RecordingStore;
  readonly cipher: RecordingCipher;
  readonly sealHead: (head: RecordingHead) => StoredHead;
}

/**
 * Keeps the whole tail in the tab if it fits, and otherwise as much of the person's own events as fits. The tails of other recordings
 * always keep the person's events, unless the tab no longer has their key.
 */
export function keepTail({ id, store, cipher, sealHead }: TailOwner, bases: readonly TailBase[], whole: Tail): void {
  const sealedBases = bases.map(({ mark, head }) => ({ mark, head: sealHead(head) }));
  const common = { id, bases: sealedBases, head: sealHead(whole.head) };
  let others = readTails(store).filter((one) => one.id !== id && findCipher(one) !== undefined);
  const keep = (tail: Tail): boolean => writeTails(store, [...others, { ...common, ...sealEvents(tail, cipher) }]);
  if (whole.events.length <= MAX_TAIL_EVENTS && keep(whole)) return;
  if (keep(reduceTail(whole))) return;
  if (others.length > 0) {
    others = others.map(reduceKeptTail);
    if (keep(reduceTail(whole))) return;
  }
  let tail = reduceTail(whole, MAX_TAIL_EVENTS);
  while (!keep(tail) && tail.events.length > 0) tail = reduceTail(tail, Math.floor(tail.events.length * 0.7));
}

function findCipher({ head }: KeptTail): RecordingCipher | undefined {
  return listCiphers().find((one) => one.fits(head));
}

function sealEvents(
  { events, partialUntilIndex }: Tail,
  cipher: RecordingCipher,
): Pick<KeptTail, 'events' | 'partialUntilIndex'> {
  return { events: cipher.sealPart(events), partialUntilIndex };
}

function reduceKeptTail(kept: KeptTail): KeptTail {
  const cipher = findCipher(kept);
  const [head, events] = [cipher?.openHead(kept.head), cipher?.openPart(kept.events)];
  if (cipher === undefined || head === undefined || events === undefined) return kept;
  return { ...kept, ...sealEvents(reduceTail({ head, events, partialUntilIndex: kept.partialUntilIndex }), cipher) };
}

/** Returns false if they do not fit. */
function writeTails(store: RecordingStore, tails: readonly KeptTail[]): boolean {
  const encodeBytes = (_: string, value: unknown): unknown => (value instanceof Uint8Array ? encode(value) : value);
  const text = tails.map((tail) => JSON.stringify(tail, encodeBytes)).join('\n');
  return text.length <= MAX_TAIL_LENGTH && store.writeTail(text);
}

/** The oldest first. */
export function readTails(store: RecordingStore): readonly KeptTail[] {
  return (store.readTail()?.split('\n') ?? []).flatMap((line) => {
    const parsed = v.safeParse(keptTailSchema, line);
    return parsed.success ? parsed.output : [];
  });
}

/** Call it after a write to that recording. */
export function dropTail(store: RecordingStore, id: string): void {
  const others = readTails(store).filter((one) => one.id !== id);
  if (others.length === 0) store.removeTail();
  else writeTails(store, others);
}

/** Undefined if the tail belongs to another key, or to another state of its recording than `stored`. */
export function extendRecording(
  kept: KeptTail,
  stored: StoredHead | undefined,
  cipher: RecordingCipher,
): ExtendedRecording | undefined {
  const mark = markOf(stored);
  const sealedBase = kept.bases.find((one) => one.mark === mark)?.head;
  const [base, head] = [sealedBase && cipher.openHead(sealedBase), cipher.openHead(kept.head)];
  const events = base && head && cipher.openPart(kept.events);
  if (base === undefined || head === undefined || events === undefined) return undefined;
  // A recording without events is not worth an entry.
  if (base.count + events.length === 0) return undefined;
  const unstored = appendTail(base, { head, events, partialUntilIndex: kept.partialUntilIndex });
  return { ...unstored, base: { mark, head: base } };
}

/** Stores each tail that a key of the tab opens, and whose recording no page is writing. Rejects if the storage fails. */
export async function storeTails(store: RecordingStore, exceptId?: string): Promise<void> {
  for (const kept of readTails(store)) {
    const cipher = kept.id === exceptId ? undefined : findCipher(kept);
    if (cipher !== undefined) await storeTail(store, kept.id, cipher);
  }
}

async function storeTail(store: RecordingStore, id: string, cipher: RecordingCipher): Promise<void> {
  const release = await store.claim(id);
  if (release === undefined) return;
  try {
    // Its writer can have replaced it until now.
    const kept = readTails(store).find((one) => one.id === id);
    if (kept === undefined) return;
    const extended = extendRecording(kept, (await store.readHeads()).get(kept.id), cipher);
    if (extended !== undefined) {
      const parts = new Map([...extended.parts].map(([number, part]) => [number, cipher.sealPart(part)]));
      const sizeBytes = [...parts.values()].reduce((sum, { length }) => sum + length, extended.head.sizeBytes ?? 0);
      const { sealed } = cipher.sealHead({ ...extended.head, sizeBytes }, false);
      await store.write(kept.id, { ...kept.head, sealed }, parts);
    }
    dropTail(store, kept.id);
  } finally {
    release();
  }
}
