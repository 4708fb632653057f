import { countEventCharacters } from './text-size.ts';
import { MAX_WAITING_CHARACTERS } from '../system/memory-limits.ts';
import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import { MAX_RECENT_EVENTS } from '../config/limits.ts';
/** With more characters of keys and values in them, fewer events are kept. */
const MAX_RECENT_CHARACTERS = Math.min(4 * 1_048_576, MAX_WAITING_CHARACTERS / 2);

/** Receives the events since its last call, in order. It must not throw. */
export type EventListener = (events: readonly TimelineEvent[]) => void;

/** A node's latest events, which it publishes to its listeners after each turn, and earlier if they hold too much text. */
export class EventRing {
  /** The events before `#events`. Dropping them all at once is cheaper than dropping one at a time. */
  #older: readonly TimelineEvent[] = [];
  #events: TimelineEvent[] = [];
  /** The characters of keys and values in `#events`. A text counts for each event that holds it. */
  #characters = 0;
  #unpublished: TimelineEvent[] = [];
  #unpublishedCharacters = 0;
  readonly #listeners = new Set<EventListener>();

  add(event: TimelineEvent): void {
    this.#events.push(event);
    const characters = countEventCharacters(event.event);
    this.#characters += characters;
    if (this.#listeners.size > 0) {
      this.#unpublished.push(event);
      this.#unpublishedCharacters += characters;
      // One turn can apply a whole log, and each append in it makes a copy of its value.
      if (this.#unpublishedCharacters >= MAX_RECENT_CHARACTERS) this.publish();
    }
    if (this.#events.length < MAX_RECENT_EVENTS && this.#characters < MAX_RECENT_CHARACTERS) return;
    this.#older = this.#events;
    this.#events = [];
    this.#characters = 0;
  }

  /** The last {@link MAX_RECENT_EVENTS} events, oldest first. */
  recent(): readonly TimelineEvent[] {
    return [...this.#older, ...this.#events].slice(-MAX_RECENT_EVENTS);
  }

  /** Returns a function that unsubscribes. */
  subscribe(listener: EventListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  publish(): void {
    if (this.#unpublished.length === 0) return;
    const events = this.#unpublished;
    this.#unpublished = [];
    this.#unpublishedCharacters = 0;
    for (const listener of this.#listeners) listener(events);
  }
}
