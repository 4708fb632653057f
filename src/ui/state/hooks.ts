import {
  createContext,
  useCallback,
  useContext,
  useEffect,
  useEffectEvent,
  useMemo,
  useRef,
  useState,
  useSyncExternalStore,
} from 'react';
import { useStore } from 'zustand';
import type { RunControl } from '../../play/control/run-control.ts';
import type { Playground, PlaygroundActions, PlaygroundStore, ScreenRequest } from './store.ts';
import type { FrameScheduler } from './frame-scheduler.ts';

export interface PlaygroundContextValue {
  readonly store: PlaygroundStore;
  /** Follows `store` a few times a second. Left out: `store`. */
  readonly panelStore?: PlaygroundStore;
  /** The store that components are drawn from. Left out: `store`. */
  readonly drawnStore?: PlaygroundStore;
  readonly actions: PlaygroundActions;
  readonly scheduler: FrameScheduler;
  /**
   * Calls the listener on each {@link PlaygroundActions.show} of that request, and at once if the last request came while
   * nothing listened to it. Each request has one listener. Returns a function that removes it.
   */
  readonly onShow: (request: ScreenRequest, listener: () => void) => () => void;
}

export const PlaygroundContext = createContext<PlaygroundContextValue | undefined>(undefined);

export function usePlaygroundContext(): PlaygroundContextValue {
  const context = useContext(PlaygroundContext);
  if (context === undefined) throw new Error('This component needs a PlaygroundContext above it.');
  return context;
}

/**
 * Reads a part of the playground and redraws when it changes. Parts are compared with `Object.is`, so select what exists and
 * do not build a new object. The part changes at most once an animation frame; in the panels less often.
 */
export function usePlayground<Part>(selector: (playground: Playground) => Part): Part {
  const { store, drawnStore = store } = usePlaygroundContext();
  return useStore(drawnStore, selector);
}

/** The store itself, for code that draws outside of React. */
export function usePlaygroundStore(): PlaygroundStore {
  return usePlaygroundContext().store;
}

export function useControl(): RunControl {
  return usePlayground((playground) => playground.control);
}

export function useActions(): PlaygroundActions {
  return usePlaygroundContext().actions;
}

/** For tasks that outlive the component. */
export function usePageScheduler(): FrameScheduler {
  return usePlaygroundContext().scheduler;
}

/** An error in a task fails the component, as one in an effect does. The task would otherwise throw again in every frame. */
export function useScheduler(): FrameScheduler {
  const scheduler = usePageScheduler();
  const [failure, setFailure] = useState<{ readonly error: unknown }>();
  if (failure !== undefined) throw failure.error;
  return useMemo(
    () => ({
      ...scheduler,
      add(phase, task) {
        const stop = scheduler.add(phase, (frameMs) => {
          try {
            return task(frameMs);
          } catch (error) {
            stop();
            setFailure({ error });
            return false;
          }
        });
        return stop;
      },
    }),
    [scheduler],
  );
}

/** Calls back when another part of the screen makes that request. */
export function useShown(request: ScreenRequest, show: () => void): void {
  const { onShow } = usePlaygroundContext();
  const shown = useEffectEvent(show);
  useEffect(() => onShow(request, () => shown()), [onShow, request]);
}

/**
 * Reads a part of the playground that changes with every frame, as a clock does, and redraws together with the panels, but at most
 * every `everyMs` real milliseconds. The last change is always drawn. A change of the value that `urgent` selects is drawn at once.
 * Parts are compared with `Object.is`. `urgent` must stay the same function.
 */
export function useThrottledSelector<Part>(
  selector: (playground: Playground) => Part,
  everyMs = 0,
  urgent?: (playground: Playground) => unknown,
): Part {
  const { store, panelStore = store } = usePlaygroundContext();
  const drawnAtMs = useRef(-Infinity);
  const subscribe = useCallback(
    (changed: () => void) => {
      let timer: ReturnType<typeof setTimeout> | undefined;
      const draw = (): void => {
        drawnAtMs.current = performance.now();
        changed();
      };
      const stopDrawing = panelStore.subscribe(() => {
        clearTimeout(timer);
        const waitMs = drawnAtMs.current + everyMs - performance.now();
        if (waitMs <= 0) draw();
        else timer = setTimeout(draw, waitMs);
      });
      const stopWatching =
        urgent &&
        store.subscribe((next, previous) => {
          if (!Object.is(urgent(next), urgent(previous))) changed();
        });
      return () => {
        stopDrawing();
        stopWatching?.();
        clearTimeout(timer);
      };
    },
    [store, panelStore, everyMs, urgent],
  );
  return useSyncExternalStore(subscribe, () => selector(store.getState()));
}
