import type { EventBody, TimelineEvent } from '../../timeline/events/event.ts';
import type { RunConfig } from '../../timeline/run/run.ts';
import type { World } from '../../timeline/run/world.ts';
import { ConfigurationSafety } from './configuration-safety.ts';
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
}

interface Listener {
  readonly invariant: Invariant;
  check(event: EventBody, at: EventRef, cluster: TrackedCluster): ViolationDetails | undefined;
}

/**
 * Checks all invariants over the events of a timeline, from workers, a simulator or a file. It remembers a bounded part of the
 * history, also of nodes that are gone, and does not judge what it has forgotten.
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
  #index: number;
  #violation: Violation | undefined;

  constructor(config: RunConfig, options: InvariantCheckerOptions = {}) {
    const { dropped = 0, world, only, isPartial = dropped > 0, findEvent } = options;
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
    return this.#violation;
  }

  /** The number of events of the run so far, including those before the first checked one. */
  get events(): number {
    return this.#index;
  }

  checkCount(name: InvariantName): number {
    return this.#invariants.find((invariant) => invariant.name === name)?.checkCount ?? 0;
  }

  /** Counts an event without checking it. */
  skip(): void {
    this.#index += 1;
  }

  /** Checks the next event and returns the violation, if it is the first one. After a violation, nothing more is checked. */
  see(event: TimelineEvent): Violation | undefined {
    if (this.#violation !== undefined) return undefined;
    const at = { index: this.#index, event };
    this.#index += 1;
    for (const listener of this.#listeners.get(event.event.type) ?? []) {
      const details = listener.check(event.event, at, this.#cluster);
      if (details === undefined) continue;
      const { name } = listener.invariant;
      const { description, nodes, entries = [] } = details;
      const earlier = details.earlier === undefined ? undefined : this.#cluster.recall(details.earlier);
      this.#violation = {
        invariant: name,
        section: invariantCatalog[name].section,
        description,
        events: earlier === undefined ? [at] : [earlier, at],
        nodes: [...new Set(nodes)],
        entries,
      };
      return this.#violation;
    }
    this.#cluster.apply(at);
    return undefined;
  }
}
