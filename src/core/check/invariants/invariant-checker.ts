import type { EventBody, TimelineEvent } from '../../timeline/events/event.ts';
import type { RunConfig } from '../../run/run.ts';
import type { World } from '../../run/world.ts';
import { ConfigurationSafety } from './configuration-safety.ts';
import type { Coverage, Skip } from './coverage.ts';
import { NoHalt, OnDiskFirst } from './durability.ts';
import { ElectionSafety, Monotonic, OneVote } from './election-safety.ts';
import { type FindEvent, type Invariant, TrackedCluster } from './tracked-cluster.ts';
import {
  type EventRef,
  invariantCatalog,
  type InvariantName,
  type Violation,
  type ViolationDetails,
} from './invariant-catalog.ts';
import { LeaseExclusivity } from './lease-exclusivity.ts';
import { LeaderAppendOnly, LeaderCompleteness, LogMatching } from './log-safety.ts';
import { SessionExactlyOnce, SnapshotEqualsLog, StateMachineSafety } from './state-machine-safety.ts';

export interface InvariantCheckerOptions {
  /** The number of events before the first one that is checked. What they said is unknown and counts as correct. */
  readonly dropped?: number;
  /** The machines, links and disks at the first checked event. Default: as the config says. */
  readonly world?: World;
  /** Some state before the first checked event is unknown. Default: if events were dropped. */
  readonly isPartial?: boolean;
  /** Default: all invariants. */
  readonly only?: readonly InvariantName[];
  /** Where the checker finds earlier events again. Without it, it keeps them. */
  readonly findEvent?: FindEvent;
  /** Checks on after the first violation, and collects the later ones. Default: no. */
  readonly continues?: boolean;
}

/** A broken rule can violate an invariant with every message, so only the first few violations of each are kept. */
export const MAX_VIOLATIONS_OF_ONE = 3;

interface Listener {
  readonly invariant: Invariant;
  check(event: EventBody, at: EventRef, cluster: TrackedCluster): ViolationDetails | undefined;
}

/**
 * Checks all invariants over the events of a timeline, from workers, a simulator or a file. It remembers a bounded part of the
 * history, also of nodes that are gone, and records a skip where it has forgotten what a comparison needs.
 */
export class InvariantChecker {
  readonly #cluster: TrackedCluster;
  readonly #invariants: readonly Invariant[] = [
    new ElectionSafety(),
    new OneVote(),
    new LeaderAppendOnly(),
    new LogMatching(),
    new LeaderCompleteness(),
    new SessionExactlyOnce(),
    new StateMachineSafety(),
    new SnapshotEqualsLog(),
    new Monotonic(),
    new ConfigurationSafety(),
    new LeaseExclusivity(),
    new OnDiskFirst(),
    new NoHalt(),
  ];
  readonly #listeners = new Map<string, Listener[]>();
  readonly #continues: boolean;
  #index: number;
  #violations: readonly Violation[] = [];

  constructor(config: RunConfig, options: InvariantCheckerOptions = {}) {
    const { dropped = 0, world, only, isPartial = dropped > 0, findEvent, continues = false } = options;
    this.#continues = continues;
    this.#cluster = new TrackedCluster(config, isPartial, world, findEvent);
    this.#index = dropped;
    for (const invariant of this.#invariants) {
      if (only?.includes(invariant.name) === false) continue;
      for (const [type, check] of Object.entries(invariant.checks)) {
        const listeners = this.#listeners.get(type) ?? [];
        listeners.push({ invariant, check });
        this.#listeners.set(type, listeners);
      }
    }
  }

  /** The first violation. */
  get violation(): Violation | undefined {
    return this.#violations[0];
  }

  /** In the order of their events. The list is replaced when it grows. */
  get violations(): readonly Violation[] {
    return this.#violations;
  }

  /** The number of events of the run so far, including those before the first checked one. */
  get events(): number {
    return this.#index;
  }

  checkCount(name: InvariantName): number {
    return this.#coverageOf(name)?.checkCount ?? 0;
  }

  skipsOf(name: InvariantName): readonly Skip[] {
    return this.#coverageOf(name)?.skips ?? [];
  }

  #coverageOf(name: InvariantName): Coverage | undefined {
    return this.#invariants.find((invariant) => invariant.name === name)?.coverage;
  }

  /** Counts an event without checking it. */
  skip(): void {
    this.#index += 1;
  }

  /** Checks the next event and returns the violation, if it is the first one. Unless it `continues`, nothing is checked after that. */
  see(event: TimelineEvent): Violation | undefined {
    const hadViolation = this.#violations.length > 0;
    if (hadViolation && !this.#continues) return undefined;
    const at = { index: this.#index, event };
    this.#index += 1;
    for (const listener of this.#listeners.get(event.event.type) ?? []) {
      const details = listener.check(event.event, at, this.#cluster);
      if (details === undefined) continue;
      this.#record(listener.invariant.name, details, at);
      if (!this.#continues) return this.violation;
    }
    this.#cluster.apply(at);
    return hadViolation ? undefined : this.violation;
  }

  #record(invariant: InvariantName, details: ViolationDetails, at: EventRef): void {
    const { description, nodes, entries = [] } = details;
    const known = this.#violations.filter((violation) => violation.invariant === invariant);
    if (known.length >= MAX_VIOLATIONS_OF_ONE || known.some((other) => other.description === description)) return;
    const earlier = details.earlier === undefined ? undefined : this.#cluster.recall(details.earlier);
    const { section } = invariantCatalog[invariant];
    const events = earlier === undefined ? [at] : [earlier, at];
    const violation = { invariant, section, description, events, nodes: [...new Set(nodes)], entries };
    this.#violations = [...this.#violations, violation];
  }
}
