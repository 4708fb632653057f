import { errorMessage } from '../../../core/base/errors.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { type Breakpoint, describeBreakpoint } from '../breakpoint.ts';
import type { RunConfig } from '../../../core/run/run.ts';
import { createTimeline } from '../create-timeline.ts';
import type { BusyProgress, ClockStatus, ClockTask, MissingRun } from '../clock-status.ts';
import type { ClusterNoticeCause, ClusterUpdate } from '../cluster-update.ts';
import { ActionLog } from './action-log.ts';
import { FramePlayer } from './frame-player.ts';
import { JournalWriter, type SessionJournal } from './journal-writer.ts';
import type { Recording, RunMoment } from './journal.ts';
import { findUsualSpeed } from './pacer.ts';
import { RunHistory } from './run-history.ts';
import type { RunOptions } from './run-options.ts';
import { Replay, RunSession, type SessionParts } from './run-session.ts';

export const taskPhrases: Readonly<Record<ClockTask, string>> = {
  starting: 'starting a new cluster',
  restoring: 'restoring the cluster',
  'fast-forwarding': 'fast-forwarding',
  'going-to-moment': 'going to that moment',
  'going-back': 'going back',
};

type RunState =
  | { readonly type: 'opening' | 'closed' }
  | { readonly type: 'on-nodes' | 'simulated'; readonly journal: SessionJournal }
  | { readonly type: 'rebuilding'; readonly target: RunMoment; readonly saved: Promise<void> };

/**
 * Holds the present {@link RunSession}, and tells subscribers about it. Its state decides what a reload finds:
 *
 *     state        who plays                     the journal holds
 *     opening      nothing yet                   the run of the page before, unchanged
 *     on-nodes     the nodes                     the actions so far, and the name of the nodes' databases
 *     simulated    a simulator in the page       all actions and the clock
 *     rebuilding   either, on the way to a       all actions of the target and its moment
 *                  target that the person chose
 *     closed       nothing                       possibly another run
 *
 * So a reload returns to what the person saw or chose last. Each change of state replaces the journal in one transaction, and
 * databases are deleted only afterwards. A session writes only in `on-nodes` and `simulated`. A frame or a hand-over that ends
 * after a press of Undo therefore cannot overwrite the target.
 */
export class RunLoop {
  readonly options: RunOptions;
  readonly frames: FramePlayer;
  readonly history = new RunHistory();
  /** The clock pauses at these events. */
  breakpoints: readonly Breakpoint[] = [];
  isDeliveringAll = false;
  readonly #emit: (update: ClusterUpdate) => void;
  readonly #journal: JournalWriter;
  #session: RunSession;
  #state: RunState = { type: 'opening' };
  #missingRun: MissingRun | undefined;
  #work: Pick<ClockStatus, 'busy' | 'task' | 'progress'> = { busy: undefined, task: undefined, progress: undefined };

  constructor(options: RunOptions, emit: (update: ClusterUpdate) => void) {
    this.options = options;
    this.#emit = emit;
    if (options.journal !== undefined && options.recording === undefined) this.#missingRun = 'awaited';
    this.frames = new FramePlayer(options, () => emit({ type: 'clock', clock: this.clockStatus }));
    this.#journal = new JournalWriter(options, (message) => this.notify('problem', message, { type: 'page' }));
    this.#session = this.#createSession(this.createParts(options.seed, options.config, options.recording));
  }

  get session(): RunSession {
    return this.#session;
  }

  get state(): RunState['type'] {
    return this.#state.type;
  }

  get isClosed(): boolean {
    return this.state === 'closed';
  }

  get clockStatus(): ClockStatus {
    const { engine, actionLog, replay } = this.session;
    const { playing, speed, pace, isAuto } = this.frames.clock;
    return {
      nowUs: engine.nowUs,
      playing,
      speed: isAuto ? findUsualSpeed(actionLog.config) : speed,
      ...(isAuto && { isAuto, slowdown: playing ? this.frames.slowdown : undefined }),
      pace,
      replay: replay && { untilUs: replay.recording.untilUs, actionsLeft: replay.actionsLeft },
      ...this.#work,
      ...(this.#missingRun && { missingRun: this.#missingRun }),
      ...(this.isDeliveringAll && { isDeliveringAll: true }),
      undoable: actionLog.undo.top,
      undoBackToUs: actionLog.undo.backToUs,
      lastAction: actionLog.steps.top,
      redoable: this.history.redoable?.action,
      undoableGroup: actionLog.undo.last?.group,
      lastGroup: actionLog.steps.last?.group,
      redoableGroup: this.history.redoable?.group,
      breakpoints: this.breakpoints,
      ...(this.options.program && { program: this.options.program }),
    };
  }

  /** The update that shows the whole run. */
  get started(): ClusterUpdate {
    const { actionLog, timeline } = this.session;
    return { type: 'started', seed: actionLog.seed, config: actionLog.config, timeline, clock: this.clockStatus };
  }

  /** Enters `on-nodes` or `simulated`: replaces the journal with the present session, which then writes to it. */
  async saveSession(): Promise<void> {
    if (this.isClosed) return;
    const session = this.#session;
    const { cluster } = session.parts;
    const journal =
      cluster === undefined ? this.#journal.followSimulator(session) : this.#journal.followNodes(session, cluster);
    this.#enter({ type: cluster === undefined ? 'simulated' : 'on-nodes', journal });
    await journal.write();
  }

  /** Enters `on-nodes` with a restored session, of which the journal holds that many actions. */
  resumeSession(cluster: string, written: number): void {
    if (this.isClosed) return;
    this.#enter({ type: 'on-nodes', journal: this.#journal.followNodes(this.#session, cluster, written) });
  }

  /** Enters `rebuilding`. Can be called at any time. Resolves when the journal holds the target. */
  async setTarget(target: RunMoment): Promise<void> {
    if (this.isClosed) return;
    const state = this.#state;
    const saved =
      state.type === 'rebuilding' && state.target === target ? state.saved : this.#journal.saveMoment(target);
    this.#enter({ type: 'rebuilding', target, saved });
    await saved;
  }

  /** Leaves `rebuilding`, unless the person has chosen another target meanwhile. */
  async arriveAt(target: RunMoment): Promise<void> {
    if (this.#state.type === 'rebuilding' && this.#state.target === target) await this.saveSession();
  }

  /** Continues the run on another engine: a simulator, or nodes with the databases of `cluster`. */
  async changeEngine(change: Pick<SessionParts, 'engine' | 'cluster'>): Promise<void> {
    this.#session = this.#createSession({ ...this.#session.parts, ...change });
    if ('journal' in this.#state) await this.saveSession();
  }

  /** Ends a jump ahead soon, and lets nothing more start. */
  close(): void {
    this.#state = { type: 'closed' };
  }

  /** Shows another run. With `task`, the cluster stays busy. */
  show(parts: SessionParts, task?: ClockTask): RunSession {
    this.#session = this.#createSession(parts);
    this.frames.pacer.forgetSkip();
    this.frames.pauseAtUs = Infinity;
    this.#work = { busy: task && taskPhrases[task], task, progress: undefined };
    this.#emit(this.started);
    return this.#session;
  }

  /** A run at its start. Its databases have new names, so that it need not wait until the old ones are deleted. */
  createParts(seed: number, config: RunConfig, recording?: Recording): SessionParts {
    const cluster = this.options.nameCluster();
    return {
      cluster,
      engine: this.options.createEngine(seed, config, cluster),
      actionLog: new ActionLog(seed, config),
      timeline: createTimeline(config),
      replay: recording && new Replay(recording),
    };
  }

  /** Call it only after a change of state, because until then a reload needs these databases. */
  deleteDatabases(cluster: string | undefined, nodes: readonly NodeId[]): void {
    if (cluster === undefined || this.isClosed) return;
    this.options.deleteDatabases?.(cluster, nodes).catch((error: unknown) => {
      this.notify('info', `The old cluster's databases could not all be deleted: ${errorMessage(error)}`);
    });
  }

  /** Tells subscribers that the session is no longer a placeholder for the saved run, or that it stays one. */
  endWaitForRun(missingRun?: 'failed'): void {
    if (this.#missingRun !== 'awaited') return;
    this.#missingRun = missingRun;
    this.#emit({ type: 'clock', clock: this.clockStatus });
  }

  /** Shows what keeps the cluster busy. */
  setBusy(task: ClockTask | undefined, progress?: BusyProgress, busy = task && taskPhrases[task]): void {
    this.#work = { busy, task, progress };
    this.#emit({ type: 'clock', clock: this.clockStatus });
  }

  notify(level: 'info' | 'problem', message: string, cause?: ClusterNoticeCause): void {
    this.#emit({ type: 'notice', level, message, ...(cause && { cause }) });
  }

  reportBreak(breakpoint: Breakpoint): void {
    const atUs = this.session.engine.nowUs;
    this.notify('info', `Paused: ${describeBreakpoint(breakpoint)}.`, { type: 'breakpoint', atUs });
  }

  #enter(state: RunState): void {
    // Until the journal is replaced, a reload returns to the end of the old state.
    if ('journal' in this.#state) this.#state.journal.saveClock();
    this.#state = state;
  }

  #createSession(parts: SessionParts): RunSession {
    return new RunSession(parts, {
      journal: () => ('journal' in this.#state ? this.#state.journal : undefined),
      wallMs: this.options.wallMs,
      onShown: (events) => this.#emit({ type: 'events', events, clock: this.clockStatus }),
      onFailure: (reason, cause) => this.notify('problem', reason, cause),
      breakpoints: () => (this.state === 'rebuilding' ? [] : this.breakpoints),
      onBreak: (breakpoint) => this.reportBreak(breakpoint),
    });
  }
}
