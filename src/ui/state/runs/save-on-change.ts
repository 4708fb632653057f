import { loadChunk } from '../../../play/control/load-chunk.ts';
import type { PlaygroundContextValue } from '../hooks.ts';
import type { Playground } from '../store.ts';

/** Saves a run beside the page's own cluster whenever a person changes it. Once its tab is closed, only the saved runs have that. */
export function saveOnChange({ store, actions }: Pick<PlaygroundContextValue, 'store' | 'actions'>): void {
  let saved: readonly unknown[] = [];
  store.subscribe((playground) => {
    const { opened, clock } = playground;
    if (opened === undefined || (clock.replay ?? clock.task) !== undefined) return;
    const marks = listMarksOfWork(playground);
    if (marks.every((mark, place) => mark === saved[place])) return;
    saved = marks;
    actions.attempt(async () => {
      const { savedRunsOf } = await loadChunk(import('./saved-runs.ts'));
      await savedRunsOf(store, actions).saveChanges();
    });
  });
}

/** One of these changes with each fault, with each request of the person, with the outcome of the last one, and with a win. */
function listMarksOfWork({
  clock: { lastAction },
  liveTimeline: { outline, view },
  challenge,
}: Playground): readonly unknown[] {
  const requestId = lastAction?.type === 'request' ? lastAction.requestId : undefined;
  const request = requestId === undefined ? undefined : view.requests.findLast((one) => one.requestId === requestId);
  return [outline.actions.length, lastAction, request?.outcome?.type, challenge?.win];
}
