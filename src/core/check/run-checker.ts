import type { RecordedFailure } from '../timeline/describe/recorded-failure.ts';
import type { TimelineEvent } from '../timeline/events/event.ts';
import { hasAllRequests, type Provenance } from '../timeline/export/provenance.ts';
import { isStaleRead, MissedWrites } from '../timeline/requests/stale-reads.ts';
import type { Operation } from '../kv/command.ts';
import type { RunConfig } from '../run/run.ts';
import type { Timeline } from '../timeline/timeline.ts';
import {
  invariantCatalog,
  type InvariantName,
  invariantNames,
  type Violation,
} from './invariants/invariant-catalog.ts';
import { beginPeriod, type Skip } from './invariants/coverage.ts';
import { InvariantChecker } from './invariants/invariant-checker.ts';
import { RealInvariantChecker, realInvariantNames } from './invariants/real-invariant-checker.ts';
import type { HistoryOperation } from './linearizability/compiled-history.ts';
import {
  DEFAULT_SEARCH_LIMITS,
  LinearizabilityChecker,
  type LinearizabilityVerdict,
} from './linearizability/linearizability-checker.ts';
import { withMissedWrite } from './linearizability/missed-write-words.ts';

/** The number of events between two looks at the real clock. */
const SLICE_EVENTS = 512;
/** A longer search ends with the verdict "unknown", so that the page does not freeze. */
const LIVE_LIMITS = { ...DEFAULT_SEARCH_LIMITS, maxConfigurations: 50_000 };

type Checker = Pick<InvariantChecker, 'violation' | 'violations' | 'checkCount' | 'skipsOf'> & {
  readonly see: (event: TimelineEvent) => unknown;
};

interface CheckedProvenance extends Provenance {
  readonly invariants?: readonly InvariantName[] | undefined;
}

/** Where a timeline comes from. A run of our own simulated nodes has none of the fields. */
export interface RunOrigin {
  /** Set for a real cluster. */
  readonly real?: Pick<Provenance, 'deviceNames' | 'startedAt'> | undefined;
  /** Set for an opened file, with the invariants that its events allow to check. */
  readonly file?: Partial<CheckedProvenance> | undefined;
  /** Set for the nodes of another program. */
  readonly program?: { readonly invariants: readonly InvariantName[] } | undefined;
}

/** The live checks and the exports of a timeline both start from this, so that a saved file gets the verdict of its run. */
export function provenanceOf({ real, file, program }: RunOrigin): CheckedProvenance {
  if (real !== undefined) {
    return { origin: 'real', invariants: realInvariantNames, deviceNames: real.deviceNames, startedAt: real.startedAt };
  }
  if (program !== undefined) return { origin: 'program', invariants: program.invariants };
  const { origin = 'simulator', invariants, isPartial, examFailure, deviceNames, startedAt } = file ?? {};
  return { origin, invariants, isPartial, examFailure, deviceNames, startedAt };
}

/** Skips stale reads, because they promise nothing. */
export function createClientChecker({ reads }: RunConfig): LinearizabilityChecker {
  return new LinearizabilityChecker(LIVE_LIMITS, (operation) => !isStaleRead(operation, reads));
}

export interface RunReport {
  /** The index of the first event checked, counted from the start of the run. */
  readonly from: number;
  /** The number of events checked. */
  readonly events: number;
  /** The virtual time of the last event checked, microseconds. */
  readonly atUs: number;
  readonly violation: Violation | undefined;
  /** Covers the whole run: clients are not judged if `from` is above 0. */
  readonly verdict: LinearizabilityVerdict;
  /** The operation that no order explains. Its moments are indexes of the timeline. */
  readonly culprit: HistoryOperation | undefined;
  /** The acknowledged write that the culprit has missed. */
  readonly missedWrite: Operation | undefined;
  /** The number of ended requests that the verdict covers. */
  readonly ended: number;
  /** The number of requests that it leaves out, because the checker remembered too many. */
  readonly unwatched: number;
  readonly staleReads: StaleReads;
}

/** The reads that the verdict leaves out. */
export interface StaleReads {
  readonly count: number;
  /** How many of them missed a write that was acknowledged before they began. */
  readonly outdated: number;
  readonly lastMissed: Operation | undefined;
}

const noStaleReads: StaleReads = { count: 0, outdated: 0, lastMissed: undefined };

/**
 * Checks the invariants and the linearizability of one run as its timeline grows. Events that came earlier are checked a slice at
 * a time. If the timeline has dropped some of them, checking starts with the first one that it holds.
 */
export class RunChecker {
  readonly #timeline: Timeline;
  readonly #config: RunConfig;
  readonly isReal: boolean;
  /** Set for a file that ends with a failure of the exam, whether or not an invariant shows it. */
  readonly examFailure: RecordedFailure | undefined;
  readonly #provenance: CheckedProvenance;
  readonly #continues: boolean;
  #from: number;
  #seen = 0;
  /** Set once the invariants are no longer checked. */
  #gap: Skip | undefined;
  #invariants: Checker;
  #clients: LinearizabilityChecker;
  #verdict: LinearizabilityVerdict = { type: 'linearizable', configurations: 0 };
  #culprit: HistoryOperation | undefined;
  #missedWrite: Operation | undefined;
  readonly #missedWrites = new MissedWrites();
  #staleReads = noStaleReads;
  #judged = 0;
  #atUs = 0;

  /** With `continues` it checks on after the first violation. */
  constructor(
    timeline: Timeline,
    config: RunConfig,
    origin: RunOrigin = {},
    { continues = false }: { readonly continues?: boolean } = {},
  ) {
    this.#continues = continues;
    this.#timeline = timeline;
    this.#config = config;
    this.#provenance = provenanceOf(origin);
    this.isReal = this.#provenance.origin === 'real';
    this.examFailure = this.#provenance.examFailure;
    this.#from = timeline.first;
    this.#invariants = this.#createInvariantChecker();
    this.#clients = createClientChecker(this.#config);
  }

  get report(): RunReport {
    return {
      from: this.#from,
      events: this.#seen,
      atUs: this.#atUs,
      violation: this.#invariants.violation,
      verdict: this.#verdict,
      culprit: this.#culprit,
      missedWrite: this.#missedWrite,
      ended: this.#clients.history.ended,
      unwatched: this.#clients.history.missed,
      staleReads: this.#staleReads,
    };
  }

  /** The first violation, and the later ones if the checker continues. */
  get violations(): readonly Violation[] {
    return this.#invariants.violations;
  }

  get names(): readonly InvariantName[] {
    return this.#provenance.invariants ?? invariantNames;
  }

  /** Returns how often an invariant was put to the test. */
  checkCount(name: InvariantName): number {
    return this.#invariants.checkCount(name);
  }

  /** Returns when and why an invariant skipped comparisons. */
  skipsOf(name: InvariantName): readonly Skip[] {
    const skips = this.#invariants.skipsOf(name);
    return this.#gap === undefined ? skips : [...skips, this.#gap];
  }

  get judgesClients(): boolean {
    return hasAllRequests(this.#provenance);
  }

  get isBehind(): boolean {
    return this.#next < this.#timeline.length;
  }

  get #next(): number {
    return this.#from + this.#seen;
  }

  /** Checks new events at the end of the timeline, unless earlier ones have to be checked first. */
  take(events: readonly TimelineEvent[]): void {
    if (this.#next !== this.#timeline.length - events.length) return;
    for (const event of events) this.#see(event);
  }

  /** Catches up for `budgetMs` at most. */
  advance(budgetMs: number, nowMs: () => number): void {
    const untilMs = nowMs() + budgetMs;
    while (this.isBehind) {
      if (this.#timeline.first > this.#next) this.#restart();
      for (const event of this.#timeline.slice(this.#next, this.#next + SLICE_EVENTS)) this.#see(event);
      if (nowMs() >= untilMs) return;
    }
  }

  /** Checks the linearizability of the clients' history if a request has ended since the last call. */
  judge(): void {
    const { ended } = this.#clients.history;
    if (!this.#canJudgeClients || ended === this.#judged) return;
    this.#judged = ended;
    this.#verdict = this.#clients.verdict();
    if (this.#verdict.type !== 'not-linearizable' || this.#culprit !== undefined) return;
    this.#culprit = this.#clients.explain()?.culprit;
    this.#missedWrite = this.#culprit && this.#clients.findMissedWrite(this.#culprit);
    const { invokedAt, returnedAt } = this.#culprit ?? { invokedAt: -1, returnedAt: -1 };
    const index = returnedAt === Infinity ? invokedAt : returnedAt;
    const answer = this.#timeline.at(index);
    if (answer !== undefined) {
      const description = withMissedWrite('No order of the requests explains this answer.', this.#missedWrite);
      this.#mark(index, answer.atUs, 'Linearizability', description);
    }
  }

  #mark(index: number, atUs: number, property: string, description: string): void {
    this.#timeline.outline.addViolation({ atUs, index, property, description });
  }

  /** Without the first requests, the value of a key and the pending writes are unknown. */
  get #canJudgeClients(): boolean {
    return this.judgesClients && this.#from === 0;
  }

  #createInvariantChecker(): Checker {
    if (this.isReal) return new RealInvariantChecker(this.#config, this.#from, this.names, this.#continues);
    const { world } = this.#timeline.viewAfter(this.#from - 1);
    const isPartial = this.#from > 0 || this.#provenance.isPartial === true;
    const findEvent = (index: number): TimelineEvent | undefined => this.#timeline.at(index);
    return new InvariantChecker(this.#config, {
      dropped: this.#from,
      world,
      only: this.names,
      isPartial,
      findEvent,
      continues: this.#continues,
    });
  }

  #see(event: TimelineEvent): void {
    this.#seen += 1;
    this.#atUs = event.atUs;
    const known = this.violations.length;
    if (this.#gap === undefined) this.#invariants.see(event);
    const violation = this.violations[known];
    if (violation !== undefined) {
      this.#mark(this.#next - 1, event.atUs, invariantCatalog[violation.invariant].title, violation.description);
    }
    if (!this.#canJudgeClients) return;
    this.#clients.see(event);
    this.#countStaleRead(event);
  }

  #countStaleRead(timed: TimelineEvent): void {
    const { event } = timed;
    const before = this.#staleReads;
    const missed = this.#missedWrites.see(timed);
    if (missed !== undefined) this.#staleReads = { ...before, outdated: before.outdated + 1, lastMissed: missed };
    else if (event.type === 'request-submitted' && isStaleRead(event.operation, this.#config.reads)) {
      this.#staleReads = { ...before, count: before.count + 1 };
    }
  }

  /** The timeline has dropped events that were not checked yet. */
  #restart(): void {
    this.#from = this.#timeline.first;
    this.#seen = 0;
    this.#staleReads = noStaleReads;
    this.#judged = 0;
    // A checker that has missed events would report violations that are none, so it only keeps what it has found.
    if (this.violations.length === 0) this.#invariants = this.#createInvariantChecker();
    else this.#gap ??= beginPeriod({ type: 'dropped-events' }, this.#atUs);
    if (this.#verdict.type !== 'not-linearizable') this.#clients = createClientChecker(this.#config);
  }
}
