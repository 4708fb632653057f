import { useState } from 'react';
import type { View } from '../../../core/timeline/view/view.ts';
import { usePlayground, useThrottledSelector } from '../../state/hooks.ts';
import { isBusy } from '../../../core/timeline/view/busy.ts';
import type { Playground } from '../../state/store.ts';
import { hasOnlyIdled } from '../quiet-run.ts';

/** Under load every cell changes between two drawings, and a person cannot read them faster than this. Real milliseconds. */
const LOAD_INTERVAL_MS = 400;
/** Heartbeats change no cell, but overwritten entries leave as time passes. Virtual microseconds. */
const IDLE_INTERVAL_US = 200_000;

/** The view for the logs and the data. While a load plays or the cluster idles, it changes less often than in the other panels. */
export function usePacedView(): View {
  const isHurried = usePlayground(
    ({ view, clock, playback }) => isBusy(view) && (playback?.isPlaying ?? clock.playing),
  );
  const [selectView] = useState(createViewSelector);
  return useThrottledSelector(selectView, isHurried ? LOAD_INTERVAL_MS : 0);
}

function createViewSelector(): (playground: Playground) => View {
  let shown: Playground | undefined;
  return (next) => {
    if (shown === undefined || next.shownUs - shown.shownUs >= IDLE_INTERVAL_US || !hasOnlyIdled(next, shown)) {
      shown = next;
    }
    return shown.view;
  };
}
