import type { TimelineEvent } from '../events/event.ts';
import { fold } from '../view/fold.ts';
import { firstWhere } from '../../base/first-where.ts';
import type { View } from '../view/view.ts';
import { type Block, eventsOf, PackedBlock } from './block.ts';
import type { GetPacker, Packer } from './packer.ts';

/** The blocks of a short timeline stay as they are, because packing takes longer than folding. */
const MAX_UNPACKED_BLOCKS = 8;

/** The last full blocks also stay as they are, because the page still reads their events. */
const MAX_RECENT_BLOCKS = 2;

/** The most blocks that one call packs, so that it stays short. */
const PACKED_PER_CALL = 2;

/** The index of a block's first event, and the view before it. */
interface BlockStart {
  readonly index: number;
  readonly view: View;
}

/** The last block, which takes new events. */
interface OpenBlock extends Block {
  readonly events: TimelineEvent[];
}

/**
 * The events that a timeline holds. All blocks but the last are full, so an index gives its block. Full blocks never change, and so
 * lists can share them. In a long list the older ones are replaced by packed ones, of which every second has no keyframe.
 */
export class BlockList {
  readonly blockEvents: number;
  readonly #getPacker: GetPacker | undefined;
  #full: readonly Block[];
  #open: OpenBlock;
  #view: View;
  /** The last packed block in which something happened, without its idle end. A resting cluster has its latest decisions there. */
  #lastBusy: { readonly first: number; readonly events: readonly TimelineEvent[] } | undefined;

  /** `full` has the blocks before `start`. */
  constructor(blockEvents: number, start: BlockStart, getPacker?: GetPacker, full: readonly Block[] = []) {
    this.blockEvents = blockEvents;
    this.#getPacker = getPacker;
    this.#full = full;
    this.#open = openBlock(start.index, start.view);
    this.#view = start.view;
  }

  get oldest(): Block {
    return this.#full[0] ?? this.#open;
  }

  /** The index after the last event. */
  get end(): number {
    return this.#open.first + this.#open.events.length;
  }

  /** The view after the last event. */
  get view(): View {
    return this.#view;
  }

  /** How many events {@link add} takes at once. */
  get room(): number {
    return this.blockEvents - (this.#open.events.length % this.blockEvents);
  }

  /** Later changes of this list do not add or remove a block of the result. */
  get all(): readonly Block[] {
    return [...this.#full, this.#open];
  }

  /** Takes at most {@link room} events. With `packs`, each new block packs older ones. */
  add(events: readonly TimelineEvent[], packs: boolean): void {
    if (this.#open.events.length === this.blockEvents) {
      this.#full = [...this.#full, this.#open];
      this.#open = openBlock(this.end, this.#view);
      if (packs) this.packOlder();
    }
    this.#view = fold(this.#view, events);
    this.#open.events.push(...events);
  }

  /**
   * Removes and returns the oldest block, unless it is the only one. The next one goes with it if packing takes its keyframe. That also
   * holds before it is packed, so that the events that are held do not depend on when that happens.
   */
  takeOldest(): readonly Block[] {
    const next = this.#full[1];
    const isPair =
      next !== undefined && (next.keyframe === undefined || (this.#packer() !== undefined && this.#isOdd(next)));
    const taken = this.#full.slice(0, isPair ? 2 : 1);
    this.#full = this.#full.slice(taken.length);
    return taken;
  }

  /** Returns a list that later changes of this one do not affect. */
  copy(): BlockList {
    const copy = new BlockList(this.blockEvents, { index: this.end, view: this.#view }, this.#getPacker, this.#full);
    copy.#open = { ...this.#open, events: [...this.#open.events] };
    return copy;
  }

  /** Returns a list that ends at the last keyframe before that moment; undefined if it would be empty. */
  copyBefore(atUs: number): BlockList | undefined {
    const { all } = this;
    const place = all.findLastIndex(({ beforeUs, keyframe }) => beforeUs < atUs && keyframe !== undefined);
    const next = all[place];
    if (place === 0 || next?.keyframe === undefined) return undefined;
    const start = { index: next.first, view: next.keyframe };
    return new BlockList(this.blockEvents, start, this.#getPacker, all.slice(0, place));
  }

  /** The block that holds the event at that index. */
  blockOf(index: number): Block | undefined {
    const { first } = this.oldest;
    if (index < first || index >= this.end) return undefined;
    return this.#full[Math.floor((index - first) / this.blockEvents)] ?? this.#open;
  }

  /** The events of a block from its start, and at least those before the index `to`. */
  read(block: Block, to: number): readonly TimelineEvent[] {
    const kept = this.#lastBusy;
    return kept?.first === block.first && to <= kept.first + kept.events.length ? kept.events : eventsOf(block);
  }

  slice(from: number, to: number): readonly TimelineEvent[] {
    const end = Math.min(to, this.end);
    const events: TimelineEvent[] = [];
    for (let index = Math.max(from, this.oldest.first); index < end;) {
      const block = this.blockOf(index);
      if (block === undefined) break;
      const part = this.read(block, end).slice(index - block.first, end - block.first);
      events.push(...part);
      index += part.length;
    }
    return events;
  }

  indexAt(atUs: number): number {
    const { all } = this;
    const block = all[firstWhere(all.length, (place) => (all[place]?.beforeUs ?? 0) > atUs) - 1] ?? this.oldest;
    const events = eventsOf(block);
    return block.first + firstWhere(events.length, (place) => (events[place]?.atUs ?? 0) > atUs) - 1;
  }

  /** Packs the oldest blocks that are due, a few at a time. Returns false if it has packed none. */
  packOlder(): boolean {
    const packer = this.#packer();
    if (packer === undefined) return false;
    const { length } = this.#full;
    let left = PACKED_PER_CALL;
    this.#full = this.#full.map((block, place) => {
      const { first, events, keyframe } = block;
      if (left === 0 || place >= length - MAX_RECENT_BLOCKS || !Array.isArray(events)) return block;
      left -= 1;
      const packed = new PackedBlock(events, packer);
      if (packed.busyActors.size > 0) this.#lastBusy = { first, events: packer.dropIdleEnd(events) };
      const keepsKeyframe = place === 0 || !this.#isOdd(block);
      return { ...block, events: packed, keyframe: keepsKeyframe ? keyframe : undefined };
    });
    return left < PACKED_PER_CALL;
  }

  /** Undefined while the list is too short to be packed. */
  #packer(): Packer | undefined {
    return this.#full.length < MAX_UNPACKED_BLOCKS ? undefined : this.#getPacker?.();
  }

  #isOdd({ first }: Block): boolean {
    return Math.floor(first / this.blockEvents) % 2 === 1;
  }
}

function openBlock(first: number, keyframe: View): OpenBlock {
  return { first, beforeUs: keyframe.atUs, keyframe, events: [] };
}
