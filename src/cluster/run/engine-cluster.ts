import type { Action } from '../../timeline/run/action.ts';
import type { Breakpoint } from '../../timeline/analysis/breakpoint.ts';
import type { TimelineEvent } from '../../timeline/events/event.ts';
import { MAX_ACTIONS, MAX_SEED, type Run, type RunConfig } from '../../timeline/run/run.ts';
import { inverseOf } from '../../timeline/run/inverse.ts';
import type { View } from '../../timeline/view/view.ts';
import type { World } from '../../timeline/run/world.ts';
import {
  type ClockStatus,
  type ClusterControl,
  ClusterError,
  type ClusterStatus,
  type ClusterUpdate,
  loadChunk,
  type LoadOptions,
  momentOf,
  type PacerControl,
  requireSpeed,
  type Speed,
} from '../cluster-control.ts';
import type { RequestIds, Undoable, UndoStack } from './action-log.ts';
import { CLOSED, ClusterBase, describeRefusal, requirePossible } from './cluster-base.ts';
import type { Recording } from './journal.ts';
import { loadPacingRules } from './pacer.ts';
import { type Rebuild, RunLoop, type RunLoopOptions } from './run-loop.ts';
import type { RunSession } from './run-session.ts';
import { countOf, secondsOf } from '../../base/text.ts';
import { errorMessage } from '../../base/errors.ts';
import { commonPart } from '../../timeline/run/common-part.ts';
import { previewOf, type RunPoint } from './run-history.ts';

/** How long a simulator stands in for the nodes before their workers begin to replay the run, in real milliseconds. */
const HAND_OVER_AFTER_MS = 250;

const REPLACED = 'The cluster was replaced before the request ended.';

type Direction = 'undo' | 'redo';

/** Presses of Undo and Redo in a row. Each shows its result at once, and the run is rebuilt for the last one. */
interface Journey {
  readonly directions: Direction[];
  /** The action of each move that was made. Undefined if there was nothing to undo or redo. */
  readonly actions: (Action | undefined)[];
  readonly arrived: Promise<void>;
  /** False while earlier work can still change the run. */
  canMove: boolean;
  to?: RunPoint;
}

/** {@link ClusterControl} over an engine. It does one thing at a time; the {@link RunLoop} does the rest. */
export class EngineCluster extends ClusterBase implements ClusterControl {
  readonly #loop: RunLoop;
  /** Settles when everything asked for so far is done. */
  #idle: Promise<unknown> = Promise.resolve();
  #stopFrames: () => void = () => undefined;
  #isWriteScheduled = false;
  /** The number of calls whose work is not done yet. */
  #pendingCalls = 0;
  /** Set while the last of them is a journey. */
  #journey: Journey | undefined;
  readonly #waitForPresses: RunLoopOptions['waitForPresses'];

  protected constructor(options: RunLoopOptions) {
    super();
    this.#waitForPresses = options.waitForPresses;
    this.#loop = new RunLoop(options, (update) => {
      this.emit(update);
      if (update.type === 'events') this.#endRequests(update.events);
    });
  }

  /** Restores the cluster in the journal, or starts a new one. Calls to its methods wait for that. */
  static create(options: RunLoopOptions): EngineCluster {
    const cluster = new EngineCluster(options);
    cluster.start(options);
    return cluster;
  }

  protected start(options: RunLoopOptions): void {
    const loop = this.#loop;
    const started = this.exclusive(async () => {
      try {
        await loop.restoreOrStart();
      } finally {
        const playFrame = (): Promise<boolean> => this.#guard(() => loop.playFrame());
        if (!loop.isClosed) this.#stopFrames = loop.clock.start(options.frames, options.wallMs, playFrame);
      }
    });
    // `#guard` has reported the error.
    started.catch(() => undefined);
  }

  async status(): Promise<ClusterStatus> {
    // The screen does not need it, so it does not load with the page.
    const { statusOf } = await loadChunk(import('../cluster-status.ts'));
    await this.#idle;
    const { timeline, actionLog } = this.#session;
    return statusOf(timeline, this.clockStatus, actionLog.seed, actionLog.config);
  }

  async events(): Promise<readonly TimelineEvent[]> {
    await this.#idle;
    return this.#session.timeline.slice();
  }

  async run(): Promise<Run> {
    await this.#idle;
    return this.#session.run;
  }

  async play(): Promise<void> {
    this.#loop.clock.playing = !this.#session.showToBreak();
    this.emitClock();
  }

  override async pauseAt(virtualMs: number): Promise<void> {
    this.#loop.pauseAtUs = momentOf(virtualMs);
  }

  override async endReplay(): Promise<void> {
    await this.exclusive(() => this.#session.endReplay());
    this.#loop.pauseAtUs = Infinity;
    this.emitClock();
  }

  async pause(): Promise<void> {
    this.#loop.clock.pause();
    this.#loop.pauseJump();
    await this.#idle;
    this.emitClock();
  }

  get pacer(): PacerControl {
    return this.#loop.pacer;
  }

  async speed(timesRealTime: Speed): Promise<void> {
    if (timesRealTime === 'auto' && this.clockStatus.program === undefined) {
      this.#loop.clock.isAuto = true;
      this.emitClock();
      await loadPacingRules();
      return;
    }
    requireSpeed(timesRealTime);
    this.#loop.clock.setSpeed(timesRealTime);
    this.emitClock();
  }

  async setBreakpoints(breakpoints: readonly Breakpoint[]): Promise<void> {
    const { parseBreakpoints } = await loadChunk(import('../parse-breakpoints.ts'));
    this.#loop.breakpoints = parseBreakpoints(breakpoints);
    this.emitClock();
  }

  step(): Promise<readonly TimelineEvent[]> {
    this.#loop.clock.playing = false;
    this.#loop.pauseJump();
    return this.exclusive(async () => {
      const events = await this.#session.step();
      this.emitClock();
      return events;
    });
  }

  async advanceTo(virtualMs: number): Promise<void> {
    const untilUs = momentOf(virtualMs);
    await this.exclusive(() => this.#loop.jumpTo(untilUs, 'fast-forwarding'));
  }

  async reset(options: { nodes?: number; seed?: number; config?: Partial<RunConfig> } = {}): Promise<void> {
    const { nodes, config, seed } = options;
    // The schema needs a parser that is not worth loading with the page.
    const { completeConfig } = await import('../../timeline/input/run-file.ts');
    const completed = completeConfig({ ...config, ...(nodes === undefined ? {} : { nodes }) });
    if ('error' in completed) throw new ClusterError(completed.error);
    if (seed !== undefined && !(Number.isInteger(seed) && seed >= 0 && seed <= MAX_SEED)) {
      throw new ClusterError(`A seed is a whole number from 0 to ${countOf(MAX_SEED)}, not ${seed}.`);
    }
    await this.replaceRun(seed, completed.config);
  }

  async load(given: Run, { atMs, ...how }: LoadOptions = {}): Promise<void> {
    const atUs = atMs === undefined ? undefined : momentOf(atMs);
    const { checkRun } = await import('../../timeline/input/run-file.ts');
    const checked = checkRun(given);
    if ('error' in checked) throw new ClusterError(checked.error);
    const { seed, config, untilUs, actions } = checked.run;
    await this.replaceRun(seed, config, { untilUs, actions }, atUs, how);
    if (checked.remark !== undefined) this.notify('info', checked.remark);
  }

  override takeBack(): Promise<Action | undefined> {
    return this.#travel('undo');
  }

  override redo(): Promise<Action | undefined> {
    return this.#travel('redo');
  }

  /** Adds a move to the last journey, unless other work was asked for since. Resolves when the run is rebuilt. */
  async #travel(direction: Direction): Promise<Action | undefined> {
    const journey = this.#journey ?? this.#startJourney();
    const place = journey.directions.push(direction) - 1;
    if (journey.canMove) this.#move(journey);
    await journey.arrived;
    return journey.actions[place];
  }

  #startJourney(): Journey {
    const loop = this.#loop;
    const journey: Journey = {
      directions: [],
      actions: [],
      // Frames and a hand-over add no step to the run, except in a replay. So the picture need not wait for them.
      canMove: this.#pendingCalls === 0 && this.#session.replay === undefined && !loop.isClosed,
      arrived: this.exclusive(async () => {
        try {
          journey.canMove = true;
          this.#move(journey);
          let reached: RunPoint | undefined;
          for (let { to } = journey; to !== undefined && to !== reached; { to } = journey) {
            loop.setBusy('going-to-moment');
            const moves = journey.actions.length;
            await this.#waitForPresses?.();
            if (loop.isClosed) return;
            if (journey.to !== to) continue;
            await this.#rebuild({ ...to, task: 'going-to-moment' }, true);
            // A move stops the rebuild, even if the next one leads back to the same point.
            reached = journey.actions.slice(moves).some((action) => action !== undefined) ? undefined : to;
          }
        } finally {
          if (this.#journey === journey) this.#journey = undefined;
        }
      }),
    };
    this.#journey = journey;
    return journey;
  }

  /** Makes the new moves of a journey, and tells subscribers at once where they lead. */
  #move(journey: Journey): void {
    const loop = this.#loop;
    for (const direction of journey.directions.slice(journey.actions.length)) {
      const from = journey.to ?? loop.history.mark(this.#session);
      const move = loop.history[direction](from);
      journey.actions.push(move?.action);
      if (move === undefined) continue;
      journey.to = move.to;
      if (direction === 'undo') this.#rejectRequests(from.recording.actions.slice(from.lastStep?.position));
      loop.stopJump();
      loop.setBusy('going-to-moment');
      const clock = { ...this.clockStatus, lastAction: move.to.lastStep?.action };
      this.emit({ type: 'clock', clock, preview: previewOf(move.to) });
    }
  }

  /** Says why the cluster waits for something outside of it. */
  reportDelay(message: string): void {
    this.notify('info', message);
  }

  /** Saves the clock at once, because a page that is being closed cannot wait for anything. */
  saveClock(): void {
    // The journal can belong to another run by then.
    if (!this.#loop.isClosed) this.#session.saveClock();
  }

  async dispose(): Promise<void> {
    this.#stopFrames();
    this.#loop.isClosed = true;
    await this.#enqueue(async () => {
      this.close();
      await this.#loop.dispose();
    });
  }

  // --- What ClusterBase needs ----------------------------------------------------------------------------------------

  protected exclusive<Value>(work: () => Promise<Value>): Promise<Value> {
    this.#journey = undefined;
    this.#pendingCalls += 1;
    return this.#guard(async () => {
      try {
        return await work();
      } finally {
        this.#pendingCalls -= 1;
      }
    });
  }

  /** Does the work in its turn. An unexpected error stops the cluster. */
  #guard<Value>(work: () => Promise<Value>): Promise<Value> {
    return this.#enqueue(async () => {
      if (this.#loop.isClosed) throw new ClusterError(CLOSED);
      try {
        return await work();
      } catch (error) {
        if (!(error instanceof ClusterError)) {
          this.#loop.clock.playing = false;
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

  protected async perform(action: Action, undone?: Undoable): Promise<readonly Action[]> {
    const session = this.#session;
    const { engine, actionLog, timeline } = session;
    const view = this.catchUp();
    // A move can leave only stopped nodes in a region. That region then counts as failed, but must not block the undo.
    const isMoveBack = undone !== undefined && action.type === 'move';
    await requirePossible(engine.world, action, isMoveBack ? undefined : view);
    if (actionLog.isFull) {
      throw new ClusterError(`This run has reached its limit of ${countOf(MAX_ACTIONS)} actions: start a new cluster.`);
    }
    if (action.type === 'request') actionLog.requestIds.requireUnused(action.requestId);
    this.#loop.history.changeAt(actionLog.length);
    const left = await session.endReplay();
    if (left > 0) {
      const actions = left === 1 ? '1 recorded action' : `${left} recorded actions`;
      this.notify('info', `The replay ended because you changed the run: ${actions} left out.`);
    }
    const inverse = inverseOf(engine.world, action, engine.nowUs);
    const { length } = timeline;
    // A copy, because the caller may change its object afterwards.
    const failure = await session.perform(structuredClone(action), undone && { undoes: undone.position });
    // There can be many requests, and none has an outcome before time advances, so they are written together.
    if (action.type === 'request') this.#writeSoon();
    else await session.writeDown();
    this.emitClock();
    const reason = failure ?? (await refusalIn(timeline.slice(length), action));
    if (reason !== undefined) throw new ClusterError(reason);
    return inverse;
  }

  protected async goBackBefore({ atUs, position }: Undoable): Promise<void> {
    const { actionLog } = this.#session;
    const { seed, config } = actionLog;
    this.#loop.history.changeAt(position);
    this.#rejectRequests(actionLog.slice(position));
    const recording = { untilUs: atUs, actions: actionLog.slice(0, position) };
    await this.#loop.rebuild({ seed, config, recording, atUs, task: 'going-back' });
    this.notify('info', `Undo went back to ${secondsOf(atUs)} s, because the action has no inverse.`);
  }

  /** Earlier requests are replayed, so their callers still get an outcome. */
  #rejectRequests(undone: Recording['actions']): void {
    for (const { action } of undone) {
      if (action.type === 'request') this.requests.reject(action.requestId, 'Undo went back to before the request.');
    }
  }

  async #rebuild(rebuild: Rebuild, isEager: boolean): Promise<void> {
    const loop = this.#loop;
    if (!isEager) return loop.rebuild(rebuild);
    await loop.rebuildEagerly(rebuild, (events) => this.#endRequests(events));
    const handOver = async (): Promise<void> => {
      // The workers would take the cores from the first picture and the first action.
      await new Promise((resolve) => {
        setTimeout(resolve, HAND_OVER_AFTER_MS);
      });
      if (await loop.prepareNodes()) await this.#guard(() => loop.startNodes());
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
    loop.stopJump();
    loop.pendingReplacements += 1;
    try {
      await this.exclusive(async () => {
        this.requests.abandon(REPLACED);
        const runSeed = seed ?? this.#session.actionLog.seed;
        const common = branch && recording && commonPart(this.#session.run, { seed: runSeed, config, ...recording });
        loop.history.replaceRun(
          branch && common && { parent: loop.history.mark(this.#session), position: common.actions, listener: branch },
        );
        if (recording === undefined || atUs === undefined) await loop.replace(runSeed, config, recording);
        else await this.#rebuild({ seed: runSeed, config, recording, atUs, task: 'going-to-moment' }, isEager);
      });
    } finally {
      loop.pendingReplacements -= 1;
    }
  }

  get #session(): RunSession {
    return this.#loop.session;
  }

  /** Writes the new actions after the work in progress. While the clock is paused, nothing else writes them. */
  #writeSoon(): void {
    if (this.#isWriteScheduled) return;
    this.#isWriteScheduled = true;
    void this.#enqueue(async () => {
      this.#isWriteScheduled = false;
      await this.#session.writeDown();
    });
  }

  /** Does the work after all work before it, whether or not that failed. */
  #enqueue<Value>(work: () => Promise<Value>): Promise<Value> {
    const done = this.#idle.then(work);
    this.#idle = done.catch(() => undefined);
    return done;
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
