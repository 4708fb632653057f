import type { Run } from '../../../core/run/run.ts';
import type { PlaygroundContextValue } from '../../state/hooks.ts';
import { openPlace } from '../../state/places.ts';
import { prepareBeside } from '../../state/runs/beside.ts';
import type { TypedAnswer } from '../../state/tab-view.ts';
import { releaseClock } from './use-held-clock.ts';

/** An answer as a run. */
interface TypedRun extends Omit<TypedAnswer, 'untilUs'> {
  readonly run: Run;
  /** The run plays from this moment, and pauses at its end. Without it the cluster continues from the end. */
  readonly fromUs: number | undefined;
  /** The cluster continues by hand. */
  readonly isByHand: boolean;
}

const TITLE = 'Typed logs';
/** A run plays at the first speed with which it takes at most `MAX_WATCH_US` of real time. */
const SPEEDS = [1 / 32, 1 / 16, 1 / 8, 1 / 4, 1 / 2];
const MAX_WATCH_US = 30_000_000;

/** Shows the run in Play, beside the page's own cluster, which is only paused. */
export async function showTypedRun(
  page: Pick<PlaygroundContextValue, 'store' | 'actions'>,
  typed: TypedRun,
): Promise<void> {
  const { store, actions } = page;
  const { run, fromUs, isByHand, ...answer } = typed;
  await releaseClock(store.getState().control);
  const view = { title: TITLE, typed: { ...answer, untilUs: run.untilUs } };
  await actions.outOfSight(() =>
    prepareBeside(page, run, view, async (control) => {
      await control.advanceTo(run.untilUs / 1_000);
      if (isByHand) await control.byHand();
    }),
  );
  store.setState({ maximized: undefined });
  if (fromUs === undefined) actions.playback.play({ staysByHand: true });
  else {
    const speed = SPEEDS.find((one) => (run.untilUs - fromUs) / one <= MAX_WATCH_US) ?? 1;
    actions.playback.watch({ fromUs, untilUs: run.untilUs, speed });
  }
  openPlace('play');
}
