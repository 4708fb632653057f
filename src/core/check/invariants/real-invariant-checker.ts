import type { NodeId } from '../../raft/types.ts';
import { type EventBody, type TimelineEvent, timeOf } from '../../timeline/events/event.ts';
import type { RunConfig } from '../../run/run.ts';
import { Coverage, type Skip } from './coverage.ts';
import type { InvariantName, Violation } from './invariant-catalog.ts';
import { InvariantChecker } from './invariant-checker.ts';

/** The invariants that need neither the order of events on different nodes nor events before the page attached. */
export const realInvariantNames: readonly InvariantName[] = ['election-safety', 'state-machine-safety', 'no-halt'];

/** These events suffice to check them. */
const realEventTypes: ReadonlySet<EventBody['type']> = new Set(['became-leader', 'applied', 'started', 'halted']);

/** The least term and applied index that a node has while it keeps its disk. */
interface Progress {
  readonly term: number;
  readonly applied: number;
}

/** Checks {@link realInvariantNames} on the events that the nodes of a real cluster report. */
export class RealInvariantChecker {
  readonly #config: RunConfig;
  readonly #only: readonly InvariantName[];
  readonly #continues: boolean;
  readonly #progress = new Map<NodeId, Progress>();
  /** Has a skip for the new starts of the check. */
  readonly #restarts = new Coverage();
  #checker: InvariantChecker;
  #index: number;

  /** `first` is the timeline's index of the first event to come. A file of chosen events has `only` some of the invariants. */
  constructor(
    config: RunConfig,
    first: number,
    only: readonly InvariantName[] = realInvariantNames,
    continues = false,
  ) {
    this.#continues = continues;
    this.#only = only;
    this.#config = config;
    this.#index = first;
    this.#checker = this.#createChecker();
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

  /** A halt is compared with no earlier event, so a new start of the check skips none. */
  skipsOf(name: InvariantName): readonly Skip[] {
    return [...(name === 'no-halt' ? [] : this.#restarts.skips), ...this.#checker.skipsOf(name)];
  }

  see(event: TimelineEvent): void {
    this.#recordProgress(event);
    if (realEventTypes.has(event.event.type)) this.#checker.see(event);
    else this.#checker.skip();
    this.#index += 1;
  }

  #createChecker(): InvariantChecker {
    return new InvariantChecker(this.#config, { dropped: this.#index, only: this.#only, continues: this.#continues });
  }

  /**
   * Starts the check anew where one timeline spans two clusters. A page starts a new timeline when the cluster id changes, but stored
   * timelines of earlier releases go on. So do those of a watched etcd.
   */
  #recordProgress(timed: TimelineEvent): void {
    const { actor, event } = timed;
    const known = this.#progress.get(actor) ?? { term: 0, applied: 0 };
    if (event.type === 'became-leader') this.#progress.set(actor, { ...known, term: event.term });
    else if (event.type === 'applied') this.#progress.set(actor, { ...known, applied: event.entry.index });
    else if (event.type === 'state-report') {
      const { term, base, entries } = event.report;
      // A node that knows less than before has lost its disk: this is another cluster with the same name.
      const hasLostDisk = term < known.term || base.index + entries.length < known.applied;
      if (hasLostDisk && this.violation === undefined) {
        this.#restarts.skip({ type: 'lost-state', node: actor }, timeOf(timed));
        this.#progress.clear();
        this.#checker = this.#createChecker();
      }
      this.#progress.set(actor, { term, applied: 0 });
    }
  }
}
