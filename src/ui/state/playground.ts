import type { AttachedCluster } from '../../play/control/cluster-switcher.ts';
import { performAsOne } from './perform-as-one.ts';
import { type ClockStatus, type ClockTask, isSimulated } from '../../play/control/clock-status.ts';
import type { ClusterControl } from '../../play/control/cluster-control.ts';
import type { ClusterUpdate, Preview } from '../../play/control/cluster-update.ts';
import { loadChunk } from '../../play/control/load-chunk.ts';
import { pageGate } from '../../play/control/run/frame-gate.ts';
import { isIdle } from '../../core/timeline/events/idle.ts';
import type { Action } from '../../core/run/action.ts';
import { defaultRunConfig } from '../../core/run/run.ts';
import { Timeline } from '../../core/timeline/timeline.ts';
import { changeWorld } from '../../core/run/world.ts';
import { createChangeGate, type GateOptions, RealPastError } from './change-gate.ts';
import { ClusterConnection } from './cluster-connection.ts';
import type { PlaygroundContextValue } from './hooks.ts';
import { InputQueue } from './input-queue.ts';
import { adaptToPlace, openPlaceOf } from './places.ts';
import { createPlayback, queuePlayback, withView } from './playback.ts';
import { findRemovedFollower, removeAndStop } from './remove-and-stop.ts';
import type { SavedRuns } from './runs/saved-runs.ts';
import {
  createPanelStores,
  createPlaygroundStore,
  isOnlyLater,
  type Playground,
  type PlaygroundActions,
  type PlaygroundStore,
  type ScreenRequest,
} from './store.ts';
import { NoticeBoard } from './notice-board.ts';
import type { FrameScheduler } from './frame-scheduler.ts';

/** The interval of redraws while the cluster catches up, in real milliseconds. A redraw takes longer than a step. */
const PROGRESS_INTERVAL_MS = 200;

/** The longest time for which the picture waits for the first events of a change, in real milliseconds. */
export const MAX_RUSH_MS = 250;

const rebuildingTasks: ReadonlySet<ClockTask | undefined> = new Set(['going-to-moment', 'going-back']);

const initialClock: ClockStatus = {
  nowUs: 0,
  playing: false,
  speed: 1,
  pace: 1,
  replay: undefined,
  busy: 'starting',
  task: 'starting',
};

export interface WiredPlayground extends PlaygroundContextValue {
  readonly panelStore: PlaygroundStore;
  readonly writeBoxStore: PlaygroundStore;
  /** Does the work that finds the first run to show. The run counts as missing until the work ends. Rejects as the work does. */
  readonly awaitRun: (work: () => Promise<void>) => Promise<void>;
  /** The clock that the next frame will show, for a page that closes before that frame. */
  readonly readNextClock: () => ClockStatus;
  dispose(): void;
}

interface PlaygroundOptions {
  /** The first cluster, if it is a real one. */
  readonly real?: AttachedCluster | undefined;
  /** Its title, if it is a run beside the page's own cluster. */
  readonly opened?: string | undefined;
  readonly createOwn?: () => ClusterControl;
  /** Left out in a playground without challenges. */
  readonly openAttempt?: PlaygroundActions['openAttempt'];
  /** False if a branch replaces the run before it without saving that. */
  readonly savesRuns?: boolean;
}

/** Connects a cluster to a store. Collects updates until the next animation frame, so that the screen is drawn once. */
export function wirePlayground(
  control: ClusterControl,
  scheduler: FrameScheduler,
  { real, opened, createOwn, openAttempt, savesRuns = true }: PlaygroundOptions = {},
): WiredPlayground {
  const timeline = new Timeline(defaultRunConfig);
  const store = createPlaygroundStore({
    control,
    missingRun: 'awaited',
    opened,
    panels: [],
    seed: 0,
    config: defaultRunConfig,
    timeline,
    liveTimeline: timeline,
    revision: 0,
    cursor: undefined,
    playback: undefined,
    marked: undefined,
    replayedShare: undefined,
    view: timeline.view,
    shownUs: 0,
    clock: initialClock,
    selection: undefined,
    notices: [],
  });
  const panels = createPanelStores(store, scheduler);
  const board = new NoticeBoard(store);
  const { show, onShow } = createRequests();
  const queue = new InputQueue(() => updates.publishNow());
  let shown = control;
  const clusters = new ClusterConnection({
    present: real !== undefined ? { real } : opened === undefined ? { own: control } : { file: control },
    createOwn,
    show: (next, title) => {
      // Input that waits for the former cluster must not continue half way through the switch.
      const release = queue.hold();
      unsubscribe();
      shown = next;
      unsubscribe = next.subscribe(updates.take);
      updates.switchTo({ control: next, opened: title });
      release();
      if (queue.isHeld) updates.publishEmpty();
    },
  });
  const { playFrame, ...storeActions } = createActions(store, board, {
    clusters,
    show,
    queue,
    savesRuns,
    rush: (work) => updates.rush(work),
    cluster: () => shown,
  });
  const actions: PlaygroundActions = {
    ...storeActions,
    clusters,
    show,
    openAttempt,
    select(selection) {
      // The result is there at once, so this rush only keeps the panels out of the next frame.
      if (store.getState().clock.playing) scheduler.rush()();
      store.setState({ selection });
    },
    draft(line) {
      store.setState({ draft: line });
      show('client');
    },
  };
  const updates = collectUpdates(store, queue, board, scheduler);
  const stopPublishing = scheduler.add('read', updates.publish);
  const stopPlaying = scheduler.add('read', (frameMs) => {
    playFrame(frameMs);
    return store.getState().playback?.isPlaying === true;
  });
  const stopWaking = store.subscribe((next, before) => {
    const isByPerson = next.playback !== undefined || next.selection !== before.selection;
    if (isByPerson || !isOnlyLater(next, before)) pageGate.noteActivity();
    scheduler.wake();
  });
  let unsubscribe = control.subscribe(updates.take);
  // The caller can first begin to play the run out of sight. A hidden page has no frames, and its scripts must not wait for one.
  queueMicrotask(() => queue.isHeld || updates.publishNow());
  return {
    store,
    panelStore: panels.panelStore,
    writeBoxStore: panels.writeBoxStore,
    awaitRun: updates.awaitRun,
    readNextClock: updates.readNextClock,
    actions,
    scheduler,
    onShow,
    dispose() {
      unsubscribe();
      stopPublishing();
      stopPlaying();
      stopWaking();
      panels.dispose();
    },
  };
}

/** Passes requests on to the parts that answer them. The last one waits for its part if that is not drawn yet. */
function createRequests(): Pick<PlaygroundActions, 'show'> & Pick<PlaygroundContextValue, 'onShow'> {
  const listeners = new Map<ScreenRequest, () => void>();
  let missed: ScreenRequest | undefined;
  return {
    show: (asked) => {
      const request = adaptToPlace(asked);
      openPlaceOf(request);
      const listener = listeners.get(request);
      missed = listener === undefined ? request : undefined;
      listener?.();
    },
    onShow: (request, listener) => {
      listeners.set(request, listener);
      if (missed === request) {
        missed = undefined;
        listener();
      }
      return () => {
        if (listeners.get(request) === listener) listeners.delete(request);
      };
    },
  };
}

/** Returns false if the update only says that time has passed on the running clock, with nothing but heartbeats. */
function isNews(update: ClusterUpdate): boolean {
  if (update.type === 'notice' || update.type === 'started') return true;
  const { playing, busy } = update.clock;
  if (!playing || busy !== undefined) return true;
  return update.type === 'events' && !update.events.every(({ event }) => isIdle(event));
}

/** Collects the updates of the cluster between two frames, and all updates while a run is rebuilt. */
function collectUpdates(store: PlaygroundStore, queue: InputQueue, board: NoticeBoard, scheduler: FrameScheduler) {
  const { wake } = scheduler;
  let next: Partial<Playground> | undefined;
  let { revision } = store.getState();
  let publishedMs = -Infinity;
  let release: (() => void) | undefined;
  let isAwaitingRun = false;
  let endRush: (() => void) | undefined;
  const publishNow = (): void => {
    const update = { ...store.getState(), ...next, revision };
    next = undefined;
    store.setState(withView({ ...update, missingRun: isAwaitingRun ? 'awaited' : update.clock.missingRun }));
    board.review();
  };
  return {
    publishNow,
    // A run that is rebuilt out of sight has a clock that the person did not choose.
    readNextClock: (): ClockStatus => (queue.isHeld ? undefined : next?.clock) ?? store.getState().clock,
    /** It does not hold the queue, because the work may itself wait there. */
    awaitRun: async (work: () => Promise<void>): Promise<void> => {
      isAwaitingRun = true;
      try {
        await work();
      } finally {
        isAwaitingRun = false;
        if (!queue.isHeld) publishNow();
      }
    },
    /**
     * Virtual time stands still while a simulated cluster performs an action, so a frame meanwhile has nothing to add. On a slow
     * machine it would still delay each answer of the workers by its whole length. So the picture stays until there is news.
     */
    rush: <Result>(work: () => Promise<Result>): Promise<Result> => {
      if (scheduler.rushStep() !== undefined) return work();
      const end = scheduler.rush();
      endRush = end;
      setTimeout(end, MAX_RUSH_MS);
      return work().finally(end);
    },
    switchTo(cluster: Pick<Playground, 'control' | 'opened'>): void {
      next = { ...next, ...cluster };
      wake();
    },
    /** Shows another cluster without its timeline, which is about to be replayed. */
    publishEmpty(): void {
      const { config } = { ...store.getState(), ...next };
      const liveTimeline = new Timeline(config);
      store.setState(withView({ ...store.getState(), ...next, missingRun: 'awaited', liveTimeline, revision }));
    },
    take: (update: ClusterUpdate): void => {
      if (isNews(update)) {
        pageGate.noteActivity();
        endRush?.();
      }
      if (update.type === 'notice') {
        const { level, message, cause, formerTimeline } = update;
        if (formerTimeline === undefined) board.notify(level, message, undefined, cause);
        else board.offerTimeline(message, formerTimeline, update.formerStartedAt);
        return;
      }
      next = { ...next, clock: update.clock };
      wake();
      if (update.type === 'clock' && update.preview !== undefined) {
        revision += 1;
        store.setState(withPreview({ ...store.getState(), clock: update.clock, revision }, update.preview));
      }
      if (update.type === 'started') {
        const { seed, config, timeline } = update;
        // The notices from before the first event are about the run that starts now.
        const before = next.liveTimeline ?? store.getState().liveTimeline;
        if (before !== timeline && before.length > 0) board.endRun();
        next = { ...next, seed, config, liveTimeline: timeline, stepped: undefined };
        next = { ...next, cursor: undefined, marked: undefined, replayedShare: undefined, selection: undefined };
      }
      if (update.type === 'started' || (update.type === 'events' && update.events.length > 0)) revision += 1;
      // Also when a script has asked for it.
      if (update.clock.missingRun === 'awaited' || rebuildingTasks.has(update.clock.task)) release ??= queue.hold();
      else if (release !== undefined) {
        const end = release;
        release = undefined;
        end();
      }
    },
    /** Returns true if an update waits for a later frame. */
    publish: (frameMs: number): boolean => {
      if (next === undefined || scheduler.rushStep() === 'awaited') return false;
      // The first delivery of Deliver all shows at once.
      const isDelivering = next.clock?.isDeliveringAll === true && store.getState().clock.isDeliveringAll === true;
      const isCatchingUp = next.clock?.progress !== undefined || isDelivering;
      if (isCatchingUp && frameMs - publishedMs < PROGRESS_INTERVAL_MS) return true;
      publishedMs = frameMs;
      if (!queue.isHeld) {
        publishNow();
        return false;
      }
      const { clock } = store.getState();
      const { missingRun } = next.clock ?? clock;
      // The page stays busy until the result is drawn. Otherwise the preview of Undo would count as the past for some frames.
      const { busy, task, progress } = next.clock?.busy === undefined ? clock : next.clock;
      if (busy !== clock.busy || progress !== clock.progress || missingRun !== clock.missingRun) {
        store.setState({ clock: { ...clock, busy, task, progress, missingRun } });
      }
      return true;
    },
  };
}

/** Shows the result of Undo or Redo while the run is rebuilt. It has a cursor, but no playback, because it is not the past. */
function withPreview(playground: Playground, { timeline, index, atUs }: Preview): Playground {
  return withView({
    ...playground,
    clock: { ...playground.clock, nowUs: Math.max(atUs, timeline.view.atUs), replay: undefined },
    timeline,
    liveTimeline: timeline,
    cursor: index,
    shownUs: atUs,
    playback: undefined,
    stepped: undefined,
    marked: undefined,
    selection: undefined,
  });
}

function createActions(
  store: PlaygroundStore,
  board: NoticeBoard,
  { clusters, show, ...options }: Pick<PlaygroundActions, 'clusters' | 'show'> & Omit<GateOptions, 'store' | 'actions'>,
): Omit<PlaygroundActions, 'clusters' | 'show' | 'draft' | 'select'> & {
  readonly playFrame: (frameMs: number) => void;
} {
  const { notify, advise, fail, dismiss } = board;
  const attempt: PlaygroundActions['attempt'] = (work) => {
    try {
      work().catch((error: unknown) => error instanceof RealPastError || fail(error));
    } catch (error) {
      fail(error);
    }
  };
  const { queue } = options;
  const { rewind, playback, playFrame } = queuePlayback(createPlayback(store, { attempt, notify }), queue, attempt);
  const gate = createChangeGate({ ...options, store, actions: { notify, advise, rewind, clusters, show } });
  const loadSavedRuns = async (): Promise<SavedRuns> => {
    const { savedRunsOf } = await loadChunk(import('./runs/saved-runs.ts'));
    return savedRunsOf(store, { notify, clusters, show });
  };
  const branch: PlaygroundActions['branch'] = (point) => attempt(() => gate.branch(point));
  const perform = async (control: ClusterControl, action: Action): Promise<void> => {
    const { clock, config, shownUs, view, challenge, performSplit } = store.getState();
    // In a challenge the stop would count as a move.
    const removed = isSimulated(clock) && challenge === undefined ? findRemovedFollower(action) : undefined;
    if (removed !== undefined) return removeAndStop(control, action, removed, { attempt, notify });
    await (action.type === 'split' && performSplit !== undefined ? performSplit(control, action) : control.act(action));
    if (action.type !== 'split') {
      const { timingWarningAfter } = await loadChunk(import('../../core/timeline/timing/timing-warnings.ts'));
      const warning = clock.program === undefined ? timingWarningAfter(view, config, action) : undefined;
      if (warning !== undefined) notify('info', warning);
      return;
    }
    const { cuts } = changeWorld(view.world, action, shownUs);
    if ([...view.world.cuts].some((link) => !cuts.has(link))) notify('info', 'The split replaces the earlier cuts.');
  };
  return {
    playFrame,
    notify,
    attempt,
    rewind,
    playback,
    branch,
    replaceRun: async (work, recorded) => (await loadSavedRuns()).replace(work, recorded),
    change: gate.change,
    outOfSight: (work) => queue.during(work),
    whenShown: (work) => queue.take(work),
    act(action, followUps = []) {
      const { cursor, clock, shownUs, view, playback: past } = store.getState();
      const isInFlight = action.type === 'change-message' && view.messages.get(action.messageId)?.dueUs !== Infinity;
      // The fate of a message that does not wait is decided when it is sent, so that branch begins earlier.
      if (isInFlight && past !== undefined && cursor !== undefined && isSimulated(clock)) {
        branch({ index: cursor, atUs: shownUs, change: action });
        return;
      }
      attempt(() =>
        gate.change({ type: 'action', action }, (control) =>
          followUps.length === 0 ? perform(control, action) : performAsOne(control, [action, ...followUps]),
        ),
      );
    },
    undo: () => attempt(gate.undo),
    undoAndTell: () =>
      attempt(async () => {
        const { lastGroup, undoableGroup, real } = store.getState().clock;
        const undone = await gate.undo();
        if (undone === undefined) return;
        const { describeUndone } = await loadChunk(import('../../play/control/commands/run.ts'));
        advise(describeUndone(undone, real === undefined ? lastGroup : undoableGroup));
      }),
    redo: () => attempt(gate.redo),
    advise,
    dismiss,
  };
}
