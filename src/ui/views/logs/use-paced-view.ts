import type { View } from '../../../core/timeline/view/view.ts';
import { usePlayground, useThrottledSelector } from '../../state/hooks.ts';
import { isBusy } from '../../../core/timeline/view/busy.ts';

/** Under load every cell changes between two drawings, and a person cannot read them faster than this. Real milliseconds. */
const LOAD_INTERVAL_MS = 400;

/** The view for the logs and the data. While a load plays, it changes less often than in the other panels. */
export function usePacedView(): View {
  const isHurried = usePlayground(
    ({ view, clock, playback }) => isBusy(view) && (playback?.isPlaying ?? clock.playing),
  );
  return useThrottledSelector(({ view }) => view, isHurried ? LOAD_INTERVAL_MS : 0);
}
