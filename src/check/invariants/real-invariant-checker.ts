import type { EventBody, TimelineEvent } from '../../timeline/events/event.ts';
import type { RunConfig } from '../../timeline/run/run.ts';
import type { InvariantName, Violation } from './invariant-catalog.ts';
import { InvariantChecker } from './invariant-checker.ts';

/** The invariants that need neither the order of events on different nodes nor events before the page attached. */
export const realInvariantNames: readonly InvariantName[] = ['election-safety', 'state-machine-safety', 'no-halt'];

/** These events suffice to check them. */
const realEventTypes: ReadonlySet<EventBody['type']> = new Set(['became-leader', 'applied', 'started', 'halted']);

/** Checks {@link realInvariantNames} on the events that the nodes of a real cluster report. */
export class RealInvariantChecker {
  readonly #checker: InvariantChecker;

  /** `first` is the timeline's index of the first event to come. A file of chosen events has `only` some of the invariants. */
  constructor(
    config: RunConfig,
    first: number,
    only: readonly InvariantName[] = realInvariantNames,
    continues = false,
  ) {
    this.#checker = new InvariantChecker(config, { dropped: first, only, continues });
  }

  get violation(): Violation | undefined {
    return this.#checker.violation;
  }

  get violations(): readonly Violation[] {
    return this.#checker.violations;
  }

  checkCount(name: InvariantName): number {
    return this.#checker.checkCount(name);
  }

  see(event: TimelineEvent): void {
    if (realEventTypes.has(event.event.type)) this.#checker.see(event);
    else this.#checker.skip();
  }
}
