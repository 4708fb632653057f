import * as v from 'valibot';
import type { OperationResult } from './command.ts';
import { decodeRecord, encodeRecord } from './record.ts';
import type { SavedSession } from './sessions.ts';
import { type FrozenState, PAIR_OVERHEAD_BYTES, type StoreState } from './state-machine.ts';

// A snapshot consists of slices: a header, then keys with their values, then client sessions, then the names of forgotten clients. Each slice is a record with its
// own checksum, preceded by its length (four bytes, big-endian). Equal stores have equal snapshots, byte for byte.

const VERSION = 1;

/** A slice ends after this many keys and sessions, or this many UTF-16 code units of text. */
export const SLICE_ITEMS = 1_000;
export const SLICE_UNITS = 262_144;

const LENGTH_BYTES = 4;

/** Copies of larger parts would block the node. */
const MAX_COPIED_BYTES = 1_048_576;

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
/** The content of a slice after the header. */
interface Slice {
  /** Keys and values alternate. One check for all of them is much faster than a schema for each. */
  readonly pairs?: readonly string[];
  readonly sessions?: readonly SavedSession[];
  readonly forgotten?: readonly string[];
}

const optionalText = v.union([v.string(), v.undefined()]);

const headerSchema = v.strictObject({
  lastApplied: count,
  clockUs: v.exactOptional(count),
  keys: count,
  sessions: count,
  forgotten: v.exactOptional(count),
});

const pairsSchema = v.strictObject({ pairs: v.custom<readonly string[]>(arePairs) });

function arePairs(value: unknown): boolean {
  return Array.isArray(value) && value.length % 2 === 0 && value.every((text) => typeof text === 'string');
}

const resultSchema: v.GenericSchema<unknown, OperationResult> = v.variant('type', [
  v.strictObject({ type: v.literal('ok'), value: optionalText }),
  v.strictObject({ type: v.literal('mismatch'), actual: optionalText }),
  v.strictObject({ type: v.picklist(['refused', 'expired']), message: v.string() }),
]);

const sessionsSchema: v.GenericSchema<unknown, Slice> = v.strictObject({
  sessions: v.array(
    v.strictObject({
      client: v.string(),
      opened: v.exactOptional(count),
      lastUsed: count,
      lastUsedUs: v.exactOptional(count),
      firstUnanswered: count,
      results: v.array(v.tuple([count, resultSchema])),
    }),
  ),
});

const forgottenSchema: v.GenericSchema<unknown, Slice> = v.strictObject({ forgotten: v.array(v.string()) });

/** Encodes a store's state slice by slice, so that the caller can do other work in between. */
export class SnapshotWriter {
  readonly #state: FrozenState;
  /** The slices since the last call of {@link takePart}, and room for more. */
  #buffer: Uint8Array;
  #length = 0;
  #nextKey = 0;
  #nextSession = 0;
  #nextForgotten = 0;

  /** With the approximate size of the snapshot, no slice has to copy the ones before it. */
  constructor(state: FrozenState, bytes = SLICE_UNITS) {
    this.#state = state;
    this.#buffer = new Uint8Array(bytes);
    const { lastApplied, clockUs, keys, sessions, forgotten } = state;
    this.#add({
      lastApplied,
      ...(clockUs !== undefined && { clockUs }),
      keys: keys.length,
      sessions: sessions.length,
      ...(forgotten && { forgotten: forgotten.length }),
    });
  }

  /** The index of the last entry that the snapshot contains. */
  get lastApplied(): number {
    return this.#state.lastApplied;
  }

  /** The share of the store that is encoded, from 0 to 1. The buffer has the size that the store has in memory. */
  get encodedShare(): number {
    return Math.min(1, (this.#length + this.#nextKey * PAIR_OVERHEAD_BYTES) / this.#buffer.length);
  }

  /** Encodes the next slice. After the last one, returns the whole snapshot, without the parts that {@link takePart} has returned. */
  step(): Uint8Array | undefined {
    const { keys, sessions, forgotten = [] } = this.#state;
    const room = this.#addKeys(SLICE_ITEMS);
    // A small store is complete after one step.
    if (this.#nextKey === keys.length && room > 0) this.#addSessions(room);
    if (
      this.#nextKey === keys.length &&
      this.#nextSession === sessions.length &&
      this.#nextForgotten < forgotten.length
    ) {
      const from = this.#nextForgotten;
      this.#nextForgotten = Math.min(from + SLICE_ITEMS, forgotten.length);
      this.#add({ forgotten: forgotten.slice(from, this.#nextForgotten) });
    }
    const isComplete = this.#nextSession === sessions.length && this.#nextForgotten === forgotten.length;
    return this.#nextKey === keys.length && isComplete ? this.takePart() : undefined;
  }

  /** Adds up to `room` keys. Returns the remaining room. */
  #addKeys(room: number): number {
    const { keys, values } = this.#state;
    const pairs: string[] = [];
    let units = 0;
    while (pairs.length < 2 * room && units < SLICE_UNITS) {
      const key = keys[this.#nextKey];
      const value = values[this.#nextKey];
      if (key === undefined || value === undefined) break;
      pairs.push(key, value);
      units += key.length + value.length;
      this.#nextKey += 1;
    }
    if (pairs.length > 0) this.#add({ pairs });
    return units < SLICE_UNITS ? room - pairs.length / 2 : 0;
  }

  #addSessions(room: number): void {
    const { sessions: all } = this.#state;
    const sessions: SavedSession[] = [];
    for (let items = 0; items < room && this.#nextSession < all.length; this.#nextSession++) {
      sessions.push(...all.slice(this.#nextSession, this.#nextSession + 1));
      items += 1 + (sessions.at(-1)?.results.length ?? 0);
    }
    if (sessions.length > 0) this.#add({ sessions });
  }

  #add(slice: unknown): void {
    const record = encodeRecord(slice, VERSION);
    const end = this.#length + LENGTH_BYTES + record.length;
    if (end > this.#buffer.length) {
      const buffer = new Uint8Array(2 * end);
      buffer.set(this.#buffer.subarray(0, this.#length));
      this.#buffer = buffer;
    }
    new DataView(this.#buffer.buffer).setUint32(this.#length, record.length);
    this.#buffer.set(record, this.#length + LENGTH_BYTES);
    this.#length = end;
  }

  /** Returns and forgets what was encoded since the last call. The parts in order are the snapshot. */
  takePart(): Uint8Array {
    const data = this.#buffer.subarray(0, this.#length);
    const isSmall = this.#length <= MAX_COPIED_BYTES;
    // The system gives memory to a buffer only where it is used, so the room behind a large snapshot costs nothing.
    if (!isSmall) this.#buffer = new Uint8Array(SLICE_UNITS);
    this.#length = 0;
    return isSmall ? data.slice() : data;
  }
}

/** Decodes a snapshot. `error` is a clause that says what is wrong with it. It never throws. For `onPair` see {@link SnapshotReader.add}. */
export function readSnapshot(
  data: Uint8Array,
  onPair?: (key: string, value: string) => void,
): { readonly state: StoreState } | { readonly error: string } {
  const reader = new SnapshotReader();
  for (const slice of splitSlices(data) ?? []) {
    const error = reader.add(slice, onPair);
    if (error !== undefined) return { error };
  }
  return reader.finish();
}

/** Decodes a snapshot slice by slice. Errors are clauses that say what is wrong with it. */
export class SnapshotReader {
  header: v.InferOutput<typeof headerSchema> | undefined;
  /** The number of keys so far. */
  keyCount = 0;
  readonly #keys: string[] = [];
  readonly #values: string[] = [];
  readonly #sessions: SavedSession[] = [];
  readonly #forgotten: string[] = [];
  #slices = 0;

  /** Returns an error if the slice is damaged. With `onPair`, the keys and values go there, and the final state lacks them. */
  add(slice: Uint8Array, onPair?: (key: string, value: string) => void): string | undefined {
    if (!this.header) return this.#addHeader(slice);
    this.#slices += 1;
    const { keys, sessions: sessionCount } = this.header;
    const afterKeys = this.#sessions.length < sessionCount ? sessionsSchema : forgottenSchema;
    const schema: v.GenericSchema<unknown, Slice> = this.keyCount < keys ? pairsSchema : afterKeys;
    const decoded = decodeRecord(slice, schema, [VERSION]);
    if (decoded.type !== 'ok') {
      return `its slice ${this.#slices} ${decoded.type === 'damaged' ? decoded.problem : 'has another format'}`;
    }
    const { pairs = [], sessions = [], forgotten = [] } = decoded.value;
    for (let at = 0; at < pairs.length; at += 2) {
      const key = pairs[at] ?? '';
      const value = pairs[at + 1] ?? '';
      this.keyCount += 1;
      if (onPair) onPair(key, value);
      else {
        this.#keys.push(key);
        this.#values.push(value);
      }
    }
    this.#sessions.push(...sessions);
    this.#forgotten.push(...forgotten);
    return undefined;
  }

  #addHeader(slice: Uint8Array): string | undefined {
    const header = decodeRecord(slice, headerSchema, [VERSION]);
    if (header.type === 'other-version') {
      return `it has format ${header.version}, and this version of the program reads only format ${VERSION}`;
    }
    if (header.type === 'damaged') return `its header ${header.problem}`;
    this.header = header.value;
    return undefined;
  }

  finish(): { readonly state: StoreState } | { readonly error: string } {
    if (!this.header) return { error: 'it is cut off' };
    const { keys: keyCount, sessions: sessionCount, forgotten: forgottenCount = 0, ...place } = this.header;
    const [keys, values, sessions, forgotten] = [this.#keys, this.#values, this.#sessions, this.#forgotten];
    if (this.keyCount === keyCount && sessions.length === sessionCount && forgotten.length === forgottenCount) {
      return { state: { ...place, keys, values, sessions, ...(forgottenCount > 0 && { forgotten }) } };
    }
    return {
      error: `it has ${this.keyCount} keys and ${sessions.length} sessions instead of ${keyCount} and ${sessionCount}`,
    };
  }
}

/** Undefined if the last slice is incomplete. */
function splitSlices(data: Uint8Array): Uint8Array[] | undefined {
  const view = new DataView(data.buffer, data.byteOffset, data.byteLength);
  const slices: Uint8Array[] = [];
  for (let at = 0; at < data.length;) {
    if (at + LENGTH_BYTES > data.length) return undefined;
    const from = at + LENGTH_BYTES;
    at = from + view.getUint32(at);
    if (at > data.length) return undefined;
    slices.push(data.subarray(from, at));
  }
  return slices;
}
