import { isClientActor } from '../../../core/run/client-actor.ts';
import type { Action } from '../../../core/run/action.ts';
import type { Breakpoint } from '../breakpoint.ts';
import { type TimelineEvent, withoutRecord } from '../../../core/timeline/events/event.ts';
import { MAX_RUN_US, MAX_SEED, type Run, RUN_TIME_LIMIT, type RunConfig } from '../../../core/run/run.ts';
import { inverseOf } from '../../../core/run/inverse.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import type { World } from '../../../core/run/world.ts';
import { loadChunk } from '../load-chunk.ts';
import type { ClockStatus } from '../clock-status.ts';
import type { ClusterControl } from '../cluster-control.ts';
import { ClusterError } from '../cluster-error.ts';
import type { ClusterStatus } from '../status-types.ts';
import type { ClusterUpdate } from '../cluster-update.ts';
import type { LoadOptions, PlayOptions } from '../control-options.ts';
import { requireMomentUs, type PacerControl, requireSpeed, type Speed } from '../clock-speed.ts';
import type { ActionMark, RequestIds, CommandPart, Undoable, UndoStack } from './action-log.ts';
import { CLOSED, ClusterBase, describeRefusal, requirePossible } from './cluster-base.ts';
import type { Recording, RunMoment } from './journal.ts';
import { loadPacingRules } from './pacer.ts';
import { leavesRunStored, openFirstRun } from './first-run.ts';
import { RunJumps } from './run-jumps.ts';
import { RunLoop } from './run-loop.ts';
import type { RunOptions } from './run-options.ts';
import type { RunSession } from './run-session.ts';
import { countOf, milliseconds, secondsOf } from '../../../core/base/text.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { commonPart } from '../../../core/run/common-part.ts';
import { UndoQueue } from './undo-queue.ts';
import type * as Moves from './hand-moves.ts';
import { TaskQueue } from '../../../core/base/task-queue.ts';

/** How long a simulator stands in for the nodes before their workers begin to replay the run, in real milliseconds. */
const HAND_OVER_AFTER_MS = 250;
/** By hand they wait for a break between moves, because a move cannot happen while they take over. */
const HAND_OVER_AFTER_MOVE_MS = 2_000;

const REPLACED = 'The cluster was replaced before the request ended.';

const describeEnd = (limit: string): string => `This run has reached ${limit}: start a new cluster.`;

/** A real cluster can run for longer, so only a simulated one has this limit. */
function requireMomentOfRun(virtualMs: number): number {
  const atUs = requireMomentUs(virtualMs);
  if (atUs > MAX_RUN_US) throw new ClusterError(`The moment ${milliseconds(atUs)} is past ${RUN_TIME_LIMIT}.`);
  return atUs;
}

let moves: typeof Moves | undefined;

/** The first picture does not need them. */
async function loadMoves(): Promise<typeof Moves> {
  moves ??= await loadChunk(import('./hand-moves.ts'));
  return moves;
}

/** {@link ClusterControl} over an engine. It does one thing at a time. */
export class EngineCluster extends ClusterBase implements ClusterControl {
  recordsRefusals = true;
  readonly #loop: RunLoop;
  readonly #jumps: RunJumps;
  readonly #undoQueue: UndoQueue;
  readonly #tasks = new TaskQueue();
  #stopFrames: () => void = () => undefined;
  #isWriteScheduled = false;
  /** Counts the calls of `pause`, so that one wins over an earlier `play` that had to wait. */
  #pauses = 0;
  /** The number of calls whose work is not done yet. */
  #pendingCalls = 0;
  /** The number of callers that want another run, so that it is not worth restoring the saved one. */
  #pendingReplacements = 0;
  /** Each performs its actions if they are due. */
  readonly #duringJumps = new Set<() => Promise<void>>();
  /** Why the saved run cannot be restored before a reload. */
  #restoreFailure: Error | undefined;

  protected constructor(options: RunOptions) {
    super();
    this.#loop = new RunLoop(options, (update) => {
      this.emit(update);
      if (update.type === 'events') this.#endRequests(update.events);
    });
    this.#jumps = new RunJumps(this.#loop);
    this.#undoQueue = new UndoQueue(this.#loop, {
      isIdle: () => this.#pendingCalls === 0,
      exclusive: (work) => this.exclusive(work),
      rebuild: (target) => this.#rebuild(target, true),
      stopRebuild: () => this.#jumps.stop(),
      onUndone: (actions) => this.#rejectRequests(actions),
      emit: (update) => this.emit(update),
    });
  }

  /** Restores the cluster in the journal, or starts a new one. Calls to its methods wait for that. */
  static create(options: RunOptions): EngineCluster {
    const cluster = new EngineCluster(options);
    cluster.start(options);
    return cluster;
  }

  protected start(options: RunOptions): void {
    const loop = this.#loop;
    const started = this.exclusive(async () => {
      try {
        await openFirstRun(loop, this.#jumps, () => this.#pendingReplacements > 0);
      } catch (error) {
        if (leavesRunStored(loop, error)) this.#restoreFailure = error;
        throw error;
      } finally {
        const hasFailed = this.#restoreFailure !== undefined;
        loop.endWaitForRun(hasFailed ? 'failed' : undefined);
        const playFrame = (): Promise<boolean> => this.#guard(() => this.#playFrame());
        if (!loop.isClosed && !hasFailed) {
          this.#stopFrames = loop.frames.clock.start(options.frames, options.wallMs, playFrame);
        }
      }
    });
    // `#guard` has reported the error.
    started.catch(() => undefined);
  }

  async #playFrame(): Promise<boolean> {
    let isInTime = true;
    if (this.#session.isByHand) await (await loadMoves()).playMoves(this.#loop);
    else isInTime = await this.#loop.frames.play(this.#session);
    if (this.#session.isAtLimit) this.notify('info', describeEnd(RUN_TIME_LIMIT));
    return isInTime;
  }

  async status(): Promise<ClusterStatus> {
    // The screen does not need it, so it does not load with the page.
    const { statusOf } = await loadChunk(import('../cluster-status.ts'));
    await this.#tasks.idle;
    this.#requireRun();
    const { timeline, actionLog } = this.#session;
    return statusOf(timeline, this.clockStatus, actionLog.seed, actionLog.config);
  }

  async events(): Promise<readonly TimelineEvent[]> {
    await this.#tasks.idle;
    this.#requireRun();
    return this.#session.timeline.slice().map(withoutRecord);
  }

  async run(): Promise<Run> {
    await this.#tasks.idle;
    this.#requireRun();
    return this.#session.run;
  }

  async wholeRun(): Promise<Run> {
    const run = await this.run();
    const { actions, untilUs } = this.#session.moment.recording;
    return { ...run, untilUs, actions: actions.map(({ atUs, action }) => ({ atUs, action })) };
  }

  #requireRun(): void {
    if (this.#restoreFailure !== undefined) throw new ClusterError(this.#restoreFailure.message);
  }

  async play({ staysByHand = false }: PlayOptions = {}): Promise<void> {
    if (this.#session.awaitsMove && !staysByHand) {
      const pauses = this.#pauses;
      await this.exclusive(async () => this.#session.awaitsMove && this.perform({ type: 'set-by-hand', isOn: false }));
      if (pauses !== this.#pauses) return;
    }
    const { clock, movePace } = this.#loop.frames;
    if (!clock.playing) movePace.skip();
    clock.playing = !this.#session.awaitsMove && !this.#session.showToBreak();
    this.emitClock();
  }

  override async pauseAt(virtualMs: number): Promise<void> {
    this.#loop.frames.pauseAtUs = requireMomentUs(virtualMs);
  }

  override async endReplay(): Promise<void> {
    await this.exclusive(() => this.#session.endReplay());
    this.#loop.frames.pauseAtUs = Infinity;
    this.emitClock();
  }

  async pause(): Promise<void> {
    this.#pauses += 1;
    this.#loop.frames.clock.pause();
    this.#jumps.pause();
    await this.#tasks.idle;
    this.emitClock();
  }

  get pacer(): PacerControl {
    return this.#loop.frames.pacer;
  }

  async speed(timesRealTime: Speed): Promise<void> {
    if (timesRealTime === 'auto' && this.clockStatus.program === undefined) {
      this.#loop.frames.clock.isAuto = true;
      this.emitClock();
      await loadPacingRules();
      return;
    }
    requireSpeed(timesRealTime);
    this.#loop.frames.clock.setSpeed(timesRealTime);
    this.emitClock();
  }

  async setBreakpoints(breakpoints: readonly Breakpoint[]): Promise<void> {
    const { parseBreakpoints } = await loadChunk(import('../parse-breakpoints.ts'));
    this.#loop.breakpoints = parseBreakpoints(breakpoints);
    this.emitClock();
  }

  step(): Promise<readonly TimelineEvent[]> {
    this.#loop.frames.clock.playing = false;
    this.#jumps.pause();
    return this.exclusive(async () => {
      const events = this.#session.isByHand
        ? await (await loadMoves()).stepByHand(this.#loop, (action) => this.perform(action))
        : await this.#session.step();
      this.emitClock();
      return events.map(withoutRecord);
    });
  }

  deliverAll(): Promise<number> {
    return this.exclusive(async () => (await loadMoves()).deliverAll(this.#loop, (action) => this.perform(action)));
  }

  async advanceTo(virtualMs: number): Promise<void> {
    const untilUs = requireMomentOfRun(virtualMs);
    await this.exclusive(async () => {
      const { awaitsMove, engine } = this.#session;
      if (!awaitsMove) await this.#jumps.jumpTo(untilUs, 'fast-forwarding', this.#duringJumps);
      else if (untilUs > engine.nowUs) await this.perform({ type: 'wait', forMs: (untilUs - engine.nowUs) / 1_000 });
    });
  }

  actDuringJumps(plan: (view: View) => readonly Action[], continues: (last: Action) => boolean): () => void {
    const cancel = (): void => void this.#duringJumps.delete(act);
    const act = async (): Promise<void> => {
      if ((await this.performPlan(plan, continues)).length > 0) cancel();
    };
    this.#duringJumps.add(act);
    return cancel;
  }

  async reset(options: { nodes?: number; seed?: number; config?: Partial<RunConfig> } = {}): Promise<void> {
    const { nodes, config, seed } = options;
    // The schema needs a parser that is not worth loading with the page.
    const { completeConfig } = await import('../../../core/run-input/run-file.ts');
    const completed = completeConfig({ ...config, ...(nodes === undefined ? {} : { nodes }) });
    if ('error' in completed) throw new ClusterError(completed.error);
    if (seed !== undefined && !(Number.isInteger(seed) && seed >= 0 && seed <= MAX_SEED)) {
      throw new ClusterError(`A seed is a whole number from 0 to ${countOf(MAX_SEED)}, not ${seed}.`);
    }
    await this.replaceRun(seed, completed.config);
  }

  async load(given: Run, { atMs, ...how }: LoadOptions = {}): Promise<void> {
    const atUs = atMs === undefined ? undefined : requireMomentOfRun(atMs);
    const { checkRun } = await import('../../../core/run-input/run-file.ts');
    const checked = checkRun(given);
    if ('error' in checked) throw new ClusterError(checked.error);
    const { seed, config, untilUs, actions } = checked.run;
    await this.replaceRun(seed, config, { untilUs, actions }, atUs, how);
    if (checked.remark !== undefined) this.notify('info', checked.remark);
  }

  override undo(): Promise<Action | undefined> {
    return this.#session.isByHand ? this.takeBack() : super.undo();
  }

  override takeBack(): Promise<Action | undefined> {
    return this.#undoQueue.press('undo');
  }

  override redo(): Promise<Action | undefined> {
    return this.#undoQueue.press('redo');
  }

  /** Says why the cluster waits for something outside of it. */
  reportDelay(message: string): void {
    this.notify('info', message);
  }

  /** Saves the clock at once, because a page that is being closed cannot wait for anything. */
  saveClock(): void {
    this.#session.saveClock();
  }

  async dispose(): Promise<void> {
    this.#stopFrames();
    this.#loop.close();
    await this.#tasks.run(async () => {
      this.close();
      await this.#jumps.dispose();
    });
  }

  // --- What ClusterBase needs ----------------------------------------------------------------------------------------

  protected exclusive<Value>(work: () => Promise<Value>): Promise<Value> {
    this.#undoQueue.endBatch();
    this.#pendingCalls += 1;
    return this.#guard(async () => {
      try {
        return await work();
      } finally {
        try {
          if (this.#session.awaitsMove && !this.#loop.isClosed) await this.#endMove();
        } finally {
          this.#pendingCalls -= 1;
        }
      }
    });
  }

  /** All actions of one call are one move. Whatever leads to the live end of a run by hand leaves it paused, after a whole reaction. */
  async #endMove(): Promise<void> {
    const session = this.#session;
    this.#loop.frames.clock.pause();
    await session.finishMove();
    this.emitClock();
    await session.writeDown();
    session.saveClock();
  }

  /** Does the work in its turn. An unexpected error stops the cluster. */
  #guard<Value>(work: () => Promise<Value>): Promise<Value> {
    return this.#tasks.run(async () => {
      if (this.#loop.isClosed) throw new ClusterError(CLOSED);
      this.#requireRun();
      try {
        return await work();
      } catch (error) {
        if (!(error instanceof ClusterError)) {
          this.#loop.frames.clock.playing = false;
          this.#loop.setBusy(undefined);
          this.notify('problem', `The cluster stopped: ${errorMessage(error)}`);
        }
        throw error;
      }
    });
  }

  protected catchUp(): View {
    this.#session.show();
    return this.#session.timeline.view;
  }

  protected async perform(action: Action, undone?: Undoable, part?: CommandPart): Promise<readonly Action[]> {
    const session = this.#session;
    const { engine } = session;
    if (session.replay !== undefined) await session.finishMove();
    const view = this.catchUp();
    // A move can leave only stopped nodes in a region. That region then counts as failed, but must not block the undo.
    const isMoveBack = undone !== undefined && action.type === 'move';
    await requirePossible(engine.world, action, isMoveBack ? undefined : view, engine.nowUs);
    const inverse = inverseOf(engine.world, action, engine.nowUs);
    const mark = part?.isFirst === false ? { isJoined: true } : undone && { undoes: undone.position };
    const reason = await this.#addToRun(action, view, mark);
    if (reason !== undefined) throw new ClusterError(reason);
    return inverse;
  }

  /** Lets the leader refuse a change of the members itself, so that the timeline has its decision. A replay must not end for that. */
  protected override async recordRefusal(action: Action): Promise<void> {
    const { actionLog, engine, replay } = this.#session;
    if (action.type !== 'change-membership' || !this.recordsRefusals || replay !== undefined) return;
    if (actionLog.findReachedLimit(engine.nowUs) !== undefined) return;
    const { isRefusalCertain, validateAction } = await loadMoves();
    const view = this.catchUp();
    const canReachLeader = validateAction(engine.world, action).possible;
    if (canReachLeader && isRefusalCertain(view, actionLog.config, action.from, action.change)) {
      await this.#addToRun(action, view, { isRefused: true });
    }
  }

  /** Does an action without checking it. Resolves to the reason if it has failed, or if the leader has refused it. */
  async #addToRun(action: Action, view: View, mark: ActionMark | undefined): Promise<string | undefined> {
    const session = this.#session;
    const { engine, actionLog, timeline } = session;
    const { completeAction } = await loadMoves();
    const limit = actionLog.findReachedLimit(engine.nowUs);
    if (limit !== undefined) throw new ClusterError(describeEnd(limit));
    if (action.type === 'request') actionLog.requestIds.requireUnused(action.requestId);
    // A rebuild has failed. A reload could have tried it again, but the person continues with the run on the screen.
    if (this.#loop.state === 'rebuilding') await this.#loop.saveSession();
    this.#loop.history.changeAt(actionLog.length);
    const left = await session.endReplay();
    if (left > 0) {
      const actions = left === 1 ? '1 recorded action' : `${left} recorded actions`;
      this.notify('info', `The replay ended because you changed the run: ${actions} left out.`);
    }
    const { length } = timeline;
    // A copy, because the caller may change its object afterwards.
    const failure = await session.perform(structuredClone(completeAction(action, view, engine.nowUs)), mark);
    // There can be many requests, and none has an outcome before time advances, so they are written together.
    if (action.type === 'request') this.#writeSoon();
    // The deliveries of a move are written at its end, or before a client learns an outcome.
    else if (action.type !== 'deliver' || !session.isByHand || isClientActor(action.to)) await session.writeDown();
    this.emitClock();
    return failure ?? refusalIn(timeline.slice(length), action);
  }

  protected async goBackBefore({ atUs, position }: Undoable): Promise<void> {
    const { actionLog } = this.#session;
    const { seed, config } = actionLog;
    this.#loop.history.changeAt(position);
    this.#rejectRequests(actionLog.slice(position));
    const recording = { untilUs: atUs, actions: actionLog.slice(0, position) };
    await this.#jumps.rebuild({ seed, config, recording, atUs }, 'going-back');
    this.notify('info', `Undo went back to ${secondsOf(atUs)} s, because the action has no inverse.`);
  }

  /** Earlier requests are replayed, so their callers still get an outcome. */
  #rejectRequests(undone: Recording['actions']): void {
    for (const { action } of undone) {
      if (action.type === 'request') this.requests.reject(action.requestId, 'Undo went back to before the request.');
    }
  }

  async #rebuild(target: RunMoment, isEager: boolean): Promise<void> {
    const jumps = this.#jumps;
    if (!isEager) return jumps.rebuild(target, 'going-to-moment');
    await jumps.rebuildEagerly(target, 'going-to-moment', (events) => this.#endRequests(events));
    const handOver = async (): Promise<void> => {
      // The workers would take the cores from the first picture and the first action.
      let movedUs: number;
      do {
        movedUs = this.#session.engine.nowUs;
        await new Promise((resolve) => {
          setTimeout(resolve, this.#session.isByHand ? HAND_OVER_AFTER_MOVE_MS : HAND_OVER_AFTER_MS);
        });
      } while (this.#session.awaitsMove && this.#session.engine.nowUs !== movedUs);
      if (await jumps.prepareNodes()) await this.#guard(() => jumps.startNodes());
    };
    // `#guard` has reported the error.
    handOver().catch(() => undefined);
    return undefined;
  }

  #endRequests(events: readonly TimelineEvent[]): void {
    for (const { event } of events) {
      if (event.type === 'request-ended') this.requests.end(event.requestId, event.outcome);
    }
  }

  protected get world(): World {
    return this.#session.engine.world;
  }

  protected get undoStack(): UndoStack {
    return this.#session.actionLog.undo;
  }

  protected get requestIds(): RequestIds {
    return this.#session.actionLog.requestIds;
  }

  protected get clockStatus(): ClockStatus {
    return this.#loop.clockStatus;
  }

  protected get started(): ClusterUpdate {
    return this.#loop.started;
  }

  /** Starts another run. Stops everything that the caller need not wait for, because the present run ends anyway. */
  protected async replaceRun(
    seed: number | undefined,
    config: RunConfig,
    recording?: Recording,
    atUs?: number,
    { isEager = false, branch }: Omit<LoadOptions, 'atMs'> = {},
  ): Promise<void> {
    const loop = this.#loop;
    this.#jumps.stop();
    this.#pendingReplacements += 1;
    try {
      await this.exclusive(async () => {
        this.requests.abandon(REPLACED);
        const runSeed = seed ?? this.#session.actionLog.seed;
        const common = branch && recording && commonPart(this.#session.run, { seed: runSeed, config, ...recording });
        loop.history.replaceRun(
          branch && common && { parent: loop.history.mark(this.#session), position: common.actions, listener: branch },
        );
        if (recording === undefined || atUs === undefined) await this.#jumps.replace(runSeed, config, recording);
        else await this.#rebuild({ seed: runSeed, config, recording, atUs }, isEager);
      });
    } finally {
      this.#pendingReplacements -= 1;
    }
  }

  get #session(): RunSession {
    return this.#loop.session;
  }

  /** Writes the new actions after the work in progress. While the clock is paused, nothing else writes them. */
  #writeSoon(): void {
    if (this.#isWriteScheduled) return;
    this.#isWriteScheduled = true;
    void this.#tasks.run(async () => {
      this.#isWriteScheduled = false;
      await this.#session.writeDown();
    });
  }
}

/** Why the leader refused the membership change, if it did. Only the leader knows which nodes are silent. */
async function refusalIn(events: readonly TimelineEvent[], action: Action): Promise<string | undefined> {
  if (action.type !== 'change-membership') return undefined;
  for (const { actor, event } of events) {
    if (actor !== action.from || event.type !== 'membership-refused') continue;
    return describeRefusal(event, actor);
  }
  return undefined;
}
