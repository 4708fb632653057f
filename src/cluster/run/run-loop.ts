import type { NodeId } from '../../raft/types.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import type { RunConfig } from '../../timeline/run/run.ts';
import { Timeline } from '../../timeline/timeline.ts';
import { type Breakpoint, describeBreakpoint } from '../../timeline/analysis/breakpoint.ts';
import { nodesOfRun, smallestLatencyUs } from '../../timeline/run/world.ts';
import {
  type BusyProgress,
  ChunkLoadError,
  type ClockStatus,
  type ClockTask,
  ClusterError,
  type ClusterNoticeCause,
  type ClusterUpdate,
  type ShownProgram,
} from '../cluster-control.ts';
import { ActionLog } from './action-log.ts';
import { commonPart } from '../../timeline/run/common-part.ts';
import { FrameClock, type FrameSource } from './clock.ts';
import { type Engine, type FastForward, type RestoredRun, type SubstituteRun, yieldToEventLoop } from './engine.ts';
import { InterimJournal } from './interim-journal.ts';
import {
  JournalWriter,
  type Recording,
  type RunJournal,
  type RunStart,
  type SavedRun,
  type SessionJournal,
} from './journal.ts';
import { RunHistory } from './run-history.ts';
import { findUsualSpeed, Pacer } from './pacer.ts';
import type { Slowdown } from './slowdown.ts';
import { Replay, RunSession, type SessionParts } from './run-session.ts';
import { errorMessage } from '../../base/errors.ts';

/** How long other work waits at most for a frame, and for a stretch of a jump ahead, in real milliseconds. */
const FRAME_WALL_MS = 12;
const JUMP_WALL_MS = 100;
/** The same while the picture stands still. */
const HIDDEN_WALL_MS = 40;

const taskPhrases: Readonly<Record<ClockTask, string>> = {
  starting: 'starting a new cluster',
  restoring: 'restoring the cluster',
  'fast-forwarding': 'fast-forwarding',
  'going-to-moment': 'going to that moment',
  'going-back': 'going back',
};

/** A recorded run that replaces the present one, and the moment to go to. */
export interface Rebuild {
  readonly seed: number;
  readonly config: RunConfig;
  readonly recording: Recording;
  readonly atUs: number;
  readonly task: ClockTask;
}

export interface RunLoopOptions {
  readonly seed: number;
  readonly config: RunConfig;
  /** A run of that seed and config to replay, instead of the one in the journal. */
  readonly recording?: Recording;
  readonly playing: boolean;
  readonly frames: FrameSource;
  /** The real clock, in milliseconds. */
  readonly wallMs: () => number;
  /** The moment of {@link wallMs} from which virtual time passes in a first cluster. By default its first frame. */
  readonly openedAtMs?: number;
  /** Runs before the first cluster starts. Resolves to a problem that the person should know of, if there is one. */
  readonly prepare?: () => Promise<string | undefined>;
  /** `cluster` names the databases of the engine's nodes. */
  readonly createEngine: (seed: number, config: RunConfig, cluster: string) => Engine;
  /** Prepares simulators for a jump to `untilUs`. Resolves to undefined if they are slower or impossible. */
  readonly fastForward?: (
    session: RunSession,
    untilUs: number,
    onProgress: (share: number) => void,
  ) => Promise<FastForward | undefined>;
  /** Prepares simulators for a replay from its start to `untilUs`. Resolves to undefined if they are slower or impossible. */
  readonly simulate?: (actionLog: ActionLog, replay: Replay, untilUs: number) => Promise<FastForward | undefined>;
  /** Waits before Undo or Redo rebuilds the run, so that the page can draw the result and take another press. */
  readonly waitForPresses?: () => Promise<void>;
  /** Restores a cluster after its page was closed. Left out if the engine stores nothing. */
  readonly restore?: (saved: SavedRun, onProgress: (share: number) => void) => Promise<RestoredRun | SubstituteRun>;
  /** Set if the nodes of the engines run a person's program. */
  readonly program?: ShownProgram;
  readonly journal?: RunJournal;
  readonly nameCluster: () => string;
  readonly deleteDatabases?: (cluster: string, nodes: readonly NodeId[]) => Promise<void>;
}

/**
 * Lets time pass in a run: frame by frame, or in jumps ahead. Its {@link RunSession} changes when another run starts
 * and after a fast-forward. Calls must not overlap.
 */
export class RunLoop {
  readonly clock: FrameClock;
  readonly history = new RunHistory();
  readonly pacer = new Pacer();
  session: RunSession;
  /** The number of callers that want another run, so that it is not worth restoring the saved one. */
  pendingReplacements = 0;
  /** The clock pauses at these events. */
  breakpoints: readonly Breakpoint[] = [];
  /** The moment at which the clock pauses, once. Microseconds. */
  pauseAtUs = Infinity;
  /** Set to end a jump ahead soon, and to start nothing more. */
  isClosed = false;
  readonly #options: RunLoopOptions;
  readonly #emit: (update: ClusterUpdate) => void;
  readonly #journal: JournalWriter;
  #task: ClockTask | undefined;
  /** Why the last frame was slow. */
  #slowdown: Slowdown | undefined;
  #busy: string | undefined;
  #progress: BusyProgress | undefined;
  /** Set while the simulator in the page stands in for the nodes. */
  #standIn: FastForward | undefined;
  #isJumpStopped = false;
  /** False while neither a pause nor a breakpoint may stop the jump. */
  #canPauseJump = true;

  constructor(options: RunLoopOptions, emit: (update: ClusterUpdate) => void) {
    this.#options = options;
    this.#emit = emit;
    this.clock = new FrameClock(options.playing);
    this.#journal = new JournalWriter(options.journal, options.wallMs, (message) =>
      this.notify('problem', message, { type: 'page' }),
    );
    this.session = this.#newSession(options.seed, options.config, options.recording);
  }

  get clockStatus(): ClockStatus {
    const { engine, actionLog, replay } = this.session;
    const { playing, speed, pace, isAuto } = this.clock;
    return {
      nowUs: engine.nowUs,
      playing,
      speed: isAuto ? findUsualSpeed(actionLog.config) : speed,
      ...(isAuto && { isAuto, slowdown: playing ? this.#slowdown : undefined }),
      pace,
      replay: replay && { untilUs: replay.recording.untilUs, actionsLeft: replay.actionsLeft },
      busy: this.#busy,
      task: this.#task,
      progress: this.#progress,
      undoable: actionLog.undo.top,
      undoBackToUs: actionLog.undo.backToUs,
      lastAction: actionLog.steps.top,
      redoable: this.history.redoable,
      breakpoints: this.breakpoints,
      ...(this.#options.program && { program: this.#options.program }),
    };
  }

  /** The update that shows the whole run. */
  get started(): ClusterUpdate {
    const { actionLog, timeline } = this.session;
    return { type: 'started', seed: actionLog.seed, config: actionLog.config, timeline, clock: this.clockStatus };
  }

  get #mustEndJump(): boolean {
    return this.#isJumpStopped || this.isClosed;
  }

  /** Ends a jump ahead where it is. Can be called at any time. */
  stopJump(): void {
    this.#isJumpStopped = true;
  }

  /** The same, except for a jump to a moment that the person has chosen in a recorded run. */
  pauseJump(): void {
    if (this.#canPauseJump) this.stopJump();
  }

  /** Plays the time since the last frame. Resolves to false if the machine was too slow for all of it. */
  async playFrame(): Promise<boolean> {
    const { engine, timeline, actionLog, replay } = this.session;
    const moment = { timeline, view: timeline.view, config: actionLog.config, nowUs: engine.nowUs };
    const plan = this.clock.isAuto ? this.pacer.plan(moment, replay?.nextUs) : undefined;
    this.#slowdown = plan?.slowdown;
    // A slow frame has little work, so it need not end with a window.
    const windowUs = this.#slowdown === undefined ? smallestLatencyUs(engine.world) : Infinity;
    const unplayed = this.clock.takeUnplayed(windowUs, plan?.speed);
    if (unplayed === undefined) return true;
    // Subscribers choose the next pause when they see the events of this one.
    const { session, pauseAtUs } = this;
    const fromUs = session.engine.nowUs;
    const plannedUs = plan?.untilUs ?? Infinity;
    const lengthUs = Math.min(unplayed.virtualUs, Math.max(1, plannedUs - fromUs));
    const untilUs = Math.min(fromUs + lengthUs, Math.max(fromUs, pauseAtUs));
    const isBreak = await session.runTo(untilUs, this.#options.wallMs() + FRAME_WALL_MS);
    const isPauseDue = session.engine.nowUs >= pauseAtUs;
    if (isPauseDue && this.pauseAtUs === pauseAtUs) this.pauseAtUs = Infinity;
    if (isBreak || isPauseDue) {
      this.clock.pause();
      this.#emit({ type: 'clock', clock: this.clockStatus });
      return true;
    }
    const share = (session.engine.nowUs - fromUs) / lengthUs;
    this.clock.note(unplayed.wallMs, share);
    this.#emit({ type: 'clock', clock: this.clockStatus });
    return share >= 1;
  }

  /** Replaces the run with a recorded one, and goes to a moment of it. */
  async rebuild({ seed, config, recording, atUs, task }: Rebuild): Promise<void> {
    await this.replace(seed, config, recording, task);
    await this.#goTo(atUs, task);
  }

  /**
   * Like {@link rebuild}, but a long run is replayed only by the simulator in the page, and only its new events are folded. That
   * simulator then stands in for the nodes until {@link startNodes}. Subscribers get the finished timeline, and `onEvents` the replay.
   */
  async rebuildEagerly(rebuild: Rebuild, onEvents: (events: readonly TimelineEvent[]) => void): Promise<void> {
    const { seed, config, recording, atUs, task } = rebuild;
    this.setBusy(task);
    const actionLog = new ActionLog(seed, config);
    const replay = new Replay(recording);
    const standIn = await this.#options.simulate?.(actionLog, replay, atUs);
    if (standIn === undefined) {
      await this.rebuild(rebuild);
      return;
    }
    const old = this.session;
    await this.dispose();
    const common = commonPart(old.run, { seed, config, actions: recording.actions, untilUs: atUs });
    const timeline = old.timeline.fork(config, common?.untilUs ?? 0);
    const parts = { cluster: this.#options.nameCluster(), engine: standIn.engine, actionLog, timeline, replay };
    const { wallMs } = this.#options;
    const silent = { onFailure: ignore, onBreak: ignore, breakpoints: () => [] };
    const hidden = new RunSession(parts, { ...silent, journal: undefined, wallMs, onShown: onEvents });
    await hidden.begin();
    this.#isJumpStopped = false;
    this.#canPauseJump = false;
    try {
      do {
        await hidden.runTo(atUs, wallMs() + HIDDEN_WALL_MS);
        this.setBusy(task, { share: hidden.engine.nowUs / Math.max(1, atUs), canStop: false });
        await yieldToEventLoop();
      } while (hidden.engine.nowUs < atUs && !this.#mustEndJump);
    } finally {
      this.#canPauseJump = true;
    }
    const journal = new InterimJournal(this.#journal, () => describeAsRecording(session));
    const session = this.#createSession(hidden.parts, journal);
    // A closed cluster has no journal any more.
    if (this.isClosed) return;
    await session.writeDown();
    this.#deleteDatabases(old);
    this.#standIn = standIn;
    this.#become(session);
  }

  /** Lets the workers replay the run while a simulator stands in for them. Resolves when {@link startNodes} will be quick. */
  async prepareNodes(): Promise<boolean> {
    const standIn = this.#standIn;
    standIn?.follow(this.session.actionLog.slice(0));
    await standIn?.caughtUp();
    return standIn !== undefined && standIn === this.#standIn;
  }

  /** Hands the run over from the simulator that stands in, if one does. */
  async startNodes(): Promise<void> {
    const standIn = this.#standIn;
    if (standIn === undefined) return;
    this.#standIn = undefined;
    const { parts } = this.session;
    standIn.follow(parts.actionLog.slice(0));
    // New names, because a page that is closed meanwhile replays the run on empty databases.
    const cluster = this.#options.nameCluster();
    this.session = this.#createSession({ ...parts, cluster, engine: await standIn.startNodes(cluster) });
    await this.session.begin();
  }

  /** Ends the nodes, and the workers that prepare to take over. */
  async dispose(): Promise<void> {
    this.#standIn?.dispose();
    this.#standIn = undefined;
    await this.session.engine.dispose();
  }

  /** Plays until a moment of a recorded run, without breakpoints. Pausing does not stop it anywhere else. */
  async #goTo(untilUs: number, task: ClockTask): Promise<void> {
    this.#canPauseJump = false;
    try {
      await this.jumpTo(untilUs, task);
    } finally {
      this.#canPauseJump = true;
    }
  }

  /** Plays as fast as possible until that moment or a breakpoint: in simulators if they are faster, otherwise on the nodes. */
  async jumpTo(untilUs: number, task: ClockTask): Promise<void> {
    this.#isJumpStopped = false;
    if (this.#standIn !== undefined) await this.startNodes();
    const { session } = this;
    session.show();
    const fastForward = await this.#options.fastForward?.(session, untilUs, (share) => {
      if (this.#mustEndJump) throw new ClusterError('The jump was stopped.');
      this.setBusy(task, { share, canStop: this.#canPauseJump }, `${taskPhrases[task]}: replaying the run so far`);
    });
    if (fastForward === undefined) await this.#playUntil(untilUs, task, JUMP_WALL_MS);
    else await this.#fastForward(fastForward, untilUs, task);
    this.setBusy(undefined);
  }

  /**
   * Plays the run in simulators while its nodes are paused, then starts new nodes from the result. Until then the
   * journal and the databases stay as they are, so that a page that is closed meanwhile restores the run from before
   * the jump.
   */
  async #fastForward(fastForward: FastForward, untilUs: number, task: ClockTask): Promise<void> {
    const before = this.session;
    this.session = this.#createSession({ ...before.parts, engine: fastForward.engine }, 'none');
    await this.#playUntil(untilUs, task, FRAME_WALL_MS, async () => {
      fastForward.follow(this.session.actionLog.slice(0));
      await yieldToEventLoop();
    });
    // The next session does not know the events that a breakpoint holds back.
    this.session.show();
    await before.engine.dispose();
    if (this.isClosed) {
      fastForward.dispose();
      return;
    }
    this.setBusy(task, undefined, 'starting the nodes from there');
    const cluster = this.#options.nameCluster();
    const engine = await fastForward.startNodes(cluster);
    this.session = this.#createSession({ ...this.session.parts, cluster, engine });
    await this.session.begin();
    this.#deleteDatabases(before);
  }

  /** Plays in stretches of `wallMs` real milliseconds, and calls `afterStretch` after each. */
  async #playUntil(
    untilUs: number,
    task: ClockTask,
    wallMs: number,
    afterStretch?: () => Promise<void>,
  ): Promise<void> {
    const { session } = this;
    const fromUs = session.engine.nowUs;
    do {
      const share = (session.engine.nowUs - fromUs) / Math.max(1, untilUs - fromUs);
      this.setBusy(task, { share, canStop: this.#canPauseJump });
      // At least once, because a replay may have actions at this very moment.
      const isStopped = await session.runTo(untilUs, this.#options.wallMs() + wallMs);
      await afterStretch?.();
      if (isStopped) {
        this.clock.pause();
        return;
      }
    } while (session.engine.nowUs < untilUs && !this.#mustEndJump);
  }

  async restoreOrStart(): Promise<void> {
    const { journal, openedAtMs, prepare, recording } = this.#options;
    try {
      const problem = prepare && (await prepare());
      if (problem !== undefined) this.notify('problem', problem, { type: 'page' });
      const loaded = recording === undefined ? await journal?.load() : undefined;
      if (loaded?.problem !== undefined) this.notify('problem', loaded.problem);
      const saved = loaded?.saved;
      if (saved !== undefined && (await this.#restore(saved))) return;
      await this.session.begin();
      if (saved === undefined && openedAtMs !== undefined) this.clock.countFrom(openedAtMs);
    } catch (error) {
      // The saved run is intact, so it must not be overwritten: a reload can restore it.
      if (error instanceof ChunkLoadError) this.#journal.stop();
      throw error;
    }
  }

  /** Continues a saved run. Resolves to false if that is impossible, or if a new cluster was requested meanwhile. */
  async #restore(saved: SavedRun): Promise<boolean> {
    const { restore } = this.#options;
    if (restore === undefined) return false;
    const task = 'restoring';
    let restored: RestoredRun | SubstituteRun;
    try {
      this.setBusy(task);
      restored = await restore(saved, (share) => {
        if (this.pendingReplacements > 0) throw new ClusterError('A new cluster was asked for.');
        this.setBusy(task, { share, canStop: false });
      });
    } catch (error) {
      if (error instanceof ChunkLoadError) throw error;
      this.setBusy(undefined);
      if (this.pendingReplacements === 0) {
        this.notify('problem', `The saved cluster cannot be restored, so a new one starts: ${errorMessage(error)}`);
      }
      return false;
    }
    if ('recording' in restored) await this.#substitute(saved, restored, task);
    else await this.#continue(saved, restored);
    return true;
  }

  /** The journal gets the whole recording first, so that a page that is closed meanwhile loses no key. */
  async #substitute(
    saved: SavedRun,
    { seed, config, recording, atUs, remark }: SubstituteRun,
    task: ClockTask,
  ): Promise<void> {
    await this.replace(seed, config, recording, task);
    this.#deleteDatabasesOf(saved.cluster, nodesOfRun(saved.run));
    await this.#goTo(atUs, task);
    this.notify('info', remark);
  }

  async #continue(saved: SavedRun, restored: RestoredRun): Promise<void> {
    const { engine, timeline, powerReturn, remark } = restored;
    await this.session.engine.dispose();
    const { cluster, run, marks } = saved;
    const actionLog = new ActionLog(run.seed, run.config);
    for (const [position, timed] of restored.actions.entries()) actionLog.add(timed, marks.get(position));
    if (saved.remark === undefined) this.#journal.resume(run.actions.length);
    // The journal gets the format of this version, so that the remark appears only once.
    else await this.#journal.begin({ cluster, run, recording: saved.recording, actions: actionLog.slice(0) });
    const replay = Replay.resume(saved, engine.nowUs);
    const session = this.#createSession({ cluster, engine, actionLog, timeline, replay });
    await session.writeDown();
    // The task lasts until the power is back, so that the screen never shows the stopped nodes as a fault to repair.
    this.#become(session, 'restoring');
    for (const message of [saved.remark, remark]) if (message !== undefined) this.notify('info', message);
    const { length } = timeline;
    try {
      if (powerReturn !== undefined) {
        await session.perform(powerReturn);
        await session.writeDown();
      }
    } finally {
      this.setBusy(undefined);
    }
    const difference = restored.compare(timeline.slice(length));
    if (difference !== undefined) this.notify('problem', difference);
  }

  /**
   * Starts a new cluster. Its databases have new names, so that it need not wait until the old ones are deleted. With
   * `task`, it stays busy for the jump that follows.
   */
  async replace(seed: number, config: RunConfig, recording?: Recording, task?: ClockTask): Promise<void> {
    this.setBusy(task ?? 'starting');
    const old = this.session;
    await this.dispose();
    this.#become(this.#newSession(seed, config, recording), task);
    await this.session.begin();
    this.#deleteDatabases(old);
  }

  #become(session: RunSession, task?: ClockTask): void {
    this.session = session;
    this.pacer.forgetSkip();
    this.pauseAtUs = Infinity;
    this.#task = task;
    this.#busy = task && taskPhrases[task];
    this.#progress = undefined;
    this.#emit(this.started);
  }

  /** Call it only when the journal names another cluster: until then a closed page is restored from these databases. */
  #deleteDatabases({ parts: { cluster, engine } }: RunSession): void {
    this.#deleteDatabasesOf(cluster, engine.world.nodes);
  }

  #deleteDatabasesOf(cluster: string, nodes: readonly NodeId[]): void {
    this.#options.deleteDatabases?.(cluster, nodes).catch((error: unknown) => {
      this.notify('info', `The old cluster's databases could not all be deleted: ${errorMessage(error)}`);
    });
  }

  #newSession(seed: number, config: RunConfig, recording?: Recording): RunSession {
    const cluster = this.#options.nameCluster();
    return this.#createSession({
      cluster,
      engine: this.#options.createEngine(seed, config, cluster),
      actionLog: new ActionLog(seed, config),
      timeline: new Timeline(config),
      replay: recording && new Replay(recording),
    });
  }

  #createSession(parts: SessionParts, journal: SessionJournal | 'none' = this.#journal): RunSession {
    return new RunSession(parts, {
      journal: journal === 'none' ? undefined : journal,
      wallMs: this.#options.wallMs,
      onShown: (events) => this.#emit({ type: 'events', events, clock: this.clockStatus }),
      onFailure: (reason, cause) => this.notify('problem', reason, cause),
      breakpoints: () => (this.#canPauseJump ? this.breakpoints : []),
      onBreak: (breakpoint) =>
        this.notify('info', `Paused: ${describeBreakpoint(breakpoint)}.`, {
          type: 'breakpoint',
          atUs: parts.engine.nowUs,
        }),
    });
  }

  /** Shows what keeps the cluster busy. */
  setBusy(task: ClockTask | undefined, progress?: BusyProgress, phrase = task && taskPhrases[task]): void {
    this.#task = task;
    this.#busy = phrase;
    this.#progress = progress;
    this.#emit({ type: 'clock', clock: this.clockStatus });
  }

  notify(level: 'info' | 'problem', message: string, cause?: ClusterNoticeCause): void {
    this.#emit({ type: 'notice', level, message, ...(cause && { cause }) });
  }
}

function ignore(): void {}

/** The run of a session as one that starts anew and replays everything. */
function describeAsRecording({ parts: { cluster, actionLog, engine, replay } }: RunSession): RunStart {
  const actions = [...actionLog.slice(0), ...(replay?.laterActions ?? [])];
  const untilUs = Math.max(engine.nowUs, replay?.recording.untilUs ?? 0);
  return { cluster, run: { ...actionLog.run(0), actions: [] }, recording: { untilUs, actions } };
}
