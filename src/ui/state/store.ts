import type { HarmComparison } from '../../core/check/harm/harm.ts';
import type { TimeUnit } from '../../core/check/traces/trace.ts';
import { createStore } from 'zustand/vanilla';
import type { ClockStatus, MissingRun } from '../../play/control/clock-status.ts';
import type { ClusterControl } from '../../play/control/cluster-control.ts';
import type { ClusterSwitcher } from '../../play/control/cluster-switcher.ts';
import type { PlayOptions } from '../../play/control/control-options.ts';
import type { ReplacingControl, RunControl } from '../../play/control/run-control.ts';
import type { Speed } from '../../play/control/clock-speed.ts';
import type { Command } from '../../play/control/commands/command.ts';
import { pageGate } from '../../play/control/run/frame-gate.ts';
import type { Target } from '../../learn/stories/picture.ts';
import type { NodeId } from '../../core/raft/types.ts';
import type { Action, DirectedLink } from '../../core/run/action.ts';
import type { BranchPoint } from '../../core/timeline/branches/branch.ts';
import type { Run, RunConfig } from '../../core/run/run.ts';
import type { ListedRun } from '../../play/control/run/run-list.ts';
import type { Attempt } from '../../play/control/run/saved-attempts.ts';
import type { Timeline } from '../../core/timeline/timeline.ts';
import type { View } from '../../core/timeline/view/view.ts';
import { isBusy } from '../../core/timeline/view/busy.ts';
import type { FrameScheduler } from './frame-scheduler.ts';
import type { Notice, NoticeCause } from './notice.ts';

/** The node, link or message that a toolbar or a menu is open for. */
type Selection =
  | { readonly type: 'node'; readonly node: NodeId }
  | { readonly type: 'link'; readonly link: DirectedLink }
  | { readonly type: 'message'; readonly messageId: string }
  | undefined;

/** How the past plays while the screen shows it. The cluster's own clock is in `clock`. */
export interface Playback extends Pick<ClockStatus, 'speed' | 'isAuto' | 'slowdown'> {
  readonly isPlaying: boolean;
  /** The virtual moment at which it pauses, microseconds. */
  readonly untilUs?: number | undefined;
}

/** The challenge that the run is an attempt at. */
export interface ShownChallenge {
  /** Its file, which every link to the run carries. */
  readonly yaml: string;
  readonly hasSolution?: boolean;
  readonly labels: Readonly<Record<string, string>>;
  /** The winning event, and the damage to point at while it is shown. */
  readonly win?: { readonly index: number; readonly targets: readonly Target[] } | undefined;
  /** False if its rules allow neither By hand nor holding a message. */
  readonly allowsByHand?: boolean;
  readonly lastMove?: Action | undefined;
  /** The attempt that the run is, if it is the person's own and begins as the challenge does. */
  readonly findAttempt: (run: Run) => Attempt | undefined;
  /** Takes the last move back, in place of {@link ClusterControl.undo}. */
  readonly undo: () => Promise<Action | undefined>;
}

/**
 * The state that the screen is drawn from. Only the timelines are mutable: they grow, and `revision` rises with the live one.
 * `view` is the fold up to the moment shown: the live end, or just after the event at `cursor`.
 */
export interface Playground {
  /** It cannot act on the cluster, so that no action misses {@link PlaygroundActions.change}. */
  readonly control: RunControl;
  /**
   * Set until the cluster is at the moment that the page will show, after a reload or for a link. The seed, the config, the
   * timelines and the view are placeholders then. `RunGate` and `forScripts` keep the screen and scripts from reading them.
   */
  readonly missingRun?: MissingRun | undefined;
  /** The title of a run that is shown beside the page's own cluster. */
  readonly opened?: string | undefined;
  readonly challenge?: ShownChallenge | undefined;
  /** Set while the run shown is that of a broken rule, or the same with the rule in place. */
  readonly harm?: (HarmComparison & { readonly hasRule: boolean }) | undefined;
  /** The name of the opened file that shows what the last report on servers is about. */
  readonly reported?: string | undefined;
  /** The file of events that was opened last, so that it can be read again with another unit of time. */
  readonly source?: { readonly file: File; readonly timeUnit: TimeUnit | undefined };
  /** The ids of the panels whose tabs a person chose, the last one first. */
  readonly panels: readonly string[];
  /** The id of the panel that fills the page, if one does. */
  readonly maximized?: string | undefined;
  /** The view of the stage that a person chose. It holds for runs that start with the same regions. `config` is that of the run in which it was chosen. */
  readonly stageChoice?:
    { readonly view: 'ring' | 'map'; readonly placement: string; readonly config?: RunConfig } | undefined;
  readonly seed: number;
  readonly config: RunConfig;
  /** The timeline shown: the live one, or an older stretch that a simulator has played again. Both count events alike. */
  readonly timeline: Timeline;
  readonly liveTimeline: Timeline;
  readonly revision: number;
  /** The index of the event after which the cluster is shown, counted from the start of the run; undefined: live. */
  readonly cursor: number | undefined;
  /** Undefined at the live end. */
  readonly playback: Playback | undefined;
  /** Where the last click on Step or Step back ended. The caption names that step while the screen rests there. */
  readonly stepped?: Pick<View, 'atUs' | 'eventCount'> | undefined;
  /** The moment that the moment shown is compared with, if the person has chosen one. */
  readonly marked: View | undefined;
  /** The share that is done while a simulator plays an older stretch again. */
  readonly replayedShare: number | undefined;
  readonly view: View;
  /** The virtual moment shown, microseconds: the clock's now when live, a moment from the cursor's event to the next otherwise. */
  readonly shownUs: number;
  readonly clock: ClockStatus;
  readonly selection: Selection;
  readonly notices: readonly Notice[];
  /** A line for the client's command line to take, with a value that the person can replace. */
  readonly draft?: string | undefined;
  /** Set while the tool that cuts the network is active: the nodes that a person has picked to cut off. */
  readonly cutting?: readonly NodeId[] | undefined;
  /** Set while a hint draws its line: it performs a split in place of `act`. */
  readonly performSplit?:
    ((control: ClusterControl, split: Extract<Action, { readonly type: 'split' }>) => Promise<void>) | undefined;
  /** Set while a question waits for a node: a click then calls this instead of opening its toolbar. */
  readonly pickNode?: ((node: NodeId) => void) | undefined;
}

export type PlaygroundStore = ReturnType<typeof createPlaygroundStore>;

/** A vanilla store, because React reads it through hooks and drawing code through `subscribe`. */
export function createPlaygroundStore(initial: Playground) {
  return createStore<Playground>()(() => initial);
}

/** The shortest interval at which panels follow a running cluster, in real milliseconds: about as fast as a person reads. */
const PANEL_INTERVAL_MS = 100;
const MAX_PANEL_INTERVAL_MS = 300;
/** In a busy cluster every line changes between two drawings, and a person cannot read them faster than this. */
const BUSY_PANEL_INTERVAL_MS = 500;
/** On a resting page, only the time in the panels changes. */
const RESTING_PANEL_INTERVAL_MS = 500;
/** The ring gets this many times as long as drawing the panels takes, so that it moves smoothly on a slow machine. */
const RING_SHARE = 24;

interface PanelStores {
  readonly panelStore: PlaygroundStore;
  /** The same, but it also shows a new request during a rush, because its line is the result that the person waits for. */
  readonly writeBoxStore: PlaygroundStore;
  dispose(): void;
}

/**
 * Returns the stores for the panels. They follow the playground a few times a second while time passes, because the panels take much
 * longer to draw than the ring. Another cluster or moment shows at once, and so does a person's request.
 */
export function createPanelStores(store: PlaygroundStore, scheduler: FrameScheduler): PanelStores {
  const panelStore = createPlaygroundStore(store.getState());
  const writeBoxStore = createPlaygroundStore(store.getState());
  let publishedMs = -Infinity;
  let intervalMs = PANEL_INTERVAL_MS;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isOverdue = false;
  const publish = (): void => {
    clearTimeout(timer);
    timer = undefined;
    isOverdue = false;
    publishedMs = performance.now();
    panelStore.setState(store.getState(), true);
    writeBoxStore.setState(store.getState(), true);
    // React has drawn the panels by then, in an earlier microtask.
    queueMicrotask(() => {
      const drawnMs = performance.now() - publishedMs;
      intervalMs = Math.min(MAX_PANEL_INTERVAL_MS, Math.max(PANEL_INTERVAL_MS, RING_SHARE * drawnMs));
      if (isBusy(store.getState().view)) intervalMs = BUSY_PANEL_INTERVAL_MS;
    });
  };
  const publishUnlessRushed = (): void => {
    if (scheduler.rushStep() === undefined) publish();
    else isOverdue = true;
  };
  const stopCatchingUp = scheduler.add('read-panels', () => {
    if (isOverdue) publish();
    return false;
  });
  const unsubscribe = store.subscribe((next) => {
    const shown = panelStore.getState();
    if (!isOnlyLater(next, shown)) publish();
    else if (hasNewRequest(next, shown)) {
      writeBoxStore.setState(next, true);
      publishUnlessRushed();
    } else if (!pageGate.isResting) {
      // In a task of its own, because a large ring takes long to draw, too.
      timer ??= setTimeout(publishUnlessRushed, Math.max(0, publishedMs + intervalMs - performance.now()));
    } else if (performance.now() - publishedMs >= RESTING_PANEL_INTERVAL_MS) {
      // In the frame of the ring, because a timer would make the browser draw one more.
      publish();
    }
  });
  return {
    panelStore,
    writeBoxStore,
    dispose() {
      clearTimeout(timer);
      stopCatchingUp();
      unsubscribe();
    },
  };
}

/** The requests of a busy cluster wait for the next interval. */
function hasNewRequest({ view }: Playground, shown: Playground): boolean {
  if (view.requests === shown.view.requests || isBusy(view)) return false;
  return view.requests.last()?.requestId !== shown.view.requests.last()?.requestId;
}

/** Returns true if, for the panels, the two differ only because time has passed, for the cluster or in its past. They follow a selection at their own pace. */
export function isOnlyLater(next: Playground, shown: Playground): boolean {
  const isPlaying = ({ playback, clock }: Playground): boolean => playback?.isPlaying ?? clock.playing;
  return (
    isPlaying(next) &&
    isPlaying(shown) &&
    (['control', 'missingRun', 'timeline', 'playback', 'notices', 'panels', 'maximized'] as const).every(
      (key) => next[key] === shown[key],
    )
  );
}

/** Actions of a person, in addition to those of {@link ClusterControl}. A failure becomes a notice. */
export interface PlaygroundActions {
  /** Switches to another cluster. Unlike all else here it rejects, so that the caller can show the reason. */
  readonly clusters: ClusterSwitcher;
  /**
   * The only way to act on the cluster: does the work of a command at the moment shown. In the past of a simulated cluster a
   * branch starts first, and a real cluster offers to return to the present. Rejects as the work does.
   */
  readonly change: <Result>(command: Command, work: (control: ClusterControl) => Promise<Result>) => Promise<Result>;
  /** A {@link change} with one action. One _Undo_ takes it back together with its follow-ups. */
  readonly act: (action: Action, followUps?: readonly Action[]) => void;
  /** Goes back to the moment before the last action. On a real cluster it performs the inverse action. */
  readonly undo: () => void;
  /** For the keys, because only the button names what it takes back. */
  readonly undoAndTell: () => void;
  readonly redo: () => void;
  /** Does work that rebuilds a run. The picture stays meanwhile, and input waits. Rejects as the work does. */
  readonly outOfSight: <Result>(work: () => Promise<Result>) => Promise<Result>;
  /** Starts the work when no run is being rebuilt, after the input that waits. */
  readonly whenShown: <Result>(work: () => Promise<Result>) => Promise<Result>;
  /** Begins a new run that is the same as the present one up to that point. The present run is saved, unless it is that of a program. */
  readonly branch: (point: BranchPoint) => void;
  /**
   * Does work that replaces the present run, after saving that run if a person did something in it. Rejects as the work does. A
   * `recorded` run that the work begins to replay is saved whole. Every other way into Play opens beside the person's cluster.
   */
  readonly replaceRun: <Result>(
    work: (control: ReplacingControl) => Promise<Result>,
    recorded?: Run,
  ) => Promise<Result>;
  /** Opens a saved attempt with its challenge, beside the page's own cluster. */
  readonly openAttempt?: ((saved: ListedRun) => Promise<void>) | undefined;
  /** Runs work that can reject, and shows the message of its error as a notice. */
  readonly attempt: (work: () => Promise<unknown>) => void;
  /**
   * Shows the cluster just after an event and pauses. The clock of a real cluster goes on. Undefined returns to the live end, where
   * the clock runs again if it ran before. An index past the last event also shows the live end, but leaves the clock paused.
   */
  readonly rewind: (cursor: number | undefined) => void;
  readonly playback: PlaybackActions;
  readonly select: (selection: Selection) => void;
  /** Puts a command into the client's command line, and opens the client. */
  readonly draft: (line: string) => void;
  /** Shows a notice until its cause ends. By default that is the run shown. */
  readonly notify: (level: Notice['level'], message: string, offer?: Notice['offer'], cause?: NoticeCause) => void;
  /** Replaces the advice on the last gesture. Undefined only removes it. */
  readonly advise: (advice: string | undefined) => void;
  readonly dismiss: (noticeId: number) => void;
  /** Opens a part of the screen, and the place that has it. */
  readonly show: (request: ScreenRequest) => void;
}

/** Play, pause, steps and speed of what the screen shows: the live cluster or its past. */
export interface PlaybackActions {
  /** At the live end, the past goes over into the running cluster. */
  readonly play: (options?: PlayOptions) => void;
  readonly pause: () => void;
  /** Shows the next or previous event, or move by hand. At the live end by hand it delivers the oldest message. */
  readonly step: (direction: 1 | -1) => void;
  /** In the past it does not change the speed of the cluster. */
  readonly setSpeed: (speed: Speed) => void;
  /** Ends the slowdown of Auto. */
  readonly skip: () => void;
  /** Shows the cluster at that virtual moment, microseconds, and pauses. */
  readonly goTo: (atUs: number) => void;
  /** Shows the next or previous event of that kind. */
  readonly jump: (kind: JumpKind, direction: 1 | -1) => void;
  /** Plays a stretch of the past at that speed. Where there is no Auto, `auto` is the speed of the clock. */
  readonly watch: (stretch: {
    readonly fromUs: number;
    readonly untilUs?: number | undefined;
    readonly speed: Speed;
  }) => void;
  /** Stops playing an older stretch again. */
  readonly stopReplay: () => void;
}

/** A kind of moment to which a person can jump. */
export type JumpKind = 'election' | 'fault' | 'commit' | 'violation';

/** Parts of the screen that others can open: buttons and the command palette open the same dialogs. */
export type ScreenRequest =
  | 'attach'
  | 'join-as-node'
  | 'how-to-host'
  | 'new-cluster'
  | 'new-cluster-cities'
  | 'new-cluster-table'
  | 'network'
  | 'disk'
  | 'timing'
  | 'time-tools'
  | 'leader-changes'
  | 'latency'
  | 'load'
  | 'export'
  | 'export-events'
  | 'record-story'
  | 'open-run'
  | 'picture'
  | 'command-palette'
  | 'fuzz'
  | 'break-rules'
  | 'lab'
  | 'learn'
  | 'share-story'
  | 'share-page'
  | 'edit-logs'
  | 'story-errors'
  | 'inspect'
  | 'invariants'
  | 'changes'
  | 'diagram'
  | 'timeline'
  | 'node'
  | 'messages'
  | 'stage'
  | 'client'
  | 'runs'
  | 'help'
  | 'legend'
  | 'first-steps';
