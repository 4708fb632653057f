import type { LinkedRun } from '../../../play/control/run/run-link.ts';
import type { PlaygroundContextValue } from '../hooks.ts';
import { placementOf } from '../stage-view.ts';
import type { Playground, PlaygroundStore } from '../store.ts';
import { interruptedRuns } from './interrupted-runs.ts';
import { presentRunOf } from './saved-runs.ts';

/** This panel lists the runs in the sender's browser, so a link opens it only if it was maximised. */
const OWN_PANEL = 'runs';

/** Plays the run that the page has just opened to the moment of the link, or from its start if the link has none. Call it out of sight. */
export async function showLinked(
  { store, actions }: Pick<PlaygroundContextValue, 'store' | 'actions'>,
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
  const wasInterrupted = (): boolean => {
    const present = presentRunOf(control);
    return present !== undefined && interruptedRuns.delete(present.timeline);
  };
  for (let attempt = 0; isShown() && (attempt === 0 || wasInterrupted()); attempt += 1) {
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
