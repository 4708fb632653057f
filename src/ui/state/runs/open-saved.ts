import { isByMachine } from '../../../core/run/action.ts';
import { type Run, RUN_TIME_LIMIT } from '../../../core/run/run.ts';
import type { RunControl } from '../../../play/control/run-control.ts';
import { type ListedRun, requireRun } from '../../../play/control/run/run-list.ts';
import type { PlaygroundContextValue } from '../hooks.ts';
import { startBeside } from './beside.ts';
import { showLinked } from './links.ts';
import { presentRunOf, savedRunsOf } from './saved-runs.ts';

type Page = Pick<PlaygroundContextValue, 'store' | 'actions'>;

/** Shows a saved run at its end. It replaces the page's own cluster, unless it is an attempt or the page has a real cluster. */
export async function openSavedRun(page: Page, saved: ListedRun): Promise<void> {
  const { store, actions } = page;
  if (saved.attempt !== undefined && actions.openAttempt !== undefined) return actions.openAttempt(saved);
  const run = requireRun(saved);
  await (actions.clusters.isAttached ? openBeside(page, saved) : savedRunsOf(store, actions).open(saved));
  if (run.untilUs < saved.run.untilUs) actions.notify('info', `The saved run is shown only up to ${RUN_TIME_LIMIT}.`);
  const { control } = store.getState();
  // The clock runs on, as after the reload itself.
  if (endsInRestart(run, control)) await control.play({ staysByHand: true });
  return undefined;
}

/** Shows the saved run with that id beside the page's own cluster, if it is still there. */
export async function reopenBeside(page: Page, id: string): Promise<void> {
  const saved = await savedRunsOf(page.store, page.actions).list.get(id);
  if (saved !== undefined) await openBeside(page, saved);
}

function openBeside(page: Page, saved: ListedRun): Promise<void> {
  const run = requireRun(saved);
  return page.actions.whenShown(() =>
    page.actions.outOfSight(async () => {
      await startBeside(page, run, saved.name, { savedId: saved.id });
      await showLinked(page, { run, moment: { atUs: run.untilUs } });
    }),
  );
}

/** True if the nodes have not applied their logs again since a reload, so that their keys seem to be gone. */
function endsInRestart({ actions }: Run, control: RunControl): boolean {
  const view = presentRunOf(control)?.timeline.view;
  const committed = view?.committed.at(-1)?.to ?? 0;
  return (
    actions.some(({ action }) => action.type === 'power-return' && isByMachine(action)) &&
    Object.values(view?.nodes ?? {}).every(({ lastApplied }) => lastApplied < committed)
  );
}
