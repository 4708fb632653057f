import { useEffect, useState } from 'react';
import { hasRun } from '../../../play/control/clock-status.ts';
import { useActions, usePlaygroundStore, useShown } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { webStorage } from '../../../play/control/browser/stored-names.ts';
import {
  canBeginSteps,
  listTakenSteps,
  measureRun,
  MIN_NODES,
  NOTHING_SKIPPED,
  type RunLength,
  type RunSoFar,
  storedSteps,
  type Visit,
} from './next-step.ts';

const recallDone = (): readonly string[] => (webStorage.tried.read() ?? '').split(' ').filter((step) => step !== '');

/** Only a person's own cluster gets hints, and only at its live end. */
export function findOwnRun({ clock, opened, cursor, config, liveTimeline }: Playground): RunSoFar | undefined {
  const isOwn = hasRun(clock) && (clock.busy ?? clock.replay ?? opened ?? cursor) === undefined;
  // The view of the store can be a frame older than the outline, and the two together would fit no step.
  return isOwn ? { config, outline: liveTimeline.outline, view: liveTimeline.view } : undefined;
}

/**
 * Returns the visit, and a function that ends its hints. The browser stores each step at once, but the visit reads them only when
 * a new run begins. Otherwise a step that Undo takes back would not be offered again.
 */
export function useVisit(): readonly [Visit, close: () => void] {
  const store = usePlaygroundStore();
  const actions = useActions();
  const [visit, setVisit] = useState<Visit>(() => ({ done: recallDone(), skipped: NOTHING_SKIPPED }));
  useEffect(() => {
    let seen: RunLength | undefined;
    const follow = (playground: Playground): void => {
      const run = findOwnRun(playground);
      if (run === undefined) return;
      const length = measureRun(run);
      const before = seen ?? length;
      seen = length;
      const total = length.requests + length.actions;
      if (total > before.requests + before.actions) {
        const done = recallDone();
        const added = listTakenSteps(run, before).filter((step) => !done.includes(step));
        if (added.length > 0) webStorage.tried.write([...done, ...added].join(' '));
      } else if (total < before.requests + before.actions) {
        const isNewRun = total === 0 && playground.clock.redoable === undefined;
        setVisit(({ done, skipped }) => ({
          done: isNewRun ? [...done, ...recallDone()] : done,
          skipped: total < skipped.requests + skipped.actions ? length : skipped,
        }));
      }
    };
    follow(store.getState());
    return store.subscribe(follow);
  }, [store]);
  function begin(skipped: RunLength): void {
    webStorage.tried.write('');
    setVisit({ done: [], skipped });
  }
  useShown('first-steps', () => {
    const run = findOwnRun(store.getState());
    if (run !== undefined && canBeginSteps(run)) return begin(measureRun(run));
    const need = `The first steps need a healthy cluster of at least ${MIN_NODES} nodes with the default settings.`;
    const startOver = async (): Promise<void> => {
      await actions.change({ type: 'reset', nodes: MIN_NODES, seed: undefined }, (cluster) =>
        actions.replaceRun(async () => {
          await cluster.reset({ nodes: MIN_NODES });
          await cluster.play();
        }),
      );
      begin(NOTHING_SKIPPED);
    };
    actions.notify('info', need, { label: 'Start one', accept: () => actions.attempt(startOver) });
  });
  function close(): void {
    webStorage.tried.write(storedSteps.join(' '));
    setVisit({ done: storedSteps, skipped: NOTHING_SKIPPED });
  }
  return [visit, close];
}
