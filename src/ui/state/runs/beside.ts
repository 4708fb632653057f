import type { Run } from '../../../core/run/run.ts';
import type { ClusterControl } from '../../../play/control/cluster-control.ts';
import type { RunControl } from '../../../play/control/run-control.ts';
import { digestActions } from '../../../play/control/run/run-digest.ts';
import { createWorkerCluster } from '../../../play/control/workers/worker-cluster.ts';
import type { PlaygroundContextValue } from '../hooks.ts';
import type { PlaygroundActions, PlaygroundStore } from '../store.ts';
import { type BesideView, changeView, type RunView, setView } from '../tab-view.ts';
import { presentRunOf, savedRunsOf } from './saved-runs.ts';

type Page = Pick<PlaygroundContextValue, 'store' | 'actions'>;
type SavingActions = Parameters<typeof savedRunsOf>[1];

/** Shows the page's own cluster again. */
export async function closeBeside(store: PlaygroundStore, actions: PlaygroundActions): Promise<void> {
  await leaveBeside(store, actions);
  await actions.clusters.closeFile();
}

/** Precedes whatever is shown in place of a run beside the cluster, so that a person's changes to it are not lost. */
export async function leaveBeside(store: PlaygroundStore, actions: SavingActions): Promise<void> {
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
