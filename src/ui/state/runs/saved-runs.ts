import type { BranchListener } from '../../../play/control/control-options.ts';
import { ClusterError } from '../../../play/control/cluster-error.ts';
import type { ClusterUpdate } from '../../../play/control/cluster-update.ts';
import { hasRun } from '../../../play/control/clock-status.ts';
import type { ReplacingControl, RunControl } from '../../../play/control/run-control.ts';
import { type ListedRun, openRunList, requireRun, type RunList } from '../../../play/control/run/run-list.ts';
import { digestActions } from '../../../play/control/run/run-digest.ts';
import { hasOwnActions, nameRun, nameWithRemark } from '../../../play/control/run/run-name.ts';
import { saveAttempt } from '../../../play/control/run/saved-attempts.ts';
import { slotsOfPage } from '../../../play/control/workers/node-database.ts';
import {
  branchFrom,
  type BranchPoint,
  describeDifference,
  firstDifference,
  isBeginningOf,
  nameBranch,
} from '../../../core/timeline/branches/branch.ts';
import type { Action } from '../../../core/run/action.ts';
import { hasAllActionsOf } from '../../../core/run/common-part.ts';
import type { Run } from '../../../core/run/run.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import type { Playground, PlaygroundActions, PlaygroundStore } from '../store.ts';
import { changeView, NEW_CLUSTER_VIEW, setView, viewOf } from '../tab-view.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { saveClosedTabs, type SavedRunRef, savedRunOf } from './slot-runs.ts';
import { nameInTitle } from './run-titles.ts';
import { TaskQueue } from '../../../core/base/task-queue.ts';

/** The number of events before a branch that are compared with its parent. An earlier difference changes these, too. */
const COMPARED_EVENTS = 2_000;

type UsedActions = Pick<PlaygroundActions, 'notify' | 'clusters' | 'show'>;

interface SavedRunsOptions {
  readonly store: PlaygroundStore;
  readonly actions: UsedActions;
  readonly list?: RunList;
  /** Remembers the saved run that the page's own cluster continues. */
  readonly own?: SavedRunRef;
}

/** The saved runs, and the one that the page shows. Each method that shows another run first saves the present one. */
export class SavedRuns {
  readonly list: RunList;
  readonly #options: SavedRunsOptions;
  readonly #tasks = new TaskQueue();
  /** A saved run with actions that the page does not show, after Undo or because another tab has continued it. */
  #longerId: string | undefined;

  constructor(options: SavedRunsOptions) {
    this.#options = options;
    this.list = options.list ?? openRunList();
  }

  /** The saved run that the page shows with all its actions, as of the last save. Each other one can be opened. */
  get presentId(): string | undefined {
    const view = viewOf(this.#control);
    if (view.type === 'challenge' && view.attemptId !== undefined) return view.attemptId;
    return this.continuedId === this.#longerId ? undefined : this.continuedId;
  }

  /** The saved run from which the run shown takes its name. */
  get continuedId(): string | undefined {
    return hasRun(this.#options.store.getState().clock) ? this.#present.id : undefined;
  }

  /** Resolves to true if a run other than the present one is saved, once all work so far is done. */
  hasOtherRun(): Promise<boolean> {
    return this.#tasks.run(async () => {
      // The panel of the runs reports a failure, and a person makes room there.
      await saveClosedTabs(this.list).catch(() => undefined);
      return (await this.list.read()).runs.some(({ id }) => id !== this.presentId);
    });
  }

  /** Saves the clusters of tabs that have been closed, because a new page restores only one of them. */
  saveClosedTabs(): Promise<void> {
    return this.#tasks.run(() => saveClosedTabs(this.list));
  }

  /** Saves how far the present run has come, if the page shows a run of its own. */
  savePresent(): Promise<void> {
    return this.#tasks.run(() => this.#savePresent());
  }

  /**
   * Saves the run beside the page's own cluster if a person has changed it. Resolves to true if a saved run has these changes. Once its
   * tab is closed, nothing else leads to them.
   */
  saveChanges(): Promise<boolean> {
    const shown = this.#options.store.getState();
    return this.#tasks.run(() => this.#saveChanges(shown));
  }

  /**
   * Does work that replaces the present run. A run in which a person did nothing is not worth saving: its seed gives it again. A
   * `recorded` run that the work begins to replay is saved whole, because the replay can end early.
   */
  replace<Result>(work: (control: ReplacingControl) => Promise<Result>, recorded?: Run): Promise<Result> {
    return this.#tasks.run(async () => {
      const run = await this.#presentRun();
      if (run !== undefined && (this.#present.id !== undefined || hasOwnActions(run))) await this.#savePresent();
      const result = await work(this.#control);
      this.#present.id = undefined;
      const view = viewOf(this.#control);
      if (view.type !== 'own') {
        // The title was that of the run before. The card of a challenge stays, and says that the new run does not count.
        const { title, original } = NEW_CLUSTER_VIEW;
        const next = view.type === 'challenge' ? { ...view, title, original, isFromLink: undefined } : NEW_CLUSTER_VIEW;
        setView(this.#control, next);
        this.#options.store.setState({ opened: title });
      }
      if (recorded !== undefined && hasOwnActions(recorded)) {
        // Without the browser's storage, the person still has the file or the link.
        this.#present.id = await this.#keep(recorded).catch(() => undefined);
      }
      return result;
    });
  }

  /** Shows a saved run at its end, in place of the page's own cluster. */
  open(saved: ListedRun): Promise<void> {
    return this.#tasks.run(async () => {
      requireRun(saved);
      await this.#savePresent();
      if (this.#isFileShown) {
        await this.#options.actions.clusters.closeFile();
        await this.#savePresent();
      }
      // The entry of the page's own cluster can have come further just now.
      const latest = requireRun((await this.list.get(saved.id)) ?? saved);
      await this.#control.load(latest, { atMs: latest.untilUs / 1_000 });
      this.#present.id = saved.id;
      this.#longerId = undefined;
    });
  }

  /** Begins a run that is the same as the present one up to that point. `purpose` is the action that follows. */
  branch(point: BranchPoint, purpose?: Action): Promise<void> {
    const { timeline } = this.#options.store.getState();
    return this.#tasks.run(async () => {
      const run = await this.#control.run();
      const branch = branchFrom(run, timeline, point);
      if ('error' in branch) throw new ClusterError(branch.error);
      const parent = await this.#save(this.#control, run);
      const name = nameBranch(timeline, point, branch.fromUs, purpose);
      const id = await this.list.add(branch.run, { name, parent: { id: parent, untilUs: branch.fromUs } });
      try {
        // The later actions of the parent are not the branch's own, so Undo treats them as in any run.
        const listener = point.keepsLater === true ? undefined : this.#followUndo(parent, id, branch.run);
        await this.#control.load(branch.run, { atMs: branch.fromUs / 1_000, isEager: true, branch: listener });
      } catch (error) {
        await this.list.delete(id);
        throw error;
      }
      this.#present.id = id;
      this.#options.actions.notify('info', `${name}. The run before it is saved.`, {
        label: 'Show runs',
        accept: () => this.#options.actions.show('runs'),
      });
      this.#compareStart(timeline, branch.lastCommon);
    });
  }

  /** Undo leads back to the saved parent. The record of the branch is removed if no action was saved in it, and Redo restores it. */
  #followUndo(parent: string, id: string, start: Run): BranchListener {
    let removed: ListedRun | undefined;
    const show = (shownId: string, changeList: () => Promise<void>): void => {
      // Twice, because a save in progress can both read and set it.
      this.#present.id = shownId;
      this.#tasks
        .run(() => {
          this.#present.id = shownId;
          return changeList();
        })
        .catch((error: unknown) => this.#options.actions.notify('problem', errorMessage(error)));
    };
    return {
      onUndo: () =>
        show(parent, async () => {
          const { runs } = await this.list.read();
          removed = runs.find((saved) => saved.id === id && saved.run.actions.length === start.actions.length);
          if (removed !== undefined) await this.list.delete(id);
        }),
      onRedo: () => show(id, async () => removed && this.list.restore(removed)),
    };
  }

  /** Returns the id of the saved run, which can be there already. */
  async #keep(recorded: Run): Promise<string> {
    const known = (await this.list.read()).runs.find(
      ({ run, attempt }) => attempt === undefined && isBeginningOf(recorded, run),
    );
    return known?.id ?? this.list.add(recorded);
  }

  get #present(): SavedRunRef {
    return this.#refOf(this.#control);
  }

  #refOf(control: RunControl): SavedRunRef {
    if (viewOf(control).type === 'own') return this.#options.own ?? savedRunOf(slotsOfPage.get('slot') ?? 'slot');
    return {
      get id() {
        const view = viewOf(control);
        return view.type === 'own' ? undefined : view.savedId;
      },
      set id(savedId) {
        changeView(control, { savedId });
      },
    };
  }

  /** True if the page shows an opened file, a program or a run from a link beside its own cluster. */
  get #isFileShown(): boolean {
    const { opened, clock } = this.#options.store.getState();
    return opened !== undefined || clock.file !== undefined || clock.program !== undefined;
  }

  /** The store hides that a cluster can load a run, so that no other part replaces one without saving it. */
  get #control(): ReplacingControl {
    return this.#options.store.getState().control as ReplacingControl;
  }

  async #presentRun(): Promise<Run | undefined> {
    const { clock } = await this.#control.status();
    return hasRun(clock) ? this.#control.run() : undefined;
  }

  async #savePresent(): Promise<void> {
    const shown = this.#options.store.getState();
    const { control } = shown;
    // A challenge has no entries for its start, its solution or another person's link.
    if (viewOf(control).type === 'challenge') return void (await this.#saveChanges(shown));
    const run = await this.#presentRun();
    if (run === undefined || (await this.#isLeftAttempt(control, run))) return;
    const id = await this.#save(control, run);
    const [saved, whole] = await Promise.all([this.list.get(id), control.wholeRun?.() ?? run]);
    this.#longerId = saved !== undefined && saved.run.actions.length > whole.actions.length ? id : undefined;
  }

  /** True if the run is still the attempt at a challenge that the person has left. Its entry has it, unless the person has deleted that. */
  async #isLeftAttempt(control: RunControl, run: Run): Promise<boolean> {
    const view = viewOf(control);
    if (view.type !== 'run' || view.attemptId === undefined || view.savedId !== undefined) return false;
    const entry = await this.list.get(view.attemptId);
    return entry === undefined ? digestActions(run) === view.original : hasAllActionsOf(entry.run, run);
  }

  /**
   * A person's action ends a replay, so a run that is still being replayed has no changes. After that, it is changed if its actions
   * differ from the original's. Undo and Redo alone add no entry: the run to which they lead becomes the original.
   */
  async #saveChanges({ control, challenge }: Playground): Promise<boolean> {
    if (viewOf(control).type === 'own') return false;
    const run = await control.run();
    const [view, clock] = [viewOf(control), presentRunOf(control)?.clock];
    if (view.type === 'own' || view.original === undefined || clock === undefined) return false;
    if (clock.replay !== undefined || (view.type === 'challenge' && challenge === undefined)) return false;
    const { original } = view;
    const digest = digestActions(run);
    const beforeUndo = clock.redoable === undefined ? undefined : (view.beforeUndo ?? original);
    const isRevisited = beforeUndo !== undefined || digest === view.beforeUndo;
    const attempt = challenge?.findAttempt(run);
    if (view.type === 'challenge' && attempt !== undefined) {
      const state = await saveAttempt(this.list, run, attempt, { ...view, original }, isRevisited);
      changeView(control, { ...state, beforeUndo });
      return state.attemptId !== undefined;
    }
    const isUnchanged = !hasOwnActions(run) || digest === original || (isRevisited && view.savedId === undefined);
    if (view.type === 'challenge') changeView(control, { attemptId: undefined });
    changeView(control, { beforeUndo, ...(isUnchanged && { original: digest }) });
    if (!isUnchanged) await this.#save(control, run);
    return !isUnchanged;
  }

  /** Resolves to the id of the saved run. */
  async #save(control: RunControl, run: Run): Promise<string> {
    const [ref, view] = [this.#refOf(control), viewOf(control)];
    const name = view.type === 'own' ? undefined : nameInTitle(view.title);
    // A link can come from this browser, which then has a run of the same name.
    const isFromLink = view.type !== 'own' && view.isFromLink === true;
    const id = await this.list.save(
      run,
      ref.id,
      isFromLink ? nameWithRemark(name ?? nameRun(run), 'from a link') : name,
    );
    ref.id = id;
    ref.noteSaved?.(run);
    return id;
  }

  /** The nodes of the branch must have done the same as those of its parent, event for event. */
  #compareStart(parent: Timeline, lastCommon: number): void {
    const branch = presentRunOf(this.#control)?.timeline;
    if (branch === undefined) return;
    const from = Math.max(parent.first, branch.first, lastCommon + 1 - COMPARED_EVENTS);
    const different = firstDifference(parent, branch, from, lastCommon + 1);
    if (different === undefined) return;
    const how = describeDifference(parent, branch, different);
    this.#options.actions.notify('problem', `The branch did not begin as its parent did, which is a bug. ${how}`);
  }
}

/** One for each playground. */
const instances = new WeakMap<PlaygroundStore, SavedRuns>();

export function savedRunsOf(store: PlaygroundStore, actions: UsedActions): SavedRuns {
  const known = instances.get(store) ?? new SavedRuns({ store, actions });
  instances.set(store, known);
  return known;
}

/** Asks the cluster itself for its present run, because the store follows it only with the next frame. */
export function presentRunOf(control: RunControl): StartedUpdate | undefined {
  const updates: StartedUpdate[] = [];
  // A new listener is told at once what there is.
  control.subscribe((update) => {
    if (update.type === 'started') updates.push(update);
  })();
  return updates[0];
}

type StartedUpdate = Extract<ClusterUpdate, { readonly type: 'started' }>;
