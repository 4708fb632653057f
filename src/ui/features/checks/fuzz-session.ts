import { createStore } from 'zustand/vanilla';
import type { ClusterControl } from '../../../cluster/cluster-control.ts';
import {
  type Counterexample,
  type FuzzSettings,
  type FuzzTotals,
  nothingPlayed,
  startFuzzWorker,
} from '../../../cluster/workers/simulation-workers.ts';
import type { PlaygroundActions } from '../../state/store.ts';

/** The state of the fuzzer, which runs on while the dialog is closed. */
export type FuzzSession =
  | { readonly type: 'none' }
  | { readonly type: 'playing'; readonly sum: FuzzTotals; readonly elapsedMs: number }
  | { readonly type: 'shrinking'; readonly sum: FuzzTotals; readonly seed: number; readonly description: string }
  | { readonly type: 'found'; readonly sum: FuzzTotals; readonly counterexample: Counterexample }
  /** Nothing was found; the description says why the session ended. */
  | { readonly type: 'ended'; readonly sum: FuzzTotals; readonly description: string };

export const fuzzStore = createStore<FuzzSession>(() => ({ type: 'none' }));

let terminateWorker: (() => void) | undefined;

/** Starts a session in place of the present one. */
export function startFuzzing(settings: FuzzSettings): void {
  terminateWorker?.();
  const startedMs = performance.now();
  let sum = nothingPlayed;
  const set = (session: FuzzSession): void => fuzzStore.setState(session, true);
  set({ type: 'playing', sum, elapsedMs: 0 });
  terminateWorker = startFuzzWorker(settings, (report) => {
    if (report.type === 'broken') {
      set({ type: 'ended', sum, description: report.description });
      return;
    }
    ({ sum } = report);
    if (report.type === 'playing') set({ type: 'playing', sum, elapsedMs: performance.now() - startedMs });
    else if (report.type === 'exhausted') set({ type: 'ended', sum, description: 'There are no more seeds.' });
    else set(report);
  });
}

export function stopFuzzing(): void {
  terminateWorker?.();
  terminateWorker = undefined;
  const session = fuzzStore.getState();
  if (session.type !== 'playing' && session.type !== 'shrinking') return;
  fuzzStore.setState({ type: 'ended', sum: session.sum, description: 'Stopped before it found a bug.' }, true);
}

/** Replays the reduced run, and pauses just after the event that shows the failure. */
export async function replayCounterexample(
  control: ClusterControl,
  actions: PlaygroundActions,
  { shrunk: { run, failure } }: Counterexample,
): Promise<void> {
  await actions.replaceRun(() => control.load(run), run);
  const stop = control.subscribe((update) => {
    if (update.type === 'notice') return;
    if (update.type === 'started') {
      // The first update is the loaded run. Another seed means that a person has started another run.
      if (update.seed !== run.seed) stop();
      return;
    }
    if (update.clock.nowUs < failure.atUs) return;
    stop();
    actions.attempt(async () => {
      await control.pause();
      actions.rewind(failure.events - 1);
    });
  });
  await control.play();
}
