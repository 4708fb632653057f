import { HeartbeatFilter, type IndexedEvent } from '../../../../core/timeline/archive/heartbeat-filter.ts';
import type { TimelineEvent } from '../../../../core/timeline/events/event.ts';
import type { PartRange, RecordingCipher, RecordingHead } from './recording-format.ts';
import type { PartChanges } from './recording-store.ts';
import type { UnstoredParts } from './tail.ts';

/** Heartbeats stay this long, because a late event can still make them matter. */
const COMPLETE_US = 30_000_000;

type Part = readonly IndexedEvent[];

/**
 * Divides the new events of a recording into parts, and knows which of these the storage lacks.
 *
 * Each batch of events is a new part. After 30 seconds that part is replaced by what the {@link HeartbeatFilter} keeps, so a recording
 * grows as the archive of a timeline does. The heartbeats on which the filter has not decided have one part of their own.
 *
 * Thinning leaves most parts empty. The others move up to consecutive numbers, so two ranges in the head name all new parts, and a
 * reader can tell exactly which one is missing.
 */
export class PartLayout {
  /** See {@link UnstoredParts}. */
  readonly partialUntilIndex: number;
  readonly #before: RecordingHead;
  readonly #filter = new HeartbeatFilter((kept) => this.#kept.push(kept));
  readonly #kept: IndexedEvent[] = [];
  /** The parts that still have all their heartbeats, the oldest first. */
  readonly #complete: { readonly number: number; readonly events: Part }[] = [];
  /** The parts that differ from the stored ones. An empty part is deleted. */
  readonly #changed: Map<number, Part>;
  /** A full storage refuses the same parts many times. */
  readonly #sealed = new WeakMap<Part, Uint8Array>();
  readonly #partBytes = new Map<number, number>();
  #head: RecordingHead;
  /** The number for the next thinned part. */
  #nextThinned: number;

  constructor({ head, parts, partialUntilIndex }: UnstoredParts) {
    this.partialUntilIndex = partialUntilIndex;
    this.#before = head;
    this.#changed = new Map(parts);
    // The first number is that of the undecided heartbeats.
    this.#nextThinned = head.nextPart + 1;
    this.#head = { ...head, nextPart: this.#nextThinned };
  }

  /** Its size is that of the last {@link sealChanges}. */
  get head(): RecordingHead {
    const [before, head] = [this.#before, this.#head];
    const ownRanges: readonly PartRange[] = [
      [before.nextPart + 1, this.#nextThinned],
      [this.#complete[0]?.number ?? head.nextPart, head.nextPart],
    ];
    return {
      ...head,
      partRanges: [...(before.partRanges ?? []), ...ownRanges.filter(([from, until]) => from < until)],
    };
  }

  /** How many events the changed parts have. */
  get changedCount(): number {
    return [...this.#changed.values()].reduce((sum, { length }) => sum + length, 0);
  }

  /** Returns the events of the changed parts from that index on, in their order. */
  listChanged(fromIndex: number): Part {
    const events = [...this.#changed.values()].flat().filter(({ index }) => index >= fromIndex);
    return events.sort((one, other) => one.index - other.index);
  }

  append(added: readonly TimelineEvent[]): void {
    const untilUs = added.at(-1)?.atUs;
    if (untilUs === undefined) return;
    const { nextPart, nextIndex, count } = this.#head;
    for (const timed of added) this.#filter.expectLate(timed);
    const events = added.map((timed, place) => ({ index: nextIndex + place, timed }));
    this.#complete.push({ number: nextPart, events });
    this.#changed.set(nextPart, events);
    const { length } = events;
    this.#head = {
      ...this.#head,
      untilUs,
      nextPart: nextPart + 1,
      nextIndex: nextIndex + length,
      count: count + length,
    };
    this.#thin();
  }

  /** Returns the changes for one write. Call `confirm` when the storage has them. Until then, each later write has them too. */
  sealChanges(cipher: RecordingCipher): { readonly parts: PartChanges; readonly confirm: () => void } {
    const changed = [...this.#changed];
    const parts = new Map<number, Uint8Array | undefined>();
    let { sizeBytes = 0 } = this.#head;
    for (const [number, part] of changed) {
      const sealed = part[0] && (this.#sealed.get(part) ?? cipher.sealPart(part));
      parts.set(number, sealed);
      sizeBytes += (sealed?.length ?? 0) - (this.#partBytes.get(number) ?? 0);
      if (sealed === undefined) this.#partBytes.delete(number);
      else {
        this.#partBytes.set(number, sealed.length);
        this.#sealed.set(part, sealed);
      }
    }
    this.#head = { ...this.#head, sizeBytes };
    const confirm = (): void => {
      for (const [number, part] of changed) {
        if (this.#changed.get(number) === part) this.#changed.delete(number);
        this.#sealed.delete(part);
      }
    };
    return { parts, confirm };
  }

  #thin(): void {
    const head = this.#head;
    let { count, thinnedUntilUs } = head;
    for (let oldest = this.#complete[0]; oldest !== undefined; oldest = this.#complete[0]) {
      const endUs = oldest.events.at(-1)?.timed.atUs ?? 0;
      if (endUs > head.untilUs - COMPLETE_US) break;
      this.#complete.shift();
      for (const { timed, index } of oldest.events) this.#filter.add(timed, index);
      count += this.#kept.length - oldest.events.length;
      thinnedUntilUs = endUs;
      this.#changed.set(oldest.number, []);
      if (this.#kept.length === 0) continue;
      this.#changed.set(this.#nextThinned, this.#kept.splice(0));
      this.#nextThinned += 1;
    }
    if (thinnedUntilUs !== head.thinnedUntilUs) this.#changed.set(this.#before.nextPart, this.#filter.listUndecided());
    this.#head = { ...head, count, thinnedUntilUs };
  }
}
