import { useEffect, useState, useSyncExternalStore } from 'react';
import { useActions, useControl, usePlaygroundStore, usePageScheduler } from '../hooks.ts';
import { pastingStores } from './pasting.ts';
import { RunMonitor } from './run-monitor.ts';
import type { PlaygroundStore } from '../store.ts';
import { inspectionOf } from '../inspection.ts';

/** One for each playground, because the checks continue while the panel is closed. */
const monitors = new WeakMap<PlaygroundStore, RunMonitor>();

/** Returns the monitor of this playground, and redraws a few times a second. The first caller decides whether a violation interrupts. */
export function useRunMonitor({ interrupts = true } = {}): RunMonitor {
  const store = usePlaygroundStore();
  const control = useControl();
  const actions = useActions();
  const scheduler = usePageScheduler();
  const [monitor] = useState(() => {
    const isQuiet = (): boolean => {
      if (!interrupts) return true;
      const { challenge, harm, liveTimeline } = store.getState();
      return (challenge ?? harm) !== undefined || liveTimeline.view === inspectionOf(store).getState().revisited;
    };
    const known =
      monitors.get(store) ??
      new RunMonitor({
        control,
        actions,
        scheduler,
        isQuiet,
        isHeld: () => pastingStores.has(store),
        wallMs: () => performance.now(),
      });
    monitors.set(store, known);
    return known;
  });
  useEffect(() => monitor.watch(control), [monitor, control]);
  const [subscribe] = useState(() => (listener: () => void) => monitor.subscribe(listener));
  useSyncExternalStore(subscribe, () => monitor.revision);
  return monitor;
}
