import { useEffect } from 'react';
import { invariantCatalog } from '../../../core/check/invariants/invariant-catalog.ts';
import { usePlaygroundStore } from '../../state/hooks.ts';
import { useRunMonitor } from '../../state/runs/use-run-monitor.ts';
import { Translatable } from '../../widgets/translatable.tsx';

/** Checks the run while it is mounted, whichever panel is open. It tells screen readers of a violation, once. */
export function InvariantWatcher({ interrupts = true }: { readonly interrupts?: boolean }) {
  const store = usePlaygroundStore();
  const { run, hasViolation } = useRunMonitor({ interrupts });
  const { report: { violation, verdict } = {} } = run ?? {};
  useEffect(() => {
    // The checks write into the timeline. While the clock rests, nothing else makes the headline read it again.
    if (hasViolation) store.setState({});
  }, [store, hasViolation]);
  return (
    <p className="visually-hidden" role="alert">
      {violation !== undefined ? (
        <Translatable>{`Violated: ${invariantCatalog[violation.invariant].title}. ${violation.description}`}</Translatable>
      ) : (
        verdict?.type === 'not-linearizable' && (
          <Translatable>The history of the clients is not linearizable.</Translatable>
        )
      )}
    </p>
  );
}

/** Marks the tab Checks after a violation. */
export function ViolationMark() {
  if (!useRunMonitor().hasViolation) return null;
  return (
    <span className="tab-mark" title="Violation found">
      <span className="visually-hidden"> (violation found)</span>
    </span>
  );
}
