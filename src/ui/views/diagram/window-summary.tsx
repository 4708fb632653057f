import { useEffect, useState } from 'react';
import type { Timeline } from '../../../timeline/timeline.ts';
import { usePlayground } from '../../state/hooks.ts';
import { summarizeWindow } from './describe-window.ts';
import { countMilestones } from './diagram-canvas.ts';
import type { TimeWindowStore } from './time-window.ts';

interface WindowSummaryProps {
  readonly timeline: Timeline;
  readonly timeWindow: TimeWindowStore;
}

const SUMMARY_DELAY_MS = 600;

/** Describes the window to screen readers once it has stopped moving. It does not interrupt them while it follows the run. */
export function WindowSummary({ timeline, timeWindow }: WindowSummaryProps) {
  const [summary, setSummary] = useState<{ timeline: Timeline; text: string; isQuiet: boolean }>();
  const milestones = usePlayground(() => countMilestones(timeline));
  useEffect(() => {
    const describeLater = (isQuiet: boolean): ReturnType<typeof setTimeout> =>
      setTimeout(() => {
        const text = summarizeWindow(timeline.outline, timeWindow.getState(), timeline.view.atUs);
        setSummary({ timeline, text, isQuiet });
      }, SUMMARY_DELAY_MS);
    let timer = describeLater(true);
    const unsubscribe = timeWindow.subscribe((shown, before) => {
      clearTimeout(timer);
      timer = describeLater(shown.follows && before.follows);
    });
    return () => {
      unsubscribe();
      clearTimeout(timer);
    };
  }, [timeline, timeWindow, milestones]);
  return (
    <p className="visually-hidden" role="status" aria-live={summary?.isQuiet === false ? 'polite' : 'off'}>
      {summary?.timeline === timeline && summary.text}
    </p>
  );
}
