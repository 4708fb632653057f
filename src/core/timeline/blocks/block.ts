import type { TimelineEvent } from '../events/event.ts';
import type { View } from '../view/view.ts';
import type { Packer } from './packer.ts';

/** Consecutive events of a timeline. */
export interface Block {
  /** The index of its first event. */
  readonly first: number;
  /** The time of the view before it. */
  readonly beforeUs: number;
  /** The view before it, from which later views are folded. Views share structure, so a keyframe is cheap. */
  readonly keyframe: View | undefined;
  readonly events: TimelineEvent[] | PackedBlock;
}

/** The events of a full block in a twentieth of the memory. */
export class PackedBlock {
  /** The actors that have more than idle heartbeats in it. */
  readonly busyActors: ReadonlySet<string>;
  readonly #unpack: () => readonly TimelineEvent[];
  #unpacked: WeakRef<readonly TimelineEvent[]>;

  constructor(events: readonly TimelineEvent[], { listBusyActors, packEvents, unpackEvents }: Packer) {
    this.busyActors = listBusyActors(events);
    this.#unpack = unpackEvents.bind(undefined, packEvents(events));
    this.#unpacked = new WeakRef(events);
  }

  /** Unpacked events stay until the garbage collector takes them. */
  read(): readonly TimelineEvent[] {
    const known = this.#unpacked.deref();
    if (known !== undefined) return known;
    const events = this.#unpack();
    this.#unpacked = new WeakRef(events);
    return events;
  }
}

export function eventsOf({ events }: Block): readonly TimelineEvent[] {
  return Array.isArray(events) ? events : events.read();
}
