import { below, type Random } from '../../../src/core/raft/random.ts';
import type { Person } from './person.ts';
import type { Tab } from './tab.ts';

/** One thing that happens during a day. */
export interface Step {
  readonly name: string;
  /**
   * `acts` changes the cluster, and starts a branch in the past. `undoes` is Undo or Redo. `moves` shows another moment. `waits` lets
   * time pass. `opens` shows another run, page or tab.
   */
  readonly kind: 'acts' | 'undoes' | 'moves' | 'waits' | 'looks' | 'opens';
  readonly perform: (person: Person) => Promise<unknown>;
}

/** A step that is not possible now is falsy. */
export type Choice = readonly [weight: number, step: Step | false | '' | undefined];

/** The server of the page, and the real cluster if there is one. */
export interface Site {
  /** The address that a person opens. */
  readonly address: string;
  /** False while the browser cannot load the page. */
  readonly isServed: boolean;
  /** False while the browser's device sleeps. */
  readonly isAwake: boolean;
  readonly isReal: boolean;
  /** The steps that only this site has. */
  listChoices(random: Random, person: Person): readonly Choice[];
  /** Throws if the real cluster, or the page that shows it, is not as the steps so far require. */
  check(person: Person): Promise<void>;
  /** Returns the next step that must happen before the day can end. */
  findClosingStep?(person: Person): Step | undefined;
  prepareTab?(tab: Tab): Promise<void>;
  stepClocks?(seconds: number): void;
  /** For the message of a failure. */
  readonly notes?: string;
}

export function pick<Item>(random: Random, items: readonly Item[]): Item | undefined {
  return items[below(random, items.length)];
}

export function pickByWeight<Item>(
  random: Random,
  choices: readonly (readonly [number, Item | false | '' | undefined])[],
): Item {
  const lots = choices.flatMap(([weight, item]) => (item ? Array.from({ length: weight }, () => item) : []));
  const item = pick(random, lots);
  if (item === undefined) throw new Error('No step is possible.');
  return item;
}
