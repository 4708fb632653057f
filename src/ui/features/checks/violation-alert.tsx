import { invariantCatalog } from '../../../check/invariants/invariant-catalog.ts';
import { useRunMonitor } from '../../state/runs/use-run-monitor.ts';

/** Checks the run while it is mounted, whichever panel is open. It tells screen readers of a violation, once. */
export function InvariantWatcher() {
  const { report: { violation, verdict } = {} } = useRunMonitor().run ?? {};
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
