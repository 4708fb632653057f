import { useEffect, useState, useSyncExternalStore } from 'react';
import type { ClockStatus, ClusterControl, ClusterUpdate, OpenedFile } from '../../../cluster/cluster-control.ts';
import { type FrameScheduler, useActions, useControl, usePlaygroundStore, useScheduler } from '../hooks.ts';
import type { PlaygroundActions, PlaygroundStore } from '../store.ts';
import { type InvariantName, invariantNames, type Violation } from '../../../check/invariants/invariant-catalog.ts';
import { InvariantChecker } from '../../../check/invariants/invariant-checker.ts';
import {
  DEFAULT_SEARCH_LIMITS,
  LinearizabilityChecker,
  type Verdict,
} from '../../../check/linearizability/linearizability-checker.ts';
import type { HistoryOperation } from '../../../check/linearizability/compiled-history.ts';
import type { NodeId } from '../../../raft/types.ts';
import type { EventBody, TimelineEvent } from '../../../timeline/event.ts';
import type { RunConfig } from '../../../timeline/run.ts';
import type { Timeline } from '../../../timeline/timeline.ts';

/** The share of a frame that catching up can take, in milliseconds. */
const BUDGET_MS = 4;
/** The interval at which client histories are judged and listeners are called, in real milliseconds. */
const INTERVAL_MS = 250;

interface RunMonitorOptions {
  /** The cluster shown first; see {@link RunMonitor.watch}. */
  readonly control: ClusterControl;
  readonly actions: Pick<PlaygroundActions, 'attempt' | 'show' | 'rewind'>;
  readonly scheduler: FrameScheduler;
  readonly wallMs: () => number;
}

/**
 * Checks every event of the run on the screen. The first violation of a run stops the clock, opens the panel, and shows the cluster
 * just after the event that violates the invariant.
 */
export class RunMonitor {
  readonly #options: RunMonitorOptions;
  readonly #listeners = new Set<() => void>();
  #control: ClusterControl | undefined;
  #unsubscribe: () => void = () => undefined;
  #run: RunChecker | undefined;
  #hasReported = false;
  /** The index of the violating event, until the clock has stopped. */
  #toShow: number | undefined;
  #isPlaying = false;
  #publishedMs = -Infinity;
  #revision = 0;

  constructor(options: RunMonitorOptions) {
    this.#options = options;
    this.watch(options.control);
    options.scheduler.add('read', () => this.#tick());
  }

  /** Switches to another cluster: a page can attach to a real one, and return to its own. */
  watch(control: ClusterControl): void {
    if (control === this.#control) return;
    this.#unsubscribe();
    this.#control = control;
    this.#unsubscribe = control.subscribe((update) => this.#take(update));
  }

  /** Undefined before there is a cluster. */
  get run(): RunChecker | undefined {
    return this.#run;
  }

  get hasViolation(): boolean {
    const report = this.#run?.report;
    return report !== undefined && (report.violation !== undefined || report.verdict.type === 'not-linearizable');
  }

  /** Rises a few times a second while the run continues. */
  get revision(): number {
    return this.#revision;
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #take(update: ClusterUpdate): void {
    if (update.type === 'started') {
      this.#run = new RunChecker(update.timeline, update.config, update.clock);
      this.#hasReported = false;
      this.#toShow = undefined;
      this.#publish();
    } else if (update.type === 'events') {
      this.#run?.take(update.events);
      this.#reportViolation();
    }
    if (update.type !== 'notice') this.#isPlaying = update.clock.playing;
  }

  #tick(): void {
    const { wallMs, actions } = this.#options;
    if (this.#toShow !== undefined && !this.#isPlaying) {
      actions.rewind(this.#toShow);
      this.#toShow = undefined;
    }
    if (this.#run?.isBehind === true) this.#run.advance(BUDGET_MS, wallMs);
    const isDue = wallMs() - this.#publishedMs >= INTERVAL_MS;
    if (isDue) this.#run?.judge();
    this.#reportViolation();
    if (isDue) this.#publish();
  }

  #publish(): void {
    this.#publishedMs = this.#options.wallMs();
    this.#revision += 1;
    for (const listener of this.#listeners) listener();
  }

  #reportViolation(): void {
    const control = this.#control;
    if (control === undefined || this.#hasReported || !this.hasViolation) return;
    this.#hasReported = true;
    this.#toShow = this.#run?.report.violation?.events.at(-1)?.index;
    const { actions } = this.#options;
    actions.attempt(() => control.pause());
    actions.show('invariants');
    this.#publish();
  }
}

/** One for each playground, because the checks continue while the panel is closed. */
const monitors = new WeakMap<PlaygroundStore, RunMonitor>();

/** Returns the monitor of this playground, and redraws a few times a second. */
export function useRunMonitor(): RunMonitor {
  const store = usePlaygroundStore();
  const control = useControl();
  const actions = useActions();
  const scheduler = useScheduler();
  const [monitor] = useState(() => {
    const known =
      monitors.get(store) ?? new RunMonitor({ control, actions, scheduler, wallMs: () => performance.now() });
    monitors.set(store, known);
    return known;
  });
  useEffect(() => monitor.watch(control), [monitor, control]);
  const [subscribe] = useState(() => (listener: () => void) => monitor.subscribe(listener));
  useSyncExternalStore(subscribe, () => monitor.revision);
  return monitor;
}

/** The number of events between two looks at the real clock. */
const SLICE_EVENTS = 512;
/** A longer search ends with the verdict "unknown", so that the page does not freeze. */
const LIVE_LIMITS = { ...DEFAULT_SEARCH_LIMITS, maxConfigurations: 50_000 };

type Checker = Pick<InvariantChecker, 'violation' | 'checkCount'> & { readonly see: (event: TimelineEvent) => unknown };

export interface RunReport {
  /** The index of the first event checked, counted from the start of the run. */
  readonly from: number;
  /** The number of events checked. */
  readonly events: number;
  /** The virtual time of the last event checked, microseconds. */
  readonly atUs: number;
  readonly violation: Violation | undefined;
  /** Covers the whole run: clients are not judged if `from` is above 0. */
  readonly verdict: Verdict;
  /** The operation that no order explains. Its moments are indexes of the timeline. */
  readonly culprit: HistoryOperation | undefined;
  /** The number of requests that ended. */
  readonly ended: number;
}

/**
 * Checks the invariants and the linearizability of one run as its timeline grows. Events that came earlier are checked a slice at
 * a time. If the timeline has dropped some of them, checking starts with the first one that it holds.
 */
export class RunChecker {
  readonly #timeline: Timeline;
  readonly #config: RunConfig;
  readonly isReal: boolean;
  readonly #file: OpenedFile | undefined;
  #from: number;
  #seen = 0;
  #invariants: Checker;
  #clients: LinearizabilityChecker;
  #verdict: Verdict = { type: 'linearizable', configurations: 0 };
  #culprit: HistoryOperation | undefined;
  #ended = 0;
  #judged = 0;
  #atUs = 0;

  /** `real` or `file` is set if the timeline is that of a real cluster or an opened file. */
  constructor(timeline: Timeline, config: RunConfig, { real, file }: Pick<ClockStatus, 'real' | 'file'> = {}) {
    this.#timeline = timeline;
    this.#config = config;
    this.isReal = real !== undefined;
    this.#file = file;
    this.#from = timeline.first;
    this.#invariants = this.#createInvariantChecker();
    this.#clients = this.#createClientChecker();
  }

  get report(): RunReport {
    return {
      from: this.#from,
      events: this.#seen,
      atUs: this.#atUs,
      violation: this.#invariants.violation,
      verdict: this.#verdict,
      culprit: this.#culprit,
      ended: this.#ended,
    };
  }

  get names(): readonly InvariantName[] {
    return this.isReal ? realInvariantNames : (this.#file?.invariants ?? invariantNames);
  }

  /** Returns how often an invariant was put to the test. */
  checkCount(name: InvariantName): number {
    return this.#invariants.checkCount(name);
  }

  /** False for a real cluster, because this page does not hear of all its clients, and for a file that lacks events. */
  get judgesClients(): boolean {
    return !this.isReal && this.#file?.isPartial !== true;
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
    if (!this.#canJudgeClients || this.#ended === this.#judged) return;
    this.#judged = this.#ended;
    this.#verdict = this.#clients.verdict();
    if (this.#verdict.type !== 'not-linearizable' || this.#culprit !== undefined) return;
    this.#culprit = this.#clients.explain()?.culprit;
    const { invokedAt, returnedAt } = this.#culprit ?? { invokedAt: -1, returnedAt: -1 };
    const index = returnedAt === Infinity ? invokedAt : returnedAt;
    const answer = this.#timeline.at(index);
    if (answer !== undefined) this.#mark(index, answer.atUs, 'No order of the requests explains this answer.');
  }

  #mark(index: number, atUs: number, description: string): void {
    this.#timeline.outline.addViolation({ atUs, index, description });
  }

  /** Without the first requests, the value of a key and the pending writes are unknown. */
  get #canJudgeClients(): boolean {
    return this.judgesClients && this.#from === 0;
  }

  #createInvariantChecker(): Checker {
    if (this.isReal) return new RealInvariantChecker(this.#config, this.#from);
    const { world } = this.#timeline.viewAfter(this.#from - 1);
    const isPartial = this.#from > 0 || this.#file?.isPartial === true;
    const findEvent = (index: number): TimelineEvent | undefined => this.#timeline.at(index);
    return new InvariantChecker(this.#config, { dropped: this.#from, world, only: this.names, isPartial, findEvent });
  }

  /** Skips stale reads, because they promise nothing. */
  #createClientChecker(): LinearizabilityChecker {
    const { reads } = this.#config;
    return new LinearizabilityChecker(
      LIVE_LIMITS,
      (operation) => operation.type !== 'get' || (operation.mode ?? reads) !== 'stale',
    );
  }

  #see(event: TimelineEvent): void {
    this.#seen += 1;
    this.#atUs = event.atUs;
    const hadViolation = this.#invariants.violation !== undefined;
    this.#invariants.see(event);
    const { violation } = this.#invariants;
    if (!hadViolation && violation !== undefined) this.#mark(this.#next - 1, event.atUs, violation.description);
    if (this.#canJudgeClients) this.#clients.see(event);
    if (event.event.type === 'request-ended') this.#ended += 1;
  }

  /** The timeline has dropped events that were not checked yet. */
  #restart(): void {
    this.#from = this.#timeline.first;
    this.#seen = 0;
    this.#ended = 0;
    this.#judged = 0;
    if (this.#invariants.violation === undefined) this.#invariants = this.#createInvariantChecker();
    if (this.#verdict.type !== 'not-linearizable') this.#clients = this.#createClientChecker();
  }
}

/** The invariants that need neither the order of events on different nodes nor events before the page attached. */
const realInvariantNames: readonly InvariantName[] = ['election-safety', 'state-machine-safety', 'no-halt'];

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
  readonly #progress = new Map<NodeId, Progress>();
  #checker: InvariantChecker;
  #index: number;

  /** `first` is the timeline's index of the first event to come. */
  constructor(config: RunConfig, first: number) {
    this.#config = config;
    this.#index = first;
    this.#checker = this.#createChecker();
  }

  get violation(): Violation | undefined {
    return this.#checker.violation;
  }

  checkCount(name: InvariantName): number {
    return this.#checker.checkCount(name);
  }

  see(event: TimelineEvent): void {
    this.#recordProgress(event);
    if (realEventTypes.has(event.event.type)) this.#checker.see(event);
    else this.#checker.skip();
    this.#index += 1;
  }

  #createChecker(): InvariantChecker {
    return new InvariantChecker(this.#config, { dropped: this.#index, only: realInvariantNames });
  }

  #recordProgress({ actor, event }: TimelineEvent): void {
    const known = this.#progress.get(actor) ?? { term: 0, applied: 0 };
    if (event.type === 'became-leader') this.#progress.set(actor, { ...known, term: event.term });
    else if (event.type === 'applied') this.#progress.set(actor, { ...known, applied: event.entry.index });
    else if (event.type === 'state-report') {
      const { term, base, entries } = event.report;
      // A node that knows less than before has lost its disk: this is another cluster with the same name.
      const hasLostDisk = term < known.term || base.index + entries.length < known.applied;
      if (hasLostDisk && this.violation === undefined) {
        this.#progress.clear();
        this.#checker = this.#createChecker();
      }
      this.#progress.set(actor, { term, applied: 0 });
    }
  }
}
