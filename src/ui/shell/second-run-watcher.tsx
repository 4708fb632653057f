import { useEffect } from 'react';
import { useActions, usePlayground, usePlaygroundStore } from '../state/hooks.ts';
import { savedRunsOf } from '../state/runs/saved-runs.ts';
import { useRecordings } from '../state/use-recordings.ts';
import { useReturnCount } from '../widgets/use-return-count.ts';

/** Reports a recording, or a saved run beside the one shown. It looks again whenever another run is shown, because that saves the former one, and when another tab may have closed. */
export function SecondRunWatcher({ onFound }: { readonly onFound: (isFound: true) => void }) {
  const store = usePlaygroundStore();
  const actions = useActions();
  const timeline = usePlayground(({ liveTimeline }) => liveTimeline);
  const returns = useReturnCount();
  const { recordings, unreadable } = useRecordings();
  const hasRecording = recordings.length + unreadable.length > 0;
  useEffect(() => {
    if (hasRecording) onFound(true);
  }, [hasRecording, onFound]);
  useEffect(() => {
    savedRunsOf(store, actions)
      .hasOtherRun()
      .then((isFound) => isFound && onFound(true))
      // The panel of the runs reports a list that cannot be read.
      .catch(() => undefined);
  }, [store, actions, timeline, returns, onFound]);
  return null;
}
