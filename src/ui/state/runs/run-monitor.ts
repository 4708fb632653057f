import { RunChecker } from '../../../core/check/run-checker.ts';
import type { RunControl } from '../../../play/control/run-control.ts';
import type { ClusterUpdate } from '../../../play/control/cluster-update.ts';
import { isSameData } from '../../../core/run/world.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import type { PlaygroundActions } from '../store.ts';
import type { FrameScheduler } from '../frame-scheduler.ts';
import { interruptedRuns } from './interrupted-runs.ts';
import { toldUntilUs } from './told-past.ts';

/** The share of a frame that catching up can take, in milliseconds. */
const BUDGET_MS = 4;
/** The interval at which client histories are judged and listeners are called, in real milliseconds. */
const INTERVAL_MS = 250;

interface RunMonitorOptions {
  /** The cluster shown first; see {@link RunMonitor.watch}. */
  readonly control: RunControl;
  readonly actions: Pick<PlaygroundActions, 'attempt' | 'show' | 'rewind'>;
  readonly scheduler: FrameScheduler;
  readonly wallMs: () => number;
  /** True while a violation must not interrupt the run, because a challenge asks for damage, or the run is there to show it. */
  readonly isQuiet?: () => boolean;
  /** True while the interruption must wait, because pasted lines still run at the live end. */
  readonly isHeld?: () => boolean;
}

/**
 * Checks every event of the run on the screen. The first violation of a run stops the clock, opens the panel, and shows the cluster
 * just after the event that violates the invariant. If the run continues, later violations are only listed.
 */
export class RunMonitor {
  readonly #options: RunMonitorOptions;
  readonly #listeners = new Set<() => void>();
  #control: RunControl | undefined;
  #unsubscribe: () => void = () => undefined;
  #run: RunChecker | undefined;
  #timeline: Timeline | undefined;
  #hasReported = false;
  /** The index of the violating event, until the clock has stopped. */
  #toShow: number | undefined;
  /** The violation that was reported last. A branch or an undo replays it, and must not stop there again. */
  #reported: unknown;
  #isPlaying = false;
  /** True if something has happened since the clients were last judged and the listeners called. */
  #hasNews = false;
  #publishedMs = -Infinity;
  #revision = 0;

  constructor(options: RunMonitorOptions) {
    this.#options = options;
    this.watch(options.control);
    options.scheduler.add('read-panels', () => this.#tick());
  }

  /** Switches to another cluster: a page can attach to a real one, and return to its own. */
  watch(control: RunControl): void {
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
    return this.#hasFoundViolation || this.#run?.examFailure !== undefined;
  }

  /** A file with a failure of the exam opens at that failure, so only what the checks find has to interrupt. */
  get #hasFoundViolation(): boolean {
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
    this.#hasNews = true;
    this.#options.scheduler.wake();
    if (update.type === 'started') {
      this.#run = new RunChecker(update.timeline, update.config, update.clock, { continues: true });
      this.#timeline = update.timeline;
      this.#hasReported = false;
      if (update.clock.task === undefined) this.#reported = undefined;
      this.#toShow = undefined;
      this.#publish();
    } else if (update.type === 'events') {
      this.#run?.take(update.events);
      this.#reportViolation();
    }
    if (update.type !== 'notice') this.#isPlaying = update.clock.playing;
  }

  /** Returns true while work is left. */
  #tick(): boolean {
    const { wallMs, actions } = this.#options;
    if (this.#toShow !== undefined && !this.#isPlaying) {
      actions.rewind(this.#toShow);
      this.#toShow = undefined;
    }
    if (this.#run?.isBehind === true) this.#run.advance(BUDGET_MS, wallMs);
    const isDue = this.#hasNews && wallMs() - this.#publishedMs >= INTERVAL_MS;
    if (isDue) {
      this.#hasNews = this.#run?.isBehind === true;
      this.#run?.judge();
    }
    this.#reportViolation();
    if (isDue) this.#publish();
    return this.#hasNews || this.#toShow !== undefined || (this.#hasFoundViolation && !this.#hasReported);
  }

  #publish(): void {
    this.#publishedMs = this.#options.wallMs();
    this.#revision += 1;
    for (const listener of this.#listeners) listener();
  }

  #isTold(): boolean {
    const timeline = this.#timeline;
    if (timeline === undefined) return false;
    const index = this.#run?.report.violation?.events.at(-1)?.index ?? timeline.length - 1;
    return (timeline.at(index)?.atUs ?? Infinity) <= (toldUntilUs.get(timeline) ?? -1);
  }

  #reportViolation(): void {
    const control = this.#control;
    if (control === undefined || this.#hasReported || !this.#hasFoundViolation) return;
    if (this.#options.isHeld?.() === true) return;
    this.#hasReported = true;
    const { violation, culprit } = this.#run?.report ?? {};
    const isKnown = isSameData(violation ?? culprit, this.#reported) && this.#reported !== undefined;
    this.#reported = violation ?? culprit;
    if (isKnown || this.#isTold() || this.#options.isQuiet?.() === true) return;
    this.#toShow = this.#run?.report.violation?.events.at(-1)?.index;
    const { actions } = this.#options;
    if (this.#timeline !== undefined) interruptedRuns.add(this.#timeline);
    actions.attempt(() => control.pause());
    actions.show('invariants');
    this.#publish();
  }
}
