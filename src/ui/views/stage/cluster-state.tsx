import { GOING_BACK } from '../../../cluster/cluster-control.ts';
import { diagnose } from '../../../timeline/diagnosis.ts';
import { ExplainedText } from '../../widgets/explained-text.tsx';
import { useThrottledSelector } from '../../shell/hooks.ts';

/** Shows the leader, since when there is none, or why there can be none. */
export function ClusterState() {
  const state = useThrottledSelector(({ view, config, shownUs, clock }) => {
    if (clock.busy?.startsWith(GOING_BACK) === true) return 'Going back…';
    // Such a file says nothing about roles.
    return clock.file?.invariants.length === 0 ? 'Messages only' : diagnose(view, config, shownUs).state;
  });
  return (
    <p className="cluster-state" data-stuck={state.startsWith('No quorum') ? '' : undefined}>
      <ExplainedText text={state} />
    </p>
  );
}

/** The interval at which the advice is computed, in milliseconds. */
const ADVICE_INTERVAL_MS = 250;

/** Says why the cluster commits nothing, and what helps. Takes the place of the first steps. */
export function Advice() {
  const advice = useThrottledSelector(({ view, config }) => diagnose(view, config).advice, ADVICE_INTERVAL_MS);
  return (
    <div className="advice" role="status">
      {advice !== undefined && (
        <>
          <h2>The cluster is stuck</h2>
          <p>
            <ExplainedText text={advice} />
          </p>
        </>
      )}
    </div>
  );
}
