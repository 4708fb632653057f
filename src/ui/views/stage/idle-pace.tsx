import { type ReactNode, useMemo } from 'react';
import { PlaygroundContext, usePlaygroundContext } from '../../state/hooks.ts';
import type { Playground, PlaygroundStore } from '../../state/store.ts';
import { hasOnlyIdled } from '../quiet-run.ts';

/**
 * Its children show all news in its frame, but follow an idle cluster only at the pace of the panels. Each node has some twenty
 * selectors, which would otherwise run in every frame to find that nothing has changed.
 */
export function IdlePace({ children }: { readonly children: ReactNode }): ReactNode {
  const context = usePlaygroundContext();
  const value = useMemo(() => {
    const { store, panelStore = store } = context;
    return { ...context, drawnStore: skipIdleChanges(store, panelStore) };
  }, [context]);
  return <PlaygroundContext value={value}>{children}</PlaygroundContext>;
}

function skipIdleChanges(store: PlaygroundStore, panelStore: PlaygroundStore): PlaygroundStore {
  let judged: { readonly next: Playground; readonly before: Playground; readonly isIdle: boolean } | undefined;
  return {
    ...store,
    subscribe(listener) {
      const stopFollowing = panelStore.subscribe(listener);
      const stopWatching = store.subscribe((next, before) => {
        if (judged?.next !== next || judged.before !== before) {
          judged = { next, before, isIdle: hasOnlyIdled(next, before) };
        }
        if (!judged.isIdle) listener(next, before);
      });
      return () => {
        stopFollowing();
        stopWatching();
      };
    },
  };
}
