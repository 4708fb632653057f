import { type TimelineEvent, timeOf } from '../events/event.ts';
import { firstWhere } from '../../base/first-where.ts';
import { dateReturns } from './own-order.ts';

/** A position in the order of own times. `arrival` counts the events, and decides between equal times. */
interface Position {
  readonly ownUs: number;
  readonly arrival: number;
}

interface Held extends Position {
  readonly timed: TimelineEvent;
}

/** The events of one kind are thinned whenever their number reaches a multiple of this. That bounds the memory under a load. */
const THIN_AT = 4_000;
/** Thinning leaves the first and the last event in each such span. */
const SPAN_US = 20_000;

/**
 * Holds the events of the last seconds, and selects those on which an outage can depend.
 *
 * A decisive event can start or end an outage. All others are routine: they only show that a node ran, accepted an append, or received a
 * reply. The `leaderContact` of a decisive event depends only on the last routine event of each kind before it. A late event can fall
 * between any two routine ones, so they are held and selected later. A selection grows only with the decisive events. It gives the same
 * contacts as all events, unless they were thinned or the estimate of a clock has moved them.
 */
export class RecentEvents {
  #decisive: Held[] = [];
  /** Each list is in order of both own times and arrivals. */
  readonly #routine = new Map<string, Held[]>();
  #arrivals = 0;

  addDecisive(timed: TimelineEvent): void {
    this.#decisive.push({ timed, ownUs: timeOf(timed), arrival: this.#arrivals++ });
  }

  addRoutine(timed: TimelineEvent): void {
    const kind = kindOf(timed);
    const list = this.#routine.get(kind) ?? [];
    list.push({ timed, ownUs: Math.max(timeOf(timed), list.at(-1)?.ownUs ?? 0), arrival: this.#arrivals++ });
    this.#routine.set(kind, list.length % THIN_AT === 0 ? thin(list) : list);
  }

  /** Returns the decisive events, and the last routine ones before each of them, each further time and the end. The order is that of arrival. */
  select(furtherUs: readonly number[]): readonly TimelineEvent[] {
    return this.#select([...furtherUs, Infinity]).map(({ timed }) => timed);
  }

  /** Removes the events before that time, and returns the selection of them. */
  takeBefore(untilUs: number, furtherUs: readonly number[]): readonly TimelineEvent[] {
    const selected = this.#select([...furtherUs, untilUs - 1]);
    const dated = dateReturns(selected.map(({ timed }) => timed));
    const isOld = (place: number): boolean => timeOf(dated[place] ?? { atUs: untilUs }) < untilUs;
    const old = new Set(selected.filter((_, place) => isOld(place)));
    this.#decisive = this.#decisive.filter((held) => !old.has(held));
    for (const [kind, list] of this.#routine) {
      list.splice(0, countBefore(list, { ownUs: untilUs, arrival: -1 }));
      if (list.length === 0) this.#routine.delete(kind);
    }
    return dated.filter((_, place) => isOld(place));
  }

  #select(furtherUs: readonly number[]): readonly Held[] {
    const positions = [...this.#decisive, ...furtherUs.map((ownUs) => ({ ownUs, arrival: Infinity }))];
    const selected = new Set(this.#decisive);
    for (const list of this.#routine.values()) {
      for (const position of positions) {
        const last = list[countBefore(list, position) - 1];
        if (last !== undefined) selected.add(last);
      }
    }
    return [...selected].sort((one, other) => one.arrival - other.arrival);
  }
}

function kindOf({ actor, event }: TimelineEvent): string {
  const isReply = event.type === 'message-received' && event.messageType === 'append-entries-reply';
  return isReply || event.type === 'append-accepted' ? `${actor} ${event.type} ${event.from}` : actor;
}

function thin(list: readonly Held[]): Held[] {
  const spanAt = (place: number): number => Math.floor((list[place]?.ownUs ?? -Infinity) / SPAN_US);
  return list.filter((_, place) => spanAt(place - 1) !== spanAt(place) || spanAt(place + 1) !== spanAt(place));
}

function countBefore(list: readonly Position[], position: Position): number {
  return firstWhere(list.length, (place) => {
    const { ownUs, arrival } = list[place] ?? position;
    return ownUs === position.ownUs ? arrival > position.arrival : ownUs > position.ownUs;
  });
}
