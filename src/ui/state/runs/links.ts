import { digestActions } from '../../../play/control/run/run-digest.ts';
import type { LinkedRun } from '../../../play/control/run/run-link.ts';
import type { Playground, PlaygroundActions, PlaygroundStore } from '../store.ts';
import { placementOf } from '../stage-view.ts';
import { type BesideView, changeView, type RunView, setView } from '../tab-view.ts';
import type { Run } from '../../../core/run/run.ts';
import { presentRunOf, savedRunsOf } from './saved-runs.ts';
import type { ClusterControl } from '../../../play/control/cluster-control.ts';
import type { RunControl } from '../../../play/control/run-control.ts';
import { createWorkerCluster } from '../../../play/control/workers/worker-cluster.ts';
import type { PlaygroundContextValue } from '../hooks.ts';

type Page = Pick<PlaygroundContextValue, 'store' | 'actions'>;
type SavingActions = Parameters<typeof savedRunsOf>[1];

/** This panel lists the runs in the sender's browser, so a link opens it only if it was maximised. */
const OWN_PANEL = 'runs';

/** Plays the run that the page has just opened to the moment of the link, or from its start if the link has none. Call it out of sight. */
export async function showLinked(
  { store, actions }: Page,
  { run, remark, moment, panels, maximized, stage }: LinkedRun,
): Promise<void> {
  const { control } = store.getState();
  store.setState({
    maximized,
    stageChoice: stage && { view: stage, placement: placementOf(run.config) },
    ...(panels !== undefined && { panels: panels.filter((id) => id !== OWN_PANEL || id === maximized) }),
  });
  if (remark !== undefined) actions.notify('info', remark);
  if (moment === undefined) {
    await control.play({ staysByHand: true });
    return;
  }
  const isShown = (): boolean => store.getState().control === control;
  // A violation of an invariant pauses a run, once.
  for (let attempt = 0; attempt < 2 && isShown(); attempt += 1) {
    try {
      const { nowUs } = (await control.status()).clock;
      // A run that ends at its start can have actions too.
      if (nowUs < run.untilUs || (attempt === 0 && nowUs === run.untilUs)) await control.advanceTo(run.untilUs / 1_000);
    } catch (error) {
      // Another link may have replaced the run meanwhile.
      if (isShown()) throw error;
    }
  }
  const timeline = presentRunOf(control)?.timeline;
  if (timeline === undefined || (moment.atUs >= run.untilUs && moment.back === undefined)) return;
  const cursor = timeline.indexAt(moment.atUs) - (moment.back ?? 0);
  if (!isShown()) return;
  if (cursor < timeline.first) actions.playback.goTo(moment.atUs);
  else if (cursor < timeline.length - 1) actions.rewind(cursor);
}

/** Resolves when the store fulfils the condition. It changes with the next frame, which a hidden page gets when it is shown. */
export function waitFor(store: PlaygroundStore, holds: (playground: Playground) => boolean): Promise<void> {
  return new Promise((resolve) => {
    const check = (): boolean => {
      if (!holds(store.getState())) return false;
      resolve();
      return true;
    };
    if (check()) return;
    const unsubscribe = store.subscribe(() => {
      if (check()) unsubscribe();
    });
  });
}

/** Shows the page's own cluster again. */
export async function closeLink(store: PlaygroundStore, actions: PlaygroundActions): Promise<void> {
  await leaveLink(store, actions);
  await actions.clusters.closeFile();
}

/** Precedes whatever is shown in place of a run from a link, so that a person's changes to it are not lost. */
export async function leaveLink(store: PlaygroundStore, actions: SavingActions): Promise<void> {
  if (store.getState().opened !== undefined && (await saveChanges(store, actions))) {
    actions.notify('info', 'Your changes to the run that you had opened are saved under Runs.', undefined, {
      type: 'page',
    });
  }
}

/** As {@link SavedRuns.saveChanges}, for a page that is about to show something else. */
export async function saveChanges(store: PlaygroundStore, actions: SavingActions): Promise<boolean> {
  // A jump can take for ever, and a person can change nothing meanwhile.
  const isBusy = presentRunOf(store.getState().control)?.clock.busy !== undefined;
  return !isBusy && savedRunsOf(store, actions).saveChanges();
}

/** Shows a run beside the page's own cluster, which is only paused. Its clock does not run yet. */
export async function showBeside({ store, actions }: Page, run: Run, view: BesideView): Promise<ClusterControl> {
  const { opened, control } = store.getState();
  if (opened !== undefined) {
    await saveChanges(store, actions);
    // The next run uses the same journal.
    await control.dispose();
  }
  const next = createWorkerCluster(run);
  setView(next, view);
  await actions.clusters.showFile(next, view.title);
  return next;
}

/** As {@link showBeside}, for a run that needs no preparation. Resolves when its cluster has started. */
export async function startBeside(
  page: Page,
  run: Run,
  title: string,
  details?: Pick<RunView, 'question' | 'savedId'>,
): Promise<ClusterControl> {
  const control = await showBeside(page, run, { type: 'run', title, original: digestActions(run), ...details });
  await control.status();
  return control;
}

/** As {@link startBeside}, for a run that the page changes first. Only what differs afterwards is the person's. */
export async function prepareBeside(
  page: Page,
  run: Run,
  view: Pick<RunView, 'title' | 'typed'>,
  prepare: (control: ClusterControl) => Promise<void>,
): Promise<ClusterControl> {
  const control = await showBeside(page, run, { type: 'run', ...view });
  await prepare(control).finally(() => takeAsOriginal(control));
  return control;
}

/** From now on, only what differs from the present run counts as a change. */
export async function takeAsOriginal(control: RunControl): Promise<void> {
  changeView(control, { original: digestActions(await (control.wholeRun?.() ?? control.run())) });
}
