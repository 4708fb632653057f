import { useEffect } from 'react';
import { invariantCatalog } from '../../../core/check/invariants/invariant-catalog.ts';
import { usePlaygroundStore } from '../../state/hooks.ts';
import { useRunMonitor } from '../../state/runs/use-run-monitor.ts';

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
      {violation !== undefined
        ? `Violated: ${invariantCatalog[violation.invariant].title}. ${violation.description}`
        : verdict?.type === 'not-linearizable' && 'The history of the clients is not linearizable.'}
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
