import { useEffect, useState } from 'react';
import { pageGate } from '../../../play/control/run/frame-gate.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { hasOnlyMessages } from '../../state/hidden-details.ts';
import { summarizeWindow } from './describe-window.ts';
import { countMilestones } from './diagram-canvas.ts';
import type { TimeWindowStore } from './time-window.ts';
import { spacingOf } from '../../../core/timeline/view/spacing.ts';
import { toVirtualStretch } from '../../../core/timeline/view/move-columns.ts';

interface WindowSummaryProps {
  readonly timeline: Timeline;
  readonly timeWindow: TimeWindowStore;
}

const SUMMARY_DELAY_MS = 600;
/** While the clock plays, the window may never rest, or rest for long. */
const REFRESH_MS = 2_000;

/** Describes the window to screen readers once it has stopped moving. It does not interrupt them while it follows the run. */
export function WindowSummary({ timeline, timeWindow }: WindowSummaryProps) {
  const [summary, setSummary] = useState<{ timeline: Timeline; text: string; isQuiet: boolean }>();
  const milestones = usePlayground(() => countMilestones(timeline));
  const isPlaying = usePlayground(({ clock }) => clock.playing);
  const store = usePlaygroundStore();
  useEffect(() => {
    const describe = (isQuiet: boolean): void => {
      const { liveTimeline, clock } = store.getState();
      const endUs = Math.max(timeline.view.atUs, timeline === liveTimeline ? clock.nowUs : 0);
      const knowsRoles = !hasOnlyMessages(store.getState());
      const window = toVirtualStretch(spacingOf(timeline), timeWindow.getState());
      const text = summarizeWindow(timeline.outline, window, endUs, knowsRoles);
      setSummary({ timeline, text, isQuiet });
    };
    const describeLater = (isQuiet: boolean): ReturnType<typeof setTimeout> =>
      setTimeout(() => describe(isQuiet), SUMMARY_DELAY_MS);
    const refresh = (): void => {
      if (timeWindow.getState().follows) describe(true);
      cancelRefresh = pageGate.delay(refresh, REFRESH_MS);
    };
    let cancelRefresh = isPlaying ? pageGate.delay(refresh, REFRESH_MS) : undefined;
    let timer = describeLater(true);
    const unsubscribe = timeWindow.subscribe((shown, before) => {
      clearTimeout(timer);
      timer = describeLater(shown.follows && before.follows);
    });
    return () => {
      unsubscribe();
      clearTimeout(timer);
      cancelRefresh?.();
    };
  }, [store, timeline, timeWindow, milestones, isPlaying]);
  return (
    <p className="visually-hidden" role="status" aria-live={summary?.isQuiet === false ? 'polite' : 'off'}>
      {summary?.timeline === timeline && summary.text}
    </p>
  );
}
