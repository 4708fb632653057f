import { createStore } from 'zustand/vanilla';
import { errorMessage } from '../../../core/base/errors.ts';
import type { RunControl } from '../../../play/control/run-control.ts';
import {
  type Counterexample,
  fuzzInWorker,
  type FuzzSettings,
  type FuzzTotals,
} from '../../../play/control/jobs/fuzz-in-worker.ts';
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

let fuzzing: AbortController | undefined;

/** Starts a session in place of the present one. */
export function startFuzzing(settings: FuzzSettings): void {
  fuzzing?.abort();
  fuzzing = new AbortController();
  const { signal } = fuzzing;
  const startedMs = performance.now();
  let sum: FuzzTotals = { seeds: 0, playedUs: 0 };
  const set = (session: FuzzSession): void => {
    if (!signal.aborted) fuzzStore.setState(session, true);
  };
  set({ type: 'playing', sum, elapsedMs: 0 });
  fuzzInWorker(
    settings,
    (progress) => {
      ({ sum } = progress);
      set(progress.type === 'playing' ? { ...progress, elapsedMs: performance.now() - startedMs } : progress);
    },
    signal,
  ).then(
    (result) =>
      set(
        result.type === 'found' ? result : { type: 'ended', sum: result.sum, description: 'There are no more seeds.' },
      ),
    (error: unknown) => set({ type: 'ended', sum, description: errorMessage(error) }),
  );
}

export function stopFuzzing(): void {
  fuzzing?.abort();
  const session = fuzzStore.getState();
  if (session.type !== 'playing' && session.type !== 'shrinking') return;
  fuzzStore.setState({ type: 'ended', sum: session.sum, description: 'Stopped before it found a bug.' }, true);
}

/** Replays the reduced run, and pauses just after the event that shows the failure. */
export async function replayCounterexample(
  control: RunControl,
  actions: PlaygroundActions,
  { shrunk: { run, failure } }: Counterexample,
): Promise<void> {
  await actions.replaceRun((cluster) => cluster.load(run), run);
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
  await control.play({ staysByHand: true });
}
